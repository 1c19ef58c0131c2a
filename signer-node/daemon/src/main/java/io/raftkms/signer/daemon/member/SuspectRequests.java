package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.signing.link.LinkEvents;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers refused requests that show a mistake in the setup of validator nodes: for two signatures at one position,
 * and for another chain. The status names each kind until it is corrected, or {@link #SHOWN} after its last request; the log names it once
 * in that time.
 */
final class SuspectRequests implements LinkEvents {
    static final Duration SHOWN = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(SuspectRequests.class);
    private static final String TWO_AT_ONE_POSITION = "refused to sign twice at one position";
    /** Only the status fills in the path, so the log does not get this. */
    private static final Advice WHO_ASKED = Advice.of(
            "`",
            Remedy.run("audit conflicts"),
            "` shows which node sent the request. Either that node contradicted itself, or an undeclared node"
                    + " uses the key. If the chain was rolled back, these refusals are expected, and need no action");

    private record Seen(Problem problem, long atNanos) {}

    private final LongSupplier nanoTime;
    /** By link, and by chain for conflicts: a node cannot make it grow. */
    private final Map<String, Seen> last = new ConcurrentSkipListMap<>();

    SuspectRequests(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** A node contradicted itself, or an undeclared node caused a conflict. */
    void contradicted(String chainId) {
        remember(chainId, TWO_AT_ONE_POSITION + " of " + chainId, WHO_ASKED);
    }

    @Override
    public void answered(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
        if (link.isForAnotherChain(request)) {
            remember(
                    link.toString(),
                    "refused " + link.validator() + ": "
                            + why.map(Reason::sentence).orElse("the request is for a different chain"),
                    Advice.of("correct the chain id or the node's address in raftkms.toml"));
        } else if (request instanceof PrivvalRequest.OfChain) {
            last.remove(link.toString());
        }
    }

    /** A reload ends a link whose chain id or address was corrected. */
    @Override
    public void stateChanged(LinkId link, LinkState from, LinkState to) {
        if (to == LinkState.CLOSED) {
            last.remove(link.toString());
        }
    }

    /** One problem for each kind of mistake that was seen lately. */
    List<Problem> warnings() {
        return last.values().stream().filter(this::isRecent).map(Seen::problem).toList();
    }

    private void remember(String kind, String sentence, Advice advice) {
        Seen before =
                last.put(kind, new Seen(ProblemKind.SUSPECT_REQUEST.seen(sentence, advice), nanoTime.getAsLong()));
        if (before == null || !isRecent(before)) {
            LOG.warn("{}; " + Remedy.named("status") + " shows what to do", sentence);
        }
    }

    private boolean isRecent(Seen seen) {
        return nanoTime.getAsLong() - seen.atNanos() < SHOWN.toNanos();
    }
}
