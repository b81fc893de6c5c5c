// A change of the history in words.
import type { Change } from "../api/types";
import { titleOf } from "../change/plan";
import type { ChangeRecord } from "../change/types";
import { someOf } from "../model/format";

const VERBS = { create: "created", set: "changed", delete: "deleted" };

/** "created VLAN storage, switch lan; deleted port web" */
export const deedsOf = ({ docs }: Change) =>
  Object.entries(VERBS)
    .flatMap(([op, verb]) => {
      const titles = [...new Set(docs.filter((doc) => doc.op === op).map(titleOf))];
      return titles[0] ? `${verb} ${someOf(titles)}` : [];
    })
    .join("; ");

export const headline = (change: ChangeRecord) =>
  change.message || deedsOf(change).replace(/./, (first) => first.toUpperCase());

const STANDINGS: Record<string, string> = {
  pending: "waiting for the quorum",
  refused: "rejected",
  "too-late": "discarded: its node was removed",
};

/** The status of a change, unless it was simply committed. */
export function outcomeOf({ standing, confirm }: ChangeRecord) {
  if (confirm?.state === "put-back")
    return confirm.expired ? "rolled back: not confirmed in time" : `rolled back by ${confirm.by}`;
  return (
    (standing && (STANDINGS[standing] ?? standing)) ??
    (confirm && (confirm.state === "waiting" ? "waiting for confirmation" : `confirmed by ${confirm.by}`))
  );
}
