import assert from "node:assert/strict";
import { test } from "node:test";
import { nextAddress, nodesOf, patched, pathOf, referencesTo } from "../../src/change/documents";
import type { Doc, Kind } from "../../src/change/types";

const KIND: Kind = {
  name: "thing",
  label: "thing",
  help: "",
  fields: [
    { name: "address", type: "prefix", per_node: true },
    { name: "owner", type: "text" },
    { name: "members", type: "ref", refers: ["bond"], list: true, per_node: true },
    { name: "ends", type: "struct", list: true, fields: [{ name: "vlan", type: "ref", refers: ["vlan"] }] },
  ],
};

test("the nodes of a document", () => {
  const nodes = ["a", "a", "b"].map((rack, i) => ({ name: `n${i + 1}`, labels: { rack } }));
  const rows: [Doc, string][] = [
    [{ nodes: "all" }, "n1,n2,n3"],
    [{ nodes: "n2" }, "n2"],
    [{ nodes: ["n3", "n1"] }, "n1,n3"],
    [{ nodes: "rack=a" }, "n1,n2"],
    [{ nodes: "rack!=a" }, "n3"],
    [{ spec: { endpoints: [{ node: "n2" }, { address: "192.0.2.9" }] } }, "n2"],
  ];
  for (const [doc, expected] of rows) assert.equal(nodesOf(doc, nodes).join(), expected);
});

test("references are found by the schema, not by their text", () => {
  const docs = [{ kind: "thing", spec: { owner: "x", members: { n1: ["y", "x"] }, ends: [{ vlan: "x" }] } }];
  const paths = (kind: string) => referencesTo({ kind, name: "x" }, docs, [KIND]).map(({ path }) => path);
  assert.deepEqual(paths("bond"), [["spec", "members", "n1", 1]]);
  assert.deepEqual(paths("vlan"), [["spec", "ends", 0, "vlan"]]);
});

test("a patch unsets with null, and leaves other nodes their shared value", () => {
  const doc = { name: "x", nodes: "all", spec: { address: ["a"], owner: "o", mtu: 9 } };
  const set = { op: "set", node: "n1", spec: { address: { n2: "b" }, owner: null } };
  assert.deepEqual(patched(doc, set, KIND, ["n1", "n2"]), {
    name: "x",
    nodes: "all",
    spec: { address: { n1: ["a"], n2: "b" }, mtu: 9 },
  });
  assert.deepEqual(patched(doc, { op: "set", nodes: ["n1"], to: "y" }, KIND, []), {
    ...doc,
    nodes: ["n1"],
    to: "y",
  });
});

test("a number in a pointer is an index only in a list", () => {
  assert.deepEqual(pathOf({ docs: [{ 7: { "a/b": 1 } }] }, "/docs/0/7/a~1b"), ["docs", 0, "7", "a/b"]);
});

test("consecutive addresses stay in their subnet", () => {
  assert.equal(nextAddress("10.0.0.1/24", 2), "10.0.0.3/24");
  assert.equal(nextAddress("10.0.0.1/32", 1), "10.0.0.2/32");
  for (const first of ["10.0.0.254/24", "10.0.0.2/30", "fd00::1/64", ""])
    assert.equal(nextAddress(first, 1), undefined);
});
