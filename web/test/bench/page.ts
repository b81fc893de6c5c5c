// page.ts speed|idle NODE: the measurements of bench/page, on the lab that is up.
import { execFile } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { ROOT } from "../browser/harness/lab";
import { openPage } from "../browser/harness/page";
import { show, VIEWS } from "../browser/harness/views";

interface TraceEvent {
  name: string;
  pid: number;
  tid: number;
  dur?: number;
  tdur?: number;
  args: { name?: string };
}

/** Longer than the slowest refresh of rates. */
const WATCH_MS = 11_000;
const LOADS = 7;

const [mode, node] = process.argv.slice(2) as [string, string];
const run = async (program: string, ...args: string[]) => (await promisify(execFile)(program, args)).stdout;
const lab = (...args: string[]) => run(ROOT + "lab/lab", ...args);
const agentPid = parseInt(await run("pgrep", "-f", `kard --root .*-${process.env.KAR_LAB}/${node}$`));
const tab = await openPage(/http\S+/.exec(await lab("web", node))![0]);
const { page } = tab;
const browser = page.context().browser()!;

function report(what: string, value: number, limit: number, unit: string, note = "") {
  console.log(
    `${what.padEnd(34)}${value.toFixed(2).padStart(8)} ${unit}, ${(value / limit).toFixed(2)} of the limit ${limit}  ${note}`,
  );
  if (!(value <= limit)) process.exitCode = 1;
}

/** The other 99 agents stand for other hosts: the browser, the serving agent and the relay between them go first. */
async function favour() {
  const { processInfo } = await (await browser.newBrowserCDPSession()).send("SystemInfo.getProcessInfo");
  const relayPid = /pid=(\d+)/.exec(await run("ss", "-Hltnp", `sport = :${new URL(page.url()).port}`))?.[1];
  try {
    for (const pid of [processInfo[0]!.id, agentPid, relayPid])
      writeFileSync(`/proc/${pid}/autogroup`, "-20");
  } catch {
    console.log("Cannot raise priorities (not root?): the times include waiting for the other agents.");
  }
}

/** From the last byte of the HTML to the frame that shows the Overview's answer, with an empty cache. */
async function firstView() {
  await page.addInitScript(`window.firstView = new Promise((resolve) => new MutationObserver((_, observer) => {
    if (!document.querySelector("main h1")) return;
    observer.disconnect();
    const { responseEnd } = performance.getEntriesByType("navigation")[0];
    requestAnimationFrame(() => setTimeout(() => resolve(performance.now() - responseEnd)));
  }).observe(document, { childList: true, subtree: true }))`);
  const devtools = await page.context().newCDPSession(page);
  const times: number[] = [];
  while (times.length < LOADS) {
    await sleep(3000);
    await devtools.send("Network.clearBrowserCache");
    await page.reload();
    times.push(await page.evaluate<number>("firstView"));
  }
  times.sort((a, b) => a - b);
  report("first view, median", times[LOADS >> 1]!, 300, "ms", `(${times.map(Math.round).join(" ")})`);
}

async function longestTaskMs(during: () => Promise<unknown>) {
  await browser.startTracing(page, { categories: ["disabled-by-default-devtools.timeline"] });
  await during();
  const events = (JSON.parse((await browser.stopTracing()).toString()) as { traceEvents: TraceEvent[] })
    .traceEvents;
  const mains = events.filter(({ args }) => args.name === "CrRendererMain");
  const tasks = events.filter(
    ({ name, pid, tid }) => name === "RunTask" && mains.some((main) => main.pid === pid && main.tid === tid),
  );
  const longest = (field: "dur" | "tdur") =>
    tasks.length ? Math.max(...tasks.map((task) => task[field] ?? 0)) / 1000 : NaN;
  return { elapsed: longest("dur"), cpu: longest("tdur") };
}

/** Each view is watched while an object changes, which makes the page read and lay out all objects again. */
async function tasks() {
  for (const [name, hash, ready] of VIEWS) {
    const opening = await longestTaskMs(() => show(page, hash).then(() => sleep(1000)));
    await page.locator(ready).first().waitFor();
    const change = () =>
      lab("exec", node, "karctl", "port", "set", "web1", "--owner", `web-${name}`, "--yes");
    const live = await longestTaskMs(() => Promise.all([change(), sleep(WATCH_MS)]));
    report(
      `${name}: longest task, live`,
      live.elapsed,
      50,
      "ms",
      `(CPU ${Math.round(live.cpu)} ms; opening the view ${Math.round(opening.elapsed)} ms)`,
    );
  }
}

async function idle() {
  const threads = `/proc/${agentPid}/task`;
  const cpuNs = () =>
    readdirSync(threads).reduce(
      (sum, id) => sum + parseInt(readFileSync(`${threads}/${id}/schedstat`, "utf8")),
      0,
    );
  for (const [name, hash] of VIEWS.slice(0, 3)) {
    await show(page, hash);
    await sleep(1000);
    const [before, start] = [cpuNs(), performance.now()];
    await sleep(2 * WATCH_MS);
    report(`${name}: idle agent`, (cpuNs() - before) / (performance.now() - start) / 1e4, 1, "% of a core");
  }
}

await page.locator("main h1").waitFor();
await (mode === "idle" ? idle() : favour().then(firstView).then(tasks)).finally(tab.close);
