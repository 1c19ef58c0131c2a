package io.raftkms.signer.daemon.status;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.LackingKey;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.NotReady;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What a member knows by itself about two questions: whether the cluster is healthy, and whether a vote on each of its
 * chains would be signed. The second one is that of {@code /readyz}.
 *
 * @param configuredKeys keys in this member's configuration; a reload changes them
 * @param othersHaveMoreKeys whether another live member can sign with more of the enrolled keys
 * @param joiner this member, if it was created to join a running cluster
 * @param enrolling the command that enrols a key
 */
record MemberReadiness(
        ClusterMember member,
        Supplier<List<KeyId>> configuredKeys,
        BooleanSupplier othersHaveMoreKeys,
        Optional<MemberSettings.Member> joiner,
        Function<KeyId, Advice> enrolling) {
    /**
     * @param health why the cluster is not healthy
     * @param vote why a vote on one of the chains would not be signed, given the report that has this health
     */
    record Faults(Optional<Problem> health, Function<ClusterReport, Optional<Problem>> vote) {}

    /**
     * @param leader the leader that this member hears
     * @param members what the members say about themselves, this one included
     * @param othersAsked whether a member without facts was asked for them
     */
    Faults find(
            Leadership now,
            Optional<MemberId> leader,
            MemberFacts own,
            List<ClusterReport.Member> members,
            boolean othersAsked) {
        Optional<Problem> apart = apart(own, leader, members);
        if (apart.isPresent()) {
            return new Faults(apart, _ -> apart);
        }
        Optional<Problem> leaderless = leader.isEmpty()
                ? Optional.of(NotReady.noLeader(member.self().name(), members, othersAsked))
                : now.role() == RaftRole.LEADER && !now.ready()
                        ? Optional.of(ChainState.NO_LEADER.seen("the leader is not ready yet", "try again in a moment"))
                        : Optional.empty();
        // A listener or a witness signs nothing; it is ready while it follows a leader.
        if (member.self().isWitness() || member.group().listeners().contains(member.self())) {
            return new Faults(leaderless, _ -> leaderless);
        }
        LedgerState ledger = member.ledger();
        List<KeyId> configured = configuredKeys.get().stream()
                .filter(key -> !DefinedChain.isPrepared(ledger, key))
                .toList();
        // If no other member has the missing key either, this member leads and signs with the keys that it has.
        boolean worse = othersHaveMoreKeys.getAsBoolean();
        Optional<Failure> replaced = LackingKey.firstReplaced(ledger, configured);
        Optional<Failure> lacking = worse ? LackingKey.first(ledger, configured) : replaced;
        Optional<Failure> needed =
                replaced.or(() -> worse ? LackingKey.firstInUse(ledger, configured) : Optional.empty());
        Optional<Problem> mistyped = NotReady.mistyped(ledger, configured, enrolling);

        // A cluster whose chains are all prepared or removed has nothing to fix.
        boolean keyless = configured.isEmpty() && ledger.definitions().isEmpty();
        return new Faults(
                needed.map(failure -> mistyped.orElseGet(() -> NotReady.lacking(failure)))
                        .or(() -> leaderless),
                report -> mistyped.or(() -> lacking.map(NotReady::lacking))
                        .or(() -> leaderless)
                        .or(() -> keyless ? Optional.of(NotReady.noKey()) : ofKeys(report, worse, configured)));
    }

    private Optional<Problem> ofKeys(ClusterReport report, boolean worse, List<KeyId> keys) {
        // Another member leads if it can sign with more keys. Otherwise the leader signs no better than this one.
        Optional<ClusterReport.Member> signer =
                report.answering(report.leader()).or(() -> worse ? Optional.empty() : report.answering(report.self()));

        return keys.stream()
                .flatMap(key -> report.assessment().ofKey(key, signer, enrolling).stream())
                .findFirst();
    }

    /** Why this member takes no part in signing, whatever its keys are. */
    private Optional<Problem> apart(MemberFacts own, Optional<MemberId> leader, List<ClusterReport.Member> members) {
        return Optional.ofNullable(own.drill())
                .filter(drill -> drill.members().contains(member.self().name()))
                .map(NotReady::silent)
                .or(() -> member.waitingFor()
                        .map(missing -> NotReady.hello(missing, member.self().name(), members)))
                .or(() -> joiner.filter(_ -> !isInLog()).map(NotReady::toBeAdded))
                .or(() -> leader.filter(MemberId::isWitness).map(NotReady::witnessLeads));
    }

    /** Whether the log names this member. Before the first membership in the log, the configured one counts. */
    private boolean isInLog() {
        GroupConfiguration group = member.group();
        return group.index() >= 0 && group.ids().contains(member.self());
    }
}
