# Tests of deploy/alerts.yaml, for promtool test rules. ALERTS has all that fire or are about to.
rule_files: [../deploy/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a cluster that sells in group 1, with nothing new in group 2, has no alert
    interval: 1m
    input_series:
      - series: usher_group_term{job="usher", instance="n1", group="0"}
        values: 1x200
      - series: usher_group_term{job="usher", instance="n2", group="0"}
        values: 1x200
      - series: usher_group_term{job="usher", instance="n3", group="0"}
        values: 1x200
      - series: usher_ready{job="usher", instance="n1"}
        values: 1x200
      - series: usher_group_leader{job="usher", instance="n1", group="1"}
        values: 1x200
      - series: usher_group_leader{job="usher", instance="n2", group="1"}
        values: 0x200
      - series: usher_group_leader{job="usher", instance="n2", group="2"}
        values: 1x200
      - series: usher_group_voters{job="usher", instance="n1", group="1"}
        values: 3x200
      - series: usher_group_voters{job="usher", instance="n2", group="2"}
        values: 3x200
      - series: usher_group_voters_wanted{job="usher", instance="n1", group="1"}
        values: 3x200
      - series: usher_log_entries_total{job="usher", instance="n1", group="1"}
        values: 0+600x200
      - series: usher_log_entries_total{job="usher", instance="n2", group="1"}
        values: 0x200
      - series: usher_log_entries_total{job="usher", instance="n2", group="2"}
        values: 17x200
      - series: usher_checksum_comparisons_total{job="usher", instance="n1", group="1", result="equal"}
        values: 0+1x200
      - series: usher_checksum_comparisons_total{job="usher", instance="n2", group="1", result="equal"}
        values: 0x200
      - series: usher_checksum_comparisons_total{job="usher", instance="n2", group="2", result="equal"}
        values: 4x200
    promql_expr_test:
      - expr: ALERTS
        eval_time: 3h
        exp_samples: []

  - name: a node alone has no alert, though nobody compares and it has one voter
    interval: 1m
    input_series:
      - series: usher_group_term{job="usher", instance="n1", group="0"}
        values: 1x200
      - series: usher_ready{job="usher", instance="n1"}
        values: 1x200
      - series: usher_group_leader{job="usher", instance="n1", group="1"}
        values: 1x200
      - series: usher_group_voters{job="usher", instance="n1", group="1"}
        values: 1x200
      - series: usher_group_voters_wanted{job="usher", instance="n1", group="1"}
        values: 1x200
      - series: usher_log_entries_total{job="usher", instance="n1", group="1"}
        values: 0+600x200
      - series: usher_checksum_comparisons_total{job="usher", instance="n1", group="1", result="equal"}
        values: 0x200
    promql_expr_test:
      - expr: ALERTS
        eval_time: 3h
        exp_samples: []

  - name: the leader of a group that sells has stopped comparing
    interval: 1m
    input_series:
      - series: usher_group_voters{job="usher", instance="n1", group="1"}
        values: 3x200
      - series: usher_log_entries_total{job="usher", instance="n1", group="1"}
        values: 0+600x200
      - series: usher_checksum_comparisons_total{job="usher", instance="n1", group="1", result="equal"}
        values: 0+1x60 60x140
      - series: usher_checksum_comparisons_total{job="usher", instance="n2", group="1", result="equal"}
        values: 0x200
    alert_rule_test:
      - alertname: UsherReplicasNotCompared
        eval_time: 100m
        exp_alerts: []
      - alertname: UsherReplicasNotCompared
        eval_time: 3h
        exp_alerts:
          - exp_labels: {job: usher, group: "1"}
            exp_annotations:
              summary: Group 1 is taking writes, but its replicas have not been compared for an hour.

  - name: one entry in a quiet group is compared within a minute or two, which is no alert
    interval: 1m
    input_series:
      - series: usher_group_voters{job="usher", instance="n1", group="1"}
        values: 3x200
      - series: usher_log_entries_total{job="usher", instance="n1", group="1"}
        values: 0x90 1x2 2x100
      - series: usher_checksum_comparisons_total{job="usher", instance="n1", group="1", result="equal"}
        values: 0x92 1x102
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertname="UsherReplicasNotCompared", alertstate="firing"}[3h])
        eval_time: 3h
        exp_samples: []

  - name: a node, a voter and the leader are missing
    interval: 1m
    input_series:
      - series: usher_group_term{job="usher", instance="n1", group="0"}
        values: 1x60
      - series: usher_group_term{job="usher", instance="n2", group="0"}
        values: 1x60
      - series: usher_group_voters_wanted{job="usher", instance="n1", group="1"}
        values: 3x60
      - series: usher_group_voters{job="usher", instance="n1", group="1"}
        values: 2x60
      - series: usher_group_leader{job="usher", instance="n1", group="2"}
        values: 0x60
      - series: usher_group_leader{job="usher", instance="n2", group="2"}
        values: 0x60
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - labels: '{alertname="UsherNodeMissing"}'
            value: 1
          - labels: '{alertname="UsherVoterMissing"}'
            value: 1
          - labels: '{alertname="UsherNoLeader"}'
            value: 1

  - name: nothing answers
    interval: 1m
    input_series: []
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1h
        exp_samples:
          - labels: '{alertname="UsherNodeMissing"}'
            value: 1

  - name: a certificate is overdue 14 days before its end, or in the last fifth of a short life
    interval: 1m
    input_series:
      - {series: 'usher_https_certificate_start_seconds{instance="4 of 6 days gone"}', values: -345600x5}
      - {series: 'usher_https_certificate_end_seconds{instance="4 of 6 days gone"}', values: 172800x5}
      - {series: 'usher_https_certificate_start_seconds{instance="5 of 6 days gone"}', values: -432000x5}
      - {series: 'usher_https_certificate_end_seconds{instance="5 of 6 days gone"}', values: 86400x5}
      - {series: 'usher_https_certificate_start_seconds{instance="75 of 90 days gone"}', values: -6480000x5}
      - {series: 'usher_https_certificate_end_seconds{instance="75 of 90 days gone"}', values: 1296000x5}
      - {series: 'usher_https_certificate_start_seconds{instance="77 of 90 days gone"}', values: -6652800x5}
      - {series: 'usher_https_certificate_end_seconds{instance="77 of 90 days gone"}', values: 1123200x5}
      - {series: 'usher_https_certificate_start_seconds{instance="missing"}', values: 0x5}
      - {series: 'usher_https_certificate_end_seconds{instance="missing"}', values: 0x5}
      - {series: 'usher_https_certificate_end_seconds{instance="older release"}', values: 1123200x5}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="UsherHTTPSCertificateEnds"})
        eval_time: 5m
        exp_samples:
          - {labels: '{instance="5 of 6 days gone"}', value: 1}
          - {labels: '{instance="77 of 90 days gone"}', value: 1}
          - {labels: '{instance="missing"}', value: 1}
          - {labels: '{instance="older release"}', value: 1}

  - name: a gateway that fails over once has no alert
    interval: 1m
    input_series:
      - series: usher_group_term{job="usher", instance="n1", group="0"}
        values: 1x20
      - series: usher_budget_used{job="usher", instance="n1", budget="websockets"}
        values: 45000x20
      - series: usher_budget_size{job="usher", instance="n1", budget="websockets"}
        values: 50000x20
      - series: usher_gateway_upstream_connected{job="gateways", instance="g1"}
        values: 1x9 0 1x9
      - series: usher_gateway_upstream_connects_total{job="gateways", instance="g1"}
        values: 1x10 2x9
      - series: usher_gateway_calls_total{job="gateways", instance="g1", result="answered"}
        values: 0+1000x20
      - series: usher_gateway_calls_total{job="gateways", instance="g1", result="unknown"}
        values: 0x9 200x10
      - series: usher_budget_used{job="gateways", instance="g1", budget="websockets"}
        values: 30000x20
      - series: usher_budget_size{job="gateways", instance="g1", budget="websockets"}
        values: 50000x20
    promql_expr_test:
      - expr: count by (alertname, job) (max_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples: []

  - name: a group that panicked, and a replica that diverged
    interval: 1m
    input_series:
      - series: usher_group_term{job="bug", instance="n1", group="0"}
        values: 1x20
      - series: usher_group_halted{job="bug", instance="n1", group="2"}
        values: 1x20
      - series: usher_group_panic_entry{job="bug", instance="n1", group="2", command="1", type="boxoffice.CheckIn"}
        values: 12345678x20
      - series: usher_group_halted{job="diverged", instance="n1", group="2"}
        values: 1x20
    promql_expr_test:
      - expr: count by (alertname, job) (max_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="UsherGroupPanicked", job="bug"}'
            value: 1
          - labels: '{alertname="UsherReplicaWrong", job="diverged"}'
            value: 1
    alert_rule_test:
      - alertname: UsherGroupPanicked
        eval_time: 5m
        exp_alerts:
          - exp_labels: {job: bug, group: "2", command: "1", type: boxoffice.CheckIn}
            exp_annotations:
              summary: Group 2 panicked at entry 12345678, command 1 (boxoffice.CheckIn). Its events are not sold.

  - name: backups that are healthy, behind and in conflict
    interval: 1m
    input_series:
      - series: usher_group_term{job="healthy", instance="n1", group="0"}
        values: 1x20
      - series: usher_backup_lag_seconds{job="healthy", instance="n1"}
        values: 0.5x9 15 0.5x9
      - series: usher_backup_conflict{job="healthy", instance="n1"}
        values: 0x20
      - series: usher_backup_gaps_total{job="healthy", instance="n1"}
        values: 0x20
      - series: usher_backup_lag_seconds{job="outage", instance="n1"}
        values: 0.5x9 0+60x5 0.5x4
      - series: usher_backup_conflict{job="outage", instance="n1"}
        values: 0x20
      - series: usher_backup_gaps_total{job="outage", instance="n1"}
        values: 0x15 1x4
      - series: usher_backup_lag_seconds{job="restored", instance="n1"}
        values: 0+60x20
      - series: usher_backup_conflict{job="restored", instance="n1"}
        values: 1x20
    promql_expr_test:
      - expr: count by (alertname, job) (max_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="UsherBackupBehind", job="outage"}'
            value: 1
          - labels: '{alertname="UsherBackupGap", job="outage"}'
            value: 1
          - labels: '{alertname="UsherBackupConflict", job="restored"}'
            value: 1

  - name: a full gateway that keeps losing its upstream
    interval: 1m
    input_series:
      - series: usher_group_term{job="usher", instance="n1", group="0"}
        values: 1x20
      - series: usher_budget_used{job="usher", instance="n1", budget="websockets"}
        values: 45000x20
      - series: usher_budget_size{job="usher", instance="n1", budget="websockets"}
        values: 50000x20
      - series: usher_gateway_upstream_connected{job="gateways", instance="g1"}
        values: 1x15 0x4
      - series: usher_gateway_upstream_connects_total{job="gateways", instance="g1"}
        values: 0+2x20
      - series: usher_gateway_calls_total{job="gateways", instance="g1", result="answered"}
        values: 0+1000x20
      - series: usher_gateway_calls_total{job="gateways", instance="g1", result="unknown"}
        values: 0+50x20
      - series: usher_budget_used{job="gateways", instance="g1", budget="websockets"}
        values: 40000x20
      - series: usher_budget_size{job="gateways", instance="g1", budget="websockets"}
        values: 50000x20
    promql_expr_test:
      - expr: count by (alertname, job) (max_over_time(ALERTS{alertstate="firing"}[20m]))
        eval_time: 20m
        exp_samples:
          - labels: '{alertname="UsherGatewayCutOff", job="gateways"}'
            value: 1
          - labels: '{alertname="UsherGatewayFlapping", job="gateways"}'
            value: 1
          - labels: '{alertname="UsherGatewayCallsFail", job="gateways"}'
            value: 1
          - labels: '{alertname="UsherGatewaysFull", job="gateways"}'
            value: 1
