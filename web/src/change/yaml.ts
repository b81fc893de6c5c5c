// Writes YAML. Reading it is left to the agent (yaml.parse), so that it means the same as in karctl.
import type { Json, Spec } from "../api/types";
import { isMap } from "./values";

/** Words, and IPv4 addresses: no reader of YAML 1.1 or 1.2 takes them for anything but text. */
const PLAIN = /^(?!(y|n|yes|no|on|off|true|false|null)$)([a-z]|(\d+\.){3})[\w./%=+-]*$/i;
/** Control characters, line separators and marks that reorder text: all invisible. */
const INVISIBLE = /[\x7f-\x9f\u061c\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff\ufffe\uffff]/g;

/** A value on one line. */
export function inline(value: Json): string {
  if (Array.isArray(value)) return `[${value.map(inline).join(", ")}]`;
  if (isMap(value))
    return `{${Object.entries(value)
      .map(([key, member]) => `${inline(key)}: ${inline(member)}`)
      .join(", ")}}`;
  if (typeof value === "string" && PLAIN.test(value)) return value;
  return JSON.stringify(value).replace(
    INVISIBLE,
    (mark) => "\\u" + mark.charCodeAt(0).toString(16).padStart(4, "0"),
  );
}

export function blockLines(map: Spec, indent = ""): string[] {
  return Object.entries(map).flatMap(([key, value]) => {
    const head = `${indent}${inline(key)}:`;
    if (isMap(value) && Object.keys(value).length) return [head, ...blockLines(value, indent + "  ")];
    if (Array.isArray(value) && value.some(isMap))
      return [head, ...value.map((item) => `${indent}- ${inline(item)}`)];
    return `${head} ${inline(value)}`;
  });
}

export const toYaml = (...docs: Spec[]) => docs.map((doc) => blockLines(doc).join("\n") + "\n").join("---\n");
