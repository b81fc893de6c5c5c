# For promtool test rules: every alert fires for a sick node, and none for one just within its limits.
rule_files: [../../packaging/monitoring/alerts.yaml]
tests:
  - name: sick
    interval: 1m
    input_series:
      - {series: 'up{job="kar"}', values: 0+0x30}
      - {series: 'kar_gossip_peer_reached{peer="n3"}', values: 0+0x30}
      - {series: 'kar_object_not_active{state="failed"}', values: 1+0x30}
      - {series: 'kar_object_not_active{state="degraded"}', values: 1+0x30}
      - {series: 'kar_gossip_peers_out_of_sync', values: 1+0x30}
      - {series: 'kar_gossip_members_cloned', values: 1+0x30}
      - {series: 'kar_node_fault{peer="n2",code="store",severity="error"}', values: 1+0x30}
      - {series: 'kar_node_fault{peer="n2",code="loss",severity="warning"}', values: 1+0x30}
      - {series: 'kar_agent_removed', values: 1+0x30}
      - {series: 'kar_conflicts', values: 1+0x30}
      - {series: 'kar_alert_hook_failing', values: 1+0x30}
      - {series: 'kar_ledger_pending_objects', values: 1+0x30}
      - {series: 'kar_nic_receive_missed_total', values: 0+120x30}
      - {series: 'kar_link_down{name="eth1"}', values: 1+0x30}
      - {series: 'kar_object_not_active{state="waiting",kind="switch"}', values: 1+0x30}
      - {series: 'kar_ledger_available', values: 0+0x30}
      - {series: 'kar_overdue_rollbacks', values: 1+0x30}
      - {series: 'kar_unprotected', values: 1+0x30}
      - {series: 'kar_cabling_differs', values: 1+0x30}
      - {series: 'kar_exit_takeovers_total', values: 0+0x15 1+0x15}
      - {series: 'kar_balancer_targets{state="up"}', values: 0+0x30}
      - {series: 'kar_drift_standing', values: 1+0x30}
      - {series: 'kar_reconcile_paused', values: 0+0x30}
      - {series: 'kar_drift_repairs_total', values: 0+1x30}
      - {series: 'kar_store_commit_failures_total', values: 0+1x30}
      - {series: 'kar_store_size_bytes', values: 81+0x30}
      - {series: 'kar_store_limit_bytes', values: 100+0x30}
      - {series: 'kar_interface_receive_errors_total', values: 0+40x30}
      - {series: 'kar_interface_transmit_errors_total', values: 0+40x30}
      - {series: 'kar_host_interrupt_percent', values: 80+0x30}
      - {series: 'kar_forward_hidden_services', values: 1+0x30}
      - {series: 'kar_limit_drops_total', values: 0+1x30}
      - {series: 'kar_conntrack_entries', values: 80+0x30}
      - {series: 'kar_conntrack_entries_limit', values: 100+0x30}
      - {series: 'kar_learning_duplicates', values: 1+0x30}
      - {series: 'kar_project_usage', values: 91+0x30}
      - {series: 'kar_project_quota', values: 100+0x30}
      - {series: 'kar_guest_addresses{state="used"}', values: 91+0x30}
      - {series: 'kar_guest_addresses{state="free"}', values: 9+0x30}
      - {series: 'kar_https_certificate_expiry_timestamp_seconds{certificate="cluster"}', values: 864000+0x30}
      - {series: 'kar_switch_macs', values: 91+0x30}
      - {series: 'kar_switch_macs_limit', values: 100+0x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="KarAgentDown"}', value: 1}
          - {labels: '{alertname="KarNodeUnreachable"}', value: 1}
          - {labels: '{alertname="KarNodeOutOfSync"}', value: 1}
          - {labels: '{alertname="KarNodeUnhealthy"}', value: 1}
          - {labels: '{alertname="KarNodeImpaired"}', value: 1}
          - {labels: '{alertname="KarNodeCloned"}', value: 1}
          - {labels: '{alertname="KarNodeRemoved"}', value: 1}
          - {labels: '{alertname="KarAlertHookFailing"}', value: 1}
          - {labels: '{alertname="KarNicMissesPackets"}', value: 1}
          - {labels: '{alertname="KarLinkDown"}', value: 1}
          - {labels: '{alertname="KarObjectWaiting"}', value: 1}
          - {labels: '{alertname="KarConflictOpen"}', value: 1}
          - {labels: '{alertname="KarChangePending"}', value: 1}
          - {labels: '{alertname="KarObjectDown"}', value: 1}
          - {labels: '{alertname="KarObjectImpaired"}', value: 1}
          - {labels: '{alertname="KarLedgerUnavailable"}', value: 1}
          - {labels: '{alertname="KarRollbackOverdue"}', value: 1}
          - {labels: '{alertname="KarUnprotected"}', value: 1}
          - {labels: '{alertname="KarCablingDiffers"}', value: 1}
          - {labels: '{alertname="KarExitFailedOver"}', value: 1}
          - {labels: '{alertname="KarBalancerDown"}', value: 1}
          - {labels: '{alertname="KarDriftStanding"}', value: 1}
          - {labels: '{alertname="KarDriftRepeats"}', value: 1}
          - {labels: '{alertname="KarStoreFailing"}', value: 1}
          - {labels: '{alertname="KarStoreFilling"}', value: 1}
          - {labels: '{alertname="KarInterfaceErrors"}', value: 1}
          - {labels: '{alertname="KarDuplicateGuestAddress"}', value: 1}
          - {labels: '{alertname="KarSubnetFilling"}', value: 1}
          - {labels: '{alertname="KarProjectQuotaFilling"}', value: 1}
          - {labels: '{alertname="KarMacTableFilling"}', value: 1}
          - {labels: '{alertname="KarCpuSaturated"}', value: 1}
          - {labels: '{alertname="KarForwardHidesService"}', value: 1}
          - {labels: '{alertname="KarConntrackTableFull"}', value: 1}
          - {labels: '{alertname="KarGuestLimitReached"}', value: 1}
          - {labels: '{alertname="KarCertificateExpiring"}', value: 1}
  - name: in maintenance
    interval: 1m
    input_series:
      - {series: 'kar_agent_maintenance{instance="a"}', values: 1+0x30}
      - {series: 'kar_link_down{instance="a"}', values: 1+0x30}
      - {series: 'kar_gossip_peer_reached{instance="a",peer="n2"}', values: 0+0x30}
      - {series: 'kar_agent_maintenance{instance="b"}', values: 0+0x30}
      - {series: 'kar_link_down{instance="b"}', values: 1+0x30}
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS)
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="KarLinkDown",instance="b"}', value: 1}
  - name: within its limits
    interval: 1m
    input_series:
      - {series: 'up{job="kar"}', values: 1+0x30}
      - {series: 'kar_gossip_peer_reached{peer="n3"}', values: 1+0x30}
      - {series: 'kar_object_not_active{state="waiting",kind="port"}', values: 1+0x30}
      - {series: 'kar_gossip_peers_out_of_sync', values: 0+0x30}
      - {series: 'kar_gossip_members_cloned', values: 0+0x30}
      - {series: 'kar_agent_removed', values: 0+0x30}
      - {series: 'kar_nic_receive_missed_total', values: 0+50x30}
      - {series: 'kar_conflicts', values: 0+0x30}
      - {series: 'kar_ledger_pending_objects', values: 0+0x30}
      - {series: 'kar_ledger_available', values: 1+0x30}
      - {series: 'kar_balancer_targets{instance="a",state="up"}', values: 0+0x30}
      - {series: 'kar_balancer_targets{instance="b",state="up"}', values: 1+0x30}
      - {series: 'kar_overdue_rollbacks', values: 0+0x30}
      - {series: 'kar_unprotected', values: 0+0x30}
      - {series: 'kar_cabling_differs', values: 0+0x30}
      - {series: 'kar_drift_standing', values: 1+0x30}
      - {series: 'kar_reconcile_paused', values: 1+0x30}
      - {series: 'kar_drift_repairs_total', values: 50+0x30}
      - {series: 'kar_store_commit_failures_total', values: 3+0x30}
      - {series: 'kar_store_size_bytes', values: 79+0x30}
      - {series: 'kar_store_limit_bytes', values: 100+0x30}
      - {series: 'kar_interface_receive_errors_total', values: 0+40x30}
      - {series: 'kar_interface_transmit_errors_total', values: 0+0x30}
      - {series: 'kar_host_interrupt_percent', values: 79+0x30}
      - {series: 'kar_forward_hidden_services', values: 0+0x30}
      - {series: 'kar_limit_drops_total', values: 9+0x30}
      - {series: 'kar_conntrack_entries', values: 79+0x30}
      - {series: 'kar_conntrack_entries_limit', values: 100+0x30}
      - {series: 'kar_learning_duplicates', values: 0+0x30}
      - {series: 'kar_project_usage{resource="ports"}', values: 90+0x30}
      - {series: 'kar_project_quota{resource="ports"}', values: 100+0x30}
      - {series: 'kar_project_usage{resource="routers"}', values: 1+0x30}
      - {series: 'kar_project_quota{resource="routers"}', values: 1+0x30}
      - {series: 'kar_guest_addresses{state="used"}', values: 90+0x30}
      - {series: 'kar_guest_addresses{state="reserved"}', values: 2+0x30}
      - {series: 'kar_guest_addresses{state="free"}', values: 8+0x30}
      - {series: 'kar_https_certificate_expiry_timestamp_seconds{certificate="cluster"}', values: 866000+0x30}
      - {series: 'kar_switch_macs', values: 89+0x30}
      - {series: 'kar_switch_macs_limit', values: 100+0x30}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 25m
        exp_samples: []
