// The state of any item on any node.
import type { Nic, Trouble } from "../api/readings";
import type { NodeStatus } from "../api/types";
import { groupBy, type Item } from "./network";
import { isAsAsked, worstOf } from "./states";

/** The nodes of which nothing is known, with the word for why. */
export const awayNodes = (nodes: NodeStatus[]) =>
  nodes
    .filter((node) => !node.objects)
    .map((node): [string, string] => [
      node.name,
      ["unreachable", "stopped"].includes(node.member) ? node.member : "unknown",
    ]);

function nicState(nic?: Nic) {
  if (!nic) return "unknown";
  if (nic.link) return nic.state;
  if (nic.type !== "nic") return "inactive";
  return nic.used_by.length || nic.management ? "no link" : "no cable";
}

export class Health {
  readonly away: Map<string, string>;
  readonly #byObject: Map<string | undefined, Trouble[]>;

  constructor(
    readonly troubles: Trouble[],
    away: [string, string][] = [],
  ) {
    this.away = new Map(away);
    this.#byObject = groupBy(troubles, (trouble) => trouble.id);
  }

  troublesOf(item: Item, node = item.node) {
    const all = item.kind === "node" ? this.troubles : (this.#byObject.get(item.objectId) ?? []);
    return node ? all.filter((trouble) => trouble.nodes.includes(node)) : all;
  }

  stateOn(item: Item, node: string) {
    const troubles = this.troublesOf(item, node);
    const state =
      item.kind === "nic" && !troubles.length
        ? nicState(item.nic)
        : worstOf(troubles.map((trouble) => trouble.state));
    return this.away.get(node) ?? state;
  }

  /** The worst state, and the words for it: "degraded on 1 of 3". */
  stateOf(item: Item) {
    const states = item.on.map((node) => this.stateOn(item, node));
    const state = states.length ? worstOf(states) : "inactive";
    const times = states.filter((other) => other === state).length;
    return {
      state,
      text: item.node || isAsAsked(state) ? state : `${state} on ${times} of ${states.length}`,
    };
  }

  /** Whether it has a fault of its own. A node that is away is that node's fault. */
  isSick(item: Item) {
    return this.#byObject.has(item.objectId) || nicState(item.nic) === "no link";
  }
}
