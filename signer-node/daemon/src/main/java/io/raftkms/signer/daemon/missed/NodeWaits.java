package io.raftkms.signer.daemon.missed;

import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.Observations.Asked;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Where one node's time went. A node asks for one signature at a time, so it either waits for its signer or is silent. Of a wait
 * that the relay has measured, the member knows its own part, and the rest is the network.
 */
@NullMarked
final class NodeWaits {
    /** A disk explains a slow replication, so it comes first. */
    private static final List<MissReason> PARTS_OF_A_MEMBER = List.of(
            MissReason.ASKED_LATE,
            MissReason.SLOW_KEY,
            MissReason.SLOW_DISK,
            MissReason.SLOW_REPLICATION,
            MissReason.MEMBER_SILENT);

    /** One slow block says nothing about a node's speed. */
    private static final int TELLING_BLOCKS = 5;

    private final MissEvidence evidence;
    private final List<Asked> requests;
    private final @Nullable String name;

    /** The time between an answer and the next request. Either of them may be unknown. */
    record Silence(Window time, Optional<Asked> before, Optional<Asked> after) {
        /** Whether a relay has seen it, so that the network cannot be its cause. */
        boolean isMeasured() {
            return before.map(Asked::node).or(() -> after.map(Asked::node)).isPresent();
        }
    }

    /** Of several nodes, takes the one that got the last signature up to this height first. */
    NodeWaits(MissEvidence evidence, int key, long height, long deadlineMs) {
        List<Asked> all =
                evidence.requests().stream().filter(one -> one.key() == key).toList();
        Optional<Asked> leading = all.stream()
                .filter(one -> one.height() <= height && one.arrivedMs() <= deadlineMs && !one.refused())
                .max(Comparator.comparingLong(Asked::height)
                        .thenComparingInt(Asked::round)
                        .thenComparing(Asked::step)
                        .thenComparingLong(one -> -one.answeredMs()));
        this.evidence = evidence;
        this.requests = all.stream()
                .filter(one -> leading.stream().allMatch(first -> isSameNode(first, one)))
                .toList();
        this.name = leading.filter(_ -> requests.size() < all.size())
                .map(first -> "node " + (first.node() == null ? first.link() : first.node() + " at " + first.by()))
                .orElse(null);
    }

    private static boolean isSameNode(Asked one, Asked other) {
        return one.link().equals(other.link())
                && (one.node() == null || other.node() == null || one.node().equals(other.node()));
    }

    /** Null unless the key has several nodes. */
    @Nullable
    String name() {
        return name;
    }

    List<Asked> at(long height) {
        return requests.stream().filter(one -> one.height() == height).toList();
    }

    /** The waits that have held up a round: its own, and those for earlier votes that lasted into its time. */
    List<Asked> waits(long height, int round, Window window) {
        return requests.stream()
                .filter(one -> one.arrivedMs() <= window.toMs())
                .filter(one -> (one.height() == height && one.round() == round)
                        || (one.height() <= height && one.answeredMs() > window.fromMs()))
                .toList();
    }

    /** Of the silences that reach into the window, the one that takes most of it. */
    Silence longestSilence(Window window, long nowMs) {
        List<Silence> all = new ArrayList<>();
        for (int i = 0; i <= requests.size(); i++) {
            Optional<Asked> before = i > 0 ? Optional.of(requests.get(i - 1)) : Optional.empty();
            Optional<Asked> after = i < requests.size() ? Optional.of(requests.get(i)) : Optional.empty();
            all.add(new Silence(
                    new Window(
                            before.map(Asked::answeredMs).orElse(window.fromMs()),
                            after.map(Asked::arrivedMs).orElse(nowMs)),
                    before,
                    after));
        }
        return Collections.max(
                all,
                Comparator.comparingLong(
                        one -> Math.min(window.toMs(), one.time().toMs())
                                - Math.max(window.fromMs(), one.time().fromMs())));
    }

