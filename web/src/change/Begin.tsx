// Opens the editor. An unfinished draft becomes part of the new change only if the user says so.
import type { ObjectRef } from "../api/types";
import { go } from "../frame/router";
import { someOf } from "../model/format";
import { Dialog } from "../ui/Dialog";
import { indexOf } from "./add";
import { closeDialog, dialog, showProblem } from "./dialog";
import { closeDraft, currentDocs, draft, loadKinds, titleOfDoc, updateDraft } from "./draft";

interface Options {
  /** The user is working on the draft, and means to add to it. */
  joins?: boolean;
  /** The object to edit. A draft of this object alone is continued. */
  object?: ObjectRef;
}

async function open(add: () => Promise<void>, replaces: boolean) {
  closeDialog();
  if (replaces) closeDraft();
  await add();
  await currentDocs();
  if (replaces) updateDraft({ opened: draft.value.text });
  go("change");
}

async function decide(add: () => Promise<void>, { joins, object }: Options) {
  await loadKinds();
  const docs = await currentDocs();
  const { text, opened, message } = draft.value;
  if (joins) return open(add, false);
  if (!text.trim() || (text === opened && !message)) return open(add, true);
  if (object && docs.length === 1 && docs[0]!.op !== "create" && indexOf(docs, object) === 0)
    return open(add, false);
  const choose = (replaces: boolean) => () => open(add, replaces).catch(showProblem);
  dialog.value = (
    <Dialog
      title="You have an unfinished change"
      onClose={closeDialog}
      actions={[
        <button class="btn" onClick={closeDialog}>
          Cancel
        </button>,
        <button class="btn" onClick={choose(false)}>
          Add to it
        </button>,
        <button class="btn" onClick={choose(true)}>
          Discard it and start again
        </button>,
      ]}
    >
      <p class="review">
        This tab has a draft that is not applied yet{docs[0] && `: ${someOf(docs.map(titleOfDoc))}`}. If you
        add to it, everything is applied together.
      </p>
    </Dialog>
  );
}

export const begin = (add: () => Promise<void>, options: Options = {}) =>
  void decide(add, options).catch(showProblem);
