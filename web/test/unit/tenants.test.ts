import assert from "node:assert/strict";
import { test } from "node:test";
import { valueOf } from "../../src/change/values";
import type { Spec } from "../../src/api/types";
import { Network } from "../../src/model/network";
import { firewallDoc, forwardOf, guestDoc, removalOf } from "../../src/model/tenantEdits";
import { capacityOf, forwardText, ruleText, targetAddress } from "../../src/model/tenants";
import { item } from "./network";

test("a rule says what its empty fields allow", () => {
  assert.equal(ruleText({}, "in"), "all protocols from anywhere");
  assert.equal(
    ruleText({ tcp: [80, "8000-8100"], icmp: true, to: ["db"] }, "out"),
    "TCP 80, 8000-8100 and ICMP to db",
  );
  assert.equal(ruleText({ udp: "any", from: "any" }, "in"), "UDP (all ports) from anywhere");
  assert.equal(ruleText({ tcp: 22, to: ["none"] }, "out"), "nothing");
  assert.equal(ruleText({ protocol: [50, 99, "gre"] }, "in"), "protocol esp, 99, gre from anywhere");
  assert.equal(ruleText({ except: "10.0.0.0/8" }, "out"), "all protocols to anywhere except 10.0.0.0/8");
});

test("a forward names its outside, and its target without the port", () => {
  assert.equal(forwardText({ tcp: 2222 }, { exit: "host" }), "TCP 2222 to the host");
  assert.equal(forwardText({ address: "198.51.100.101" }, { exit: "pub" }), "all traffic to 198.51.100.101");
  assert.deepEqual(["10.1.0.12:22", "10.1.0.12", "[fd00::1]:22", "fd00::1"].map(targetAddress), [
    "10.1.0.12",
    "10.1.0.12",
    "fd00::1",
    "fd00::1",
  ]);
});

test("a forward names the node and the address at which it is open", () => {
  const n2 = [{ name: "n2", addresses: ["[2001:db8::2]:9000", "192.0.2.2:9000"] }];
  const [host, pub] = [{ exit: "host" }, { exit: "pub", address: ["198.51.100.100/24", "2001:db8::100/64"] }];
  assert.equal(forwardText({ tcp: 2222, to: "a:22" }, host, n2), "TCP 2222 on n2 (192.0.2.2)");
  assert.equal(forwardText({ udp: 53, to: "a", family: "ipv6" }, host, n2), "UDP 53 on n2 (2001:db8::2)");
  assert.equal(forwardText({ tcp: 80, to: "a" }, pub, n2), "TCP 80 to 198.51.100.100 on n2");
  assert.equal(forwardText({ tcp: 80, to: "[fd00::1]:81" }, pub, n2), "TCP 80 to 2001:db8::100 on n2");
});

test("a picked forward names its guest, or has its address if the name is ambiguous", () => {
  const guest = item("port www on web", "n1", { addresses: ["10.1.0.2", "fd00::2"] });
  const both = [guest, item("port www on web", "n2")];
  const picks = { protocols: "tcp", port: "2222", guestPort: "22", address: "", family: "", comment: "" };
  assert.deepEqual(forwardOf(guest, [guest], picks), { tcp: 2222, to: "www:22" });
  assert.deepEqual(forwardOf(guest, [guest], { ...picks, port: "100-200" }), { tcp: "100-200", to: "www" });
  assert.deepEqual(forwardOf(guest, [guest], { ...picks, port: "http-alt" })?.to, "www:22");
  assert.deepEqual(forwardOf(guest, both, picks), { tcp: 2222, to: "10.1.0.2:22" });
  assert.equal(forwardOf(guest, both, { ...picks, family: "ipv6" })?.to, "[fd00::2]:22");
  assert.equal(forwardOf(guest, [guest], { ...picks, port: " ", address: "198.51.100.9" }), undefined);
  assert.deepEqual(forwardOf(guest, [guest], { ...picks, protocols: "", address: "198.51.100.9" }), {
    address: "198.51.100.9",
    to: "www",
  });
});

test("a new firewall without ports admits nothing, and a hypervisor's interface needs its MAC address", () => {
  assert.deepEqual(firewallDoc({ name: "f", tcp: " ", sources: "192.0.2.0/24" }).spec, {});
  assert.deepEqual(firewallDoc({ name: "f", tcp: "22, 80-90", sources: "" }).spec, {
    in: [{ tcp: [22, "80-90"] }],
  });
  const picks = { name: "tap100i0", node: "n1", type: "existing", mac: "", address: "", firewall: "" };
  assert.equal(guestDoc(item("overlay web", "n1 n2"), picks), undefined);
});

test("a tenant is deleted with what only it uses, and no remaining rule allows more", () => {
  const router = item("router acme", "n1 n2");
  const network = new Network(
    [
      router,
      item("overlay web on eth1", "n1 n2", { spec: { router: "acme", firewall: ["own"] } }),
      item("port a on web", "n1", { spec: { firewall: ["shared", "named"] } }),
      item("overlay other on eth1", "n1 n2", { spec: { router: "bob" } }),
      item("port a on other", "n2", { spec: { firewall: ["shared"] } }),
    ],
    [],
    [{ node: "n2", port: "vnet3", on: "web", connected: true, foreign: true }],
  );
  const specs: Record<string, Spec> = {
    own: { in: [{ from: ["helper"] }] },
    helper: {},
    named: {},
    unrelated: {},
    shared: {
      in: [{ tcp: 22, from: ["web"] }, { tcp: 80, from: ["web", "named"] }, { icmp: true }],
      out: [{ to: ["web"] }],
    },
  };
  const firewalls = Object.entries(specs).map(([name, spec]) => ({ name, spec, rev: "beef" }));
  const { docs, ports, kept } = removalOf(network, router, firewalls);
  assert.deepEqual(docs, [
    {
      op: "set",
      kind: "firewall",
      name: "shared",
      rev: "beef",
      spec: { in: [{ tcp: 80, from: ["named"] }, { icmp: true }], out: [{ to: ["none"] }] },
    },
    { op: "delete", kind: "port", name: "a", node: "n1" },
    ...["overlay web", "router acme", "firewall own", "firewall helper"].map((title) => {
      const [kind, name] = title.split(" ");
      return { op: "delete", kind, name };
    }),
  ]);
  assert.deepEqual(
    ports.map(({ name }) => name),
    ["a", "vnet3"],
  );
  assert.deepEqual(
    kept.map(({ name }) => name),
    ["shared", "named"],
  );
});

test("the capacity of an overlay is that of its IPv4 subnet", () => {
  assert.equal(capacityOf(["fd00:1::/64", "10.1.0.0/24"]), 253);
  assert.equal(capacityOf(["fd00:1::/64"]), undefined);
});

test("typed ports are numbers, ranges or a list of them", () => {
  const field = { name: "tcp", type: "ports" };
  assert.equal(valueOf(field, "443"), 443);
  assert.deepEqual(valueOf(field, "80, 8000-8100"), [80, "8000-8100"]);
});
