// The layout of the topology: rows, wires, folds, columns.
import assert from "node:assert/strict";
import { test } from "node:test";
import { Network, type Item } from "../../src/model/network";
import { exitRole, exitSummary } from "../../src/model/tenants";
import { densityOf, flagsOf, positionsOf, racksOf } from "../../src/topology/columns";
import {
  oddCarrier,
  otherUplinks,
  rowsOf,
  treeOf,
  wayOf,
  wiresOf,
  type Choice,
  type Row,
} from "../../src/topology/layout";
import { item, ITEMS, network } from "./network";

const layOut = (items: Item[], choice: Partial<Choice> = {}) =>
  rowsOf(treeOf(new Network(items)), { shows: () => true, pins: () => false, opened: [], ...choice });

function draw(rows: Row[], node?: string) {
  const has = (row: Row) => !node || row.cells.has(node);
  return wiresOf(rows, has).map((wires, i) =>
    (
      wires.map((wire) => ({ v: "│", t: "├", l: "└", "": " " })[wire]).join("") +
      (has(rows[i]!) ? rows[i]!.name : "")
    ).trimEnd(),
  );
}

const PICTURE = ["bond0", "├v9", "│├red", "│└lan", "├v10", "└few", "eth3", "└wan", "dmz"];

test("rows go depth first: overlays before switches, more nodes first, no uplink last", () => {
  assert.deepEqual(draw(layOut(ITEMS)), PICTURE);
  assert.deepEqual(
    layOut(ITEMS)
      .filter((row) => row.isolated)
      .map((row) => [...row.cells.keys()]),
    [["n1", "n3"]],
  );
});

test("the order in which objects arrive does not change the picture", () => {
  for (const i of ITEMS.keys())
    assert.deepEqual(draw(layOut([...ITEMS.slice(i), ...ITEMS.slice(0, i)].reverse())), PICTURE);
});

test("the wires of a lane pass empty cells and end at its last one", () => {
  assert.deepEqual(draw(layOut(ITEMS), "n2").slice(0, 4), ["bond0", "├v9", "││", "│└lan"]);
  assert.deepEqual(draw(layOut(ITEMS), "n3").slice(4), ["└v10", "", "", "", "dmz"]);
});

test("the commonest parent counts, and the odd cell names its own", () => {
  const rows = layOut([
    item("switch s on eth2", "n1 n2 n3 constructor", { on_by_node: { n1: ["eth1"], n2: [] } }),
  ]);
  assert.deepEqual(draw(rows), ["eth2", "└s", "eth1"]);
  assert.deepEqual(
    ["n1", "n2", "n3"].map((node) => oddCarrier(rows[1]!, node)),
    ["eth1", "nothing", undefined],
  );
});

test("a switch is drawn below its first uplink, and names the others", () => {
  const rows = layOut([item("switch s on eth1", "n1 n2", { on_by_node: { n1: ["eth1", "eth2"] } })]);
  assert.deepEqual(draw(rows), ["eth1", "└s", "eth2"]);
  assert.deepEqual(
    ["n1", "n2"].map((node) => otherUplinks(rows[1]!, node)),
    [["eth2"], []],
  );
});

test("a circle of parents loses no row", () => {
  assert.deepEqual(draw(layOut([item("vlan a on b", "n1"), item("switch b on a", "n1")])), ["b", "└a"]);
});

test("a filter keeps what carries a match", () => {
  assert.deepEqual(draw(layOut(ITEMS, { shows: ({ name }) => name === "red" })), ["bond0", "└v9", " └red"]);
});

test("above 40 rows siblings fold, but never what is pinned or carries it", () => {
  const overlays = Array.from({ length: 60 }, (_, i) => item(`overlay o${i} on eth1`, "n1 n2"));
  assert.equal(layOut(overlays.slice(0, 39)).length, 40);
  const rows = layOut([...overlays, item("switch sick on o50", "n1")], {
    pins: ({ name }) => name === "sick",
  });
  assert.deepEqual(draw(rows), ["eth1", "├o0", "├o1", "├o2", "├o50", "│└sick", "└56 more overlays"]);
  const fold = rows.at(-1)!.id;
  assert.equal(layOut(overlays, { opened: [fold] }).at(-1)!.name, "27 more overlays");
  assert.equal(layOut(overlays, { opened: [fold, fold] }).length, 61);
});

