import assert from "node:assert/strict";
import { test } from "node:test";
import { baseFor } from "../../src/change/bases";
import { consequence, errorsOf, groupsOf, warningsOf } from "../../src/change/plan";
import type { NodePlan, Plan } from "../../src/change/types";

const node = (name: string, text: string, ...vms: string[]): NodePlan => ({
  node: name,
  operations: [{ op: "link-set", text, disruptive: false }],
  vms: vms.map((name, i) => ({ name, port: `p${i}` })),
});
const plan = (action: string, ...nodes: NodePlan[]): Plan => ({
  docs: [{ kind: "switch", name: "lan", action, changes: [] }],
  nodes,
  warnings: [],
});

test("the button says the consequence, and a VM with two ports counts once", () => {
  assert.equal(consequence("Apply", plan("change", node("n1", "a"), node("n2", "a"))), "Apply to 2 nodes");
  assert.equal(
    consequence("Apply", plan("change", node("n1", "a", "db", "db"))),
    "Apply, and interrupt 1 VM",
  );
  assert.equal(
    consequence("Delete", plan("delete", node("n1", "a", "db"), node("n2", "a", "db"))),
    "Delete, and cut off 2 VMs",
  );
});

test("nodes with the same steps share an entry, unless one waits", () => {
  const paused = { ...node("n4", "a"), reason: { code: "paused", what: "paused" } };
  const groups = groupsOf(plan("change", node("n10", "a"), node("n3", "b"), node("n2", "a"), paused));
  assert.deepEqual(
    groups.map(({ names }) => names),
    [["n2", "n10"], ["n3"], ["n4"]],
  );
});

test("a document keeps its base when it moves, and does not take a namesake's", () => {
  const port = (nodes: string) => ({ kind: "port", name: "p", nodes });
  const base = { ref: { kind: "port", name: "p", node: "n1" }, rev: "1", doc: port("n1") };
  assert.equal(baseFor(port("n2"), [port("n2")], [base]), base);
  const both = [port("n2"), port("n1")];
  assert.deepEqual(
    both.map((doc) => baseFor(doc, both, [base])),
    [undefined, base],
  );
});

test("the same error of several nodes is said once", () => {
  const error = (what: string, at = "/docs/0") => ({ code: "x", what, at });
  const errors = [error("taken on n2"), error("taken on n1"), error("taken on n1", "/docs/1"), error("odd")];
  assert.deepEqual(
    errorsOf({ ...error(""), errors }).map(({ what }) => what),
    ["taken on n1, n2", "taken on n1", "odd"],
  );
});

test("a warning stays if it says more than the list of VMs", () => {
  const warnings = ["VM db", "switch lan, VM db", "VM db and 3 more"].map((who) => ({
    code: "in-use",
    what: `deleting x isolates ${who}`,
  }));
  assert.deepEqual(warningsOf({ ...plan("delete", node("n1", "a", "db")), warnings }), warnings.slice(1));
});
