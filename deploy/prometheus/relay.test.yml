# A failed relay is critical only if a chain loses votes. `promtool test rules relay.test.yml`
rule_files:
  - raftkms.rules.yml

evaluation_interval: 1m

tests:
  - name: a standby's relay is down
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x20'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '5+1x20'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x20'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="signing"}'
        values: '1+0x20'
      - series: 'up{job="relay",instance="node:26679"}'
        values: '1+0x5 0+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftkmsRelayDown",severity="warning"}', value: 1 }

  - name: the only relay is down
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x20'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '5+1x5 10+0x14'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x20'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="signing"}'
        values: '1+0x5 stale'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="waiting_for_node"}'
        values: '_x6 1+0x14'
      - series: 'up{job="relay",instance="node:26679"}'
        values: '1+0x5 0+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="RaftkmsNotSigning",severity="critical"}', value: 1 }
          - { labels: '{alertname="RaftkmsRelayDown",severity="warning"}', value: 1 }

  - name: the only relay reaches no member
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x20'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '5+1x5 10+0x14'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x20'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="signing"}'
        values: '1+0x5 stale'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="waiting_for_node"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_relay_cluster_ready{job="relay",instance="node:26679"}'
        values: '1+0x5 0+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="RaftkmsNotSigning",severity="critical"}', value: 1 }
          - { labels: '{alertname="RaftkmsRelayNotReady",severity="warning"}', value: 1 }

  - name: a standby's relay gets no signatures for a chain that signs
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x20'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '5+1x20'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x20'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="signing"}'
        values: '1+0x20'
      - series: 'raftkms_relay_chain_not_ready{job="relay",instance="node:26679",chain="one",code="wrong_chain"}'
        values: '_x6 1+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples: []

  - name: the only relay gets no signatures for a chain
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x20'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '5+1x5 10+0x14'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x20'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="signing"}'
        values: '1+0x5 stale'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="waiting_for_node"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_relay_chain_not_ready{job="relay",instance="node:26679",chain="one",code="wrong_chain"}'
        values: '_x6 1+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="RaftkmsRelayChainNotReady",severity="critical"}', value: 1 }
