// Tests that follow each other on one lab and one page, beginning on n1.
import { test } from "node:test";
import { startLab, type Lab, type LabOptions } from "./lab";
import { openPage, type Tab } from "./page";
import { userOf, type User } from "./user";

export interface Scene {
  user: Tab & User;
  page: Tab["page"];
  lab: Lab;
}
type Step = (scene: Scene) => Promise<void>;

/** The first step that fails ends the story, and leaves a picture, the text of the page and n1's log. */
export function story(name: string, options: LabOptions, steps: Record<string, Step>) {
  test(name, async (t) => {
    const lab = await startLab(options);
    t.after(lab.down);
    const tab = await openPage(await lab.link("n1"));
    try {
      for (const [title, step] of Object.entries(steps)) {
        let passed = false;
        await t.test(title, async () => {
          await step({ user: { ...tab, ...userOf(tab.page) }, page: tab.page, lab });
          passed = true;
        });
        if (passed) continue;
        await tab.screenshot(`failed-${name}`);
        t.diagnostic((await tab.page.locator("body").innerText()).replace(/\s+/g, " "));
        t.diagnostic((await lab.lab("log", "n1").catch(String)).split("\n").slice(-20).join("\n"));
        break;
      }
    } finally {
      await tab.close();
    }
  });
}
