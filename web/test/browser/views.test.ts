// What the views show of three real nodes  (fixtures/harbour.yaml).
//
// test: web 30s 100%
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { ROOT, startLab } from "./harness/lab";
import { DESKTOP, eventually, openPage } from "./harness/page";
import { button, details, inspectViews, rowOf, says, show, VIEWS } from "./harness/views";

const FIXTURE = ROOT + "web/test/browser/fixtures/harbour";
const lab = await startLab({ topology: FIXTURE + ".topology" });
await eventually(() => lab.apply("hv1", readFileSync(FIXTURE + ".yaml", "utf8")));
const tab = await openPage(await lab.link("hv1"));
const { page } = tab;
const side = details(page);
const openTab = (name: string) => side.getByRole("link", { name }).click();
const cell = (sentence: string) => button(page, new RegExp(`^${sentence}`));

await test("Overview: a pulled cable is one entry, with its VMs and what to do", async () => {
  await says(page.locator("h1"), "All networks healthy");
  await eventually(() => lab.lab("guest", "hv1", "web1", "172.16.0.1/24"));
  await eventually(() => lab.lab("guest", "hv3", "db1", "172.16.0.3/24"));
  await lab.lab("cut", "hv3", "eth2");
  // What is changed while a node still applies is not counted as a repair.
  await eventually(async () => {
    await lab.exec("hv2", "ip", "link", "set", "ci1", "nomaster");
    assert.match(await lab.karctl("hv2", "drift"), /ci1/);
  });
  await says(page.locator("h1"), "1 issue");
  await says(page.locator(".todo li"), "NIC eth2 on hv3", "no link", "git", /To do: check .*cable/);
  await says(page.locator("section"), "Drift repaired", "ci1 on hv2");
  await says(page.getByRole("navigation"), /Interfaces1 with issuesSwitchesTunnels/);
  await button(page.locator(".todo"), "Edit eth2…").waitFor();
});

await test("every view passes axe-core in both themes, and fits 320 px", () =>
  inspectViews(tab, "3", () => true));

await test("every view fits at 200 %, and where the top bar is tightest", async () => {
  for (const width of [DESKTOP.width / 2, 821, 1181]) {
    await page.setViewportSize({ width, height: DESKTOP.height / 2 });
    for (const [name, hash, ready] of VIEWS) {
      await show(page, hash);
      await page.locator(ready).first().waitFor();
      await eventually(async () =>
        assert.equal(await page.evaluate("document.documentElement.scrollWidth"), width, name),
      );
    }
  }
  await page.setViewportSize(DESKTOP);
});

await test("Topology: arrows move in the grid, and a selection traces the way from cable to VM", async () => {
  await show(page, "topology");
  await cell("red on hv1, active").focus();
  for (const key of ["ArrowDown", "ArrowRight", "ArrowRight", "ArrowUp", "ArrowRight", "Enter"])
    await page.keyboard.press(key);
  await says(side, "db1 on hv3");
  await eventually(async () =>
    assert.deepEqual(
      await page.locator(".lanes .on > .sr").allTextContents(),
      ["eth1", "red", "db-1"].map((name) => `${name} on hv3, active,`),
    ),
  );
  await cell("eth2 on hv3, no link").waitFor();
  await tab.inspect("3-traced");
  await button(page, /^Issues only/).click();
  await eventually(async () =>
    assert.deepEqual(await page.getByRole("rowheader").allTextContents(), ["Cables", "eth2", "lan"]),
  );
});

await test("Interfaces: counts filter, and a NIC without link has no statistics", async () => {
  await show(page, "interfaces");
  await says(rowOf(page, "eth0"), "10 Gb/s, full", "10.10.0.2/24", "management");
  await button(page, "no link 1").click();
  await button(page, "eth2").click();
  await says(side, "eth2 on hv3", "02:4b:00:00:03:02", "veth", "lan");
  await openTab("Stats");
  await says(side.locator(".callout"), "eth2");
  await page.getByRole("link", { name: "Routes" }).click();
  await says(rowOf(page, "archive"), "10.20.0.0/16", "10.0.110.1");
});

