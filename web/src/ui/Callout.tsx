// An error or warning in its three sentences: what, why, what to do.
import type { Problem } from "../api/types";
import { Shape } from "./State";

export function Callout({ problem, warning }: { problem?: Problem; warning?: boolean }) {
  return problem ? (
    <div class={warning ? "callout" : "callout bad"}>
      <b class={warning ? "st look" : "st stop"}>
        <Shape of={warning ? "look" : "stop"} />
        {problem.what}
      </b>
      {problem.why && <p>{problem.why}</p>}
      {problem.fix && (
        <p>
          <b>To do:</b> {problem.fix}
        </p>
      )}
    </div>
  ) : null;
}
