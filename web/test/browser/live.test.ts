// How the page behaves while two real nodes change under it: steady rows, keys, hostile text, lost agents.
//
// test: weblong 70s 100%
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import type { Rates } from "../../src/api/readings";
import { ROOT, startLab } from "./harness/lab";
import { eventually, openPage } from "./harness/page";
import { button, details, rowOf, says, show } from "./harness/views";

const OWNERS = ["<img src=x onerror=alert(1)>", '=HYPERLINK("x","y")', "שרת 1", "W".repeat(63)];
const MESSAGE = "</b><script>alert(1)</script> مرحبا";

const lab = await startLab({ nodes: 2 });
const apply = (docs: object[], ...args: string[]) =>
  eventually(() => lab.apply("n1", docs.map((doc) => JSON.stringify(doc)).join("\n---\n"), ...args));
const aSwitch = (name: string) => ({ kind: "switch", name, nodes: ["n1"], spec: {} });
await apply(
  [
    { ...aSwitch("lan"), nodes: "all" },
    aSwitch("old"),
    ...OWNERS.map((owner, i) => ({
      kind: "port",
      name: `p${i}`,
      nodes: ["n1"],
      spec: { switch: "lan", type: "veth", owner },
    })),
  ],
  "-m",
  MESSAGE,
);
const tab = await openPage(await lab.link("n1"));
const { page } = tab;
const rowsAre = (...names: string[]) =>
  eventually(async () => assert.deepEqual(await page.locator("tbody .name").allTextContents(), names));
const focusIsOn = (text: string) => says(page.locator(":focus"), new RegExp(`^${text}$`));
async function press(...keys: string[]) {
  for (const key of keys) await page.keyboard.press(key);
}

await test("all files of the web UI together are at most 120 KiB compressed", async (t) => {
  await page.getByRole("navigation").waitFor();
  let bytes = 0;
  for (const path of ["/", ...readdirSync(ROOT + "build/web/assets").map((name) => `/assets/${name}`)]) {
    bytes += await page.evaluate(async (url) => {
      const response = await fetch(url);
      await response.blob();
      return response.ok ? parseInt(response.headers.get("content-length")!) : NaN;
    }, path);
  }
  t.diagnostic(`the web UI has ${(bytes / 1024).toFixed(1)} KiB`);
  assert.ok(bytes <= 120 * 1024);
});

await test("markup, formulas and right-to-left text stay text on screen, in YAML and in CSV", async () => {
  await says(page.locator(".log b"), MESSAGE);
  await says(page.locator(".head"), "connected");
  await show(page, "topology");
  for (const owner of OWNERS) await says(page.locator(".vm bdi"), owner);
  await page.locator(".vm", { hasText: "<img" }).click();
  await details(page).getByRole("link", { name: "YAML" }).click();
  await says(details(page).locator("pre"), `owner: ${JSON.stringify(OWNERS[0])}`);
  await tab.inspect("hostile-text", { axe: false });
  await show(page, "interfaces?list=Ports");
  await says(page.locator("tbody"), ...OWNERS);
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, "Export CSV").click()]);
  const csv = readFileSync(await download.path(), "utf8");
  assert.ok(csv.includes(`"'=HYPERLINK(""x"",""y"")"`) && csv.includes('"שרת 1"'), csv);
});

await test("a list sorts by traffic when asked, and again when the order has changed", async () => {
  await lab.lab("guest", "n1", "p3", "172.16.0.3/24");
  await lab.lab("guest", "n1", "p2", "172.16.0.2/24");
  for (const port of ["p3", "p2"]) {
    const first = page.locator("tbody .name").first();
    await eventually(async () => {
      // Nobody answers a broadcast, so only this guest sends.
      await lab.exec(port, "sh", "-c", "ping -qb -i0.02 -w1 -s1400 172.16.0.255; true");
      if ((await first.textContent()) === port) return;
      if (!page.url().includes("sort=")) await button(page, "Sent").click();
      // The offer comes and goes with the rates, so it is pressed only if it is there.
      await button(page, /sort again/).evaluateAll((offers: HTMLElement[]) => offers[0]?.click());
      assert.equal(await first.textContent(), port);
    });
  }
});

