package io.raftkms.signer.lab.drill;

import io.raftkms.signer.admin.api.AnswersReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The answers of all members in order of time, collected from their reports and converted to the clock of this process. A
 * report that was slow to arrive makes everything in it look later, so the earliest time of each event counts.
 */
@NullMarked
final class AnswerLog {

    private final Map<Id, Seen> known = new HashMap<>();
    private final Map<Heard, Long> heardNanos = new HashMap<>();

    private record Heard(String member, long term) {}

    /** The member's start, and the answer's position since then. */
    record Id(String start, long number) {}

    /**
     * One answer.
     *
     * @param endNanos when the answer was given, on this process' {@link System#nanoTime()}
     */
    record Seen(Id id, long endNanos, Duration took, boolean signed) {}

    /** @param arrivedNanos when the report arrived */
    void add(AnswersReport report, long arrivedNanos) {
        for (AnswersReport.Member member : report.members()) {
            for (AnswersReport.Answer answer : member.answers()) {
                Seen seen = new Seen(
                        new Id(member.start(), answer.number()),
                        arrivedNanos - nanos(answer.ageMicros()),
                        Duration.ofNanos(nanos(answer.tookMicros())),
                        answer.signed());
                known.merge(seen.id(), seen, (old, now) -> now.endNanos() - old.endNanos() < 0 ? now : old);
            }
            member.terms()
                    .forEach(term -> heardNanos.merge(
                            new Heard(member.name(), term.term()), arrivedNanos - nanos(term.ageMicros()), Math::min));
        }
    }

    private static long nanos(long micros) {
        return TimeUnit.MICROSECONDS.toNanos(micros);
    }

    /** When a member other than the former leader first heard a leader of a later term; empty if none has said so. */
    Optional<Long> leaderAfter(String former, long term) {
        return heardNanos.entrySet().stream()
                .filter(one ->
                        one.getKey().term() > term && !one.getKey().member().equals(former))
                .map(Map.Entry::getValue)
                .min(Comparator.naturalOrder());
    }

    /** How many votes and proposals were signed after this instant. */
    long signedSince(long nanos) {
        return known.values().stream()
                .filter(one -> one.signed() && one.endNanos() - nanos > 0)
                .count();
    }

    /** The longest time between two consecutive signatures, the later of which was given between the two instants. */
    Duration longestGap(long fromNanos, long toNanos) {
        return longest(gaps(fromNanos), toNanos);
    }

    /**
     * Like {@link #longestGap}, without the gaps in which the leader changed. Such a gap contains an earlier failover, and
     * possibly the signatures of a member that has restarted and no longer knows them.
     */
    Duration usualGap(long fromNanos, long toNanos) {
        return longest(gaps(fromNanos).filter(this::hasOneLeader), toNanos);
    }

    private boolean hasOneLeader(Gap gap) {
        Map<Long, Long> elections = new HashMap<>();
        heardNanos.forEach((heard, nanos) -> elections.merge(heard.term(), nanos, Math::min));
        return gap.from().id().start().equals(gap.to().id().start())
                && elections.values().stream().noneMatch(gap::contains);
    }

    private static Duration longest(Stream<Gap> gaps, long toNanos) {
        return Duration.ofNanos(gaps.filter(gap -> gap.endNanos() - toNanos <= 0)
                .mapToLong(Gap::nanos)
                .max()
                .orElse(0));
    }

    /**
     * The longest time that a node has waited after this instant, in milliseconds. The time of an answer includes the wait in
     * a relay. Nobody reports a request that a failed member had on its own link, so a gap counts too, as far as it exceeds
     * the usual one.
     *
     * @return null if the first signature after the instant was not seen
     */
    @Nullable
    Long pauseMs(long fromNanos, Duration usualGap) {
        List<Seen> since = since(fromNanos);
        if (since.stream().noneMatch(Seen::signed) || followsUnseen(since.getFirst())) {
            return null;
        }
        long answer =
                since.stream().mapToLong(one -> one.took().toNanos()).max().orElse(0);
        long unusual = gaps(fromNanos)
                .mapToLong(gap -> Math.min(gap.nanos() - usualGap.toNanos(), gap.endNanos() - fromNanos))
                .max()
                .orElse(0);
        return TimeUnit.NANOSECONDS.toMillis(Math.max(answer, unusual));
    }

    private record Gap(Seen from, Seen to) {
        long endNanos() {
            return to.endNanos();
        }

        long nanos() {
            return to.endNanos() - from.endNanos();
        }

        boolean contains(long instant) {
            return instant - from.endNanos() > 0 && instant - to.endNanos() <= 0;
        }
    }

    private Stream<Gap> gaps(long fromNanos) {
        List<Seen> signed = inOrder().filter(Seen::signed).toList();
        List<Gap> gaps = new ArrayList<>();
        for (int i = 1; i < signed.size(); i++) {
            Seen one = signed.get(i);
            if (one.endNanos() - fromNanos > 0 && !followsUnseen(one)) {
                gaps.add(new Gap(signed.get(i - 1), one));
            }
        }
        return gaps.stream();
    }

    /** A member keeps only so many answers. The time of those that it dropped before anybody asked is not a gap. */
    private boolean followsUnseen(Seen one) {
        return one.id().number() > 1
                && !known.containsKey(new Id(one.id().start(), one.id().number() - 1));
    }

    /** The answers that were given after this instant. */
    List<Seen> since(long nanos) {
        return inOrder().filter(one -> one.endNanos() - nanos > 0).toList();
    }

    private Stream<Seen> inOrder() {
        return known.values().stream().sorted(Comparator.comparingLong(Seen::endNanos));
    }
}
