package io.raftkms.signer.admin.report;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.Placeholder;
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

/**
 * Why something is not signed, and the command that helps.
 *
 * @param headline the cause in a few words, without details that change from one request to the next
 * @param cause the whole cause
 * @param advice a command, or what to look at; a command comes last
 */
public record NotReady(String headline, String cause, Advice advice) {
    public static final String ADD_A_CHAIN = "to add a chain, see: " + Remedy.named("chain add --help");
    private static final String NO_LEADER = "no leader";
    private static final String LOST_MAJORITY =
            ". If the hosts or disks of a majority are lost, see docs/recover.md#a-lost-majority";
    private static final Remedy DOCTOR = Remedy.run("doctor").asOptional();

    private static final Advice ALL_RUN = Advice.of(
            "all members are running, so try again in a moment. If this persists, test the connections on each"
                    + " member with: ",
            DOCTOR);

    /** For advice without a remedy. */
    public NotReady(String headline, String cause, String next) {
        this(headline, cause, next == null ? Advice.NONE : Advice.of(next));
    }

    public NotReady(String cause, Advice advice) {
        this(cause, cause, advice);
    }

    /** For a cause that is short enough to be its own headline. */
    public NotReady(String cause, String next) {
        this(cause, cause, next);
    }

    public String next() {
        return advice.sentence();
    }

    public String line() {
        return "NOT READY: " + cause + ": " + next();
    }

    NotReady with(Advice other) {
        return new NotReady(headline, cause, other);
    }

    /** The same, with this configuration file in its commands, unless it is null. */
    public NotReady on(String configuration) {
        return configuration == null ? this : new NotReady(headline, cause, advice.at(configuration));
    }

    /** The same, with the files of the report's members in its commands. */
    NotReady in(ClusterReport report) {
        return new NotReady(headline, cause, ConfigurationPaths.complete(report, advice));
    }

    /** @param missing the members whose hello is still missing, with reasons */
    public static NotReady hello(String missing, String self, List<ClusterReport.Member> members) {
        return new Connections(self, members)
                .explain(new NotReady("waiting for other members", "waiting for hello from " + missing, ALL_RUN));
    }

    /** @param joiner this member, which no membership in its log names */
    public static NotReady toBeAdded(MemberSettings.Member joiner) {
        // Only the form without the id also sends the keys. It needs a member that was invited.
        String name = joiner.id().isInvited() ? joiner.id().name() : joiner.id().toString();
        return new NotReady(
                "waiting to be added to the cluster",
                Advice.of(
                        Remedy.local("cluster add")
                                .with(name + "=" + SocketAddressText.bracketed(joiner.host()) + ":" + joiner.raftPort()
                                        + "," + joiner.peerPort())
                                .withIf(joiner.listener(), "--listener")
                                .with("-c", Placeholder.FILE),
                        " on an existing member. To replace a member, write \"replace OLD\" instead of \"add\""));
    }

    /** Checked before every other cause: otherwise the advice would be to enrol the wrong key. */
    public static NotReady lacking(Failure failure) {
        return new NotReady(
                "this member lacks an enrolled key",
                failure.code() + " " + failure.detail(),
                failure.adviceOrGeneral());
    }

    public static NotReady noKey() {
        return new NotReady("no key is configured", ADD_A_CHAIN);
    }

    public static NotReady silent(MemberFacts.Drill drill) {
        return new NotReady(
                "this member is silent for a drill of site " + drill.site(),
                "wait for the drill to end, or restart this member to end its silence now");
    }

    public static NotReady witnessLeads(MemberId witness) {
        return new NotReady(
                "the witness " + witness.name() + " is the leader, but has no key",
                Advice.of(
                        "try again in a moment; if this persists, run ",
                        Remedy.run("start").asOptional(),
                        " on a member with the key"));
    }

    /**
     * No leader is heard. The advice depends on what the other members say: those that answer need not be started.
     *
     * @param asked whether the members without facts were asked for them
     */
    public static NotReady noLeader(String self, List<ClusterReport.Member> members, boolean asked) {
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
        if (leader.isPresent()) {
            String cutOff =
                    NO_LEADER + " is reachable from this member, although " + leader.get() + " leads the others";
            return seen.isEmpty()
                    ? new NotReady(
                            cutOff,
                            Advice.of(
                                    "open the Raft ports between this member and the others. To test the ports, run: ",
                                    DOCTOR))
                    : new NotReady(cutOff, seen.sentence() + "; " + cutOff, seen.advice());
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
        Optional<String> drill = SiteWarnings.drill(members).flatMap(running -> duringDrill(running, silent));
        if (asked && drill.isPresent()) {
            return new NotReady(NO_LEADER, cause, drill.get());
        }
        NotReady why = connections.explain(new NotReady(NO_LEADER, cause, ALL_RUN));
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
    static NotReady notEnrolled(String chain, Advice command) {
        return new NotReady("key of chain " + chain + " is not enrolled", command);
    }

    /**
     * A key that is not enrolled on its chain here, but on another one that this member does not have: the id of the
     * chain is probably mistyped. To enrol the key would then not help.
     */
    public static Optional<NotReady> mistyped(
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
                NotReady plain = notEnrolled(key.chainId(), enrolling.apply(key));
                return Optional.of(new NotReady(
                        plain.headline(),
                        plain.cause() + ", but the same key is enrolled on chain " + meant.get(),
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
