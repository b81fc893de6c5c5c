// The cluster as the page knows it: its nodes, its objects and their states.
import { batch, computed, effect, signal, type Signal } from "@preact/signals";
import { call } from "../api/client";
import type { Drift, Guest, Inventory, Nic, Summary, Trouble } from "../api/readings";
import type { AgentInfo, NodeStatus } from "../api/types";
import { findingsOf } from "../model/findings";
import { awayNodes, Health } from "../model/health";
import { Network, placed, type Item } from "../model/network";
import { isAsAsked } from "../model/states";
import { keepFresh } from "./query";

export const info = signal<AgentInfo>();
export const nodes = signal<NodeStatus[]>([]);
export const objects = signal<Item[]>([]);
/** Undefined until the nodes have been asked once. */
export const guests = signal<Guest[]>();
export const repairs = signal<Drift[]>([]);
/** How many troubles the agent left out of its summary. */
export const troublesLeftOut = signal(0);
const troubles = signal<Trouble[]>([]);
const away = signal<[string, string][]>([]);
const nics = signal<Nic[]>([]);
export const standing = signal<Drift[]>([]);

export const network = computed(() => new Network(objects.value, nics.value, guests.value));
export const health = computed(() => new Health(troubles.value, away.value));
export const findings = computed(() => findingsOf(network.value, health.value, standing.value));
export const nodeCount = computed(() => nodes.value.length);
/** A large cluster is drawn in racks, and is asked less often. */
export const isLarge = computed(() => nodeCount.value > 12);

/** Most answers repeat the last one; nothing is computed or rendered for those. */
function update<T>(target: Signal<T>, value: T) {
  if (JSON.stringify(target.peek()) !== JSON.stringify(value)) target.value = value;
}

let layout: string | undefined;

export const refreshCluster = () => refreshSummary();

async function refreshSummary(signal?: AbortSignal) {
  const [agent, summary] = await Promise.all([
    call<AgentInfo>("agent.info", {}, { signal }),
    call<Summary>("summary", { layout }, { signal }),
  ]);
  layout = summary.layout;
  batch(() => {
    update(info, { version: agent.version, node: agent.node, cluster: agent.cluster });
    update(
      troubles,
      summary.troubles.filter((trouble) => !isAsAsked(trouble.state)),
    );
    update(away, awayNodes(summary.nodes));
    nodes.value = summary.nodes;
    troublesLeftOut.value = summary.troubles_more ?? 0;
    if (summary.objects) objects.value = placed(summary.objects, summary.sets!);
  });
}

async function refreshInventory(signal: AbortSignal) {
  const answer = await call<Inventory>("inventory", { parts: ["nics", "guests", "drift"] }, { signal });
  // A silent node keeps its rows; their state says that it is away.
  const isSilent = ({ node }: { node: string }) => answer.silent?.some((silent) => silent.node === node);
  batch(() => {
    update(
      nics,
      nics
        .peek()
        .filter(isSilent)
        .concat(answer.nics ?? []),
    );
    update(guests, answer.guests ?? []);
    update(standing, answer.standing ?? []);
    update(repairs, answer.repaired ?? []);
  });
}

export function followCluster() {
  const on = ["object", "change", "member", "nic", "drift"];
  const founded = computed(() => !!info.value?.cluster);
  keepFresh(refreshSummary, { on, everyMs: 5000 });
  effect(() =>
    founded.value
      ? keepFresh(
          refreshInventory,
          isLarge.value ? { on, everyMs: 30_000, pauseMs: 10_000 } : { on, everyMs: 10_000 },
        )
      : undefined,
  );
}
