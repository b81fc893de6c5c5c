// Dialogs for the actions that have no view of their own.
import { call } from "../api/client";
import type { FixAction } from "../api/types";
import { closeDialog, showProblem } from "../change/dialog";
import { Action } from "../change/inputs";
import { Prose } from "../change/Prose";
import { useQuery } from "../live/query";
import { Callout } from "../ui/Callout";
import { Dialog } from "../ui/Dialog";

/** Asks before a call that has no plan. */
export function Confirm({ action, note }: { action: FixAction; note: string }) {
  function send(more = {}) {
    call(action.method, { ...action.params, ...more }).then(closeDialog, (error) =>
      showProblem(error, () => send({ force: true })),
    );
  }
  const actions = (
    <>
      <button class="btn" autofocus onClick={closeDialog}>
        Cancel
      </button>
      <Action look={action.destructive ? "go end" : "go"} onClick={() => send()}>
        {action.label}
      </Action>
    </>
  );
  return (
    <Dialog title={`${action.label}?`} onClose={closeDialog} actions={actions}>
      <p class="review">{note}</p>
    </Dialog>
  );
}

interface Described {
  name: string;
  label?: string;
  help: string;
  takes?: string;
}

/** Describes one field, the fields of a kind, or all kinds. */
export function Explain({ kind, field }: { kind?: string; field?: string }) {
  const { data, problem } = useQuery<{ kinds: (Described & { fields: Described[] })[] }>("schema", { kind });
  const all = (kind ? data?.kinds[0]?.fields : data?.kinds) ?? [];
  const chosen = all.filter(({ name }) => name === field?.split(".")[0]);
  return (
    <>
      <Callout problem={problem} />
      {(chosen[0] ? chosen : all).map(({ name, label, help, takes }) => (
        <div>
          <b>{label}</b> <code>{name}</code>
          <p>
            <Prose text={help} />
          </p>
          {takes && <p class="mute">Accepts: {takes}</p>}
        </div>
      ))}
    </>
  );
}
