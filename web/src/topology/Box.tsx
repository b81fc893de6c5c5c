// An item on one node. To a screen reader it is a sentence: "red on hv2, active, VNI 4096, 2.40 Gb/s".
import type { ComponentChildren } from "preact";
import { select } from "../frame/selection";
import { health } from "../live/cluster";
import { rateKey } from "../live/rates";
import { nodeItem, type Item } from "../model/network";
import { toneOf } from "../model/states";
import { Name } from "../ui/Name";
import { Traffic } from "../ui/Rate";
import { Shape } from "../ui/State";
import { isTraced, roleOn } from "./picture";

interface Props {
  item: Item;
  node: string;
  look?: string;
  /** What is drawn before the state; the sentence says the same. */
  children?: ComponentChildren;
  note?: string;
  /** What stands in place of the state while that is as asked; by default the traffic, or a router's exit. */
  calm?: ComponentChildren;
}

function Role({ router, node }: { router: Item; node: string }) {
  const role = roleOn(router, node);
  return <span class={role === "exit" ? "r b" : "r"}>{role ? <bdi>{role}</bdi> : <Shape of="ok" />}</span>;
}

export function Box({
  item,
  node,
  look = "box",
  children,
  note,
  calm = item.kind === "router" ? <Role router={item} node={node} /> : <Traffic of={rateKey(item, node)} />,
}: Props) {
  const state = health.value.stateOn(item, node);
  const tone = toneOf(health.value.emphasisOn(item, node));
  const idle = item.connected === false;
  return (
    <button
      class={`${look} ${tone === "ok" && isTraced(item, node) ? "on" : tone}${idle ? " idle" : ""}`}
      title={idle ? "The guest is disconnected" : undefined}
      tabIndex={-1}
      data-sel={item.id}
      data-node={node}
      onClick={() => select(item, node)}
    >
      <span class="sr">
        {item.vm ?? item.name} on {node}, {state},{idle && " guest disconnected"}
      </span>
      <span class="drawn" aria-hidden="true">
        {children}
      </span>
      {note && <small title={note}>{note}</small>}
      {tone === "ok" ? (
        calm
      ) : (
        <span class="r" title={state} aria-hidden="true">
          <Shape of={tone} />
          <bdi>{state}</bdi>
        </span>
      )}
    </button>
  );
}

export function NodeButton({ node }: { node: string }) {
  return (
    <button class="name" aria-label={node} onClick={() => select(nodeItem(node))}>
      <Name of={node} />
    </button>
  );
}
