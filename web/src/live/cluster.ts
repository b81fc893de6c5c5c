// The cluster as the page knows it: its nodes, its objects and their states.
import { batch, computed, effect, signal, type Signal } from "@preact/signals";
import { call, session, sessionProject } from "../api/client";
import type { Cause, Drift, Guest, Inventory, Nic, Summary, Trouble } from "../api/readings";
import type { AgentInfo, KarObject, NodeStatus, Problem } from "../api/types";
import { findingsOf, rootCauses, type Unsettled } from "../model/findings";
import { awayNodes, Health } from "../model/health";
import { byName, Network, nodeItem, placed, type Item } from "../model/network";
import { summaryOf } from "../model/project";
import { isHealthy } from "../model/states";
import { keepFresh } from "./query";

export const info = signal<AgentInfo>();
export const nodes = signal<NodeStatus[]>([]);
export const objects = signal<Item[]>([]);
/** Undefined until the nodes have been asked once. */
export const guests = signal<Guest[]>();
export const repairs = signal<Drift[]>([]);
/** How many troubles the agent left out of its summary. */
export const troublesLeftOut = signal(0);
/** Why no names, VNIs or removals are granted. */
export const ledgerProblem = signal<Problem>();
/** The nodes that lack the packet filter. */
export const unprotected = signal<Problem>();
export const unowned = signal<Problem>();
export const lateRollback = signal<Problem>();
export const alertHook = signal<Summary["alert_hook"]>();
/** Why the join with a token file waits. */
export const firstBoot = signal<Problem>();
/** The guests or networks of a former cluster that entering another one disconnects. */
export const formerGuests = signal<Problem>();
/** Where the nodes serve HTTPS. It is needed once this node cannot be asked. */
export const nodeUrls = signal<{ name: string; url?: string }[]>([]);
const unsettled = signal<Unsettled>({});
const troubles = signal<Trouble[]>([]);
const causes = signal<Cause[]>([]);
const affected = signal<string[]>([]);
const paused = signal<string[]>([]);
const unhealthy = signal<string[]>([]);
const exits = signal<Summary["exits"]>();
/** By router: its active exit node, as far as this node knows. */
export const activeExits = computed(() => new Map(exits.value?.map(({ router, node }) => [router, node])));
const away = signal<[string, string][]>([]);

export const standing = signal<Drift[]>([]);

export const network = signal(new Network([]));
/** Whether the session is the operator's, in a cluster. */
export const seesHosts = computed(() => !!info.value?.cluster && !sessionProject.value);
export const projects = computed(() => network.value.ofKind("project").sort(byName));
/** That of a project's session, once it is loaded. */
export const ownProject = computed(() => (sessionProject.value ? projects.value[0] : undefined));
export const health = computed(() => {
  const healthOf = (of: Cause[]) =>
    new Health(troubles.value, away.value, of, affected.value, paused.value, unhealthy.value);
  return healthOf(causes.value[0] ? rootCauses(network.value, healthOf(causes.value)) : []);
});
export const findings = computed(() =>
  sessionProject.value ? [] : findingsOf(network.value, health.value, standing.value, unsettled.value),
);
/** The nodes as items that a list shows and a search finds. */
export const nodeItems = computed(() =>
  nodes.value.map(({ name, at, labels, description }): Item => ({
    ...nodeItem(name),
    spec: { address: at ?? "", labels: labels ?? {}, description: description ?? "" },
  })),
);
export const nodeCount = computed(() => nodes.value.length);
/** A large cluster is drawn in racks, and is asked less often. */
export const isLarge = computed(() => nodeCount.value > 12);

/** Most answers repeat the last one; nothing is computed or rendered for those. */
const isSame = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

function update<T>(target: Signal<T>, value: T) {
  if (!isSame(target.peek(), value)) target.value = value;
}

/** Parsing a large answer, linking it and rendering it are three tasks, so that input gets a turn between them. */
const nextTask = () => new Promise((resolve) => setTimeout(resolve));
const nextPaint = () => new Promise(requestAnimationFrame).then(nextTask);

let layout: string | undefined;
const parts = { objects: [] as Item[], nics: [] as Nic[], guests: [] as Guest[] };

async function relink(changed: Partial<typeof parts>) {
  Object.assign(parts, changed);
  const linked = new Network(parts.objects, parts.nics, parts.guests);
  await nextTask();
  return linked;
}

export const refreshCluster = () => refreshSummary();

