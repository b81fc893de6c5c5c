// What the views show of long names, descriptions, labels and comments, and of a paused node.
//
// test: web 20s 100%
import assert from "node:assert/strict";
import { eventually, DESKTOP, PHONE } from "./harness/page";
import { story } from "./harness/story";
import { button, details, rowOf, says, show } from "./harness/views";

const SWITCH = "customer-portal-production-frontend-network";
const PORT = "W".repeat(63);
const DOCS = [
  { kind: "switch", name: SWITCH, nodes: "all", spec: { description: "Web shop", labels: { env: "prod" } } },
  { kind: "switch", name: "lan", nodes: "all", spec: {} },
  { kind: "port", name: PORT, nodes: ["n1"], spec: { switch: SWITCH, type: "veth" } },
  { kind: "port", name: "vm2", nodes: ["n2"], spec: { switch: "lan", type: "veth" } },
  { kind: "firewall", name: "ssh", nodes: "all", spec: { in: [{ tcp: 22, comment: "Ticket 4711" }] } },
];

story(
  "annotations",
  { nodes: 2 },
  {
    async "lists, cards, details and Find have descriptions, labels and comments"({ user, page, lab }) {
      await eventually(() => lab.apply("n1", DOCS.map((doc) => JSON.stringify(doc)).join("\n---\n")));
      await show(page, "switches?q=env%3Dprod");
      await says(rowOf(page, SWITCH), "Web shop · env=prod");
      assert.equal(await rowOf(page, "lan").count(), 0);
      await user.click(SWITCH);
      await says(details(page), "Web shop", "env=prod", /Interface\s*custom_\w{8}/);
      await user.click(/^Find anything/);
      await page.keyboard.insertText("ticket");
      await user.click(/^ssh.*Ticket 4711/, user.dialog);
      await says(page.locator(".card tr"), "TCP 22 from anywhere", "Ticket 4711");
    },

    async "a firewall's card offers the ports of a network"({ user, page }) {
      await user.click("Assign…", page.locator(".card"));
      await user.dialog.getByLabel("Network").selectOption({ label: "lan — switch" });
      const planned = page.waitForRequest((request) => !!request.postData()?.includes("change.plan"));
      await user.dialog.getByLabel("Applies to").selectOption({ label: "vm2 — n2" });
      assert.deepEqual(((await planned).postDataJSON() as { params: object }).params, {
        docs: [{ op: "add", kind: "port", name: "vm2", node: "n2", spec: { firewall: ["ssh"] } }],
      });
      await user.click("Cancel");
    },

    async "long names and all views of the top bar fit a phone"({ user, page }) {
      const fits = () =>
        eventually(async () => {
          const boxes = page.locator("html, dialog, .top nav");
          assert.ok(await boxes.evaluateAll((all) => all.every((box) => box.scrollWidth <= box.clientWidth)));
        });
      await page.setViewportSize(PHONE);
      await show(page, "topology");
      await says(button(page, new RegExp(`^${PORT} on n1`)), /guest disconnected/);
      await fits();
      await show(page, "interfaces?list=Ports");
      await user.click(PORT);
      await user.click("Delete…", details(page));
      await user.button(`Keep ${PORT}`).waitFor();
      await fits();
      await user.click(`Keep ${PORT}`);
      await page.setViewportSize(DESKTOP);
    },

    async "a port that is deleted on a paused node waits for it"({ page, lab }) {
      await eventually(() => lab.karctl("n1", "node", "pause", "n2"));
      await show(page, "overview");
      await says(page.locator(".of-nodes tr"), "n2", "paused");
      await lab.karctl("n2", "port", "delete", "vm2", "--yes", "--no-wait");
      await says(page.locator(".todo li"), "n2 is paused", "port vm2: no longer configured", "Resume n2");
      assert.doesNotMatch(await page.locator("main").innerText(), /undefined|changed outside/);
      await show(page, "history?show=repairs");
      await says(page.locator(".entry"), "On n2", "port vm2");
    },
  },
);
