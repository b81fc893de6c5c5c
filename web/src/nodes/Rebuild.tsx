// Deletes and recreates the interfaces that kar created on a node.
import { useState } from "preact/hooks";
import { call } from "../api/client";
import { closeDialog, showProblem } from "../change/dialog";
import { Action, Check } from "../change/inputs";
import { Risks } from "../change/PlanView";
import type { Plan } from "../change/types";
import { useQuery } from "../live/query";
import { someOf } from "../model/format";
import { Callout } from "../ui/Callout";
import { Dialog } from "../ui/Dialog";

interface Rebuilt extends Pick<Plan, "risks"> {
  interfaces: string[];
}

export function Rebuild({ name }: { name: string }) {
  const [force, setForce] = useState(false);
  const { data, problem } = useQuery<Rebuilt>("node.rebuild", { node: name, force, dry_run: true });
  const interfaces = someOf(data?.interfaces ?? []);
  const rebuild = () => call("node.rebuild", { node: name, force }).then(closeDialog, showProblem);
  const actions = (
    <>
      <button class="btn" autofocus onClick={closeDialog}>
        Cancel
      </button>
      <Action look="go end verb" onClick={rebuild}>
        Rebuild
      </Action>
    </>
  );
  return (
    <Dialog title={`Rebuild the network of ${name}?`} onClose={closeDialog} actions={actions}>
      <div class="review">
        <p>
          {name} deletes and recreates the interfaces that kar created{interfaces && ` (${interfaces})`}.
          Their traffic is interrupted briefly. Guests keep their interfaces and are reattached.
        </p>
        <Risks of={data?.risks} />
        <Callout problem={problem} />
        {(force || problem?.code === "in-use") && (
          <Check label="Accept the loss of other programs' interfaces" value={force} onChange={setForce} />
        )}
      </div>
    </Dialog>
  );
}
