package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.ConfirmReport;
import io.raftkms.signer.admin.api.ConfirmRequest;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ChainState;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.marks.rpc.ChainSignatures;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.rpc.ChainReading;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.reason.PositionText;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Follows a chain from its enrolment to its first vote, and prints each step when it has seen it. It changes nothing
 * itself, except that it gives the leader the RPC addresses of the command line.
 */
public final class TakeOverProgress {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    /** A node that already listens for a signer connects within this time. */
    private static final Duration CONNECT = Duration.ofMillis(1500);

    /** Most chains have confirmed a mark by then. */
    private static final Duration USUAL_WAIT = Duration.ofSeconds(30);

    private static final int COMMITS = 5;

    /** States that waiting does not end. */
    private static final Set<ChainState> STUCK = EnumSet.of(
            ChainState.KEY_UNUSABLE,
            ChainState.NETWORK_MISMATCH,
            ChainState.NOT_IN_VALIDATOR_SET,
            ChainState.HALTED,
            ChainState.MISSING_FROM_COMMITS);

    private final MemberConnection connection;
    private final KeyId key;
    private final ChainReading chain;
    private final RpcAddresses givenRpc;
    private final List<String> nodeSetup;
    private final Consumer<String> say;
    private final LongConsumer onHalt;
    /** Only keeps a line from being printed twice. Nothing else may depend on it. */
    private final Set<String> printed = new HashSet<>();

    private final Set<ChainState> explained = EnumSet.noneOf(ChainState.class);

    private Optional<KeyReport> state = Optional.empty();
    private Optional<ChainStatus> status = Optional.empty();
    private boolean connected;
    private boolean hasConnected;
    private LedgerReport.Mark firstSigned;
    private boolean precommitted;
    private Long block;
    /** Whether the last search for a vote has failed. */
    private boolean unreadable;

    private boolean haltTold;
    private boolean haltReported;
    private boolean confirmationRefused;

    /**
     * What was seen.
     *
     * @param firstSigned the first position at which this command saw a signature; null if it saw none
     * @param block the block whose commit has a vote; null if none was seen, and without RPC
     */
    public record Seen(boolean nodeConnected, boolean markConfirmed, LedgerReport.Mark firstSigned, Long block) {}

    /**
     * @param nodeSetup what the operator has to do if no node connects
     * @param onHalt gets the height, once, if the chain seems to wait for a vote that the unconfirmed mark does not allow
     */
    public TakeOverProgress(
            MemberConnection connection,
            KeyId key,
            ChainReading chain,
            RpcAddresses givenRpc,
            List<String> nodeSetup,
            Consumer<String> say,
            LongConsumer onHalt) {
        this.onHalt = onHalt;
        this.connection = connection;
        this.key = key;
        this.chain = chain;
        this.givenRpc = givenRpc;
        this.nodeSetup = nodeSetup;
        this.say = say;
    }

    /**
     * Looks once, and does not wait for a vote.
     *
     * @throws CommandException {@code TAKE_OVER_UNFINISHED} if the key is paused or sealed
     */
    public Seen glance() {
        awaitEnrolment();
        look(true);
        // The leader refuses a confirmation when its alarm pauses the key. A follower applies that pause a moment
        // later.
        if (confirmationRefused) {
            awaitKey(KeyHolders::isPaused);
        }
        KeyHolders.find(connection.ledger().keys(), key).ifPresent(this::requireNotPaused);
        return seen();
    }

    /**
     * Waits until a vote is in a block or, without RPC, until a precommit is signed.
     *
     * @throws CommandException {@code TAKE_OVER_UNFINISHED} after the limit, or if the key is paused or sealed
     */
    public Seen await(Duration limit) {
        awaitEnrolment();
        Poller.Wait wait = connection.poller().start(limit, CHECK_INTERVAL);
        while (true) {
            Duration waited = wait.elapsed();
            boolean late = waited.compareTo(limit) >= 0;
            look(late || waited.compareTo(CONNECT) >= 0);
            if (awaitsBlock() ? block != null : precommitted) {
                return seen();
            }
            if (late) {
                throw unfinished();
            }
            if (waited.compareTo(CONNECT) >= 0) {
                lookForHalt();
            }
            if (waited.compareTo(USUAL_WAIT) >= 0) {
                status.filter(line -> line.chainState() == ChainState.MARK_UNCONFIRMED)
                        .ifPresent(this::explain);
            }
            connection.poller().pause(CHECK_INTERVAL);
        }
    }

