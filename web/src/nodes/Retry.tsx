// Applies the changes again that a node has rolled back.
import { useState } from "preact/hooks";
import { call } from "../api/client";
import { closeDialog, showProblem } from "../change/dialog";
import { Action, Check } from "../change/inputs";
import { Dialog } from "../ui/Dialog";

export function Retry({ name }: { name: string }) {
  const [force, setForce] = useState(false);
  const retry = () => call("node.retry", { node: name, force }).then(closeDialog, showProblem);
  const actions = (
    <>
      <button class="btn" autofocus onClick={closeDialog}>
        Keep the rollback
      </button>
      <Action look={force ? "go end verb" : "go verb"} onClick={retry}>
        Retry
      </Action>
    </>
  );
  return (
    <Dialog title={`Retry on ${name}?`} onClose={closeDialog} actions={actions}>
      <div class="review">
        <p>{name} applies its rolled-back changes again, and rolls them back if they still cut it off.</p>
        <Check label={`Keep them even if ${name} is cut off`} value={force} onChange={setForce} />
      </div>
    </Dialog>
  );
}
