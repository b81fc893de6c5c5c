// An error, warning or note: what happened, why, and what to do.
import type { ComponentChildren } from "preact";
import type { Problem } from "../api/types";
import { Remedy } from "../fix/Remedy";
import { someOf } from "../model/format";
import { Shape } from "./State";

interface Props {
  problem?: Omit<Problem, "code"> & { code?: string };
  warning?: boolean;
  /** For information only, or the victim of a fault elsewhere. */
  quiet?: boolean;
  /** Further buttons. */
  children?: ComponentChildren;
}

export function Callout({ problem, warning, quiet, children }: Props) {
  const tone = quiet ? "calm" : warning ? "look" : "stop";
  return problem ? (
    <div class={quiet ? "callout quiet" : warning ? "callout" : "callout bad"}>
      <b class={`st ${tone}`}>
        <Shape of={tone} />
        {problem.what}
      </b>
      {problem.alsoOn?.[0] && <p>Also on {someOf(problem.alsoOn)}.</p>}
      {problem.why && <p>{problem.why}</p>}
      <Remedy of={problem}>{children}</Remedy>
    </div>
  ) : null;
}
