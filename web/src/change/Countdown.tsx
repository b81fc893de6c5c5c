// Asks whether a change is to stay: in Applying, and as a strip on every other view.
import { href, params, view } from "../frame/router";
import { Shape } from "../ui/State";
import { secondsLeft, settle, settling, timeLeft, waiting } from "./confirmation";
import { Action } from "./inputs";
import { rollout } from "./rollout";

function Answers({ small }: { small?: boolean }) {
  return (
    <fieldset class="buttons" disabled={settling.value}>
      <Action look={small ? "sm" : "quiet"} onClick={() => settle("prolong")}>
        Extend by 1 min
      </Action>
      <Action look={small ? "sm" : ""} onClick={() => settle("put-back")}>
        Roll back now
      </Action>
      <Action look={small ? "sm" : "go"} onClick={() => settle("keep")}>
        Confirm the change
      </Action>
    </fieldset>
  );
}

export function Countdown() {
  const left = secondsLeft.value;
  return (
    <section class="panel clock">
      <b role="timer" style={{ "--left": `${(left * 1000) / (waiting.value?.total_ms ?? 1)}turn` }}>
        {timeLeft}
      </b>
      <div>
        <h2>{left ? "Does everything still work?" : "The timer has expired"}</h2>
        <p class="mute">
          Unless you confirm, each node rolls the change back automatically, even if it has lost its network.
        </p>
      </div>
      <Answers />
    </section>
  );
}

export function ChangeStrip() {
  const asked = waiting.value;
  const change = asked?.change ?? (rollout.value?.running && rollout.value.change);
  if (!change || (view.value === "applying" && params.value.change === change)) return null;
  return (
    <section class="strip ask" aria-label="Change in progress">
      <Shape of={asked ? "move" : "spin"} />
      <p class="grow">
        <a href={href("applying", { change })} dir="auto">
          {asked?.message || `Change ${change.slice(0, 8)}`}
        </a>
        {asked ? (
          <>
            {" "}
            will be rolled back in <b role="timer">{timeLeft}</b> unless you confirm it.
          </>
        ) : (
          " is being applied."
        )}
      </p>
      {asked && <Answers small />}
    </section>
  );
}
