// Five faults, each fixed from the button of its finding. Pings show that it broke traffic, and that the
// button restored it. They need the switch vmbr0 with the guests lan1 and lan2 on n1 and n2, and a free eth3.
import assert from "node:assert/strict";
import type { Lab } from "./lab";
import { eventually } from "./page";
import type { Scene } from "./story";
import { details, rowOf, says } from "./views";

interface Fault {
  name: string;
  ping: [from: string, to: string];
  prepare?: (lab: Lab) => Promise<unknown>;
  inject: (lab: Lab) => Promise<unknown>;
  /** Looks at more of the finding than the button that fixes it. */
  explore?: (scene: Scene) => Promise<unknown>;
  button: RegExp;
  /** Completes the dialog or form that the button has opened. */
  complete: (scene: Scene) => Promise<unknown>;
}

const FORCED = ["--yes", "--force", "--no-wait"];
const karctl = (lab: Lab, node: string, line: string) => lab.karctl(node, ...line.split(" "), ...FORCED);
const shell = (lab: Lab, node: string, script: string) => lab.exec(node, "sh", "-ec", script);

/** Applies the form, or with `verb` the dialog, and confirms the change if it has a rollback timer. */
async function applyAndConfirm({ user, page }: Scene, verb?: RegExp) {
  const result = page.getByRole("region", { name: "Result" });
  await user.button(verb ?? /^Apply/).click({ trial: true });
  if (await user.field("Seconds to confirm").count()) await user.fill({ "Seconds to confirm": "900" });
  await (verb ? user.answer(verb) : user.apply(/^Apply/));
  await result.or(user.button("Confirm the change")).waitFor();
  if (!(await result.count())) await user.press("Confirm the change");
  await says(result, "The change is applied");
}

/** The form opens with the focus in the field that the action leaves to the user. */
const typeAndApply = (text: string) => async (scene: Scene) => {
  await scene.page.locator("main input:focus").fill(text);
  await applyAndConfirm(scene);
};

const FAULTS: Record<string, Fault> = {
  "drift on a paused node": {
    name: "paused",
    ping: ["lan1", "10.9.2.2"],
    async inject(lab) {
      await eventually(() => lab.karctl("n2", "node", "pause", "n2"));
      await shell(lab, "n2", "ip link set vmbr0 down");
    },
    async explore({ user, page, lab }) {
      await user.visit(await lab.link("n1", "--read-only"));
      await says(page.locator(".todo li"), "paused", "To do");
      assert.equal(await user.button(/^(Resume|Edit)/).count(), 0);
      await user.visit(await lab.link("n1"));
    },
    button: /^Resume n2/,
    complete: ({ user }) => user.answer(/^Resume(,.*)?$/),
  },
  "a concurrent edit that removes an uplink": {
    name: "conflict",
    ping: ["lan1", "10.9.2.2"],
    async inject(lab) {
      await lab.lab("cut", "n2", "eth0");
      await karctl(lab, "n1", "switch set vmbr0 --ageing-s 100 --timeout 2m");
      await karctl(lab, "n2", "switch set vmbr0 --unset uplink --timeout 2m");
      await lab.lab("heal", "n2", "eth0");
    },
    button: /^Compare the versions/,
    async complete(scene) {
      await scene.user.click("Use this version…");
      await applyAndConfirm(scene, /^Resolve/);
    },
  },
  "DHCP without a server": {
    name: "dhcp",
    ping: ["n1", "10.9.4.2"],
    async prepare(lab) {
      for (const n of [1, 2]) await karctl(lab, "n1", `nic set eth3 --node n${n} --address 10.9.4.${n}/24`);
    },
    inject: (lab) => karctl(lab, "n1", "nic set eth3 --node n2 --unset address --dhcp"),
    button: /^Change NIC eth3 on n2/,
    complete: typeAndApply("10.9.4.2/24"),
  },
  "a NIC that has a new name": {
    name: "renamed",
    ping: ["n1", "10.9.4.2"],
    // As after a reboot: kard is not running, so it cannot set the link up before the rename.
    async inject(lab) {
      await lab.lab("kill", "n2");
      await shell(lab, "n2", "ip link set eth3 down; ip address flush eth3; ip link set eth3 name eno3 up");
      await lab.lab("start", "n2");
    },
    async explore({ user, page }) {
      await user.button("List the interfaces of n2").first().click();
      await rowOf(page, "eno3").waitFor();
    },
    button: /^Set .*roles of node n2/,
    complete: applyAndConfirm,
  },
  "a mistyped next hop": {
    name: "next-hop",
    ping: ["n1", "10.9.5.1"],
    async prepare(lab) {
      await shell(lab, "n2", "ip address add 10.9.5.1/32 dev lo");
      await karctl(lab, "n1", "route create backup --node n1 --to 10.9.5.0/24 --via 10.9.4.2");
    },
    inject: (lab) => karctl(lab, "n1", "route set backup --via 10.9.4.22"),
    async explore({ user, page }) {
      await user.click("Ping 10.9.4.22 from n1");
      await user.click("Ping", details(page));
      await says(details(page), "10.9.4.22", "5 lost");
    },
    button: /^Set next hops of route backup/,
    complete: typeAndApply("10.9.4.2"),
  },
};

async function breakAndFix(scene: Scene, fault: Fault) {
  const { user, page, lab } = scene;
  const ping = () => lab.exec(fault.ping[0], "ping", "-c", "1", "-w", "3", fault.ping[1]);
  async function isHealthy() {
    await eventually(ping);
    await user.open("Overview");
    await says(page.locator("h1"), "All networks healthy");
  }
  await fault.prepare?.(lab);
  await isHealthy();

  await fault.inject(lab);
  const button = user.button(fault.button, page.getByRole("list", { name: "Issues" })).first();
  await button.waitFor();
  await eventually(() => assert.rejects(ping(), /100% packet loss|unreachable/));
  await user.inspect(`fault-${fault.name}`, { axe: fault.name === "conflict" });

  await fault.explore?.(scene);
  await user.open("Overview");
  await button.click();
  await fault.complete(scene);
  await user.screenshot(`fault-${fault.name}-fixed`);
  await isHealthy();
}

/** Steps of a story. */
export const faultSteps = () =>
  Object.fromEntries(
    Object.entries(FAULTS).map(([title, fault]) => [title, (scene: Scene) => breakAndFix(scene, fault)]),
  );
