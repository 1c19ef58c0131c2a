# The distance to jail. `promtool test rules jail.test.yml`
rule_files:
  - raftkms.rules.yml

evaluation_interval: 1m

tests:
  - name: the alert goes by each chain's own window, and ends when the count stops rising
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
