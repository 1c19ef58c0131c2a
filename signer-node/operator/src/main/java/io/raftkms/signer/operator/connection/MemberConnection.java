package io.raftkms.signer.operator.connection;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.RemovalMark;
import io.raftkms.signer.admin.api.AdminRequest;
import io.raftkms.signer.admin.api.ChainSelection;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ConfigurationPaths;
import io.raftkms.signer.admin.report.MembersReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.home.StartLine;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A command's connection to the running member of a configuration. */
public final class MemberConnection implements AutoCloseable {
    private static final Duration LEADER_WAIT = Duration.ofSeconds(10);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);
    private static final Duration CATCHING_UP = Duration.ofSeconds(6);
    private static final Duration MARGIN = Duration.ofSeconds(5);

    /** Devices that hang and links that end take their time. */
    private static final Duration RELOAD = Duration.ofMinutes(1);

    private final Configuration configuration;
    private final Poller poller;
    private final PrintWriter err;
    private final AdminClient client;
    private final BundleNote bundle = new BundleNote();

    /** Only the first call waits for a start, so that a command that watches the member sees it go away. */
    private volatile boolean called;

    /** @param err for what the operator should know while a command waits */
    public MemberConnection(Configuration configuration, Poller poller, PrintWriter err) {
        this.poller = poller;
        this.configuration = configuration;
        this.err = err;
        this.client = new AdminClient(configuration.admin().socket());
    }

    public Configuration configuration() {
        return configuration;
    }

    /** How to wait for this member. */
    public Poller poller() {
        return poller;
    }

    /** Gives a member that is catching up a few seconds, because its advice would be wrong. */
    public ClusterReport status() {
        ClusterReport report = get(AdminRoute.STATUS);
        if (report.catchesUp()) {
            Poller.Wait wait = poller.start(CATCHING_UP);
            while (report.catchesUp() && wait.again()) {
                report = get(AdminRoute.STATUS);
            }
        }
        requireFloor(report.self(), report.members());
        return report;
    }

    /** What the members say about these chains, and about all chains that the cluster does not define. */
    public MembersReport members(Collection<String> chains) {
        MembersReport report = asked(() -> client.call(AdminRoute.MEMBERS, new ChainSelection(Set.copyOf(chains))));
        requireFloor(report.self(), report.members());
        return report;
    }

    public LedgerReport ledger() {
        return get(AdminRoute.STATE);
    }

    /** Asks for a report that any member can give. */
    public <T> T get(AdminRoute<Void, T> route) {
        return asked(() -> client.get(route));
    }

    /** Asks for a report that may take this long. */
    public <T> T get(AdminRoute<Void, T> route, Duration limit) {
        return asked(() -> client.get(route, limit));
    }

    private <T> T asked(Supplier<T> question) {
        try {
            return answered(question);
        } catch (CommandException failed) {
            Failure first = failed.failures().getFirst();
            if (first.code() != MessageCode.OUTCOME_UNKNOWN) {
                throw failed;
            }
            // A question changes nothing, so the advice for commands does not fit.
            throw new CommandException(
                    first.code(),
                    first.detail(),
                    "the member's process may be stuck. Run `" + Remedy.named("status")
                            + "` on another member. If the"
                            + " status shows no answer from this member, restart this member.");
        }
    }

    /** Runs a command that any member accepts. */
    public <Q, T> T call(AdminRoute<Q, T> route, Q request) {
        return heard(route, request, answered(() -> client.call(route, request)));
    }

    /** Runs a command that any member accepts, and that may take this long. */
    public <Q, T> T call(AdminRoute<Q, T> route, Q request, Duration limit) {
        return heard(route, request, answered(() -> client.call(route, request, limit)));
    }

    private <Q, T> T heard(AdminRoute<Q, T> route, Q request, T answer) {
        bundle.heard(route, request, answer);
        return answer;
    }

    /** A line for the operator if the calls so far have outdated the bundles that exist. Never fails. */
    public Optional<String> bundleNote(Instant now) {
        try {
            return bundle.isDue() ? bundle.line(ledger().keys(), configuration, now) : Optional.empty();
        } catch (CommandException _) {
            return Optional.empty();
        }
    }

    /** Lets the member read its configuration again. */
    public ReloadReport reload() {
        return answered(() -> client.call(AdminRoute.RELOAD, new AdminRequest(), RELOAD));
    }

    /** If the member does not run, names the command that starts this one, unless the cluster has removed it. */
    private <T> T answered(Supplier<T> call) {
        boolean isFirst = !called;
        called = true;
        try {
            return isFirst ? StartWait.of(configuration, poller, err).call(call) : call.get();
        } catch (CommandException failed) {
            Failure first = failed.failures().getFirst();
            if (first.code() != MessageCode.MEMBER_NOT_RUNNING) {
                throw withRealPath(failed, configuration.file());
            }
            if (new RemovalMark(new DataDirectory(configuration.dataDirectory())).isSet()) {
                throw new CommandException(
                        first.code(),
                        "the member has exited because the cluster removed it (" + MessageCode.MEMBER_REMOVED + ")",
                        MessageCode.MEMBER_REMOVED.toDo());
            }
            throw new CommandException(
                    first.code(),
                    first.detail(),
                    StartLine.ifSilent(configuration.file(), configuration.dataDirectory())
                            + ". If the member is already running, run the command as a user who has access to the"
                            + " socket.");
        }
    }

    /** Puts the asked member's configuration file into the commands that a refusal advises. */
    private static CommandException withRealPath(CommandException failed, Path file) {
        UnaryOperator<String> fill = text -> ConfigurationPaths.fill(text, file.toString());
        List<Failure> filled = failed.failures().stream()
                .map(one -> new Failure(
                        one.code(),
                        fill.apply(one.detail()),
                        one.advice().at(file).mapText(fill)))
                .toList();
        return filled.equals(failed.failures()) ? failed : new CommandException(filled);
    }

    /**
     * Runs a command that the leader carries out. The member passes it on to the leader if that is another one. A
     * command that meets a handover of leadership is repeated for up to ten seconds.
     *
     * @param command the running command, for the advice to run it on the leader
     * @throws CommandException {@code NOT_THE_LEADER} with the command line to run on the leader, if the leader takes
     *     this command only over its own socket
     */
    public <Q, T> T onLeader(AdminRoute<Q, T> route, Q request, Remedy command) {
        return onLeader(route, request, LEADER_WAIT, command);
    }

    /** Has the leader judge an intent, and carry it out. Without a plan, the leader may watch the chain for half a minute. */
    public EnrolmentReport submit(SubmitRequest request, Remedy command) {
        return onLeader(
                request.onlyRaises() ? AdminRoute.SUBMIT_RAISE : AdminRoute.SUBMIT,
                request,
                AdminRoute.GROUP_CHANGE_LIMIT,
                command);
    }

    /** @param limit how long the command itself may take */
    public <Q, T> T onLeader(AdminRoute<Q, T> route, Q request, Duration limit, Remedy command) {
        Poller.Wait wait = poller.start(LEADER_WAIT);
        while (true) {
            String leader = awaitLeader(this::onlyMembers).leader();
            try {
                return heard(route, request, askLeader(route, request, limit, command));
            } catch (CommandException failed) {
                if (wait.isOver() || !metHandover(failed, leader) || !wait.again()) {
                    throw failed;
                }
            }
        }
    }

    /** Whether the command was not carried out because leadership is moving, or has moved away from this leader. */
    private boolean metHandover(CommandException failed, String leader) {
        MessageCode code = failed.failures().getFirst().code();
        return code == MessageCode.NO_LEADER
                || (code == MessageCode.NOT_THE_LEADER
                        && !leader.equals(onlyMembers().leader()));
    }

    private <Q, T> T askLeader(AdminRoute<Q, T> route, Q request, Duration limit, Remedy command) {
        try {
            return answered(() -> client.call(route, request, limit.plus(MARGIN)));
        } catch (CommandException failed) {
            Failure first = failed.failures().getFirst();
            if (first.code() != MessageCode.NOT_THE_LEADER) {
                throw failed;
            }
            return siblingConfiguration(configuration, first.detail())
                    .flatMap(file -> onSocketOf(file, route, request, limit))
                    .orElseThrow(() -> notTheLeader(first.detail(), command));
        }
    }

    /** Asks the leader over its own socket; empty if it does not run there. */
    private <Q, T> Optional<T> onSocketOf(Path file, AdminRoute<Q, T> route, Q request, Duration limit) {
        if (!(ConfigurationFile.read(file) instanceof ConfigurationReading.Valid valid)) {
            return Optional.empty();
        }
        try (AdminClient leader = new AdminClient(valid.configuration().admin().socket())) {
            T answer = leader.call(route, request, limit.plus(MARGIN));
            err.println("Ran on the leader, using " + file + ".");
            return Optional.of(answer);
        } catch (CommandException failed) {
            if (failed.failures().getFirst().code() != MessageCode.MEMBER_NOT_RUNNING) {
                throw withRealPath(failed, file);
            }
            return Optional.empty();
        }
    }

    /**
     * Fails if this member does not lead, for a command that the leader takes only over its own socket. Called before
     * the operator is asked anything, and before the command waits for something that would then be refused.
     *
     * @param command the running command, for the advice to run it on the leader
     * @throws CommandException {@code NOT_THE_LEADER} with the command line to run on the leader
     */
    public void requireLeader(Remedy command) {
        MembersReport report = awaitLeader(this::onlyMembers);
        if (!report.leader().equals(report.self())) {
            throw notTheLeader(report.leader(), command);
        }
    }

    /** Completes a refusal that arrived inside an answer: with this member's file, or with the command for the leader. */
    public CommandException explained(CommandException refused, Remedy command) {
        Failure first = refused.failures().getFirst();
        return first.code() == MessageCode.NOT_THE_LEADER
                ? notTheLeader(first.detail(), command)
                : withRealPath(refused, configuration.file());
    }

    private CommandException notTheLeader(String leader, Remedy command) {
        Path file = siblingConfiguration(configuration, leader)
                .orElseGet(() -> configuration.file().getFileName());
        return new CommandException(
                MessageCode.NOT_THE_LEADER,
                "member " + leader + " is the leader, but the command was run with " + configuration.file(),
                Advice.of("run on " + leader + ": ", command.onLeader().at(file)));
    }

    /** The configuration file of another member, if its home is where {@code cluster init} put it: next to this one. */
    public static Optional<Path> siblingConfiguration(Configuration one, String other) {
        return Optional.ofNullable(one.home().getParent())
                .map(homes -> homes.resolve(other).resolve(one.file().getFileName()))
                .filter(Files::exists);
    }

    /**
     * Waits up to ten seconds for a leader, and prints which members do not answer.
     *
     * @throws CommandException {@code NO_LEADER} if there is none by then
     */
    public ClusterReport awaitLeader() {
        return awaitLeader(this::status, MembersReport::of);
    }

    /** As {@link #awaitLeader()}, for a command that needs the facts of one chain only. */
    public MembersReport awaitLeader(String chainId) {
        return awaitLeader(() -> members(List.of(chainId)));
    }

    /** As {@link #awaitLeader()}, for a command that needs no facts. */
    public void awaitAnyLeader() {
        awaitLeader(this::onlyMembers);
    }

    private MembersReport onlyMembers() {
        return members(List.of());
    }

    /** After an upgrade of the package, this command is newer than the running member. */
    private static void requireFloor(String self, List<ClusterReport.Member> members) {
        for (ClusterReport.Member member : members) {
            if (member.name().equals(self) && member.facts() != null) {
                UpgradeFloor.check("member " + self, member.facts().version()).ifPresent(refusal -> {
                    throw new CommandException(MessageCode.MEMBER_TOO_OLD, refusal);
                });
            }
        }
    }

    private MembersReport awaitLeader(Supplier<MembersReport> question) {
        return awaitLeader(question, Function.identity());
    }

    private <T> T awaitLeader(Supplier<T> question, Function<T, MembersReport> membersOf) {
        Poller.Wait wait = poller.start(LEADER_WAIT);
        String said = "";
        while (true) {
            T answer = question.get();
            MembersReport report = membersOf.apply(answer);
            if (report.leader() != null) {
                return answer;
            }
            String missing = missing(report.members());
            if (!missing.equals(said)) {
                err.println("waiting for a leader; no answer from: " + missing);
                err.flush();
                said = missing;
            }
            if (!wait.again()) {
                throw new CommandException(
                        MessageCode.NO_LEADER,
                        "no leader within " + LEADER_WAIT.toSeconds() + " s; no answer from: " + missing);
            }
        }
    }

    private static String missing(List<ClusterReport.Member> members) {
        String names = members.stream()
                .filter(member -> !member.reachable())
                .map(member -> member.name() + " (" + member.address() + ")")
                .collect(Collectors.joining(", "));
        return names.isEmpty() ? "nobody (an election is in progress)" : names;
    }

    @Override
    public void close() {
        client.close();
    }
}
