// The values that a guide proposes: unused names and tags, and interfaces that suit every node. Pure.
import { addressesOn } from "../model/describe";
import { compareNames } from "../model/format";
import type { Item, Network } from "../model/network";
import type { Doc } from "./types";
import { isMap, listOf, textOf, valueAt } from "./values";

/** What exists or is drafted. `nodes` are those that respond. */
export interface Surroundings {
  network: Network;
  nodes: string[];
  docs: Doc[];
}

const TAG_MAX = 4094;

/** `first`, or the same with the next free number: tenant2 after tenant1, lan2 after lan. */
export function unusedName(first: string, { network, docs }: Surroundings) {
  const names = [
    ...network.items.flatMap(({ name, nic }) => [name, nic?.role]),
    ...docs.map((doc) => doc.name),
  ];
  const taken = new Set(names.map((name) => textOf(name).toLowerCase()));
  const [, stem, digits] = /^(.*?)(\d*)$/.exec(first)!;
  let name = first;
  for (let n = +(digits || 1) + 1; taken.has(name); n++) name = `${stem}${n}`;
  return name;
}

/** The lowest tag from `first` on that no VLAN has, be it kar's or a host's. */
export function unusedTag(first: number, { network, docs }: Omit<Surroundings, "nodes">) {
  const taken = new Set([
    ...[...network.items, ...docs].map(({ spec }) => valueAt(spec, ["tag"])),
    ...network.items.map(({ nic }) => nic && "tag" in nic && nic.tag),
  ]);
  for (let tag = first; tag <= TAG_MAX; tag++) if (!taken.has(tag)) return tag;
}

interface Link {
  name: string;
  kind: string;
  /** The kinds of the objects that use it, on any node. */
  users: string[];
  /** On how many nodes it has an IP address. */
  addressed: number;
}

const isUsable = ({ kind, nic }: Item) => kind !== "nic" || (nic?.type === "nic" && nic.link && nic.editable);

/** The interfaces of these kinds that work on every node, and do not carry its management traffic. */
function links(kinds: string[], { network, nodes, docs }: Surroundings) {
  const draftedUsers = (name: string) =>
    docs.filter(({ spec }) =>
      Object.values(isMap(spec) ? spec : {}).some((value) => listOf(value).includes(name)),
    );
  const names = new Set(network.ofKind(...kinds).map(({ name }) => name));
  return [...names].sort(compareNames).flatMap((name): Link[] => {
    const items = nodes.flatMap((node) => {
      const item = network.find(name, node);
      const isManagement = item && network.towardsCable(item, [node]).some(({ nic }) => nic?.management);
      return item && isUsable(item) && !isManagement ? item : [];
    });
    if (!items[0] || items.length < nodes.length) return [];
    const users = [...items.flatMap((item) => network.usersOf(item)), ...draftedUsers(name)];
    const addresses = items.map((item, i) => addressesOn(item, nodes[i]!));
    return [
      {
        name,
        kind: items[0].kind,
        users: users.map(({ kind }) => textOf(kind)),
        addressed: addresses.filter((text) => text && text !== "DHCP").length,
      },
    ];
  });
}

const isFree = ({ users, addressed }: Link) => !users[0] && !addressed;

/** A NIC or bond that nothing uses. An empty name leaves the choice to the user, here and below. */
export const freeLink = (around: Surroundings) => links(["nic", "bond"], around).find(isFree)?.name ?? "";

/** The NIC or bond that has VLANs already, or else a free one. */
export const vlanParent = (around: Surroundings) =>
  links(["nic", "bond"], around).find(({ users }) => users.includes("vlan"))?.name ?? freeLink(around);

/** The field of an overlay's spec for an interface with an address on every node, preferably one in use. */
export function underlay(around: Surroundings) {
  const all = links(["nic", "bond", "vlan"], around).filter((link) => link.addressed === around.nodes.length);
  const link =
    all.find(({ users }) => users.includes("overlay")) ?? all.find(({ kind }) => kind === "vlan") ?? all[0];
  return { [link?.kind === "vlan" ? "vlan" : "underlay"]: link?.name ?? "" };
}
