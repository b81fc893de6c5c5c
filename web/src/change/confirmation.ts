// The change that waits for confirmation, and its countdown. It keeps counting while the page is offline.
import { computed, effect, signal } from "@preact/signals";
import { call } from "../api/client";
import { seesHosts } from "../live/cluster";
import { keepFresh } from "../live/query";
import { announcement } from "../ui/announce";
import { closeDialog, showProblem } from "./dialog";
import { rollout } from "./rollout";
import type { Confirmation } from "./types";

export const waiting = signal<Confirmation>();
export const settling = signal(false);
export const secondsLeft = signal(0);
export const timeLeft = computed(
  () => `${Math.floor(secondsLeft.value / 60)}:${String(secondsLeft.value % 60).padStart(2, "0")}`,
);

async function refresh() {
  const status = await call<{ confirm?: Confirmation; confirms?: Confirmation[] }>("status");
  // Of several, the one that was made in this tab comes first.
  waiting.value = status.confirms?.find((c) => c.change === rollout.value?.change) ?? status.confirm;
}

export function followConfirmation() {
  effect(() => (seesHosts.value ? keepFresh(refresh, { on: ["confirm"] }) : undefined));
  effect(() => {
    if (!waiting.value) return;
    const end = Date.now() + (waiting.value.left_ms ?? 0);
    function tick() {
      const left = (secondsLeft.value = Math.max(0, Math.ceil((end - Date.now()) / 1000)));
      if ([60, 30, 10].includes(left)) announcement.value = `${left} seconds left to confirm the change.`;
    }
    tick();
    const timer = setInterval(tick, 250);
    return () => clearInterval(timer);
  });
}

export async function settle(action: "keep" | "prolong" | "put-back", force?: true) {
  settling.value = true;
  await call("change.confirm", { change: waiting.value?.change, action, force })
    .then(refresh)
    .catch((error) =>
      showProblem(error, () => {
        closeDialog();
        void settle(action, true);
      }),
    );
  settling.value = false;
}
