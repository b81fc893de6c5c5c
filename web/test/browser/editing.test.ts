// Change beyond the tutorial: the keyboard, odd text, drafts, other people's edits, roles.
//
// test: web 40s 100%
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import type { Spec } from "../../src/api/types";
import type { Lab } from "./harness/lab";
import { eventually } from "./harness/page";
import { story } from "./harness/story";

const ODD = ["<img src=x onerror=alert(1)>", `"it's" # a: [b], \\n`, "=1+1", "שלום مرحبا", "no", "012"];

const specOf = async (lab: Lab, kind: string, name: string) =>
  (JSON.parse(await lab.karctl("n1", kind, "show", name, "-o", "json")) as { spec: Spec }).spec;

story(
  "editing",
  { nodes: 2 },
  {
    async "a change by keyboard alone"({ user, page, lab }) {
      await user.see("has no networks yet");
      await page.keyboard.press("c");
      const target = user.button(/^New switch/);
      await target.waitFor();
      await user.inspect("change-empty");
      for (let tabs = 0; !(await target.and(page.locator(":focus")).count()); tabs++) {
        assert.ok(tabs < 40, "Tab does not reach the button");
        await page.keyboard.press("Tab");
      }
      await page.keyboard.press("Enter");
      await user.field("Name").and(page.locator(":focus")).waitFor();
      await page.keyboard.type("lan");
      await user.see("Create switch lan");
      assert.ok(
        await page.getByText("create bridge lan").isHidden(),
        "kernel operations are behind a toggle",
      );
      await page.keyboard.press("Control+Enter");
      await user.applied();
      await eventually(() => lab.exec("n2", "ip", "link", "show", "lan"));
    },

    async "markup, quotes, formulas and right-to-left text stay text"({ user, page, lab }) {
      await user.click("Change");
      for (const [i, owner] of ODD.entries())
        await user.add("port", { Name: `p${i}`, Switch: "lan", "Guest name": owner });
      await user.fill({ Reason: ODD.join(" ") });
      await user.apply("Apply to 1 node");
      await user.see(ODD.join(" "));
      for (const [i, owner] of ODD.entries()) assert.equal((await specOf(lab, "port", `p${i}`)).owner, owner);

      await user.open("History");
      await user.see(ODD.join(" "));
      const [download] = await Promise.all([page.waitForEvent("download"), user.click("Export as YAML")]);
      assert.match(await lab.apply("n1", await readFile(await download.path(), "utf8")), /nothing to change/);
      await user.click("Undo…");
      await user.see("6 VMs", user.dialog);
      assert.deepEqual((await user.dialog.locator(".callout bdi").allTextContents()).sort(), [...ODD].sort());
      assert.equal(await page.locator("img[src=x]").count(), 0);
      await user.answer("Keep it");
    },

    async "a file keeps its comments and unknown fields"({ user, page }) {
      const text = "# für Gäste\nkind: switch\nname: dmz\nspec:\n  ageing_s: 5  # short\n  colour:   'red'\n";
      await user.click("Change");
      const [chooser] = await Promise.all([page.waitForEvent("filechooser"), user.click("Open a file")]);
      const buffer = Buffer.from("\ufeff" + text.replaceAll("\n", "\r\n"), "utf16le");
      await chooser.setFiles({ name: "net.yaml", mimeType: "text/plain", buffer });
      await user.fill({ "MAC ageing time (s)": "7" });
      await user.see(/has no field colour/, user.panel("YAML"));
      assert.equal(await user.yaml(), text.replace("5", "7"));
      await user.fill({ YAML: text + "name: again\n" });
      await user.see("line 7, column 1: duplicate key name");
      await user.click("Discard");
    },

    async "the management interface forces the countdown"({ user, page }) {
      await user.add("switch", { Name: "wan", Nodes: ["n1"], Uplink: "eth0" });
      await user.see("may lock you out");
      await page
        .getByRole("checkbox", { name: "Roll back automatically", checked: true, disabled: true })
        .waitFor();
      await user.click("Discard");
    },

    async "a draft survives a dead agent and a sign-out"({ user, page, lab }) {
      await user.open("Switches");
      await user.choose("lan", "Edit");
      await user.fill({ Uplink: "eth2", Reason: "A way out" });
      await user.see("6 VMs will be interrupted");
      await page.keyboard.press("Control+Enter"); // does nothing where somebody is interrupted
      await user.inspect("change-interrupts");
      await lab.lab("kill", "n1");
      await user.see("has not responded");
      assert.ok(await user.button(/^Apply/).isDisabled());
      await lab.lab("start", "n1");
      await user.see("Live from n1");

      await user.click("Sign out");
      await user.fill({ Link: "0".repeat(64) });
      await user.click("Sign in");
      await page.locator(".callout.bad").waitFor();
      await user.inspect("sign-in");
      await page.reload();
      await user.fill({ Link: await lab.link("n1") });
      await user.click("Sign in");
      await eventually(async () => assert.equal(await user.field("Uplink").inputValue(), "eth2"));
      assert.equal(await user.field("Reason").inputValue(), "A way out");
      assert.deepEqual(await specOf(lab, "switch", "lan"), {});
    },

    async "another user edits the same object"({ user, page, lab }) {
      await lab.karctl("n1", "switch", "set", "lan", "--ageing-s", "77");
      await user.see("changed switch lan after you opened it");
      await user.see("+ ageing_s: 77");
      await user.inspect("change-meanwhile");
      await user.click("Merge into my draft");
      await user.fill({ "New name": "inside" });
      await user.see("6 VMs will be interrupted");
      await page.getByLabel("Roll back automatically").uncheck();
      await user.apply("Apply, and interrupt 6 VMs");
      assert.deepEqual(await specOf(lab, "switch", "inside"), { ageing_s: 77, uplink: "eth2" });
    },

    async "a label prunes what a text no longer names"({ user, page, lab }) {
      await lab.apply("n1", "kind: switch\nname: old\n", "--label", "site");
      await user.click("Change");
      await user.add("switch", { Name: "new", Nodes: ["n1"], "Show YAML": true });
      await page.getByText("Options").click();
      await user.fill({ Label: "site" });
      await page.getByLabel("Delete objects with this label").check();
      await user.see("Delete switch old", page.locator(".plan"));
      await user.apply("Apply to 1 node");
      await eventually(() => assert.rejects(specOf(lab, "switch", "old")));
    },

    async "a warning that came after the plan is not accepted unseen"({ user, page, lab }) {
      await user.open("Switches");
      await user.choose("new", "Delete…");
      await user.see("Delete switch new", page.locator(".plan"));
      // Another program attaches a guest while the request is on its way.
      let attached: Promise<string> | undefined;
      await page.route("**/api", async (route) => {
        if (route.request().postData()?.includes("change.apply"))
          await (attached ??= lab
            .exec("n1", "ip", "link", "add", "vnet7", "master", "new", "type", "veth")
            .then(() =>
              eventually(async () => /vnet7/.exec(await lab.karctl("n1", "switch", "show", "new"))![0]),
            ));
        await route.continue();
      });
      await user.click("Delete", user.dialog);
      await user.see("has 1 warning to accept");
      await user.button("Delete, and disconnect 1 VM").waitFor();
      await page.unrouteAll({ behavior: "wait" });
      await lab.exec("n1", "ip", "link", "show", "new");
      await user.answer("Keep new");
    },

    async "unused fast switches are deleted together"({ user, lab }) {
      await lab.apply("n1", "[{kind: vale, name: old1}, {kind: vale, name: old2}]", "--no-wait");
      await user.open("Nodes");
      await user.open("Switches");
      await user.click("Delete 2 unused…");
      await user.answer("Delete");
      assert.doesNotMatch(await lab.karctl("n1", "export"), /kind: vale/);
    },

    async "a fast switch gets an overlay as its uplink"({ user, page, lab }) {
      await lab.apply(
        "n1",
        `[{kind: nic, name: eth1, nodes: all, spec: {address: {n1: 10.0.77.1/24, n2: 10.0.77.2/24}}},
          {kind: overlay, name: tenant, nodes: all, spec: {underlay: eth1}}]`,
      );
      await user.click("Change");
      await user.add("fast switch", { Name: "lane", Uplink: "An overlay", "Uplink overlay": "tenant" });
      await user.apply("Apply to 2 nodes");
      for (const n of [1, 2]) {
        await lab.karctl(`n${n}`, "port", "create", `far${n}`, "--vale", "lane", "--type", "veth");
        await lab.lab("guest", `n${n}`, `far${n}`, `10.9.7.${n}/24`);
      }
      await eventually(() => lab.exec("far1", "ping", "-c", "1", "-w", "2", "10.9.7.2"));
      await user.open("Topology");
      await page.getByRole("button", { name: /^lane on n1, active/ }).click();
      await user.see(/^tenant on n1/, page.locator(".lanes .on"));
    },

    async "a firewall is opened only on purpose, and with a warning"({ user, page, lab }) {
      await lab.apply("n1", "{kind: firewall, name: www, spec: {in: [{tcp: 443}], out: [{tcp: 5432}]}}");
      await user.open("Tenants");
      await page.locator(".tabs").getByRole("link", { name: "Firewalls" }).click();
      await user.click("Edit");
      await user.click("Add inbound rule");
      await user.see("Inbound rule 2 of firewall www");
      await user.fill({ "Sources of inbound rule 2": "any" });
      await user.see("all inbound traffic will pass firewall www");
      await user.fill({ "Sources of inbound rule 2": "" });
      await user.see("Inbound rule 2 of firewall www");
      assert.ok(await user.button(/^Apply/).isDisabled());
      await user.fill({ "TCP ports of inbound rule 2": "22", "Outbound policy": "Allow all" });
      await user.see("all outbound traffic will pass firewall www");
      await user.fill({ "Outbound policy": "Allow by rules" });
      await user.see("Allows TCP 5432 to anywhere.");
      await user.inspect("form-firewall-policy");
      await user.click("Remove outbound rule 1");
      await page.getByRole("radio", { name: "Block all", checked: true }).waitFor();
      await user.apply(/^Apply/);
      assert.deepEqual(await specOf(lab, "firewall", "www"), {
        in: [{ tcp: [443] }, { tcp: [22] }],
        out: [{ to: ["none"] }],
      });
    },

    async "a link asks for its session once, so that no answer overtakes another"({ user, page, lab }) {
      const asked: string[] = [];
      const link = await lab.link("n2");
      const session = new URL("/session", link).href;
      page.on("request", (request) => request.url() === session && asked.push(request.method()));
      await user.visit(link);
      await user.button("Sign out").waitFor();
      assert.deepEqual(asked, ["POST"]);
    },

    async "the read-only role can change nothing"({ user, lab }) {
      await user.visit(await lab.link("n2", "--read-only"));
      await user.open("History");
      assert.ok(await user.button("Undo…").isDisabled());
      await user.open("Nodes");
      for (const name of ["Change", "Create a join command", "Cluster settings"])
        assert.ok(await user.button(name).isDisabled(), name);
    },
  },
);
