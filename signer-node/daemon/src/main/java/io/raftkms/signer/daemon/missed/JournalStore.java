package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.admin.api.Observations.Condition;
import io.raftkms.signer.admin.api.Observations.Delay;
import io.raftkms.signer.admin.api.ObservedState;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The latest entries from the journals of all relays and members, on this member's clock. Not thread-safe. */
@NullMarked
final class JournalStore {
    /** For each chain, which is about 250 blocks and 150 KB. */
    private static final int REQUESTS = 1024;

    private static final int DELAYS = 1024;
    /** When a block was due, a node that had fallen behind was still asking for lower heights. */
    private static final int EARLIER_REQUESTS = 256;

    private static final int CLOCK_SAMPLES = 30;
    private static final int MOST_SENDERS = 256;
    private static final Condition ADMITTED = new Condition(ObservedState.ADMITTED, null, false);

    private final Map<String, Chain> chains = new HashMap<>();
    private final Map<String, Deque<Delay>> ofProcesses = new HashMap<>();
    /** By run. The one that was heard longest ago comes first. */
    private final Map<Long, Sender> senders = new LinkedHashMap<>();

    private record Chain(Map<Long, Asked> requests, Deque<Delay> delays, Timeline admitted) {}

    private record Sender(Deque<Long> shifts, long lastMs) {}

    void add(JournalPage page, long receivedMs) {
        Sender sender = Objects.requireNonNullElseGet(
                senders.remove(page.run()), () -> new Sender(new ArrayDeque<>(), page.nowMs()));
        senders.put(page.run(), new Sender(sender.shifts(), page.nowMs()));
        dropOldest(senders, MOST_SENDERS);
        // The clock of a paused virtual machine stops.
        sender.shifts().removeIf(old -> receivedMs - page.nowMs() - old > MemberObserver.SILENT_MS);
        // The fastest page shows best how the clocks differ. No duration depends on this.
        keep(sender.shifts(), receivedMs - page.nowMs(), CLOCK_SAMPLES);
        long shift = Collections.min(sender.shifts());
        page.requests()
                .forEach((id, asked) -> asked.forEach(one -> {
                    Map<Long, Asked> kept = chain(id).requests();
                    kept.merge(one.id(), one.shifted(shift), Asked::orLater);
                    dropOldest(kept, REQUESTS);
                }));
        for (Delay delay : page.delays()) {
            Deque<Delay> kept = delay.chainId().isEmpty()
                    ? ofProcesses.computeIfAbsent(delay.by(), _ -> new ArrayDeque<>())
                    : chain(delay.chainId()).delays();
            keep(kept, delay.shifted(shift), DELAYS);
        }
        if (page.nowMs() - sender.lastMs() <= MemberObserver.STALLED_MS) {
            page.admitted()
                    .forEach(id -> chain(id)
                            .admitted()
                            .note(
                                    ADMITTED,
                                    sender.lastMs() + shift - RequestJournal.TICK.toMillis(),
                                    page.nowMs() + shift));
        }
    }

    private Chain chain(String id) {
        return chains.computeIfAbsent(id, _ -> new Chain(new LinkedHashMap<>(), new ArrayDeque<>(), new Timeline()));
    }

    private static <T> void keep(Deque<T> kept, T newest, int most) {
        kept.addLast(newest);
        if (kept.size() > most) {
            kept.removeFirst();
        }
    }

    private static void dropOldest(Map<Long, ?> kept, int most) {
        if (kept.size() > most) {
            kept.remove(kept.keySet().iterator().next());
        }
    }

    void retain(Set<String> chainIds) {
        chains.keySet().retainAll(chainIds);
    }

    /** Adds the journals' entries to what the member has sampled. */
    Observations complete(Observations sampled, Observations.Question question) {
        Chain chain = chain(question.chainId());
        List<Asked> all = List.copyOf(chain.requests().values());
        long older = all.stream()
                .takeWhile(one -> one.height() < question.fromHeight())
                .count();
        int first = (int) Math.max(0, older - EARLIER_REQUESTS);
        long untilMs = sampled.nowMs() - question.knownMs();
        List<Asked> wanted = all.stream()
                .skip(first)
                .filter(one -> one.arrivedMs() <= untilMs)
                .toList();
        return new Observations(
                sampled.by(),
                sampled.nowMs(),
                first == 0 && all.size() < REQUESTS
                        ? sampled.completeSinceMs()
                        : all.get(first).answeredMs(),
                sampled.leader(),
                Stream.concat(sampled.link().stream(), chain.admitted().spans().stream())
                        .toList(),
                wanted,
                Stream.concat(
                                chain.delays().stream(),
                                ofProcesses.values().stream().flatMap(Deque::stream))
                        .filter(one -> !wanted.isEmpty()
                                && one.toMs() >= wanted.getFirst().arrivedMs()
                                && one.fromMs() <= untilMs)
                        .toList());
    }
}
