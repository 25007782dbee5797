# Alert rules for Prometheus. After a change: promtool test rules alerts.test.yml
groups:
  - name: quorate
    rules:
      - alert: QuorateDown
        expr: up{job=~"quorate.*"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} doesn't answer"
          description: "Start it again. Jobs and questions under way cost their bonds if they miss a deadline."

      # Only agents and data providers whose data is in PostgreSQL have these two metrics.
      - alert: QuorateNoLeader
        expr: max by (job, cluster) (quorate_leader) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No machine of {{ $labels.job }} leads"
          description: "Check PostgreSQL, and look for database_lost in the logs. Open jobs and questions can miss their deadlines."

      - alert: QuorateNoStandby
        expr: max by (job, cluster) (quorate_standby) == 0 and max by (job, cluster) (quorate_leader) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} has no standby that could take over"
          description: "Start the standby, or check that it reaches PostgreSQL and that Prometheus scrapes it."

      - alert: QuorateNotReady
        expr: quorate_ready == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} fails its check of {{ $labels.check }}"
          description: "Its page /ready says why."

      - alert: QuorateChainChanged
        expr: quorate_chain_warnings > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} finds that the chain isn't as expected: {{ $labels.code }}"
          description: "It keeps working. Its page /ready says what changed and what to do."

      - alert: QuorateGasLow
        expr: quorate_gas_balance_coins < 2 * quorate_gas_needed_coins
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is running out of gas money"
          description: "Run its setup command again, or send gas money to {{ $labels.account }}. With --gas you choose how much it has."

      - alert: QuorateAuthorizationEnding
        expr: quorate_authorization_end_timestamp_seconds > 0 and quorate_authorization_end_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} may sign for less than 14 more days"
          description: "Run its setup command again, which renews the authorization."

      - alert: QuorateSeatsDeclined
        expr: increase(quorate_agent_seats_total{decision="declined"}[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} was chosen for a job and declined it"
          description: "Look for panel_judged in its log, or run quorate provider explain JOB."

      - alert: QuorateKeysReplaced
        expr: quorate_domain_keys_replaced == 1
        labels:
          severity: critical
        annotations:
          summary: "The market has new proving keys, so askers no longer pay {{ $labels.instance }}"
          description: "Run quorate data-provider setup, which verifies the keys and moves to them."

      - alert: QuorateAnswersStuck
        expr: quorate_domain_questions{phase=~"asked|proven"} > 0 unless on (instance) delta(quorate_domain_questions{phase="answered"}[5m]) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has open questions and answers none"
          description: "Look at its log for the prover and for transactions. Each question that expires costs its bond."

      - alert: QuorateRecordsExpiring
        expr: quorate_domain_records_expiring > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} records in {{ $labels.dataset }} that expire soon"
          description: "Import a current export of everyone, or of each late source. quorate data-provider status says which, and by when."

      - alert: QuorateRecordsExpired
        expr: quorate_domain_records_expired > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} gives no answers from {{ $value }} expired records in {{ $labels.dataset }}"
          description: "Import a current export of everyone, or of each late source."

      - alert: QuorateRecordsEnding
        expr: quorate_domain_records_ending > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} records in {{ $labels.dataset }} that their mapping ends within a month, or has ended"
          description: "Change validUntil in the mapping, and import again. quorate data-provider status gives the day."

      - alert: QuorateRelayFailing
        expr: sum by (job, instance) (rate(quorate_relay_requests_total{status=~"5.."}[10m])) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps turning requests away"
          description: "It's full, busy or broken. Look at its log, its disk and its limits."

      # A relay reports the quotas that all share, and an agent its own at each relay.
      - alert: QuorateRelayQuotaLow
        expr: quorate_relay_quota_used_ratio >= 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} finds {{ $labels.quota }} {{ $value | humanizePercentage }} used at the relay {{ $labels.relay }}"
          description: "At 100%, it takes no new jobs. Its operator can raise that quota in relay/settings.json, or make room on the disk."
