package io.raftkms.signer.daemon.missed;

import io.raftkms.consensus.FailoverBudget;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.admin.api.Observations.Condition;
import io.raftkms.signer.admin.api.ObservedState;
import io.raftkms.signer.daemon.chain.ReadBlock;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/// Names the cause of each missed block and lost proposal, in the order of the blocks. It looks at the time from when
/// the signature was due until it was made, or until the next block.
///
/// The first row that applies decides:
///
/// | if                                                                     | cause                                  |
/// |------------------------------------------------------------------------|----------------------------------------|
/// | the block is part of a takeover                                        | takeover                               |
/// | the request was refused, and not merely for being late                 | cluster                                |
/// | the signature was made in time, or many other validators were late too | not included; node if it stopped right |
/// |                                                                        |   afterwards                           |
/// | the node did not listen, was syncing, or hung before and after another | node                                   |
/// |   part's fault                                                         |                                        |
/// | no member had a leader                                                 | cluster                                |
/// | no member heard the relay                                              | relay                                  |
/// | the sum of the node's waits was too much for the chain, and the node   | see [NodeWaits]                        |
/// |   was not silent for longer                                            |                                        |
/// | the process with the link did not run                                  | relay or cluster                       |
/// | the node has just had to wait for its signer, and was catching up      | the cause of that wait                 |
/// | the node was silent                                                    | node; unknown if the way to it was not |
/// |                                                                        |   measured or not observed             |
///
/// Recovery from an outage is slow: connections are opened again, and the node asks for old votes back to back. So for
/// a while, slowness does not move the blame to another part.
@NullMarked
final class MissJudge {
    /** The least time that a recovery may take. After a longer fault, it may take as long as the fault. */
    private static final long RECOVERY_MS = 10_000;

    private static final long ELECTION_MS = 2_000;
    /** A healthy node that is behind needs about this long to get the next block from its peers. */
    private static final long GOSSIP_MS = 250;

    private static final int SHOWN_REQUESTS = 6;
    private static final Set<String> TOO_LATE = Set.of(
            ReasonCode.CONFLICT.word(),
            ReasonCode.HEIGHT_REGRESSION.word(),
            ReasonCode.ROUND_REGRESSION.word(),
            ReasonCode.STEP_REGRESSION.word());

    private final MissEvidence evidence;
    private final ChainPace pace;
    private final LongPredicate syncingAt;
    private final long nowMs;
    private Optional<Fault> fault;

    /** The cause of the current run of misses, and the time in which it was seen. */
    record Fault(MissCause cause, long fromMs, long toMs) {
        boolean explains(long ms) {
            return ms - toMs <= Math.max(RECOVERY_MS, toMs - fromMs);
        }

        boolean isOfSigner() {
            return cause == MissCause.RELAY || cause == MissCause.CLUSTER;
        }
    }

    /** @param fault the {@link #fault} after the block before the first one that will be judged */
    MissJudge(MissEvidence evidence, ChainPace pace, LongPredicate syncingAt, Optional<Fault> fault, long nowMs) {
        this.evidence = evidence;
        this.pace = pace;
        this.syncingAt = syncingAt;
        this.fault = fault;
        this.nowMs = nowMs;
    }

    /** Only a block that lacks the vote, or that needed more than one round, can have a miss. */
    static boolean mayHaveMiss(ReadBlock block) {
        return block.mark() == BlockMark.MISSED || block.round() > 0;
    }

    Optional<Fault> fault() {
        return fault;
    }

