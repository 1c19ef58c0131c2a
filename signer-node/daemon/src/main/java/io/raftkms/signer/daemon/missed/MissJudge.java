package io.raftkms.signer.daemon.missed;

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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Names the cause of each missed block and lost proposal, in the order of the blocks. It looks at the time from when the
 * signature was due until it was made, or until the next block.
 *
 * <table>
 * <caption>The first row that applies decides</caption>
 * <tr><td>the signature was made in time<td>not included; node if it stopped right afterwards
 * <tr><td>the request was refused, and not merely for being late<td>cluster
 * <tr><td>the node did not listen, or was syncing<td>node
 * <tr><td>no member had a leader<td>cluster
 * <tr><td>no member heard the relay<td>relay
 * <tr><td>a member held a request for long<td>cluster
 * <tr><td>the node repeated a request whose answer the relay had passed on<td>node
 * <tr><td>a request was on its way for long<td>relay; cluster if no member was there to take it
 * <tr><td>the node has just had to wait for its signer<td>the cause of that wait
 * <tr><td>the node's host could not be reached, or nobody observed that time<td>unknown
 * <tr><td>the request came late, or never<td>node
 * </table>
 *
 * <p>Recovery from any fault is slow: connections are opened again, and the node asks for old votes back to back. So for a
 * while, slowness does not move the blame to another part.
 */
@NullMarked
final class MissJudge {
    /** The least time that a recovery may take. After a longer fault, it may take as long as the fault. */
    private static final long RECOVERY_MS = 10_000;

    private static final long ELECTION_MS = 2_000;
    private static final long LONGEST_GRACE_MS = 250;
    private static final int SAMPLES = 9;
    private static final int SHOWN_REQUESTS = 6;

    private static final Set<String> TOO_LATE = Set.of(
            ReasonCode.HEIGHT_REGRESSION.word(), ReasonCode.ROUND_REGRESSION.word(), ReasonCode.STEP_REGRESSION.word());

    private final MissEvidence evidence;
    private final ChainPace pace;
    private final LongPredicate syncingAt;
    private final long graceMs;
    private final List<Asked> held;
    private final List<Asked> delayed;
    /** Repetitions of requests that had been signed long before. */
    private final List<Asked> repeated;

    private Optional<Fault> fault;

    /** The cause of the current run of misses, and the time in which it was seen. */
    record Fault(MissCause cause, long fromMs, long toMs) {
        boolean explains(long ms) {
            return ms - toMs <= (cause == MissCause.NODE ? RECOVERY_MS : Math.max(RECOVERY_MS, toMs - fromMs));
        }
    }

    private record Finding(
            MissCause cause, MissReason reason, @Nullable String code) {
        static Finding of(MissReason reason) {
            return of(reason, null);
        }

        static Finding of(MissReason reason, @Nullable String code) {
            return new Finding(reason.cause(), reason, code);
        }
    }

    private record Window(long fromMs, long toMs) {
        /** Whether something held for at least a third of the time. */
        boolean shows(LongPredicate holdsAt) {
            return LongStream.range(0, SAMPLES)
                            .map(i -> fromMs + (toMs - fromMs) * i / SAMPLES)
                            .filter(holdsAt)
                            .count()
                    >= SAMPLES / 3;
        }

        long middle() {
            return (fromMs + toMs) / 2;
        }
    }

    /** @param fault the {@link #fault} after the block before the first one that will be judged */
    MissJudge(MissEvidence evidence, ChainPace pace, LongPredicate syncingAt, Optional<Fault> fault) {
        this.evidence = evidence;
        this.pace = pace;
        this.syncingAt = syncingAt;
        this.fault = fault;
        this.graceMs = Math.min(LONGEST_GRACE_MS, pace.blockMs() / 4);
        this.held = evidence.requests().stream()
                .filter(one -> one.tookMs() > graceMs && !one.refused())
                .toList();
        this.delayed = evidence.requests().stream()
                .filter(one -> pace.delayMs(one) > graceMs)
                .toList();
        this.repeated = delayed.stream()
                .filter(one -> evidence.requests().stream()
                        .anyMatch(first -> first.stampMs() == one.stampMs()
                                && first.code() == null
                                && one.arrivedMs() - first.answeredMs() > MemberObserver.SILENT_MS))
                .toList();
    }

