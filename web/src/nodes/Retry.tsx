// Applies the changes again that a node has rolled back.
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

interface Retried extends Pick<Plan, "risks"> {
  objects: { kind: string; name: string }[];
}

export function Retry({ name }: { name: string }) {
  const [force, setForce] = useState(false);
  const { data, problem } = useQuery<Retried>("node.retry", { node: name, dry_run: true });
  const objects = someOf(data?.objects.map((one) => `${one.kind} ${one.name}`) ?? []);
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
        <p>
          {name} applies its rolled-back changes again{objects && ` (${objects})`}
          {force ? ", without a check." : ", and rolls them back if they still disconnect it."}
        </p>
        <Risks of={data?.risks} />
        <Callout problem={problem} />
        <Check
          label={`Keep the changes even if ${name} becomes unreachable`}
          value={force}
          onChange={setForce}
        />
      </div>
    </Dialog>
  );
}
