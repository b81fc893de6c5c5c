// What a user does on the page, by the names that a screen reader would say.
import assert from "node:assert/strict";
import type { Locator, Page } from "playwright-core";
import { eventually } from "./page";

type Name = string | RegExp;

export function userOf(page: Page) {
  const dialog = page.getByRole("dialog");
  const button = (name: Name, within: Page | Locator = page) =>
    within.getByRole("button", { name, exact: true });
  const field = (label: string) => page.getByLabel(label, { exact: true });
  const click = (name: Name, within?: Locator) => button(name, within).click();
  const see = (text: Name, within: Page | Locator = page) =>
    within.getByText(text).filter({ visible: true }).first().waitFor();
  const open = (view: string) =>
    page.getByRole("navigation", { name: "Views" }).getByRole("link", { name: view }).click();
  const panel = (title: string) =>
    page.locator("section", { has: page.getByRole("heading", { name: title, exact: true }) });

  async function fill(values: Record<string, string>) {
    for (const [label, value] of Object.entries(values)) await field(label).fill(value);
  }

  /** Picks from the menu of the first row of that name. */
  async function choose(row: string, action: string) {
    await button(`More for ${row}`).first().click();
    await click(action, page.locator(":popover-open"));
  }

  /** Adds an object in Change. */
  async function add(kind: string, values: Record<string, string>) {
    if (await field("YAML").inputValue()) await click("Add an object to this change");
    await click(new RegExp(`^New ${kind} `));
    await fill(values);
  }

  /** Waits in Applying until every node has answered. */
  async function applied() {
    await see("Health since the change");
    await page.getByText(/\d+ of \d+ done/).waitFor({ state: "detached" });
  }

  /**
   * Presses a button until `place`, which holds it, is gone. On an overloaded machine nodes miss each other
   * for seconds, and a change is rightly refused: a user presses again.
   */
  async function press(name: Name, place = button(name)) {
    await click(name);
    const again = button(name).and(page.locator(":enabled"));
    await eventually(async () => {
      const failure = page.getByRole("dialog", { name: "The request failed" });
      const refusals = await page.locator(".callout.bad").allInnerTexts();
      if (await failure.count()) await click("Close", failure);
      if (await again.count()) {
        console.log(`pressing ${name} again`, refusals);
        await again.click({ timeout: 5000 });
      }
      assert.equal(await place.count(), 0, `${name} had no effect`);
    });
  }
  const apply = (name: Name) => press(name, field("YAML")).then(applied);
  const answer = (name: Name) => press(name, dialog);

  return { dialog, button, field, click, see, open, panel, fill, choose, add, press, apply, applied, answer };
}

export type User = ReturnType<typeof userOf>;
