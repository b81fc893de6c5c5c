// What a user does on the page, by the names that a screen reader would say.
import assert from "node:assert/strict";
import type { Locator, Page } from "playwright-core";
import { eventually } from "./page";

type Name = string | RegExp;

type Values = Record<string, string | string[] | boolean>;

/** Sets any control of a form, and unfolds it first. A list is the checkboxes that are to be checked. */
async function setControl(page: Page, label: string, value: Values[string]) {
  const byLabel = (name: string) => page.getByLabel(name, { exact: true });
  if (label === "YAML") await byLabel("Show YAML").check();
  const control = byLabel(label);
  const { type, folded } = await control.evaluate((element) => ({
    type: element.getAttribute("role") ?? element.localName,
    folded: !!element.closest("details:not([open])"),
  }));
  if (folded) await page.locator("details", { has: control }).locator("summary").click();
  if (typeof value === "boolean") return control.setChecked(value);
  if (typeof value === "string") {
    if (type === "radiogroup") await control.getByLabel(value, { exact: true }).check();
    else await (type === "select" ? control.selectOption(value) : control.fill(value));
    return;
  }
  if (label === "Nodes") await byLabel("Chosen nodes").check();
  const group = label === "Nodes" ? byLabel("Node list") : control;
  for (const name of value) await group.locator(`[value="${name}"]`).check();
  for (const box of await group.getByRole("checkbox").all())
    if (!value.includes((await box.getAttribute("value"))!)) await box.uncheck();
}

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

  async function fill(values: Values) {
    for (const [label, value] of Object.entries(values)) await setControl(page, label, value);
  }
  async function yaml() {
    await field("Show YAML").check();
    return field("YAML").inputValue();
  }
  /** Waits until a picker has such an option. */
  const offers = (label: string, hasText: RegExp) =>
    field(label).locator("option", { hasText }).waitFor({ state: "attached" });

  /** Picks from the menu of the first row of that name. */
  async function choose(row: string, action: string) {
    await button(`More for ${row}`).first().click();
    await click(action, page.locator(":popover-open"));
  }

  /** Adds an object in Change. */
  async function add(kind: string, values: Values) {
    await field("Show YAML").waitFor();
    if (await button("Discard").isEnabled()) await click("Add an object");
    await click(new RegExp(`^New ${kind} .`));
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
  const apply = (name: Name) => press(name, field("Show YAML")).then(applied);
  const answer = (name: Name) => press(name, dialog);

  return {
    dialog,
    button,
    field,
    click,
    see,
    open,
    panel,
    fill,
    yaml,
    offers,
    choose,
    add,
    press,
    apply,
    applied,
    answer,
  };
}

export type User = ReturnType<typeof userOf>;