await test("a switch has its nodes, routes, an hour of traffic, ping and YAML", async () => {
  await show(page, "switches");
  await button(page, "Nodes of storage").click();
  await button(page, "hv2").click();
  await says(side, "10.0.110.2/24", "10.20.0.0/16", "eth3");
  await openTab("Stats");
  await side.locator("canvas").waitFor();
  await eventually(async () => {
    await lab.exec("hv2", "ping", "-c1", "-s9000", "10.0.110.1");
    assert.match(await side.innerText(), /Peak: [1-9].*packets\s+[1-9]/s);
  });
  await tab.inspect("3-stats");
  await side.getByLabel("Time range").selectOption("Last 5 min");
  await side.getByLabel("Unit").selectOption("Packets/s");
  await says(side, /Peak: [\d.]+ k?p\/s received/);
  await openTab("Ping");
  for (const [to, answer] of [
    ["nowhere", /nowhere.*To do/s],
    ["10.0.110.1", /Average\s+[\d.]+ ms/],
  ] as const) {
    await side.getByLabel("From storage on hv2 to").fill(to);
    await eventually(async () => {
      await button(side, "Ping").click();
      await says(side.locator("[aria-live]"), /5 sent|To do/);
      assert.match(await side.innerText(), answer);
    });
  }
  await side.getByLabel("Packet size in bytes").fill("20000");
  await button(side, "Ping").click();
  await says(side.locator("[aria-live]"), "Message too long");
  await tab.inspect("3-ping");
  await openTab("YAML");
  await says(side.locator("pre"), "kind: switch", "uplink: eth3");
});

await test("Switches: VALE has its labels and totals; a MAC address leads to its VM", async () => {
  await show(page, "switches");
  for (const [name, label] of Object.entries({ lab7: /Isolated/, old3: /Unused/ }))
    await says(rowOf(page, name), label);
  await says(page.locator("tr"), "4 of 4 active", "3 TAPs", "Delete 1 unused…");
  await eventually(() => lab.exec("web1", "ping", "-c1", "172.16.0.3"));
  const mac = /ether (\S+)/.exec(await lab.exec("db1", "ip", "link"))![1]!;
  await button(page, "red").click();
  await side.getByText("MAC table entries").click();
  await says(side.locator("tr"), mac, "hv3", "db1");
  await button(page, /^Find anything/).click();
  await page.keyboard.insertText(mac);
  await button(page.getByRole("dialog"), /^db-1/).waitFor();
  await tab.inspect("3-search");
  await page.keyboard.press("Enter");
  await says(side, "db1 on hv3");
});

await test("Tunnels: each end with its state, each property with its default", async () => {
  await show(page, "tunnels");
  await says(rowOf(page, "blue"), "eth1", "hv1, hv3", " %", "1450");
  await button(page, "red").click();
  await says(side.locator("tr"), "hv2", "reached");
  await side.getByText("All properties").click();
  await says(side.locator("dd"), "writable; default 4789; integer 1..65535");
});

await test("Tenants: a trace shows its steps, and a rule in the form says what it allows", async () => {
  await show(page, "tenants?list=Trace&from=web-1");
  await page.getByLabel("To", { exact: true }).fill("db1");
  await page.keyboard.press("Enter");
  await says(page.locator("[aria-live]"), "The packet passes", /tunnel red\s*hv1\s*passes\s*to hv3/);
  await page.getByLabel("To", { exact: true }).fill("mail");
  await button(page, "Trace").click();
  await says(page.locator(".hops .callout"), "overlay red has no router");
  await show(page, "tenants?list=Firewalls");
  await button(page, "Create the first firewall").click();
  await button(page, "Add inbound rule").click();
  await says(page.locator(".row"), "Incomplete");
  await page.getByLabel("TCP ports of inbound rule 1").fill("80, 443");
  await page.getByLabel("ICMP of inbound rule 1").check();
  await page.getByLabel("Sources of inbound rule 1").fill("red");
  await says(page.locator(".row"), "Allows TCP 80, 443 and ICMP from red.");
});

await test("no accessibility violation, console error or foreign request", () =>
  tab.close().finally(lab.down));
