package io.raftkms.signer.service.metrics;

import java.util.List;
import java.util.Locale;

/**
 * Every family of metrics that a member or a relay shows. Nothing can be registered that is missing here, and docs/metrics.md is
 * made from it. Names, types and labels are final, because operators' alerts and dashboards use them. A new label may
 * only have chains, members, or a few fixed words as values, so that there are never many series.
 */
public enum MetricFamily {
    CLUSTER_HEALTHY(MetricType.GAUGE, "raftkms_cluster_healthy", "1 if the cluster is healthy, as this member sees it"),
    CHAIN_STATE(
            MetricType.GAUGE,
            "raftkms_chain_state",
            "1 for the present state of each chain, as in `cluster status`",
            "chain",
            "state"),
    LAST_SIGNED_HEIGHT(
            MetricType.GAUGE,
            "raftkms_last_signed_height",
            "Height of the last vote or proposal that was reserved for signing; 0 before the first",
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
            "Requests of validator nodes on this member's links, by how they ended",
            "chain",
            "validator",
            "kind",
            "outcome"),
    UNSIGNED(
            MetricType.COUNTER,
            "raftkms_unsigned_total",
            "Requests on this member's links that were refused or got no answer, by the code of the reason",
            "chain",
            "code"),
    REQUESTS_HELD(MetricType.GAUGE, "raftkms_requests_held", "Requests that wait for their answer now"),
    REFUSALS(
            MetricType.COUNTER,
            "raftkms_refusals_total",
            "Votes and proposals that the double-sign rule refused while this member led",
            "reason"),
    GUESSES(
            MetricType.COUNTER,
            "raftkms_guesses_total",
            "Votes that the leader reserved before the node asked for them, by what the node asked for: right, late (right,"
                    + " but the reservation was not committed yet) or wrong",
            "chain",
            "result"),
    WRONG_CHAIN(
            MetricType.COUNTER,
            "raftkms_wrong_chain_total",
            "Requests of validator nodes for another chain than that of their link"),
    SIGNATURE_SECONDS(
            MetricType.HISTOGRAM,
            "raftkms_signature_seconds",
            "Time from a whole request to its signature",
            "chain",
            "kind"),
    SIGN_SECONDS(
            MetricType.SUMMARY,
            "raftkms_sign_seconds",
            "The same times as raftkms_signature_seconds, as quantiles of the last five minutes",
            "chain",
            "kind"),
    PHASE_SECONDS(
            MetricType.HISTOGRAM,
            "raftkms_phase_seconds",
            "Time of each phase of a signature; fsync is a part of replicate",
            "phase"),
    COMMITS(
            MetricType.COUNTER,
            "raftkms_commits_total",
            "Blocks that the chain committed, by what became of this cluster's precommit",
            "chain",
            "result"),
    LEADER(MetricType.GAUGE, "raftkms_leader", "1 if this member leads"),
    TERM(MetricType.GAUGE, "raftkms_term", "Raft term"),
    LEADER_HEARD(
            MetricType.GAUGE,
            "raftkms_leader_heard_seconds",
            "Time since the leader was last heard; on the leader, since a majority last answered"),
    LEADER_CHANGES(MetricType.COUNTER, "raftkms_leader_changes_total", "Leaderships that this member has seen begin"),
    LEADERLESS(
            MetricType.COUNTER,
            "raftkms_leaderless_seconds_total",
            "Time during which this member knew no live leader"),
    DRAINED(MetricType.GAUGE, "raftkms_drained", "1 if this member is drained, so that it does not lead"),
    FAILURES_TOLERATED(
            MetricType.GAUGE,
            "raftkms_failures_tolerated",
            "On the leader of several members: voters that can fail now, so that a majority and enough keys or shares remain"),
    MEMBER_LAG(
            MetricType.GAUGE,
            "raftkms_member_lag_entries",
            "On the leader: committed log entries that another member lacks",
            "member"),
    MEMBER_HEARD(
            MetricType.GAUGE,
            "raftkms_member_heard_seconds",
            "On the leader: time since another member last answered",
            "member"),
    COMMIT_INDEX(
            MetricType.GAUGE,
            "raftkms_commit_index",
            "Highest log entry that is known to be committed; -1 while Raft does not run"),
    APPLIED_INDEX(
            MetricType.GAUGE,
            "raftkms_applied_index",
            "Highest log entry that this member has applied; -1 while Raft does not run"),
    LINKS(MetricType.GAUGE, "raftkms_links", "Links to validator nodes"),
    LINKS_ADMITTED(MetricType.GAUGE, "raftkms_links_admitted", "Links on which a validator node asks this member"),
    LINKS_BY_STATE(
            MetricType.GAUGE, "raftkms_links_by_state", "Links to validator nodes in each state", "chain", "state"),
    LINK_ERRORS(
            MetricType.GAUGE,
            "raftkms_link_errors",
            "Links without a connection, by the code of their last error",
            "chain",
            "code"),
    ENROLLED_KEYS(MetricType.GAUGE, "raftkms_enrolled_keys", "Enrolled keys"),
    KEY_HEIGHT(
            MetricType.GAUGE,
            "raftkms_key_height",
            "Height of the key's mark; 0 if the key is not enrolled",
            "chain",
            "address"),
    KEY_ENROLLED(
            MetricType.GAUGE,
            "raftkms_key_enrolled",
            "1 if the key of this member's configuration is enrolled on the chain",
            "chain",
            "address"),
    KEY_PAUSED(MetricType.GAUGE, "raftkms_key_paused", "1 if the key is paused", "chain", "address"),
    KEY_SEALED(MetricType.GAUGE, "raftkms_key_sealed", "1 if the key is sealed", "chain", "address"),
    SHARES_THRESHOLD(
            MetricType.GAUGE,
            "raftkms_shares_threshold",
            "Shares that a signature with this threshold key needs",
            "address"),
    SHARES_FITTING(
            MetricType.GAUGE,
            "raftkms_shares_fitting",
            "Members that answer with a share that fits this member's, itself included; 0 if it has no share",
            "address"),
    SHARES_UNFINISHED(
            MetricType.GAUGE,
            "raftkms_shares_unfinished",
            "1 while this member has shares of several generations, because a resharing is not finished",
            "address"),
    SHARES_FORMER_HOLDERS(
            MetricType.GAUGE,
            "raftkms_shares_former_holders",
            "Removed members whose shares still fit a share of this member",
            "address"),
    SHARES_UNSAVED(
            MetricType.GAUGE,
            "raftkms_shares_unsaved",
            "1 while this member's share file is gone or damaged, and cannot be written back",
            "address"),
    DISK_FREE(
            MetricType.GAUGE,
            "raftkms_disk_free_bytes",
            "Free space for the data directory; -1 before the first check"),
    DISK_AT_FLOOR(
            MetricType.GAUGE,
            "raftkms_disk_at_floor",
            "1 if so little space is left that this member does not lead while another can"),
    LOG_SIZE(
            MetricType.GAUGE,
            "raftkms_log_bytes",
            "Size of the Raft log, with the space allocated for its next entries"),
    SNAPSHOT_SIZE(MetricType.GAUGE, "raftkms_snapshot_bytes", "Size of the snapshots"),
    CERTIFICATE_LEFT(
            MetricType.GAUGE,
            "raftkms_certificate_seconds_left",
            "Time until this member's certificate expires; negative afterwards"),
    CA_LEFT(
            MetricType.GAUGE,
            "raftkms_ca_seconds_left",
            "Time until the CA's certificate expires; negative afterwards"),
    AUDIT_SEQ(MetricType.GAUGE, "raftkms_audit_seq", "Number of the last durable line of the audit"),
    AUDIT_WAITING(MetricType.GAUGE, "raftkms_audit_waiting", "Events that wait to be written to the audit"),
    AUDIT_LOST(MetricType.COUNTER, "raftkms_audit_lost_total", "Events that are missing from the audit"),
    AUDIT_FAILURES(
            MetricType.COUNTER,
            "raftkms_audit_failures_total",
            "Failed writes of the audit, and internal errors in it"),
    CONFLICTS(MetricType.COUNTER, "raftkms_conflicts_total", "Conflicting requests in the audit"),
    BUILD_INFO(
            MetricType.GAUGE,
            "raftkms_build_info",
            "Always 1; its labels are the program's version and its runtime, native or jvm",
            "version",
            "runtime"),
    PROCESS_START(MetricType.GAUGE, "process_start_time_seconds", "When this process started, in seconds since 1970"),
    CLOCK(MetricType.GAUGE, "raftkms_time_seconds", "This member's clock, in seconds since 1970"),

