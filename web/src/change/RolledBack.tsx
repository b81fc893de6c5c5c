// Says that the timer has rolled a change back, on every view, until the notice is dismissed.
import { useState } from "preact/hooks";
import { href } from "../frame/router";
import { headline } from "../history/words";
import { useQuery } from "../live/query";
import { Shape } from "../ui/State";
import type { ChangeRecord } from "./types";

const RECENT_MS = 24 * 3600_000;

export function RolledBackStrip() {
  const [dismissed, setDismissed] = useState(() => localStorage.getItem("dismissed"));
  const record = useQuery<{ changes: ChangeRecord[] }>(
    "history.list",
    { limit: 50 },
    { on: ["confirm"] },
  ).data?.changes.find(({ confirm }) => confirm?.state === "put-back" && confirm.expired);
  if (!record || record.change === dismissed || Date.now() - Date.parse(record.at) > RECENT_MS) return null;
  const { change } = record;
  function dismiss() {
    setDismissed(change);
    localStorage.setItem("dismissed", change);
  }
  return (
    <section class="strip" aria-label="Change rolled back">
      <Shape of="look" />
      <p class="grow">
        <a href={href("history", { change })} dir="auto">
          {headline(record)}
        </a>{" "}
        was rolled back, because it was not confirmed in time.
      </p>
      <button class="btn sm" onClick={dismiss}>
        Dismiss
      </button>
    </section>
  );
}
