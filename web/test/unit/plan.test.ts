import assert from "node:assert/strict";
import { test } from "node:test";
import { baseFor } from "../../src/change/bases";
import {
  changesAnything,
  consequence,
  effectsOf,
  errorsOf,
  groupsOf,
  internalsOf,
  sidesOf,
  variantsOf,
  warningsOf,
} from "../../src/change/plan";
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
    "Delete, and disconnect 2 VMs",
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

test("nodes that withhold different numbers of steps have their own entries", () => {
  const nodes = [node("n1", "a"), { ...node("n2", "a"), withheld: 2 }];
  assert.deepEqual(
    groupsOf({ docs: [], warnings: [], nodes }).map(({ withheld }) => withheld),
    [undefined, 2],
  );
});

test("internal steps are folded under their object, and do not separate nodes", () => {
  const withTunnelTo = (name: string, peer: string): NodePlan => ({
    ...node(name, `add forwarding to ${peer}`),
    steps: [
      { text: "Create router red", kind: "router", name: "red" },
      { text: `Connect to ${peer}`, kind: "overlay", name: "web", internal: true },
      { text: "Update the packet filter of the host", internal: true },
    ],
  });
  const [group, ...others] = groupsOf(plan("create", withTunnelTo("n1", "n2"), withTunnelTo("n2", "n1")));
  assert.deepEqual([group!.names, others], [["n1", "n2"], []]);
  assert.deepEqual(effectsOf(group!), group!.steps!.slice(0, 1));
  assert.deepEqual(
    internalsOf(group!).map(([title]) => title),
    ["overlay web", "Other"],
  );
  assert.equal(variantsOf(group!.same).length, 2);
});

test("the plan of an older node is shown whole", () => {
  const steps = [{ text: "Create switch lan" }];
  assert.deepEqual(effectsOf({ ...node("n1", "a"), steps }), steps);
  assert.deepEqual(effectsOf(node("n1", "a")), node("n1", "a").operations);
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

test("the button tells an interruption from a permanent disconnection", () => {
  const vms: NodePlan["vms"] = [
    { name: "db", port: "p0", effect: "disconnected" },
    { name: "db", port: "p1", effect: "interrupted" },
    { name: "web", port: "p2", effect: "interrupted" },
  ];
  assert.equal(
    consequence("Apply", plan("change", { ...node("n1", "a"), vms })),
    "Apply, disconnect 1 VM and interrupt 1 VM",
  );
});

test("errors that differ only in their node are merged", () => {
  const error = (node: string, text = "is taken", at = "/docs/0") => ({
    code: "x",
    what: `on ${node} it ${text}`,
    node,
    at,
  });
  const errors = [error("n2"), error("n1"), error("n1", "is taken", "/docs/1"), error("n3", "is down")];
  assert.deepEqual(
    errorsOf({ ...error(""), errors }).map(({ node, alsoOn }) => [node, alsoOn]),
    [
      ["n1", ["n2"]],
      ["n1", []],
      ["n3", []],
    ],
  );
});

test("a warning about VMs is left out only if the plan lists them", () => {
  const warnings = ["affects-vms", undefined].map((detail) => ({ code: "in-use", what: "", detail }));
  assert.deepEqual(warningsOf({ ...plan("delete", node("n1", "a", "db")), warnings }), warnings.slice(1));
  assert.deepEqual(warningsOf({ ...plan("delete", node("n1", "a")), warnings }), warnings);
});

test("a diff has only the rules that differ, unless only their order does", () => {
  const [ssh, web, mail] = [{ tcp: 22 }, { tcp: 443 }, { tcp: 25 }];
  assert.deepEqual(sidesOf({ field: "spec.in", from: [ssh, web], to: [ssh, mail] }), [[web], [mail]]);
  assert.deepEqual(sidesOf({ field: "spec.in", from: [ssh], to: [ssh, web] }), [[], [web]]);
  assert.deepEqual(sidesOf({ field: "spec.in", from: [ssh, web], to: [web, ssh] }), [
    [[ssh, web]],
    [[web, ssh]],
  ]);
  assert.deepEqual(sidesOf({ field: "spec.mtu", to: 0 }), [[], [0]]);
});

test("a resolution that keeps every field can be applied", () => {
  const warnings = [{ code: "field-conflict", what: "closes the conflict", detail: "closed-conflict" }];
  assert.equal(changesAnything(plan("none")), false);
  assert.equal(changesAnything({ ...plan("none"), warnings }), true);
});
