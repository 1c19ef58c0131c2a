# A chain that was moved out raises no alert a day later. `promtool test rules moved-out.test.yml`
rule_files:
  - raftkms.rules.yml

# At the interval of raftkms.test.yml, these cases would take more than a minute.
evaluation_interval: 10m

tests:
  - name: "no alert: a chain was sealed, and then taken out of the configuration"
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x1500'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x1500'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '585+1x5 590+0x1495'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x1500'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x9 stale'
      - series: 'raftkms_key_sealed{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '0+0x5 1+0x3 stale'
    promql_expr_test:
      - expr: ALERTS
        eval_time: 1h
        exp_samples: []
      - expr: ALERTS
        eval_time: 25h
        exp_samples: []

  - name: "no alert: a chain was taken out of the configuration without a seal"
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x1500'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x1500'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '585+1x5 590+0x1495'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x1500'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x5 stale'
      - series: 'raftkms_key_sealed{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '0+0x5 stale'
    promql_expr_test:
      - expr: ALERTS
        eval_time: 1h
        exp_samples: []
      - expr: ALERTS
        eval_time: 25h
        exp_samples: []

  - name: "no alert a day later: a sealed chain stays in the configuration of member and relay"
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x1500'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x1500'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '585+1x5 590+0x1495'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x1500'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x1500'
      - series: 'raftkms_key_sealed{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '0+0x5 1+0x1495'
      - series: 'raftkms_links_by_state{job="raftkms",instance="a:26680",chain="one",state="dialing"}'
        values: '0+0x5 1+0x1495'
      - series: 'raftkms_relay_ready{job="relay",instance="node:26679"}'
        values: '1+0x5 0+0x1495'
      - series: 'raftkms_relay_cluster_ready{job="relay",instance="node:26679"}'
        values: '1+0x1500'
      - series: 'raftkms_relay_chain_not_ready{job="relay",instance="node:26679",chain="one",code="sealed"}'
        values: '_x6 1+0x1495'
      - series: 'raftkms_relay_links_by_state{job="relay",instance="node:26679",chain="one",state="dialing"}'
        values: '0+0x5 1+0x1495'
      - series: 'raftkms_relay_links{job="relay",instance="node:26679"}'
        values: '1+0x1500'
      - series: 'raftkms_relay_links_admitted{job="relay",instance="node:26679"}'
        values: '1+0x5 0+0x1495'
    promql_expr_test:
      - expr: ALERTS
        eval_time: 7h
        exp_samples: []
      - expr: ALERTS
        eval_time: 25h
        exp_samples: []
