// The list of keys, and the switch for those of a single letter.
import { Dialog } from "../ui/Dialog";
import { Facts } from "../ui/Facts";
import { closeDialog, VIEW_KEYS } from "./keys";
import { lettersOff } from "./settings";

const KEYS = {
  "/": "Find anything",
  ...Object.fromEntries(Object.entries(VIEW_KEYS).map(([key, view]) => [`g then ${key}`, view])),
  c: "Change",
  "Arrows, Home, End": "Move in a table or in the topology",
  "Enter, Esc": "Open and close details",
  "v, s, p": "View, Stats, Ping",
  "Ctrl+Enter": "Apply a plan without warnings",
  "?": "This list",
};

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
      <Facts of={KEYS} />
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
