package io.raftkms.signer.signing.link;

import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.leader.Contradictions;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes the answers on this process's own links to {@link Contradictions}. It finds a node that contradicts itself even
 * if the leader has changed in between. Relayed requests are left to their relay.
 */
public final class OwnContradictions implements LinkEvents {
    private final Contradictions contradictions;
    /** The number of connections that have ended on each link. */
    private final Map<LinkId, Long> ended = new ConcurrentHashMap<>();

    public OwnContradictions(Contradictions contradictions) {
        this.contradictions = contradictions;
    }

    @Override
    public boolean followsSignature() {
        return true;
    }

    @Override
    public void ended(LinkId link, CloseReason ending, Reason reason) {
        if (link.relay().isEmpty()) {
            ended.merge(link, 1L, Long::sum);
        }
    }

    @Override
    public void answered(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
        if (link.relay().isPresent()) {
            return;
        }
        long connection = ended.getOrDefault(link, 0L);
        DecisionLog.position(request).ifPresent(at -> {
            if (outcome == RequestOutcome.SIGNED) {
                contradictions.grantedOnLink(link.chainId(), link.validator(), connection, at);
            } else if (why.map(Reason::code).equals(Optional.of(ReasonCode.CONFLICT))) {
                contradictions.conflictOnLink(link.chainId(), link.validator(), connection, at);
            }
        });
    }
}
