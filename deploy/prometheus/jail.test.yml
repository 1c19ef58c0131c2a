# The distance to jail, jailings and upgrades. `promtool test rules jail.test.yml`
rule_files:
  - raftkms.rules.yml

evaluation_interval: 1m

tests:
  - name: with members of 0.4.0, the alert goes by each chain's own window, and ends when the count stops rising
    interval: 1m
    input_series:
      - series: 'raftkms_slashing_missed_blocks{job="raftkms",instance="a:26680",chain="strict"}'
        values: '0 10 20 30+0x10'
      - series: 'raftkms_slashing_allowed_blocks{job="raftkms",instance="a:26680",chain="strict"}'
        values: '50+0x13'
      - series: 'raftkms_slashing_jail_seconds{job="raftkms",instance="a:26680",chain="strict"}'
        values: '306 246 186 126+0x10'
      - series: 'raftkms_slashing_missed_blocks{job="raftkms",instance="a:26680",chain="lenient"}'
        values: '0 10 20 30+0x10'
      - series: 'raftkms_slashing_allowed_blocks{job="raftkms",instance="a:26680",chain="lenient"}'
        values: '9500+0x13'
      - series: 'raftkms_slashing_jail_seconds{job="raftkms",instance="a:26680",chain="lenient"}'
        values: '57006 56946 56886 56826+0x10'
    promql_expr_test:
      - expr: count by (chain) (ALERTS{alertname="RaftkmsNearJail"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (chain) (ALERTS{alertname="RaftkmsNearJail",alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{chain="strict"}', value: 1 }
      - expr: count by (chain) (ALERTS{alertname="RaftkmsNearJail"})
        eval_time: 10m
        exp_samples: []

  - name: the leader decides when the validator is near jail, also by an estimate
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_slashing_missed_blocks{job="raftkms",instance="a:26680",chain="one"}'
        values: '0 10 20 30+0x17'
      - series: 'raftkms_slashing_allowed_blocks{job="raftkms",instance="a:26680",chain="one"}'
        values: '50+0x20'
      - series: 'raftkms_slashing_jail_seconds{job="raftkms",instance="a:26680",chain="one"}'
        values: '120+0x20'
      - series: 'raftkms_slashing_estimated{job="raftkms",instance="a:26680",chain="one"}'
        values: '0 1 1 1 0+0x16'
      - series: 'raftkms_problem{job="raftkms",instance="a:26680",chain="one",concern="near_jail",severity="down"}'
        values: '_ _ 1 1 stale'
      - series: 'raftkms_problem{job="raftkms",instance="a:26680",chain="one",concern="low_allowance",severity="degraded"}'
        values: '_x4 1+0x16'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="RaftkmsNearJail",severity="critical"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RaftkmsLowAllowance",severity="warning"}', value: 1 }

  - name: a leader that is cut off pages neither for its estimate nor for its old view
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1 0+0x19'
      - series: 'raftkms_leader{job="raftkms",instance="b:26680"}'
        values: '0 1+0x19'
      - series: 'raftkms_slashing_missed_blocks{job="raftkms",instance="a:26680",chain="one"}'
        values: '10+5x20'
      - series: 'raftkms_slashing_allowed_blocks{job="raftkms",instance="a:26680",chain="one"}'
        values: '50+0x20'
      - series: 'raftkms_slashing_jail_seconds{job="raftkms",instance="a:26680",chain="one"}'
        values: '120+0x20'
      - series: 'raftkms_slashing_estimated{job="raftkms",instance="a:26680",chain="one"}'
        values: '0 1+0x19'
      - series: 'raftkms_problem{job="raftkms",instance="a:26680",chain="one",concern="near_jail",severity="down"}'
        values: '_ 1+0x19'
      - series: 'raftkms_problem{job="raftkms",instance="a:26680",chain="one",concern="jailed",severity="down"}'
        values: '_x3 1+0x17'
      - series: 'raftkms_slashing_standing{job="raftkms",instance="a:26680",chain="one",standing="jailed"}'
        values: '_x3 1+0x17'
      - series: 'raftkms_problem{job="raftkms",instance="a:26680",chain="one",concern="jail_ahead",severity="down"}'
        values: '_x3 1+0x17'
    promql_expr_test:
      - expr: count by (alertname, severity) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples: []

  - name: a certain jailing, the jailing under another leader, and the return
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x6 stale'
      - series: 'raftkms_leader{job="raftkms",instance="b:26680"}'
        values: '0+0x6 1+0x13'
      - series: 'raftkms_problem{job="raftkms",instance="a:26680",chain="one",concern="jail_ahead",severity="down"}'
        values: '1+0x4 stale'
      - series: 'raftkms_problem{job="raftkms",instance="a:26680",chain="one",concern="jailed",severity="down"}'
        values: '_x5 1 1 stale'
      - series: 'raftkms_problem{job="raftkms",instance="b:26680",chain="one",concern="jailed",severity="down"}'
        values: '_x7 1+0x3 stale'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 0m
        exp_samples:
          - { labels: '{alertname="RaftkmsJailAhead",severity="critical"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RaftkmsJailed",severity="critical"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="RaftkmsJailed",severity="critical"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: []

  - name: a jailed validator has only its own alert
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
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x5 1+0x14'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_problem{job="raftkms",instance="a:26680",chain="one",concern="jailed",severity="down"}'
        values: '_x6 1+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftkmsJailed",severity="critical"}', value: 1 }

  - name: a leader of 0.4.0 reports a jailing by the standing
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
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x5 1+0x14'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_slashing_standing{job="raftkms",instance="a:26680",chain="one",standing="jailed"}'
        values: '_x6 1+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftkmsJailed",severity="critical"}', value: 1 }

  - name: a tombstoned validator gets no alert that advises unjailing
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
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x5 1+0x14'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_problem{job="raftkms",instance="a:26680",chain="one",concern="tombstoned",severity="down"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_slashing_standing{job="raftkms",instance="a:26680",chain="one",standing="jailed"}'
        values: '_x6 1+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftkmsTombstoned",severity="critical"}', value: 1 }

  - name: a leader of 0.4.0 reports a tombstone by the standing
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
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x5 1+0x14'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_slashing_standing{job="raftkms",instance="a:26680",chain="one",standing="tombstoned"}'
        values: '_x6 1+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftkmsTombstoned",severity="critical"}', value: 1 }

  - name: an inactive validator of a consumer chain may be jailed on the provider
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
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x5 1+0x14'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_slashing_standing{job="raftkms",instance="a:26680",chain="one",standing="inactive"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_problem{job="raftkms",instance="a:26680",chain="one",concern="left_set",severity="down"}'
        values: '_x6 1+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="RaftkmsLeftValidatorSet",severity="critical"}', value: 1 }

  - name: too little stake is only a warning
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
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x5 1+0x14'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_slashing_standing{job="raftkms",instance="a:26680",chain="one",standing="inactive"}'
        values: '_x6 1+0x14'
    promql_expr_test:
      - expr: count by (alertname, severity) (max_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftkmsOutsideValidatorSet",severity="warning"}', value: 1 }

  - name: a member that is cut off does not excuse leaving the set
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
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x5 1+0x14'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '_x6 1+0x14'
      - series: 'raftkms_leader{job="raftkms",instance="b:26680"}'
        values: '0+0x20'
      - series: 'raftkms_slashing_standing{job="raftkms",instance="b:26680",chain="one",standing="inactive"}'
        values: '1+0x20'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RaftkmsLeftValidatorSet",severity="critical"}', value: 1 }
          - { labels: '{alertname="RaftkmsOutsideValidatorSet",severity="warning"}', value: 1 }

  - name: an upgrade is announced an hour ahead
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x20'
      - series: 'raftkms_upgrade_seconds{job="raftkms",instance="a:26680",chain="one"}'
        values: '3900-60x10 stale'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 7m
        exp_samples:
          - { labels: '{alertname="RaftkmsUpgradeAhead",severity="warning"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples: []
