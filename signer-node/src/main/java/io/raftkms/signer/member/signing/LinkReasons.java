package io.raftkms.signer.member.signing;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.common.message.OlderReasons;
import io.raftkms.signer.common.message.PositionText;
import io.raftkms.signer.common.message.Reason;
import io.raftkms.signer.common.message.ReasonCode;
import io.raftkms.signer.common.message.Situation;
import io.raftkms.signer.member.signing.LinkStatus.LastAnswers;
import io.raftkms.signer.member.signing.LinkStatus.LastAnswers.Failure;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * What is wrong on one link, as members and relays report it. The JSON form is final: fields may be added, but never
 * changed or removed. Fields that are null are left out.
 *
 * @param errorCode the code of the link's last error; null if nothing is wrong with its connection
 * @param last the latest vote, proposal or request for the public key that got no signature; null if a vote or proposal
 *     was signed since
 * @param proposal the latest proposal, if it got no signature, even if votes were signed since; otherwise null
 * @param rawBytes the latest request for raw bytes, if it got no signature; otherwise null
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record LinkReasons(String errorCode, Unsigned last, Unsigned proposal, Unsigned rawBytes) {
    public static final LinkReasons NONE = new LinkReasons(null, null, null, null);

    private static final Pattern PLAIN_CHAIN_ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,49}");

    /** What a node asks for. */
    public enum RequestKind {
        VOTE,
        PROPOSAL,
        RAW_BYTES,
        PUBLIC_KEY;

        static RequestKind of(PrivvalRequest request) {
            if (request instanceof PrivvalRequest.Sign) {
                return request instanceof PrivvalRequest.SignVote ? VOTE : PROPOSAL;
            }
            return request instanceof PrivvalRequest.PubKey ? PUBLIC_KEY : RAW_BYTES;
        }

        /** As in JSON: {@code raw_bytes}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A request that got no signature.
     *
     * @param code the {@link ReasonCode#word}
     * @param sentence what happened, without advice
     * @param kind the {@link RequestKind#word}
     * @param refused false if there was no answer, and the node asks again
     * @param inRow how many such requests in a row got no signature
     * @param agoMs time since this one
     * @param asked its h/r/s; null for raw bytes and the public key
     * @param mark the h/r/s against which the rule refused it; null for other reasons
     * @param onlyNil whether the node keeps voting for nil, so that its requests do not confirm a mark
     * @param otherChain the chain that it named; null if that is the chain of the link, or no plain chain id
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Unsigned(
            String code,
            String sentence,
            String kind,
            boolean refused,
            long inRow,
            long agoMs,
            String asked,
            String mark,
            boolean onlyNil,
            String otherChain) {
        /** A node or a relay chooses the other chain, and advice puts it into a command. */
        public Unsigned {
            otherChain =
                    otherChain != null && PLAIN_CHAIN_ID.matcher(otherChain).matches() ? otherChain : null;
        }

        public ReasonCode reasonCode() {
            return ReasonCode.ofWord(code);
        }

        /** A kind that only a newer release knows counts as a vote. */
        public RequestKind requestKind() {
            return Arrays.stream(RequestKind.values())
                    .filter(known -> known.word().equals(kind))
                    .findFirst()
                    .orElse(RequestKind.VOTE);
        }

        public Situation.Request request() {
            return new Situation.Request(
                    PositionText.read(asked), PositionText.read(mark), onlyNil, Optional.ofNullable(otherChain));
        }

        /** What the operator should do about this request. */
        public String advice(Situation situation) {
            return reasonCode().advice(situation.about(request()));
        }
    }

    public static LinkReasons of(LinkStatus link, Instant now) {
        LastAnswers answers = link.answers();
        Function<Failure, Unsigned> reported = failure -> new Unsigned(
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
                answers.rawBytes().map(reported).orElse(null));
    }

    /** From the fields of a link's report that has no reasons, because an older release made it or passed it on. */
    public static LinkReasons ofOlder(
            String lastError, String lastAsked, long failures, Long failedMs, boolean refused, String sentence) {
        String errorCode =
                lastError == null ? null : OlderReasons.read(lastError).code().word();
        if (failures == 0 || failedMs == null || sentence == null) {
            return new LinkReasons(errorCode, null, null, null);
        }
        Reason reason = OlderReasons.read(sentence);
        RequestKind kind = PositionText.read(lastAsked)
                .map(at -> at.step() == Step.PROPOSAL ? RequestKind.PROPOSAL : RequestKind.VOTE)
                .orElse(RequestKind.PUBLIC_KEY);
        Unsigned last = new Unsigned(
                reason.code().word(),
                reason.sentence(),
                kind.word(),
                refused,
                failures,
                failedMs,
                lastAsked,
                reason.mark().map(HeightRoundStep::toString).orElse(null),
                false,
                OlderReasons.otherChain(sentence).orElse(null));
        return new LinkReasons(errorCode, last, null, null);
    }

    /** Why the link's last connection or dial attempt ended; empty if nothing is wrong with its connection. */
    public Optional<ReasonCode> error() {
        return Optional.ofNullable(errorCode).map(ReasonCode::ofWord);
    }

    /** The same, with each text passed through a filter: for the report of a relay, which is not trusted. */
    public LinkReasons filtered(UnaryOperator<String> plain) {
        UnaryOperator<Unsigned> request = said -> said == null
                ? null
                : new Unsigned(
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
                request.apply(rawBytes));
    }

    /** The same, without the requests, once the cause of their failure has ended. */
    public LinkReasons withoutFailures() {
        return new LinkReasons(errorCode, null, null, null);
    }
}
