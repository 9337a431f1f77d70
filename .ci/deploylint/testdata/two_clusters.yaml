# For promtool test rules, beside the alerts of the release usher in the namespace shop. Its nodes are gone, and its gateway is
# cut off. The release usher-two has nodes, and a full disk.
rule_files: [rules.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'usher_gateway_upstream_connected{job="shop/usher-gateway",instance="g"}', values: 0x10}
      - {series: 'usher_group_term{job="shop/usher-two",instance="usher-two-0",group="0"}', values: 1x10}
      - {series: 'usher_data_short{job="shop/usher-two",instance="usher-two-0"}', values: 1x10}
    promql_expr_test:
      - expr: count by (alertname, namespace, service, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="UsherNodeMissing",namespace="shop",service="usher",severity="page"}', value: 1}
          - {labels: '{alertname="UsherGatewayCutOff",namespace="shop",service="usher",severity="page"}', value: 1}
