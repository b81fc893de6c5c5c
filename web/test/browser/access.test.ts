// API tokens without a shell: create one, sign in with it on another node, lose the session by its revocation.
//
// test: web 20s 100%
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { eventually } from "./harness/page";
import { story } from "./harness/story";

let token = "";

story(
  "access",
  { nodes: 2 },
  {
    async "create a token, and revoke another"({ user, lab }) {
      await lab.karctl("n1", "api-token", "create", "prometheus");
      await user.open("Nodes");
      await user.click("New API token");
      await user.fill({ Name: "prometheus", "Expires in (days)": "30" });
      await user.dialog.getByLabel("Write access").check();
      await user.click("Create token");
      await user.see("already exists", user.dialog);
      await user.inspect("api-token-form");
      await user.fill({ Name: "ann" });
      await user.click("Create token");
      token = await user.dialog.getByText(/^karapi_/).innerText();
      await user.inspect("api-token-created");
      await user.answer("Close");
      await user.click("Revoke prometheus");
      await user.click("Revoke token");
      await user.see("read, revoked");
      await user.see("write, expires");
      await user.inspect("api-tokens");
    },

    async "download the trust anchor"({ user, page, lab }) {
      await user.see("No node serves HTTPS");
      const anchor = await lab.karctl("n1", "https", "rotate", "--yes");
      await page.reload();
      const [file] = await Promise.all([
        page.waitForEvent("download"),
        user.click("Download the trust anchor"),
      ]);
      assert.equal((await readFile(await file.path(), "utf8")).trim(), anchor.trim());
      await user.click("Rotate the trust anchor…");
      await user.inspect("trust-anchor");
      const [next] = await Promise.all([page.waitForEvent("download"), user.click("Rotate and download")]);
      const rotated = (await readFile(await next.path(), "utf8")).trim();
      assert.notEqual(rotated, anchor.trim());
      assert.equal(rotated, (await lab.karctl("n1", "https", "anchor")).trim());
    },

    async "sign in with it on another node"({ user, page, lab }) {
      await eventually(async () => assert.match(await lab.karctl("n2", "api-token", "list"), /ann/));
      await user.visit(new URL(await lab.link("n2")).origin);
      await user.fill({ "API token": token.slice(0, -1) });
      assert.equal(await page.locator(".callout").count(), 0);
      await user.click("Sign in");
      await user.see("API token is not valid");
      await user.fill({ "API token": token });
      await user.click("Sign in");
      await user.open("Nodes");
      await user.click("New API token");
      await user.fill({ Name: "script" });
      await user.click("Create token");
      await user.see(/^karapi_/, user.dialog);
      await user.see("created by token:ann");
    },

    async "the sign-in screen says why the session ended"({ user, page, lab }) {
      await lab.karctl("n1", "api-token", "revoke", "ann");
      await user.see("API token ann was revoked");
      await user.inspect("sign-in-revoked");
      await user.fill({ Link: await lab.link("n2") });
      await user.click("Sign in");
      await user.see("write, revoked");
      assert.equal(await page.getByText(/^karapi_/).count(), 0, "the last user's secret is still shown");
      await lab.karctl("n2", "web", "revoke");
      await user.see("Your session has ended");
    },
  },
);
