package io.raftkms.signer.daemon.status;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Doubt;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Leaves out of a member's links what can no longer be wrong: refusals from before an operator enrolled, raised or
 * resumed the key or a guess was returned, and requests that got no answer before the present leader began. The node may
 * ask again only after minutes, and until then a status would name a cause that has ended.
 */
final class ResolvedFailures {
    /**
     * What an operator can change about the keys of a chain.
     *
     * @param sinceNanos the last look at which it was different. The change came later, but a refusal between that look and
     *     the next one may have come after the change, and on a halted chain no other refusal would follow
     * @param seenNanos the last look
     */
    private record KeyConditions(List<Object> of, long sinceNanos, long seenNanos) {}

    private final LongSupplier nanoTime;
    private final long start;
    private final Map<String, KeyConditions> terms = new ConcurrentHashMap<>();
    private volatile Optional<Leadership> led = Optional.empty();
    private volatile long ledSinceNanos;

    /** @param nanoTime a monotonic clock */
    ResolvedFailures(ClusterMember member, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.start = nanoTime.getAsLong();
        this.ledSinceNanos = start;
        member.onLeadership(this::changed);
        changed(member.leadership());
    }

    private synchronized void changed(Leadership now) {
        boolean same = led.isPresent()
                && led.get().leader().equals(now.leader())
                && led.get().term() == now.term();
        if (now.leader().isPresent() && !same) {
            led = Optional.of(now);
            ledSinceNanos = nanoTime.getAsLong();
        }
    }

    /** The same links; must be called every few seconds, so that a change in the ledger is noticed in time. */
    List<LinkFacts> withoutResolved(List<LinkFacts> links, LedgerState ledger) {
        long now = nanoTime.getAsLong();
        Map<String, List<KeyState>> keys = ledger.keys().stream()
                .collect(Collectors.groupingBy(key -> key.key().chainId()));
        return links.stream()
                .map(link -> hasEnded(link, keys.getOrDefault(link.chainId(), List.of()), now)
                        ? link.withoutFailures()
                        : link)
                .toList();
    }

    private boolean hasEnded(LinkFacts link, List<KeyState> keys, long now) {
        long since = termsSince(link.chainId(), keys, now);
        if (link.answers() == null || link.answers().failedMs() == null) {
            return false;
        }
        UnsignedRequests last = link.reasons().last();
        if (last != null && isOver(last.reasonCode(), keys.stream())) {
            return true;
        }
        long begun = link.answers().refused() ? since : ledSinceNanos;
        return begun != start && link.answers().failedMs() >= TimeUnit.NANOSECONDS.toMillis(now - begun);
    }

    /** For the refusals whose cause the ledger shows. */
    private static boolean isOver(ReasonCode code, Stream<KeyState> keys) {
        return switch (code) {
            case GUESSED -> keys.allMatch(key -> key.guesses().isEmpty());
            case PAUSED -> keys.allMatch(key -> key.pause().isEmpty());
            case UNCONFIRMED -> keys.allMatch(key -> key.doubt().isEmpty());
            default -> false;
        };
    }

    private long termsSince(String chain, List<KeyState> keys, long now) {
        List<Object> present = keys.stream().map(ResolvedFailures::terms).toList();
        return terms.merge(
                        chain,
                        new KeyConditions(present, start, now),
                        (before, _) -> new KeyConditions(
                                present, before.of().equals(present) ? before.sinceNanos() : before.seenNanos(), now))
                .sinceNanos();
    }

    /** Everything but what a signature changes. A mark without a reservation was set by an operator. */
    private static Object terms(KeyState key) {
        boolean signed = key.recent().at(key.mark()).isPresent();
        return List.of(
                key.key(),
                key.enrolment(),
                key.seal(),
                key.pause(),
                key.lowering(),
                signed ? "" : key.mark(),
                key.doubt().map(Doubt::trust).map(MarkTrust::initial));
    }
}
