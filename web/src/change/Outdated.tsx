// An object of the draft was changed concurrently: shows the difference, and lets the user choose.
import { useEffect } from "preact/hooks";
import type { KarObject } from "../api/types";
import { useQuery } from "../live/query";
import { capital } from "../model/format";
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
  // A rollback leaves a new revision with the same content: there is nothing to choose.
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
              <bdi>{data.author}</bdi> changed {titleOf(base.ref)} after you opened it
            </>
          ) : (
            `${capital(titleOf(base.ref))} was deleted or renamed after you opened it`
          )
        }
        action={[
          changes[0] && (
            <button class="btn" onClick={merge}>
              Merge into my draft
            </button>
          ),
          <button class="btn" onClick={keepMine}>
            Keep my version
          </button>,
        ]}
      >
        {changes[0] && <Diff docs={[{ ...base.ref, action: "change", changes }]} />}
      </Panel>
    </div>
  );
}
