package io.raftkms.signer.daemon.missed;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;

/** Sends this member's journal to the other members that may lead, and receives theirs. */
@NullMarked
public final class JournalCopies {
    public static final Duration INTERVAL = Duration.ofMillis(500);

    private static final Duration ANSWER = Duration.ofSeconds(3);

    private final ClusterMember member;
    private final MemberObserver observer;
    /** Completes with the beginning of a member's next page, when that page may be sent. */
    private final Map<MemberId, CompletableFuture<JournalCursor>> next = new HashMap<>();

    public JournalCopies(ClusterMember member, MemberObserver observer, PeerDispatcher calls) {
        this.member = member;
        this.observer = observer;
        calls.serve(PeerCalls.JOURNAL, (_, page) -> CompletableFuture.completedFuture(observer.receive(page)));
    }

    /** Called by one thread. Returns at once. */
    public void send() {
        List<MemberId> voters = member.group().ids().stream()
                .filter(member.group()::isVoterWithKeys)
                .toList();
        next.keySet().retainAll(voters);
        for (MemberId other : voters) {
            CompletableFuture<JournalCursor> from =
                    next.getOrDefault(other, CompletableFuture.completedFuture(JournalCursor.START));
            if (from.isDone() && !other.equals(member.self()) && voters.contains(member.self())) {
                send(other, from.join());
            }
        }
    }

    private void send(MemberId other, JournalCursor from) {
        JournalPage page = observer.ownPage(from);
        if (!page.isEmpty()) {
            next.put(
                    other,
                    PeerCalls.JOURNAL
                            .ask(member, other, page, ANSWER)
                            .thenApply(taken -> taken ? from.delivered(page) : from.failed())
                            .exceptionally(_ -> from.failed()));
        }
    }
}
