package io.raftkms.signer.signing.leader;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import java.time.Instant;
import java.util.Optional;

/**
 * A request that a member sends to the leader on behalf of one of its links. The leader handles its own links in the
 * same way, but without a network call.
 */
public sealed interface LeaderRequest {
    KeyId key();

    /** The name of the link that received the request. */
    String validator();

    PrivvalRequest.OfChain request();

    /**
     * @param connection identifies the node's connection; 0 if it is not known
     * @param request a request that complies with {@code RequestLimits}
     * @throws IllegalArgumentException if it does not, or if it is not a signing request
     */
    static LeaderRequest of(ConsensusPublicKey key, String validator, long connection, PrivvalRequest request) {
        return switch (request) {
            case PrivvalRequest.Sign sign ->
                SigningRequest.of(new KeyId(sign.chainId(), key), validator, connection, sign);
            case PrivvalRequest.SignRawBytes raw -> new RawBytesRequest(new KeyId(raw.chainId(), key), validator, raw);
            case PrivvalRequest.PubKey _, PrivvalRequest.Ping _, PrivvalRequest.RawBytes _ ->
                throw new IllegalArgumentException("only votes, proposals and raw bytes can be signed");
        };
    }

    /**
     * A vote or proposal, converted to the reservation to replicate and the bytes to sign.
     *
     * @param key the key, whose mark decides
     * @param connection identifies the node's connection; 0 if it is not known
     * @param reservation position and canonical sign bytes
     * @param extensionBytes sign bytes of the vote extension; present if and only if this is a precommit for a block
     *     and the node does not skip extensions. These bytes never enter the log
     */
    record SigningRequest(
            KeyId key,
            String validator,
            long connection,
            PrivvalRequest.Sign request,
            Reservation reservation,
            Optional<ByteString> extensionBytes)
            implements LeaderRequest {

        /**
         * @param request a request that complies with {@code RequestLimits}
         * @throws IllegalArgumentException if it does not
         */
        static SigningRequest of(KeyId key, String validator, long connection, PrivvalRequest.Sign request) {
            return switch (request) {
                case PrivvalRequest.SignProposal(String _, Proposal proposal) -> {
                    HeightRoundStep at = new HeightRoundStep(proposal.height(), proposal.round(), Step.PROPOSAL);
                    Reservation reservation = new Reservation(at, SignBytes.proposal(key.chainId(), proposal));
                    yield new SigningRequest(key, validator, connection, request, reservation, Optional.empty());
                }
                case PrivvalRequest.SignVote asked -> ofVote(key, validator, connection, asked);
            };
        }

        private static SigningRequest ofVote(
                KeyId key, String validator, long connection, PrivvalRequest.SignVote asked) {
            Vote vote = asked.vote();
            Step step = vote.messageType() == Step.PREVOTE.messageType() ? Step.PREVOTE : Step.PRECOMMIT;
            if (vote.messageType() != step.messageType()) {
                throw new IllegalArgumentException("unsupported vote type " + vote.messageType());
            }
            HeightRoundStep at = new HeightRoundStep(vote.height(), vote.round(), step);
            boolean extended = step == Step.PRECOMMIT && !vote.blockId().isNil() && !asked.skipExtensionSigning();
            return new SigningRequest(
                    key,
                    validator,
                    connection,
                    asked,
                    new Reservation(at, SignBytes.vote(key.chainId(), vote)),
                    extended
                            ? Optional.of(
                                    SignBytes.extension(key.chainId(), vote.height(), vote.round(), vote.extension()))
                            : Optional.empty());
        }

        /** The network indicated by the request and its key. */
        Network network() {
            return Network.of(request, key.publicKey());
        }

        /** The bytes that are signed unchanged along with a precommit, on a network that has them. */
        Optional<ByteString> secondExtension() {
            return switch (request) {
                case PrivvalRequest.SignVote vote -> vote.vote().secondExtension();
                case PrivvalRequest.SignProposal _ -> Optional.empty();
            };
        }

        /**
         * Returns whether the extension to sign is empty. Nodes request its signature even on chains without
         * extensions, where they do not need it.
         */
        boolean extensionIsEmpty() {
            return extensionBytes.isPresent()
                    && request instanceof PrivvalRequest.SignVote vote
                    && vote.vote().extension().isEmpty();
        }
    }

    /** Raw bytes of any network. They can never count as a vote, so nothing about them is replicated. */
    record RawBytesRequest(KeyId key, String validator, PrivvalRequest.SignRawBytes request) implements LeaderRequest {
        /** A placeholder for the timestamp in the result, which has no meaning for raw bytes. */
        static final Instant NO_TIME = Instant.EPOCH;

        /** The network that has raw bytes of this kind. */
        Network network() {
            return Network.of(request);
        }

        /** Builds the exact bytes to sign from the request's fields, in the format of their network. */
        ByteString signBytes() {
            return network().signBytes(request);
        }
    }
}
