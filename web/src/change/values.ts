// Values inside documents: reading and setting them by path, and as the text of an input.
import type { Json, Spec } from "../api/types";
import type { Field, FieldChange, Lines } from "./types";

export type Path = (string | number)[];

export const isMap = (value?: Json): value is Spec =>
  !!value && typeof value === "object" && !Array.isArray(value);

export const listOf = (value?: Json): Json[] => (Array.isArray(value) ? value : value == null ? [] : [value]);

export const valueAt = (value: Json | undefined, path: Path) =>
  path.reduce<Json | undefined>(
    (at, key) => (typeof at === "object" ? (at as Spec | null)?.[key] : undefined),
    value,
  );

/** A copy of `root` with `value` at `path`; undefined removes what is there. */
export function withValue(root: Json | undefined, [key, ...rest]: Path, value?: Json): Json | undefined {
  if (key === undefined) return value;
  if (typeof key === "number") {
    const list: (Json | undefined)[] = [...listOf(root)];
    list[key] = withValue(list[key], rest, value);
    return list.filter((item) => item !== undefined);
  }
  const map = isMap(root) ? { ...root } : {};
  const member = withValue(map[key], rest, value);
  if (member === undefined) delete map[key];
  else map[key] = member;
  return map;
}

/** Lists as "a, b" and maps as "rack=a, row=2", like karctl's options. */
export function textOf(value?: Json): string {
  if (Array.isArray(value)) return value.map(textOf).join(", ");
  if (isMap(value)) return textOf(Object.entries(value).map(([key, member]) => `${key}=${textOf(member)}`));
  return String(value ?? "");
}

const NUMERIC = ["integer", "vni", "mtu", "vlans", "ports", "range", "table"];

/** What typed text means in a field. Text that fits nothing stays text, for the agent to explain. */
export function valueOf(field: Field, typed: string): Json | undefined {
  const text = typed.trim();
  if (!text) return undefined;
  const items = text.split(/\s*,\s*/).filter(Boolean);
  const scalar = (word: string) =>
    NUMERIC.includes(field.type) && /^(0|[1-9]\d{0,14})$/.test(word) ? +word : word;
  if (field.type === "bool") return text === "true";
  if (field.type === "nodes") return items.length > 1 && !text.includes("=") ? items : text;
  if (field.map)
    return Object.fromEntries(
      items.map((item) => item.split(/\s*=\s*(.*)/)).map(([key, word]) => [key!, word ?? ""]),
    );
  if (field.type === "vlans" || ((field.list || field.type === "ports") && items.length > 1))
    return items.map(scalar);
  return scalar(text);
}

/** The members and fields that differ between two documents, in the form of the agent's diffs. */
export function changesBetween(before: Spec, after: Spec, prefix = ""): FieldChange[] {
  return Object.keys({ ...before, ...after }).flatMap((key) => {
    const [from, to] = [before[key], after[key]];
    if (key === "spec" && isMap(from) && isMap(to)) return changesBetween(from, to, "spec.");
    return JSON.stringify(from) === JSON.stringify(to) ? [] : [{ field: prefix + key, from, to }];
  });
}

/** The line of the deepest value on the way of a pointer such as /docs/0/spec/tag. */
export function lineOf(lines: Lines[] = [], pointer = "") {
  const [, , index, ...path] = pointer.split("/");
  let at = lines[Number(index)];
  for (const key of path) {
    if (!at?.members?.[key]) break;
    at = at.members[key];
  }
  return at?.line;
}