    /** Only a block that lacks the vote, or that needed more than one round, can have a miss. */
    static boolean mayHaveMiss(ReadBlock block) {
        return block.mark() == BlockMark.MISSED || block.round() > 0;
    }

    Optional<Fault> fault() {
        return fault;
    }

    /** @param read the blocks by height, for this block's neighbours */
    List<Miss> judge(ReadBlock block, Map<Long, ReadBlock> read) {
        List<Asked> asked = evidence.requests().stream()
                .filter(one -> one.height() == block.height())
                .toList();
        List<Miss> misses = new ArrayList<>();
        lostProposal(block, Optional.ofNullable(read.get(block.height() - 1)), asked)
                .ifPresent(misses::add);
        if (block.absent().isPresent()) {
            int key = RequestJournal.tag(block.absent().get().publicKey());
            List<Asked> votes = asked.stream()
                    .filter(one -> one.key() == key && one.step() != Step.PROPOSAL)
                    .toList();
            List<Asked> precommits = votes.stream()
                    .filter(one -> one.step() == Step.PRECOMMIT && one.round() == block.round())
                    .toList();
            boolean stopped = Optional.ofNullable(read.get(block.height() + 1))
                    .filter(this::nodeStoppedBefore)
                    .isPresent();
            misses.add(miss(Miss.BLOCK, block, pace.dueMs(block), precommits, votes, stopped));
        } else {
            fault = Optional.empty();
        }
        return misses;
    }

    private boolean nodeStoppedBefore(ReadBlock next) {
        Window window = new Window(pace.dueMs(next), pace.dueMs(next) + pace.blockMs());
        return next.mark() == BlockMark.MISSED
                && evidence.requests().stream()
                        .noneMatch(one -> one.height() == next.height()
                                && one.step() == Step.PRECOMMIT
                                && one.arrivedMs() < window.middle())
                && outage(window, Optional.empty())
                                .or(() -> slowness(window))
                                .orElseGet(() -> ofNode(List.of(), window))
                                .cause()
                        == MissCause.NODE;
    }

    private Optional<Miss> lostProposal(ReadBlock block, Optional<ReadBlock> before, List<Asked> asked) {
        List<Asked> proposals = asked.stream()
                .filter(one -> one.step() == Step.PROPOSAL && one.round() < block.round())
                .toList();
        // A later round can decide for the same block.
        if (proposals.isEmpty() || proposals.stream().anyMatch(one -> one.block() == RequestJournal.tag(block.id()))) {
            return Optional.empty();
        }
        // Nothing shows when a round began, so the failed rounds share the block's extra time.
        long end = pace.dueMs(block);
        long begin = before.map(one -> Math.min(end, pace.dueMs(one) + pace.blockMs()))
                .orElse(end);
        long due = begin + (end - begin) * proposals.get(0).round() / block.round();
        return Optional.of(miss(Miss.PROPOSAL, block, due, proposals, proposals, false));
    }

