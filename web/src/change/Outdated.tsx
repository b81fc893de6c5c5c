// Somebody else changed an object of the draft: the text stays, the difference is shown, the user chooses.
import { useEffect } from "preact/hooks";
import type { KarObject } from "../api/types";
import { useQuery } from "../live/query";
import { Panel } from "../ui/Panel";
import { baseOf, type Base } from "./bases";
import { Diff } from "./Diff";
import { draft, editDraft, kindOf, updateDraft } from "./draft";
import { titleOf } from "./plan";
import { changesBetween } from "./values";

export function Outdated({ base, index }: { base: Base; index: number }) {
  const { data, problem } = useQuery<KarObject>("object.show", base.ref, { on: ["change"] });
  const outdated = data ? data.rev !== base.rev : problem?.code === "not-found";
  const theirs = data && baseOf(data, kindOf(data.kind));
  const changes = theirs ? changesBetween(base.doc, theirs.doc) : [];
  const keepMine = () =>
    updateDraft({ bases: draft.value.bases.flatMap((each) => (each === base ? (theirs ?? []) : each)) });
  // A change that was put back leaves a new revision that says the same: there is nothing to choose.
  const same = theirs && !changes[0];
  useEffect(() => {
    if (outdated && same) keepMine();
  });
  if (!outdated || same) return null;
  function merge() {
    for (const { field, to } of changes) editDraft(index, field.split("."), to);
    keepMine();
  }
  return (
    <div class="outdated" role="alert">
      <Panel
        title={
          data ? (
            <>
              <bdi>{data.author}</bdi> changed {titleOf(base.ref)} meanwhile
            </>
          ) : (
            `${titleOf(base.ref)} was deleted or renamed meanwhile`
          )
        }
        action={[
          changes[0] && (
            <button class="btn" onClick={merge}>
              Take this into my text
            </button>
          ),
          <button class="btn" onClick={keepMine}>
            Keep my text
          </button>,
        ]}
      >
        {changes[0] && <Diff docs={[{ ...base.ref, action: "change", changes }]} />}
      </Panel>
    </div>
  );
}
