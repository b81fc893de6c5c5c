// Findings, states, numbers and CSV.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Trouble } from "../../src/api/readings";
import { toCsv } from "../../src/model/csv";
import { findingsOf } from "../../src/model/findings";
import { quantity } from "../../src/model/format";
import { Health } from "../../src/model/health";
import { network } from "./network";

function trouble(name: string, node: string, state: string, code = "kernel", since?: string): Trouble {
  const { id, kind } = network.find(name, node)!;
  return { id, kind, name, state, nodes: [node], since, reason: { code, what: `fault of ${name}` } };
}

const found = (troubles: Trouble[], away?: [string, string][]) =>
  findingsOf(network, new Health(troubles, away));
const names = (...args: Parameters<typeof found>) => found(...args).map(({ item }) => item?.name);

test("one cause is one finding, also at the far end of a tunnel", () => {
  const findings = found([
    trouble("red", "n1", "degraded", "unreachable"),
    trouble("red", "n3", "no-connectivity", "unreachable"),
    trouble("bond0", "n3", "waiting"),
  ]);
  assert.deepEqual(
    findings.map(({ what, state, also, vms }) => [what, state, also, vms]),
    [["Bond bond0 on n3: fault of bond0", "no-connectivity", ["red"], ["db"]]],
  );
});

test("a tunnel to a node that is away is no finding of its own", () => {
  const tunnel = trouble("red", "n1", "no-connectivity", "unreachable");
  tunnel.reason!.what = "n3 (10.0.0.3): no answer through v9";
  assert.deepEqual(names([tunnel], [["n3", "unreachable"]]), ["n3"]);
  assert.deepEqual(names([tunnel], [["n2", "unreachable"]]), ["n2", "red"]);
});

test("a fault is not blamed on another node, nor on a lost reserve", () => {
  assert.deepEqual(
    names([
      trouble("lan", "n1", "failed"),
      trouble("v9", "n2", "failed"),
      trouble("bond0", "n1", "degraded"),
    ]),
    ["lan", "v9", "bond0"],
  );
});

test("nodes come first, then stopped, cut off, without reserve; each with the oldest first", () => {
  const troubles = [
    trouble("bond0", "n1", "degraded"),
    trouble("v9", "n1", "no-connectivity", "", "2026-02-01"),
    trouble("v10", "n1", "no-connectivity", "", "2026-01-01"),
    trouble("dmz", "n1", "blocked"),
  ];
  assert.deepEqual(names(troubles, [["n2", "unreachable"]]), ["n2", "dmz", "v10", "v9", "bond0"]);
});

test("a row has its worst state, and nothing is active on a node that is away", () => {
  const troubles = [trouble("lan", "n1", "degraded"), trouble("lan", "n2", "failed")];
  const lan = network.find("lan", "n1")!;
  assert.equal(new Health(troubles).stateOf(lan).text, "failed on 1 of 3");
  assert.equal(new Health(troubles, [["n3", "unreachable"]]).stateOf(lan).text, "unreachable on 1 of 3");
});

test("a rate has three digits, and an unknown one is not 0", () => {
  assert.deepEqual(
    [undefined, 0, 999, 9_996, 99_960, 999_600, 4_123_000_000].map((n) => quantity(n)),
    ["–", "0 b/s", "999 b/s", "10.0 kb/s", "100 kb/s", "1.00 Mb/s", "4.12 Gb/s"],
  );
});

test("formulas, quotes and separators stay text in CSV", () => {
  assert.equal(
    toCsv([
      ["=1+1", "+a", "-a", "@a", " =a", "\ta"],
      ['a",\nb', -1, undefined],
    ]),
    `"'=1+1","'+a","'-a","'@a","' =a","'\ta"\r\n"a"",\nb",-1,\r\n`,
  );
});

test("a node that is catching up does not say that all is well", () => {
  const titles = (done: number, total: number) =>
    findingsOf(network, new Health([]), [], { backlog: { unit: "changes", done, total } }).map(
      ({ what }) => what,
    );
  assert.ok(titles(999, 1000).includes("This node is catching up: 99 %"));
  assert.ok(titles(0, 0).includes("This node is catching up"));
});
