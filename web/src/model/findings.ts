// What is not as asked: one finding for each cause, however many objects suffer from it.
import type { Drift, Summary, Trouble } from "../api/readings";
import { capital, compareNames, count, kindName, someOf } from "./format";
import type { Health } from "./health";
import { groupBy, nodeItem, type Item, type Network } from "./network";
import { rankOf, worstOf } from "./states";

export interface Finding {
  id: string;
  state: string;
  item?: Item;
  nodes: string[];
  since?: string;
  what: string;
  why?: string;
  fix?: string;
  /** The other objects that suffer from it, and the VMs behind it. */
  also?: string[];
  vms?: string[];
}

const AWAY: Record<string, [what: string, fix: string]> = {
  unreachable: ["No answer from", "look at the host's console, or remove the node if it is lost"],
  stopped: ["kard is stopped on", "start it there: systemctl start kard"],
  unknown: ["No states have come yet from", "wait a moment, then check the node under Nodes"],
};

function ofAwayNodes(health: Health): Finding[] {
  return [...groupBy(health.away.keys(), (node) => health.away.get(node)!)].map(([state, nodes]) => {
    const [what, fix] = AWAY[state]!;
    return {
      id: state,
      state,
      item: nodeItem(nodes[0]!),
      nodes,
      what: `${what} ${someOf(nodes)}`,
      why: "While a host runs, its network goes on as it was. Changes wait for it",
      fix,
    };
  });
}

const isTunnelFault = (trouble: Trouble) =>
  trouble.kind === "overlay" && trouble.reason?.code === "unreachable";

/** Cables that are needed and have no link. A bond reports its members itself. */
function cableTroubles(network: Network, health: Health): Trouble[] {
  return network
    .ofKind("nic")
    .filter(
      (nic) =>
        health.stateOn(nic, nic.node!) === "no link" &&
        !network.usersOf(nic).some((user) => user.kind === "bond"),
    )
    .map(({ id, kind, name, on }) => ({
      id,
      kind,
      name,
      nodes: on,
      state: "no link",
      reason: { code: "nic-inactive", what: `${name} has no link`, fix: "check its cable" },
    }));
}

/** The trouble nearest to the cable that explains this one. A tunnel also fails with its far end. */
function causeOf(trouble: Trouble, network: Network, byItem: Map<Item | undefined, Trouble[]>) {
  const item = network.byId.get(trouble.id);
  if (!item) return trouble;
  const tunnel = isTunnelFault(trouble);
  const explains = (other: Trouble) =>
    other.state !== "degraded" &&
    (tunnel
      ? other.nodes.some((node) => item.on.includes(node))
      : trouble.nodes.every((node) => other.nodes.includes(node)));
  const way = network.towardsCable(item, tunnel ? item.on : trouble.nodes);
  return (
    way
      .flatMap((step) => byItem.get(step) ?? [])
      .filter(explains)
      .pop() ?? trouble
  );
}

function titleOf({ kind, name, nodes, state, reason }: Trouble) {
  const where = ` on ${nodes.length > 3 ? count(nodes.length, "node") : someOf(nodes)}`;
  const what = reason?.what ?? state;
  const rest = what.endsWith(where) ? what.slice(0, -where.length) : what;
  return `${capital(kindName(kind))} ${name}${where}${rest.startsWith(`${name} `) ? rest.slice(name.length) : `: ${rest}`}`;
}

function ofTroubles(network: Network, health: Health): Finding[] {
  // A tunnel to a node that is away is covered by the finding of that node. Its reason begins with the far end.
  const leadsAway = (trouble: Trouble) =>
    isTunnelFault(trouble) && health.away.has(/^(\S+) \(\S+\):/.exec(trouble.reason!.what)?.[1] ?? "");
  const troubles = [
    ...health.troubles.filter((trouble) => !leadsAway(trouble)),
    ...cableTroubles(network, health),
  ];
  const byItem = groupBy(troubles, ({ id }) => network.byId.get(id));
  const traced = troubles.map((trouble) => ({ trouble, cause: causeOf(trouble, network, byItem) }));
  const groups = groupBy(
    traced,
    ({ cause }) => cause.state + (cause.reason ? cause.reason.what + cause.nodes.join() : ""),
  );
  return [...groups.values()].map((group) => {
    const { id, state, nodes, since = group[0]!.trouble.since, reason } = group[0]!.cause;
    const vms = group.flatMap(({ cause }) => {
      const item = network.byId.get(cause.id);
      return item ? network.towardsVms(item, cause.nodes).flatMap((user) => user.vm ?? []) : [];
    });
    return {
      id: id + state,
      state: worstOf(group.map(({ trouble }) => trouble.state)),
      item: network.byId.get(id),
      nodes,
      since,
      what: titleOf(group[0]!.cause),
      why: reason?.why,
      fix: reason?.fix,
      also: [...new Set(group.filter(({ trouble }) => trouble.id !== id).map(({ trouble }) => trouble.name))],
      vms: [...new Set(vms)].sort(compareNames),
    };
  });
}

function ofDrift(network: Network, standing: Drift[]): Finding[] {
  return [...groupBy(standing, (drift) => drift.node)].map(([node, drifts]) => ({
    id: `drift@${node}`,
    state: "changed by hand",
    item: network.find(drifts[0]!.name, node),
    nodes: [node],
    what: `The network of ${node} was changed outside kar`,
    why: someOf(drifts.map((drift) => `${drift.name}: ${drift.text}`)),
    fix: "resume the node if it is paused, or make the same change here",
  }));
}

/** What no object's state shows: an undecided edit leaves its object running as it was. */
export interface Unsettled {
  edits?: NonNullable<Summary["ledger"]>["pending"];
  backlog?: Summary["catching_up"];
}

function ofEdits(network: Network, edits: Unsettled["edits"] = []): Finding[] {
  return [...groupBy(edits, (edit) => edit.change)].map(([change, [first, ...others]]) => {
    const { id, kind, name, state, since, reason } = first!;
    const item = kind === "node" ? nodeItem(name) : network.byId.get(id);
    return {
      id: change,
      state,
      item,
      nodes: item?.on ?? [],
      since,
      what: `${capital(kindName(kind))} ${name}: ${reason?.what ?? state}`,
      why: reason?.why,
      fix: reason?.fix,
      also: others.map((edit) => edit.name),
    };
  });
}

function ofBacklog(backlog: Unsettled["backlog"]): Finding[] {
  if (!backlog) return [];
  const progress = backlog.total ? `: ${Math.floor((100 * backlog.done) / backlog.total)} %` : "";
  return [
    {
      id: "backlog",
      state: "waiting",
      nodes: [],
      what: `This node is catching up${progress}`,
      why: "Until it has all changes, this page may lack objects or show old settings",
    },
  ];
}

/** Worst first; what only lost its reserve after what cuts off VMs; then the oldest first. */
export function findingsOf(
  network: Network,
  health: Health,
  standing: Drift[] = [],
  unsettled: Unsettled = {},
) {
  const unexplained = standing.filter(
    ({ name, node }) =>
      !health.troubles.some((trouble) => trouble.name === name && trouble.nodes.includes(node)),
  );

  return [
    ...ofAwayNodes(health),
    ...ofTroubles(network, health),
    ...ofDrift(network, unexplained),
    ...ofBacklog(unsettled.backlog),
    ...ofEdits(network, unsettled.edits),
  ].sort(
    (a, b) => rankOf(a.state) - rankOf(b.state) || Date.parse(a.since ?? "") - Date.parse(b.since ?? "") || 0,
  );
}
