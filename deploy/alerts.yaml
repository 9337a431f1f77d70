# Prometheus alerts: list this file under rule_files. docs/operations/monitoring.md says what to do about each alert.
# The targets of one job are assumed to be the nodes of one cluster, or its gateways.
groups:
  - name: usher
    rules:
      - alert: UsherNodeMissing
        expr: count by (job) (usher_group_term{group="0"}) < on (job) max by (job) (usher_group_voters_wanted) or absent(usher_group_term{group="0"})
        for: 5m
        annotations:
          summary: Fewer nodes are reachable than a group has voters.
      - alert: UsherNodeNotReady
        expr: usher_ready == 0
        for: 10m
        annotations:
          summary: '{{ $labels.instance }} is not becoming ready. Its /readyz says why.'
      - alert: UsherNoLeader
        expr: sum by (job, group) (usher_group_leader) < 1
        for: 10s
        annotations:
          summary: Group {{ $labels.group }} has no leader. Nothing can be sold for its events.
      - alert: UsherReplicaWrong
        expr: increase(usher_checksum_comparisons_total{result=~"diverged|split"}[1h]) > 0 or (usher_group_halted > 0 unless ignoring (command, type) usher_group_panic_entry)
        annotations:
          summary: A replica of group {{ $labels.group }} has diverged, or could not apply a log entry.
      - alert: UsherGroupPanicked
        expr: max by (job, group, command, type) (usher_group_panic_entry)
        annotations:
          summary: 'Group {{ $labels.group }} panicked at entry {{ $value | printf "%.0f" }}, command {{ $labels.command }} ({{ $labels.type }}). Its events are not sold.'
      # A leader compares replicas only after the group has changed, since they cannot diverge without a new entry. A
      # standalone node has no replicas to compare.
      - alert: UsherReplicasNotCompared
        expr: >-
          sum by (job, group) (increase(usher_checksum_comparisons_total{result="equal"}[1h])) == 0
          and sum by (job, group) (increase(usher_log_entries_total[1h])) > 0
          and max by (job, group) (usher_group_voters) > 1
        for: 15m
        annotations:
          summary: Group {{ $labels.group }} is taking writes, but its replicas have not been compared for an hour.
      - alert: UsherReplicaBehind
        expr: usher_group_apply_lag_entries > 1000
        for: 1m
        annotations:
          summary: '{{ $labels.instance }} is lagging in group {{ $labels.group }}, so its seat maps are stale.'
      # A rolling restart changes a group's leader up to four times.
      - alert: UsherLeadersDoNotLast
        expr: increase(usher_leader_changes_total[10m]) > 5
        annotations:
          summary: 'Leadership of group {{ $labels.group }} is flapping. Check for a slow disk, an overloaded machine or a bad network.'
      - alert: UsherVoterMissing
        expr: usher_group_voters < usher_group_voters_wanted
        for: 15m
        annotations:
          summary: Group {{ $labels.group }} has {{ $value }} voters, too few to tolerate a failure.
      - alert: UsherSnapshotsSent
        expr: increase(usher_snapshot_installs_total[10m]) > 3
        annotations:
          summary: '{{ $labels.instance }} repeatedly falls behind in group {{ $labels.group }}.'
      - alert: UsherDiskSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(usher_log_store_seconds_bucket[5m]))) > 0.1
        for: 5m
        annotations:
          summary: 'Log writes on {{ $labels.instance }} take {{ $value | humanizeDuration }}. The node halts at 10 s.'
      - alert: UsherDiskFull
        expr: usher_data_short > 0
        annotations:
          summary: The disk of {{ $labels.instance }} is full or nearly full.
      # Every node reports the backup's lag and conflict, whichever of them ships. Nodes without --backup-to have neither.
      - alert: UsherBackupBehind
        expr: max by (job) (usher_backup_lag_seconds) > 10 unless max by (job) (usher_backup_conflict) > 0
        for: 1m
        annotations:
          summary: The continuous backup is {{ $value | humanizeDuration }} behind. usher doctor says why.
      - alert: UsherBackupConflict
        expr: max by (job) (usher_backup_conflict) > 0
        annotations:
          summary: Nothing is backed up, because the location has the backup of another cluster.
      - alert: UsherBackupGap
        expr: sum by (job) (increase(usher_backup_gaps_total[1h])) > 0
        annotations:
          summary: The continuous backup has a gap. usher doctor says which moments cannot be restored.
      - alert: UsherWritesFail
        expr: rate(usher_log_entry_failures_total[5m]) > 0 or rate(usher_outcomes_unknown_total[5m]) > 0
        for: 10m
        annotations:
          summary: Writes on {{ $labels.instance }} are failing or have an unknown outcome.
      # A short-lived certificate is overdue only in the last fifth of its life.
      - alert: UsherHTTPSCertificateEnds
        expr: >-
          usher_https_certificate_end_seconds - time() < 14 * 86400
          unless usher_https_certificate_end_seconds - time() > (usher_https_certificate_end_seconds - usher_https_certificate_start_seconds) / 5
        annotations:
          summary: 'The HTTPS certificate of {{ $labels.instance }} is missing, or expires in {{ $value | humanizeDuration }}.'
      - alert: UsherCertificateEnds
        expr: usher_peer_certificate_end_seconds - time() < 14 * 86400
        annotations:
          summary: 'The peer certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.'
      - alert: UsherRequestsFail
        expr: >-
          sum by (job) (rate(usher_http_request_duration_seconds_count{code="5xx"}[5m]))
          > 0.01 * sum by (job) (rate(usher_http_request_duration_seconds_count[5m]))
        for: 5m
        annotations:
          summary: More than 1 % of requests fail with a server error.
      - alert: UsherCheckoutAlarm
        expr: increase(usher_checkout_alarms_total[1h]) > 0
        annotations:
          summary: Payments and bookings may be inconsistent. The log of {{ $labels.instance }} names the hold.
      - alert: UsherCheckoutOld
        expr: usher_checkout_oldest_seconds > 900
        annotations:
          summary: A checkout has waited for its payment provider for {{ $value | humanizeDuration }}.
      - alert: UsherRefundsFailed
        expr: usher_refunds_failed > 0
        annotations:
          summary: '{{ $value }} refunds have failed. usher payments open lists them.'
      - alert: UsherDisputes
        expr: sum by (job) (increase(usher_disputes_total{status!="won"}[1h])) > 0
        annotations:
          summary: 'A chargeback has opened or was lost. usher bookings disputes lists them.'
      - alert: UsherPaymentsFail
        expr: >-
          sum by (job) (rate(usher_payment_calls_total{outcome="failed"}[5m]))
          > 0.1 * sum by (job) (rate(usher_payment_calls_total[5m]))
        for: 1m
        annotations:
          summary: A payment provider is not responding.
      - alert: UsherPaymentsSlow
        expr: histogram_quantile(0.95, sum by (job, le) (rate(usher_payment_call_seconds_bucket{call="authorize"}[5m]))) > 5
        for: 1m
        annotations:
          summary: A payment provider takes {{ $value | humanizeDuration }} to authorize payments.
      - alert: UsherShopNotTold
        expr: sum by (job, hook) (usher_hook_lag) > 0
        for: 15m
        annotations:
          summary: The receiver {{ $labels.hook }} is {{ $value }} booking changes behind.
      - alert: UsherHookGone
        expr: increase(usher_hook_deliveries_total{result="gone",hook!="venues"}[1h]) > 0
        annotations:
          summary: The receiver of the webhook {{ $labels.hook }} responded with 410 Gone.
      # Some buyers always mistype their address, and a rejected mail stays dead-lettered for a week.
      - alert: UsherMessagesSetAside
        expr: sum by (job, hook) (usher_hook_set_aside{hook!="mail"}) > 0 or sum by (job, hook) (usher_hook_set_aside{hook="mail"}) > 20
        annotations:
          summary: The receiver {{ $labels.hook }} has {{ $value }} dead-lettered messages that need an operator.
  # UsherNodeNotReady, UsherRequestsFail and UsherHTTPSCertificateEnds cover gateways too. A single gateway that is gone
  # needs no alert.
  - name: usher-gateways
    rules:
      - alert: UsherGatewayCutOff
        expr: usher_gateway_upstream_connected == 0
        for: 1m
        annotations:
          summary: '{{ $labels.instance }} reaches no upstream. Its maps are stale, and its clients cannot buy.'
      # A rolling restart moves a gateway at most once for each of up to nine nodes.
      - alert: UsherGatewayFlapping
        expr: increase(usher_gateway_upstream_connects_total[10m]) > 10
        annotations:
          summary: '{{ $labels.instance }} keeps losing its upstream.'
      - alert: UsherGatewayCallsFail
        expr: >-
          sum by (job, instance) (rate(usher_gateway_calls_total{result!="answered"}[2m]))
          > 0.01 * sum by (job, instance) (rate(usher_gateway_calls_total[2m]))
        for: 3m
        annotations:
          summary: More than 1 % of the calls through {{ $labels.instance }} get no response from a node.
      - alert: UsherGatewaysFull
        expr: >-
          sum by (job) (usher_budget_used{budget="websockets"} and on (job, instance) usher_gateway_upstream_connected)
          / sum by (job) (usher_budget_size{budget="websockets"} and on (job, instance) usher_gateway_upstream_connected) > 0.75
        for: 1m
        annotations:
          summary: The gateways use {{ $value | humanizePercentage }} of their websockets. Add gateways.
