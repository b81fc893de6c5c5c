import assert from "node:assert/strict";
import { test } from "node:test";
import type { KarObject, ObjectStatus, Spec } from "../../src/api/types";
import { awayNodes, Health } from "../../src/model/health";
import { Network, placed } from "../../src/model/network";
import { summaryOf } from "../../src/model/project";
import { tenantGuestsOf } from "../../src/model/tenants";

const ACTIVE = { n1: { state: "active" }, n2: { state: "active" } };

const object = (kind: string, name: string, spec: Spec, status: Record<string, ObjectStatus> = ACTIVE) =>
  ({ kind, name, id: `${kind}-${name}`, spec, status }) as KarObject;

function modelOf(...listed: KarObject[]) {
  const { objects, sets, guests, troubles, nodes } = summaryOf(listed, "n1");
  const network = new Network(placed(objects!, sets!), [], guests);
  return { network, health: new Health(troubles, awayNodes(nodes)) };
}

test("a project's objects are linked, and the operator's switches do not appear as interfaces", () => {
  const { network } = modelOf(
    object("router", "main", { exit: "public" }),
    object("overlay", "acme", { router: "main" }),
    object("project", "acme", { exit: "public" }),
    {
      ...object("port", "vm1", { switch: "acme" }, { n1: { state: "active", presence: "none" } }),
      guest: { ipv4: "10.1.0.2" },
    },
    object("port", "vm2", { switch: "acme" }, { n2: { state: "active" } }),
  );
  assert.deepEqual(network.ofKind("nic"), []);
  const guests = tenantGuestsOf(network, network.routerOrFirewall("main")!);
  assert.deepEqual(
    guests.map(({ dns_name, addresses, node, connected }) => [dns_name, addresses, node, connected]),
    [
      ["vm1.main.internal", ["10.1.0.2"], "n1", false],
      ["vm2.main.internal", undefined, "n2", undefined],
    ],
  );
});

test("a fault belongs to its object, and an unreachable node to none", () => {
  const away = { state: "unreachable" };
  const reason = { code: "kernel", what: "there is a problem outside the project" };
  const { network, health } = modelOf(
    object("project", "acme", {}, { ...ACTIVE, n2: away }),
    object("router", "main", {}, { n1: { state: "failed", reason }, n2: away }),
    object("firewall", "www", {}, { ...ACTIVE, n2: away }),
  );
  const [router, firewall] = network.ofKind("router", "firewall");
  assert.deepEqual(health.troublesOf(router!)[0]?.reason, reason);
  assert.equal(health.isSick(firewall!), false);
  assert.equal(health.stateOf(firewall!).text, "unreachable on 1 of 2");
});
