package io.raftkms.signer.signing.link;

import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.reason.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The status of a link at one moment.
 *
 * @param since when the link entered its state
 * @param peer authenticated id of the connected node; empty on unix sockets and before the handshake
 * @param requests number of requests since the member started
 * @param lastAsked position of the latest request for a vote or proposal, if any
 * @param roundTrip round trip time to the node, measured at the last connect; empty before the first, and if the system
 *     does not provide it
 * @param error why the last connection or dial attempt ended; empty once the node is connected again
 * @param answers the outcomes of the last votes and proposals
 * @param unsignedBefore when the node's last request got no signature, if that was before the network setting was
 *     changed
 */
public record LinkStatus(
        LinkId id,
        ValidatorAddress address,
        LinkMode mode,
        LinkState state,
        Instant since,
        Optional<NodeId> peer,
        long requests,
        Optional<HeightRoundStep> lastAsked,
        Optional<Duration> roundTrip,
        Optional<Reason> error,
        LastAnswers answers,
        Optional<Instant> unsignedBefore) {
    /** The sentence of {@link #error}. */
    public Optional<String> lastError() {
        return error.map(Reason::sentence);
    }
}