    /**
     * @param needed the requests for the signature that the chain lacks
     * @param stopped whether the node failed right afterwards
     */
    private Miss miss(
            String kind, ReadBlock block, long dueMs, List<Asked> needed, List<Asked> shown, boolean stopped) {
        String time = Instant.ofEpochSecond(block.timeMs() / 1000).toString();
        if (!pace.isKnown()) {
            return new Miss(
                    kind,
                    block.height(),
                    block.height(),
                    time,
                    MissCause.UNKNOWN.word(),
                    List.of(MissReason.NOT_OBSERVED.word()),
                    null,
                    null);
        }
        // A node repeats a request whose answer has not reached it. Of several nodes, the first one counts.
        long signedMs = needed.stream()
                .filter(one -> one.code() == null)
                .collect(Collectors.toMap(Asked::stampMs, Asked::answeredMs, Math::max))
                .values()
                .stream()
                .min(Comparator.naturalOrder())
                .orElse(Long.MAX_VALUE);
        Window window = new Window(dueMs, Math.max(dueMs, Math.min(signedMs, dueMs + pace.blockMs())));
        Finding found;
        if (signedMs <= dueMs + graceMs && pace.isExact()) {
            found = Finding.of(stopped ? MissReason.SIGNATURE_UNUSED : MissReason.SIGNED_IN_TIME);
        } else {
            found = refusal(needed, window).orElseGet(() -> whyLate(needed, window));
        }
        List<Miss.Request> requests = shown.stream()
                .skip(Math.max(0, shown.size() - SHOWN_REQUESTS))
                .map(one -> new Miss.Request(
                        one.step().toString(),
                        one.round(),
                        one.link(),
                        one.arrivedMs() - pace.dueMs(block),
                        pace.delayMs(one),
                        one.tookMs(),
                        Objects.requireNonNullElse(one.code(), "signed")))
                .toList();
        return new Miss(
                kind,
                block.height(),
                block.height(),
                time,
                found.cause().word(),
                List.of(found.reason().word()),
                found.code(),
                seen(window.middle(), requests));
    }

    private Optional<Finding> refusal(List<Asked> needed, Window window) {
        if (needed.stream().anyMatch(one -> one.code() == null)) {
            return Optional.empty();
        }
        return needed.stream()
                .filter(one -> one.refused() && (one.arrivedMs() <= window.toMs() || !TOO_LATE.contains(one.code())))
                .findFirst()
                .map(one -> Finding.of(MissReason.REFUSED, one.code()))
                .or(() -> link(window, ObservedState.REFUSING, MissReason.REFUSED));
    }

    private Finding whyLate(List<Asked> needed, Window window) {
        Optional<Fault> recent = fault.filter(one -> one.explains(window.fromMs()));
        // Only the first seconds are protected, so that a second fault is not hidden for long.
        Optional<MissCause> blamed = recent.filter(one -> window.fromMs() - one.toMs() <= RECOVERY_MS)
                .map(Fault::cause);
        Optional<Finding> outage = outage(window, blamed);
        Optional<Finding> seen = outage.or(() -> slowness(window));
        boolean recovering = outage.isEmpty()
                && seen.isPresent()
                && blamed.isPresent()
                && blamed.get() != seen.get().cause();
        if (recovering || seen.isEmpty()) {
            Optional<MissCause> waitedFor = recent.map(Fault::cause).filter(cause -> cause != MissCause.NODE);
            if (waitedFor.isPresent()) {
                return new Finding(waitedFor.get(), MissReason.CATCHING_UP, null);
            }
        }
        if (recovering) {
            return ofNode(needed, window);
        }
        Finding found = seen.orElseGet(() -> ofNode(needed, window));
        if (found.reason() != MissReason.NOT_OBSERVED) {
            long since = recent.filter(one -> one.cause() == found.cause())
                    .map(Fault::fromMs)
                    .orElse(window.fromMs());
            fault = Optional.of(new Fault(found.cause(), since, window.toMs()));
        }
        return found;
    }

    private Optional<Finding> outage(Window window, Optional<MissCause> blamed) {
        // An ordinary change of leader does not take over the blame for another part's fault.
        long lastingMs = blamed.filter(cause -> cause != MissCause.CLUSTER).isPresent() ? ELECTION_MS : 0;
        return link(window, ObservedState.NODE_DOWN, MissReason.NODE_DOWN)
                .or(() -> when(window.shows(syncingAt), MissReason.SYNCING))
                .or(() -> when(
                        window.shows(ms -> isLeaderless(ms) && isLeaderless(ms + lastingMs)), MissReason.NO_LEADER))
                // A relay needs a moment to find members that were away.
                .or(() -> link(window, ObservedState.RELAY_SILENT, MissReason.RELAY_SILENT)
                        .filter(silent -> !blamed.equals(Optional.of(MissCause.CLUSTER))));
    }

    private boolean isLeaderless(long ms) {
        return evidence.leaderAt(ms).filter(state -> !hasLeader(state)).isPresent();
    }

