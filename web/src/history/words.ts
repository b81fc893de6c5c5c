// A change of the history in words.
import type { Change } from "../api/types";
import { titleOf } from "../change/plan";
import type { ChangeRecord } from "../change/types";
import { someOf } from "../model/format";

const VERBS = { create: "added", set: "set", delete: "deleted" };

/** "added VLAN storage, switch lan; deleted port web" */
export const deedsOf = ({ docs }: Change) =>
  Object.entries(VERBS)
    .flatMap(([op, verb]) => {
      const titles = docs.filter((doc) => doc.op === op).map(titleOf);
      return titles[0] ? `${verb} ${someOf(titles)}` : [];
    })
    .join("; ");

export const headline = (change: ChangeRecord) =>
  change.message || deedsOf(change).replace(/./, (first) => first.toUpperCase());

/** What became of a change that does not simply count. */
export function outcomeOf({ standing, confirm }: ChangeRecord) {
  if (confirm?.state === "put-back")
    return confirm.expired ? "put back: nobody confirmed it in time" : `put back by ${confirm.by}`;
  return (
    standing ??
    (confirm && (confirm.state === "waiting" ? "waiting for confirmation" : `kept by ${confirm.by}`))
  );
}
