package io.raftkms.signer.admin.report;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.reach.Diagnoses;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The problems that keep a member from signing for any chain. */
public final class NotReady {
    public static final String ADD_A_CHAIN = "to add a chain, see: " + Remedy.named("chain add --help");
    private static final String NO_LEADER = "no leader";
    private static final String LOST_MAJORITY =
            ". If the hosts or disks of a majority are lost, see docs/recover.md#a-lost-majority";
    private static final Remedy DOCTOR = Remedy.run("doctor").asOptional();

    private static final Advice ALL_RUN = Advice.of(
            "all members are running, so try again in a moment. If this persists, test the connections on each"
                    + " member with: ",
            DOCTOR);

    private NotReady() {}

    /** The first line of {@code cluster status}. */
    public static String line(Problem why) {
        return "NOT READY: " + why.cause() + ": " + why.next();
    }

    /** @param missing the members whose hello is still missing, with reasons */
    public static Problem hello(String missing, String self, List<ClusterReport.Member> members) {
        return new Connections(self, members)
                .explain(ProblemKind.MEMBER_STARTING.because(
                        "waiting for other members", "waiting for hello from " + missing, ALL_RUN));
    }

    /** @param joiner this member, which no membership in its log names */
    public static Problem toBeAdded(MemberSettings.Member joiner) {
        // Only the form without the id also sends the keys. It needs a member that was invited.
        String name = joiner.id().isInvited() ? joiner.id().name() : joiner.id().toString();
        return ProblemKind.MEMBER_STARTING.seen(
                "waiting to be added to the cluster",
                Remedy.local("cluster add")
                        .with(name + "=" + SocketAddressText.bracketed(joiner.host()) + ":" + joiner.raftPort() + ","
                                + joiner.peerPort())
                        .withIf(joiner.listener(), "--listener")
                        .with("-c", Placeholder.FILE),
                " on an existing member. To replace a member, write \"replace OLD\" instead of \"add\"");
    }

    /** Checked before every other cause: otherwise the advice would be to enrol the wrong key. */
    public static Problem lacking(Failure failure) {
        return failure.code().because("this member lacks an enrolled key", failure.detail(), failure.adviceOrGeneral());
    }

    static Problem starting(String member) {
        return ProblemKind.MEMBER_STARTING.seen(
                "member " + member + " is starting, and hears no leader yet", "wait a few seconds");
    }

    public static Problem noKey() {
        return ChainState.NOT_CONFIGURED.seen("no key is configured", ADD_A_CHAIN);
    }

    public static Problem silent(MemberFacts.Drill drill) {
        return ProblemKind.DRILL.seen(
                "this member is silent for a drill of site " + drill.site(),
                "wait for the drill to end, or restart this member to end its silence now");
    }

    public static Problem witnessLeads(MemberId witness) {
        return ChainState.NO_LEADER.seen(
                "the witness " + witness.name() + " is the leader, but has no key",
                "try again in a moment; if this persists, run ",
                Remedy.run("start").asOptional(),
                " on a member with the key");
    }