await test("a switch's details have the stanza for Proxmox VE and the XML for libvirt", async () => {
  await show(page, "switches");
  await button(page, "old").click();
  await details(page).getByText("Proxmox VE stanza").click();
  const unfolded = details(page).locator("details[open] pre");
  await says(unfolded, /iface old inet manual\s+bridge-ports none/);
  await details(page).getByText("libvirt domain XML").click();
  await says(unfolded, "<source bridge='old'/>");
});

await test("under the pointer new rows wait, and deleted ones stay struck through", async () => {
  await show(page, "switches");
  await rowOf(page, "lan").hover();
  await apply([aSwitch("aaa")]);
  await lab.karctl("n1", "switch", "delete", "old", "--yes", "--no-wait");
  await button(page, "1 new").waitFor();
  await says(page.locator("tr.went"), "old");
  await rowsAre("lan", "old");
  await page.locator("h1").click();
  await rowsAre("aaa", "lan");
});

await test("the keyboard alone reaches views, rows, details, menus and the search", async () => {
  await press("g", "u");
  await says(page.locator("main"), "There is no overlay yet");
  await press("g", "s");
  await rowsAre("aaa", "lan");
  for (let i = 0; i < 50 && !(await page.locator("tbody :focus").count()); i++) await press("Tab");
  await focusIsOn("aaa");
  await press("End", "s");
  await says(details(page), "lan", "Counters");
  await press("Escape");
  await details(page).waitFor({ state: "detached" });
  await focusIsOn("lan");
  await press("Home", "Tab", "Enter", "Tab", "ArrowDown", "ArrowDown", "ArrowDown", "Enter");
  await says(details(page), "name: aaa");
  await press("Escape");
  await page.locator("[aria-label='More for aaa']:focus").waitFor();
  await press("/", "p", "2", "Enter");
  await says(details(page), "p2 on n1");
  await press("?", "Space", "Escape", "g", "o");
  assert.match(page.url(), /list=Ports/, "single letters are switched off");
});

await test("selection, filter and theme survive a reload; the selection also a new name", async () => {
  await show(page, "switches");
  await page.getByLabel("Filter").fill("aa");
  await button(page, "aaa").click();
  await button(page, "Dark or light").click();
  await lab.karctl("n1", "switch", "rename", "aaa", "aab", "--yes", "--no-wait");
  await page.reload();
  await says(details(page), "aab on n1");
  await rowsAre("aab");
  assert.equal(
    await page.evaluate("getComputedStyle(document.documentElement).backgroundColor"),
    "rgb(15, 18, 22)",
  );
  await button(page, "Dark or light").click();
});

await test("a hidden tab asks for nothing, and catches up when it returns", async () => {
  // Headless Chromium never hides a tab, so the page is told. Requests are counted where they begin.
  const setHidden = (hidden: boolean) =>
    page.evaluate(
      `Object.defineProperty(document, "hidden", { value: ${hidden}, configurable: true }); document.dispatchEvent(new Event("visibilitychange"))`,
    );
  await setHidden(true);
  await page.evaluate("asked = 0; realFetch = fetch; fetch = (...args) => (asked++, realFetch(...args)); 0");
  await apply([aSwitch("aac")]);
  await sleep(2500);
  assert.equal(await page.evaluate("asked"), 0);
  await rowsAre("aab");
  await setHidden(false);
  await rowsAre("aab", "aac");
  assert.notEqual(await page.evaluate("asked"), 0);
});

await test("without its agent the web UI stays readable, writes nothing, and goes on after a restart", async () => {
  await lab.exec("n2", "sh", "-c", 'echo "web_listen: 10.10.0.2" >>"$KARD_ROOT/etc/kard/kard.yaml"');
  await lab.lab("kill", "n2");
  await lab.lab("start", "n2");
  await eventually(async () => {
    const urls = page.waitForResponse((response) => !!response.request().postData()?.includes("https.show"));
    await page.reload();
    assert.match(await (await urls).text(), /https:\/\/10\.10\.0\.2/);
  });
  await rowsAre("aab", "aac");
  await lab.lab("kill", "n1");
  await says(page.getByRole("alert"), "n1 has not responded since");
  const link = page.getByRole("alert").getByRole("link", { name: "n2" });
  assert.equal(await link.getAttribute("href"), "https://10.10.0.2:8748");
  await says(page.getByRole("banner"), "As of");
  await rowsAre("aab", "aac");
  for (const write of [button(page, "Change"), button(page, "New switch"), button(details(page), "Delete…")])
    assert.ok(await write.isDisabled());
  await tab.inspect("offline");
  await lab.lab("start", "n1");
  await says(page.getByRole("banner"), "Live from n1");
  await apply([aSwitch("aad")]);
  await rowsAre("aab", "aac", "aad");
});

