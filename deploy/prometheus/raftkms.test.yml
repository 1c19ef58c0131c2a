# For each alert, cases in which it fires and cases in which it does not. `promtool test rules raftkms.test.yml`
rule_files:
  - raftkms.rules.yml

evaluation_interval: 15s

tests:
  - name: "RaftkmsNotSigning: the height stands still"
    interval: 15s
    input_series:
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x20'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '7+0x20'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x20'
      - series: 'raftkms_key_sealed{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '0+0x20'
    alert_rule_test:
      - alertname: RaftkmsNotSigning
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: nothing has been signed for 3 minutes. Run `sudo raftkms status` to see the cause and the fix."

  - name: "not RaftkmsNotSigning: one chain signs, the key of another was moved out"
    interval: 15s
    input_series:
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x20'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="two",address="AB12"}'
        values: '1+0x20'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '7+0x20'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="b:26680",chain="one"}'
        values: '7+1x20'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x20'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="b:26680",chain="one"}'
        values: '0+0x20'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="two"}'
        values: '9+0x20'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="two"}'
        values: '0+0x20'
      - series: 'raftkms_key_sealed{job="raftkms",instance="a:26680",chain="two",address="AB12"}'
        values: '1+0x20'
    alert_rule_test:
      - alertname: RaftkmsNotSigning
        eval_time: 5m
        exp_alerts: []

  - name: "RaftkmsNotSigning and RaftkmsNoMember: no member answers, and the series end"
    interval: 15s
    input_series:
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x20 stale'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="moved",address="AB12"}'
        values: '1+0x20 stale'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="removed",address="AB12"}'
        values: '1+0x10 stale'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="removed"}'
        values: '7+0x20 stale'
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x20 0+0x80'
      - series: 'up{job="raftkms",instance="b:26680"}'
        values: '1+0x20 0+0x80'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '7+1x20 stale'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x20 stale'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="moved"}'
        values: '7+0x20 stale'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="moved"}'
        values: '0+0x20 stale'
      - series: 'raftkms_key_sealed{job="raftkms",instance="a:26680",chain="moved",address="AB12"}'
        values: '1+0x20 stale'
    alert_rule_test:
      - alertname: RaftkmsNotSigning
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: nothing has been signed for 3 minutes. Run `sudo raftkms status` to see the cause and the fix."
      - alertname: RaftkmsNoMember
        eval_time: 20m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
            exp_annotations:
              summary: "No member of raftkms is reachable, so Prometheus cannot tell whether the cluster is signing. Start the members. If they are running, open their HTTP ports to Prometheus."

  - name: "RaftkmsNotSigning: for a paused key that its chain's state does not excuse, not for one that is being prepared"
    interval: 15s
    input_series:
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="one"}'
        values: '7+0x40'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x40'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x40'
      - series: 'raftkms_key_paused{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x40'
      - series: 'raftkms_last_signed_height{job="raftkms",instance="a:26680",chain="two"}'
        values: '0+0x40'
      - series: 'raftkms_last_signed_round{job="raftkms",instance="a:26680",chain="two"}'
        values: '0+0x40'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="two",address="AB12"}'
        values: '1+0x40'
      - series: 'raftkms_key_paused{job="raftkms",instance="a:26680",chain="two",address="AB12"}'
        values: '1+0x40'
      - series: 'raftkms_links_by_state{job="raftkms",instance="a:26680",chain="two",state="dialing"}'
        values: '1+0x40'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="three",address="AB12"}'
        values: '0+0x40'
      - series: 'raftkms_links_by_state{job="raftkms",instance="a:26680",chain="three",state="dialing"}'
        values: '1+0x40'
    alert_rule_test:
      - alertname: RaftkmsNotSigning
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: nothing has been signed for 3 minutes. Run `sudo raftkms status` to see the cause and the fix."
      - alertname: RaftkmsLinkDown
        eval_time: 10m
        exp_alerts: []

  - name: "not RaftkmsNoMember: one of two answers"
    interval: 15s
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '0+0x40'
      - series: 'up{job="raftkms",instance="b:26680"}'
        values: '1+0x40'
    alert_rule_test:
      - alertname: RaftkmsNoMember
        eval_time: 5m
        exp_alerts: []
      - alertname: RaftkmsNotWatched
        eval_time: 10m
        exp_alerts: []

  - name: "RaftkmsNotWatched: the job has another name"
    interval: 15s
    input_series:
      - series: 'up{job="signers",instance="a:26680"}'
        values: '1+0x40'
    alert_rule_test:
      - alertname: RaftkmsNotWatched
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: "Prometheus is not scraping any raftkms member, so no other alert can fire. Add a job whose name begins with raftkms."

  - name: "RaftkmsVotesRefused: none is signed"
    interval: 15s
    input_series:
      - series: 'raftkms_requests_total{job="raftkms",instance="a:26680",chain="one",validator="n",kind="prevote",outcome="refused"}'
        values: '1+1x40'
      - series: 'raftkms_requests_total{job="raftkms",instance="b:26680",chain="one",validator="n",kind="prevote",outcome="signed"}'
        values: '90+0x40'
    alert_rule_test:
      - alertname: RaftkmsVotesRefused
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: every vote is being refused. Run `sudo raftkms status` to see the cause and the fix."

  - name: "not RaftkmsVotesRefused: a second node lags, and the first is signed for"
    interval: 15s
    input_series:
      - series: 'raftkms_requests_total{job="raftkms",instance="a:26680",chain="one",validator="n",kind="prevote",outcome="refused"}'
        values: '1+1x40'
      - series: 'raftkms_requests_total{job="raftkms",instance="b:26680",chain="one",validator="m",kind="prevote",outcome="signed"}'
        values: '90+1x40'
    alert_rule_test:
      - alertname: RaftkmsVotesRefused
        eval_time: 5m
        exp_alerts: []

  - name: "RaftkmsProposalRefused: one proposal, while votes are signed"
    interval: 15s
    input_series:
      - series: 'raftkms_lost_proposals_total{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x8 1+0x80'
      - series: 'raftkms_requests_total{job="raftkms",instance="a:26680",chain="one",validator="n",kind="prevote",outcome="signed"}'
        values: '0+1x90'
      - series: 'raftkms_relay_lost_proposals_total{job="relay",instance="node:26679",chain="one"}'
        values: '0+0x8 1+0x80'
    alert_rule_test:
      - alertname: RaftkmsProposalRefused
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: a proposal was refused, so the validator lost a block. To see why, run `sudo raftkms status` or search the log for `refused proposal`."
      - alertname: RaftkmsProposalRefused
        eval_time: 20m
        exp_alerts: []
      - alertname: RaftkmsRawBytesRefused
        eval_time: 5m
        exp_alerts: []

  - name: "RaftkmsRawBytesRefused: by a member, while votes are signed"
    interval: 15s
    input_series:
      - series: 'raftkms_requests_total{job="raftkms",instance="a:26680",chain="one",validator="n",kind="raw",outcome="refused"}'
        values: '0+1x30'
      - series: 'raftkms_requests_total{job="raftkms",instance="a:26680",chain="one",validator="n",kind="prevote",outcome="signed"}'
        values: '0+1x30'
    alert_rule_test:
      - alertname: RaftkmsRawBytesRefused
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: a request to sign raw bytes was refused, so the node cannot send its compact blocks. Run `sudo raftkms status` to see why."
      - alertname: RaftkmsProposalRefused
        eval_time: 5m
        exp_alerts: []

  - name: "RaftkmsRawBytesRefused: by a relay alone"
    interval: 15s
    input_series:
      - series: 'raftkms_relay_requests_total{job="relay",instance="node:26679",chain="one",validator="n",kind="raw",outcome="refused"}'
        values: '0+1x30'
    alert_rule_test:
      - alertname: RaftkmsRawBytesRefused
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: relay
              chain: one
            exp_annotations:
              summary: "one: a request to sign raw bytes was refused, so the node cannot send its compact blocks. Run `sudo raftkms status` to see why."

  - name: "RaftkmsMissingFromCommits: for one chain it lasts, for another it passes"
    interval: 15s
    input_series:
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="missing_from_commits"}'
        values: '1+0x40'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="two",state="missing_from_commits"}'
        values: '1+0x8 stale'
    alert_rule_test:
      - alertname: RaftkmsMissingFromCommits
        eval_time: 6m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: votes or proposals are signed, but are missing from the commits. Run `sudo raftkms status` to see what to check."

  - name: "RaftkmsNetworkMismatch: one chain lacks its setting, another gets it"
    interval: 15s
    input_series:
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="network_mismatch"}'
        values: '1+0x40'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="two",state="network_mismatch"}'
        values: '1+0x8 stale'
    alert_rule_test:
      - alertname: RaftkmsNetworkMismatch
        eval_time: 6m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one is losing votes or proposals because of a network mismatch. Run `sudo raftkms status` to see which setting or upgrade the chain needs."

  - name: "RaftkmsStandbyUnfit: one standby stays behind, another catches up"
    interval: 15s
    input_series:
      - series: 'raftkms_standby_nodes_unfit{job="raftkms",instance="a:26680",chain="one"}'
        values: '1+0x40'
      - series: 'raftkms_standby_nodes_unfit{job="raftkms",instance="a:26680",chain="two"}'
        values: '1+0x8 0+0x31'
    alert_rule_test:
      - alertname: RaftkmsStandbyUnfit
        eval_time: 6m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: a standby node is down, behind or voting badly. Run `sudo raftkms status` to see the host and the fix."

  - name: "RaftkmsCommitCheckLags: one chain lags under two leaders in turn, another catches up"
    interval: 15s
    input_series:
      - series: 'raftkms_commit_check_lags{job="raftkms",instance="a:26680",chain="one"}'
        values: '1+0x8 0+0x31'
      - series: 'raftkms_commit_check_lags{job="raftkms",instance="b:26680",chain="one"}'
        values: '0+0x13 1+0x26'
      - series: 'raftkms_commit_check_lags{job="raftkms",instance="a:26680",chain="two"}'
        values: '1+0x8 0+0x31'
    alert_rule_test:
      - alertname: RaftkmsCommitCheckLags
        eval_time: 6m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: the leader checks blocks late, so a second signer may be noticed late, or not at all. Give the members and the relay more processor time. Run `sudo raftkms status` to see whether votes are late too."

  - name: "RaftkmsNoLeader: nobody leads"
    interval: 15s
    input_series:
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '0+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="b:26680"}'
        values: '0+0x20'
    alert_rule_test:
      - alertname: RaftkmsNoLeader
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
            exp_annotations:
              summary: "raftkms has no leader and cannot sign. Run `sudo raftkms status` to see which members are missing, and start them."

  - name: "not RaftkmsNoLeader: leadership moves"
    interval: 15s
    input_series:
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1 1 1 0+0x20'
      - series: 'raftkms_leader{job="raftkms",instance="b:26680"}'
        values: '0 0 0 0 1+0x20'
    alert_rule_test:
      - alertname: RaftkmsNoLeader
        eval_time: 45s
        exp_alerts: []

  - name: "RaftkmsMemberDown: one member is gone"
    interval: 15s
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '0+0x20'
      - series: 'up{job="raftkms",instance="b:26680"}'
        values: '1+0x20'
    alert_rule_test:
      - alertname: RaftkmsMemberDown
        eval_time: 3m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              instance: a:26680
            exp_annotations:
              summary: "a:26680 is unreachable. Start the member. If its disk is lost, replace the member within a day with `sudo raftkms cluster replace`. If the member was replaced or removed, delete its scrape target."

  - name: "not RaftkmsMemberDown: a member restarts"
    interval: 15s
    input_series:
      - series: 'up{job="raftkms",instance="a:26680"}'
        values: '1+0x8 0 0 1+0x10'
    alert_rule_test:
      - alertname: RaftkmsMemberDown
        eval_time: 150s
        exp_alerts: []

  - name: "RaftkmsQuorumAtRisk: one of three is away"
    interval: 15s
    input_series:
      - series: 'raftkms_failures_tolerated{job="raftkms",instance="a:26680"}'
        values: '0+0x80'
    alert_rule_test:
      - alertname: RaftkmsQuorumAtRisk
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
            exp_annotations:
              summary: "raftkms will stop signing if one more member fails. Run `sudo raftkms status` to see which members are unreachable or lack a key or share."

  - name: "not RaftkmsQuorumAtRisk: a new leader has not heard the others yet"
    interval: 15s
    input_series:
      - series: 'raftkms_failures_tolerated{job="raftkms",instance="a:26680"}'
        values: '1+0x50 0 1+0x20'
    alert_rule_test:
      - alertname: RaftkmsQuorumAtRisk
        eval_time: 765s
        exp_alerts: []

  - name: "RaftkmsTooFewShares: one of two holders is down"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_fitting{job="raftkms",instance="a:26680",address="AB12"}'
        values: '1+0x80'
      - series: 'raftkms_shares_threshold{job="raftkms",instance="a:26680",address="AB12"}'
        values: '2+0x80'
      - series: 'raftkms_failures_tolerated{job="raftkms",instance="a:26680"}'
        values: '0+0x80'
    alert_rule_test:
      - alertname: RaftkmsTooFewShares
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
              address: AB12
            exp_annotations:
              summary: "raftkms has too few shares of key AB12 to sign. Run `sudo raftkms status` to see which members are unreachable, and start them."

  - name: "not RaftkmsTooFewShares: only the first member has changed to a share"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_fitting{job="raftkms",instance="a:26680",address="AB12"}'
        values: '1+0x80'
      - series: 'raftkms_shares_threshold{job="raftkms",instance="a:26680",address="AB12"}'
        values: '2+0x80'
      - series: 'raftkms_failures_tolerated{job="raftkms",instance="a:26680"}'
        values: '1+0x80'
    alert_rule_test:
      - alertname: RaftkmsTooFewShares
        eval_time: 15m
        exp_alerts: []

  - name: "not RaftkmsTooFewShares: two shares fit"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_fitting{job="raftkms",instance="a:26680",address="AB12"}'
        values: '2+0x80'
      - series: 'raftkms_shares_threshold{job="raftkms",instance="a:26680",address="AB12"}'
        values: '2+0x80'
      - series: 'raftkms_shares_fitting{job="raftkms",instance="c:26680",address="AB12"}'
        values: '1+0x80'
      - series: 'raftkms_shares_threshold{job="raftkms",instance="c:26680",address="AB12"}'
        values: '2+0x80'
    alert_rule_test:
      - alertname: RaftkmsTooFewShares
        eval_time: 15m
        exp_alerts: []

  - name: "RaftkmsShareDoesNotFit: an old share was restored"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_fitting{job="raftkms",instance="a:26680",address="AB12"}'
        values: '2+0x80'
      - series: 'raftkms_shares_threshold{job="raftkms",instance="a:26680",address="AB12"}'
        values: '2+0x80'
      - series: 'raftkms_shares_fitting{job="raftkms",instance="c:26680",address="AB12"}'
        values: '1+0x80'
      - series: 'raftkms_shares_threshold{job="raftkms",instance="c:26680",address="AB12"}'
        values: '2+0x80'
    alert_rule_test:
      - alertname: RaftkmsShareDoesNotFit
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              instance: c:26680
              address: AB12
            exp_annotations:
              summary: "c:26680 has no matching share of key AB12, or cannot reach the other members. Run `sudo raftkms status` to see what to do."

  - name: "not RaftkmsShareDoesNotFit: a new member is repaired in time"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_fitting{job="raftkms",instance="a:26680",address="AB12"}'
        values: '3+0x80'
      - series: 'raftkms_shares_threshold{job="raftkms",instance="a:26680",address="AB12"}'
        values: '2+0x80'
      - series: 'raftkms_shares_fitting{job="raftkms",instance="c:26680",address="AB12"}'
        values: '0+0x30 3+0x50'
      - series: 'raftkms_shares_threshold{job="raftkms",instance="c:26680",address="AB12"}'
        values: '2+0x80'
    alert_rule_test:
      - alertname: RaftkmsShareDoesNotFit
        eval_time: 15m
        exp_alerts: []

  - name: "not RaftkmsShareDoesNotFit: the other holders are down"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_fitting{job="raftkms",instance="c:26680",address="AB12"}'
        values: '1+0x80'
      - series: 'raftkms_shares_threshold{job="raftkms",instance="c:26680",address="AB12"}'
        values: '2+0x80'
    alert_rule_test:
      - alertname: RaftkmsShareDoesNotFit
        eval_time: 15m
        exp_alerts: []

  - name: "RaftkmsResharingUnfinished: one member keeps two generations"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_unfinished{job="raftkms",instance="a:26680",address="AB12"}'
        values: '0+0x80'
      - series: 'raftkms_shares_unfinished{job="raftkms",instance="b:26680",address="AB12"}'
        values: '1+0x80'
    alert_rule_test:
      - alertname: RaftkmsResharingUnfinished
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              address: AB12
            exp_annotations:
              summary: "raftkms still holds old shares of key AB12. Start all members, then run `sudo raftkms status` to see any remaining steps."

  - name: "not RaftkmsResharingUnfinished: a refresh is running"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_unfinished{job="raftkms",instance="a:26680",address="AB12"}'
        values: '0+0x58 1 1 0'
    alert_rule_test:
      - alertname: RaftkmsResharingUnfinished
        eval_time: 15m
        exp_alerts: []

  - name: "RaftkmsRemovedShareFits: the members cannot refresh"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_former_holders{job="raftkms",instance="a:26680",address="AB12"}'
        values: '1+0x80'
    alert_rule_test:
      - alertname: RaftkmsRemovedShareFits
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              address: AB12
            exp_annotations:
              summary: "A member that was removed from raftkms still holds a usable share of key AB12. Run `sudo raftkms status` to see how to replace the shares."

  - name: "not RaftkmsRemovedShareFits: the members refresh after a removal"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_former_holders{job="raftkms",instance="a:26680",address="AB12"}'
        values: '0+0x58 1 1 0'
    alert_rule_test:
      - alertname: RaftkmsRemovedShareFits
        eval_time: 15m
        exp_alerts: []

  - name: "RaftkmsShareNotSaved: the file cannot be written back"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_unsaved{job="raftkms",instance="a:26680",address="AB12"}'
        values: '1+0x80'
    alert_rule_test:
      - alertname: RaftkmsShareNotSaved
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              instance: a:26680
              address: AB12
            exp_annotations:
              summary: "a:26680 holds its share of key AB12 only in memory. Do not restart the member. Run `sudo raftkms status` to find the share file, and make it writable."

  - name: "not RaftkmsShareNotSaved: the file was written back"
    interval: 15s
    input_series:
      - series: 'raftkms_shares_unsaved{job="raftkms",instance="a:26680",address="AB12"}'
        values: '0+0x59 1 0'
    alert_rule_test:
      - alertname: RaftkmsShareNotSaved
        eval_time: 15m
        exp_alerts: []

  - name: "RaftkmsLinkDown: a member dials in vain"
    interval: 15s
    input_series:
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x40'
      - series: 'raftkms_links_by_state{job="raftkms",instance="a:26680",chain="one",state="dialing"}'
        values: '1 0 1 0 1+0x20'
      - series: 'raftkms_links_by_state{job="raftkms",instance="a:26680",chain="one",state="handshake"}'
        values: '0 1 0 1 0+0x20'
    alert_rule_test:
      - alertname: RaftkmsLinkDown
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              instance: a:26680
              chain: one
            exp_annotations:
              summary: "a:26680 cannot reach a validator node of one. Run `sudo raftkms cluster status --chain-id one` and check the ERROR column."

  - name: "not RaftkmsLinkDown: a link waits for its turn"
    interval: 15s
    input_series:
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x40'
      - series: 'raftkms_links_by_state{job="raftkms",instance="a:26680",chain="one",state="parked"}'
        values: '1+0x20'
      - series: 'raftkms_links_by_state{job="raftkms",instance="a:26680",chain="one",state="dialing"}'
        values: '0+0x20'
    alert_rule_test:
      - alertname: RaftkmsLinkDown
        eval_time: 5m
        exp_alerts: []

  - name: "RaftkmsSlowSignatures: all take between 0.5 and 1 s"
    interval: 15s
    input_series:
      - series: 'raftkms_signature_seconds_bucket{job="raftkms",instance="a:26680",chain="one",kind="prevote",le="0.5"}'
        values: '0+0x80'
      - series: 'raftkms_signature_seconds_bucket{job="raftkms",instance="a:26680",chain="one",kind="prevote",le="1.0"}'
        values: '0+5x80'
      - series: 'raftkms_signature_seconds_bucket{job="raftkms",instance="a:26680",chain="one",kind="prevote",le="+Inf"}'
        values: '0+5x80'
    alert_rule_test:
      - alertname: RaftkmsSlowSignatures
        eval_time: 15m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: the p99 signing latency is above 0.5 s. If fsync is slow on the leader, run `sudo raftkms cluster transfer` on its host."

  - name: "not RaftkmsSlowSignatures: all take up to 0.5 s"
    interval: 15s
    input_series:
      - series: 'raftkms_signature_seconds_bucket{job="raftkms",instance="a:26680",chain="one",kind="prevote",le="0.5"}'
        values: '0+5x80'
      - series: 'raftkms_signature_seconds_bucket{job="raftkms",instance="a:26680",chain="one",kind="prevote",le="+Inf"}'
        values: '0+5x80'
    alert_rule_test:
      - alertname: RaftkmsSlowSignatures
        eval_time: 15m
        exp_alerts: []

  - name: "RaftkmsDiskSpaceLow: half a gigabyte is left"
    interval: 15s
    input_series:
      - series: 'raftkms_disk_free_bytes{job="raftkms",instance="a:26680"}'
        values: '536870912+0x50'
    alert_rule_test:
      - alertname: RaftkmsDiskSpaceLow
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              instance: a:26680
            exp_annotations:
              summary: "a:26680 has only 512MiB left for its data directory. Free up space, or run `sudo raftkms cluster drain` on that host and enlarge the disk."

  - name: "not RaftkmsDiskSpaceLow: two gigabytes are left"
    interval: 15s
    input_series:
      - series: 'raftkms_disk_free_bytes{job="raftkms",instance="a:26680"}'
        values: '2147483648+0x50'
    alert_rule_test:
      - alertname: RaftkmsDiskSpaceLow
        eval_time: 10m
        exp_alerts: []

  - name: "RaftkmsCertificateExpires: ten days are left"
    interval: 15s
    input_series:
      - series: 'raftkms_certificate_seconds_left{job="raftkms",instance="a:26680"}'
        values: '864000+0x10'
    alert_rule_test:
      - alertname: RaftkmsCertificateExpires
        eval_time: 1m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              instance: a:26680
            exp_annotations:
              summary: "a:26680: the certificate expires in 10d 0h 0m 0s. To renew it, first run `sudo raftkms cluster cert request` on that host."

  - name: "not RaftkmsCertificateExpires: a year is left"
    interval: 15s
    input_series:
      - series: 'raftkms_certificate_seconds_left{job="raftkms",instance="a:26680"}'
        values: '31536000+0x10'
    alert_rule_test:
      - alertname: RaftkmsCertificateExpires
        eval_time: 1m
        exp_alerts: []

  - name: "RaftkmsCertificateAboutToExpire: six days are left, or none"
    interval: 15s
    input_series:
      - series: 'raftkms_certificate_seconds_left{job="raftkms",instance="a:26680"}'
        values: '518400+0x10'
      - series: 'raftkms_relay_certificate_seconds_left{job="relay",instance="node:26679"}'
        values: '-60+0x10'
      - series: 'raftkms_ca_seconds_left{job="raftkms",instance="a:26680"}'
        values: '518400+0x10'
    alert_rule_test:
      - alertname: RaftkmsCertificateAboutToExpire
        eval_time: 1m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
              instance: a:26680
              owner: member
            exp_annotations:
              summary: "The certificate of the member a:26680 expires within 7 days, or has expired. The next reconnection after that stops signing. Run `sudo raftkms cluster cert show` on a member, and renew the certificate."
          - exp_labels:
              severity: critical
              job: relay
              instance: node:26679
              owner: relay
            exp_annotations:
              summary: "The certificate of the relay node:26679 expires within 7 days, or has expired. The next reconnection after that stops signing. Run `sudo raftkms cluster cert show` on a member, and renew the certificate."
          - exp_labels:
              severity: critical
              job: raftkms
              owner: CA
            exp_annotations:
              summary: "The certificate of the CA expires within 7 days, or has expired. The next reconnection after that stops signing. Run `sudo raftkms cluster cert show` on a member, and renew the certificate."

  - name: "not RaftkmsCertificateAboutToExpire: eight days are left, or the certificate was renewed"
    interval: 15s
    input_series:
      - series: 'raftkms_certificate_seconds_left{job="raftkms",instance="a:26680"}'
        values: '518400+0x3 3153600000+0x6'
      - series: 'raftkms_relay_certificate_seconds_left{job="relay",instance="node:26679"}'
        values: '691200+0x10'
      - series: 'raftkms_ca_seconds_left{job="raftkms",instance="a:26680"}'
        values: '691200+0x10'
    alert_rule_test:
      - alertname: RaftkmsCertificateAboutToExpire
        eval_time: 2m
        exp_alerts: []

  - name: "RaftkmsTokenExpires: fires until the token is replaced"
    interval: 1m
    input_series:
      - series: 'raftkms_tokens_expiring{job="raftkms",instance="a:26680"}'
        values: '1+0x7 0+0x3'
    alert_rule_test:
      - alertname: RaftkmsTokenExpires
        eval_time: 6m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
              instance: a:26680
            exp_annotations:
              summary: "a:26680: the Vault token expires soon or has expired, and cannot be renewed. Write a new token to the file that `sudo raftkms status` names."
      - alertname: RaftkmsTokenExpires
        eval_time: 10m
        exp_alerts: []

  - name: "RaftkmsCaExpires: thirty days are left"
    interval: 15s
    input_series:
      - series: 'raftkms_ca_seconds_left{job="raftkms",instance="a:26680"}'
        values: '2592000+0x10'
      - series: 'raftkms_ca_seconds_left{job="raftkms",instance="b:26680"}'
        values: '2592000+0x10'
    alert_rule_test:
      - alertname: RaftkmsCaExpires
        eval_time: 1m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
            exp_annotations:
              summary: "raftkms: the CA certificate expires in 30d 0h 0m 0s. Create a new CA with `raftkms cluster cert new-ca --ca ca --out ca2`."

  - name: "not RaftkmsCaExpires: a year is left"
    interval: 15s
    input_series:
      - series: 'raftkms_ca_seconds_left{job="raftkms",instance="a:26680"}'
        values: '31536000+0x10'
    alert_rule_test:
      - alertname: RaftkmsCaExpires
        eval_time: 1m
        exp_alerts: []

  - name: "RaftkmsClockOff: the clock is a minute ahead"
    interval: 15s
    input_series:
      - series: 'raftkms_time_seconds{job="raftkms",instance="a:26680"}'
        values: '60+15x50'
    alert_rule_test:
      - alertname: RaftkmsClockOff
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              instance: a:26680
            exp_annotations:
              summary: "a:26680: the clock is off by 1m 0s. Fix NTP on that host, then check the certificates with `sudo raftkms cluster cert show`."

  - name: "not RaftkmsClockOff: the clock is a second ahead"
    interval: 15s
    input_series:
      - series: 'raftkms_time_seconds{job="raftkms",instance="a:26680"}'
        values: '1+15x50'
    alert_rule_test:
      - alertname: RaftkmsClockOff
        eval_time: 10m
        exp_alerts: []

  - name: "RaftkmsConflict: a node asked for another block"
    interval: 15s
    input_series:
      - series: 'raftkms_refusals_total{job="raftkms",instance="a:26680",reason="conflict"}'
        values: '0+0x8 1+0x20'
      - series: 'raftkms_contradictions_total{job="raftkms",instance="b:26680",chain="one"}'
        values: '0+0x8 1+0x20'
    alert_rule_test:
      - alertname: RaftkmsConflict
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              chain: one
            exp_annotations:
              summary: "raftkms refused to sign twice at one position of one. Run `sudo raftkms audit conflicts` to see which node sent the request. Such refusals are expected after a rollback of the chain. Otherwise, that node contradicted itself, or an undeclared node uses the key."

  - name: "not RaftkmsConflict or RaftkmsProposalRefused: two declared nodes"
    interval: 15s
    input_series:
      - series: 'raftkms_contradictions_total{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x30'
      - series: 'raftkms_lost_proposals_total{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x30'
      - series: 'raftkms_refusals_total{job="raftkms",instance="a:26680",reason="conflict"}'
        values: '0+1x30'
      - series: 'raftkms_unsigned_total{job="raftkms",instance="a:26680",chain="one",code="conflict"}'
        values: '0+1x30'
      - series: 'raftkms_requests_total{job="raftkms",instance="a:26680",chain="one",validator="n",kind="proposal",outcome="refused"}'
        values: '0+1x30'
      - series: 'raftkms_relay_requests_total{job="relay",instance="node:26679",chain="one",validator="n",kind="proposal",outcome="refused"}'
        values: '0+1x30'
      - series: 'raftkms_relay_lost_proposals_total{job="relay",instance="node:26679",chain="one"}'
        values: '0+0x30'
    alert_rule_test:
      - alertname: RaftkmsConflict
        eval_time: 5m
        exp_alerts: []
      - alertname: RaftkmsProposalRefused
        eval_time: 5m
        exp_alerts: []

  - name: "RaftkmsConflict and RaftkmsProposalRefused: seen by a member and a relay, or only by a relay"
    interval: 15s
    input_series:
      - series: 'raftkms_contradictions_total{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x8 1+0x20'
      - series: 'raftkms_relay_contradictions_total{job="relay",instance="node:26679",chain="one"}'
        values: '0+0x8 1+0x20'
      - series: 'raftkms_relay_contradictions_total{job="relay",instance="node:26679",chain="two"}'
        values: '0+0x8 1+0x20'
      - series: 'raftkms_lost_proposals_total{job="raftkms",instance="a:26680",chain="one"}'
        values: '0+0x8 1+0x20'
      - series: 'raftkms_relay_lost_proposals_total{job="relay",instance="node:26679",chain="one"}'
        values: '0+0x8 1+0x20'
      - series: 'raftkms_relay_lost_proposals_total{job="relay",instance="node:26679",chain="two"}'
        values: '0+0x8 1+0x20'
    alert_rule_test:
      - alertname: RaftkmsConflict
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              chain: one
            exp_annotations:
              summary: "raftkms refused to sign twice at one position of one. Run `sudo raftkms audit conflicts` to see which node sent the request. Such refusals are expected after a rollback of the chain. Otherwise, that node contradicted itself, or an undeclared node uses the key."
          - exp_labels:
              severity: warning
              job: relay
              chain: two
            exp_annotations:
              summary: "relay refused to sign twice at one position of two. Run `sudo raftkms audit conflicts` to see which node sent the request. Such refusals are expected after a rollback of the chain. Otherwise, that node contradicted itself, or an undeclared node uses the key."
      - alertname: RaftkmsProposalRefused
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: a proposal was refused, so the validator lost a block. To see why, run `sudo raftkms status` or search the log for `refused proposal`."
          - exp_labels:
              severity: warning
              job: relay
              chain: two
            exp_annotations:
              summary: "two: a proposal was refused, so the validator lost a block. To see why, run `sudo raftkms status` or search the log for `refused proposal`."

  - name: "not RaftkmsConflict: a node that lags asked again"
    interval: 15s
    input_series:
      - series: 'raftkms_refusals_total{job="raftkms",instance="a:26680",reason="conflict"}'
        values: '0+0x30'
      - series: 'raftkms_refusals_total{job="raftkms",instance="a:26680",reason="height_regression"}'
        values: '0+1x30'
    alert_rule_test:
      - alertname: RaftkmsConflict
        eval_time: 5m
        exp_alerts: []

  - name: "RaftkmsCopiedKey: a commit has a signature that was not made here"
    interval: 15s
    input_series:
      - series: 'raftkms_commits_total{job="raftkms",instance="a:26680",chain="one",result="foreign"}'
        values: '0+0x8 1+0x20'
    alert_rule_test:
      - alertname: RaftkmsCopiedKey
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: raftkms
              chain: one
            exp_annotations:
              summary: "one: another signer is using the key. Stop that signer permanently. Until you find that signer, stop signing in this cluster with `sudo raftkms pause --chain-id one`."

  - name: "RaftkmsPausedForSecondSigner: for hours and across a restart, until the key is resumed"
    interval: 1m
    input_series:
      - series: 'raftkms_key_second_signer{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x9 stale _ _ 1+0x110 0+0x10'
      - series: 'raftkms_key_second_signer{job="raftkms",instance="a:26680",chain="two",address="AB12"}'
        values: '0+0x134'
    alert_rule_test:
      - alertname: RaftkmsPausedForSecondSigner
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: critical, job: raftkms, chain: one, address: AB12}
            exp_annotations:
              summary: "one: key AB12 is paused because another signer used it. Stop that signer permanently, and only then run `sudo raftkms resume --chain-id one`."
      - alertname: RaftkmsPausedForSecondSigner
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: critical, job: raftkms, chain: one, address: AB12}
            exp_annotations:
              summary: "one: key AB12 is paused because another signer used it. Stop that signer permanently, and only then run `sudo raftkms resume --chain-id one`."
      - alertname: RaftkmsPausedForSecondSigner
        eval_time: 2h5m
        exp_alerts: []

  - name: "RaftkmsNotSigning: for chains that have not returned from a recovery, not for new ones"
    interval: 15s
    input_series:
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="one",state="mark_unconfirmed"}'
        values: '1+0x40'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="two",state="key_unusable"}'
        values: '1+0x40'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="three",state="prepared"}'
        values: '1+0x40'
      - series: 'raftkms_chain_state{job="raftkms",instance="a:26680",chain="four",state="not_enrolled"}'
        values: '1+0x40'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="four",address="AB12"}'
        values: '0+0x40'
    alert_rule_test:
      - alertname: RaftkmsNotSigning
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, job: raftkms, chain: one}
            exp_annotations:
              summary: "one: nothing has been signed for 3 minutes. Run `sudo raftkms status` to see the cause and the fix."
          - exp_labels: {severity: critical, job: raftkms, chain: two}
            exp_annotations:
              summary: "two: nothing has been signed for 3 minutes. Run `sudo raftkms status` to see the cause and the fix."

  - name: "not RaftkmsCopiedKey: votes are late"
    interval: 15s
    input_series:
      - series: 'raftkms_commits_total{job="raftkms",instance="a:26680",chain="one",result="foreign"}'
        values: '0+0x30'
      - series: 'raftkms_commits_total{job="raftkms",instance="a:26680",chain="one",result="late"}'
        values: '0+1x30'
    alert_rule_test:
      - alertname: RaftkmsCopiedKey
        eval_time: 5m
        exp_alerts: []

  - name: "RaftkmsWrongChain: a node asked for another chain"
    interval: 15s
    input_series:
      - series: 'raftkms_wrong_chain_total{job="raftkms",instance="a:26680"}'
        values: '0+0x8 1+0x20'
      - series: 'raftkms_unsigned_total{job="raftkms",instance="a:26680",chain="one",code="wrong_chain"}'
        values: '0+0x8 1+0x20'
    alert_rule_test:
      - alertname: RaftkmsWrongChain
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              instance: a:26680
              chain: one
            exp_annotations:
              summary: "a:26680: a validator node of one is sending requests for a different chain. Run `sudo raftkms status` to see both chain ids and the fix."

  - name: "not RaftkmsWrongChain: that was corrected long ago"
    interval: 15s
    input_series:
      - series: 'raftkms_unsigned_total{job="raftkms",instance="a:26680",chain="one",code="wrong_chain"}'
        values: '0+0x8 1+0x80'
    alert_rule_test:
      - alertname: RaftkmsWrongChain
        eval_time: 20m
        exp_alerts: []

  - name: "RaftkmsKeyNotEnrolled: no member knows it as enrolled"
    interval: 15s
    input_series:
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '0+0x50'
      - series: 'raftkms_key_enrolled{job="raftkms",instance="b:26680",chain="one",address="AB12"}'
        values: '0+0x50'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '1+0x50'
    alert_rule_test:
      - alertname: RaftkmsKeyNotEnrolled
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              chain: one
              address: AB12
            exp_annotations:
              summary: "one: key AB12 is not enrolled and cannot sign. Run `sudo raftkms status` to see the next step."

  - name: "not RaftkmsKeyNotEnrolled: there is no leader, and nobody knows"
    interval: 15s
    input_series:
      - series: 'raftkms_key_enrolled{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '0+0x50'
      - series: 'raftkms_leader{job="raftkms",instance="a:26680"}'
        values: '0+0x50'
    alert_rule_test:
      - alertname: RaftkmsKeyNotEnrolled
        eval_time: 10m
        exp_alerts: []

  - name: "RaftkmsKeyStopped: the key is sealed"
    interval: 15s
    input_series:
      - series: 'raftkms_key_paused{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '0+0x50'
      - series: 'raftkms_key_sealed{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '1+0x50'
    alert_rule_test:
      - alertname: RaftkmsKeyStopped
        eval_time: 10m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              chain: one
              address: AB12
            exp_annotations:
              summary: "one: key AB12 is paused or sealed. If the key is paused, find out why before you run `sudo raftkms resume --chain-id one`. If the key is sealed, remove it from raftkms.toml."

  - name: "not RaftkmsKeyStopped: a pause of two minutes"
    interval: 15s
    input_series:
      - series: 'raftkms_key_paused{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '0+0x8 1+0x7 0+0x40'
      - series: 'raftkms_key_sealed{job="raftkms",instance="a:26680",chain="one",address="AB12"}'
        values: '0+0x60'
    alert_rule_test:
      - alertname: RaftkmsKeyStopped
        eval_time: 10m
        exp_alerts: []

  - name: "RaftkmsDrained: somebody forgot to undrain it"
    interval: 1m
    input_series:
      - series: 'raftkms_drained{job="raftkms",instance="a:26680"}'
        values: '1+0x90'
    alert_rule_test:
      - alertname: RaftkmsDrained
        eval_time: 80m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              instance: a:26680
            exp_annotations:
              summary: "a:26680 has been drained for an hour and does not lead. When maintenance is finished, run `sudo raftkms cluster undrain` on that host."

  - name: "not RaftkmsDrained: half an hour of work"
    interval: 1m
    input_series:
      - series: 'raftkms_drained{job="raftkms",instance="a:26680"}'
        values: '0+0x10 1+0x30 0+0x50'
    alert_rule_test:
      - alertname: RaftkmsDrained
        eval_time: 80m
        exp_alerts: []

  - name: "RaftkmsRestartLoop: it started four times"
    interval: 15s
    input_series:
      - series: 'process_start_time_seconds{job="raftkms",instance="a:26680"}'
        values: '10+0x4 70+0x4 130+0x4 190+0x10'
    alert_rule_test:
      - alertname: RaftkmsRestartLoop
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: raftkms
              instance: a:26680
            exp_annotations:
              summary: "a:26680 keeps restarting. Find the RK code in the log of that member, and look up the code in docs/reference/messages.md. To check its configuration, run `sudo raftkms config check /var/lib/raftkms/raftkms.toml`."

  - name: "not RaftkmsRestartLoop: an upgrade"
    interval: 15s
    input_series:
      - series: 'process_start_time_seconds{job="raftkms",instance="a:26680"}'
        values: '10+0x4 70+0x20'
    alert_rule_test:
      - alertname: RaftkmsRestartLoop
        eval_time: 5m
        exp_alerts: []

  - name: "RaftkmsRelayDown"
    interval: 15s
    input_series:
      - series: 'up{job="relay",instance="node:26679"}'
        values: '0+0x10'
    alert_rule_test:
      - alertname: RaftkmsRelayDown
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: relay
              instance: node:26679
            exp_annotations:
              summary: "Relay node:26679 is unreachable, so its nodes may have no signer. Check `journalctl -u raftkms-relay` on that host."

  - name: "RaftkmsRelayDown: for the jobs of our relays, not for those of IBC relayers"
    interval: 15s
    input_series:
      - series: 'up{job="relay-eu",instance="node:26679"}'
        values: '0+0x10'
      - series: 'up{job="relay_2",instance="node:26679"}'
        values: '0+0x10'
      - series: 'up{job="relays",instance="node:26679"}'
        values: '0+0x10'
      - series: 'up{job="relayer",instance="node:26679"}'
        values: '0+0x10'
      - series: 'up{job="relayer-osmosis",instance="node:26679"}'
        values: '0+0x10'
      - series: 'up{job="ibc-relay",instance="node:26679"}'
        values: '0+0x10'
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="RaftkmsRelayDown", alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - labels: '{job="relay-eu"}'
            value: 1
          - labels: '{job="relay_2"}'
            value: 1
          - labels: '{job="relays"}'
            value: 1

  - name: "not RaftkmsRelayDown"
    interval: 15s
    input_series:
      - series: 'up{job="relay",instance="node:26679"}'
        values: '1 0 1+0x10'
    alert_rule_test:
      - alertname: RaftkmsRelayDown
        eval_time: 2m
        exp_alerts: []

  - name: "RaftkmsRelayNotReady"
    interval: 15s
    input_series:
      - series: 'raftkms_relay_cluster_ready{job="relay",instance="node:26679"}'
        values: '0+0x10'
    alert_rule_test:
      - alertname: RaftkmsRelayNotReady
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: relay
              instance: node:26679
            exp_annotations:
              summary: "Relay node:26679 cannot get signatures. Its /readyz endpoint shows why."

  - name: "not RaftkmsRelayNotReady"
    interval: 15s
    input_series:
      - series: 'raftkms_relay_cluster_ready{job="relay",instance="node:26679"}'
        values: '1 0 1+0x10'
    alert_rule_test:
      - alertname: RaftkmsRelayNotReady
        eval_time: 2m
        exp_alerts: []

  - name: "RaftkmsRelayNotReady, and no alert for each chain: no member answers"
    interval: 15s
    input_series:
      - series: 'raftkms_relay_ready{job="relay",instance="node:26679"}'
        values: '0+0x10'
      - series: 'raftkms_relay_cluster_ready{job="relay",instance="node:26679"}'
        values: '0+0x10'
      - series: 'raftkms_relay_chain_not_ready{job="relay",instance="node:26679",chain="one",code="members_unreachable"}'
        values: '1+0x10'
    alert_rule_test:
      - alertname: RaftkmsRelayNotReady
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: relay
              instance: node:26679
            exp_annotations:
              summary: "Relay node:26679 cannot get signatures. Its /readyz endpoint shows why."
      - alertname: RaftkmsRelayChainNotReady
        eval_time: 2m
        exp_alerts: []

  - name: "RaftkmsRelayChainNotReady: for a chain with a new id, not for a paused one"
    interval: 15s
    input_series:
      - series: 'raftkms_relay_ready{job="relay",instance="node:26679"}'
        values: '0+0x10'
      - series: 'raftkms_relay_cluster_ready{job="relay",instance="node:26679"}'
        values: '1+0x10'
      - series: 'raftkms_relay_chain_not_ready{job="relay",instance="node:26679",chain="one",code="wrong_chain"}'
        values: '1+0x10'
      - series: 'raftkms_relay_chain_not_ready{job="relay",instance="node:26679",chain="two",code="paused"}'
        values: '1+0x10'
    alert_rule_test:
      - alertname: RaftkmsRelayChainNotReady
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              severity: critical
              job: relay
              chain: one
              instance: node:26679
            exp_annotations:
              summary: "Relay node:26679 cannot get signatures for one. Run `sudo raftkms status` on a member to see the cause and the fix."
      - alertname: RaftkmsRelayNotReady
        eval_time: 2m
        exp_alerts: []

  - name: "RaftkmsRelayLinkDown: for a chain in use, not for one that is being prepared"
    interval: 15s
    input_series:
      - series: 'raftkms_relay_cluster_ready{job="relay",instance="node:26679"}'
        values: '1+0x10'
      - series: 'raftkms_relay_links{job="relay",instance="node:26679"}'
        values: '2+0x10'
      - series: 'raftkms_relay_links_admitted{job="relay",instance="node:26679"}'
        values: '0+0x10'
      - series: 'raftkms_relay_links_by_state{job="relay",instance="node:26679",chain="one",state="dialing"}'
        values: '1+0x10'
      - series: 'raftkms_relay_links_by_state{job="relay",instance="node:26679",chain="two",state="parked"}'
        values: '1+0x10'
      - series: 'raftkms_relay_chain_not_ready{job="relay",instance="node:26679",chain="two",code="not_enrolled"}'
        values: '1+0x10'
    alert_rule_test:
      - alertname: RaftkmsRelayLinkDown
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: relay
              chain: one
              instance: node:26679
            exp_annotations:
              summary: "A validator node of one is not sending requests to relay node:26679. Run `sudo raftkms cluster status --chain-id one` on a member to see the link and its error."

  - name: "not RaftkmsRelayLinkDown"
    interval: 15s
    input_series:
      - series: 'raftkms_relay_links_by_state{job="relay",instance="node:26679",chain="one",state="admitted"}'
        values: '1+0x10'
      - series: 'raftkms_relay_links_by_state{job="relay",instance="node:26679",chain="one",state="dialing"}'
        values: '0+0x10'
    alert_rule_test:
      - alertname: RaftkmsRelayLinkDown
        eval_time: 2m
        exp_alerts: []

  - name: "RaftkmsRelayCertificateExpires"
    interval: 15s
    input_series:
      - series: 'raftkms_relay_certificate_seconds_left{job="relay",instance="node:26679"}'
        values: '86400+0x10'
    alert_rule_test:
      - alertname: RaftkmsRelayCertificateExpires
        eval_time: 2m
        exp_alerts:
          - exp_labels:
              severity: warning
              job: relay
              instance: node:26679
            exp_annotations:
              summary: "The certificate of relay node:26679 expires within 30 days. To renew it, first run `sudo raftkms cluster cert request --print -c /var/lib/raftkms-relay/relay.toml` on that host."

  - name: "not RaftkmsRelayCertificateExpires"
    interval: 15s
    input_series:
      - series: 'raftkms_relay_certificate_seconds_left{job="relay",instance="node:26679"}'
        values: '2700000+0x10'
    alert_rule_test:
      - alertname: RaftkmsRelayCertificateExpires
        eval_time: 2m
        exp_alerts: []