const PAGE_OBJECTS = 1000;

async function projectSummary(agent: Promise<AgentInfo>, signal?: AbortSignal) {
  const listed: KarObject[] = [];
  let after: string | undefined;
  do {
    const params = { limit: PAGE_OBJECTS, after };
    const page = await call<{ objects: KarObject[]; next?: string }>("object.list", params, { signal });
    listed.push(...page.objects);
    after = page.next;
  } while (after);
  const summary = summaryOf(listed, (await agent).node?.name);
  return summary.layout === layout ? { ...summary, objects: undefined } : summary;
}

async function refreshSummary(signal?: AbortSignal) {
  const asked = call<AgentInfo>("agent.info", {}, { signal });
  const [agent, summary] = await Promise.all([
    asked,
    sessionProject.peek() ? projectSummary(asked, signal) : call<Summary>("summary", { layout }, { signal }),
  ]);
  await nextTask();
  layout = summary.layout;
  if (summary.guests) parts.guests = summary.guests;
  const linked = summary.objects && (await relink({ objects: placed(summary.objects, summary.sets!) }));
  batch(() => {
    if (summary.guests) update(guests, summary.guests);
    update(info, { version: agent.version, node: agent.node, cluster: agent.cluster });
    update(
      troubles,
      summary.troubles.filter((trouble) => !isHealthy(trouble.state)),
    );
    update(causes, summary.causes);
    update(
      affected,
      summary.nodes.filter((node) => node.affected).map((node) => node.name),
    );
    update(
      paused,
      summary.nodes.filter((node) => node.paused).map((node) => node.name),
    );
    update(
      unhealthy,
      summary.nodes.filter((node) => node.fault).map((node) => node.name),
    );
    update(exits, summary.exits);
    update(away, awayNodes(summary.nodes));
    nodes.value = summary.nodes;
    troublesLeftOut.value = summary.troubles_more ?? 0;
    update(ledgerProblem, summary.ledger?.reason);
    update(unprotected, summary.unprotected);
    update(unowned, summary.unowned);
    update(lateRollback, summary.late_rollback);
    update(alertHook, summary.alert_hook);
    update(firstBoot, summary.first_boot);
    update(formerGuests, summary.kept?.guests ?? summary.kept?.unmanaged);
    update(unsettled, {
      edits: summary.ledger?.pending,
      backlog: summary.catching_up,
      faults: summary.node_faults,
      balancers: summary.balancers_down,
    });
    objects.value = parts.objects;
    if (linked) network.value = linked;
  });
}

async function refreshInventory(signal: AbortSignal) {
  const answer = await call<Inventory>("inventory", { parts: ["nics", "guests", "drift"] }, { signal });
  await nextTask();
  // A silent node keeps its rows; their state says that it is away.
  const isSilent = ({ node }: { node: string }) => answer.silent?.some((silent) => silent.node === node);
  const found = { nics: parts.nics.filter(isSilent).concat(answer.nics ?? []), guests: answer.guests ?? [] };
  const linked = !isSame(found, { nics: parts.nics, guests: parts.guests }) && (await relink(found));
  batch(() => {
    if (linked) network.value = linked;
    guests.value = parts.guests;
    update(standing, answer.standing ?? []);
    update(repairs, answer.repaired ?? []);
  });
}

async function refreshUrls(signal: AbortSignal) {
  nodeUrls.value = (await call<{ nodes: typeof nodeUrls.value }>("https.show", {}, { signal })).nodes;
}

export function followCluster() {
  const on = ["object", "change", "member", "nic", "drift"];
  // The first view does not wait for the stream of events, and all other requests wait until it is painted.
  let first: Promise<unknown> | undefined;
  effect(() => {
    if (session.value && !document.hidden) first ??= refreshSummary().then(nextPaint, () => undefined);
  });
  const later = (load: typeof refreshInventory) => (abort: AbortSignal) =>
    Promise.resolve(first).then(() => load(abort));
  keepFresh(later(refreshSummary), { on, everyMs: 5000 });
  effect(() =>
    seesHosts.value
      ? keepFresh(
          later(refreshInventory),
          isLarge.value ? { on, everyMs: 30_000, pauseMs: 10_000 } : { on, everyMs: 10_000 },
        )
      : undefined,
  );
  effect(() =>
    seesHosts.value
      ? keepFresh(later(refreshUrls), { on: ["member"], everyMs: 60_000, pauseMs: 10_000 })
      : undefined,
  );
}