const tenant = (name: string, nodes: string, spec = {}) => [
  item(`router ${name}`, nodes, { spec }),
  item(`overlay ${name}-net on eth1`, nodes, { spec: { router: name } }),
];

test("a router stands between its overlays and their underlay, and its way includes its exit", () => {
  const items = [
    ...tenant("acme", "n1 n2 n3", { exit: "pub", exit_nodes: ["n1", "n2"] }),
    item("switch pub on eth2", "n1 n2"),
    item("router empty", "n1 n2 n3"),
    item("firewall fw", "n1 n2 n3"),
    item("port p on acme-net", "n3", { spec: { switch: "acme-net", firewall: ["fw"] } }),
  ];
  const router = Object.assign(items[0]!, { carriers: ["pub"] });
  const rows = layOut(items);
  assert.deepEqual(draw(rows), ["eth1", "└acme", " └acme-net", "eth2", "└pub", "empty"]);
  assert.deepEqual(
    rows.flatMap((row) => oddCarrier(row, "n1") ?? []).filter((name) => name !== "nothing"),
    [],
  );
  assert.deepEqual(
    router.on.map((node) => exitRole(router, node, "n2")),
    ["standby", "exit", undefined],
  );
  assert.equal(exitSummary(router, "n2"), "exit by pub on n2");
  const all = new Network(items);
  const way = (name: string) =>
    [...new Set(wayOf(all, all.find(name, "n3")!).map((step) => step.name))].sort();
  assert.deepEqual(way("acme"), ["acme", "acme-net", "eth1", "eth2", "p", "pub"]);
  assert.deepEqual(way("p"), ["acme", "acme-net", "eth1", "p"]);
  assert.deepEqual(way("fw"), ["fw", "p"]);
});

test("500 tenants on 100 nodes fold, also when all are sick, but the selected one never does", () => {
  const nodes = Array.from({ length: 100 }, (_, i) => `n${i}`).join(" ");
  const tree = treeOf(new Network(Array.from({ length: 500 }, (_, i) => tenant(`t${i}`, nodes)).flat()));
  const rows = (choice: Partial<Choice>) =>
    rowsOf(tree, { shows: () => true, pins: () => false, opened: [], ...choice });
  assert.deepEqual(draw(rows({})).slice(-3), ["├t2", "│└t2-net", "└497 more routers"]);
  const sick = rows({ pins: () => true, pinnedAs: "with issues", keeps: ({ name }) => name === "t400-net" });
  assert.deepEqual(draw(sick).slice(-3), ["├t400", "│└t400-net", "└466 more routers, 466 with issues"]);
});

test("a way leads from a port to the cables of its own node, and back", () => {
  const names = (way: Item[]) =>
    way.map((step) => step.vm ?? step.name + (step.node ? `@${step.node}` : "")).join(" ");
  assert.equal(names(network.towardsCable(network.find("p", "n3")!)), "db red v9 bond0 eth1@n3 eth2@n3");
  assert.equal(names(network.towardsVms(network.find("v9", "n1")!, ["n1"])), "v9 lan red web");
});

test("columns go by rack, then by name with numbers as numbers", () => {
  const nodes = [
    ["n10", "r2"],
    ["n1", "r10"],
    ["n9", "r2"],
  ].map(([name, rack]) => ({ name: name!, labels: { rack: rack! } }));
  assert.deepEqual(
    racksOf(nodes, "rack").map((rack) => rack.nodes),
    [["n9", "n10"], ["n1"]],
  );
});

test("the density follows the width of a column", () => {
  assert.deepEqual(
    [1, 7, 8, 19, 20].map((nodes) => densityOf(1400, nodes)),
    ["lanes", "lanes", "cells", "cells", "dots"],
  );
});

test("neighbours in one state share a label, and one that collides takes the second line", () => {
  const racks = [{ name: "r1", nodes: ["n1", "n2", "n3", "n4"] }];
  const states: Record<string, string> = { n1: "waiting", n2: "waiting", n3: "failed", n4: "active" };
  assert.deepEqual(
    flagsOf(racks, positionsOf(racks, 50), (node) => states[node]!),
    [
      { text: "n3", x: 30, line: 0 },
      { text: "r1, 2 nodes", x: 15, line: 1 },
    ],
  );
});
