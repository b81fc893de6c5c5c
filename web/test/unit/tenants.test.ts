import assert from "node:assert/strict";
import { test } from "node:test";
import { valueOf } from "../../src/change/values";
import { capacityOf, forwardText, ruleText, targetAddress } from "../../src/model/tenants";

test("a rule says what its empty fields allow", () => {
  assert.equal(ruleText({}, "in"), "all protocols from anywhere");
  assert.equal(
    ruleText({ tcp: [80, "8000-8100"], icmp: true, to: ["db"] }, "out"),
    "TCP 80, 8000-8100 and ICMP to db",
  );
  assert.equal(ruleText({ udp: "any", from: "any" }, "in"), "UDP (all ports) from anywhere");
  assert.equal(ruleText({ tcp: 22, to: ["none"] }, "out"), "nothing");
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

test("the capacity of an overlay is that of its IPv4 subnet", () => {
  assert.equal(capacityOf(["fd00:1::/64", "10.1.0.0/24"]), 253);
  assert.equal(capacityOf(["fd00:1::/64"]), undefined);
});

test("typed ports are numbers, ranges or a list of them", () => {
  const field = { name: "tcp", type: "ports" };
  assert.equal(valueOf(field, "443"), 443);
  assert.deepEqual(valueOf(field, "80, 8000-8100"), [80, "8000-8100"]);
});
