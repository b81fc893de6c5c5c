// Applying: what became of a change, node by node, and whether it is to stay.
import { href, params } from "../frame/router";
import { headline, outcomeOf } from "../history/words";
import { useQuery } from "../live/query";
import { clockTime } from "../model/format";
import { Callout } from "../ui/Callout";
import { Head } from "../ui/Panel";
import { waiting } from "./confirmation";
import { Countdown } from "./Countdown";
import { Reached } from "./Reached";
import { rollout } from "./rollout";
import { Since } from "./Since";
import type { ChangeRecord } from "./types";

export function Applying() {
  const { change = "" } = params.value;
  const { data, problem } = useQuery<ChangeRecord>("history.show", { change }, { on: ["change", "confirm"] });
  const ours = rollout.value?.change === change ? rollout.value : undefined;
  const outcome = data && data.confirm?.state !== "waiting" && outcomeOf(data);
  return (
    <>
      <Head
        title={<bdi>{data ? headline(data) : "Applying"}</bdi>}
        note={
          <>
            <a href={href("history", { change })}>Change {change.slice(0, 8)}</a>
            {data && `, started ${clockTime(data.at)} by ${data.author}`}
          </>
        }
      />
      <div class="review">
        <Callout problem={problem ?? data?.reason ?? ours?.problem} />
        {outcome ? (
          <p class="panel outcome" role="alert">
            This change is {outcome}.
          </p>
        ) : (
          waiting.value?.change === change && <Countdown />
        )}
        <div class="cols even">
          {data?.confirm?.state !== "put-back" && <Reached change={change} />}
          <Since plan={ours?.plan} />
        </div>
      </div>
    </>
  );
}
