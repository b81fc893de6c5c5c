// The list of keys, and the switch for those of a single letter.
import { sessionProject } from "../api/client";
import { showsEdits } from "../live/connection";
import { Dialog } from "../ui/Dialog";
import { Facts } from "../ui/Facts";
import { closeDialog, viewKeys } from "./keys";
import { lettersOff } from "./settings";

const keys = () => ({
  "/": "Find anything",
  ...Object.fromEntries(Object.entries(viewKeys()).map(([key, view]) => [`g then ${key}`, view])),
  c: showsEdits.value && "Change",
  "Arrows, Home, End": !sessionProject.value && "Move in a table or in the topology",
  "Enter, Esc": "Open and close details",
  ...(sessionProject.value ? { "v, s": "View, Stats" } : { "v, s, p": "View, Stats, Ping" }),
  "Ctrl+Enter": showsEdits.value && "Apply a plan without warnings",
  "?": "This list",
});

export function KeysDialog() {
  return (
    <Dialog
      title="Keyboard shortcuts"
      onClose={closeDialog}
      actions={
        <button class="btn" onClick={closeDialog}>
          Close
        </button>
      }
    >
      <Facts of={keys()} />
      <label class="ck">
        <input
          type="checkbox"
          checked={!lettersOff.value}
          onChange={() => (lettersOff.value = lettersOff.value ? "" : "off")}
        />
        Enable single-key shortcuts
      </label>
    </Dialog>
  );
}
