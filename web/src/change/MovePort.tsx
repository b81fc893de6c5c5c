// Moves a port to another node, and follows the move while its guest migrates.
import { useEffect, useId, useState } from "preact/hooks";
import { call, problemOf } from "../api/client";
import type { Problem } from "../api/types";
import { nodes } from "../live/cluster";
import { useQuery } from "../live/query";
import type { Item } from "../model/network";
import { Callout } from "../ui/Callout";
import { Dialog } from "../ui/Dialog";
import { State } from "../ui/State";
import { closeDialog, dialog } from "./dialog";
import { Action, Check } from "./inputs";
import { errorsOf } from "./plan";
import { PlanView, Problems } from "./PlanView";
import type { Plan } from "./types";

interface Move {
  moved: boolean;
  waiting?: Problem;
  plan?: Plan;
  nodes: { objects?: { reason?: Problem }[] }[];
}

/** The move ends when its dialog is closed. */
function useMove() {
  const [step, setStep] = useState<string>();
  const [end, setEnd] = useState<{ move?: Move; problem?: Problem }>({});
  const [abort] = useState(() => new AbortController());
  useEffect(() => () => abort.abort(), [abort]);

  async function start(params: object) {
    setEnd({});
    setStep("starting");
    const onEvent = ({ text }: { text: string }) => setStep(text);
    const request = { ...params, yes: true, progress: true };
    setEnd(
      await call<Move, { text: string }>("port.move", request, { onEvent, signal: abort.signal }).then(
        (move) => ({ move }),
        (error) => ({ problem: problemOf(error) }),
      ),
    );
    setStep(undefined);
  }

  return { step, end, start };
}

function MovePort({ item }: { item: Item }) {
  const id = useId();
  const [to, setTo] = useState("");
  const [force, setForce] = useState(false);
  const { step, end, start } = useMove();
  const params = { name: item.objectId, to, force };
  const idle = step === undefined && !end.move?.moved;
  const preview = useQuery<Move>("port.move", to && idle ? { ...params, dry_run: true } : undefined, {
    on: ["change", "member"],
    everyMs: 5000,
  });

  const faults = end.move?.nodes.flatMap(({ objects = [] }) => objects.flatMap(({ reason }) => reason ?? []));
  const actions = (
    <>
      <button class="btn" autofocus onClick={closeDialog}>
        {step ? "Stop waiting" : "Close"}
      </button>
      {idle && (
        <Action look="go verb" disabled={!preview.data} onClick={() => start(params)}>
          Move
        </Action>
      )}
    </>
  );
  return (
    <Dialog title={`Move port ${item.name}`} onClose={closeDialog} actions={actions}>
      <div class="review">
        {idle && (
          <>
            <div class="f">
              <label for={id}>New node</label>
              <select id={id} value={to} onChange={(event) => setTo(event.currentTarget.value)}>
                <option value="" />
                {nodes.value.map(({ name }) => name !== item.node && <option value={name}>{name}</option>)}
              </select>
            </div>
            <Check
              label="Move at once, even if that disconnects the guest"
              value={force}
              onChange={setForce}
            />
            {preview.data?.plan && <PlanView plan={preview.data.plan} timed={false} />}
          </>
        )}
        <div role="status">
          {step && <State state="applying">{step}</State>}
          {end.move?.moved && <State state="active">The port has moved to {to}.</State>}
        </div>
        {end.move?.waiting && <Callout problem={end.move.waiting} warning />}
        <Problems of={[...errorsOf(end.problem ?? preview.problem), ...(faults ?? [])]} />
        {!end.move?.moved && (
          <p class="mute">
            kar adds the new node, waits up to 10 minutes for you to migrate the guest, and then removes the
            old node. A port without a guest moves at once. If you stop waiting, the port stays on both nodes
            until you move it again.
          </p>
        )}
      </div>
    </Dialog>
  );
}

export const openMove = (item: Item) => (dialog.value = <MovePort key={item.id} item={item} />);
