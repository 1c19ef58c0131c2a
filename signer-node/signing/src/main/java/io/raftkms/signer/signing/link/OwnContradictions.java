package io.raftkms.signer.signing.link;

import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.leader.Contradictions;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.Optional;

/**
 * Passes the answers on this process's own links to {@link Contradictions}. It finds a node that contradicts itself even
 * if the leader has changed in between, or runs an older release. Relayed requests are left to their relay.
 */
public final class OwnContradictions implements LinkEvents {
    private final Contradictions contradictions;

    public OwnContradictions(Contradictions contradictions) {
        this.contradictions = contradictions;
    }

    @Override
    public boolean followsSignature() {
        return true;
    }

    @Override
    public void answered(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
        if (link.relay().isPresent()) {
            return;
        }
        DecisionLog.position(request).ifPresent(at -> {
            if (outcome == RequestOutcome.SIGNED) {
                contradictions.grantedOnLink(link.chainId(), link.validator(), at);
            } else if (why.map(Reason::code).equals(Optional.of(ReasonCode.CONFLICT))) {
                contradictions.conflictOnLink(link.chainId(), link.validator(), at);
            }
        });
    }
}
