// The views of a large cluster with faults: lab/racks, with KAR_RACKS racks of ten real nodes.
//
// test: weblong 90s 200%
// test.large: weblong 500s 200% KAR_RACKS=10
import assert from "node:assert/strict";
import { test } from "node:test";
import { startLab } from "./harness/lab";
import { DESKTOP, openPage, PHONE } from "./harness/page";
import { button, details, inspectViews, says, show } from "./harness/views";

const racks = Number(process.env.KAR_RACKS ?? 2);
const nodes = racks * 10;
const lab = await startLab({ racks });
const tab = await openPage(await lab.link("r01-h01"));
const { page } = tab;
const laneOf = (node: string) => page.getByRole("grid", { name: `Lane of ${node}` });

await test("Overview: a field for each node, and an entry for each cause", async () => {
  await page.getByRole("link", { name: "r01-h07: unreachable" }).waitFor();
  assert.equal(await page.locator(".hosts a").count(), nodes);
  await says(page.locator(".todo li"), "eth1 on r01-h05", "no link", "prod-r01");
  await page.getByRole("link", { name: "r01-h05: no link" }).waitFor();
  await page.getByRole("link", { name: "r01-h02: affected" }).waitFor();
});

await test("every view fits; those that look different with many nodes pass axe-core", () =>
  inspectViews(tab, `${nodes}`, (name) => ["overview", "topology", "ports"].includes(name)));

await test("Topology: arrows choose a dot, and Enter opens the lane of its node", async () => {
  await show(page, "topology");
  await button(page, "lan switch").focus();
  for (const key of ["ArrowRight", "ArrowRight", "ArrowRight", "Enter"]) await page.keyboard.press(key);
  await says(laneOf("r01-h02"), "prod-r01", "web-2");
  await says(details(page), "On r01-h02");
  await tab.screenshot(`${nodes}-lane`);
});

await test("Topology: with 60 px for a node, dots become cells", { skip: racks > 2 }, async () => {
  await show(page, "topology");
  await page.setViewportSize({ ...DESKTOP, width: 1680 });
  await button(page, /^lan on r01-h07, unreachable/).waitFor();
  await says(button(page, /^lan on r01-h01, active/), "b/s");
  await tab.screenshot(`${nodes}-cells`);
});

await test("Topology: a phone shows racks first", async () => {
  await show(page, "topology");
  await page.setViewportSize(PHONE);
  await page.getByRole("link", { name: "r02-h01" }).click();
  await says(laneOf("r02-h01"), "web-11");
  await page.setViewportSize(DESKTOP);
});

await test("a link leads to its row, and rates are asked only for rows in sight", async () => {
  const asked = page.waitForRequest((request) => !!request.postData()?.includes('"port/web12@r02-h02"'));
  await page.keyboard.press("/");
  await page.getByRole("textbox").fill("web-12");
  await page.keyboard.press("Enter");
  await says(page.locator("tr.on"), "web-12");
  const { params } = (await asked).postDataJSON() as { params: { of: string[] } };
  assert.ok(params.of.length < 100, `${params.of.length} of ${nodes * 18} ports`);
});

await test("a plan for many nodes is summarized, and has the details of one on request", async () => {
  const all = (await lab.exec("r01-h01", "karctl", "node", "list", "-o", "name")).trim().split("\n");
  const cabled = all.filter((name) => name !== "r01-h05");
  const overlay = { kind: "overlay", name: "wide", nodes: cabled, spec: { underlay: "eth1" } };
  await lab.apply("r01-h01", JSON.stringify(overlay), "--force", "--no-wait");
  await show(page, "history");
  await page.locator(".hist .entry", { hasText: "wide" }).first().click();
  const summary = page.locator("details", { hasText: "summarized" }).first();
  await summary.locator("summary").click();
  await says(summary, "similar");
  const load = summary.getByRole("button", { name: /^Show the full plan of/ }).first();
  const label = (await load.textContent())!;
  await load.click();
  await button(page, label).waitFor({ state: "detached" });
  await says(summary, "stop accepting VNI");
});

await test("no accessibility violation, console error or foreign request", () =>
  tab.close().finally(lab.down));
