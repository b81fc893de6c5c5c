// A join that cuts a host off: its preview, the rollback, and the retry.
//
// test: weblong 25s 100%
import assert from "node:assert/strict";
import { eventually } from "./harness/page";
import { story } from "./harness/story";

const ASTRAY = "{kind: route, name: astray, nodes: [n2], spec: {to: 10.10.0.0/25, via: 10.10.0.199}}";

story(
  "rollback",
  { nodes: 2, apart: true },
  {
    async "the preview of a join shows steps and risks"({ user, lab }) {
      await lab.karctl("n1", "init");
      await lab.karctl("n1", "switch", "create", "lan", "--node", "all", "--uplink", "eth0", "--yes");
      const token = await lab.karctl("n1", "token", "create", "-o", "name");
      await user.visit(await lab.link("n2"));
      await user.fill({ "Name of this node": "n2", "Join command": token.trim() });
      await user.click("Preview");
      await user.see("touches the management interface");
      await user.inspect("join-preview");
      await assert.rejects(lab.exec("n2", "ip", "link", "show", "lan"));
      await user.press("Join despite the risks");
      await user.see("Live from n2");
    },

    async "a retry names its objects and risks"({ user, page, lab }) {
      const routes = () => lab.exec("n2", "ip", "route");
      await eventually(async () => assert.match(await lab.karctl("n2", "switch", "list"), /active/));
      await lab.apply("n2", ASTRAY, "--no-wait");
      await eventually(async () => assert.match(await lab.karctl("n2", "route", "list"), /rolled-back/));
      await user.open("Nodes");
      await user.see("rolled-back");
      await user.inspect("rolled-back");
      await user.choose("n2", "Retry…");
      await user.see("route astray", user.dialog);
      await user.see("may lock you out", user.dialog);
      await user.inspect("retry");
      assert.doesNotMatch(await routes(), /10\.10\.0\.199/);
      await page.getByLabel("Keep the changes even if n2 becomes unreachable").check();
      await user.answer("Retry");
      await eventually(async () => assert.match(await routes(), /10\.10\.0\.199/));
    },
  },
);
