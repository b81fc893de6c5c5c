import assert from "node:assert/strict";
import { test } from "node:test";
import type { Json } from "../../src/api/types";
import { editText } from "../../src/change/edit";
import type { Doc, Field } from "../../src/change/types";
import { changesBetween, lineOf, textOf, valueOf, withValue, type Path } from "../../src/change/values";
import { inline } from "../../src/change/yaml";

const TAG = ["spec", "tag"];
/** What it shows, the text, its documents, the edit of the last one, the text after it. */
const EDITS: [string, string, Doc[], Path, Json | undefined, string][] = [
  [
    "comments and unknown fields stay",
    "# a\nspec:\n    tag: 1  # b\n    # c\n    new:   'x'\n",
    [{ spec: { tag: 1, new: "x" } }],
    TAG,
    2,
    "# a\nspec:\n    tag: 2  # b\n    # c\n    new:   'x'\n",
  ],
  [
    "a new field ends its map",
    "spec:\n  a: 1\n\nname: x",
    [{ spec: { a: 1 }, name: "x" }],
    TAG,
    2,
    "spec:\n  a: 1\n  tag: 2\n\nname: x",
  ],
  ["a missing map is added", "name: x\n", [{ name: "x" }], TAG, 2, "name: x\nspec:\n  tag: 2\n"],
  [
    "a removed field leaves its comment",
    "spec:\n  tag: 1 # b\n",
    [{ spec: { tag: 1 } }],
    TAG,
    undefined,
    "spec: {}\n# b\n",
  ],
  [
    "flow style becomes a block",
    "spec: {a: 1,\n  tag: 1} # b\n",
    [{ spec: { a: 1, tag: 1 } }],
    TAG,
    2,
    "spec:\n# b\n  a: 1\n  tag: 2\n",
  ],
  ["# in quotes is no comment", 'a: "x # y" # z\n', [{ a: "x # y" }], ["a"], "w", "a: w # z\n"],
  ["an apostrophe opens no quote", "a: it's # Bob's\n", [{ a: "it's" }], ["a"], "w", "a: w # Bob's\n"],
  [
    "a list at its key's indent",
    "e:\n- a: 1\n- a: 2\nz: 1\n",
    [{ e: [{ a: 1 }, { a: 2 }], z: 1 }],
    ["e", 0],
    undefined,
    "e:\n- {a: 2}\nz: 1\n",
  ],
  [
    "a deeper key of that name stays",
    "s:\n  a: 1\na: 1\n",
    [{ s: { a: 1 }, a: 1 }],
    ["a"],
    2,
    "s:\n  a: 1\na: 2\n",
  ],
  [
    "other documents stay",
    "# x\n---\na:  1\n---\n--- # y\na: 1\n",
    [{ a: 1 }, { a: 1 }],
    ["a"],
    2,
    "# x\n---\na:  1\n---\n--- # y\na: 2\n",
  ],
  ["an alias keeps its value", "a: &x 1\nb: *x\n", [{ a: 1, b: 1 }], ["a"], 2, "a: 2\nb: 1\n"],
  [
    "a JSON list becomes documents",
    '[{"a": 1}, {"a": 1}] # x',
    [{ a: 1 }, { a: 1 }],
    ["a"],
    2,
    "# x\na: 1\n---\na: 2\n",
  ],
  ["a document is removed", "a: 1\n---\na: 2\n", [{ a: 1 }, { a: 2 }], [], undefined, "a: 1\n"],
];

for (const [name, text, docs, path, value, expected] of EDITS)
  test(`editing YAML: ${name}`, () => {
    const edited = withValue(docs.at(-1), path, value) as Doc | undefined;
    assert.equal(editText(text, docs, docs.length - 1, edited, path), expected);
  });

test("text that YAML could take for something else is quoted", () => {
  for (const text of ["no", "012", "1e3", "52:54:00:12:34:56", "=1+1", "a: b", "a #b", "*x", "", "a\n"])
    assert.equal(inline(text), JSON.stringify(text));
  assert.equal(inline("a\u202eb\u2028"), '"a\\u202eb\\u2028"');
  assert.equal(inline(["eth1", "10.0.0.1/24", 7]), "[eth1, 10.0.0.1/24, 7]");
});

test("typed text becomes the field's value, and back", () => {
  const rows: [Omit<Field, "name">, string, Json | undefined][] = [
    [{ type: "integer" }, "12", 12],
    [{ type: "integer" }, "012", "012"],
    [{ type: "integer" }, "1,500", "1,500"],
    [{ type: "text" }, "12", "12"],
    [{ type: "text" }, "", undefined],
    [{ type: "bool" }, "false", false],
    [{ type: "vlans" }, "10, 20-30", [10, "20-30"]],
    [{ type: "text", map: true }, "rack=a, x=y=z", { rack: "a", x: "y=z" }],
    [{ type: "nodes" }, "n1, n2", ["n1", "n2"]],
    [{ type: "nodes" }, "rack=a,tier!=x", "rack=a,tier!=x"],
  ];
  for (const [field, text, value] of rows) {
    assert.deepEqual(valueOf({ name: "f", ...field }, text), value);
    assert.equal(textOf(value), text);
  }
});

test("a missing field has the line of its map", () => {
  const lines = [{ line: 1, members: { spec: { line: 3, members: { tag: { line: 4 } } } } }];
  assert.deepEqual(
    ["/docs/0/spec/tag", "/docs/0/spec/mtu", "/message"].map((at) => lineOf(lines, at)),
    [4, 3, undefined],
  );
});

test("two documents differ field by field", () => {
  assert.deepEqual(changesBetween({ nodes: ["a"], spec: { x: 1 } }, { nodes: ["a"], spec: { y: 2 } }), [
    { field: "spec.x", from: 1, to: undefined },
    { field: "spec.y", from: undefined, to: 2 },
  ]);
});
