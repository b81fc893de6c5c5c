// The first guide on a single host, and the leases of real DHCP clients that have no port.
//
// test: web 50s 100%
import assert from "node:assert/strict";
import type { Lease } from "../../src/api/readings";
import type { KarObject } from "../../src/api/types";
import { NAT_GUIDE } from "../../src/change/guides";
import { ROOT, type Lab } from "./harness/lab";
import { eventually } from "./harness/page";
import { story, type Scene } from "./harness/story";

const MACS = { web: "52:54:00:00:00:01", db: "52:54:00:00:00:02", evil: "52:54:00:00:00:03" };
const EVIL_LINK = "<img>&lt;";

const USE_GATEWAY = `ip route add default via 10.10.0.254
  echo nameserver 10.10.0.254 >"\${KARD_ROOT:?}/etc/resolv.conf"`;

/** As a hypervisor does it. The guest is a network namespace, which stays if it gets a lease. */
const PLUG = `
  unshare -n sh -ec 'until ip link set eth0 up 2>/dev/null; do sleep 0.1; done
    busybox udhcpc -fnq -t 6 -T 1 -x "hostname:$1" -s /bin/true
    sleep 1h >/dev/null 2>&1 &' - "$3" &
  while [ "$(readlink /proc/$!/ns/net)" = "$(readlink /proc/$$/ns/net)" ]; do sleep 0.1; done
  ip link add "$1" up master "$4" type veth peer name eth0 address "$2" netns $! && wait $!`;
const boot = (lab: Lab, link: string, mac: string, hostName: string, bridge = "guests") =>
  lab.exec("n1", "sh", "-c", PLUG, "-", link, mac, hostName, bridge);

const leasesOf = async (lab: Lab) =>
  JSON.parse(await lab.karctl("n1", "lease", "list", "-o", "json")) as Lease[];
const specOf = async (lab: Lab) =>
  (JSON.parse(await lab.karctl("n1", "switch", "show", "guests", "-o", "json")) as KarObject).spec;
const rowOf = ({ page }: Scene, mac: string) => page.locator(".leases li", { hasText: mac });

async function openDetails({ user, page }: Scene) {
  await user.open("Switches");
  await page
    .getByRole("row", { name: /guests/ })
    .getByText("guests", { exact: true })
    .click();
}

