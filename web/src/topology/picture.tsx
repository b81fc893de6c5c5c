// What all densities share: the rows to draw, the traced way, wires, folds and a cell's sentence.
import { computed } from "@preact/signals";
import { useMemo } from "preact/hooks";
import { params, setParams } from "../frame/router";
import { selected } from "../frame/selection";
import { activeExits, guests, health, network } from "../live/cluster";
import { useMatcher } from "../live/search";
import { caption } from "../model/describe";
import type { Item } from "../model/network";
import { exitRole, exitSummary } from "../model/tenants";
import { Icon } from "../ui/Icon";
import { useSteady } from "../ui/steady";
import { rowsOf, treeOf, wayOf, type Branch, type Row, type Wire } from "./layout";

const tree = computed(() => treeOf(network.value));

export const traced = computed(() => new Set(selected.value && wayOf(network.value, selected.value)));

export const isTraced = (item: Item | undefined, node: string) =>
  !!item && traced.value.has(item) && selected.value!.on.includes(node);

/** The rows that the filters leave, on all nodes or on one. */
export function useRows(node?: string) {
  const { q, only, sel, open = "" } = params.value;
  const matches = useMatcher(q);
  const latest = useMemo(() => {
    const holds = (branch: Branch, test: (item: Item) => boolean) =>
      branch.items.some((item) => test(item) || network.value.portsOf(item).some(test));
    const isSick = (item: Item) => health.value.isSick(item);
    const isFirewall = selected.value?.kind === "firewall";
    const isProtected = (item: Item) => isFirewall && !!item.spec.firewall && traced.value.has(item);
    return rowsOf(tree.value, {
      shows: (branch) =>
        (!node || branch.cells.has(node)) && holds(branch, matches) && (!only || holds(branch, isSick)),
      pins: (branch) => !!q || holds(branch, (item) => isSick(item) || isProtected(item)),
      pinnedAs: q ? "matching" : isFirewall ? "with it or with issues" : "with issues",
      keeps: (branch) => !!sel && holds(branch, (item) => item.id === sel),
      opened: open.split(" "),
    });
  }, [tree.value, health.value, matches, only, sel, open, node]);
  return useSteady(latest, [q, only, open, node, !guests.value].join());
}

export const roleOn = (router: Item, node: string) =>
  exitRole(router, node, activeExits.value.get(router.name));

export const captionOf = (item: Item, node?: string) =>
  item.kind === "router" ? exitSummary(item, activeExits.value.get(item.name)) : caption(item, node);

/** `lit` are the wires of the traced way alone. */
export const drawWires = (wires: Wire[], lit?: Wire[]) =>
  wires.map((wire, i) => <i class={`g ${wire}`}>{lit?.[i] && <i class={`g on ${lit[i]}`} />}</i>);

export function Fold({ row }: { row: Row }) {
  return (
    <button
      class="fold"
      aria-expanded={false}
      onClick={() => setParams({ open: `${params.value.open ?? ""} ${row.id}`.trim() })}
    >
      <Icon name="right" />
      {row.name}
    </button>
  );
}

/** The dashed line above the first row that leads to no cable. */
export const separatorBefore = (rows: Row[], i: number) =>
  rows[i]!.isolated &&
  !rows[i - 1]?.isolated && (
    <div role="row">
      <div class="sep" role="rowheader">
        No uplink
      </div>
    </div>
  );
