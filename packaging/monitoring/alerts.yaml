# Prometheus alert rules for kar. KarAgentDown expects the scrape job to be named kar.
# A node in maintenance raises no alerts.
groups:
  - name: kar
    rules:
      - alert: KarAgentDown
        expr: >
          up{job="kar"} == 0 unless on (job, instance)
          (last_over_time(kar_agent_info[15d]) and on (job, node) kar_node_maintenance)
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The agent on {{ $labels.instance }} cannot be scraped"
          description: The node's network keeps running, but drift is not repaired. Run systemctl status kard on the node.
      - alert: KarNodeUnreachable
        expr: >
          count by (job, peer) (kar_gossip_peer_reached == 0 unless on (job, instance) kar_agent_maintenance == 1)
          unless on (job, peer) label_replace(kar_node_maintenance, "peer", "$1", "node", "(.*)")
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.peer }} is unreachable from {{ $value }} of the nodes"
          description: Changes for this node wait until it returns. Check the host and its management network.
      - alert: KarNodeOutOfSync
        expr: kar_gossip_peers_out_of_sync > 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is out of sync with some reachable nodes"
          description: karctl status lists the nodes. Check their disks and TCP port 8747.
      - alert: KarNodeUnhealthy
        expr: max by (job, peer, code) (kar_node_fault{severity="error"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Node {{ $labels.peer }} is unhealthy: {{ $labels.code }}"
          description: karctl status has the cause and the fix.
      - alert: KarNodeImpaired
        expr: max by (job, peer, code) (kar_node_fault{severity="warning"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Node {{ $labels.peer }} has a warning: {{ $labels.code }}"
          description: karctl status has the cause and the fix.
      - alert: KarNodeCloned
        expr: kar_gossip_members_cloned > 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} sees one node's key on two hosts"
          description: karctl status names the node. Stop the copy.
      - alert: KarNodeRemoved
        expr: kar_agent_removed == 1 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} was removed from its cluster and still runs"
          description: The node no longer receives changes. Run karctl leave on it.
      - alert: KarAlertHookFailing
        expr: kar_alert_hook_failing == 1 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The alert hook of {{ $labels.instance }} fails"
          description: karctl doctor on the node shows the reason, and karctl alert test tries the hook again.
      - alert: KarLinkDown
        expr: kar_link_down unless on (job, instance) kar_agent_maintenance == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.name }} on {{ $labels.instance }} has no link"
          description: Check the cable and the switch port. karctl status lists the affected objects.
      - alert: KarNicMissesPackets
        expr: rate(kar_nic_receive_missed_total[5m]) > 1 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} on {{ $labels.instance }} drops packets because its receive ring is full"
          description: karctl doctor has advice on its rings, channels and interrupts.
      - alert: KarObjectDown
        expr: kar_object_not_active{state=~"failed|blocked|rolled-back|no-connectivity"} unless on (job, instance) kar_agent_maintenance == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.name }} on {{ $labels.instance }} is {{ $labels.state }}"
          description: karctl status shows the cause and the fix.
      - alert: KarObjectImpaired
        expr: kar_object_not_active{state=~"degraded|contested|conflicted|held|pending|applying"} unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.name }} on {{ $labels.instance }} is {{ $labels.state }}"
          description: karctl status shows the cause and the fix.
      - alert: KarObjectWaiting
        expr: kar_object_not_active{state="waiting",kind!="port"} unless on (job, instance) kar_agent_maintenance == 1 # a port may wait for its VM
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.name }} on {{ $labels.instance }} is waiting"
          description: karctl status shows what the object is waiting for.
      - alert: KarConflictOpen
        expr: kar_conflicts > 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has unresolved conflicts"
          description: karctl conflicts lists the concurrent edits and how to resolve them.
      - alert: KarChangePending
        expr: kar_ledger_pending_objects > 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A change on {{ $labels.instance }} is waiting for the quorum"
          description: karctl conflicts shows the change, and karctl status the unreachable nodes.
      - alert: KarLedgerUnavailable
        expr: kar_ledger_available == 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has no quorum"
          description: Changes that need a new name or VNI stay pending. karctl status shows the unreachable nodes.
      - alert: KarRollbackOverdue
        expr: kar_overdue_rollbacks > 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} still runs a change that was not confirmed in time"
          description: karctl status on the node shows why the change is not rolled back, and how to confirm it or roll it back.
      - alert: KarUnprotected
        expr: kar_unprotected == 1 unless on (job, instance) kar_agent_maintenance == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "Tenants are not isolated on {{ $labels.instance }}"
          description: nftables is missing or unusable. karctl doctor on the node shows the cause and the fix.
      - alert: KarExitFailedOver
        expr: increase(kar_exit_takeovers_total[15m]) > 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has taken over the exit of router {{ $labels.name }}"
          description: Translated connections have ended. karctl status shows what happened to the previous exit node.
      - alert: KarBalancerDown
        expr: max by (job, name, listener) (kar_balancer_targets{state="up"}) == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "No target is up for load balancer {{ $labels.listener }} of router {{ $labels.name }}"
          description: karctl router show lists each target with the reason.
      - alert: KarDriftStanding
        expr: kar_drift_standing > 0 and kar_reconcile_paused == 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has unresolved drift"
          description: karctl drift lists the differences that could not be repaired.
      - alert: KarDriftRepeats
        expr: increase(kar_drift_repairs_total[15m]) > 10 unless on (job, instance) kar_agent_maintenance == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Another program keeps changing the network of {{ $labels.instance }}"
          description: karctl drift lists the repairs, and karctl doctor other network managers.
      - alert: KarStoreFailing
        expr: increase(kar_store_commit_failures_total[10m]) > 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 0m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write to its database"
          description: The node accepts no changes. Run karctl doctor on it and check the disk.
      - alert: KarStoreFilling
        expr: kar_store_size_bytes / kar_store_limit_bytes > 0.8 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The database of {{ $labels.instance }} is over 80 % full"
          description: A node with a full database accepts no changes. karctl doctor shows the fix.
      - alert: KarInterfaceErrors
        expr: rate(kar_interface_receive_errors_total[5m]) + rate(kar_interface_transmit_errors_total[5m]) > 1 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.name }} on {{ $labels.instance }} has more than one error a second"
          description: Check the cable, the transceiver and the MTU at the other end.
      - alert: KarConntrackTableFull
        expr: kar_conntrack_entries >= 0.8 * (kar_conntrack_entries_limit > 0) unless on (job, instance) kar_agent_maintenance == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The conntrack table of {{ $labels.instance }} is almost full"
          description: New connections of all guests are dropped when it is full. Raise net.netfilter.nf_conntrack_max, or find the guest that opens them.
      - alert: KarForwardHidesService
        expr: kar_forward_hidden_services > 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A forward takes the port of a service on {{ $labels.instance }}"
          description: Run karctl doctor on that node, then move the forward or the service.
      - alert: KarGuestLimitReached
        expr: rate(kar_limit_drops_total[5m]) > 0 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.name }} on {{ $labels.instance }} is at its limit ({{ $labels.limit }})"
          description: Its packets are dropped to protect the host's tables. Run karctl status, then reduce the guest's load or raise the limit.
      - alert: KarCpuSaturated
        expr: kar_host_interrupt_percent >= 80 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A CPU of {{ $labels.instance }} is busy forwarding packets"
          description: Look for a loop or a broadcast storm, or spread the NIC's queues over more CPUs.
      - alert: KarCablingDiffers
        expr: kar_cabling_differs == 1 unless on (job, instance) kar_agent_maintenance == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is cabled differently from other nodes on its switches"
          description: karctl topology names the cables.
      - alert: KarDuplicateGuestAddress
        expr: max by (job, name) (kar_learning_duplicates) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Two guests of overlay {{ $labels.name }} use the same address"
          description: karctl status names the address and both nodes.
      - alert: KarSubnetFilling
        expr: max by (job, name) (sum without (state) (kar_guest_addresses{state="used"}) / sum without (state) (kar_guest_addresses)) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Over 90 % of the guest addresses of overlay {{ $labels.name }} are in use"
          description: New ports are rejected once none is left. Enlarge the subnet, or delete unused ports.
      - alert: KarProjectQuotaFilling
        expr: max by (job, project, resource) (kar_project_usage / (kar_project_quota >= 10)) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Project {{ $labels.project }} uses over 90 % of its quota of {{ $labels.resource }}"
          description: Its changes are rejected at the quota. See karctl project show, or raise the quota.
      - alert: KarMacTableFilling
        expr: kar_switch_macs / kar_switch_macs_limit > 0.9 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The MAC table of {{ $labels.name }} on {{ $labels.instance }} is over 90 % full"
          description: Frames to further addresses are flooded. See karctl switch macs, or raise mac_table_max.
      - alert: KarCertificateExpiring
        expr: kar_https_certificate_expiry_timestamp_seconds - time() < 10 * 86400 unless on (job, instance) kar_agent_maintenance == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The HTTPS certificate ({{ $labels.certificate }}) of {{ $labels.instance }} expires within 10 days"
          description: Clients will refuse the node. Run karctl doctor on it.