    /**
     * No leader is heard. The advice depends on what the other members say: those that answer need not be started.
     *
     * @param asked whether the members without facts were asked for them
     */
    public static Problem noLeader(String self, List<ClusterReport.Member> members, boolean asked) {
        Optional<String> leader = members.stream()
                .filter(one -> !one.name().equals(self) && one.facts() != null)
                .filter(one -> one.facts().leads(one.name()))
                .map(ClusterReport.Member::name)
                .findFirst();
        Connections connections = new Connections(self, members);
        Diagnoses seen = connections.around(self);
        if (!seen.isEmpty()) {
            // A leader that has just failed is still followed for a moment, but shows no sign of life.
            leader = leader.or(() -> members.stream()
                    .filter(one -> one.facts() != null)
                    .map(one -> one.facts().follows())
                    .filter(followed -> followed != null && !followed.equals(self) && connections.runs(followed))
                    .findFirst());
        }
        if (leader.isPresent() && connections.isStarting(self)) {
            return starting(self);
        }
        if (leader.isPresent()) {
            String cutOff =
                    NO_LEADER + " is reachable from this member, although " + leader.get() + " leads the others";
            return seen.isEmpty()
                    ? ProblemKind.MEMBER_CUT_OFF.seen(
                            cutOff,
                            "open the Raft ports between this member and the others. To test the ports, run: ",
                            DOCTOR)
                    : ProblemKind.MEMBER_CUT_OFF.because(cutOff, seen.sentence() + "; " + cutOff, seen.advice());
        }
        String cause = members.stream()
                .map(one -> one.name() + " (" + one.address() + ")")
                .collect(Collectors.joining(
                        ", ", NO_LEADER + ": a majority of ", " must be running and able to reach each other"));
        List<String> silent = members.stream()
                .filter(one -> one.facts() == null)
                .map(ClusterReport.Member::name)
                .sorted()
                .toList();
        Optional<String> drill = connections.drill().flatMap(running -> duringDrill(running, silent));
        if (asked && drill.isPresent()) {
            return ChainState.NO_LEADER.because(NO_LEADER, cause, Advice.of(drill.get()));
        }
        Problem why = connections.explain(ChainState.NO_LEADER.because(NO_LEADER, cause, ALL_RUN));
        return asked && connections.missing().size() * 2 >= members.size()
                ? why.with(Advice.of(why.advice(), LOST_MAJORITY))
                : why;
    }

    /** A member that is silent for a drill runs, so starting it does nothing. A restart ends its silence. */
    private static Optional<String> duringDrill(MemberFacts.Drill drill, List<String> silent) {
        List<String> drilled = silent.stream().filter(drill.members()::contains).toList();
        List<String> failed =
                silent.stream().filter(name -> !drilled.contains(name)).toList();
        if (drilled.isEmpty()) {
            return Optional.empty();
        }
        String restart = "restart " + String.join(", ", drilled) + " (systemctl restart raftkms there)";
        return Optional.of(
                failed.isEmpty()
                        ? "try again in a moment; if this persists, " + restart + " to end the drill of site "
                                + drill.site()
                        : String.join(", ", failed) + " failed during the drill of site " + drill.site()
                                + ", which lasts another " + drill.secondsLeft() + " s. To end the drill now, "
                                + restart);
    }

    /** @param command enrols the key */
    static Problem notEnrolled(String chain, Advice command) {
        return ChainState.NOT_ENROLLED.seen("key of chain " + chain + " is not enrolled", command);
    }

    /**
     * A key that is not enrolled on its chain here, but on another one that this member does not have: the id of the
     * chain is probably mistyped. To enrol the key would then not help.
     */
    public static Optional<Problem> mistyped(
            LedgerState ledger, List<KeyId> configured, Function<KeyId, Advice> enrolling) {
        Set<KeyId> own = Set.copyOf(configured);
        List<KeyState> lacking = ledger.keys().stream()
                .filter(other -> !other.sealed() && !own.contains(other.key()))
                .toList();
        for (KeyId key : configured) {
            Optional<String> meant = ledger.key(key).isPresent()
                    ? Optional.empty()
                    : lacking.stream()
                            .filter(other -> other.key().publicKey().equals(key.publicKey()))
                            .map(other -> other.key().chainId())
                            .findFirst();
            if (meant.isPresent()) {
                Problem plain = notEnrolled(key.chainId(), enrolling.apply(key));
                return Optional.of(plain.and(
                        ", but the same key is enrolled on chain " + meant.get(),
                        Advice.of(
                                "if " + key.chainId() + " is mistyped, correct it in raftkms.toml and run ",
                                Remedy.run("reload").asOptional(),
                                "; if it is a different chain, ",
                                plain.advice())));
            }
        }
        return Optional.empty();
    }
}
