// Pure operations on the documents of a draft: their nodes, their references, and merge patches.
import type { Json, NodeStatus } from "../api/types";
import type { Doc, Field, Kind } from "./types";
import { isMap, listOf, textOf, valueAt, withValue, type Path } from "./values";

export const isSelector = (nodes?: Json) => typeof nodes === "string" && nodes.includes("=");

const matches = (selector: string, labels: Record<string, string> = {}) =>
  selector.split(",").every((term) => {
    const [key = "", not, value] = term.trim().split(/(!?)=/);
    return (labels[key] === value) === !not;
  });

/** The nodes that a document applies to; all of them while it names none. */
export function nodesOf(doc: Doc, nodes: Pick<NodeStatus, "name" | "labels">[]) {
  const endpoints = listOf(valueAt(doc, ["spec", "endpoints"])).map((row) => valueAt(row, ["node"]));
  const named = [...listOf(doc.nodes ?? doc.node), ...endpoints];
  const chosen = nodes.filter(({ name, labels }) =>
    isSelector(doc.nodes) ? matches(textOf(doc.nodes), labels) : named.includes(name),
  );
  return (chosen[0] ? chosen : nodes).map(({ name }) => name);
}

/** "vm1" and ":22" of a forward's target. */
export function targetParts(target: string) {
  const [, guest = target, suffix = ""] = /^([^:]*|\[.*\])(:[\w-]*)$/.exec(target) ?? [];
  return { guest, suffix };
}

const refersOf = ({ type, refers }: Field) => (type === "target" ? ["port"] : refers);

function referencesIn(field: Field, value: Json | undefined, path: Path): [Field, Path][] {
  if (Array.isArray(value)) return value.flatMap((item, i) => referencesIn(field, item, [...path, i]));
  if (!isMap(value)) return refersOf(field) && value != null ? [[field, path]] : [];
  return Object.entries(value).flatMap(([key, member]) =>
    referencesIn(field.fields?.find(({ name }) => name === key) ?? field, member, [...path, key]),
  );
}

/** Where `docs` refer to an object: the index of each document, the path in it, and what follows the name. */
export const referencesTo = (target: { kind: string; name: string }, docs: Doc[], kinds: Kind[]) =>
  docs.flatMap((doc, index) => {
    const fields = kinds.find(({ name }) => name === doc.kind)?.fields;
    return referencesIn({ name: "spec", type: "struct", fields }, doc.spec, ["spec"]).flatMap(
      ([field, path]) => {
        const text = textOf(valueAt(doc, path));
        const { guest, suffix } = field.type === "target" ? targetParts(text) : { guest: text, suffix: "" };
        return refersOf(field)!.includes(target.kind) && guest === target.name ? { index, path, suffix } : [];
      },
    );
  });

/** RFC 7396. */
function merged(value: Json | undefined, patch: Json): Json | undefined {
  if (!isMap(patch)) return patch ?? undefined;
  return Object.entries(patch).reduce<Json | undefined>(
    (map, [key, member]) => withValue(map, [key], merged(valueAt(map, [key]), member)),
    isMap(value) ? value : {},
  );
}

/** Applies a `set` document. A patch for some nodes leaves the others the value that they shared. */
export function patched(doc: Doc, set: Doc, kind: Kind | undefined, nodes: string[]): Doc {
  let spec = doc.spec;
  for (const { name, per_node } of kind?.fields ?? []) {
    const shared = valueAt(spec, [name]);
    if (per_node && isMap(valueAt(set.spec, [name])) && shared != null && !isMap(shared))
      spec = withValue(spec, [name], Object.fromEntries(nodes.map((node) => [node, shared])));
  }
  const members = Object.entries(set).filter(([key]) => key === "nodes" || key === "to");
  return { ...doc, ...Object.fromEntries(members), spec: merged(spec, set.spec ?? {})! };
}

/** The path of a JSON pointer into `root`. */
export function pathOf(root: Json, pointer: string) {
  const path: Path = [];
  for (const part of pointer.split("/").slice(1))
    path.push(Array.isArray(valueAt(root, path)) ? +part : part.replaceAll("~1", "/").replaceAll("~0", "~"));
  return path;
}

/** Consecutive IPv4 addresses: `first` plus `offset`, or undefined if that leaves the subnet or its /24. */
export function nextAddress(first: string, offset: number) {
  const [, network, host = "", length = ""] = /^((?:\d+\.){3})(\d+)\/(\d+)$/.exec(first) ?? [];
  const broadcast = +host | (255 >> Math.max(0, +length - 24));
  const last = +length === 32 ? 254 : broadcast - 1;
  return network && +host + offset <= last ? `${network}${+host + offset}/${length}` : undefined;
}
