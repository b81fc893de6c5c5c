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
        1 more minute
      </Action>
      <Action look={small ? "sm" : ""} onClick={() => settle("put-back")}>
        Put back now
      </Action>
      <Action look={small ? "sm" : "go"} onClick={() => settle("keep")}>
        Keep the change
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
        <h2>{left ? "Does everything still work?" : "The time is over"}</h2>
        <p class="mute">
          If you say nothing, each node puts the old state back by itself. It needs no network for that, so
          you cannot lock yourself out.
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
    <section class="strip ask" aria-label="Change under way">
      <Shape of={asked ? "move" : "spin"} />
      <p class="grow">
        <a href={href("applying", { change })} dir="auto">
          {asked?.message || `Change ${change.slice(0, 8)}`}
        </a>
        {asked ? (
          <>
            {" "}
            is put back in <b role="timer">{timeLeft}</b> unless it is kept.
          </>
        ) : (
          " is being applied."
        )}
      </p>
      {asked && <Answers small />}
    </section>
  );
}
