package io.raftkms.signer.daemon.metrics;

import io.raftkms.consensus.Leadership;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.admin.api.AnswerHistory;
import io.raftkms.signer.signing.link.LinkEvents;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RelayedRequests;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Records when this member's links answered votes and proposals, and when it heard a new leader. A drill measures with it.
 * A drill that has killed the only member on its host can ask only after that member's restart, so the answers around the
 * last change of the leader are kept beside the latest ones.
 */
public final class RecentAnswers implements LinkEvents {
    /** Enough for some ten seconds of the fastest load, and for hours of an ordinary chain. */
    static final int KEPT = 512;

    /** How many answers are kept on each side of the last change of the leader. */
    static final int AROUND_CHANGE = 64;

    private static final int TERMS = 8;

    private final LongSupplier nanoTime;
    private final AnswerHistory history;
    private final Deque<Answer> answers = new ArrayDeque<>();
    private final List<Answer> aroundChange = new ArrayList<>();
    private final TreeMap<Long, Long> termNanos = new TreeMap<>();
    private long count;
    private long countAtChange;

    /**
     * One answer to a request, or the end of a request without one.
     *
     * @param number position among the answers since this start of the member, from 1
     * @param endNanos on the monotonic clock
     * @param took time from the complete request to the answer
     * @param signed false if the request got no answer
     */
    public record Answer(long number, long endNanos, Duration took, boolean signed) {}

    /** @param nanoTime a monotonic clock */
    public RecentAnswers(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.history = new AnswerHistory(nanoTime);
    }

    @Override
    public void answered(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
        if (!(request instanceof PrivvalRequest.Sign) || isSpare(link, outcome, took)) {
            return;
        }
        history.add(link.chainId(), outcome, took);
        boolean unanswered = isUnanswered(outcome);
        if (unanswered || outcome == RequestOutcome.SIGNED) {
            add(took, !unanswered);
        }
    }

    /**
     * A relay sends a slow request to several members, asks again if one has no answer, and cancels the other calls at the
     * first answer. The member that answered first counts the request. Only a call that ends unanswered when the relay's
     * hold expires counts as a lost vote.
     */
    private static boolean isSpare(LinkId link, RequestOutcome outcome, Duration took) {
        return isUnanswered(outcome) && link.relay().isPresent() && RelayedRequests.isWithinHold(took);
    }

    private static boolean isUnanswered(RequestOutcome outcome) {
        return outcome == RequestOutcome.SILENT || outcome == RequestOutcome.DROPPED;
    }

    private synchronized void add(Duration took, boolean signed) {
        count++;
        answers.addLast(new Answer(count, nanoTime.getAsLong(), took, signed));
        if (answers.size() > KEPT) {
            Answer oldest = answers.removeFirst();
            if (!termNanos.isEmpty() && Math.abs(oldest.number() - countAtChange) <= AROUND_CHANGE) {
                aroundChange.add(oldest);
            }
        }
    }

    /** Notes the first sign of each term's leader. */
    public synchronized void observe(Leadership now) {
        if (now.leader().isPresent() && termNanos.putIfAbsent(now.term(), nanoTime.getAsLong()) == null) {
            countAtChange = count;
            aroundChange.clear();
            if (termNanos.size() > TERMS) {
                termNanos.pollFirstEntry();
            }
        }
    }

    /** By term, when its leader was first heard, on the monotonic clock. */
    public synchronized Map<Long, Long> terms() {
        return new TreeMap<>(termNanos);
    }

    /** The same answers and the refused ones: counts, and times of the last minutes. */
    public AnswerHistory history() {
        return history;
    }

    public synchronized List<Answer> latest() {
        return Stream.concat(aroundChange.stream(), answers.stream()).toList();
    }
}
