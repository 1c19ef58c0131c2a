package io.raftkms.signer.signing.link;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.raftkms.consensus.PlainCause;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.signing.link.LinkEvents.CloseReason;
import io.raftkms.signer.signing.link.RequestHandler.ConnectionOwner;
import io.raftkms.signer.signing.link.ValidatorLinks.LinkCollaborators;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.FileNotFoundException;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Provides one validator node with a signer: dials it, parks the connection, serves the node when admitted, and dials
 * again. A node asks one signer at a time. When that connection ends, it admits the next one in its queue, usually from
 * another member, and repeats its request there.
 *
 * <pre>
 * from                event                                            to
 * DIALING             connected                                        PARKED
 * DIALING             no connection                                    DIALING, after the redial pause
 * PARKED              first bytes of the node's handshake              HANDSHAKE
 * HANDSHAKE           complete, pinned id matches                      PARKED
 * PARKED              first request                                    ADMITTED
 * PARKED              first request, while a nearer member waits       DIALING, by RST
 * ADMITTED            no leader for the leaderless limit, idle         WAITING_FOR_LEADER, by RST
 * ADMITTED            ping or unanswered request, no leader            WAITING_FOR_LEADER, by RST
 * any with connection mode leader and this member no longer leads      WAITING_FOR_LEADER, by RST
 * any with connection its key is not the enrolled one                  WAITING_FOR_KEY, by RST
 * DIALING             its key must not be shown, or not yet            WAITING_FOR_KEY
 * WAITING_FOR_KEY     its key may be shown                             DIALING, at once
 * any with connection violation, read timeout, wrong node              DIALING, by RST
 * ADMITTED            unanswered request, although there is a leader   DIALING, by RST
 * ADMITTED            request for a chain that other members sign on   DIALING, by RST, after a long pause
 * any with connection closed or lost by the node                       DIALING
 * WAITING_FOR_LEADER  a leader is heard (mode leader: this one leads)  DIALING, at once
 * any                 stop                                             CLOSED, after the outstanding answer, by RST
 * </pre>
 *
 * <p>A parked link stays open even if there is no leader, and it has no timeout. The node may not need it for
 * days, and a node with the old accept loop loses 3 s on each abandoned connection. Except for {@link #status()},
 * everything runs on the link's event loop.
 */
final class Link implements ConnectionOwner {
    /**
     * After this many consecutive connections are closed immediately, the link dials less often. Frequent dialing only
     * helps a node that is starting, but here the port belongs to a different service or to a proxy whose node is not
     * running.
     */
    private static final int TURNED_AWAY = 5;

    private static final Reason CLOSED_AT_ONCE = ReasonCode.NODE_NOT_LISTENING.because(
            "the port accepts connections and closes them at once, as Docker's proxy does if it cannot reach the node");

    /** How long a request to yield remains valid for a parked link. An idle node pings about every 3 s. */
    private static final Duration PASSES_ON_FOR = Duration.ofSeconds(6);

    private final LinkSettings settings;
    private final EventLoop loop;
    private final Dialer dialer;
    private final LinkCollaborators member;
    private final LinkTimings timings;
    private final LeaderWatch watch;
    private final Clock clock;
    private final RandomGenerator jitter;
    private final LinkReport report;
    private final ReadPace pace = new ReadPace(System::nanoTime);
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    private volatile LinkStatus status;
    private LinkState state = LinkState.DIALING;
    private Instant since;
    private Optional<NodeId> peer = Optional.empty();
    private long requests;
    private Optional<HeightRoundStep> lastAsked = Optional.empty();
    private Optional<Duration> roundTrip = Optional.empty();
    private Optional<Reason> lastError = Optional.empty();
    private LastAnswers answers = LastAnswers.NONE;
    private Optional<Instant> unsignedBefore = Optional.empty();

    private RequestHandler current;
    private Future<?> nextDial;
    private boolean dialing;
    private boolean awaitingLeader;
    private boolean stopping;
    private boolean stopsAfterPrecommit;
    private int turnedAway;
    private Optional<Reason> makesWay = Optional.empty();
    private Optional<Reason> passesOn = Optional.empty();
    private long passesOnSinceNanos;

    /**
     * @param member the dependencies shared by all links of the member
     * @param jitter random source for the redial pause
     */
    Link(LinkSettings settings, EventLoop loop, Dialer dialer, LinkCollaborators member, RandomGenerator jitter) {
        this.settings = settings;
        this.loop = loop;
        this.dialer = dialer;
        this.member = member;
        this.timings = member.timings();
        this.watch = member.watch();
        this.clock = member.clock();
        this.jitter = jitter;
        this.report = new LinkReport(settings);
        this.since = clock.instant();
        publish();
    }

    /**
     * Carries over the replaced link's information about an unsigned request, if the network setting was changed. The
     * node does not repeat a refused request, so on a halted chain the problem would otherwise be invisible. Must be
     * called before {@link #start}.
     */
    void succeed(Link ended) {
        LinkStatus before = ended.status();
        if (ended.settings.network().equals(settings.network())
                || !before.address().equals(settings.address())) {
            return;
        }
        unsignedBefore = before.answers().last().map(LastAnswers.Failure::at).or(before::unsignedBefore);
        if (unsignedBefore.isPresent()) {
            lastAsked = before.lastAsked();
            // Votes in upstream's format rule out the configured fork, but do not identify the correct network.
            answers = answers.showing(before.answers()
                    .network()
                    .filter(shown -> shown.needsSetting() && !shown.equals(settings.network())));
            publish();
        }
    }

    void start() {
        loop.execute(() -> {
            report.leader(watch.leaderHeard(), clock.instant());
            dialIfAllowed();
        });
    }

    private void dialIfAllowed() {
        nextDial = null;
        if (stopping) {
            return;
        }
        if (!mayDial()) {
            waitThenDial(pause());
            return;
        }
        awaitingLeader = false;
        enter(LinkState.DIALING, Optional.empty());
        dialing = true;
        RequestHandler requests = new RequestHandler(settings, member, this);
        dialer.dial(loop, pace, requests).whenComplete((channel, failure) -> {
            if (loop.inEventLoop()) {
                dialed(channel, failure);
            } else {
                loop.execute(() -> dialed(channel, failure));
            }
        });
    }

    /** If dialing succeeded, {@link #progressed} has changed the state before this call, or does so right after it. */
    private void dialed(Channel channel, Throwable failure) {
        dialing = false;
        if (failure == null) {
            roundTrip = dialer.roundTrip();
            publish();
            if (stopping) {
                channel.close();
            }
            return;
        }
        Reason why = LinkReport.describe(failure);
        report.dialFailed(why);
        lastError = Optional.of(why);
        publish();
        if (stopping) {
            finishStop();
        } else {
            // While the node does not listen, the other members dial less often than the leader.
            waitThenDial(watch.leaderHeard() && !watch.leading() ? timings.behindLeader() : pause());
        }
    }

    /** Decides after this pause whether to dial; a change of leadership triggers the decision earlier. */
    private void waitThenDial(Duration pause) {
        LinkState resting = leadershipAllows() ? LinkState.DIALING : LinkState.WAITING_FOR_LEADER;
        enter(hasKey() ? resting : LinkState.WAITING_FOR_KEY, Optional.empty());
        nextDial = after(pause, this::dialIfAllowed);
    }

    /**
     * The leader uses the shortest pause so that it reaches the node first, because its requests do not need to be
     * forwarded.
     */
    private Duration pause() {
        if (watch.leading()) {
            return timings.redialMin();
        }
        Duration least = watch.leaderHeard() ? timings.redialMin().multipliedBy(2) : timings.redialMin();
        long spread = timings.redialMax().minus(least).toMillis();
        return least.plusMillis(jitter.nextLong(spread + 1));
    }

    @Override
    public void progressed(RequestHandler connection, LinkState next, Optional<NodeId> proved) {
        current = connection;
        enter(next, proved);
        report.progressed(next, proved);
        if (stopping) {
            connection.drain();
        } else if (next == LinkState.ADMITTED
                && passesOn.isPresent()
                && loop.ticker().nanoTime() - passesOnSinceNanos < PASSES_ON_FOR.toNanos()) {
            connection.closeNow(CloseReason.OTHER_IS_NEARER, passesOn.get());
        } else if (settings.mode() == LinkMode.LEADER || !hasKey()) {
            leaveIfUseless(connection);
        }
    }

    @Override
    public void received(PrivvalRequest request) {
        requests++;
        lastAsked = DecisionLog.position(request).or(() -> lastAsked);
        lastError = Optional.empty();
        publish();
        if (watch.takesOver()) {
            report.received(request, clock.instant());
        }
    }

    @Override
    public void showed(PrivvalRequest message, Optional<ConsensusPublicKey> key) {
        answers = answers.showing(ShownNetwork.after(answers.network(), settings, message, key));
    }

    @Override
    public void answered(
            RequestHandler connection,
            PrivvalRequest request,
            RequestOutcome outcome,
            Optional<Reason> why,
            Duration took) {
        if (outcome == RequestOutcome.REFUSED) {
            pace.refused();
        }
        answers = answers.withAnswer(settings.id(), request, outcome, why, took, clock.instant());
        if (answers.signed().isPresent() || answers.last().isPresent()) {
            unsignedBefore = Optional.empty();
        }
        publish();
        for (LinkEvents events : member.events()) {
            if (outcome == RequestOutcome.SIGNED && events.followsSignature() && !loop.isShuttingDown()) {
                loop.execute(() -> events.answered(settings.id(), request, outcome, why, took));
            } else {
                events.answered(settings.id(), request, outcome, why, took);
            }
        }
        if (connection == current && makesWay.isPresent() && DecisionLog.isPrecommit(request)) {
            Reason because = makesWay.get();
            // The answer is only written after this method returns.
            loop.execute(() -> connection.closeWhenIdle(CloseReason.OTHER_IS_NEARER, because));
            makesWay = Optional.empty();
        }
        if (stopsAfterPrecommit && DecisionLog.isPrecommit(request)) {
            CompletableFuture<Void> unused = stop();
        }
        if (connection == current && !watch.leaderHeard()) {
            // A member that has never heard from a leader receives no event about losing one, so check the idle time
            // here.
            long answered = requests;
            after(timings.leaderless(), () -> {
                if (connection == current && answered == requests) {
                    leaveIfUseless(connection);
                }
            });
        }
    }

    @Override
    public void ended(RequestHandler connection, CloseReason ending, Reason given) {
        Reason reason = isProxyWithoutNode(connection, given) ? CLOSED_AT_ONCE : given;
        current = null;
        makesWay = Optional.empty();
        passesOn = Optional.empty();
        lastError = Optional.of(reason);
        publish();
        member.events().forEach(events -> events.ended(settings.id(), ending, reason));
        report.ended(ending, reason);
        if (stopping) {
            finishStop();
            return;
        }
        awaitingLeader = ending == CloseReason.LACK_OF_LEADER;
        turnedAway = connection.wasTurnedAway() ? turnedAway + 1 : 0;
        if (ending == CloseReason.CHAIN_OF_OTHERS) {
            waitThenDial(timings.aside());
        } else {
            waitThenDial(turnedAway >= TURNED_AWAY ? timings.behindLeader() : pause());
        }
    }

    /** Whether the other side has closed this connection at once and without a byte, and the one before it too. */
    private boolean isProxyWithoutNode(RequestHandler connection, Reason reason) {
        return turnedAway > 0
                && connection.wasTurnedAway()
                && state == LinkState.PARKED
                && peer.isEmpty()
                && (reason.code() == ReasonCode.NO_HANDSHAKE || reason.code() == ReasonCode.CONNECTION_LOST);
    }

    /** Called when a leader was found or lost, or when this member has gained or lost leadership. */
    void onLeadershipChange() {
        if (loop.isShuttingDown()) {
            return;
        }
        loop.execute(() -> {
            report.leader(watch.leaderHeard(), clock.instant());
            if (stopping) {
                return;
            }
            if (current != null) {
                leaveIfUseless(current);
            } else if ((state != LinkState.DIALING || (watch.leading() && nextDial != null)) && mayDial()) {
                cancelDial();
                dialIfAllowed();
            }
        });
    }

    /**
     * Closes connections that are of no use. A member with the wrong key does not stay connected. In mode leader, only
     * the leader stays connected. In mode all, an admitted link disconnects as soon as it is idle while there is no
     * leader.
     */
    private void leaveIfUseless(RequestHandler connection) {
        if (!hasKey()) {
            connection.closeNow(CloseReason.KEY_WITHHELD, ReasonCode.KEY_WITHHELD.because(settings.chainId()));
        } else if (settings.mode() == LinkMode.LEADER && !watch.leading()) {
            connection.closeNow(CloseReason.STEPPED_DOWN, ReasonCode.STEPPED_DOWN.because());
        } else if (state == LinkState.ADMITTED && !watch.leaderHeard() && connection.isIdle()) {
            connection.closeNow(CloseReason.LACK_OF_LEADER, ReasonCode.NO_LEADER.because("is reachable"));
        }
    }

    /**
     * Lets the node switch to another member after its next precommit, because the node then requests nothing until the
     * next height. A parked link disconnects at the node's first request, if that request arrives soon.
     */
    void yieldToOtherMember(String sentence) {
        Reason because = ReasonCode.OTHER_IS_NEARER.because(sentence);
        loop.execute(() -> {
            makesWay = Optional.of(because).filter(_ -> state == LinkState.ADMITTED);
            passesOn = Optional.of(because).filter(_ -> state == LinkState.PARKED);
            passesOnSinceNanos = loop.ticker().nanoTime();
        });
    }

    /**
     * Calls {@link #stop} after the node's first precommit between these times from now, or else at the later time. A link
     * that the node does not use stops at once.
     */
    CompletableFuture<Void> stopAfterPrecommit(Duration earliest, Duration latest) {
        if (status.state() != LinkState.ADMITTED) {
            return stop();
        }
        Future<?> unusedStart = after(earliest, () -> stopsAfterPrecommit = true);
        Future<?> unusedEnd = after(latest, () -> {
            CompletableFuture<Void> unused = stop();
        });
        return closed;
    }

    /** Ends the link after the outstanding answer, within the drain limit; completes when the link is closed. */
    CompletableFuture<Void> stop() {
        loop.execute(() -> {
            stopping = true;
            cancelDial();
            if (current != null) {
                current.drain();
                after(timings.drain(), () -> {
                    if (current != null) {
                        current.reset(CloseReason.STOPPED, ReasonCode.STOPPED.because());
                    }
                });
            } else if (!dialing) {
                finishStop();
            }
        });
        return closed;
    }

    private void finishStop() {
        enter(LinkState.CLOSED, Optional.empty());
        closed.complete(null);
    }

    /** The current status; may be called from any thread. */
    LinkStatus status() {
        return status;
    }

    /** @param proved node id of the other side, if it is connected and authenticated */
    private void enter(LinkState next, Optional<NodeId> proved) {
        LinkState previous = state;
        if (next == previous && proved.equals(peer)) {
            return;
        }
        state = next;
        peer = proved;
        if (next == LinkState.PARKED || next == LinkState.ADMITTED) {
            lastError = Optional.empty();
        }
        if (next != previous) {
            since = clock.instant();
        }
        publish();
        if (next != previous) {
            member.events().forEach(events -> events.stateChanged(settings.id(), previous, next));
        }
    }

    private void publish() {
        status = new LinkStatus(
                settings.id(),
                settings.address(),
                settings.mode(),
                state,
                since,
                peer,
                requests,
                lastAsked,
                roundTrip,
                lastError,
                answers,
                unsignedBefore);
    }

    private boolean mayDial() {
        return hasKey() && leadershipAllows();
    }

    private boolean hasKey() {
        return member.signatures()
                .publicKey(settings.chainId(), settings.name())
                .isPresent();
    }

    private boolean leadershipAllows() {
        return switch (settings.mode()) {
            case LEADER -> watch.leading();
            case ALL -> !awaitingLeader || watch.leaderHeard();
        };
    }

    private void cancelDial() {
        if (nextDial != null) {
            nextDial.cancel(false);
            nextDial = null;
        }
    }

    private Future<?> after(Duration delay, Runnable action) {
        return loop.schedule(action, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Writes the log lines about one link's connection. Each problem is logged once until something changes, not once
     * per attempt.
     */
    static final class LinkReport {
        private static final Logger LOG = LoggerFactory.getLogger(Link.class);

        /**
         * Longer than any failover in which the node notices immediately that its signer is gone and then finds a
         * working signer.
         */
        private static final Duration SLOW_TAKEOVER = Duration.ofSeconds(3);

        /**
         * If a vote is older than this, the node is catching up or its clock is wrong, so the vote does not measure a
         * failover.
         */
        private static final Duration NO_TAKEOVER = Duration.ofSeconds(60);

        /** The node's own read deadline, which no setting of a signer can change. */
        private static final String SILENT_HOST =
                "the host of the previous signer stopped responding, which the node notices only after 5 s";

        /** Timestamps of votes and this member's clock do not show which of the two causes it was. */
        private static final String EITHER_CAUSE = "either " + SILENT_HOST + ", or the node lost 3 s on each parked"
                + " connection of a failed member. The second cause affects v0.34, v0.37.0-10 and v0.38.0-5; to"
                + " avoid it, set links = \"leader\" in [cluster]";

        private final LinkSettings settings;
        private Instant ledSince = Instant.MAX;
        private boolean led;
        private String lastComplaint = "";
        private boolean justAdmitted;

        LinkReport(LinkSettings settings) {
            this.settings = settings;
        }

        static Reason describe(Throwable failure) {
            Throwable cause = PlainCause.unwrapped(failure);
            if (cause instanceof UnknownHostException) {
                return ReasonCode.UNKNOWN_HOST.because(PlainCause.of(cause));
            }
            if (cause instanceof FileNotFoundException || cause.getCause() instanceof FileNotFoundException) {
                return ReasonCode.NODE_NOT_LISTENING.because("the node's socket does not exist");
            }
            ReasonCode code = PlainCause.isRefused(cause) ? ReasonCode.NODE_NOT_LISTENING : ReasonCode.NODE_UNREACHABLE;
            return code.because(PlainCause.of(cause));
        }

        void dialFailed(Reason why) {
            once(LOG.atWarn(), "cannot connect to " + settings.address() + ": ", why.adding("; retrying"));
        }

        void progressed(LinkState state, Optional<NodeId> peer) {
            switch (state) {
                case ADMITTED -> {
                    lastComplaint = "";
                    justAdmitted = true;
                    LOG.info("[{}] the validator node now uses this process as its signer", settings.id());
                }
                case PARKED -> LOG.debug("[{}] parked, node id {}", settings.id(), peer);
                case DIALING, HANDSHAKE, WAITING_FOR_LEADER, WAITING_FOR_KEY, CLOSED -> {}
            }
        }

        /** Called when the link starts, and after every change of leadership. */
        void leader(boolean heard, Instant now) {
            if (heard && !led) {
                ledSince = now;
            }
            led = heard;
        }

        /**
         * A node repeats a vote with its original timestamp. So the first vote on a new link shows how long the node had no
         * signer. The time without a leader, and the time before this member ran, are not caused by links and do not count.
         */
        void received(PrivvalRequest request, Instant now) {
            if (justAdmitted && led && request instanceof PrivvalRequest.SignVote vote) {
                Instant asked = vote.vote().timestamp();
                Duration waited = Duration.between(asked.isAfter(ledSince) ? asked : ledSince, now);
                boolean takeover = Duration.between(asked, now).compareTo(NO_TAKEOVER) < 0;
                if (takeover && waited.compareTo(SLOW_TAKEOVER) > 0) {
                    LOG.warn(
                            "[{}] the validator node had no signer for {} ms although the cluster had a leader: {}",
                            settings.id(),
                            waited.toMillis(),
                            switch (settings.mode()) {
                                case ALL -> EITHER_CAUSE;
                                case LEADER -> SILENT_HOST;
                            });
                }
            }
            justAdmitted = false;
        }

        void ended(CloseReason ending, Reason reason) {
            switch (ending) {
                case PEER_CLOSED, CONNECTION_LOST, STEPPED_DOWN, OTHER_IS_NEARER, STOPPED ->
                    once(LOG.atInfo(), "", reason);
                case LACK_OF_LEADER,
                        KEY_WITHHELD,
                        CHAIN_OF_OTHERS,
                        SILENCE,
                        READ_TIMEOUT,
                        VIOLATION,
                        WRONG_NODE,
                        DEFECT -> once(LOG.atWarn(), "link reset: ", reason);
            }
        }

        private void once(LoggingEventBuilder line, String event, Reason reason) {
            String text = event + reason;
            if (!text.equals(lastComplaint)) {
                DecisionLog.withCode(line, reason).log("[{}] {}", settings.id(), text);
            }
            lastComplaint = text;
        }
    }
}
