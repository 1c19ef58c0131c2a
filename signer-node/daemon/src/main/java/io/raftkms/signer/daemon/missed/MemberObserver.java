package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.admin.api.Observations.Condition;
import io.raftkms.signer.admin.api.Observations.Span;
import io.raftkms.signer.admin.api.ObservedState;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Samples the leader and each chain's links, collects all journals, and reports both as {@link Observations}. */
@NullMarked
public final class MemberObserver {
    public static final Duration INTERVAL = Duration.ofMillis(500);

    /** A relay reports every second. */
    static final long SILENT_MS = 2500;

    private static final long SPARE_MS = 10_000;
    static final long STALLED_MS = 1500;

    /** Enough to connect again, and to hear the leader and the relays. */
    private static final long THAW_MS = 5_000;

    /** A member that stalls again and again must not hide real faults behind that. */
    private static final long NEXT_THAW_MS = 30_000;

    private static final int MOST_UNREAD = 64;
    private static final Condition SILENT = new Condition(ObservedState.RELAY_SILENT, null, true);

    /** Requests with these refusals do not reach the {@link RequestJournal}. */
    private static final Set<ReasonCode> REFUSED_BY_LINK = EnumSet.of(
            ReasonCode.WRONG_CHAIN,
            ReasonCode.INVALID_REQUEST,
            ReasonCode.ABOVE_MAX_HEIGHT,
            ReasonCode.WRONG_NETWORK,
            ReasonCode.RELAY_REVOKED,
            ReasonCode.RELAY_LACKS_CHAIN,
            ReasonCode.KEY_NOT_CONFIGURED);

    private final RequestJournal journal;
    private final JournalStore store = new JournalStore();
    /** With the times of their arrival. The threads that bring them also carry votes, and must not wait for this object. */
    private final Queue<Map.Entry<JournalPage, Long>> unread = new ArrayBlockingQueue<>(MOST_UNREAD);

    private final Timeline leader = new Timeline();
    private final Map<String, Timeline> links = new HashMap<>();
    private final long startedMs;
    private volatile Set<String> admitted = Set.of();
    private long ownFrom;
    private volatile long sampledMs;
    private volatile long thawedMs;
    /** A member that was stalled or cut off cannot tell whether a relay called at that time. */
    private long attentiveSinceMs;

    public MemberObserver(RequestJournal journal) {
        this.journal = journal;
        this.startedMs = journal.nowMs();
        this.sampledMs = startedMs;
        this.attentiveSinceMs = startedMs;
        this.thawedMs = startedMs - NEXT_THAW_MS;
    }

    /** Whether this process has just continued after a stall. Takes no lock, and is true even before the next sample. */
    public boolean hasThawed() {
        long now = journal.nowMs();
        return (now - sampledMs > STALLED_MS && now - thawedMs >= NEXT_THAW_MS) || now - thawedMs < THAW_MS;
    }

    /** Returns at once, and says whether there was room for the page. */
    public boolean receive(JournalPage page) {
        return page.isEmpty() || unread.offer(Map.entry(page, journal.nowMs()));
    }

    JournalPage ownPage(JournalCursor cursor) {
        return journal.page(cursor.from(), cursor.most(), admitted);
    }

    private void readPages() {
        JournalPage own = journal.page(ownFrom, JournalPage.MOST_ENTRIES, Set.of());
        ownFrom = own.next();
        store.add(own, own.nowMs());
        for (var page = unread.poll(); page != null; page = unread.poll()) {
            store.add(page.getKey(), page.getValue());
        }
    }