    /** The chain may have halted just before or after the enrolment. Without a state file, waiting does not help then. */
    private void lookForHalt() {
        if (!haltTold && state.filter(one -> one.withoutStateFile() != null).isPresent()) {
            chain.halt().ifPresent(halt -> {
                haltTold = true;
                say.accept(halt + ". Without new blocks, RPC cannot confirm the mark. If the chain waits for this"
                        + " validator, repeat this command with --chain-waits and without --height. Give the old"
                        + " signer's state file with --state.");
            });
        }
    }

    /** The usual RPC port behind a relay is only tried, so a take-over ends without it too. */
    private boolean awaitsBlock() {
        return chain.hasRpc() && !(chain.sources().triesUsualPort() && unreadable);
    }

    /** A follower applies the enrolment or the unsealing a moment after the leader. */
    private void awaitEnrolment() {
        awaitKey(one -> !KeyHolders.isSealed(one));
    }

    private void awaitKey(Predicate<KeyReport> expected) {
        connection
                .poller()
                .start(CONNECT, CHECK_INTERVAL)
                .until(() -> KeyHolders.find(connection.ledger().keys(), key)
                        .filter(expected)
                        .isPresent());
    }

    private Seen seen() {
        return new Seen(
                connected, state.filter(one -> one.unconfirmed() == null).isPresent(), firstSigned, block);
    }

    private void look(boolean nodeIsDue) {
        try {
            ClusterReport report = connection.status();
            Optional<KeyReport> now = KeyHolders.find(report.keys(), key).filter(one -> !KeyHolders.isSealed(one));
            if (now.isPresent()) {
                state = now;
                status = report.chain(key.chainId());
                look(report, now.get(), nodeIsDue);
            } else if (state.isPresent()) {
                throw new CommandException(
                        MessageCode.TAKE_OVER_UNFINISHED,
                        "the key of " + key.chainId() + " was sealed in the meantime",
                        "Find out who has removed the chain or exported its key.");
            } else if (nodeIsDue) {
                // This member is behind, and the leader need not wait for it.
                askLeaderToConfirm();
            }
        } catch (CommandException failed) {
            // A leader may fail in the middle of a take-over.
            if (!Poller.isLeaderChange(failed)) {
                throw failed;
            }
            once("waiting for a leader");
        }
    }

    private void look(ClusterReport report, KeyReport now, boolean nodeIsDue) {
        requireNotPaused(now);
        if (now.unconfirmed() != null) {
            once(
                    now.withoutStateFile() == null
                            ? "this mark stays unconfirmed until the chain has produced new blocks"
                            : "this mark is unconfirmed: the cluster signs nothing until it has searched new blocks for the old"
                                    + " signer's votes, and then signs only above those blocks");
        }
        List<LinkFacts> links = links(report, key.chainId());
        connected = isConnected(report, key.chainId());
        if (connected) {
            hasConnected = true;
            once("node connected");
        } else if (nodeIsDue && !hasConnected) {
            once("no node is connected yet; check the node's settings, and start it");
            nodeSetup.forEach(this::once);
            links.stream()
                    .filter(link -> link.lastError() != null)
                    .forEach(link -> once("node " + link.validator() + ": " + link.lastError()));
        }
        OptionalLong waitsAt = report.assessment().waitsAt(key.chainId());
        if (now.unconfirmed() == null) {
            once("mark confirmed");
        } else if (waitsAt.isPresent() && now.withoutStateFile() == null && !haltReported) {
            haltReported = true;
            onHalt.accept(waitsAt.getAsLong());
        }
        if (!now.mark().position().endsHeight() && links.stream().anyMatch(link -> hasSigned(link, now))) {
            if (firstSigned == null) {
                firstSigned = now.mark();
                say.accept("first signature at " + Text.mark(firstSigned));
            }
            precommitted |= now.mark().position().step() == Step.PRECOMMIT;
        }
        status.filter(line -> STUCK.contains(line.chainState())).ifPresent(this::explain);
        if (firstSigned != null) {
            findVote();
        }
        // This call takes seconds, so the operator first learns what to do about the node.
        if (now.unconfirmed() != null && block == null && (connected || nodeIsDue)) {
            askLeaderToConfirm();
        }
    }

