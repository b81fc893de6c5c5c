// Carries an edit of the form into the YAML text, and leaves all other lines as they are.
//
// Only block style is edited line by line. Anything else (flow style, JSON, anchors) is rewritten from the
// values that the agent read: the smallest part that holds the edit, with its comments.
import type { Spec } from "../api/types";
import type { Doc } from "./types";
import { isMap, type Path } from "./values";
import { blockLines, toYaml } from "./yaml";

const QUOTED = /(?<=^|[\s[{,:])("(\\.|[^"\\])*"|'(''|[^'])*')/g;
const withoutQuoted = (line: string) => line.replace(QUOTED, (text) => "_".repeat(text.length));

/** The comment at the end of a line, with the spaces before it. */
export function commentOf(line: string) {
  const at = withoutQuoted(line).search(/(^|\s+)#/);
  return at < 0 ? "" : line.slice(at);
}

const isContent = (line: string) => !/^\s*(#|$)|^---\s*(#|$)/.test(line);
const indentOf = (line: string) => /^ */.exec(line)![0];
const keyOf = (line: string) => /^ *(["']?)(\w[\w.-]*)\1 *:(\s|$)/.exec(line)?.[2];
const hasAnchor = (line: string) => /^[^#]*[\s[{,]&\w/.test(withoutQuoted(line));
const commentsOf = (lines: string[], indent = "") =>
  lines
    .map(commentOf)
    .filter(Boolean)
    .map((comment) => indent + comment.trim());

/** Sets the member at `path` to what `map` has there. Undefined if the lines are not a block map. */
function editBlock(lines: string[], map: Spec, [key, ...rest]: Path): string[] | undefined {
  const first = lines.find(isContent);
  if (!first || !keyOf(first) || typeof key !== "string" || !Object.keys(map).length) return undefined;
  const indent = indentOf(first);
  const startsMember = (line: string) =>
    isContent(line) && indentOf(line) === indent && !/^ *[-\]}]/.test(line);
  const start = lines.findIndex((line) => startsMember(line) && keyOf(line) === key);
  let end = lines.findIndex((line, i) => start >= 0 && i > start && startsMember(line));
  if (end < 0) end = lines.length;
  while (!isContent(lines[end - 1]!)) end--;

  const from = start < 0 ? end : start;
  const [head = "", ...body] = lines.slice(from, end);
  const value = map[key];
  const inner = isMap(value) && /^[^:]*:\s*(#|$)/.test(head) && editBlock(body, value, rest);
  let member = commentsOf([head, ...body], indent);
  if (inner) member = [head, ...inner];
  else if (value !== undefined) {
    const [newHead, ...newBody] = blockLines({ [key]: value }, indent);
    member = [newHead + commentOf(head), ...commentsOf(body, indent), ...newBody];
  }
  return [...lines.slice(0, from), ...member, ...lines.slice(end)];
}

/** The text after document `index` of `docs` became `edited` at `path`; without `edited` it is removed. */
export function editText(text: string, docs: Doc[], index: number, edited?: Doc, path: Path = []) {
  const sections = text.split(/^(?=---\s)/m).map((section) => section.split("\n"));
  const filled = sections.filter((lines) => lines.some(isContent));
  if (filled.length !== docs.length) {
    const all = docs.flatMap<Doc>((doc, i) => (i === index ? (edited ?? []) : doc));
    return [...commentsOf(sections.flat()), toYaml(...all)].join("\n");
  }
  const lines = filled[index]!;
  const marker = lines === sections[0] ? [] : ["---"];
  sections[sections.indexOf(lines)] = edited
    ? (!lines.some(hasAnchor) && editBlock(lines, edited, path)) || [
        ...marker,
        ...commentsOf(lines),
        toYaml(edited),
      ]
    : [];
  return sections
    .map((section) => section.join("\n"))
    .join("")
    .replace(/^---\n/, "");
}

export const appendText = (text: string, more: string) =>
  text.trim() ? `${text.trimEnd()}\n---\n${more}` : more;