    /** @param read the blocks by height, for this block's neighbours */
    List<Miss> judge(ReadBlock block, Map<Long, ReadBlock> read, boolean inTakeover) {
        List<Miss> misses = new ArrayList<>();
        Optional<ReadBlock> before = Optional.ofNullable(read.get(block.height() - 1));
        if (inTakeover) {
            MissFinding takeover = MissFinding.of(MissReason.TAKEOVER);
            lostProposal(block, before).ifPresent(lost -> misses.add(lost.miss(Miss.PROPOSAL, takeover)));
            block.absent().ifPresent(_ -> misses.add(vote(block).miss(Miss.BLOCK, takeover)));
            fault = Optional.empty();
            return misses;
        }
        lostProposal(block, before)
                .ifPresent(lost -> misses.add(
                        lost.miss(Miss.PROPOSAL, lost.whyFailed().orElse(MissFinding.of(MissReason.SIGNED_IN_TIME)))));
        if (block.absent().isEmpty()) {
            fault = Optional.empty();
            return misses;
        }
        Missing vote = vote(block);
        Optional<ReadBlock> next = Optional.ofNullable(read.get(block.height() + 1));
        MissFinding notIncluded = pace.whyNotIncluded(block, next);
        boolean byOthers = (!vote.waitedTooLong() || pace.isOrdinary(vote.waitedMs))
                && (vote.askedInTime()
                        ? notIncluded.reason() != MissReason.SIGNED_IN_TIME
                        : fault.isEmpty() && vote.window.length() < pace.blockMs() && pace.manyMissed(block));
        boolean inARow = before.flatMap(ReadBlock::absent).isPresent()
                || next.flatMap(ReadBlock::absent).isPresent();
        MissFinding found = byOthers
                ? notIncluded
                : vote.whyFailed()
                        .or(() -> next.filter(one ->
                                        one.absent().isPresent() && vote(one).hasNodeStopped())
                                .map(_ -> MissFinding.of(MissReason.SIGNATURE_UNUSED)))
                        .or(() -> inARow ? vote.unusualWait() : Optional.empty())
                        .orElse(notIncluded);
        misses.add(vote.miss(Miss.BLOCK, found));
        return misses;
    }

    private Missing vote(ReadBlock block) {
        int key = RequestJournal.tag(block.absent().orElseThrow().publicKey());
        // A slow signer shows in the waits alone, even if no vote was ever included.
        long dueMs = evidence.requests().stream()
                .filter(one -> !pace.isKnown() && one.height() == block.height())
                .map(Asked::arrivedMs)
                .findFirst()
                .orElse(pace.dueMs(block));
        return new Missing(block, key, block.round(), Step.PRECOMMIT, dueMs);
    }

    private Optional<Missing> lostProposal(ReadBlock block, Optional<ReadBlock> before) {
        List<Asked> proposals = evidence.requests().stream()
                .filter(one ->
                        one.height() == block.height() && one.step() == Step.PROPOSAL && one.round() < block.round())
                .toList();
        // A later round can decide for the same block.
        if (proposals.isEmpty() || proposals.stream().anyMatch(one -> one.block() == RequestJournal.tag(block.id()))) {
            return Optional.empty();
        }
        // Nothing shows when a round began, so the failed rounds share the block's extra time.
        long end = pace.dueMs(block);
        long begin = before.map(one -> Math.min(end, pace.dueMs(one) + pace.blockMs()))
                .orElse(end);
        Asked first = proposals.getFirst();
        return Optional.of(new Missing(
                block,
                first.key(),
                first.round(),
                Step.PROPOSAL,
                begin + (end - begin) * first.round() / block.round()));
    }

    /** One signature that the chain lacks. */
    private final class Missing {
        private final ReadBlock block;
        private final NodeWaits node;
        private final List<Asked> needed;
        private final Window window;
        private final List<Asked> waits;
        private final long waitedMs;
        private final NodeWaits.Silence silence;
        private final long graceMs = Math.min(GOSSIP_MS, pace.blockMs() / 4);
        /** A node that gets no answer gives up its connection within this time, and asks again on the next one. */
        private final long patienceMs = FailoverBudget.NODE_DEADLINE.toMillis() + pace.blockMs();

        Missing(ReadBlock block, int key, int round, Step step, long dueMs) {
            this.block = block;
            this.node = new NodeWaits(evidence, key, block.height(), dueMs + pace.blockMs());
            this.needed = node.at(block.height()).stream()
                    .filter(one -> one.step() == step && one.round() == round)
                    .toList();
            // A node repeats a request whose answer has not reached it.
            long signedMs = needed.stream()
                    .filter(one -> one.code() == null)
                    .mapToLong(Asked::answeredMs)
                    .max()
                    .orElse(Long.MAX_VALUE);
            this.window = new Window(dueMs, Math.max(dueMs, Math.min(signedMs, dueMs + pace.blockMs())));
            this.waits = node.waits(block.height(), round, window);
            this.waitedMs = waits.stream().mapToLong(Asked::tookMs).sum();
            this.silence = node.longestSilence(window, nowMs);
        }

