# Alerts for raftkms. Use one Prometheus job per cluster, with a name that begins with raftkms (see prometheus.yml).
# The commands in the summaries assume that the member's home directory is /var/lib/raftkms.
# The line "concern" above an alert names its row in the table of severities, which members export as raftkms_concern_patience_seconds.
# An alert is critical if that row is DOWN: stake is being lost, or soon will be. It is a warning if the row is DEGRADED.
# Members of 0.4.0 lack raftkms_problem, so an alert that could fire for them must not depend on that metric.
# The *.test.yml files test when each alert fires and when it does not. chaos-tests/suites/monitoring runs them.
groups:
  - name: raftkms
    rules:
      # The chains that are expected to sign: a member has the key in its configuration, and the key is enrolled and not sealed.
      # A paused key that has not signed here yet is being prepared. If no member answers, the last known chains are kept.
      # The two terms about the state add the chains that have not returned from a recovery.
      - record: raftkms:chain_in_use
        expr: >-
          max by (job, chain) (
            max by (job, chain, address) (raftkms_key_enrolled) == 1
            unless max by (job, chain, address) (raftkms_key_sealed) == 1
            unless (
              max by (job, chain, address) (raftkms_key_paused) == 1
              and on (job, chain) max by (job, chain) (raftkms_last_signed_height) == 0
            )
          )
          or
          max by (job, chain) (raftkms_chain_state{state="mark_unconfirmed"}) == 1
          or
          max by (job, chain) (raftkms_chain_state{state=~"not_enrolled|key_unusable"}) == 1
          unless on (job, chain) raftkms_key_enrolled
          or
          max by (job, chain) (raftkms:chain_in_use) and on (job) max by (job) (up{job=~"raftkms.*"}) == 0

      # The chains that an operator has stopped. A pause or max_height counts for an hour: after that, it may have been forgotten.
      - record: raftkms:chain_stopped
        expr: >-
          max by (job, chain) (raftkms_chain_state{state=~"prepared|not_configured|moved_out"})
          or
          max by (job, chain) (raftkms_chain_state{state="paused"})
          unless on (job, chain) raftkms_chain_state{state="paused"} offset 1h
          unless on (job, chain) raftkms_key_second_signer == 1
          or
          max by (job, chain) (raftkms_chain_state{state="refused"})
          and on (chain) (
            increase(raftkms_unsigned_total{code="above_max_height"}[2m]) > 0
            or increase(raftkms_relay_unsigned_total{code="above_max_height"}[2m]) > 0
          )
          unless on (job, chain) raftkms_chain_state{state="refused"} offset 1h

      # The chains that have no use for a vote, so that none is lost. The range gives a new leader time to see that too.
      - record: raftkms:chain_waiting
        expr: max by (job, chain) (max_over_time(raftkms_chain_waiting[1m])) == 1

      # The members whose view counts. A member that is cut off has an outdated view. The range bridges a change of the leader.
      - record: raftkms:recent_leader
        expr: max by (job, instance) (max_over_time(raftkms_leader[1m])) == 1

      # This alert and the next three need RPC and x/slashing.
      # concern: tombstoned
      - alert: RaftkmsTombstoned
        expr: >-
          max by (job, chain) (
            (
              max_over_time(raftkms_problem{concern="tombstoned"}[1m])
              or max_over_time(raftkms_slashing_standing{standing="tombstoned"}[1m]) and on (job, chain) raftkms:chain_in_use
            )
            and on (job, instance) raftkms:recent_leader
          )
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: the validator is tombstoned for a double signature, and can never return. Find and stop any other signer that has the key. Run `sudo raftkms status` to see what to do."

      # concern: jailed
      - alert: RaftkmsJailed
        expr: >-
          max by (job, chain) (
            (
              max_over_time(raftkms_problem{concern="jailed"}[1m])
              or max_over_time(raftkms_slashing_standing{standing="jailed"}[1m]) and on (job, chain) raftkms:chain_in_use
            )
            and on (job, instance) raftkms:recent_leader
          )
          unless on (job, chain) ALERTS{alertname="RaftkmsTombstoned"}
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: the validator is jailed. Run `sudo raftkms status` to see what to fix before you unjail it."

      # concern: jail_ahead
      - alert: RaftkmsJailAhead
        expr: >-
          max by (job, chain) (max_over_time(raftkms_problem{concern="jail_ahead"}[1m]) and on (job, instance) raftkms:recent_leader)
          unless on (job, chain) ALERTS{alertname=~"RaftkmsJailed|RaftkmsTombstoned"}
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: the validator has missed too many blocks, and will be jailed even if it signs. Run `sudo raftkms status` to see at which block, and what to do then."

      # concern: low_allowance
      - alert: RaftkmsLowAllowance
        expr: max by (job, chain) (max_over_time(raftkms_problem{concern="low_allowance"}[1m]) and on (job, instance) raftkms:recent_leader)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: the validator signs, but has missed a quarter or more of the blocks that the chain allows. Postpone maintenance. Run `sudo raftkms status` to see how long an outage may last."

      # Needs RPC and x/upgrade. An upgrade is no problem, so the status stays OK.
      # concern: none
      - alert: RaftkmsUpgradeAhead
        expr: min by (job, chain) (min_over_time(raftkms_upgrade_seconds[1m]) and on (job, instance) raftkms:recent_leader) < 3600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }} upgrades within an hour, and its nodes then need the new binary. Run `sudo raftkms status` to see the upgrade's name and height."

      # Rounds count too: a chain that cannot agree stays at its height, while its validators keep voting.
      # concern: not_signing
      - alert: RaftkmsNotSigning
        expr: >-
          max by (job, chain) (raftkms:chain_in_use)
          unless
          max by (job, chain) (changes(raftkms_last_signed_height[2m]) + changes(raftkms_last_signed_round[2m])) > 0
          unless on (job, chain) raftkms:chain_stopped
          unless on (job, chain) raftkms:chain_waiting
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: nothing has been signed for 3 minutes. Run `sudo raftkms status` to see the cause and the fix."

      # Leaving the set for an unknown reason may be a jailing, so it is critical for an hour.
      # During an outage, nobody may have seen the validator leave.
      # An inactive validator lacks stake, unless the leader doubts that: a consumer chain does not show a jailing on its provider.
      # concern: left_set
      - alert: RaftkmsLeftValidatorSet
        expr: >-
          max by (job, chain) (max_over_time(raftkms_chain_state{state="not_in_validator_set"}[1m]))
          and on (job, chain) (
            changes(raftkms_last_signed_height[1h]) > 0 and min_over_time(raftkms_last_signed_height[1h]) > 0
            or increase(raftkms_commits_total{result=~"in_time|late|missing"}[1h]) > 0
            or max_over_time(ALERTS{alertname="RaftkmsNotSigning", alertstate="firing"}[1h])
            unless on (job, chain) raftkms_chain_state{state="not_in_validator_set"} offset 1h
          )
          unless on (job, chain) ALERTS{alertname=~"RaftkmsJailed|RaftkmsTombstoned"}
          unless on (job, chain) (
            max_over_time(raftkms_slashing_standing{standing="inactive"}[1m]) and on (job, instance) raftkms:recent_leader
            unless on (job, instance, chain) max_over_time(raftkms_problem{concern="left_set"}[1m])
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: the validator is not in the validator set. It may be jailed, or the cluster may have the wrong key. Run `sudo raftkms status` to see what to fix before you unjail it."

      # concern: outside_set
      - alert: RaftkmsOutsideValidatorSet
        expr: >-
          raftkms:chain_waiting and on (job, chain) max_over_time(raftkms_chain_state{state="not_in_validator_set"}[1m])
          unless on (job, chain) ALERTS{alertname=~"RaftkmsJailed|RaftkmsTombstoned"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: the validator is outside the active set, and its node is connected. Run `sudo raftkms status` to see how it can return."

      # concern: waiting
      - alert: RaftkmsChainHalted
        expr: raftkms:chain_waiting and on (job, chain) max_over_time(raftkms_chain_state{state="halted"}[1m])
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }} is halted, and waits for other validators. Your vote is delivered, so keep the node running. Run `sudo raftkms status` to see the height."

      # concern: waiting
      - alert: RaftkmsWaitingForGenesis
        expr: raftkms:chain_waiting and on (job, chain) raftkms_last_signed_height == 0 and on (job, chain) raftkms_chain_state{state=~"mark_unconfirmed|waiting_for_node"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: the node seems to wait for genesis. If the genesis time has passed, read the node's log, and run `sudo raftkms status`."

      # Nodes that have lost their peers can look like either wait. Two separate halts do not add up.
      # concern: overdue
      - alert: RaftkmsWaitingTooLong
        expr: >-
          max by (job, chain) (
            ALERTS{alertname="RaftkmsChainHalted"} and ALERTS{alertname="RaftkmsChainHalted"} offset 2h
            or ALERTS{alertname="RaftkmsWaitingForGenesis"} and ALERTS{alertname="RaftkmsWaitingForGenesis"} offset 12h
          )
          unless on (job, chain) changes(raftkms_last_signed_height[2h]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }} has shown no block for hours. If a block explorer shows new blocks, the validator is missing them. Run `sudo raftkms status` to see what to check."

      # The position can advance while votes are lost: a key may fail after the reservation, or one of two keys may be idle.
      # The leader's verdict also covers a key that is not enrolled.
      # The last two states have their own alerts. One member that is cut off does not count, and neither does a change of the cause.
      # concern: not_signing
      - alert: RaftkmsChainDown
        expr: >-
          (
            raftkms:chain_in_use and on (job, chain) raftkms_chain_state
            unless on (job, chain) raftkms:chain_stopped
            unless on (job, chain) raftkms:chain_waiting
            or max by (job, chain) (raftkms_problem{concern="not_signing", chain!=""} and on (job, instance) raftkms_leader == 1)
          )
          unless on (job, chain) raftkms_chain_state{state=~"signing|missing_from_commits|network_mismatch"}
          unless on (job, chain) ALERTS{alertname="RaftkmsNotSigning", alertstate="firing"}
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: votes have been getting lost for 5 minutes. Run `sudo raftkms status` to see the cause and the fix."

      # Needs RPC. Chains jail by the ratio of missed blocks, the Cosmos SDK by default at a half. The status has the same limit.
      # A single outage of less than two minutes leaves the range before the alert fires.
      # The blocks that a takeover costs do not count. Their series appears with the first of them.
      # concern: missing_blocks
      - alert: RaftkmsMissingBlocks
        expr: >-
          (
            (
              sum by (job, chain) (increase(raftkms_commits_total{result=~"late|missing"}[5m]))
              - sum by (job, chain) (increase(raftkms_missed_blocks_total{cause="takeover"}[5m]))
              or sum by (job, chain) (increase(raftkms_commits_total{result=~"late|missing"}[5m]))
            ) > 2
          )
          / sum by (job, chain) (increase(raftkms_commits_total{result=~"in_time|late|missing"}[5m])) >= 0.2
          and on (job, chain) raftkms:chain_in_use
          unless on (job, chain) raftkms:chain_stopped
          unless on (job, chain) raftkms:chain_waiting
          unless on (job, chain) ALERTS{alertname="RaftkmsNotSigning", alertstate="firing"}
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: the validator is missing {{ $value | humanizePercentage }} of the blocks, and can be jailed. Run `sudo raftkms chain missed {{ $labels.chain }}` to see why."

      # Needs RPC and x/slashing. It fires without delay, because a strict window can be used up in minutes.
      # The leader's verdict includes its estimate while the only node is down. A member that is cut off must not count even briefly.
      # The last term is for members of 0.4.0, which make no estimates. It ends 5 minutes after the chain's count has stopped rising.
      # concern: near_jail
      - alert: RaftkmsNearJail
        expr: >-
          max by (job, chain) (raftkms_slashing_jail_seconds)
          and on (job, chain) (
            max_over_time((raftkms_problem{concern="near_jail"} and on (job, instance) raftkms_leader == 1)[1m:15s])
            or raftkms_slashing_missed_blocks / raftkms_slashing_allowed_blocks >= 0.25
            and raftkms_slashing_missed_blocks > min_over_time(raftkms_slashing_missed_blocks[5m])
            unless raftkms_slashing_estimated
          )
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: the validator has missed a quarter or more of the blocks that the chain allows, and can be jailed in {{ $value | humanizeDuration }}. Run `sudo raftkms status` to see the cause and the fix."

      # The range bridges a change of the leader, and the moments in which a failing node answers.
      # concern: attention
      - alert: RaftkmsRpcFailing
        expr: >-
          max by (job, chain) (avg_over_time(raftkms_chain_rpc_failing[2m])) > 0.5
          and on (job, chain) raftkms:chain_in_use
          unless on (job, chain) raftkms:chain_waiting
          unless on (job, chain) raftkms:chain_stopped
          unless on (job, chain) ALERTS{alertname="RaftkmsNotSigning", alertstate="firing"}
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: the cluster cannot read the chain's RPC, so missed blocks and a second signer can go unnoticed. Run `sudo raftkms status` to see the error, and how to fix RPC."

      # The status calls this commit_check_lags. Only the leader reports it, and the range bridges a change of the leader.
      # concern: attention
      - alert: RaftkmsCommitCheckLags
        expr: max by (job, chain) (max_over_time(raftkms_commit_check_lags[2m])) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: the leader checks blocks late, so a second signer may be noticed late, or not at all. Give the members and the relay more processor time. Run `sudo raftkms status` to see whether votes are late too."

      # A node that is catching up requests old positions and is refused, but only briefly.
      # concern: not_signing
      - alert: RaftkmsVotesRefused
        expr: >-
          sum by (job, chain) (increase(raftkms_requests_total{kind=~"proposal|prevote|precommit", outcome="refused"}[2m])) > 0
          unless on (job, chain)
          sum by (job, chain) (increase(raftkms_requests_total{kind=~"proposal|prevote|precommit", outcome="signed"}[2m])) > 0
          unless on (job, chain) raftkms:chain_stopped
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: every vote is being refused. Run `sudo raftkms status` to see the cause and the fix."

      # Fires even if votes are being signed. A relay refuses some requests without asking a member.
      # A takeover refuses proposals until its mark is confirmed. Its blocks are counted a little later.
      # concern: attention
      - alert: RaftkmsProposalRefused
        expr: >-
          (
            sum by (job, chain) (increase(raftkms_lost_proposals_total[10m])) > 0
            or on (chain)
            sum by (job, chain) (increase(raftkms_relay_lost_proposals_total[10m])) > 0
          )
          unless on (chain) increase(raftkms_missed_blocks_total{cause="takeover"}[10m]) > 0
          unless on (chain) max_over_time(raftkms_chain_state{state="mark_unconfirmed"}[2m]) == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: a proposal was refused, so the validator lost a block. To see why, run `sudo raftkms status` or search the log for `refused proposal`."

      # Celestia's raw bytes can be refused while every vote is signed.
      # concern: attention
      - alert: RaftkmsRawBytesRefused
        expr: >-
          sum by (job, chain) (increase(raftkms_requests_total{kind="raw", outcome="refused"}[10m])) > 0
          or on (chain)
          sum by (job, chain) (increase(raftkms_relay_requests_total{kind="raw", outcome="refused"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: a request to sign raw bytes was refused, so the node cannot send its compact blocks. Run `sudo raftkms status` to see why."

      # Needs rpc for the chain. The chain counts these blocks as missed, and can jail the validator.
      # concern: missing_blocks
      - alert: RaftkmsMissingFromCommits
        expr: max by (job, chain) (raftkms_chain_state{state="missing_from_commits"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: votes or proposals are signed, but are missing from the commits. Run `sudo raftkms status` to see what to check."

      # On some networks votes are still signed, and only the proposals are lost.
      # concern: not_signing
      - alert: RaftkmsNetworkMismatch
        expr: max by (job, chain) (raftkms_chain_state{state="network_mismatch"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }} is losing votes or proposals because of a network mismatch. Run `sudo raftkms status` to see which setting or upgrade the chain needs."

      # concern: none
      - alert: RaftkmsNoMember
        expr: max by (job) (up{job=~"raftkms.*"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No member of {{ $labels.job }} is reachable, so Prometheus cannot tell whether the cluster is signing. Start the members. If they are running, open their HTTP ports to Prometheus."

      # concern: none
      - alert: RaftkmsNotWatched
        expr: absent(up{job=~"raftkms.*"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus is not scraping any raftkms member, so no other alert can fire. Add a job whose name begins with raftkms."

      # concern: no_leader
      - alert: RaftkmsNoLeader
        expr: max by (job) (raftkms_leader) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has no leader and cannot sign. Run `sudo raftkms status` to see which members are missing, and start them."

      # concern: member_down
      - alert: RaftkmsMemberDown
        expr: up{job=~"raftkms.*"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is unreachable. Start the member. If its disk is lost, replace the member within a day with `sudo raftkms cluster replace`. If the member was replaced or removed, delete its scrape target."

      # Also fires when a majority would remain, but without the key or with too few shares.
      # concern: member_down
      - alert: RaftkmsQuorumAtRisk
        expr: max by (job) (raftkms_failures_tolerated) == 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} will stop signing if one more member fails. Run `sudo raftkms status` to see which members are unreachable or lack a key or share."

      # While a cluster changes to shares, its whole keys still sign, and a member may fail.
      # concern: not_signing
      - alert: RaftkmsTooFewShares
        expr: >-
          max by (job, address) (raftkms_shares_fitting - raftkms_shares_threshold) < 0
          unless on (job) raftkms_failures_tolerated > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has too few shares of key {{ $labels.address }} to sign. Run `sudo raftkms status` to see which members are unreachable, and start them."

      # concern: attention
      - alert: RaftkmsShareDoesNotFit
        expr: >-
          raftkms_shares_fitting < raftkms_shares_threshold
          and on (job, address) raftkms_shares_fitting >= raftkms_shares_threshold
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no matching share of key {{ $labels.address }}, or cannot reach the other members. Run `sudo raftkms status` to see what to do."

      # concern: attention
      - alert: RaftkmsResharingUnfinished
        expr: max by (job, address) (raftkms_shares_unfinished) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} still holds old shares of key {{ $labels.address }}. Start all members, then run `sudo raftkms status` to see any remaining steps."

      # concern: attention
      - alert: RaftkmsRemovedShareFits
        expr: max by (job, address) (raftkms_shares_former_holders) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A member that was removed from {{ $labels.job }} still holds a usable share of key {{ $labels.address }}. Run `sudo raftkms status` to see how to replace the shares."

      # concern: attention
      - alert: RaftkmsShareNotSaved
        expr: raftkms_shares_unsaved > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} holds its share of key {{ $labels.address }} only in memory. Do not restart the member. Run `sudo raftkms status` to find the share file, and make it writable."

      # concern: attention
      - alert: RaftkmsStandbyUnfit
        expr: max by (job, chain) (raftkms_standby_nodes_unfit) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: a standby node is down, behind or voting badly. Run `sudo raftkms status` to see the host and the fix."

      # concern: attention
      - alert: RaftkmsLinkDown
        expr: >-
          sum by (job, instance, chain) (raftkms_links_by_state{state=~"dialing|handshake"}) > 0
          and on (job, chain) raftkms:chain_in_use
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot reach a validator node of {{ $labels.chain }}. Run `sudo raftkms cluster status --chain-id {{ $labels.chain }}` and check the ERROR column."

      # concern: attention
      - alert: RaftkmsSlowSignatures
        expr: histogram_quantile(0.99, sum by (job, chain, le) (rate(raftkms_signature_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: the p99 signing latency is above 0.5 s. If fsync is slow on the leader, run `sudo raftkms cluster transfer` on its host."

      # The level at which members warn by default: warn_free_mb under [disk].
      # concern: attention
      - alert: RaftkmsDiskSpaceLow
        expr: raftkms_disk_free_bytes < 1024 * 1024 * 1024
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has only {{ $value | humanize1024 }}B left for its data directory. Free up space, or run `sudo raftkms cluster drain` on that host and enlarge the disk."

      # concern: attention
      - alert: RaftkmsCertificateExpires
        expr: raftkms_certificate_seconds_left < 30 * 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: the certificate expires in {{ $value | humanizeDuration }}. To renew it, first run `sudo raftkms cluster cert request` on that host."

      # Tokens that were created together expire together, and all members then stop signing.
      # concern: expiring
      - alert: RaftkmsTokenExpires
        expr: raftkms_tokens_expiring > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }}: the Vault token expires soon or has expired, and cannot be renewed. Write a new token to the file that `sudo raftkms status` names."

      # concern: attention
      - alert: RaftkmsCaExpires
        expr: min by (job) (raftkms_ca_seconds_left) < 60 * 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }}: the CA certificate expires in {{ $value | humanizeDuration }}. Create a new CA with `raftkms cluster cert new-ca --ca ca --out ca2`."

      # Open connections survive the expiry, so no other alert fires before a reconnection stops every chain.
      # concern: expiring
      - alert: RaftkmsCertificateAboutToExpire
        expr: >
          label_replace(raftkms_certificate_seconds_left < 7 * 86400, "owner", "member", "", "")
          or label_replace(raftkms_relay_certificate_seconds_left < 7 * 86400, "owner", "relay", "", "")
          or label_replace(min by (job) (raftkms_ca_seconds_left) < 7 * 86400, "owner", "CA", "", "")
        labels:
          severity: critical
        annotations:
          summary: "The certificate of the {{ $labels.owner }}{{ with $labels.instance }} {{ . }}{{ end }} expires within 7 days, or has expired. The next reconnection after that stops signing. Run `sudo raftkms cluster cert show` on a member, and renew the certificate."

      # Certificates are checked against this clock. Prometheus' own clock is the reference.
      # concern: attention
      - alert: RaftkmsClockOff
        expr: abs(raftkms_time_seconds - timestamp(raftkms_time_seconds)) > 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: the clock is off by {{ $value | humanizeDuration }}. Fix NTP on that host, then check the certificates with `sudo raftkms cluster cert show`."

      # A conflict between two declared nodes is normal.
      # concern: attention
      - alert: RaftkmsConflict
        expr: >-
          sum by (job, chain) (increase(raftkms_contradictions_total[10m])) > 0
          or on (chain)
          sum by (job, chain) (increase(raftkms_relay_contradictions_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} refused to sign twice at one position{{ with $labels.chain }} of {{ . }}{{ end }}. Run `sudo raftkms audit conflicts` to see which node sent the request. Such refusals are expected after a rollback of the chain. Otherwise, that node contradicted itself, or an undeclared node uses the key."

      # concern: second_signer
      - alert: RaftkmsCopiedKey
        expr: sum by (job, chain) (increase(raftkms_commits_total{result="foreign"}[1h])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: another signer is using the key. Stop that signer permanently. Until you find that signer, stop signing in this cluster with `sudo raftkms pause --chain-id {{ $labels.chain }}`."

      # The cause of the pause is in the replicated ledger, so every member reports it. The range covers a restart of all members.
      # concern: second_signer
      - alert: RaftkmsPausedForSecondSigner
        expr: max by (job, chain, address) (last_over_time(raftkms_key_second_signer[5m])) == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: key {{ $labels.address }} is paused because another signer used it. Stop that signer permanently, and only then run `sudo raftkms resume --chain-id {{ $labels.chain }}`."

      # concern: attention
      - alert: RaftkmsWrongChain
        expr: sum by (job, instance, chain) (increase(raftkms_unsigned_total{code="wrong_chain"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: a validator node{{ with $labels.chain }} of {{ . }}{{ end }} is sending requests for a different chain. Run `sudo raftkms status` to see both chain ids and the fix."

      # Without a leader, a member may not know yet which keys are enrolled.
      # concern: attention
      - alert: RaftkmsKeyNotEnrolled
        expr: max by (job, chain, address) (raftkms_key_enrolled) == 0 and on (job) max by (job) (raftkms_leader) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: key {{ $labels.address }} is not enrolled and cannot sign. Run `sudo raftkms status` to see the next step."

      # A sealed key was moved out on purpose, so its alert ends after six hours.
      # concern: stopped
      - alert: RaftkmsKeyStopped
        expr: >-
          (max by (job, chain, address) (raftkms_key_paused) == 1 or max by (job, chain, address) (raftkms_key_sealed) == 1)
          unless (
            max by (job, chain, address) (raftkms_key_sealed) == 1
            and max by (job, chain, address) (max_over_time(raftkms_key_sealed[1d] offset 6h)) == 1
          )
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: key {{ $labels.address }} is paused or sealed. If the key is paused, find out why before you run `sudo raftkms resume --chain-id {{ $labels.chain }}`. If the key is sealed, remove it from raftkms.toml."

      # One hour is longer than typical host maintenance.
      # concern: maintenance
      - alert: RaftkmsDrained
        expr: raftkms_drained == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has been drained for an hour and does not lead. When maintenance is finished, run `sudo raftkms cluster undrain` on that host."

      # concern: member_down
      - alert: RaftkmsRestartLoop
        expr: changes(process_start_time_seconds{job=~"raftkms.*"}[15m]) > 2
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps restarting. Find the RK code in the log of that member, and look up the code in docs/reference/messages.md. To check its configuration, run `sudo raftkms config check /var/lib/raftkms/raftkms.toml`."

  - name: raftkms-relays
    rules:
      # If a chain loses votes because of a relay, the members' alerts about that chain are critical.
      # The job is named relay or relays, with any suffix such as -eu. The job of an IBC relayer does not match.
      # concern: relay_down
      - alert: RaftkmsRelayDown
        expr: up{job=~"relays?([^a-z].*)?"} == 0
        for: 30s
        labels:
          severity: warning
        annotations:
          summary: "Relay {{ $labels.instance }} is unreachable, so its nodes may have no signer. Check `journalctl -u raftkms-relay` on that host."

      # concern: relay_down
      - alert: RaftkmsRelayNotReady
        expr: raftkms_relay_cluster_ready == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Relay {{ $labels.instance }} cannot get signatures. Its /readyz endpoint shows why."

      # A chain that is being prepared, is paused or was moved out is covered by the members' alerts.
      # So is a chain that signs through another node.
      # concern: not_signing
      - alert: RaftkmsRelayChainNotReady
        expr: >-
          max by (job, instance, chain) (raftkms_relay_chain_not_ready{code!~"not_enrolled|paused|sealed|key_not_configured"})
          unless on (job, instance) raftkms_relay_cluster_ready == 0
          unless on (chain) (raftkms_chain_state{state="signing"} and on (job, instance) raftkms:recent_leader)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Relay {{ $labels.instance }} cannot get signatures for {{ $labels.chain }}. Run `sudo raftkms status` on a member to see the cause and the fix."

      # concern: attention
      - alert: RaftkmsRelayLinkDown
        expr: >-
          sum by (job, instance, chain) (raftkms_relay_links_by_state{state!="admitted"}) > 0
          unless on (job, instance, chain) raftkms_relay_chain_not_ready{code=~"not_enrolled|paused|sealed|key_not_configured"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A validator node{{ with $labels.chain }} of {{ . }}{{ end }} is not sending requests to relay {{ $labels.instance }}. Run `sudo raftkms cluster status{{ with $labels.chain }} --chain-id {{ . }}{{ end }}` on a member to see the link and its error."

      # concern: attention
      - alert: RaftkmsRelayCertificateExpires
        expr: raftkms_relay_certificate_seconds_left < 30 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The certificate of relay {{ $labels.instance }} expires within 30 days. To renew it, first run `sudo raftkms cluster cert request --print -c /var/lib/raftkms-relay/relay.toml` on that host."
