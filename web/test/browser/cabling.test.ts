// The cabling of three hosts, one with swapped cables, and of a switch with a hostile name.
//
// test: weblong 20s 100%
import assert from "node:assert/strict";
import { ROOT } from "./harness/lab";
import { eventually } from "./harness/page";
import { story } from "./harness/story";
import { says } from "./harness/views";

const HOSTILE = `<img src=x onerror=alert(1)>${"W".repeat(80)}`;

/** An LLDP frame from a switch of that name, as escapes for printf. */
function frameOf(name: string) {
  const tlv = (type: number, bytes: number[]) => [type << 1, bytes.length, ...bytes];
  const mac = [2, 0, 0, 0, 0, 1];
  return [
    ...[1, 0x80, 0xc2, 0, 0, 0x0e, ...mac, 0x88, 0xcc],
    ...tlv(1, [4, ...mac]),
    ...tlv(2, [5, ...Buffer.from("swp7")]),
    ...tlv(3, [0x10, 0]),
    ...tlv(5, [...Buffer.from(name)]),
  ]
    .map((byte) => `\\${byte.toString(8).padStart(3, "0")}`)
    .join("");
}

story(
  "cabling",
  { topology: ROOT + "web/test/browser/fixtures/swapped.topology" },
  {
    async "the cables, and the hosts that differ"({ user, page, lab }) {
      const card = (name: string) =>
        page.locator(".trees > li", { has: page.getByRole("heading", { name }) });
      await user.open("Topology");
      await page.getByRole("link", { name: "Cabling" }).click();
      await user.see("swap the cables of eth1 and eth2 on n3");
      await says(card("n3"), "cabled differently", /eth1\s*s2 eth3/, /eth2\s*s1 eth3/);
      await says(card("n1"), /eth4\s*unknown/);
      await says(card("segment 1"), "n1", "s2");

      // The switch is played through a second cable of n1, from a namespace that has no kard.
      await lab.exec(
        "n1",
        "sh",
        "-ec",
        "ip netns add tor; ip link add eth5 up type veth peer name swp7 netns tor; ip -n tor link set swp7 up",
      );
      await lab.lab("cut", "n2", "eth4");
      await eventually(async () => {
        const send = 'printf "$0" | nsenter --net=/run/netns/tor socat -u - INTERFACE:swp7';
        await lab.exec("n1", "sh", "-ec", send, frameOf(HOSTILE));
        assert.match(await lab.karctl("n1", "nic", "show", "eth5"), /swp7/);
      });
      await says(card("<img src=x onerror=alert(1)>WWW"), /swp7\s*n1 eth5/);
      await says(card("n2"), "no link");
      await user.inspect("cabling");

      await user.field("Filter").fill("swp7");
      await card("n3").waitFor({ state: "detached" });
      assert.equal(await page.locator(".trees > li").count(), 2);
    },

    async "the check of a node leads here"({ user, page }) {
      await user.open("Nodes");
      await user.choose("n3", "Check");
      await user.click("Show the cabling", user.dialog);
      await says(page.locator(".cabling .callout"), "n3 and n1 are cabled differently");
    },
  },
);
