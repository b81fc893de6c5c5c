// The one dialog that is open: another one takes its place.
import { signal } from "@preact/signals";
import type { ComponentChild, ComponentChildren } from "preact";
import { problemOf } from "../api/client";
import { canOverride, OVERRIDES } from "../fix/advice";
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

/** `force` repeats the request with its safety check overridden. */
export function showProblem(error: unknown, force?: () => void) {
  const problem = problemOf(error);
  showDialog(
    "The request failed",
    <Callout problem={problem}>
      {force && canOverride(problem, "force") && (
        <button class="btn sm end" onClick={force}>
          {OVERRIDES.force}
        </button>
      )}
    </Callout>,
  );
}
