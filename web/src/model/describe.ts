// Items in a few words.
import type { Drift, Nic } from "../api/readings";
import type { Json, Spec } from "../api/types";
import { capital, joined, kindName, plain } from "./format";
import { labelOn, valueOn, type Item } from "./network";

export const linkOf = (nic?: Nic) =>
  nic?.link ? joined([nic.speed_mbps && `${nic.speed_mbps / 1000} Gb/s`, nic.duplex]) : "";

export const neighborsOf = (nic?: Nic) =>
  nic?.neighbors?.map((other) => `${other.system ?? other.chassis}, ${other.port}`).join("; ");

export const addressesOn = (item: Item, node: string) =>
  plain(
    item.nic?.addresses.filter((address) => !address.startsWith("fe80:")) ??
      item.addresses ??
      valueOn(item.spec.address, node) ??
      valueOn(item.spec.assigned, node) ??
      (valueOn(item.spec.dhcp, node) ? "DHCP" : ""),
  );

/** The subnets of an overlay or switch, with the chosen ones in place of "auto". */
export const subnetListOf = ({ spec }: Item) =>
  [spec.subnet ?? [], spec.assigned_subnet ?? []].flat().filter((subnet) => subnet !== "auto") as string[];
export const subnetsOf = (item: Item) => plain(subnetListOf(item));

/** The labels that a VALE switch has on its nodes. */
export const labelsOf = (item: Item) => [...new Set(item.on.flatMap((node) => labelOn(item, node) ?? []))];

/** An object's labels, as selectors are written: "env=prod". */
export const labelTexts = (labels?: Json) =>
  Object.entries(labels ?? {}).map(([key, value]) => `${key}=${plain(value as Json)}`);

/** The description and the labels on one line. */
export const aboutOf = ({ spec }: Item) =>
  joined([plain(spec.description), ...labelTexts(spec.labels)], " · ");

/** Those of a firewall's rules, or of a router's forwards. */
export const commentsOf = ({ spec, comments = [] }: Item) => [
  ...([spec.in, spec.out, spec.forwards].flat() as (Spec | undefined)[]).flatMap(
    (one) => plain(one?.comment) || [],
  ),
  ...comments,
];

/** "Port web1 on n2"; only the node, if the object has been deleted. */
export const placeOfDrift = ({ kind, name, node }: Drift) =>
  kind ? `${capital(kindName(kind))} ${name} on ${node}` : `On ${node}`;

/** What stands beside the name in the topology: on one node, or for all. */
export function caption(item: Item, node?: string) {
  const address = node && addressesOn(item, node).split("/")[0];
  switch (item.kind) {
    case "vlan":
      return address ? `${plain(item.spec.tag)} · ${address}` : `VLAN ${plain(item.spec.tag)}`;
    case "overlay":
      return item.vni ? `VNI ${item.vni}` : "overlay";
    case "vale":
      return joined(["VALE", node && labelOn(item, node)]);
    case "bond":
      return joined([plain(item.spec.mode).replace("802.3ad", "LACP") || "bond", address], " · ");
    case "switch":
      return joined([item.spec.nat && "NAT", address || subnetListOf(item)[0]], " · ") || "switch";
    default:
      return address || kindName(item.nic?.type ?? item.kind);
  }
}

const OTHER_NAMES: Record<string, string> = {
  switch: "bridge",
  overlay: "vxlan tunnel",
  vale: "fast switch",
  bond: "lag",
  router: "tenant vrf nat",
  firewall: "security group acl",
  project: "quota",
};

/** All that a search looks at, in lower case. */
export const searchText = (item: Item) =>
  joined(
    [
      item.name,
      item.interface,
      item.kind,
      OTHER_NAMES[item.kind],
      item.nic?.type,
      item.vm,
      item.process,
      item.comments,
      labelTexts(item.spec.labels),
      item.vni,
      item.label,
      item.addresses,
      item.dns_name,
      item.on.join(" "),
      plain(Object.values(item.spec)),
      item.nic?.mac,
      item.nic?.addresses,
      neighborsOf(item.nic),
    ],
    " ",
  ).toLowerCase();

/** Of a port, once its node has listed it. */
export const guestOf = ({ connected, guestNodes }: Item) =>
  guestNodes
    ? `on ${guestNodes.join(", ")}`
    : connected === undefined
      ? undefined
      : connected
        ? "connected"
        : "disconnected";
