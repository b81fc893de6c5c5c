// The rows of the topology: a tree in a fixed order, so the same cluster always gives the same picture. Pure.
import { compareNames, count, kindName } from "../model/format";
import { isRouting, carriersOn, groupBy, type Item, type Network } from "../model/network";

/** One network. Objects of one kind and name on different nodes share it. */
export interface Branch {
  id: string;
  kind: string;
  name: string;
  items: Item[];
  /** What stands on each node. */
  cells: Map<string, Item>;
  parent?: Branch;
  children: Branch[];
}

export interface Row extends Branch {
  depth: number;
  /** Its tree leads to no cable. */
  isolated: boolean;
  /** It stands for siblings that are as asked. */
  folded?: boolean;
}

export const ROWS_MAX = 40;
/** How many siblings of a kind stay beside their fold, and how many more each opening shows. */
const SIBLINGS_KEPT = 3;
const SIBLINGS_OPENED = 30;
const KIND_ORDER = ["bond", "nic", "loopback", "vlan", "overlay", "switch", "vale"];

const idOf = (item: Item) => `${item.kind}/${item.name}`;
const isIsolated = (root: Branch) => root.kind === "switch" || root.kind === "vale";

/** A NIC has a row of its own if it carries something directly. The others stand above the rows. */
export const hasRow = (network: Network, item: Item) =>
  item.kind === "nic"
    ? network.usersOf(item).some((user) => user.kind !== "bond" && !isRouting(user.kind))
    : KIND_ORDER.includes(item.kind);

function branchOf(id: string, items: Item[]): Branch {
  const cells = new Map<string, Item>();
  for (const item of items) for (const node of item.on) cells.set(node, item);
  return { id, kind: items[0]!.kind, name: items[0]!.name, items, cells, children: [] };
}

/** The id of what carries a branch on most of its nodes. */
function commonestCarrier(network: Network, branch: Branch) {
  const votes = groupBy(branch.cells, ([node, item]) => {
    const carrier = network.find(carriersOn(item, node)[0] ?? "", node);
    return carrier ? idOf(carrier) : "";
  });
  return (
    [...votes].sort(([a, forA], [b, forB]) => forB.length - forA.length || compareNames(a, b))[0]?.[0] ?? ""
  );
}

const descendsFrom = (branch: Branch | undefined, ancestor: Branch): boolean =>
  !!branch && (branch === ancestor || descendsFrom(branch.parent, ancestor));

/** The roots. Siblings are ordered by kind, then more nodes first, then by name. */
export function treeOf(network: Network) {
  const branches = [
    ...groupBy(
      network.items.filter((item) => hasRow(network, item)),
      idOf,
    ),
  ]
    .map(([id, items]) => branchOf(id, items))
    .sort(
      (a, b) =>
        KIND_ORDER.indexOf(a.kind) - KIND_ORDER.indexOf(b.kind) ||
        b.cells.size - a.cells.size ||
        compareNames(a.name, b.name),
    );
  const byId = new Map(branches.map((branch) => [branch.id, branch]));
  for (const branch of branches) {
    const parent = byId.get(commonestCarrier(network, branch));
    // Nodes that stack the same names in opposite orders would close a circle.
    if (!parent || branch.kind === "bond" || descendsFrom(parent, branch)) continue;
    branch.parent = parent;
    parent.children.push(branch);
  }
  return branches.filter((branch) => !branch.parent);
}

export interface Choice {
  /** Rows that pass are shown, with what carries them. */
  shows: (branch: Branch) => boolean;
  /** Rows that pass never fold, nor does what carries them. */
  pins: (branch: Branch) => boolean;
  /** The ids of folds, once for each time that they were opened. */
  opened: string[];
}

const anyIn = (branch: Branch, test: (branch: Branch) => boolean): boolean =>
  test(branch) || branch.children.some((child) => anyIn(child, test));

export function rowsOf(roots: Branch[], { shows, pins, opened }: Choice): Row[] {
  function walk(siblings: Branch[], kept: number, above?: Row): Row[] {
    const place = (branch: Branch): Row => ({
      ...branch,
      depth: above ? above.depth + 1 : 0,
      isolated: above?.isolated ?? isIsolated(branch),
    });
    return [
      ...groupBy(
        siblings.filter((branch) => anyIn(branch, shows)),
        (branch) => branch.kind,
      ),
    ].flatMap(([kind, ofKind]) => {
      const id = `${above?.id ?? ""}/${kind}`;
      const most = kept + SIBLINGS_OPENED * opened.filter((one) => one === id).length;
      const hidden = new Set(ofKind.slice(most).filter((branch) => !anyIn(branch, pins)));
      if (hidden.size < 2) hidden.clear();
      const rows = ofKind
        .filter((branch) => !hidden.has(branch))
        .map(place)
        .flatMap((row) => [row, ...walk(row.children, kept, row)]);
      if (!hidden.size) return rows;
      const name = count(hidden.size, `more ${kindName(kind)}`);
      return [
        ...rows,
        {
          ...place(
            branchOf(
              id,
              [...hidden].flatMap((branch) => branch.items),
            ),
          ),
          name,
          folded: true,
        },
      ];
    });
  }
  const all = walk(roots, Infinity);
  return all.length > ROWS_MAX ? walk(roots, SIBLINGS_KEPT) : all;
}

/** A strip left of a cell: a line that passes (v), a branch (t), an end (l), or nothing. */
export type Wire = "v" | "t" | "l" | "";

/** For each row one strip for each ancestor, joining the rows that `has` to their parents. */
export function wiresOf(rows: Row[], has: (row: Row) => boolean): Wire[][] {
  // From the bottom up: at which depths a row further down still waits for its parent.
  const waiting: boolean[] = [];
  return [...rows]
    .reverse()
    .map((row) => {
      waiting.length = row.depth;
      const wires = Array.from(waiting, (waits): Wire => (waits ? "v" : ""));
      if (row.depth && has(row)) {
        wires[row.depth - 1] = waiting[row.depth - 1] ? "t" : "l";
        waiting[row.depth - 1] = true;
      }
      return wires;
    })
    .reverse();
}

/** What carries a cell where that is not the parent of its row. */
export function oddCarrier(row: Row, node: string) {
  const item = row.cells.get(node);
  if (!item || row.folded || row.kind === "bond") return undefined;
  const [carrier] = carriersOn(item, node);
  return carrier === row.parent?.name ? undefined : (carrier ?? "nothing");
}
