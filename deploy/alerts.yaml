# Alerts for Prometheus: name this file under rule_files. What to do about each is in
# docs/operations/monitoring.md. A job's targets are taken for the nodes of one cluster.
groups:
  - name: usher
    rules:
      - alert: UsherNodeMissing
        expr: count by (job) (usher_group_term{group="0"}) < on (job) max by (job) (usher_group_voters_wanted) or absent(usher_group_term{group="0"})
        for: 5m
        annotations:
          summary: Fewer nodes answer than vote in a group.
      - alert: UsherNodeNotReady
        expr: usher_ready == 0
        for: 10m
        annotations:
          summary: "{{ $labels.instance }} does not get ready. Its /readyz says why."
      - alert: UsherNoLeader
        expr: sum by (job, group) (usher_group_leader) < 1
        for: 10s
        annotations:
          summary: Group {{ $labels.group }} has no leader. Nothing of its events can be sold.
      - alert: UsherReplicaWrong
        expr: increase(usher_checksum_comparisons_total{result=~"diverged|split"}[1h]) > 0 or usher_group_halted > 0
        annotations:
          summary: A replica of group {{ $labels.group }} had a wrong state, or an entry that it could not apply.
      # Leaders compare, and only a group that has changed: without an entry there is nothing to miss. A node
      # alone has nobody to compare with.
      - alert: UsherReplicasNotCompared
        expr: >-
          sum by (job, group) (increase(usher_checksum_comparisons_total{result="equal"}[1h])) == 0
          and sum by (job, group) (increase(usher_log_entries_total[1h])) > 0
          and max by (job, group) (usher_group_voters) > 1
        for: 15m
        annotations:
          summary: Group {{ $labels.group }} changes, and nobody has compared its replicas for an hour.
      - alert: UsherReplicaBehind
        expr: usher_group_apply_lag_entries > 1000
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} does not keep up with group {{ $labels.group }}: its maps are old."
      # Restarting all nodes in turn changes a group's leader up to four times.
      - alert: UsherLeadersDoNotLast
        expr: increase(usher_leader_changes_total[10m]) > 5
        annotations:
          summary: "Group {{ $labels.group }} changes its leader again and again: a slow disk, a busy machine, a bad network."
      - alert: UsherVoterMissing
        expr: usher_group_voters < usher_group_voters_wanted
        for: 15m
        annotations:
          summary: Group {{ $labels.group }} has {{ $value }} voters, which is too few to lose one.
      - alert: UsherSnapshotsSent
        expr: increase(usher_snapshot_installs_total[10m]) > 3
        annotations:
          summary: "{{ $labels.instance }} falls behind in group {{ $labels.group }} again and again."
      - alert: UsherDiskSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(usher_log_store_seconds_bucket[5m]))) > 0.1
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} takes {{ $value | humanizeDuration }} to write to its log. At 10 s it stops."
      - alert: UsherDiskFull
        expr: usher_data_short > 0
        annotations:
          summary: The disk of {{ $labels.instance }} is full, or nearly.
      - alert: UsherWritesFail
        expr: rate(usher_log_entry_failures_total[5m]) > 0 or rate(usher_outcomes_unknown_total[5m]) > 0
        for: 10m
        annotations:
          summary: Writes of {{ $labels.instance }} fail, or nobody can tell whether they did.
      - alert: UsherHTTPSCertificateEnds
        expr: usher_https_certificate_end_seconds - time() < 14 * 86400
        annotations:
          summary: "The HTTPS certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}, or there is none."
      - alert: UsherCertificateEnds
        expr: usher_peer_certificate_end_seconds - time() < 14 * 86400
        annotations:
          summary: "The certificate of {{ $labels.instance }} for other nodes ends in {{ $value | humanizeDuration }}."
      - alert: UsherRequestsFail
        expr: >-
          sum by (job) (rate(usher_http_request_duration_seconds_count{code="5xx"}[5m]))
          > 0.01 * sum by (job) (rate(usher_http_request_duration_seconds_count[5m]))
        for: 5m
        annotations:
          summary: More than 1 % of requests are answered with an error of the server's.
      - alert: UsherCheckoutAlarm
        expr: increase(usher_checkout_alarms_total[1h]) > 0
        annotations:
          summary: Money and seats may not agree. The log of {{ $labels.instance }} says of which hold.
      - alert: UsherCheckoutOld
        expr: usher_checkout_oldest_seconds > 900
        annotations:
          summary: A checkout has waited for its payment provider for {{ $value | humanizeDuration }}.
      - alert: UsherRefundsFailed
        expr: usher_refunds_failed > 0
        annotations:
          summary: Buyers have not got their money back. usher payments open lists {{ $value }} refunds that failed.
      - alert: UsherPaymentsFail
        expr: >-
          sum by (job) (rate(usher_payment_calls_total{outcome="failed"}[5m]))
          > 0.1 * sum by (job) (rate(usher_payment_calls_total[5m]))
        for: 1m
        annotations:
          summary: A payment provider does not answer.
      - alert: UsherPaymentsSlow
        expr: histogram_quantile(0.95, sum by (job, le) (rate(usher_payment_call_seconds_bucket{call="authorize"}[5m]))) > 5
        for: 1m
        annotations:
          summary: A payment provider takes {{ $value | humanizeDuration }} to reserve money.
      - alert: UsherShopNotTold
        expr: sum by (job, hook) (usher_hook_lag) > 0
        for: 15m
        annotations:
          summary: The webhook {{ $labels.hook }} lacks {{ $value }} changes of bookings.
      - alert: UsherHookGone
        expr: increase(usher_hook_deliveries_total{result="gone"}[1h]) > 0
        annotations:
          summary: The receiver of the webhook {{ $labels.hook }} says that it is gone.
      - alert: UsherMessagesSetAside
        expr: sum by (job, hook) (usher_hook_set_aside) > 0
        annotations:
          summary: The receiver of the webhook {{ $labels.hook }} refuses {{ $value }} messages, which wait for people.
