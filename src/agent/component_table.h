/* component_table.h: every component of the agent, a row each (component.h).
 *
 * The rows are in the order of priority: agent_work serves the first component that has work,
 * unless one is overdue (turns.h). A row declares the descriptor NAME_component, and a->NAME as a
 * pointer to the given type. */
#ifndef KAR_AGENT_COMPONENT_TABLE_H
#define KAR_AGENT_COMPONENT_TABLE_H

/* clang-format off */
#define COMPONENTS(X) \
    /* replicated data and requests */ \
    X(cluster, void) \
    X(clock, struct cluster_clock) \
    X(store_watch, struct store_watch) \
    X(node_health, struct node_health) \
    X(older_nodes, struct older_nodes) \
    X(diagnosis, struct diagnosis) \
    X(node_report, void) \
    X(recovery, struct recovery) \
    X(deferred_replies, struct deferred_replies) \
    X(surveys, struct survey) \
    X(echoes, struct agent_echoes) \
    X(pings, struct ping) \
    X(captures, struct captures) \
    X(guest_searches, struct guest_searches) \
    X(guest_watch, struct guest_watch) \
    X(tokens, struct tokens) \
    X(api_tokens, struct api_tokens) \
    /* before converge, whose inputs they decide */ \
    X(neighbors, struct neighbors) \
    X(cabled_nics, struct cabled_nics) \
    X(dhcp, struct agent_dhcp) \
    X(confirmations, struct confirmations) \
    X(baseline, struct baseline) \
    X(rollback, void) \
    X(repairs, struct repairs) \
    X(pause, struct pause) \
    X(learning, struct learning) \
    /* the kernel, and the features on top of it */ \
    X(converge, struct converge) \
    X(incoming_preflights, struct incoming_preflights) \
    X(attachments, struct attachments) \
    X(foreign_qdiscs, struct foreign_qdiscs) \
    X(forwarding_frr, struct forwarding_frr) \
    X(translated_connections, struct translated_connections) \
    X(first_guest, struct first_guest) \
    X(repair_log, struct repair_log) \
    X(nic_watch, struct map) \
    X(object_states, void) \
    X(frontier, struct frontier) \
    X(blocked_ports, struct blocked_ports) \
    X(host_rules, struct host_rules) \
    X(host_firewall, struct host_firewall) \
    X(boot, struct boot) \
    X(shared_objects, struct shared_objects) \
    X(deferral, void) \
    X(lockout, struct lockout) \
    X(vale, struct agent_vale) \
    X(guest_leases, struct guest_leases) \
    X(guest_service, struct guest_service) \
    X(helper, struct root_helper) \
    X(dns, struct agent_dns) \
    X(take_over, struct take_over) \
    X(tunnel_pairs, struct tunnel_pairs) \
    X(vnis, struct agent_vnis) \
    X(vni_reuse, struct vni_reuse) \
    X(protection, void) \
    X(filter_gaps, void) \
    X(filter_owner, struct filter_owner) \
    /* the ledger and the protocol */ \
    X(voter_incarnation, struct voter_incarnation) \
    X(queue, struct ledger_queue) \
    X(voting, struct voting) \
    X(ballots, void) \
    X(stream, void) \
    X(intakes, struct intake) \
    X(actions, void) \
    X(protocol, struct protocol) \
    X(path_checks, struct path_checks) \
    X(joining, void) \
    X(searches, struct searches) \
    /* features that read the other nodes' status */ \
    X(exits, struct exits) \
    X(connections, struct connections) \
    X(exit_forwards, struct exit_forwards) \
    X(guest_routes, struct route_records) \
    X(peerings, void) \
    X(announced, void) \
    X(presences, struct presences) \
    X(arrivals, struct arrivals) \
    /* health, its checks, and then the status that has their results */ \
    X(health, struct agent_health) \
    X(lost_nics, struct lost_nics) \
    X(collisions, struct collisions) \
    X(carriers, struct carriers) \
    X(detached, struct detached_ports) \
    X(guest_identities, struct guest_identities) \
    X(restored_guests, struct restored_guests) \
    X(vlan_watches, struct vlan_watches) \
    X(arp, struct arp_watch) \
    X(duplicates, struct duplicates) \
    X(gateways, struct gateways) \
    X(lost_broadcasts, struct lost_broadcasts) \
    X(host_ports, struct host_ports) \
    X(routed_subnets, struct routed_subnets) \
    X(host_addresses, struct host_addresses) \
    X(lacp, struct lacp_watch) \
    X(tunnels, struct tunnels) \
    X(balancers, struct balancers) \
    X(portless, struct portless) \
    X(limit_watch, struct limit_watch) \
    X(switch_mtus, struct mtu_mismatches) \
    X(publisher, struct publisher) \
    /* automatic edits */ \
    X(encryption, struct encryption) \
    X(pool_keeper, struct pool_keeper) \
    X(reserve, struct own_reserve) \
    X(reserve_keeper, struct reserve_keeper) \
    X(self_edit, struct self_edit) \
    /* changes: validated against a converged host, and answered after vale and health */ \
    X(checking, struct checking) \
    X(calls, struct agent_calls) \
    X(grantor, struct grantor) \
    X(edit_leases, struct edit_leases) \
    X(fresh_reads, struct fresh_read) \
    X(watches, struct watches) \
    X(jobs, struct jobs) \
    X(project_limits, struct project_limits) \
    X(port_moves, struct port_move) \
    /* background work */ \
    X(https, struct https) \
    X(sessions, struct agent_sessions) \
    X(token_uses, struct token_uses) \
    X(revoked_creators, void) \
    X(sampler, struct sampler) \
    X(turns, struct turns) \
    X(alert_hook, struct alert_hook) \
    X(issue_watch, struct issue_watch) \
    X(issue_log, struct issue_log) \
    X(compaction, struct compaction) \
    X(render_audit, struct render_audit) \
    /* last, because they may start another render on INPUT_IDLE */ \
    X(address_record, struct netstate) \
    X(kept, struct kept)
/* clang-format on */

#endif
