// Tenants as the web UI shows them: a router's overlays and guests, firewalls, rules and forwards. Pure.
import type { Json, Spec } from "../api/types";
import { joined, plain } from "./format";
import { byName, type Item, type Network } from "./network";

const namesIn = (value?: Json) => [value ?? []].flat() as string[];

const named = (network: Network, kind: string, name?: Json) => {
  const item = network.routerOrFirewall(plain(name));
  return item?.kind === kind ? item : undefined;
};

export const overlayOf = (network: Network, port: Item) =>
  [network.find(plain(port.spec.switch), port.on[0] ?? "")].find((item) => item?.kind === "overlay");

export const routerOf = (network: Network, item: Item) =>
  named(network, "router", (item.kind === "port" ? overlayOf(network, item) : item)?.spec.router);

export const overlaysOf = (network: Network, router: Item) =>
  network
    .ofKind("overlay")
    .filter(({ spec }) => spec.router === router.name)
    .sort(byName);

/** Ports that other programs attached have no object, and get no address. */
export const guestsOf = (network: Network, overlay: Item) =>
  network.portsOf(overlay).filter(({ objectId }) => objectId);

/** Those of a port include its overlay's. */
export function firewallsOf(network: Network, item: Item) {
  const inherited = item.kind === "port" ? overlayOf(network, item)?.spec.firewall : undefined;
  return [...new Set([...namesIn(item.spec.firewall), ...namesIn(inherited)])].flatMap(
    (name) => named(network, "firewall", name) ?? [],
  );
}

/** The overlays and ports that name a firewall. */
export const protectedBy = (network: Network, firewall: Item) =>
  network.ofKind("overlay", "port").filter(({ spec }) => namesIn(spec.firewall).includes(firewall.name));

/** How many guests fit into an IPv4 subnet, beside the gateway. */
export function capacityOf(subnets: string[]) {
  const length = subnets.find((subnet) => !subnet.includes(":"))?.split("/")[1];
  return length ? Math.max(0, 2 ** (32 - +length) - 3) : undefined;
}

const portsText = (protocol: string, ports?: Json) =>
  plain(ports) && `${protocol} ${["any", "1-65535"].includes(plain(ports)) ? "(all ports)" : plain(ports)}`;

/** "TCP 80, 443 and ICMP from web" */
export function ruleText(rule: Spec, direction: string) {
  const side = direction === "in" ? "from" : "to";
  const peers = plain(rule[side]);
  if (peers === "none") return "nothing";
  const protocols = joined(
    [portsText("TCP", rule.tcp), portsText("UDP", rule.udp), rule.icmp && "ICMP"],
    " and ",
  );
  return `${protocols || "all protocols"} ${side} ${!peers || peers === "any" ? "anywhere" : peers}`;
}

/** The outside of a forward: "TCP 2222 to the host", "all traffic to 198.51.100.101". */
export function forwardText(forward: Spec, router: Spec) {
  const ports = joined([portsText("TCP", forward.tcp), portsText("UDP", forward.udp)], " and ");
  const owner = plain(forward.address) || (router.exit === "host" ? "the host" : "the router's address");
  return `${ports || "all traffic"} to ${owner}`;
}

/** "10.1.0.12" of "10.1.0.12:22", and "fd00::1" of "[fd00::1]:22". */
export const targetAddress = (target: string) =>
  /^\[(.*)\]|^([^:]*):\d+$/.exec(target)?.slice(1).find(Boolean) ?? target;

export function exitText({ exit = "none", address, nat }: Spec) {
  if (exit === "none") return "none: guests reach only each other";
  const where = exit === "host" ? "the host" : joined([`switch ${plain(exit)}`, plain(address)], " as ");
  return `through ${where}, ${nat === false ? "without" : "with"} NAT`;
}