    /** The median time that the node took for its last blocks up to this height; 0 if it has voted too seldom since that moment. */
    long blockMs(long height, long sinceMs) {
        List<Asked> votes = requests.stream()
                .filter(one -> one.step() == Step.PRECOMMIT && one.height() <= height && one.arrivedMs() >= sinceMs)
                .toList();
        if (votes.size() <= TELLING_BLOCKS) {
            return 0;
        }
        return IntStream.range(votes.size() - TELLING_BLOCKS, votes.size())
                .mapToLong(i -> (votes.get(i).arrivedMs() - votes.get(i - 1).arrivedMs())
                        / Math.max(1, votes.get(i).height() - votes.get(i - 1).height()))
                .sorted()
                .toArray()[TELLING_BLOCKS / 2];
    }

    /** The relay that has last measured this node. */
    Optional<String> relayAt(long ms) {
        return requests.stream()
                .filter(one -> one.node() != null && one.arrivedMs() <= ms)
                .reduce((_, next) -> next)
                .map(Asked::by);
    }

    /** Names the part that took most of these waits, of which there must be one. */
    MissFinding slowestPart(List<Asked> waits) {
        ToLongFunction<Asked> inside = one -> one.tookMs() - evidence.outsideMs(one);
        if (waits.stream().mapToLong(inside).sum()
                <= waits.stream().mapToLong(evidence::outsideMs).sum()) {
            return onTheWay(Collections.max(waits, Comparator.comparingLong(evidence::outsideMs)));
        }
        Asked held = evidence.inCluster(Collections.max(waits, Comparator.comparingLong(inside)))
                .orElseThrow();
        Window time = new Window(held.arrivedMs(), held.answeredMs());
        return stall(held.by(), time)
                .or(() -> PARTS_OF_A_MEMBER.stream()
                        .flatMap(part -> slow(part, time).stream())
                        .findFirst())
                .or(() -> Optional.of(MissFinding.of(MissReason.NO_LEADER))
                        .filter(_ -> time.shows(evidence::isLeaderless)))
                .orElse(MissFinding.of(MissReason.SLOW)
                        .in(
                                evidence.wasFollowing(held.by(), time.fromMs())
                                        ? "the leader, asked by " + held.by()
                                        : held.by()))
                .withCode(held.code());
    }

    private Optional<MissFinding> slow(MissReason part, Window time) {
        List<String> members = evidence.delayed(part, time);
        String who = part == MissReason.ASKED_LATE ? "the preferred node" : String.join(" and ", members);
        return members.isEmpty()
                ? Optional.empty()
                : Optional.of(MissFinding.of(part).in(who));
    }

    private MissFinding onTheWay(Asked request) {
        Window time = new Window(request.arrivedMs(), request.answeredMs());
        Optional<Asked> taken = evidence.inCluster(request);
        Optional<String> usual = requests.stream()
                .filter(one -> one.code() == null && one.arrivedMs() < request.arrivedMs())
                .reduce((_, next) -> next)
                .flatMap(evidence::inCluster)
                .map(Asked::by);
        Optional<MissFinding> stalled = stall(request.by(), time).or(() -> stall(usual.orElse(null), time));
        if (stalled.isPresent()) {
            return stalled.get();
        }
        boolean gone = !usual.equals(taken.map(Asked::by))
                && usual.filter(member -> evidence.isUnaccountedFor(member, time.fromMs()))
                        .isPresent();
        if (gone || time.shows(ms -> evidence.leaderAt(ms).isEmpty() && !evidence.isCompleteAt(ms))) {
            return MissFinding.of(MissReason.MEMBER_SILENT).in(usual.orElse(null));
        }
        return taken.isEmpty() && request.code() == null
                ? MissFinding.of(MissReason.NOT_OBSERVED)
                : MissFinding.of(MissReason.DELAYED)
                        .in("between " + request.by() + " and "
                                + taken.map(Asked::by).orElse("the members"));
    }

    /** A request waits unread, and so unmeasured, while a process does not run. */
    Optional<MissFinding> stall(@Nullable String process, Window time) {
        return Stream.of(MissReason.RELAY_SILENT, MissReason.MEMBER_SILENT)
                .filter(reason ->
                        process != null && evidence.delayed(reason, time).contains(process))
                .map(reason -> MissFinding.of(reason).in(process))
                .findFirst();
    }
}
