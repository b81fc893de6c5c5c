// Values that a form asks for although the agent does not require them. Pure.
//
// An empty text in the draft stands for such a value, so it survives a reload and shows in the YAML.
import type { Json, Problem } from "../api/types";
import type { Doc, Kind } from "./types";
import { isMap, listOf, textOf, valueAt, withValue, type Path } from "./values";

/** By the field of a firewall: the member of its rules that lists the peers. */
const PEERS: Record<string, string> = { in: "from", out: "to" };

const peersOf = (doc: Doc, field: string | number = "") =>
  doc.kind === "firewall" ? PEERS[field] : undefined;

/** The first value of a new row. `{}` would be a firewall rule that allows everything. */
export function blankRow(doc: Doc, field: string): Doc {
  const peers = peersOf(doc, field);
  return peers ? { [peers]: "" } : {};
}

const saysNothing = (rule?: Json) =>
  isMap(rule) && Object.entries(rule).every(([key, value]) => key === "comment" || value === "");

/** A rule that was left blank in the form. One that was written as `{}` is meant. */
export const isBlankRule = (doc: Doc, field: string, rule: Json) =>
  valueAt(rule, [peersOf(doc, field) ?? ""]) === "" && saysNothing(rule);

/** After an edit at `path`: a firewall rule is marked as blank exactly while it has no protocol or peer. */
export function withBlankMarked(doc: Doc, path: Path) {
  const [peers, member, at] = [peersOf(doc, path[1]), path.at(-1), path.slice(0, -1)];
  if (!peers || path.length < 3 || typeof member !== "string" || member === "comment") return doc;
  const rule = valueAt(doc, at);
  return withValue(doc, [...at, peers], saysNothing(rule) ? "" : valueAt(rule, [peers]) || undefined) as Doc;
}

/** Blank rules, and the empty field of a chosen option, as if the agent had reported them. */
export const gapsOf = (docs: Doc[], kinds: Kind[]) =>
  docs.flatMap((doc, index) => {
    const { fields = [], choices = [] } = kinds.find(({ name }) => name === doc.kind) ?? {};
    const leading = choices.flatMap(({ options }) => options.map(({ fields: [first] }) => first));
    return fields.flatMap(({ name }): Problem[] => {
      const value = valueAt(doc, ["spec", name]);
      const gap = (row = "") => ({
        code: "field-missing",
        what: name,
        at: `/docs/${index}/spec/${name}${row}`,
      });
      if (leading.includes(name))
        return value != null && !textOf(value) && !Array.isArray(value) ? [gap()] : [];
      return listOf(value).flatMap((rule, i) =>
        isBlankRule(doc, name, rule) ? gap(isMap(value) ? "" : `/${i}`) : [],
      );
    });
  });
