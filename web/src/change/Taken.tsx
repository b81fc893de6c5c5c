// A new object has the name of an existing one, which the agent refuses.
import type { Problem } from "../api/types";
import { nodes } from "../live/cluster";
import { capital } from "../model/format";
import { Panel } from "../ui/Panel";
import { addEdit } from "./add";
import { showProblem } from "./dialog";
import { nodesOf } from "./documents";
import { editDraft, reading, titleOfDoc } from "./draft";
import { textOf } from "./values";

export const isTaken = ({ code, at = "" }: Problem) => code === "exists" && /^\/docs\/\d+\/name$/.test(at);

export function Taken({ error }: { error: Problem }) {
  const index = Number(error.at!.split("/")[2]);
  const doc = reading.value.docs[index];
  if (!doc) return null;
  const [node, second] = nodesOf(doc, nodes.value);
  const object = { kind: textOf(doc.kind), name: textOf(doc.name), node: second ? undefined : node };
  function editInstead() {
    editDraft(index, []);
    addEdit(object).catch(showProblem);
  }
  return (
    <div class="outdated" role="alert">
      <Panel
        title={`${capital(titleOfDoc(doc))} already exists`}
        note="Choose another name, or edit the existing object."
        action={
          <button class="btn" onClick={editInstead}>
            Edit it instead
          </button>
        }
      />
    </div>
  );
}
