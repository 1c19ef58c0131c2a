package io.raftkms.signer.signing.leader;

import io.raftkms.signer.signing.leader.LeaderRequest.SigningRequest;
import java.util.Optional;

/** Tells which validator nodes the operator has declared to share a key. Must return immediately. */
@FunctionalInterface
public interface DeclaredNodes {
    /** Every chain has one node. */
    DeclaredNodes NONE = (_, _) -> 0;

    /**
     * Returns how many of the nodes that share the chain's key are behind a link. That is 0 for an undeclared link and
     * on a chain with one node, and more than 1 if several nodes can have the link's name, as behind one relay.
     *
     * @param link a node's address, or {@code relay:NAME}
     */
    int behind(String chainId, String link);

    /**
     * Returns a name for the node that sent a request; empty unless it is one of several declared nodes. Only their
     * connections tell the nodes with one link name apart.
     */
    default Optional<String> senderOf(SigningRequest request) {
        return switch (behind(request.key().chainId(), request.validator())) {
            case 0 -> Optional.empty();
            case 1 -> Optional.of(request.validator());
            default -> Optional.of(request.validator() + "#" + request.connection());
        };
    }
}
