package io.raftkms.signer.daemon.metrics;

import java.util.List;

/**
 * Every family of metrics that a member or a relay shows. Nothing can be registered that is missing here, and docs/reference/metrics.md is
 * made from it. Names, types and labels are final, because operators' alerts and dashboards use them. A new label may
 * only have chains, members, or a few fixed words as values, so that there are never many series.
 */
public enum MetricFamily {
    CLUSTER_HEALTHY(MetricType.GAUGE, "raftkms_cluster_healthy", "1 if this member considers the cluster healthy"),
    CHAIN_STATE(
            MetricType.GAUGE,
            "raftkms_chain_state",
            "1 for the current state of each chain, as shown by `cluster status`",
            "chain",
            "state"),
    CHAIN_RPC_FAILING(
            MetricType.GAUGE,
            "raftkms_chain_rpc_failing",
            "1 if the leader cannot read the chain's commits through RPC, even if your own node stands in. The value"
                    + " is 0 if RPC works or is turned off, and while the node is catching up or waits for genesis",
            "chain"),
    COMMIT_CHECK_LAGS(
            MetricType.GAUGE,
            "raftkms_commit_check_lags",
            "1 if this member leads and checks the chain's commits late, because signing goes first. A second signer"
                    + " may then be noticed late, or not at all",
            "chain"),
    CHAIN_WAITING(
            MetricType.GAUGE,
            "raftkms_chain_waiting",
            "1 if the chain has no use for a vote, so that none is lost: the validator is outside the set, or the"
                    + " chain waits for other validators, its genesis or a transaction",
            "chain"),
    SLASHING_MISSED(
            MetricType.GAUGE,
            "raftkms_slashing_missed_blocks",
            "Blocks that the validator has missed in the window of x/slashing, by the chain's own count. Absent outside the"
                    + " validator set, and unless the count is known",
            "chain"),
    SLASHING_ALLOWED(
            MetricType.GAUGE,
            "raftkms_slashing_allowed_blocks",
            "Blocks that the validator may miss in that window without being jailed",
            "chain"),
    JAIL_SECONDS(
            MetricType.GAUGE,
            "raftkms_slashing_jail_seconds",
            "Time until the validator can be jailed, if it misses every block from now on",
            "chain"),
    SLASHING_STANDING(
            MetricType.GAUGE,
            "raftkms_slashing_standing",
            "1 for the validator's current standing: active, missing, jailed, tombstoned or inactive",
            "chain",
            "standing"),
    SLASHING_ESTIMATED(
            MetricType.GAUGE,
            "raftkms_slashing_estimated",
            "1 while RPC shows no new block, so that the count and the time to jail are continued by the clock",
            "chain"),
    UPGRADE_HEIGHT(
            MetricType.GAUGE, "raftkms_upgrade_height", "The height of the chain's next upgrade in x/upgrade", "chain"),
    UPGRADE_SECONDS(
            MetricType.GAUGE, "raftkms_upgrade_seconds", "Time until that upgrade, at the chain's usual pace", "chain"),
    PROBLEM(
            MetricType.GAUGE,
            "raftkms_problem",
            "1 for each problem in the status. The severity is down or degraded, and the chain can be empty",
            "concern",
            "severity",
            "chain"),
    CONCERN_PATIENCE(
            MetricType.GAUGE,
            "raftkms_concern_patience_seconds",
            "How long a problem may last before a message is sent",
            "concern",
            "severity"),
    STANDBY_NODES_UNFIT(
            MetricType.GAUGE,
            "raftkms_standby_nodes_unfit",
            "Validator nodes that are down, behind or voting badly while another node of the chain signs",
            "chain"),
    LAST_SIGNED_HEIGHT(
            MetricType.GAUGE,
            "raftkms_last_signed_height",
            "Height of the last vote or proposal reserved for signing, or 0 if there is none yet",
            "chain"),
    LAST_SIGNED_ROUND(
            MetricType.GAUGE, "raftkms_last_signed_round", "Round of the last reserved vote or proposal", "chain"),
    LAST_SIGNED_STEP(
            MetricType.GAUGE,
            "raftkms_last_signed_step",
            "Step of the last reserved vote or proposal: 1 proposal, 2 prevote, 3 precommit",
            "chain"),
    REQUESTS(
            MetricType.COUNTER,
            "raftkms_requests_total",
            "Requests from validator nodes on this member's links, by outcome",
            "chain",
            "validator",
            "kind",
            "outcome"),
    UNSIGNED(
            MetricType.COUNTER,
            "raftkms_unsigned_total",
            "Requests from validator nodes to this member that were refused or got no answer, by reason code",
            "chain",
            "code"),
    LOST_PROPOSALS(
            MetricType.COUNTER,
            "raftkms_lost_proposals_total",
            "Refused proposals, without those at a position that is already signed or below the mark's height",
            "chain"),
    CONTRADICTIONS(
            MetricType.COUNTER,
            "raftkms_contradictions_total",
            "Conflicts in which a node contradicted itself, or which involved an undeclared node",
            "chain"),
    REQUESTS_HELD(MetricType.GAUGE, "raftkms_requests_held", "Requests currently waiting for an answer"),
    REFUSALS(
            MetricType.COUNTER,
            "raftkms_refusals_total",
            "Votes and proposals refused by the double-sign rule while this member was the leader",
            "reason"),
    GUESSES(
            MetricType.COUNTER,
            "raftkms_guesses_total",
            "Votes that the leader reserved in advance, by result (right, wrong or late). Late means that the guess"
                    + " was right, but the node had to wait until a majority had stored the guess",
            "chain",
            "result"),
    WRONG_CHAIN(
            MetricType.COUNTER,
            "raftkms_wrong_chain_total",
            "Requests whose chain id did not match the chain configured for the link"),
    SIGNATURE_SECONDS(
            MetricType.HISTOGRAM,
            "raftkms_signature_seconds",
            "Time from receiving a complete request to producing its signature",
            "chain",
            "kind"),
    SIGN_SECONDS(
            MetricType.SUMMARY,
            "raftkms_sign_seconds",
            "Quantiles of the signing latency (raftkms_signature_seconds) over the last five minutes",
            "chain",
            "kind"),
    PHASE_SECONDS(
            MetricType.HISTOGRAM,
            "raftkms_phase_seconds",
            "Duration of each signing phase. The replicate phase includes fsync",
            "phase"),
    COMMITS(
            MetricType.COUNTER,
            "raftkms_commits_total",
            "Blocks committed by the chain. The result label shows what happened to this validator's precommit",
            "chain",
            "result"),
    MISSED_BLOCKS(
            MetricType.COUNTER,
            "raftkms_missed_blocks_total",
            "Blocks without this validator's vote, by cause",
            "chain",
            "cause"),
    LEADER(MetricType.GAUGE, "raftkms_leader", "1 if this member is the leader"),
    TERM(MetricType.GAUGE, "raftkms_term", "Raft term"),
    LEADER_HEARD(
            MetricType.GAUGE,
            "raftkms_leader_heard_seconds",
            "Time since this member last heard from the leader. The leader itself reports the time since a majority"
                    + " last answered"),
    LEADER_CHANGES(MetricType.COUNTER, "raftkms_leader_changes_total", "Leader changes seen by this member"),
    LEADERLESS(
            MetricType.COUNTER,
            "raftkms_leaderless_seconds_total",
            "Total time this member has spent without a live leader"),
    DRAINED(MetricType.GAUGE, "raftkms_drained", "1 if this member is drained and therefore does not lead"),
    FAILURES_TOLERATED(
            MetricType.GAUGE,
            "raftkms_failures_tolerated",
            "Number of voters that can fail now without stopping signing. Only the leader of a cluster with several"
                    + " members reports this metric"),
    MEMBER_LAG(
            MetricType.GAUGE,
            "raftkms_member_lag_entries",
            "Committed log entries that a member is missing. Only the leader reports this metric",
            "member"),
    MEMBER_HEARD(
            MetricType.GAUGE,
            "raftkms_member_heard_seconds",
            "Time since a member last answered. Only the leader reports this metric",
            "member"),
    COMMIT_INDEX(
            MetricType.GAUGE,
            "raftkms_commit_index",
            "Index of the last log entry known to be committed, or -1 if Raft is not running"),
    APPLIED_INDEX(
            MetricType.GAUGE,
            "raftkms_applied_index",
            "Index of the last log entry applied by this member, or -1 if Raft is not running"),
    LINKS(MetricType.GAUGE, "raftkms_links", "Links to validator nodes"),
    LINKS_ADMITTED(
            MetricType.GAUGE,
            "raftkms_links_admitted",
            "Links that a validator node is using to send requests to this member"),
    LINKS_BY_STATE(
            MetricType.GAUGE, "raftkms_links_by_state", "Links to validator nodes in each state", "chain", "state"),
    LINK_ERRORS(
            MetricType.GAUGE,
            "raftkms_link_errors",
            "Disconnected links, by the code of their last error",
            "chain",
            "code"),
    ENROLLED_KEYS(MetricType.GAUGE, "raftkms_enrolled_keys", "Enrolled keys"),
    KEY_HEIGHT(
            MetricType.GAUGE,
            "raftkms_key_height",
            "Height of the key's high-water mark, or 0 if the key is not enrolled",
            "chain",
            "address"),
    KEY_ENROLLED(
            MetricType.GAUGE,
            "raftkms_key_enrolled",
            "1 if the key configured on this member is enrolled on the chain",
            "chain",
            "address"),
    KEY_PAUSED(MetricType.GAUGE, "raftkms_key_paused", "1 if the key is paused", "chain", "address"),
    KEY_SECOND_SIGNER(
            MetricType.GAUGE,
            "raftkms_key_second_signer",
            "1 while the key is paused because another signer used it",
            "chain",
            "address"),
    KEY_SEALED(MetricType.GAUGE, "raftkms_key_sealed", "1 if the key is sealed", "chain", "address"),
    TOKENS_EXPIRING(
            MetricType.GAUGE,
            "raftkms_tokens_expiring",
            "Number of this member's keys whose Vault token expires soon or has expired, and could not be renewed"),
    SHARES_THRESHOLD(
            MetricType.GAUGE,
            "raftkms_shares_threshold",
            "Number of shares needed to sign with this threshold key",
            "address"),
    SHARES_FITTING(
            MetricType.GAUGE,
            "raftkms_shares_fitting",
            "Number of reachable members whose key shares can sign together with this member's share. The count"
                    + " includes this member. The value is 0 if this member has no share",
            "address"),
    SHARES_UNFINISHED(
            MetricType.GAUGE,
            "raftkms_shares_unfinished",
            "1 if this member holds both old and new key shares because a resharing is unfinished",
            "address"),
    SHARES_FORMER_HOLDERS(
            MetricType.GAUGE,
            "raftkms_shares_former_holders",
            "Number of removed members whose key shares could still sign together with this member's share",
            "address"),
    SHARES_UNSAVED(
            MetricType.GAUGE,
            "raftkms_shares_unsaved",
            "1 if this member's share is only in memory. The share file is missing or damaged,"
                    + " and the member cannot rewrite it",
            "address"),
    DISK_FREE(
            MetricType.GAUGE,
            "raftkms_disk_free_bytes",
            "Free space for the data directory, or -1 before the first check"),
    DISK_AT_FLOOR(
            MetricType.GAUGE,
            "raftkms_disk_at_floor",
            "1 if the disk is almost full. This member then leads only if no other member can"),
    LOG_SIZE(MetricType.GAUGE, "raftkms_log_bytes", "Size of the Raft log, including preallocated space"),
    SNAPSHOT_SIZE(MetricType.GAUGE, "raftkms_snapshot_bytes", "Size of the snapshots"),
    CERTIFICATE_LEFT(
            MetricType.GAUGE,
            "raftkms_certificate_seconds_left",
            "Time until this member's certificate expires. The value is negative after expiry"),
    CA_LEFT(
            MetricType.GAUGE,
            "raftkms_ca_seconds_left",
            "Time until the CA's certificate expires. The value is negative after expiry"),
    AUDIT_SEQ(MetricType.GAUGE, "raftkms_audit_seq", "Sequence number of the last fsynced line in the audit log"),
    AUDIT_WAITING(MetricType.GAUGE, "raftkms_audit_waiting", "Events waiting to be written to the audit log"),
    AUDIT_LOST(MetricType.COUNTER, "raftkms_audit_lost_total", "Events missing from the audit log"),
    AUDIT_FAILURES(
            MetricType.COUNTER, "raftkms_audit_failures_total", "Write failures and internal errors in the audit log"),
    CONFLICTS(MetricType.COUNTER, "raftkms_conflicts_total", "Conflicting requests recorded in the audit log"),
    BUILD_INFO(
            MetricType.GAUGE,
            "raftkms_build_info",
            "Always 1. The labels give the raftkms version and the runtime, which is always jvm",
            "version",
            "runtime"),
    PROCESS_START(
            MetricType.GAUGE,
            "process_start_time_seconds",
            "Start time of the process, in seconds since the Unix epoch"),
    GC_PAUSE_SECONDS(
            MetricType.SUMMARY,
            "raftkms_gc_pause_seconds",
            "Pauses of Java's garbage collector, on members and relays. The quantiles cover the last five minutes"),
    CLOCK(MetricType.GAUGE, "raftkms_time_seconds", "Current time on this member, in seconds since the Unix epoch"),