await test("the traffic history survives a crash of the agent", async () => {
  async function rateAt(time: number) {
    const answer = await lab.karctl("n1", "traffic", "node", "n1", "--last", "5m", "-o", "json");
    const { rows, until } = JSON.parse(answer) as Rates;
    return rows[0]!.history!.rx_bps.at(Math.floor((time - Date.parse(until!)) / 10_000));
  }
  // The last two steps may not be saved yet.
  const [time, rate] = await eventually(async () => {
    const past = Date.now() - 40_000;
    const found = await rateAt(past);
    assert.equal(typeof found, "number");
    return [past, found] as const;
  });
  await lab.lab("kill", "n1");
  await lab.lab("start", "n1");
  await eventually(async () => assert.equal(await rateAt(time), rate));
  await says(page.getByRole("banner"), "Live from n1");
});

await test("New with a name that is taken does not replace that object", async () => {
  await show(page, "switches");
  await button(page, "New switch").click();
  await page.getByLabel("Name", { exact: true }).fill("lan");
  await says(page.getByRole("alert"), "Switch lan already exists");
  assert.ok(await button(page, /^Apply/).isDisabled());
  await tab.inspect("name-taken");
  await button(page, "Edit it instead").click();
  await page.getByLabel("Show YAML").check();
  await eventually(async () =>
    assert.match(await page.getByLabel("YAML", { exact: true }).inputValue(), /^kind: switch\nname: lan\n/),
  );
  await button(page, "Discard").click();
});

await test("a port says whether its guest is connected", async () => {
  await show(page, "interfaces?list=Ports");
  await says(rowOf(page, "p0"), "disconnected");
  await says(rowOf(page, "p2"), /(?<!dis)connected/);
});

await test("a port is moved, and stays with its guest meanwhile", async () => {
  await show(page, "interfaces?list=Ports");
  const dialog = page.getByRole("dialog");
  async function move(port: string, to: string) {
    await rowOf(page, port)
      .getByRole("button", { name: /^More for/ })
      .click();
    await button(page.locator(":popover-open"), "Move…").click();
    await dialog.getByLabel("New node").selectOption(to);
    await button(dialog, "Move").click();
  }
  await move("p2", "n2");
  await says(dialog, "waiting for the guest to migrate from n1 to n2");
  await tab.inspect("port-move");
  await button(dialog, "Stop waiting").click();
  await says(rowOf(page, "p2"), "on n1");
  await move("p2", "n1");
  await says(dialog, "The port has moved to n1");
  await button(dialog, "Close").click();
  await says(rowOf(page, "p2"), /(?<!dis)connected/);
});

await test("a change that the timer rolls back leaves a notice until it is dismissed", async () => {
  await show(page, "overview");
  await lab.karctl("n1", "switch", "set", "aab", "--ageing-s", "50", "--confirm", "2s", "--yes", "--no-wait");
  const notice = page.getByRole("region", { name: "Change rolled back" });
  await says(notice, "aab", "not confirmed");
  await page.reload();
  await says(page.locator(".log li"), "rolled back");
  await tab.inspect("rolled-back-notice");
  await button(notice, "Dismiss").click();
  await notice.waitFor({ state: "detached" });
});

await test("a node that is gone is announced, and its rates are unknown, not 0", async () => {
  await show(page, "overview");
  await says(page.locator("tr"), "n2", "active", "b/s");
  await lab.lab("kill", "n2");
  await says(page.locator(".todo li"), "unreachable", "No response from n2");
  await says(page.getByRole("status"), "No response from n2");
  await says(page.locator("tr"), "n2", "unreachable", "––");
});

await test("no accessibility violation, console error or foreign request", () =>
  tab.close().finally(lab.down));