story(
  "leases",
  { topology: ROOT + "web/test/browser/fixtures/single.topology" },
  {
    async "the first guide needs no input, and then says how to attach guests"({ user, page, lab }) {
      await lab.exec("n1", "sh", "-ec", USE_GATEWAY);
      await user.see("has no networks yet");
      assert.equal(await page.getByRole("button", { name: /^Use / }).first().innerText(), NAT_GUIDE.button);
      await user.click(NAT_GUIDE.button);
      assert.ok(await user.field("Guest network with NAT").isChecked());
      await user.see("Create switch guests", page.locator(".plan"));
      await user.inspect("form-nat");
      await user.apply("Apply to 1 node");
      await user.see("The change is applied");
      await user.see("<source bridge='guests'/>");
      await user.see("incus launch IMAGE c1 --network guests");
      await user.see("No guest has a lease yet");
    },

    async "leases appear as they arrive, and a guest's texts stay text"(scene) {
      const { user, page, lab } = scene;
      await boot(lab, "vnet0", MACS.web, "web");
      await user.see((await leasesOf(lab))[0]!.address, rowOf(scene, MACS.web));
      await boot(lab, "vnet1", MACS.db, "web");
      await user.see("the name web is taken", rowOf(scene, MACS.db));
      await boot(lab, EVIL_LINK, MACS.evil, "<img src=x onerror=alert(1)>");
      await user.see(EVIL_LINK, rowOf(scene, MACS.evil));
      assert.equal(await page.locator("main img").count(), 0);
      await user.inspect("guide-nat");
    },

    async "the list and the topology show the NAT and the subnet"({ user, page, lab }) {
      const subnet = ((await specOf(lab)).assigned_subnet as string[])[0]!;
      await user.open("Switches");
      await user.see(subnet, page.getByRole("row", { name: /guests.*NAT/ }));
      await user.open("Topology");
      await user.see(`NAT · ${subnet}`);
      await page.locator(".vms .vm").nth(2).waitFor();
    },

    async "the search finds a lease by its name, address or MAC address"(scene) {
      const { user, page, lab } = scene;
      const { address } = (await leasesOf(lab)).find(({ mac }) => mac === MACS.web)!;
      await page.keyboard.press("/");
      for (const text of ["WEB", MACS.web, address]) {
        await user.dialog.getByRole("textbox").fill("no such guest");
        await user.see("0 results");
        await user.dialog.getByRole("textbox").fill(text);
        await user.see(`lease of guests · ${address}`);
      }
      await user.click(/^web lease of guests/);
      await user.see("1 of 3 leases");
      await rowOf(scene, MACS.web).waitFor();
      await user.fill({ "Find a lease": "" });
      await rowOf(scene, MACS.db).waitFor();
      await user.inspect("leases");
    },

    async "a lease is released, and another is kept"(scene) {
      const { user, lab } = scene;
      await user.click(/^Release/, rowOf(scene, MACS.evil));
      await user.click(/^Release/, user.dialog);
      await rowOf(scene, MACS.evil).waitFor({ state: "detached" });
      const [web, ...others] = await leasesOf(lab);
      assert.deepEqual(
        others.map(({ mac }) => mac),
        [MACS.db],
      );
      await user.click(/^Keep/, rowOf(scene, MACS.web));
      await user.click(/^Keep/, user.dialog);
      await user.applied();
      await user.see("static", rowOf(scene, MACS.web));
      assert.deepEqual((await specOf(lab)).static_leases, [
        { mac: MACS.web, address: web!.address, name: "web" },
      ]);
    },

    async "the form edits static leases, and suggests them as targets of forwards"(scene) {
      const { user, page } = scene;
      await openDetails(scene);
      await user.click("Edit", page.getByRole("region", { name: "Details" }));
      await user.fill({ "Host name of static lease 1": "www" });
      await page.getByText("NAT and port forwards").click();
      await user.click("Add port forward");
      await page.locator('.target option[value="www"]').waitFor({ state: "attached" });
      await user.fill({ "TCP port of port forward 1": "8080", "Target of port forward 1": "www:80" });
      await user.see("TCP 8080 to the host goes to www:80.");
      await page.evaluate("scrollTo(0, 0)"); // else the top bar covers a control
      await user.inspect("form-forwards");
      await user.apply("Apply to 1 node");
      await openDetails(scene);
      await user.see("TCP 8080 to the host goes to www:80");
      await user.see("www", rowOf(scene, MACS.web));
    },

    async "a static lease is released"(scene) {
      const { user, lab } = scene;
      await lab.karctl("n1", "switch", "set", "guests", "--unset", "forwards", "--yes");
      await user.click(/^Release/, rowOf(scene, MACS.web));
      await user.click(/^Release/, user.dialog);
      await user.applied();
      assert.equal((await specOf(lab)).static_leases, undefined);
    },

    async "the issue of a full range has a button that lists the leases"(scene) {
      const { user, lab } = scene;
      const { address } = (await leasesOf(lab)).find(({ mac }) => mac === MACS.db)!;
      await lab.karctl("n1", "switch", "set", "guests", "--dhcp-range", `${address}-${address}/24`, "--yes");
      await user.open("Overview");
      await eventually(async () => {
        await assert.rejects(boot(lab, "vnet3", MACS.evil, "late"), /no lease/);
        assert.ok(await user.button("List the leases of guests").count());
      });
      await user.click("List the leases of guests");
      await user.see(MACS.db, user.dialog);
      await user.click("Close", user.dialog);
    },

    async "the form creates a DHCP server on the uplink's network, whose link is no guest"(scene) {
      const { user, page, lab } = scene;
      await user.click("Change");
      await user.add("switch", {
        Name: "office",
        Uplink: "eth1",
        "Addresses for guests": "DHCP server on the uplink's network",
      });
      await user.see("DHCP range of switch office");
      await user.fill({ "DHCP range": "192.0.2.100-192.0.2.199/24", "Gateway for guests": "192.0.2.1" });
      await user.apply("Apply to 1 node");
      await boot(lab, "vnet4", "52:54:00:00:00:04", "desk", "office");
      await user.see(/192\.0\.2\.1\d\d/, page.locator(".leases li", { hasText: "desk" }));
      await user.open("Topology");
      await page.locator('[data-sel="port/vnet4@n1"]').waitFor();
      await user.inspect("topology-leases", { axe: false });
      assert.doesNotMatch(await page.locator("main").innerText(), /\bg[sp]-/);
      assert.equal(await page.locator(".vms .vm").count(), 4);
    },
  },
);
