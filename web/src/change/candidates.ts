// The interfaces and objects that a field can refer to, and what a user should know before choosing one.
import type { Json } from "../api/types";
import { health, network } from "../live/cluster";
import { addressesOn } from "../model/describe";
import { compareNames, joined, someOf } from "../model/format";
import { groupBy, type Item } from "../model/network";
import { isHealthy } from "../model/states";
import { guestsOf, overlaysOf } from "../model/tenants";
import { referencesTo } from "./documents";
import { kinds, reading } from "./draft";
import type { Doc, Field } from "./types";
import { listOf, textOf, valueAt } from "./values";

export interface Candidate {
  name: string;
  kind: string;
  /** "free, 10 Gb/s", "used by bond0", "management on n1" */
  note: string;
  /** It is in use, unhealthy or missing somewhere. */
  caution?: boolean;
}

/** Kinds that usually have one user, so that "free" is worth saying. */
const LINKS = ["nic", "bond", "vlan"];

/** Kinds that are meant to have many users. */
const SHARED = ["router", "firewall"];

/** A bridge of the host counts as a switch, and any other of its interfaces as a NIC. */
const kindOfItem = ({ kind, nic }: Item) => (nic?.type === "bridge" ? "switch" : kind);

function usersInDraft(kind: string, name: string, doc: Doc) {
  if (SHARED.includes(kind)) return [];
  const others = reading.value.docs.filter(
    (other) => other !== doc && other.kind !== "port" && other.kind !== "firewall",
  );
  return referencesTo({ kind, name }, others, kinds.value).map(({ index }) => textOf(others[index]!.name));
}

/** The reasons for caution on one node. */
function cautionsOn(node: string, item: Item | undefined, doc: Doc, drafted: string[]) {
  if (!item) return ["missing"];
  const state = item.nic && !item.nic.link ? "down" : health.value.stateOn(item, node);
  const users = [
    ...network.value.usersOf(item).filter(({ on }) => on.includes(node)),
    ...(item.nic?.used_by ?? []),
  ]
    .filter(({ kind, name }) => !["port", "nic", "route", "rule"].includes(kind) && name !== doc.name)
    .map(({ name }) => name);
  const names = [...new Set([...users, ...drafted])].sort(compareNames);
  return [
    item.nic?.management && "management",
    names[0] && `used by ${someOf(names)}`,
    !isHealthy(state) && state,
  ].filter((text) => !!text) as string[];
}

function existing(name: string, items: Item[], doc: Doc, nodes: string[]): Candidate {
  const first = items[0]!;
  const kind = kindOfItem(first);
  const drafted = usersInDraft(kind, name, doc);
  const itemOn = (node: string) => items.find(({ on }) => on.includes(node));
  const found = nodes.flatMap((node) =>
    cautionsOn(node, itemOn(node), doc, drafted).map((text) => ({ text, node })),
  );
  const cautions = [...groupBy(found, ({ text }) => text)].map(([text, where]) =>
    where.length < nodes.length ? `${text} on ${someOf(where.map(({ node }) => node))}` : text,
  );
  const facts = [
    name !== first.name && `role of ${first.name}`,
    first.spec.tag && `tag ${textOf(first.spec.tag)}`,
    first.nic?.speed_mbps && `${first.nic.speed_mbps / 1000} Gb/s`,
    addressesOn(
      first,
      nodes.find((node) => first.on.includes(node))!,
    ),
  ];
  const free = !cautions[0] && LINKS.includes(kind) && "free";
  return { name, kind, note: joined([free, ...cautions, ...facts], " · "), caution: !!cautions[0] };
}

function drafted(other: Doc, doc: Doc): Candidate {
  const [kind, name] = [textOf(other.kind), textOf(other.name)];
  const tag = textOf(valueAt(other, ["spec", "tag"]));
  const users = usersInDraft(kind, name, doc);
  const note = joined(["new", users[0] && `used by ${someOf(users)}`, tag && `tag ${tag}`], " · ");
  return { name, kind, note, caution: !!users[0] };
}

export function candidatesOf({ refers = [] }: Field, doc: Doc, nodes: string[]): Candidate[] {
  const items = network.value.items.filter(
    (item) => refers.includes(kindOfItem(item)) && item.on.some((node) => nodes.includes(node)),
  );
  const byName = groupBy(items, ({ name }) => name);
  for (const [role, nics] of groupBy(items, ({ nic }) => nic?.role)) if (role) byName.set(role, nics);
  const all = [...byName].map(([name, same]) => existing(name, same, doc, nodes));
  for (const other of reading.value.docs) {
    const isNew = other.name && other.op !== "delete" && !all.some(({ name }) => name === other.name);
    if (isNew && other !== doc && refers.includes(textOf(other.kind))) all.push(drafted(other, doc));
  }
  return all
    .filter(({ kind, name }) => kind === "nic" || kind !== doc.kind || name !== doc.name)
    .sort((a, b) => refers.indexOf(a.kind) - refers.indexOf(b.kind) || compareNames(a.name, b.name));
}

/** The ports in the overlays of a router, also those that the draft adds. */
function guestsOfRouter({ name, op }: Doc): Candidate[] {
  const router = op === "create" ? undefined : network.value.routerOrFirewall(textOf(name));
  const overlays = router ? overlaysOf(network.value, router) : [];
  const draftedWith = (field: string, names: Json[]) =>
    reading.value.docs.filter((doc) => doc.name && names.includes(textOf(valueAt(doc, ["spec", field]))));
  const overlayNames = [...overlays, ...draftedWith("router", name ? [name] : [])].map((each) => each.name!);
  const notes = new Map(draftedWith("switch", overlayNames).map((doc) => [textOf(doc.name), "new"]));
  for (const port of overlays.flatMap((overlay) => guestsOf(network.value, overlay)))
    notes.set(port.name, joined([port.spec.owner, port.addresses?.[0], someOf(port.on)], " · "));
  return [...notes]
    .map(([name, note]) => ({ name, kind: "port", note }))
    .sort((a, b) => compareNames(a.name, b.name));
}

/** Only a static lease keeps its address, so a switch's forward can name no other guest. */
const guestsOfSwitch = (doc: Doc): Candidate[] =>
  listOf(valueAt(doc, ["spec", "static_leases"])).flatMap((lease) => {
    const [name, address] = [textOf(valueAt(lease, ["name"])), textOf(valueAt(lease, ["address"]))];
    return address ? { name: name || address, kind: "lease", note: address } : [];
  });

export const forwardTargets = (doc: Doc) =>
  doc.kind === "switch" ? guestsOfSwitch(doc) : guestsOfRouter(doc);
