// What to do about a problem: the advice, and a button for each action.
import type { ComponentChildren } from "preact";
import { session } from "../api/client";
import type { Fix } from "../api/types";
import { info } from "../live/cluster";
import { canWrite } from "../live/connection";
import { adviceOf, buttonsOf } from "./advice";
import { runAction } from "./run";

/** `children` are further buttons. They precede the destructive ones. */
export function Remedy({ of, children }: { of: Fix; children?: ComponentChildren }) {
  const advice = adviceOf(of);
  // Without a session or a cluster, the views that actions open do not exist.
  const actions = session.value && info.value?.cluster ? buttonsOf(of, session.value.role === "write") : [];
  const buttons = (destructive: boolean) =>
    actions
      .filter((action) => !!action.destructive === destructive)
      .map((action) => (
        <button
          type="button"
          class={destructive ? "btn sm end" : action.writes ? "btn sm writes" : "btn sm"}
          disabled={action.writes && !canWrite.value}
          onClick={() => runAction(action)}
        >
          {action.label}
          {action.writes && "…"}
        </button>
      ));
  return (
    <>
      {advice && (
        <p class="advice">
          <b>To do:</b> {advice}
        </p>
      )}
      <div class="buttons remedy">
        {buttons(false)}
        {children}
        {buttons(true)}
      </div>
    </>
  );
}