    private Optional<Finding> slowness(Window window) {
        if (window.shows(ms -> heldAt(ms).isPresent())) {
            return Optional.of(Finding.of(
                    MissReason.SLOW, heldAt(window.middle()).map(Asked::code).orElse(null)));
        }
        Optional<Finding> keyless = link(window, ObservedState.KEYLESS, MissReason.REFUSED);
        if (keyless.isPresent()) {
            return keyless;
        }
        if (!wasUnderWay(delayed, window)) {
            return link(window, ObservedState.SLOW, MissReason.DELAYED)
                    .filter(slow -> evidence.isCompleteAt(window.fromMs()))
                    .or(() -> when(evidence.wasCutAt(window.fromMs()), MissReason.NODE_UNREACHABLE));
        }
        if (window.shows(ms -> !evidence.leaderAt(ms).equals(Optional.of(ObservedState.LEADING)))) {
            return Optional.of(Finding.of(MissReason.MEMBER_SILENT));
        }
        // If every direct link is parked, the node is still using the link of a member that has failed.
        boolean elsewhere = evidence.linkAt(window.middle())
                .filter(link -> !link.relayed() && link.state() == ObservedState.PARKED)
                .isPresent();
        if (elsewhere || !wasUnderWay(repeated, window)) {
            return Optional.of(Finding.of(elsewhere ? MissReason.MEMBER_SILENT : MissReason.DELAYED));
        }
        // A relay that was heard all the time has passed the first answer on.
        boolean relayed = evidence.linkAt(window.middle())
                .filter(link -> link.relayed() && reachesNode(link.state()))
                .isPresent();
        return Optional.of(Finding.of(relayed ? MissReason.SIGNATURE_UNUSED : MissReason.NODE_UNREACHABLE));
    }

    private boolean wasUnderWay(List<Asked> requests, Window window) {
        return window.shows(ms ->
                requests.stream().anyMatch(one -> one.arrivedMs() - pace.delayMs(one) <= ms && ms < one.arrivedMs()));
    }

    private Optional<Asked> heldAt(long ms) {
        return held.stream()
                .filter(one -> one.arrivedMs() <= ms && ms < one.answeredMs())
                .findFirst();
    }

    /** The node is blamed only if everything between it and the leader was seen to be ready. */
    private Finding ofNode(List<Asked> needed, Window window) {
        boolean connected = window.shows(ms ->
                evidence.linkAt(ms).filter(link -> reachesNode(link.state())).isPresent());
        // Without the usual timing, a slow network looks like a slow node.
        boolean comparable = pace.isExact()
                || evidence.requests().stream()
                        .noneMatch(one -> Math.abs(one.arrivedMs() - window.fromMs()) < RECOVERY_MS);
        if (!connected || !comparable || !evidence.isCompleteAt(window.fromMs())) {
            return Finding.of(MissReason.NOT_OBSERVED);
        }
        if (needed.isEmpty()) {
            return Finding.of(MissReason.DID_NOT_ASK);
        }
        return Finding.of(
                needed.get(0).arrivedMs() > window.fromMs() + graceMs
                        ? MissReason.ASKED_LATE
                        : MissReason.NOT_OBSERVED);
    }

    private Optional<Finding> link(Window window, ObservedState state, MissReason reason) {
        LongFunction<Optional<Condition>> at = ms -> evidence.linkAt(ms).filter(link -> link.state() == state);
        return window.shows(ms -> at.apply(ms).isPresent())
                ? Optional.of(Finding.of(
                        reason, at.apply(window.middle()).map(Condition::code).orElse(null)))
                : Optional.empty();
    }

    private static Optional<Finding> when(boolean seen, MissReason reason) {
        return seen ? Optional.of(Finding.of(reason)) : Optional.empty();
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
                evidence.leaderAt(ms).map(MissJudge::hasLeader).orElse(null),
                requests);
    }

    private static boolean hasLeader(ObservedState state) {
        return state == ObservedState.LEADING || state == ObservedState.FOLLOWING;
    }

    private static boolean reachesNode(ObservedState state) {
        return state == ObservedState.REFUSING
                || state == ObservedState.SLOW
                || state == ObservedState.ADMITTED
                || state == ObservedState.PARKED;
    }
}
