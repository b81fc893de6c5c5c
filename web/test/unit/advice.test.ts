// The advice and the buttons of a problem.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import {
  adviceOf,
  buttonsOf,
  canOverride,
  CONSENTS,
  knownParams,
  METHODS,
  OVERRIDES,
} from "../../src/fix/advice";

const source = readFileSync(new URL("../../../src/schema/action_text.c", import.meta.url), "utf8");
const namesIn = (row: RegExp) => [...new Set([...source.matchAll(row)].map((match) => match[1]))].sort();

test("the web UI handles every method that an action can call", () => {
  assert.deepEqual(
    METHODS.filter((method) => method !== "change.apply").sort(),
    namesIn(/\{"([a-z_.]+)",\s+(?:NULL|"[^"]*"),\s+(?:READS|WRITES|DESTROYS),/g),
  );
  assert.deepEqual([...Object.keys(OVERRIDES), ...CONSENTS].sort(), namesIn(/\{ACTION_REPEAT, "(\w+)"/g));
});

test("a command for karctl is never shown as advice", () => {
  assert.equal(adviceOf({ fix: "resume it: karctl node resume n1", advice: "resume it" }), "resume it");
  assert.equal(adviceOf({ fix: "karctl node resume n1" }), undefined);
  assert.equal(adviceOf({ fix: "run systemctl start kard" }), "run systemctl start kard");
});

test("a read-only session gets no button that writes, and an override is no button", () => {
  const actions = [
    { label: "resume", method: "node.resume", writes: true },
    { label: "drift", method: "drift.list" },
    { label: "force", method: "repeat", params: { force: true }, writes: true },
  ];
  const labels = (mayWrite: boolean) => buttonsOf({ actions }, mayWrite).map(({ label }) => label);
  assert.deepEqual([labels(true), labels(false)], [["resume", "drift"], ["drift"]]);
  assert.deepEqual(
    [canOverride({ actions }, "force"), canOverride({ actions }, "provisional")],
    [true, false],
  );
});

test("a placeholder is not passed on as a value", () => {
  const action = { label: "", method: "node.rename", params: { name: "n1", to: "<NAME>" }, inputs: ["/to"] };
  assert.deepEqual(knownParams(action), { name: "n1" });
});
