import assert from "node:assert/strict";
import { test } from "node:test";
import type { Lease } from "../../src/api/readings";
import type { Spec } from "../../src/api/types";
import { hasLeases, itemsOfLease, matchingLeases } from "../../src/model/leases";
import { localItem, Network } from "../../src/model/network";
import { firewallsOf } from "../../src/model/tenants";

const object = (kind: string, name: string, node: string, spec: Spec) => ({
  ...localItem(kind, name, node),
  spec,
});
const lease = (address: string, more: Partial<Lease> = {}): Lease => ({
  ...{ network: "guests", kind: "switch", state: "leased", mac: "52:54:00:00:00:01" },
  address,
  ...more,
});

const network = new Network(
  [
    object("switch", "guests", "n1", { subnet: ["10.20.0.0/24"] }),
    object("switch", "guests", "n2", { subnet: ["10.20.0.0/24"], firewall: ["web"] }),
    object("firewall", "web", "n2", {}),
  ],
  [],
  [{ node: "n2", port: "vnet0", on: "guests", connected: true, foreign: true }],
);

test("a range or a switch's IPv4 subnet gives leases", () => {
  const cases: [string, Spec, boolean][] = [
    ["switch", { subnet: ["auto"], assigned_subnet: ["10.200.0.0/24"] }, true],
    ["switch", { dhcp_range: "10.0.0.5-10.0.0.9/24" }, true],
    ["switch", { subnet: ["fd00::/64"] }, false],
    ["overlay", { subnet: ["10.1.0.0/24"] }, false],
    ["overlay", { subnet: ["10.1.0.0/24"], dhcp_range: "10.1.0.5-10.1.0.9/24" }, true],
  ];
  for (const [kind, spec, expected] of cases)
    assert.equal(hasLeases(object(kind, "x", "n1", spec)), expected, JSON.stringify(spec));
});

test("a lease belongs to the switch of its own node, and to its guest's interface", () => {
  const items = itemsOfLease(
    network,
    lease("10.20.0.2", { network_node: "n2", node: "n2", interface: "vnet0" }),
  );
  assert.deepEqual(
    items.map(({ id }) => id),
    ["switch/guests@n2", "port/vnet0@n2"],
  );
});

test("a whole address matches only itself, and a part matches all that have it", () => {
  const leases = [lease("10.20.0.2"), lease("10.20.0.20", { name: "Web" })];
  const found = (text: string) => matchingLeases(leases, text).length;
  assert.deepEqual(["10.20.0.2", "10.20.0", "wEB", ".*", ""].map(found), [1, 2, 1, 0, 2]);
});

test("a guest without a port has the firewalls of its switch", () => {
  assert.deepEqual(
    firewallsOf(network, network.find("vnet0", "n2")!).map(({ name }) => name),
    ["web"],
  );
});
