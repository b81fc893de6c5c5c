/* metric_table.h: every metric of the agent, a row each. A counter's samples end in _total.
 * docs/metrics.md lists the same names, which tests/netns/metrics_test.sh checks. */
#ifndef KAR_AGENT_MONITOR_METRIC_TABLE_H
#define KAR_AGENT_MONITOR_METRIC_TABLE_H

/* clang-format off */
#define INTERFACE_LABELS "kind name device switch"

/* name without kar_, type, labels, help */
#define METRICS(X) \
    X(agent_info, gauge, "version cluster node", "Which agent this is; always 1.") \
    X(agent_uptime_seconds, gauge, "", "Time since the agent started.") \
    X(agent_removed, gauge, "", "Whether this node was removed from its cluster.") \
    X(gossip_members, gauge, "state", "Nodes of the cluster as this one sees them, itself included.") \
    X(gossip_peer_reached, gauge, "peer", "Whether this node hears the other one.") \
    X(gossip_peers_out_of_sync, gauge, "", "Reached nodes that are not in sync with this one.") \
    X(gossip_members_cloned, gauge, "", "Nodes whose key is in use on two hosts.") \
    X(gossip_round_trip_max_seconds, gauge, "", "The longest of the last round trips to reached nodes.") \
    X(gossip_datagrams, counter, "direction", "Datagrams exchanged with other agents.") \
    X(gossip_bytes, counter, "direction", "Bytes exchanged with other agents.") \
    X(gossip_dropped, counter, "reason", "Received packets that were discarded.") \
    X(gossip_changes_received, counter, "", "New changes received from other nodes.") \
    X(store_size_bytes, gauge, "", "Size of the database.") \
    X(store_limit_bytes, gauge, "", "Size at which the database is full.") \
    X(store_records, gauge, "", "Records in the database.") \
    X(store_changes, gauge, "", "Changes in the history.") \
    X(store_commits, counter, "", "Batches written durably.") \
    X(store_commit_failures, counter, "", "Batches that could not be written.") \
    X(ledger_slot, gauge, "", "Number of the last decision on names and VNIs that this node has.") \
    X(ledger_available, gauge, "", "Whether new names and VNIs can be granted, as far as this node sees.") \
    X(ledger_pending_objects, gauge, "", "Objects with a change that waits for the ledger.") \
    X(conflicts, gauge, "", "Objects with concurrent edits that nobody has settled.") \
    X(unconfirmed_changes, gauge, "", "Changes that wait for confirmation.") \
    X(overdue_rollbacks, gauge, "", "Changes whose confirmation timer has expired and that are not rolled back yet.") \
    X(reconcile_converged, gauge, "", "Whether the kernel has all that is asked of this node.") \
    X(reconcile_paused, gauge, "", "Whether this node is paused.") \
    X(reconcile_operations, counter, "", "Operations sent to the kernel.") \
    X(reconcile_operation_failures, counter, "", "Operations that the kernel refused.") \
    X(reconcile_apply_seconds, counter, "", "Time that the kernel took for them.") \
    X(rolled_back_objects, gauge, "", "Objects whose change this node has rolled back and not applied again.") \
    X(rollbacks, counter, "", "Automatic rollbacks of changes that cut this node off.") \
    X(drift_standing, gauge, "", "Differences between this node and what is asked of it.") \
    X(drift_repairs, counter, "", "Changes made outside kar that were repaired.") \
    X(unprotected, gauge, "", "Whether this node has overlays or switches, and no nftables to isolate them.") \
    X(objects, gauge, "state", "Objects on this node.") \
    X(object_not_active, gauge, "kind name id state", "An object that is not active on this node; always 1.") \
    X(interface_connected, gauge, INTERFACE_LABELS, "Whether the interface has a link, or the port a guest.") \
    X(link_down, gauge, "kind name", "A NIC or bond that is in use and has no link; always 1.") \
    X(interface_receive_bytes, counter, INTERFACE_LABELS, "Bytes that the host received on the interface.") \
    X(interface_receive_packets, counter, INTERFACE_LABELS, "Packets received.") \
    X(interface_receive_errors, counter, INTERFACE_LABELS, "Errors in receiving.") \
    X(interface_receive_drops, counter, INTERFACE_LABELS, "Received packets that were dropped.") \
    X(interface_transmit_bytes, counter, INTERFACE_LABELS, "Bytes that the host sent on the interface.") \
    X(interface_transmit_packets, counter, INTERFACE_LABELS, "Packets sent.") \
    X(interface_transmit_errors, counter, INTERFACE_LABELS, "Errors in sending.") \
    X(interface_transmit_drops, counter, INTERFACE_LABELS, "Packets to send that were dropped.") \
    X(port_info, gauge, "name switch vm", "The owner of a port; always 1.") \
    X(tunnel_ends, gauge, "name device", "Other ends of an overlay.") \
    X(tunnel_ends_unreached, gauge, "name device", "Other ends that are known not to be reached.") \
    X(tunnel_loss_percent, gauge, "name device", "Packet loss from the worst of the other ends, over its last 32 keepalives.") \
    X(tunnel_round_trip_max_seconds, gauge, "name device", "The longest of the last round trips to the other ends, over the underlay.") \
    X(tunnel_path_mtu_bytes, gauge, "name device", "The smallest path MTU, if a path drops the largest packets of the tunnel.") \
    X(gateway_reached, gauge, "device address", "Whether a gateway or next hop works, by the last check.") \
    X(gateway_round_trip_seconds, gauge, "device address", "Its last round trip, if it answers pings.") \
    X(switch_ports, gauge, "name", "Ports of a switch or overlay, its uplink or tunnel included.") \
    X(switch_macs, gauge, "name", "Learned MAC addresses, where the kernel counts them.") \
    X(switch_macs_limit, gauge, "name", "The most it may learn, if it has a limit.") \
    X(vale_ports, gauge, "name label", "Guest ports of a fast switch.")
/* clang-format on */

#define METRIC_NUMBER(name, type, labels, help) M_##name,
enum metric { METRICS(METRIC_NUMBER) METRIC_COUNT };

#endif
