// DHCP leases of guests without a port, and the items that they belong to. Pure.
import type { Lease } from "../api/readings";
import { subnetListOf } from "./describe";
import { joined } from "./format";
import type { Item, Network } from "./network";

export const hasLeases = (item: Item) =>
  !!item.spec.dhcp_range ||
  (item.kind === "switch" && subnetListOf(item).some((subnet) => !subnet.includes(":")));

/** Switches of different nodes may have the same name. */
export const isLeaseOf = (item: Item, lease: Lease) =>
  item.kind === lease.kind &&
  item.name === lease.network &&
  (!lease.network_node || item.node === lease.network_node);

export function networkOfLease(network: Network, lease: Lease) {
  const item = network.find(lease.network, lease.network_node ?? lease.node ?? "");
  return item && isLeaseOf(item, lease) ? item : network.items.find((other) => isLeaseOf(other, lease));
}

/** Its switch or overlay, and the guest's interface. */
export const itemsOfLease = (network: Network, lease: Lease) =>
  [networkOfLease(network, lease), network.find(lease.interface ?? "", lease.node ?? "")].flatMap(
    (item) => item ?? [],
  );

/** A whole address matches only itself, so 10.0.0.2 does not find 10.0.0.20. */
export function matchingLeases(leases: Lease[], text: string) {
  const words = text.toLowerCase().trim().split(/\s+/);
  return leases.filter((lease) => {
    const known = joined([lease.name, lease.refused_name, lease.address, lease.mac, lease.interface], " ");
    return words.every((word) =>
      /^\d+(\.\d+){3}$/.test(word) ? word === lease.address : known.toLowerCase().includes(word),
    );
  });
}

/** The document that adds a lease to `static_leases`, or removes it. */
export const staticLeaseDoc = (
  op: "add" | "remove",
  { kind, network, network_node, mac, address, name }: Lease,
) => ({
  op,
  kind,
  name: network,
  node: network_node,
  spec: { static_leases: [{ mac, address, name }] },
});
