// Builds a whole network on an empty cluster by the forms alone, and proves it with pings.
//
//   eth1 ─┬─ bond0 ─┬─ storage (VLAN 110) ─── red (overlay) ─── red1, red2
//   eth2 ─┘         ├─ guests (VLAN 120) ──── vmbr0 ─────────── lan1, lan2
//                   └─ quick (VLAN 130) ───── fast0 ─────────── fst1, fst2
//
// The digit of a port is its node. The lab only plugs guests into the ports, and pings.
import assert from "node:assert/strict";
import { ROOT, type Lab, type LabOptions } from "./lab";
import { eventually } from "./page";
import type { Scene } from "./story";

export const BONDED: LabOptions = {
  vlans: true,
  topology: ROOT + "web/test/browser/fixtures/bonded.topology",
};

/** By the prefix of its ports: the subnet of a guest network, and what the port form says. */
export const NETWORKS = {
  red: { subnet: "10.9.1", form: { Switch: "red" } },
  lan: { subnet: "10.9.2", form: { Switch: "vmbr0" } },
  fst: { subnet: "10.9.3", form: { "Attach to": "A fast switch", "Fast switch": "fast0" } },
};
type Network = keyof typeof NETWORKS;

/** One ping from the network's guest on n1 to its guest on n2. */
export const ping = (lab: Lab, name: Network) =>
  lab.exec(`${name}1`, "ping", "-c", "1", "-w", "3", `${NETWORKS[name].subnet}.2`);

async function buildBondAndVlans({ user, page, lab }: Scene) {
  await user.see("has no networks yet");
  await user.click("Change");
  await user.add("bond", { Name: "bond0", Members: ["eth1", "eth2"] });
  await page.getByRole("checkbox", { name: /^eth0 management/ }).waitFor();
  await page.getByRole("checkbox", { name: /^eth3 free/ }).waitFor();
  await user.inspect("form-bond");

  await user.add("VLAN", { Name: "storage", "Parent interface": "bond0", "VLAN tag": "110" });
  await user.offers("Parent interface", /^eth1 — used by bond0/);
  await user.fill({ "IP configuration": "Static", "IP addresses on n1": "10.0.110.1/24" });
  await user.click("Number the other nodes consecutively");
  await user.inspect("form-vlan");
  await user.add("VLAN", { Name: "guests", "Parent interface": "bond0", "VLAN tag": "120" });
  await user.add("VLAN", { Name: "quick", "Parent interface": "bond0", "VLAN tag": "130" });
  await user.apply("Apply to 2 nodes");
  await eventually(() => lab.exec("n1", "ping", "-c", "1", "-w", "3", "-I", "storage", "10.0.110.2"));
  assert.match(await lab.exec("n2", "ip", "link", "show", "master", "bond0"), /eth1.*eth2/s);
}

async function buildSwitchesAndPorts({ user }: Scene) {
  await user.click("Change");
  await user.add("switch", { Name: "vmbr0", Uplink: "guests" });
  await user.add("overlay", { Name: "red", Topology: "Between two nodes", "Underlay VLAN": "storage" });
  await user.inspect("form-overlay");
  await user.add("fast switch", { Name: "fast0", Uplink: "A VLAN", "Uplink VLAN": "quick" });
  await user.offers("Uplink VLAN", /^guests — used by vmbr0/);
  for (const [name, { form }] of Object.entries(NETWORKS))
    for (const n of [1, 2])
      await user.add("port", { Name: name + n, Nodes: [`n${n}`], ...form, "Port type": "veth" });
  await user.inspect("form-port");
  await user.apply("Apply to 2 nodes");
}

export async function buildNetwork(scene: Scene) {
  const { lab } = scene;
  await buildBondAndVlans(scene);
  await buildSwitchesAndPorts(scene);
  for (const [name, { subnet }] of Object.entries(NETWORKS)) {
    for (const n of [1, 2]) {
      await eventually(() => lab.exec(`n${n}`, "ip", "link", "show", name + n));
      await lab.lab("guest", `n${n}`, name + n, `${subnet}.${n}/24`);
    }
    await eventually(() => ping(lab, name as Network));
  }
}
