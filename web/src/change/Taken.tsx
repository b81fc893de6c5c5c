// New was given the name of an existing object: applying would replace its settings.
import type { ObjectRef } from "../api/types";
import { capital } from "../model/format";
import { Panel } from "../ui/Panel";
import { baseFor } from "./bases";
import { afterEdits, draft, editDraft, reading, updateDraft } from "./draft";
import { openEdit } from "./open";
import { titleOf } from "./plan";
import type { Plan } from "./types";

/** The first new document that names an existing object. */
export function takenIn(plan?: Plan) {
  const { docs } = reading.value;
  const { creates, bases } = draft.value;
  for (const { kind, name, node, action } of (creates && plan?.docs) || []) {
    const index = docs.findIndex(
      (doc) => doc.kind === kind && doc.name === name && !doc.op && !baseFor(doc, docs, bases),
    );
    if (action === "change" && index >= 0) return { object: { kind, name, node }, index };
  }
}

export function Taken({ object, index }: { object: ObjectRef; index: number }) {
  function editInstead() {
    editDraft(index, []);
    afterEdits(() => openEdit(object));
  }
  return (
    <div class="outdated" role="alert">
      <Panel
        title={`${capital(titleOf(object))} exists already`}
        note="Choose another name, or edit it. Replacing it drops every setting that is not in this text."
        action={[
          <button class="btn" onClick={editInstead}>
            Edit it instead
          </button>,
          <button class="btn" onClick={() => updateDraft({ creates: false })}>
            Replace it
          </button>,
        ]}
      />
    </div>
  );
}