        /** Empty if the signature was made in time. */
        Optional<MissFinding> whyFailed() {
            if (!pace.isKnown()) {
                return refusal()
                        .or(() -> Optional.of(
                                waitedTooLong() ? node.slowestPart(waits) : MissFinding.of(MissReason.NOT_OBSERVED)));
            }
            return askedInTime() && !waitedTooLong()
                    ? Optional.empty()
                    : refusal().or(() -> Optional.of(whyLate()));
        }

        boolean askedInTime() {
            return pace.isExact()
                    && window.length() < pace.blockMs()
                    && window.length() - waitedMs <= Math.max(graceMs, pace.allowedWaitMs());
        }

        /** For how long the node was silent after the signature was due. */
        private long silentMs() {
            return silence.time().toMs()
                    - Math.max(window.fromMs(), silence.time().fromMs());
        }

        boolean waitedTooLong() {
            boolean nodeKeptUp = pace.isExact()
                    ? silentMs() <= (pace.isOrdinary(waitedMs) ? graceMs : waitedMs + GOSSIP_MS)
                    : silentMs() <= pace.blockMs();
            return waitedMs >= (nodeKeptUp ? pace.allowedWaitMs() : pace.blockMs());
        }

        /** A chain with slow blocks may still wait only briefly for votes. Beside a single miss, such a wait can be chance. */
        Optional<MissFinding> unusualWait() {
            return pace.isUnusual(waitedMs) ? Optional.of(node.slowestPart(waits)) : Optional.empty();
        }

        boolean hasNodeStopped() {
            return needed.stream().noneMatch(one -> one.arrivedMs() < window.fromMs() + pace.blockMs() / 2)
                    && outage(Optional.empty())
                                    .or(this::slowness)
                                    .orElseGet(this::ofSilence)
                                    .cause()
                            == MissCause.NODE;
        }

        private Optional<MissFinding> refusal() {
            if (needed.stream().anyMatch(one -> one.code() == null)) {
                return Optional.empty();
            }
            return needed.stream()
                    // Of several nodes, the slower one is refused in the ordinary course.
                    .filter(one -> one.refused()
                            && (!TOO_LATE.contains(one.code())
                                    || (node.name() == null && one.answeredMs() <= window.toMs())))
                    .findFirst()
                    .map(one -> MissFinding.of(MissReason.REFUSED).withCode(one.code()))
                    .or(() -> link(ObservedState.REFUSING, MissReason.REFUSED));
        }

        private MissFinding whyLate() {
            Optional<Fault> recent = fault.filter(one -> one.explains(window.fromMs()));
            // Only the first seconds after a real outage are protected, so that a second fault is not hidden for long.
            Optional<MissCause> blamed = recent.filter(one -> window.fromMs() - one.toMs() <= RECOVERY_MS
                            && (one.isOfSigner() || one.toMs() - one.fromMs() >= ELECTION_MS))
                    .map(Fault::cause);
            Optional<MissFinding> outage = outage(blamed);
            Optional<MissFinding> seen = outage.or(this::slowness);
            MissFinding found = seen.orElseGet(this::ofSilence);
            boolean recovering = outage.isEmpty()
                    && seen.isPresent()
                    && blamed.isPresent()
                    && blamed.get() != seen.get().cause();
            boolean staysLate = blamed.isEmpty()
                    && recent.filter(one -> one.isOfSigner() && gainsNothingSince(one.toMs()))
                            .isPresent();
            if (recent.isPresent() && !staysLate && (recovering || seen.isEmpty())) {
                Fault last = recent.get();
                if (last.cause() == MissCause.NODE
                        && seen.isEmpty()
                        && (found.reason() == MissReason.NOT_OBSERVED
                                || (found.reason() == MissReason.NODE_OR_NETWORK
                                        && silence.before().isEmpty()))
                        && isConnected(window.middle())) {
                    // In a long outage, the requests from its beginning are forgotten.
                    fault = Optional.of(new Fault(MissCause.NODE, last.fromMs(), window.toMs()));
                    return ofNode();
                }
                boolean resumed = !evidence.isCompleteAt(window.fromMs())
                        || silence.time().toMs() - Math.max(silence.time().fromMs(), last.toMs()) <= patienceMs;
                if (last.isOfSigner() && resumed) {
                    return new MissFinding(last.cause(), MissReason.CATCHING_UP, null, null);
                }
                if (resumed && (recovering || found.cause() != last.cause())) {
                    MissReason either = silence.isMeasured() ? MissReason.NODE_UNREACHABLE : MissReason.NODE_OR_NETWORK;
                    return last.cause() == MissCause.NODE ? ofNode() : MissFinding.of(either);
                }
            }
            if (found.reason() != MissReason.NOT_OBSERVED) {
                long since = recent.filter(one -> one.cause() == found.cause())
                        .map(Fault::fromMs)
                        .orElse(window.fromMs());
                fault = Optional.of(new Fault(found.cause(), since, window.toMs()));
            }
            return found;
        }