    /** A link of a chain in raftkms.toml outlives a seal, and may have signed before it. */
    private static boolean hasSigned(LinkFacts link, KeyReport key) {
        return link.answers() != null
                && link.answers().signedMs() != null
                && link.answers().failures() == 0
                && PositionText.read(link.lastAsked())
                        .filter(asked -> asked.compareTo(key.mark().position()) >= 0)
                        .isPresent();
    }

    private void requireNotPaused(KeyReport now) {
        if (KeyHolders.isPaused(now)) {
            Advice next = connection
                    .status()
                    .chain(key.chainId())
                    .filter(line -> line.chainState() == ChainState.PAUSED)
                    .map(line -> line.why().advice())
                    .orElseGet(() -> Advice.of(
                            "For the next step, run: ",
                            Remedy.run("status").at(connection.configuration().file())));
            throw new CommandException(
                    MessageCode.TAKE_OVER_UNFINISHED,
                    "the key of " + key.chainId() + " is paused"
                            + (Boolean.TRUE.equals(now.secondSigner()) ? ", because another signer still uses it" : ""),
                    next);
        }
    }

    static boolean isConnected(ClusterReport report, String chainId) {
        return links(report, chainId).stream()
                .anyMatch(link -> LinkState.ADMITTED.text().equals(link.state()));
    }

    private static List<LinkFacts> links(ClusterReport report, String chainId) {
        return Stream.concat(
                        report.answering().stream().flatMap(member -> member.facts().links().stream()),
                        report.relays().stream()
                                .filter(RelayReport::reachable)
                                .flatMap(relay -> relay.links().stream()))
                .filter(link -> link.chainId().equals(chainId))
                .toList();
    }

    /** Repeated, because a new leader does not know the addresses of the command line. */
    private void askLeaderToConfirm() {
        if (!chain.hasRpc()) {
            return;
        }
        try {
            ConfirmReport answer = connection.call(
                    AdminRoute.CONFIRM,
                    new ConfirmRequest(
                            key.chainId(),
                            key.publicKey().hex(),
                            givenRpc.texts(),
                            givenRpc.authorities().pem(),
                            false));
            once(answer.confirmed() ? "mark confirmed" : "waiting: " + answer.waiting());
        } catch (CommandException failed) {
            if (failed.failures().getFirst().code() != MessageCode.CONFIRMATION_REFUSED) {
                throw failed;
            }
            confirmationRefused = true;
            once("RPC cannot confirm the mark: " + failed.failures().getFirst().detail());
        }
    }

    /** Below the first signature that was seen here, a vote could be the old signer's. */
    private void findVote() {
        ChainSignatures signatures = new ChainSignatures(key);
        try {
            block = chain.require(rpc -> {
                        long newest = rpc.status().height();
                        for (long height = Math.max(firstSigned.height(), newest - COMMITS + 1);
                                height <= newest;
                                height++) {
                            if (signatures
                                    .above(HeightRoundStep.ZERO, rpc.commit(height))
                                    .isPresent()) {
                                return Optional.of(height);
                            }
                        }
                        return Optional.<Long>empty();
                    })
                    .orElse(null);
            unreadable = false;
        } catch (IOException e) {
            unreadable = true;
            once("the commits cannot be read: " + e.getMessage());
        }
    }

    private CommandException unfinished() {
        String what = firstSigned == null
                ? " has not signed yet"
                : awaitsBlock() ? " has no vote in a block yet" : " has not signed a precommit yet";
        return new CommandException(
                MessageCode.TAKE_OVER_UNFINISHED,
                "the key of " + key.chainId() + " is enrolled, but" + what
                        + status.map(ChainStatus::cause)
                                .map(cause -> ": " + cause)
                                .orElse(""));
    }

    /** A state is explained once, although its cause can name a new height at every look. */
    private void explain(ChainStatus line) {
        if (explained.add(line.chainState())) {
            say.accept(line.cause() + ": " + line.next());
        }
    }

    private void once(String line) {
        if (printed.add(line)) {
            say.accept(line);
        }
    }
}