    // Members count the same requests, so a relay has names of its own: a sum over all processes counts nothing twice.
    RELAY_REQUESTS(
            MetricType.COUNTER,
            "raftkms_relay_requests_total",
            "Requests of validator nodes, by how they ended",
            "chain",
            "validator",
            "kind",
            "outcome"),
    RELAY_UNSIGNED(
            MetricType.COUNTER,
            "raftkms_relay_unsigned_total",
            "Requests that were refused or got no answer, by the code of the reason",
            "chain",
            "code"),
    RELAY_SIGNATURE_SECONDS(
            MetricType.HISTOGRAM,
            "raftkms_relay_signature_seconds",
            "Time from a whole request to its signature, as the node feels it",
            "chain",
            "kind"),
    RELAY_SECOND_ASKS(
            MetricType.COUNTER, "raftkms_relay_second_asks_total", "Requests for which more than one member was asked"),
    RELAY_READY(MetricType.GAUGE, "raftkms_relay_ready", "1 if `/readyz` answers 200"),
    RELAY_CLUSTER_READY(
            MetricType.GAUGE, "raftkms_relay_cluster_ready", "1 if a member that has a leader answers the relay"),
    RELAY_CHAIN_NOT_READY(
            MetricType.GAUGE,
            "raftkms_relay_chain_not_ready",
            "1 for each chain whose votes would not be signed, with the code of the reason",
            "chain",
            "code"),
    RELAY_MEMBERS(MetricType.GAUGE, "raftkms_relay_members_answering", "Members that answer the relay"),
    RELAY_LINKS(MetricType.GAUGE, "raftkms_relay_links", "Links to validator nodes"),
    RELAY_LINKS_ADMITTED(
            MetricType.GAUGE, "raftkms_relay_links_admitted", "Links on which a validator node asks the relay"),
    RELAY_LINKS_BY_STATE(
            MetricType.GAUGE,
            "raftkms_relay_links_by_state",
            "Links to validator nodes in each state",
            "chain",
            "state"),
    RELAY_LINK_ERRORS(
            MetricType.GAUGE,
            "raftkms_relay_link_errors",
            "Links without a connection, by the code of their last error",
            "chain",
            "code"),
    RELAY_CERTIFICATE_LEFT(
            MetricType.GAUGE,
            "raftkms_relay_certificate_seconds_left",
            "Time until the relay's certificate expires; negative afterwards");

    /** Types of Prometheus. */
    public enum MetricType {
        COUNTER,
        GAUGE,
        HISTOGRAM,
        SUMMARY;

        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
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

    /** Whether relays show this family. Members show all others. */
    public boolean isOfRelay() {
        return metricName.startsWith("raftkms_relay_");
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
