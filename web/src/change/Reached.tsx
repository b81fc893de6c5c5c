// How far a change is on each node.
import { useEffect } from "preact/hooks";
import { nodes } from "../live/cluster";
import { useQuery } from "../live/query";
import { compareNames, count } from "../model/format";
import { isHealthy, toneOf } from "../model/states";
import { Callout } from "../ui/Callout";
import { Panel } from "../ui/Panel";
import { State } from "../ui/State";
import { effectsOf } from "./plan";
import { rollout } from "./rollout";
import { useSome } from "./Some";
import type { NodeResult } from "./types";

const isDone = (state: string) => !["move", "gone"].includes(toneOf(state));
const rolloutOf = (change: string) => (rollout.value?.change === change ? rollout.value : undefined);

interface Props {
  change: string;
  /** Is told the state of each node that is shown. */
  onState?: (node: string, state: string) => void;
}

function Row({ change, node, onState }: Props & { node: string }) {
  const ours = rolloutOf(change);
  const told = ours?.results.find((result) => result.node === node);
  const asks = !ours?.running && told?.state !== "active";
  const { data = told, problem } = useQuery<NodeResult>("change.state", asks ? { change, node } : undefined, {
    on: ["object", "member"],
    everyMs: 10_000,
  });
  const state =
    data?.state.replace("deleted", "active") ??
    (problem ? "unknown" : ours?.running ? "applying" : "pending");
  const reason = data?.reason ?? data?.objects?.find((object) => object.reason)?.reason ?? problem;
  const planned = ours?.plan?.nodes.find((each) => each.node === node);
  const steps = planned && effectsOf(planned).length;
  useEffect(() => onState?.(node, state), [state]);
  return (
    <li>
      <b>{node}</b>
      <State state={state} />
      <span class={ours ? (isDone(state) ? "bar done" : "bar") : ""} />
      <span class="mute">{steps !== undefined && count(steps, "step")}</span>
      <span class="num">{told?.elapsed_ms !== undefined && `${(told.elapsed_ms / 1000).toFixed(2)} s`}</span>
      <Callout problem={reason} warning={toneOf(state) !== "stop"} />
    </li>
  );
}

export function Reached({ change, onState }: Props) {
  const ours = rolloutOf(change);
  const names =
    ours?.plan?.nodes.map(({ node }) => node).sort(compareNames) ?? nodes.value.map(({ name }) => name);
  const [some, more] = useSome(names);
  // An unhealthy node is always shown.
  const troubled = ours?.running
    ? []
    : (ours?.results ?? []).filter(({ state }) => !isHealthy(state)).map(({ node }) => node);
  return (
    <Panel
      title="Nodes"
      note={
        ours?.running && `${ours.results.filter(({ state }) => isDone(state)).length} of ${names.length} done`
      }
    >
      <ul class="rows reached">
        {[...new Set([...some, ...troubled])].map((node) => (
          <Row key={node} change={change} node={node} onState={onState} />
        ))}
      </ul>
      {more}
    </Panel>
  );
}
