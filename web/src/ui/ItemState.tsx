// The state of an item on one node, or the worst on all of its nodes.
import { health } from "../live/cluster";
import type { Item } from "../model/network";
import { toneOf } from "../model/states";
import { State } from "./State";

export function ItemState({ item, node }: { item: Item; node?: string }) {
  if (node)
    return <State state={health.value.emphasisOn(item, node)}>{health.value.stateOn(item, node)}</State>;
  const { state, text } = health.value.stateOf(item);
  const isVictim = toneOf(state) !== "gone" && health.value.isSick(item) && !health.value.isCause(item);
  // An unreachable node does not hide a fault on the others.
  const [other] = !item.node && toneOf(state) === "gone" ? health.value.troublesOf(item) : [];
  return (
    <>
      <State state={isVictim ? "affected" : state}>{text}</State>
      {item.kind === "node" && state !== "paused" && health.value.paused.includes(item.name) && (
        <State state="paused" />
      )}
      {other && (
        <State state={other.state}>
          {other.state} on {other.nodes.length}
        </State>
      )}
    </>
  );
}
