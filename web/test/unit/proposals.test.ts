import assert from "node:assert/strict";
import { test } from "node:test";
import type { Nic } from "../../src/api/readings";
import type { Spec } from "../../src/api/types";
import { freeLink, underlay, unusedName, unusedTag, vlanParent } from "../../src/change/proposals";
import { Network, type Item } from "../../src/model/network";

const nodes = ["n1", "n2"];
const PLAIN = { type: "nic", state: "active", link: true, editable: true, mtu: 1500, management: false };

const nic = (name: string, more: object = {}, on = nodes) =>
  on.map((node): Nic => ({ ...PLAIN, name, node, addresses: ["fe80::1/64"], used_by: [], ...more }));
const object = (kind: string, name: string, carrier: string, spec: Spec = {}): Item => ({
  ...{ id: name, kind, name, spec },
  on: nodes,
  carriers: [carrier],
});

/** Each of the NICs before eth7 has one reason not to be free. */
const NICS = [
  nic("docker0", { type: "bridge" }),
  nic("eth0", { management: true, addresses: ["10.0.0.1/24"] }),
  nic("eth1", { addresses: ["192.0.2.1/24"] }),
  nic("eth2", { link: false }),
  nic("eth3", { editable: false }),
  nic("eth4", {}, ["n1"]),
  nic("eth7"),
  nic("eth8", { role: "lan" }),
  nic("eth8.101", { type: "vlan", tag: 101 }),
].flat();

const around = (objects: Item[] = [], docs: Spec[] = []) => ({
  network: new Network(objects, NICS),
  nodes,
  docs,
});

test("a name is unused among objects, interfaces, roles and the draft, in any case", () => {
  const taken = around([object("router", "Tenant1", "eth1")], [{ name: "tenant2" }]);
  const names = ["net1", "tenant1", "docker0", "lan"].map((first) => unusedName(first, taken));
  assert.deepEqual(names, ["net1", "tenant3", "docker1", "lan2"]);
});

test("a tag is unused among objects, the hosts' VLANs and the draft", () => {
  assert.equal(
    unusedTag(100, around([object("vlan", "v", "eth7", { tag: 100 })], [{ spec: { tag: 102 } }])),
    103,
  );
  assert.equal(unusedTag(4094, around([], [{ spec: { tag: 4094 } }])), undefined);
});

test("an uplink is free and works on every node", () => {
  const used = [object("switch", "s", "eth7")];
  assert.equal(freeLink(around()), "eth7");
  assert.equal(freeLink(around(used)), "eth8");
  assert.equal(freeLink(around(used, [{ kind: "bond", spec: { members: ["eth8"] } }])), "");
});

test("VLANs share a parent, but not the management interface", () => {
  assert.equal(vlanParent(around([object("vlan", "v", "eth8")])), "eth8");
  assert.equal(vlanParent(around([object("vlan", "v", "eth0")])), "eth7");
});

test("an underlay has an address on every node", () => {
  const vlan = (address: Spec) => object("vlan", "fabric", "eth7", { address });
  const complete = vlan({ n1: "10.1.0.1/24", n2: "10.1.0.2/24" });
  assert.deepEqual(underlay(around([vlan({ n1: "10.1.0.1/24" })])), { underlay: "eth1" });
  assert.deepEqual(underlay(around([complete])), { vlan: "fabric" });
  assert.deepEqual(underlay(around([complete, object("overlay", "red", "eth1")])), { underlay: "eth1" });
});