        /** A node that catches up is faster than its chain, unless the chain is about as fast as gossip. */
        private boolean gainsNothingSince(long ms) {
            return node.blockMs(block.height(), ms) >= Math.max(pace.blockMs(), 2 * GOSSIP_MS);
        }

        private Optional<MissFinding> outage(Optional<MissCause> blamed) {
            // An ordinary change of leader does not take over the blame for another part's fault.
            long lastingMs =
                    blamed.map(cause -> cause != MissCause.CLUSTER).orElseGet(this::askedForNothing) ? ELECTION_MS : 0;
            return link(ObservedState.NODE_DOWN, MissReason.NODE_DOWN)
                    // RPC does not say which of several nodes is syncing.
                    .or(() ->
                            when(node.name() == null && waits.isEmpty() && window.shows(syncingAt), MissReason.SYNCING))
                    .or(() -> stillHangs() ? Optional.of(ofNode()) : Optional.empty())
                    .or(() -> when(
                            window.shows(ms -> evidence.isLeaderless(ms) && evidence.isLeaderless(ms + lastingMs)),
                            MissReason.NO_LEADER))
                    // A relay needs a moment to find members that were away.
                    .or(() -> link(ObservedState.RELAY_SILENT, MissReason.RELAY_SILENT)
                            .filter(_ -> !blamed.equals(Optional.of(MissCause.CLUSTER)))
                            .map(silent -> silent.in(node.relayAt(window.toMs()).orElse(null))));
        }

        /** Whether the node stayed silent for longer than an election, and no request can have been lost with a member. */
        private boolean askedForNothing() {
            return silentMs() > ELECTION_MS
                    && !waitedTooLong()
                    && (silence.isMeasured()
                            || silence.before()
                                    .map(Asked::by)
                                    .filter(member -> !evidence.isUnaccountedFor(member, window.fromMs()))
                                    .isPresent());
        }

        /** Whether the node was blamed for this same silence before, and stayed silent when its link was ready afterwards. */
        private boolean stillHangs() {
            long laterMs = silence.time().toMs() - Math.max(ELECTION_MS, pace.blockMs());
            return fault.filter(last -> last.cause() == MissCause.NODE
                                    && last.toMs() - silence.time().fromMs() > pace.blockMs())
                            .isPresent()
                    && laterMs > window.fromMs()
                    && isConnected(laterMs);
        }

        private Optional<MissFinding> slowness() {
            if (waitedTooLong()) {
                return Optional.of(node.slowestPart(waits));
            }
            Optional<String> holder = silence.before().map(Asked::by);
            // If every direct link is parked, the node may still be using the link of a member that has failed.
            boolean elsewhere = evidence.linkAt(window.middle())
                    .filter(link -> !link.relayed() && link.state() == ObservedState.PARKED)
                    .isPresent();
            return link(ObservedState.KEYLESS, MissReason.REFUSED)
                    .or(() -> node.stall(holder.orElse(null), window))
                    .or(() -> holder.filter(member -> elsewhere && evidence.isUnaccountedFor(member, window.fromMs()))
                            .map(MissFinding.of(MissReason.MEMBER_SILENT)::in));
        }

