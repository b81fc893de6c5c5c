// The one dialog that is open: another one takes its place.
import { signal } from "@preact/signals";
import type { ComponentChild, ComponentChildren } from "preact";
import { problemOf } from "../api/client";
import { Callout } from "../ui/Callout";
import { Dialog } from "../ui/Dialog";

export const dialog = signal<ComponentChild>();
export const closeDialog = () => (dialog.value = undefined);

export function showDialog(title: string, content: ComponentChildren) {
  dialog.value = (
    <Dialog
      key={title}
      title={title}
      onClose={closeDialog}
      actions={
        <button class="btn" onClick={closeDialog}>
          Close
        </button>
      }
    >
      <div class="review">{content}</div>
    </Dialog>
  );
}

export const showProblem = (error: unknown) =>
  showDialog("That did not work", <Callout problem={problemOf(error)} />);
