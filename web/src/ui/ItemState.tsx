// The state of an item on one node, or the worst on all of its nodes.
import { health } from "../live/cluster";
import type { Item } from "../model/network";
import { State } from "./State";

export function ItemState({ item, node }: { item: Item; node?: string }) {
  if (node) return <State state={health.value.stateOn(item, node)} />;
  const { state, text } = health.value.stateOf(item);
  return <State state={state}>{text}</State>;
}