    /**
     * Takes one sample.
     *
     * @param leadership leading, following or leaderless
     * @param chains the chains to observe; all others are forgotten
     */
    public synchronized void sample(
            ObservedState leadership, Set<String> chains, List<LinkFacts> direct, List<RelayReport> relays) {
        long before = sampledMs;
        long nowMs = journal.nowMs();
        boolean stalled = nowMs - before > STALLED_MS;
        if (stalled && nowMs - thawedMs >= NEXT_THAW_MS) {
            thawedMs = nowMs;
        }
        sampledMs = nowMs;
        leader.note(new Condition(stalled ? ObservedState.STALLED : leadership, null, false), before, sampledMs);
        if (stalled || leadership == ObservedState.LEADERLESS) {
            attentiveSinceMs = sampledMs;
        }
        if (stalled) {
            return;
        }
        Map<String, List<Way>> ways = Stream.concat(
                        direct.stream().map(link -> new Way("", link, 0)),
                        relays.stream()
                                .flatMap(relay -> relay.links().stream()
                                        .map(link -> new Way(relay.name(), link, relay.heardMs()))))
                .collect(Collectors.groupingBy(way -> way.link().chainId()));
        admitted = direct.stream()
                .filter(link -> link.state().equals(LinkState.ADMITTED.text()))
                .map(LinkFacts::chainId)
                .collect(Collectors.toSet());
        readPages();
        store.retain(chains);
        links.keySet().retainAll(chains);
        for (String chain : chains) {
            Timeline line = links.computeIfAbsent(chain, _ -> new Timeline());
            Optional<Way> best = bestInUse(ways.getOrDefault(chain, List.of()));
            long silentSince = Math.max(
                    attentiveSinceMs, sampledMs - best.map(Way::heardMs).orElse(0L));
            // The member forgets a silent relay after some minutes.
            best.map(Way::condition)
                    .or(() -> line.last().filter(SILENT::equals))
                    .ifPresent(now ->
                            line.note(now, now.equals(SILENT) ? Math.min(before, silentSince) : before, sampledMs));
        }
    }

    /** A link to a node. {@code relay} is empty for a direct link. */
    private record Way(String relay, LinkFacts link, long heardMs) {
        /** Stays the same when a relay is replaced by a copy. */
        List<String> node() {
            return List.of(relay, link.validator());
        }

        long unsignedMs() {
            return link.answers().signedMs() == null
                    ? Long.MAX_VALUE
                    : link.answers().signedMs() + heardMs;
        }

        Condition condition() {
            return heardMs > SILENT_MS ? SILENT : MemberObserver.condition(link, !relay.isEmpty());
        }
    }

    /** A spare node that was not signing must not hide the fault of the one that was. */
    private static Optional<Way> bestInUse(List<Way> ways) {
        long shortest = ways.stream().mapToLong(Way::unsignedMs).min().orElse(0);
        Set<List<String>> inUse = ways.stream()
                .filter(way -> way.unsignedMs() - shortest < SPARE_MS)
                .map(Way::node)
                .collect(Collectors.toSet());
        return ways.stream()
                .filter(way -> inUse.contains(way.node()))
                .min(Comparator.comparing((Way way) -> way.condition().state()).thenComparingLong(Way::heardMs));
    }

    private static Condition condition(LinkFacts link, boolean relayed) {
        if (link.state().equals(LinkState.ADMITTED.text())) {
            UnsignedRequests last = link.reasons().last();
            if (last != null && REFUSED_BY_LINK.contains(last.reasonCode())) {
                return new Condition(ObservedState.REFUSING, last.reasonCode().word(), relayed);
            }
            return new Condition(ObservedState.ADMITTED, null, relayed);
        }
        if (link.state().equals(LinkState.PARKED.text()) || link.state().equals(LinkState.HANDSHAKE.text())) {
            return new Condition(ObservedState.PARKED, null, relayed);
        }
        if (link.state().equals(LinkState.WAITING_FOR_KEY.text())) {
            return new Condition(ObservedState.KEYLESS, ReasonCode.KEY_WITHHELD.word(), relayed);
        }
        ReasonCode error = link.reasons().error().orElse(ReasonCode.UNKNOWN);
        return switch (error) {
            case NODE_NOT_LISTENING -> new Condition(ObservedState.NODE_DOWN, null, relayed);
            case NODE_SILENT -> new Condition(ObservedState.PARKED, null, relayed);
            case NODE_UNREACHABLE, UNKNOWN_HOST -> new Condition(ObservedState.NODE_UNREACHABLE, error.word(), relayed);
            default -> new Condition(ObservedState.CONNECTING, null, relayed);
        };
    }

    /** The question for another member. This one has all journals since its start, unless it does not hear the relay. */
    synchronized Observations.Question question(String chainId, long fromHeight) {
        boolean deaf = links.getOrDefault(chainId, new Timeline()).last().equals(Optional.of(SILENT));
        return new Observations.Question(chainId, fromHeight, deaf ? 0 : Math.max(0, sampledMs - startedMs - SPARE_MS));
    }

    synchronized Observations answer(Observations.Question question) {
        readPages();
        List<Span> link = links.getOrDefault(question.chainId(), new Timeline()).spans();
        return store.complete(
                new Observations(journal.by(), journal.nowMs(), startedMs, leader.spans(), link, List.of(), List.of()),
                question);
    }
}
