// The harness notices each fault that it promises to notice.
//
// test: web 10s 100%
import assert from "node:assert/strict";
import { test } from "node:test";
import { startLab } from "./harness/lab";
import { openPage } from "./harness/page";

test("faults of a page fail the test", async (t) => {
  const lab = await startLab({ nodes: 2, apart: true });
  t.after(lab.down);
  const { page, inspect, close } = await openPage(await lab.link("n1"));
  let faults = "";
  try {
    await page.getByRole("heading", { level: 1 }).evaluate((title) => {
      console.error("on purpose");
      title.setAttribute("style", "color: red");
      Object.assign(title.style, { color: "black", width: "400px" });
      title.after(document.createElement("input"), "Run karctl status");
    });
    await inspect("faulty-on-purpose");
    await page.goto(await lab.link("n2"));
  } finally {
    await close().catch((error: { actual: string[] }) => (faults = error.actual.join("\n")));
  }
  for (const fault of [
    /on purpose/,
    /Content Security Policy/,
    /light: label/,
    /dark: color-contrast/,
    /sideways/,
    /request to/,
    /a text names karctl status/,
  ])
    assert.match(faults, fault);
});
