// A project's objects in the form of the operator's summary, which a project cannot request. Pure.
import type { Guest, Summary, SummaryObject, Trouble } from "../api/readings";
import type { KarObject, NodeStatus } from "../api/types";
import { compareNames, plain } from "./format";
import { groupBy } from "./network";
import { isHealthy } from "./states";

/** These are states of the node, not of the object. */
const AWAY = ["unreachable", "stopped", "unknown"];

const nodesOf = ({ status }: KarObject) => Object.keys(status).sort(compareNames);

function nodeStatuses(project: KarObject | undefined, self?: string) {
  return (project ? nodesOf(project) : []).map((name): NodeStatus => {
    const { state } = project!.status[name]!;
    const isAway = AWAY.includes(state);
    const [member, objects] = isAway ? [state] : ["alive", {}];
    return { name, id: name, self: name === self, state, member, converged: !isAway, objects };
  });
}

function troublesOf({ id, kind, name, status }: KarObject): Trouble[] {
  const sick = Object.entries(status).filter(([, { state }]) => !isHealthy(state) && !AWAY.includes(state));
  return [...groupBy(sick, ([, { state }]) => state)].map(([state, same]) => {
    const { reason, since } = same[0]![1];
    return { id, kind, name, state, reason, since, nodes: same.map(([node]) => node).sort(compareNames) };
  });
}

/** A node knows the guests of its own ports, and of ports on several nodes. */
const guestsOf = ({ name, status }: KarObject) =>
  Object.entries(status).flatMap(([node, { presence = "unknown" }], _, all): Guest[] =>
    presence === "unknown"
      ? []
      : [{ node, port: name, connected: presence === "running", presence: all[1] ? presence : undefined }],
  );

/** `self` is the node that has answered. */
export function summaryOf(listed: KarObject[], self?: string): Summary {
  const overlays = new Map(listed.filter(({ kind }) => kind === "overlay").map((one) => [one.name, one]));
  const objects = listed.map((object, set): SummaryObject => {
    const { id, kind, name, vni, spec, guest } = object;
    const overlay = kind === "port" ? overlays.get(plain(spec.switch)) : undefined;
    const isAttached = overlay && nodesOf(object).every((node) => Object.hasOwn(overlay.status, node));
    return {
      ...{ id, kind, name, vni, spec, set },
      interface: object.interface,
      on: isAttached ? [overlay.name] : undefined,
      addresses: guest && [guest.ipv4 ?? [], guest.ipv6 ?? []].flat().map((ip) => ip.split("/")[0]!),
      dns_name: overlay?.spec.router ? `${name}.${plain(overlay.spec.router)}.internal` : undefined,
    };
  });
  const [sets, guests] = [listed.map(nodesOf), listed.flatMap(guestsOf)];
  const project = listed.find(({ kind }) => kind === "project");
  return {
    nodes: nodeStatuses(project, self),
    troubles: listed.flatMap(troublesOf),
    causes: [],
    layout: JSON.stringify([objects, sets, guests]),
    sets,
    objects,
    guests,
  };
}
