# Alerts for raftkms. One Prometheus job is one cluster, and its name begins with raftkms (prometheus.yml).
# FILE is the raftkms.toml of a running member. critical: votes are being lost, or one more failure would lose them.
# The *.test.yml files have cases for and against each alert; chaos-tests/suites/monitoring runs them.
groups:
  - name: raftkms
    rules:
      # The chains that are expected to sign: a member has the key in its configuration, and the key is enrolled and not sealed.
      # A paused key that has not signed here yet is being prepared. While no member answers, the last known chains stay.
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
          max by (job, chain) (raftkms:chain_in_use) and on (job) max by (job) (up{job=~"raftkms.*"}) == 0

      # Rounds count too: a chain that cannot agree stays at its height, while its validators vote on.
      - alert: RaftkmsNotSigning
        expr: >-
          max by (job, chain) (raftkms:chain_in_use)
          unless
          max by (job, chain) (changes(raftkms_last_signed_height[2m]) + changes(raftkms_last_signed_round[2m])) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: nothing signed for 3 minutes. Its line in `raftkms cluster status -c FILE` has the cause and the command that helps."

      # A node that catches up is refused what was signed before, but not for long.
      - alert: RaftkmsVotesRefused
        expr: >-
          sum by (job, chain) (increase(raftkms_requests_total{kind=~"proposal|prevote|precommit", outcome="refused"}[2m])) > 0
          unless on (job, chain)
          sum by (job, chain) (increase(raftkms_requests_total{kind=~"proposal|prevote|precommit", outcome="signed"}[2m])) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: every vote is refused. `raftkms cluster status -c FILE` says why, and which command helps."

      # Also while votes are signed. A relay refuses some requests without asking a member.
      - alert: RaftkmsProposalRefused
        expr: >-
          sum by (job, chain) (increase(raftkms_requests_total{kind="proposal", outcome="refused"}[10m])) > 0
          or on (chain)
          sum by (job, chain) (increase(raftkms_relay_requests_total{kind="proposal", outcome="refused"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: a proposal was refused, which costs a block. `raftkms cluster status -c FILE` and the log line `refused proposal` say why."

      # Celestia's raw bytes can be refused while every vote is signed.
      - alert: RaftkmsRawBytesRefused
        expr: >-
          sum by (job, chain) (increase(raftkms_requests_total{kind="raw", outcome="refused"}[10m])) > 0
          or on (chain)
          sum by (job, chain) (increase(raftkms_relay_requests_total{kind="raw", outcome="refused"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: raw bytes were refused, so the node cannot send its compact blocks. `raftkms cluster status -c FILE` says why."

      # Needs rpc for the chain. The chain counts these blocks as missed, and jails for them.
      - alert: RaftkmsMissingFromCommits
        expr: max by (job, chain) (raftkms_chain_state{state="missing_from_commits"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: votes or proposals are signed, but missing from the commits. `raftkms cluster status -c FILE` says which, and what to check."

      # On some networks votes are signed meanwhile, and only the proposals are lost.
      - alert: RaftkmsNetworkMismatch
        expr: max by (job, chain) (raftkms_chain_state{state="network_mismatch"}) == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }} is not served as the network that it is, and loses votes or proposals. `raftkms cluster status -c FILE` names the setting or the upgrade that it needs."

      - alert: RaftkmsNoMember
        expr: max by (job) (up{job=~"raftkms.*"}) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No member of {{ $labels.job }} answers, so nothing tells whether it signs. Start them; if they run, open their HTTP ports to Prometheus."

      - alert: RaftkmsNotWatched
        expr: absent(up{job=~"raftkms.*"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus asks no raftkms member, so no other alert can fire. Its configuration needs a job whose name begins with raftkms."

      - alert: RaftkmsNoLeader
        expr: max by (job) (raftkms_leader) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has no leader and signs nothing. `raftkms cluster status -c FILE` names the members that are missing: start them."

      - alert: RaftkmsMemberDown
        expr: up{job=~"raftkms.*"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not answer. Start it there; if its disk is lost, run `raftkms cluster replace` within the day."

      # Also when a majority would remain, but without the key or with too few shares.
      - alert: RaftkmsQuorumAtRisk
        expr: max by (job) (raftkms_failures_tolerated) == 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} stops signing if one more member fails. `raftkms cluster status -c FILE` names the members that are unreachable, or lack a key or share."

      # While a cluster changes to shares, its whole keys still sign, and a member may fail.
      - alert: RaftkmsTooFewShares
        expr: >-
          max by (job, address) (raftkms_shares_fitting - raftkms_shares_threshold) < 0
          unless on (job) raftkms_failures_tolerated > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has too few shares of key {{ $labels.address }} to sign. Start the members that `raftkms cluster status -c FILE` shows without an answer."

      - alert: RaftkmsShareDoesNotFit
        expr: >-
          raftkms_shares_fitting < raftkms_shares_threshold
          and on (job, address) raftkms_shares_fitting >= raftkms_shares_threshold
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no share of key {{ $labels.address }} that fits the others, or cannot reach them. `raftkms cluster status -c FILE` says what to do."

      - alert: RaftkmsResharingUnfinished
        expr: max by (job, address) (raftkms_shares_unfinished) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} still keeps old shares of key {{ $labels.address }}. Start all members; `raftkms cluster status -c FILE` says what else to do."

      - alert: RaftkmsRemovedShareFits
        expr: max by (job, address) (raftkms_shares_former_holders) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "A member that was removed from {{ $labels.job }} still has a share of key {{ $labels.address }} that fits. `raftkms cluster status -c FILE` says how to replace the shares."

      - alert: RaftkmsShareNotSaved
        expr: raftkms_shares_unsaved > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has its share of key {{ $labels.address }} only in memory. Do not restart it: make the share file writable. `raftkms cluster status -c FILE` names the file."

      - alert: RaftkmsLinkDown
        expr: >-
          sum by (job, instance, chain) (raftkms_links_by_state{state=~"dialing|handshake"}) > 0
          and on (job, chain) raftkms:chain_in_use
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot reach a validator node of {{ $labels.chain }}. The ERROR in `raftkms cluster status -c FILE` says why."

      - alert: RaftkmsSlowSignatures
        expr: histogram_quantile(0.99, sum by (job, chain, le) (rate(raftkms_signature_seconds_bucket[5m]))) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: 1 in 100 signatures takes over 0.5 s. If fsync on the leader is slow, run `raftkms cluster transfer -c FILE` there."

      # The level at which members warn by default: warn_free_mb under [disk].
      - alert: RaftkmsDiskSpaceLow
        expr: raftkms_disk_free_bytes < 1024 * 1024 * 1024
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left for data/. Free some, or run `raftkms cluster drain -c FILE` there and enlarge the disk."

      - alert: RaftkmsCertificateExpires
        expr: raftkms_certificate_seconds_left < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: certificate expires in {{ $value | humanizeDuration }}. Renew it: `raftkms cluster cert request -c FILE` there is the first step."

      - alert: RaftkmsCaExpires
        expr: min by (job) (raftkms_ca_seconds_left) < 60 * 86400
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }}: the CA expires in {{ $value | humanizeDuration }}. Make a new one: `raftkms cluster cert new-ca --ca ca --out ca2`."

      # Certificates are checked against this clock. Prometheus' own clock is the reference.
      - alert: RaftkmsClockOff
        expr: abs(raftkms_time_seconds - timestamp(raftkms_time_seconds)) > 2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: clock is off by {{ $value | humanizeDuration }}. Repair NTP there, then check `raftkms cluster cert show -c FILE`."

      # In this rule and in RaftkmsWrongChain, the second half is for members of a release whose counters name no chain.
      - alert: RaftkmsConflict
        expr: >-
          sum by (job, chain) (increase(raftkms_unsigned_total{code="conflict"}[10m])) > 0
          or on (job)
          sum by (job) (increase(raftkms_refusals_total{reason="conflict"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} refused to sign twice at one position{{ with $labels.chain }} of {{ . }}{{ end }}. `raftkms audit conflicts -c FILE` names the node that asked: look for a second node with the key."

      - alert: RaftkmsCopiedKey
        expr: sum by (job, chain) (increase(raftkms_commits_total{result="foreign"}[1h])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: another signer uses the key. Stop it for good; until it is found, `raftkms pause -c FILE` stops the key here."

      - alert: RaftkmsWrongChain
        expr: >-
          sum by (job, instance, chain) (increase(raftkms_unsigned_total{code="wrong_chain"}[10m])) > 0
          or on (job, instance)
          sum by (job, instance) (increase(raftkms_wrong_chain_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: a validator node{{ with $labels.chain }} of {{ . }}{{ end }} asks for another chain. `raftkms cluster status -c FILE` names both: correct raftkms.toml there."

      # Without a leader, a member may not know yet which keys are enrolled.
      - alert: RaftkmsKeyNotEnrolled
        expr: max by (job, chain, address) (raftkms_key_enrolled) == 0 and on (job) max by (job) (raftkms_leader) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: key {{ $labels.address }} is not enrolled and signs nothing. `raftkms cluster status -c FILE` has the next command."

      # A sealed key was moved out on purpose, so its alert ends after six hours.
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
          summary: "{{ $labels.chain }}: key {{ $labels.address }} is paused or sealed. If paused, find out why, then `raftkms resume`; if sealed, take it out of raftkms.toml."

      # Longer than planned work on a host.
      - alert: RaftkmsDrained
        expr: raftkms_drained == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has been drained for an hour and does not lead. After the work there, run `raftkms cluster undrain -c FILE` on it."

      - alert: RaftkmsRestartLoop
        expr: changes(process_start_time_seconds{job=~"raftkms.*"}[15m]) > 2
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} restarts again and again. Its log has a code RK-nnnn for docs/messages.md; `raftkms config check FILE` finds mistakes in the configuration."

  - name: raftkms-relays
    rules:
      - alert: RaftkmsRelayDown
        expr: up{job=~"relay.*"} == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "Relay {{ $labels.instance }} does not answer, and its nodes may have no signer. Look at `journalctl -u raftkms-relay` there."

      # In this rule and in RaftkmsRelayLinkDown, the second half is for relays of a release whose gauges name no chain.
      - alert: RaftkmsRelayNotReady
        expr: raftkms_relay_cluster_ready == 0 or (raftkms_relay_ready == 0 unless raftkms_relay_cluster_ready)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Relay {{ $labels.instance }} gets no signatures. Its /readyz says why."

      # A chain that is being prepared, is paused or was moved out is left to the alerts of the members.
      - alert: RaftkmsRelayChainNotReady
        expr: >-
          max by (job, instance, chain) (raftkms_relay_chain_not_ready{code!~"not_enrolled|paused|sealed|key_not_configured"})
          unless on (job, instance) raftkms_relay_cluster_ready == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Relay {{ $labels.instance }} gets no signatures for {{ $labels.chain }}. `raftkms cluster status -c FILE` on a member has the cause and the command that helps."

      - alert: RaftkmsRelayLinkDown
        expr: >-
          sum by (job, instance, chain) (raftkms_relay_links_by_state{state!="admitted"}) > 0
          unless on (job, instance, chain) raftkms_relay_chain_not_ready{code=~"not_enrolled|paused|sealed|key_not_configured"}
          or
          raftkms_relay_links - raftkms_relay_links_admitted > 0 unless raftkms_relay_cluster_ready
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A validator node{{ with $labels.chain }} of {{ . }}{{ end }} does not ask relay {{ $labels.instance }}. `raftkms cluster status -c FILE` on a member shows the link and its error."

      - alert: RaftkmsRelayCertificateExpires
        expr: raftkms_relay_certificate_seconds_left < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The certificate of relay {{ $labels.instance }} expires within 14 days. Run `raftkms cluster relay renew`."
