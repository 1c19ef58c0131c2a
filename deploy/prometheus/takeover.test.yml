# The blocks that a takeover costs. `promtool test rules takeover.test.yml`
rule_files:
  - raftkms.rules.yml

evaluation_interval: 1m

tests:
  - name: a takeover of two minutes raises no alert
    interval: 1m
    input_series:
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x12'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '0 0 120+60x10'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x12'
      - series: 'raftkms_commits_total{job="raftkms",instance="a:26680",chain="one",result="missing"}'
        values: '0 60 120+0x10'
      - series: 'raftkms_commits_total{job="raftkms",instance="a:26680",chain="one",result="in_time"}'
        values: '0 0 0+60x10'
      - series: 'raftkms_missed_blocks_total{job="raftkms",instance="a:26680",chain="one",cause="takeover"}'
        values: '0 60 120+0x10'
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertname="RaftkmsMissingBlocks"}[10m])
        eval_time: 10m
        exp_samples: []

  - name: misses after a takeover raise the alert
    interval: 1m
    input_series:
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x12'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '0 0 120+60x10'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x12'
      - series: 'raftkms_commits_total{job="raftkms",instance="a:26680",chain="one",result="missing"}'
        values: '0 60 120+30x10'
      - series: 'raftkms_commits_total{job="raftkms",instance="a:26680",chain="one",result="in_time"}'
        values: '0 0 0+30x10'
      - series: 'raftkms_missed_blocks_total{job="raftkms",instance="a:26680",chain="one",cause="takeover"}'
        values: '0 60 120+0x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="RaftkmsMissingBlocks",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RaftkmsMissingBlocks"}', value: 1 }

  - name: a member that has seen no takeover has no series for it
    interval: 1m
    input_series:
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x12'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '0 0 120+60x10'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x12'
      - series: 'raftkms_commits_total{job="raftkms",instance="a:26680",chain="one",result="missing"}'
        values: '0 60 120+30x10'
      - series: 'raftkms_commits_total{job="raftkms",instance="a:26680",chain="one",result="in_time"}'
        values: '0 0 0+30x10'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertname="RaftkmsMissingBlocks",alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RaftkmsMissingBlocks"}', value: 1 }

  - name: only a proposal that is refused after the takeover raises an alert
    interval: 1m
    input_series:
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="mark_unconfirmed"}'
        values: '1 1 stale'
      - series: 'raftkms_lost_proposals_total{job="raftkms",instance="a:26680",chain="one"}'
        values: '0 1+0x4 2+0x14'
      - series: 'raftkms_missed_blocks_total{job="raftkms",instance="a:26680",chain="one",cause="takeover"}'
        values: '0 0 4+0x18'
    promql_expr_test:
      - expr: max_over_time(ALERTS{alertname="RaftkmsProposalRefused"}[10m])
        eval_time: 10m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertname="RaftkmsProposalRefused",alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - { labels: '{alertname="RaftkmsProposalRefused"}', value: 1 }
