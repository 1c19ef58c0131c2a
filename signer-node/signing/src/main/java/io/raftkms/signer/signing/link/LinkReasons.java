package io.raftkms.signer.signing.link;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.signing.link.LastAnswers.Failure;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * The problems of one link, as members and relays report it. Fields that are null are left out.
 *
 * @param errorCode the code of the link's last error; null if nothing is wrong with its connection
 * @param last the latest vote, proposal or request for the public key that got no signature; null if a vote or proposal
 *     was signed since
 * @param proposal the latest proposal, if it got no signature, even if votes were signed since; otherwise null
 * @param rawBytes the latest request for raw bytes, if it got no signature; otherwise null
 * @param network the name of the network detected from the node's requests, if it differs from the configured network;
 *     otherwise null. The value persists across signed votes and across connections
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LinkReasons(
        String errorCode, UnsignedRequests last, UnsignedRequests proposal, UnsignedRequests rawBytes, String network) {
    public static final LinkReasons NONE = new LinkReasons(null, null, null, null);

    static final Pattern PLAIN_CHAIN_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,49}");

    /** Creates the reasons for a link on which no network mismatch was detected. */
    public LinkReasons(String errorCode, UnsignedRequests last, UnsignedRequests proposal, UnsignedRequests rawBytes) {
        this(errorCode, last, proposal, rawBytes, null);
    }

    /** Whether an id from a node is valid, and safe in a terminal and as an argument of a command. */
    public static boolean isPlainChainId(String id) {
        return id != null && PLAIN_CHAIN_ID.matcher(id).matches();
    }

    /** The kind of request that a node sends. */
    public enum RequestKind {
        VOTE,
        PROPOSAL,
        RAW_BYTES,
        PUBLIC_KEY;

        static RequestKind of(PrivvalRequest request) {
            return switch (request) {
                case PrivvalRequest.SignVote _ -> VOTE;
                case PrivvalRequest.SignProposal _ -> PROPOSAL;
                case PrivvalRequest.PubKey _ -> PUBLIC_KEY;
                case PrivvalRequest.SignRawBytes _, PrivvalRequest.RawBytes _, PrivvalRequest.Ping _ -> RAW_BYTES;
            };
        }

        /** As in JSON: {@code raw_bytes}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static LinkReasons of(LinkStatus link, Instant now) {
        LastAnswers answers = link.answers();
        Function<Failure, UnsignedRequests> reported = failure -> new UnsignedRequests(
                failure.why().code().word(),
                failure.reason(),
                failure.kind().word(),
                failure.refused(),
                failure.inRow(),
                Math.max(0, Duration.between(failure.at(), now).toMillis()),
                failure.asked().map(HeightRoundStep::toString).orElse(null),
                failure.why().mark().map(HeightRoundStep::toString).orElse(null),
                answers.precommits().onlyNil(),
                failure.otherChain().orElse(null));
        return new LinkReasons(
                link.error().map(error -> error.code().word()).orElse(null),
                answers.last().map(reported).orElse(null),
                answers.proposal().map(reported).orElse(null),
                answers.rawBytes().map(reported).orElse(null),
                answers.network().map(Network::name).orElse(null));
    }

    /** Why the link's last connection or dial attempt ended; empty if nothing is wrong with its connection. */
    public Optional<ReasonCode> error() {
        return Optional.ofNullable(errorCode).map(ReasonCode::ofWord);
    }

    /** Returns a copy with all text passed through a filter. Used for reports from relays, which are not trusted. */
    public LinkReasons filtered(UnaryOperator<String> plain) {
        UnaryOperator<UnsignedRequests> request = said -> said == null
                ? null
                : new UnsignedRequests(
                        said.reasonCode().word(),
                        plain.apply(Objects.requireNonNullElse(
                                said.sentence(), said.reasonCode().summary())),
                        said.requestKind().word(),
                        said.refused(),
                        said.inRow(),
                        Math.max(0, said.agoMs()),
                        plain.apply(said.asked()),
                        plain.apply(said.mark()),
                        said.onlyNil(),
                        said.otherChain());
        return new LinkReasons(
                error().map(ReasonCode::word).orElse(null),
                request.apply(last),
                request.apply(proposal),
                request.apply(rawBytes),
                Optional.ofNullable(network)
                        .flatMap(Network::named)
                        .map(Network::name)
                        .orElse(null));
    }

    /** Returns a copy without the failed requests. Used once the cause of their failure is resolved. */
    public LinkReasons withoutFailures() {
        return new LinkReasons(errorCode, null, null, null, network);
    }
}
