// Ties the documents of a draft to the revisions that they were opened from.
import type { KarObject, ObjectRef } from "../api/types";
import type { Doc, Kind } from "./types";
import { textOf } from "./values";

export interface Base {
  ref: ObjectRef;
  rev: string;
  doc: Doc;
}

/** What may be edited of an object: no state, and nothing that the agents write. */
export function baseOf({ kind, name, nodes, spec, rev }: KarObject, schema?: Kind): Base {
  const writable = Object.entries(spec).filter(
    ([key]) => !schema?.fields.find((field) => field.name === key)?.read_only,
  );
  const node = Array.isArray(nodes) && nodes.length === 1 ? textOf(nodes) : undefined;
  const place: Doc = schema?.managed || spec.endpoints || !nodes ? {} : { nodes: node ?? nodes };
  return {
    ref: { kind, name, node },
    rev,
    doc: { kind, name, ...place, spec: Object.fromEntries(writable) },
  };
}

/** Several nodes may each have an object of one name; then the node tells them apart. */
export function baseFor(doc: Doc, docs: Doc[], bases: Base[]) {
  if (doc.op === "create" || doc.op === "delete") return undefined;
  const isNamesake = (other: Doc) => other.kind === doc.kind && other.name === doc.name;
  const candidates = bases.filter((base) => isNamesake(base.doc));
  return candidates.length === 1 && docs.filter(isNamesake).length === 1
    ? candidates[0]
    : candidates.find((base) => textOf(base.doc.nodes) === textOf(doc.nodes));
}
