package io.raftkms.signer.signing.link;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.message.Advice;
import io.raftkms.signer.signing.link.LinkReasons.RequestKind;
import io.raftkms.signer.signing.reason.PositionText;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.reason.Situation;
import java.util.Arrays;
import java.util.Optional;

/**
 * A request that got no signature.
 *
 * @param code the {@link ReasonCode#word}
 * @param sentence what happened, without advice
 * @param kind the {@link RequestKind#word}
 * @param refused false if there was no answer, and the node asks again
 * @param inRow how many such requests in a row got no signature
 * @param agoMs time since this request
 * @param asked the requested position; null for raw bytes and the public key
 * @param mark the position against which the rule refused it; null for other reasons
 * @param onlyNil whether the node keeps voting for nil, so that its requests do not confirm a mark
 * @param otherChain the chain that it named; null if that is the chain of the link, or is not a plain chain id
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UnsignedRequests(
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
    /** Sanitizes the chain id, because a node or relay supplies it and the advice inserts it into a command. */
    public UnsignedRequests {
        otherChain = otherChain != null
                        && LinkReasons.PLAIN_CHAIN_ID.matcher(otherChain).matches()
                ? otherChain
                : null;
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

    /** Returns the advice for the operator about this request. */
    public Advice advice(Situation situation) {
        return reasonCode().advice(situation.about(request()));
    }
}
