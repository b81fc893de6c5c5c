// Applying: what became of a change, node by node, and whether it is to stay.
import { useState } from "preact/hooks";
import { sessionProject } from "../api/client";
import { href, params } from "../frame/router";
import { headline } from "../history/words";
import { useQuery } from "../live/query";
import { dateTime } from "../model/format";
import { Callout } from "../ui/Callout";
import { Head } from "../ui/Panel";
import { waiting } from "./confirmation";
import { Countdown } from "./Countdown";
import { GuestSteps } from "./GuestSteps";
import { Reached } from "./Reached";
import { Result } from "./Result";
import { rollout } from "./rollout";
import { Since } from "./Since";
import type { ChangeRecord, Plan } from "./types";

/** A project cannot read the history, so it knows a change only by its plan. */
const recordOf = (change: string, plan?: Plan): ChangeRecord => ({
  ...{ change, at: "", origin: "", author: "" },
  docs:
    plan?.docs.map(({ kind, name, action }) => ({ kind, name, op: action.replace("change", "set") })) ?? [],
});

function Progress({ change }: { change: string }) {
  const [seen, setSeen] = useState<Record<string, string>>({});
  const inProject = !!sessionProject.value;
  const ours = rollout.value?.change === change ? rollout.value : undefined;
  const { data = inProject ? recordOf(change, ours?.plan) : undefined, problem } = useQuery<ChangeRecord>(
    "history.show",
    inProject ? undefined : { change },
    { on: ["change", "confirm", "object"], everyMs: 10_000 },
  );
  const states = {
    ...Object.fromEntries(
      ours?.results.map(({ node, state }) => [node, state.replace("deleted", "active")]) ?? [],
    ),
    ...seen,
  };
  const finished =
    data &&
    data.confirm?.state !== "waiting" &&
    (data.confirm?.state === "put-back" || (ours ? !ours.running : Object.keys(seen)[0]));
  return (
    <>
      <Head
        title={<bdi>{data ? headline(data) || "Change" : "Applying"}</bdi>}
        note={
          inProject ? (
            `Change ${change.slice(0, 8)}`
          ) : (
            <>
              <a href={href("history", { change })}>Change {change.slice(0, 8)}</a>
              {data && `, started ${dateTime(data.at)} by ${data.author}`}
            </>
          )
        }
      />
      <div class="review">
        <Callout problem={problem ?? data?.reason ?? ours?.problem} />
        <Callout problem={ours?.unasked} warning />
        {finished ? (
          <>
            <Result record={data} states={states} />
            <GuestSteps record={data} />
          </>
        ) : (
          waiting.value?.change === change && <Countdown />
        )}
        <div class={inProject ? "" : "cols even"}>
          {data?.confirm?.state !== "put-back" && (
            <Reached
              change={change}
              onState={(node, state) => setSeen((old) => ({ ...old, [node]: state }))}
            />
          )}
          {!inProject && <Since plan={ours?.plan} />}
        </div>
      </div>
    </>
  );
}

export function Applying() {
  const { change = "" } = params.value;
  return <Progress key={change} change={change} />;
}
