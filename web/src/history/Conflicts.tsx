// Concurrent edits, pending and rejected claims, and references to removed nodes.
import type { Json, ObjectRef, Problem, Spec } from "../api/types";
import { Action } from "../change/inputs";
import { openDelete, openEdit, openReview } from "../change/open";
import { titleOf } from "../change/plan";
import { inline } from "../change/yaml";
import { Age } from "../ui/Age";
import { Callout } from "../ui/Callout";
import { Panel } from "../ui/Panel";

interface Edit {
  op: string;
  rev: string;
  at: string;
  node: string;
  author: string;
  standing: string;
  name?: string;
  nodes?: Json;
  spec?: Spec;
  reason?: Problem;
}

export interface Conflict extends ObjectRef {
  winner?: Edit;
  losers?: Edit[];
  waiting?: Edit[];
  reason?: Problem;
}

function openResolve({ kind, name, node, winner }: Conflict, edit: Edit) {
  const choice = edit === winner ? {} : edit.op === "delete" ? { op: "delete" } : { take: edit.rev };
  openReview({
    title: `Resolve ${titleOf({ kind, name })} with the version from ${edit.node}?`,
    verb: "Resolve",
    keep: "Cancel",
    note: "All versions remain in History.",
    method: "change.apply",
    params: { docs: [{ op: "set", kind, name, node, ...choice }] },
  });
}

function Entry(conflict: Conflict) {
  const { winner, losers, waiting, reason } = conflict;
  const actions = reason && [
    <Action onClick={() => openEdit(conflict)}>Edit…</Action>,
    <Action look="end" onClick={() => openDelete(conflict)}>
      Delete…
    </Action>,
  ];
  return (
    <Panel
      title={titleOf(conflict)}
      note={losers ? "has concurrent edits" : waiting && "is waiting for the quorum"}
      action={actions}
    >
      <Callout problem={reason} warning />
      {[winner, ...(losers ?? waiting ?? [])].map(
        (edit) =>
          edit && (
            <div class="entry">
              <Age at={edit.at} />
              <div class="buttons">
                <div class="grow">
                  <b>
                    <bdi>{edit.author}</bdi> on {edit.node}
                  </b>
                  , {edit === winner ? "in effect" : edit.standing.replace("edited", "superseded")}
                  <p class="mono">
                    {edit.name && edit.name !== conflict.name && `named ${edit.name}: `}
                    {edit.spec ? inline({ nodes: edit.nodes ?? null, ...edit.spec }) : edit.op}
                  </p>
                  <Callout problem={edit.reason} quiet />
                </div>
                {losers && (
                  <Action onClick={() => openResolve(conflict, edit)}>
                    {edit === winner ? "Keep" : "Use"} this version…
                  </Action>
                )}
              </div>
            </div>
          ),
      )}
    </Panel>
  );
}

export function Conflicts({ rows }: { rows: Conflict[] }) {
  return (
    <div class="stack">
      {rows[0] ? rows.map((row) => <Entry {...row} />) : <p class="panel outcome">No conflicts.</p>}
    </div>
  );
}