        /** The node is blamed only if everything between it and the leader was seen to be ready. */
        private MissFinding ofSilence() {
            Window afterwards = new Window(
                    window.fromMs(),
                    Math.max(
                            window.toMs(), Math.min(silence.time().toMs(), window.fromMs() + ChainRecorder.SETTLE_MS)));
            LongPredicate unreachable =
                    ms -> linkAt(ms, ObservedState.NODE_UNREACHABLE).isPresent();
            if (window.shows(unreachable) || afterwards.shows(unreachable)) {
                return MissFinding.of(MissReason.NODE_UNREACHABLE);
            }
            // Without the usual timing, a late request looks like one that came in time.
            boolean fallsBehind = needed.stream().allMatch(one -> one.arrivedMs() > window.fromMs() + patienceMs)
                    && node.blockMs(block.height(), Long.MIN_VALUE) > pace.blockMs() + GOSSIP_MS;
            boolean comparable = pace.isExact() || silence.time().length() > patienceMs || fallsBehind;
            if (!window.shows(MissJudge.this::isConnected) || !comparable || !evidence.isCompleteAt(window.fromMs())) {
                return MissFinding.of(MissReason.NOT_OBSERVED);
            }
            // A relay runs beside its node. Any other link has worked only if the node has kept it through a long
            // silence.
            boolean kept = silence.after()
                    .map(next -> next.connection() != 0
                            && silence.before().map(Asked::connection).equals(Optional.of(next.connection())))
                    .orElse(false);
            boolean pinged = silence.time().length() > 3 * patienceMs
                    && linkAt(silence.time().toMs() - patienceMs, ObservedState.ADMITTED)
                            .isPresent();

            return silence.isMeasured() || pinged || (kept && silence.time().length() > patienceMs)
                    ? ofNode()
                    : MissFinding.of(MissReason.NODE_OR_NETWORK).in(node.name());
        }

        private MissFinding ofNode() {
            if (needed.isEmpty()) {
                return MissFinding.of(MissReason.DID_NOT_ASK);
            }
            boolean late = needed.getFirst().arrivedMs() > window.fromMs() + graceMs || needed.size() == 1;
            return MissFinding.of(late ? MissReason.ASKED_LATE : MissReason.SIGNATURE_UNUSED);
        }

        private Optional<MissFinding> link(ObservedState state, MissReason reason) {
            return when(window.shows(ms -> linkAt(ms, state).isPresent()), reason)
                    .map(found -> found.withCode(
                            linkAt(window.middle(), state).map(Condition::code).orElse(null)));
        }

        Miss miss(String kind, MissFinding found) {
            List<Asked> asked = node.at(block.height());
            List<Miss.Request> requests = asked.stream()
                    .skip(Math.max(0, asked.size() - SHOWN_REQUESTS))
                    .map(one -> new Miss.Request(
                            one.step().toString(),
                            one.round(),
                            one.link(),
                            one.arrivedMs() - pace.dueMs(block),
                            evidence.outsideMs(one),
                            one.tookMs() - evidence.outsideMs(one),
                            Objects.requireNonNullElse(one.code(), "signed")))
                    .toList();
            return new Miss(
                    kind,
                    block.height(),
                    block.height(),
                    Instant.ofEpochSecond(block.timeMs() / 1000).toString(),
                    found.cause().word(),
                    List.of(found.reason().word()),
                    found.code(),
                    found.part() == null && found.cause() == MissCause.NODE ? node.name() : found.part(),
                    pace.isKnown() ? seen(window.middle(), requests) : null);
        }
    }

    private boolean isConnected(long ms) {
        return evidence.linkAt(ms).filter(link -> reachesNode(link.state())).isPresent();
    }

    private Optional<Condition> linkAt(long ms, ObservedState state) {
        return evidence.linkAt(ms).filter(link -> link.state() == state);
    }

    private static Optional<MissFinding> when(boolean seen, MissReason reason) {
        return seen ? Optional.of(MissFinding.of(reason)) : Optional.empty();
    }

    private Miss.Seen seen(long ms, List<Miss.Request> requests) {
        Optional<Condition> link = evidence.linkAt(ms);
        return new Miss.Seen(
                link.map(Condition::state)
                        .filter(state -> state != ObservedState.RELAY_SILENT)
                        .map(MissJudge::reachesNode)
                        .orElse(null),
                link.filter(Condition::relayed)
                        .map(one -> one.state() != ObservedState.RELAY_SILENT)
                        .orElse(null),
                evidence.leaderAt(ms).map(_ -> !evidence.isLeaderless(ms)).orElse(null),
                requests);
    }

    private static boolean reachesNode(ObservedState state) {
        return state == ObservedState.REFUSING || state == ObservedState.ADMITTED || state == ObservedState.PARKED;
    }
}