    // Members count the same requests, so a relay has names of its own: a sum over all processes counts nothing twice.
    RELAY_REQUESTS(
            MetricType.COUNTER,
            "raftkms_relay_requests_total",
            "Requests from validator nodes, by outcome",
            "chain",
            "validator",
            "kind",
            "outcome"),
    RELAY_UNSIGNED(
            MetricType.COUNTER,
            "raftkms_relay_unsigned_total",
            "Requests that were refused or got no answer, by reason code",
            "chain",
            "code"),
    RELAY_LOST_PROPOSALS(
            MetricType.COUNTER,
            "raftkms_relay_lost_proposals_total",
            "Refused proposals, without those at a position that is already signed or below the mark's height",
            "chain"),
    RELAY_CONTRADICTIONS(
            MetricType.COUNTER,
            "raftkms_relay_contradictions_total",
            "Conflicts in which a node of this relay contradicted itself",
            "chain"),
    RELAY_SIGNATURE_SECONDS(
            MetricType.HISTOGRAM,
            "raftkms_relay_signature_seconds",
            "Time from receiving a complete request to returning its signature to the node",
            "chain",
            "kind"),
    RELAY_SECOND_ASKS(
            MetricType.COUNTER,
            "raftkms_relay_second_asks_total",
            "Requests that the relay sent to more than one member"),
    RELAY_READY(MetricType.GAUGE, "raftkms_relay_ready", "1 if `/readyz` returns 200"),
    RELAY_CLUSTER_READY(
            MetricType.GAUGE,
            "raftkms_relay_cluster_ready",
            "1 if the relay can reach a member that is the leader or is in contact with the leader"),
    RELAY_CHAIN_NOT_READY(
            MetricType.GAUGE,
            "raftkms_relay_chain_not_ready",
            "1 for each chain whose votes cannot currently be signed, with the reason code",
            "chain",
            "code"),
    RELAY_MEMBERS(MetricType.GAUGE, "raftkms_relay_members_answering", "Members that the relay can reach"),
    RELAY_LINKS(MetricType.GAUGE, "raftkms_relay_links", "Links to validator nodes"),
    RELAY_LINKS_ADMITTED(
            MetricType.GAUGE,
            "raftkms_relay_links_admitted",
            "Links that a validator node is using to send requests to the relay"),
    RELAY_LINKS_BY_STATE(
            MetricType.GAUGE,
            "raftkms_relay_links_by_state",
            "Links to validator nodes in each state",
            "chain",
            "state"),
    RELAY_LINK_ERRORS(
            MetricType.GAUGE,
            "raftkms_relay_link_errors",
            "Disconnected links, by the code of their last error",
            "chain",
            "code"),
    RELAY_CERTIFICATE_LEFT(
            MetricType.GAUGE,
            "raftkms_relay_certificate_seconds_left",
            "Time until the relay's certificate expires. The value is negative after expiry");

    /** Types of Prometheus. */
    public enum MetricType {
        COUNTER,
        GAUGE,
        HISTOGRAM,
        SUMMARY;
    }

    private final MetricType type;
    private final String metricName;
    private final String help;
    private final List<String> labels;

    MetricFamily(MetricType type, String metricName, String help, String... labels) {
        this.type = type;
        this.metricName = metricName;
        this.help = help;
        this.labels = List.of(labels);
    }

    public MetricType type() {
        return type;
    }

    public String metricName() {
        return metricName;
    }

    /** What the values are, in one sentence without a full stop. */
    public String help() {
        return help;
    }

    public List<String> labels() {
        return labels;
    }

    public Series series(String... values) {
        if (values.length != labels.size()) {
            throw new IllegalArgumentException(metricName + " has the labels " + labels + ", not " + values.length);
        }
        return new Series(this, List.of(values));
    }

    /**
     * One series of a family.
     *
     * @param values of the labels, in their order
     */
    public record Series(MetricFamily family, List<String> values) {
        String[] labelValues() {
            return values.toArray(String[]::new);
        }
    }
}
