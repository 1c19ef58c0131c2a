# Alerts for raftkms. One Prometheus job is one cluster, and its name begins with raftkms (prometheus.yml).
# FILE is the raftkms.toml of a running member. critical: votes are being lost, or one more failure would lose them.
# raftkms.test.yml has a case for and against each alert; .ci/monitoring runs them.
groups:
  - name: raftkms
    rules:
      # Rounds count too: a chain that cannot agree stays at its height, while its validators vote on. A sealed key signs elsewhere.
      # Members that do not answer have no series, so the chains of the last day count while none answers.
      - alert: RaftkmsNotSigning
        expr: >-
          (
            max by (job, chain) (changes(raftkms_last_signed_height[2m]) + changes(raftkms_last_signed_round[2m])) == 0
            or
            max by (job, chain) (last_over_time(raftkms_last_signed_height[1d])) and on (job) max by (job) (up{job=~"raftkms.*"}) == 0
          )
          unless on (job, chain) max by (job, chain) (last_over_time(raftkms_key_sealed[1d])) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: nothing signed for 3 minutes. `raftkms cluster status -c FILE` says why; READY means that the node does not ask."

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

      # Also when a majority would remain, but only of witnesses: they have no key.
      - alert: RaftkmsQuorumAtRisk
        expr: max by (job) (raftkms_failures_tolerated) == 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} stops signing if one more member fails. Bring back those that `raftkms cluster status -c FILE` shows without an answer."

      - alert: RaftkmsLinkDown
        expr: sum by (job, instance, chain) (raftkms_links_by_state{state=~"dialing|handshake"}) > 0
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

      - alert: RaftkmsConflict
        expr: sum by (job) (increase(raftkms_refusals_total{reason="conflict"}[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} refused to sign twice at one position. `raftkms audit conflicts -c FILE` names the node that asked: look for a second node with the key."

      - alert: RaftkmsCopiedKey
        expr: sum by (job, chain) (increase(raftkms_commits_total{result="foreign"}[1h])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.chain }}: another signer uses the key. Stop it for good; until it is found, `raftkms pause -c FILE` stops the key here."

      - alert: RaftkmsWrongChain
        expr: sum by (job, instance) (increase(raftkms_wrong_chain_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: a validator node asks for another chain. `raftkms cluster status -c FILE` names both: correct raftkms.toml there."

      # Without a leader, a member may not know yet which keys are enrolled.
      - alert: RaftkmsKeyNotEnrolled
        expr: max by (job, chain, address) (raftkms_key_enrolled) == 0 and on (job) max by (job) (raftkms_leader) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.chain }}: key {{ $labels.address }} is not enrolled and signs nothing. `raftkms cluster status -c FILE` has the next command."

      - alert: RaftkmsKeyStopped
        expr: max by (job, chain, address) (raftkms_key_paused) == 1 or max by (job, chain, address) (raftkms_key_sealed) == 1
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

      - alert: RaftkmsRelayNotReady
        expr: raftkms_relay_ready == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Relay {{ $labels.instance }} gets no signatures. Its /readyz says why."

      - alert: RaftkmsRelayLinkDown
        expr: raftkms_relay_links - raftkms_relay_links_admitted > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A validator node does not ask relay {{ $labels.instance }}. `raftkms cluster status -c FILE` on a member shows the link and its error."

      - alert: RaftkmsRelayCertificateExpires
        expr: raftkms_relay_certificate_seconds_left < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The certificate of relay {{ $labels.instance }} expires within 14 days. Run `raftkms cluster relay renew`."
