# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
tests:
  - name: every alert for one machine fires for a server in trouble, and none for one that is well
    interval: 1m
    input_series:
      - { series: 'up{job="quorate-provider",instance="well"}', values: 1x30 }
      - { series: 'up{job="quorate-provider",instance="ill"}', values: 1x10 0x19 }
      - { series: 'up{job="other",instance="well"}', values: 0x30 }
      - { series: 'quorate_ready{check="chain",instance="well"}', values: 1x27 0 0 0 }
      - { series: 'quorate_ready{check="chain",instance="ill"}', values: 0x30 }
      - { series: 'quorate_chain_warnings{code="block-time",instance="well"}', values: 0x24 1x5 }
      - { series: 'quorate_chain_warnings{code="block-time",instance="ill"}', values: 1x30 }
      - { series: 'quorate_gas_balance_coins{instance="well"}', values: 3x30 }
      - { series: 'quorate_gas_needed_coins{instance="well"}', values: 1x30 }
      - { series: 'quorate_gas_balance_coins{instance="ill"}', values: 1.9x30 }
      - { series: 'quorate_gas_needed_coins{instance="ill"}', values: 1x30 }
      - { series: 'quorate_authorization_end_timestamp_seconds{instance="well"}', values: 1300000x30 }
      - { series: 'quorate_authorization_end_timestamp_seconds{instance="well",token="unused"}', values: 0x30 }
      - { series: 'quorate_authorization_end_timestamp_seconds{instance="ill"}', values: 1200000x30 }
      - { series: 'quorate_agent_seats_total{decision="taken",instance="well"}', values: 0+1x30 }
      - { series: 'quorate_agent_seats_total{decision="declined",instance="well"}', values: 4x10 0x19 }
      - { series: 'quorate_agent_seats_total{decision="declined",instance="ill"}', values: 0x10 1x19 }
      - { series: 'quorate_domain_keys_replaced{instance="well"}', values: 1x10 0x19 }
      - { series: 'quorate_domain_keys_replaced{instance="ill"}', values: 0x10 1x19 }
      - { series: 'quorate_domain_questions{phase="proven",instance="well"}', values: 2x30 }
      - { series: 'quorate_domain_questions{phase="answered",instance="well"}', values: 0+1x30 }
      - { series: 'quorate_domain_questions{phase="proven",instance="ill"}', values: 2x30 }
      - { series: 'quorate_domain_questions{phase="answered",instance="ill"}', values: 5x30 }
      - { series: 'quorate_domain_records_expiring{dataset="payroll",instance="well"}', values: 2x10 0x19 }
      - { series: 'quorate_domain_records_expiring{dataset="payroll",instance="ill"}', values: 2x30 }
      - { series: 'quorate_domain_records_expired{dataset="payroll",instance="well"}', values: 2x10 0x19 }
      - { series: 'quorate_domain_records_expired{dataset="payroll",instance="ill"}', values: 2x30 }
      - { series: 'quorate_domain_records_ending{dataset="payroll",instance="well"}', values: 2x10 0x19 }
      - { series: 'quorate_domain_records_ending{dataset="payroll",instance="ill"}', values: 2x30 }
      - { series: 'quorate_relay_requests_total{status="404",instance="well"}', values: 0+9x30 }
      - { series: 'quorate_relay_requests_total{status="507",instance="ill"}', values: 0+1x30 }
      - { series: 'quorate_relay_quota_used_ratio{quota="disk",instance="well"}', values: 0.79x30 }
      - { series: 'quorate_relay_quota_used_ratio{quota="disk",instance="ill"}', values: 0.8x30 }
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{instance="ill"}', value: 13 }

  - name: a leader and its standby raise no alert, even when they swap
    interval: 1m
    input_series:
      - { series: 'up{job="quorate-provider",instance="a"}', values: 1x30 }
      - { series: 'quorate_leader{job="quorate-provider",instance="a",cluster="one"}', values: 1x14 0x15 }
      - { series: 'quorate_standby{job="quorate-provider",instance="a",cluster="one"}', values: 0x15 1x14 }
      - { series: 'up{job="quorate-provider",instance="b"}', values: 1x30 }
      - { series: 'quorate_leader{job="quorate-provider",instance="b",cluster="one"}', values: 0x14 1x15 }
      - { series: 'quorate_standby{job="quorate-provider",instance="b",cluster="one"}', values: 1x14 0x15 }
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (last_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples: []

  - name: machines that lose PostgreSQL have no leader, although another provider has one
    interval: 1m
    input_series:
      - { series: 'up{job="quorate-provider",instance="a"}', values: 1x30 }
      - { series: 'quorate_leader{job="quorate-provider",instance="a",cluster="one"}', values: 1x14 0x15 }
      - { series: 'quorate_standby{job="quorate-provider",instance="a",cluster="one"}', values: 0x30 }
      - { series: 'up{job="quorate-provider",instance="b"}', values: 1x30 }
      - { series: 'quorate_leader{job="quorate-provider",instance="b",cluster="one"}', values: 0x30 }
      - { series: 'quorate_standby{job="quorate-provider",instance="b",cluster="one"}', values: 1x14 0x15 }
      - { series: 'up{job="quorate-provider",instance="c"}', values: 1x30 }
      - { series: 'quorate_leader{job="quorate-provider",instance="c",cluster="two"}', values: 1x30 }
      - { series: 'quorate_standby{job="quorate-provider",instance="c",cluster="two"}', values: 0x30 }
      - { series: 'up{job="quorate-provider",instance="d"}', values: 1x30 }
      - { series: 'quorate_leader{job="quorate-provider",instance="d",cluster="two"}', values: 0x30 }
      - { series: 'quorate_standby{job="quorate-provider",instance="d",cluster="two"}', values: 1x30 }
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (last_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="QuorateNoLeader",cluster="one"}', value: 1 }

  - name: a standby that is down is missed
    interval: 1m
    input_series:
      - { series: 'up{job="quorate-provider",instance="a"}', values: 1x30 }
      - { series: 'quorate_leader{job="quorate-provider",instance="a",cluster="one"}', values: 1x30 }
      - { series: 'quorate_standby{job="quorate-provider",instance="a",cluster="one"}', values: 0x30 }
      - { series: 'up{job="quorate-provider",instance="b"}', values: 1x9 0x20 }
      - { series: 'quorate_leader{job="quorate-provider",instance="b",cluster="one"}', values: 0x9 stale }
      - { series: 'quorate_standby{job="quorate-provider",instance="b",cluster="one"}', values: 1x9 stale }
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (last_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="QuorateDown",instance="b"}', value: 1 }
          - { labels: '{alertname="QuorateNoStandby",cluster="one"}', value: 1 }

  - name: a standby that runs but can't reach PostgreSQL is missed
    interval: 1m
    input_series:
      - { series: 'up{job="quorate-provider",instance="a"}', values: 1x30 }
      - { series: 'quorate_leader{job="quorate-provider",instance="a",cluster="one"}', values: 1x30 }
      - { series: 'quorate_standby{job="quorate-provider",instance="a",cluster="one"}', values: 0x30 }
      - { series: 'up{job="quorate-provider",instance="b"}', values: 1x30 }
      - { series: 'quorate_leader{job="quorate-provider",instance="b",cluster="one"}', values: 0x30 }
      - { series: 'quorate_standby{job="quorate-provider",instance="b",cluster="one"}', values: 1x9 0x20 }
    promql_expr_test:
      - expr: count by (alertname, cluster, instance) (last_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="QuorateNoStandby",cluster="one"}', value: 1 }
