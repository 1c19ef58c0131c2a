# The alerts of a chain that has no use for a vote. `promtool test rules waiting.test.yml`
rule_files:
  - raftkms.rules.yml

evaluation_interval: 1m

tests:
  - name: leaving the set is critical for an hour
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x90'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x90'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '5+1x5 10+0x84'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x90'
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x5 1+0x84'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '_x6 1+0x84'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RaftkmsLeftValidatorSet",severity="critical"}', value: 1 }
          - { labels: '{alertname="RaftkmsOutsideValidatorSet",severity="warning"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="RaftkmsOutsideValidatorSet",severity="warning"}', value: 1 }

  - name: an inactive validator does not hide the failure of its node
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x90'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x90'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '10+0x90'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x90'
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '1+0x70 0+0x19'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '1+0x90'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RaftkmsOutsideValidatorSet",severity="warning"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - { labels: '{alertname="RaftkmsNotSigning",severity="critical"}', value: 1 }

  - name: a jailing shows only after a long outage
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x90'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x90'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '10+0x90'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x90'
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x69 1+0x20'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '_x70 1+0x20'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="RaftkmsNotSigning",severity="critical"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - { labels: '{alertname="RaftkmsLeftValidatorSet",severity="critical"}', value: 1 }
          - { labels: '{alertname="RaftkmsOutsideValidatorSet",severity="warning"}', value: 1 }

  - name: a halt is critical until the vote is delivered
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x140'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x140'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '10+0x140'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x140'
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x10 1+0x129'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="halted"}'
        values: '1+0x140'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="RaftkmsNotSigning",severity="critical"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftkmsChainHalted",severity="warning"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 140m
        exp_samples:
          - { labels: '{alertname="RaftkmsChainHalted",severity="warning"}', value: 1 }
          - { labels: '{alertname="RaftkmsWaitingTooLong",severity="critical"}', value: 1 }

  - name: a new chain waits for its genesis
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x730'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x730'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x730'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x730'
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '1+0x730'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="mark_unconfirmed"}'
        values: '1+0x730'
      # As an older follower reports it.
      - series: 'raftkms_chain_rpc_failing{job="raftkms",instance="b:26680",chain="one"}'
        values: '1+0x730'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftkmsWaitingForGenesis",severity="warning"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 730m
        exp_samples:
          - { labels: '{alertname="RaftkmsWaitingForGenesis",severity="warning"}', value: 1 }
          - { labels: '{alertname="RaftkmsWaitingTooLong",severity="critical"}', value: 1 }

  - name: a key outside the set that has never signed only warns, as in the status
    interval: 1m
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x90'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x90'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x90'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x90'
      - series: 'raftkms_chain_waiting{job="raftkms",instance="a:26680",chain="one"}'
        values: '1+0x90'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="not_in_validator_set"}'
        values: '1+0x90'
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RaftkmsOutsideValidatorSet",severity="warning"}', value: 1 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="RaftkmsOutsideValidatorSet",severity="warning"}', value: 1 }
