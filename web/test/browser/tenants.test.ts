// A tenant by the forms alone: router, guests, firewall, forward, trace, deletion.
//
// test: weblong 300s 200%
import assert from "node:assert/strict";
import { ROOT } from "./harness/lab";
import { eventually } from "./harness/page";
import { story, type Scene } from "./harness/story";
import { details, says } from "./harness/views";

const card = ({ page }: Scene, name: string) => page.getByRole("region", { name, exact: true });
const tab = ({ page }: Scene, name: string) => page.locator(".tabs").getByRole("link", { name }).click();
const ping = ({ lab }: Scene) => lab.exec("vm1", "ping", "-c", "1", "-w", "3", "10.1.0.12");
const UNDERLAY =
  "{kind: nic, name: eth1, nodes: all, spec: {address: {n1: 10.0.100.1/24, n2: 10.0.100.2/24}}}";
const APPLY = /^Apply to \d nodes?$/;

story(
  "tenants",
  { tenants: true, topology: ROOT + "web/test/browser/fixtures/tenants.topology" },
  {
    async "the empty view leads to a first tenant"(scene) {
      const { user, lab } = scene;
      await eventually(() => lab.apply("n1", UNDERLAY));
      await user.open("Tenants");
      await user.see("There is no tenant yet");
      await user.inspect("tenants-empty");
      await user.click("Create the first tenant");
      await user.fill({ Name: "acme" });
      assert.equal(await user.field("Exit").inputValue(), "host");
      await user.click(/^Next: overlay/);
      await user.fill({ Name: "web", "Underlay interface": "eth1", Subnets: "10.1.0.0/24, fd00:1::/64" });
      assert.equal(await user.field("Router").inputValue(), "acme");
      await user.click(/^Next: port/);
      await user.fill({ "Port type": "veth", "Guest name": "shop", "Guest IP addresses": "10.1.0.11" });
      await user.add("port", {
        Name: "vm2",
        Nodes: ["n2"],
        Switch: "web",
        "Port type": "veth",
        "Guest name": "ledger",
        "Guest IP addresses": "10.1.0.12",
      });
      await user.apply(APPLY);
      for (const n of [1, 2]) {
        await eventually(() => lab.exec(`n${n}`, "ip", "link", "show", `vm${n}`));
        await lab.lab("guest", `n${n}`, `vm${n}`, `10.1.0.1${n}/24`);
      }
      await eventually(() => ping(scene));
    },

    async "a firewall with rules, and a forward"(scene) {
      const { user, page } = scene;
      await user.open("Tenants");
      await user.click("New firewall");
      await user.fill({ Name: "https" });
      await user.click("Add inbound rule");
      await user.see("Incomplete");
      await page.keyboard.type("80, 443");
      await user.see("Allows TCP 80, 443 from anywhere.");
      await user.click("Add inbound rule");
      await user.fill({
        "TCP ports of inbound rule 2": "22",
        "Sources of inbound rule 2": "web, 192.0.2.0/24",
      });
      await user.see("Allows TCP 22 from web, 192.0.2.0/24.");
      await user.inspect("form-firewall");
      await user.apply(APPLY);

      await user.open("Tenants");
      await user.click("vm2", card(scene, "router acme"));
      await user.click("Edit", details(page));
      await user.fill({ Firewalls: ["https"] });
      await user.open("Tenants");
      await user.click("Edit", card(scene, "router acme"));
      await user.click("Add to it");
      await user.fill({ "Exit nodes": ["n2", "n1"] });
      await user.click("Add port forward");
      await user.fill({
        "TCP port of port forward 1": "8443",
        "Target of port forward 1": "10.1.0.12:443",
      });
      // The form is scrolled, so the top bar covers some of its controls.
      await user.inspect("form-router", { axe: false });
      assert.match(await user.yaml(), /exit_nodes:[\s[-]+n2[\s,-]+n1/);
      await user.field("Show YAML").uncheck();
      await user.apply(APPLY);

      await user.open("Tenants");
      const rows = card(scene, "router acme").locator("tr");
      await says(rows, "web", "10.1.0.0/24", "2 of 253");
      await says(rows, "vm2.acme.internal", "10.1.0.12", "fd00:1::", "n2", "https");
      await says(rows, /TCP 8443 on n[12] \(10\.10\.0\.\d\)/, "10.1.0.12:443", "vm2");
      await says(card(scene, "router acme").locator("dl"), /Active exit\s*n[12]/);
      await user.inspect("tenants-routers");
    },

    async "the trace names the missing rule, and its button adds it"(scene) {
      const { user, page } = scene;
      await page.getByRole("link", { name: "Trace from vm1" }).click();
      await user.field("To").fill("vm2");
      await page.keyboard.press("Enter");
      await user.see("no inbound rule of port vm2 allows ping from 10.1.0.11");
      await assert.rejects(ping(scene));
      await user.inspect("tenants-trace");
      await user.click("Show the recent drops of vm2");
      await user.see("ping from 10.1.0.11", page.getByRole("dialog"));
      await user.inspect("tenants-drops");
      await page.keyboard.press("Escape");
      const question = page.url();
      await user.click(/^Add a rule to firewall https/);
      await user.see("10.1.0.11", page.getByRole("dialog"));
      await user.answer(/^Apply/);
      await eventually(() => ping(scene));
      await page.goto(question);
      await eventually(async () => {
        await user.click("Trace");
        await says(page.locator("[aria-live] h3"), "The ");
        assert.match(await page.locator("main").innerText(), /The packet passes.*inbound rule 3 allows/s);
      });
      await tab(scene, "Firewalls");
      await says(card(scene, "firewall https").locator("tr"), /ICMP from 10\.1\.0\.11(\/32)?\s*[1-9]\d*$/);
      await user.inspect("tenants-firewalls");
    },

    async "the other views know the new kinds"(scene) {
      const { user, page } = scene;
      await user.open("Topology");
      await eventually(async () =>
        assert.deepEqual(await page.getByRole("rowheader").allTextContents(), [
          "Cables",
          "eth1",
          "acme",
          "web",
        ]),
      );
      await user.open("Interfaces");
      await page.locator("tr[data-sel^=nic]").first().waitFor();
      assert.doesNotMatch(await page.locator("table").innerText(), /\b(host|none|https)\b/);
      await user.open("History");
      await says(page.locator(".hist .entry"), "firewall https");
      for (const [text, title, fact] of [
        ["acme", "acme", "through the host, with NAT"],
        ["https", "https", "ledger"],
        ["vm1.acme.internal", "vm1 on n1", "10.1.0.11"],
      ]) {
        await user.click(/^Find anything/);
        await page.keyboard.insertText(text!);
        await page.keyboard.press("Enter");
        await says(details(page), title!, fact!);
      }
      await details(page).getByText("Recent drops").click();
      await says(details(page), /No drops were recorded|Packets\s*Last/);
    },

    async "a firewall in use is not deleted, and an unused one is"(scene) {
      const { user, lab } = scene;
      await user.open("Tenants");
      await tab(scene, "Firewalls");
      await user.click("Delete…", card(scene, "firewall https"));
      await says(user.dialog.locator(".callout"), "vm2");
      await user.click("Keep https");
      await eventually(() => lab.karctl("n1", "port", "set", "n2/vm2", "--unset", "firewall", "--yes"));
      await user.click("Delete…", card(scene, "firewall https"));
      await user.answer("Delete");
      await user.open("Tenants");
      await tab(scene, "Firewalls");
      await user.see("There is no firewall yet");
    },
  },
);
