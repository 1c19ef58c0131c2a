package io.raftkms.signer.signing.reason;

import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Why a request got no signature, or why a link has no connection. Code decides by {@link #code}; the sentence is only
 * for people.
 *
 * @param sentence what happened, with the details of this case. It has no advice, since the process that makes it does
 *     not know enough: see {@link ReasonCode#advice}
 * @param mark the position against which the rule refused the request; empty for other reasons
 */
public record Reason(ReasonCode code, String sentence, Optional<HeightRoundStep> mark) {
    public Reason {
        Objects.requireNonNull(code, "code");
        Objects.requireNonNull(sentence, "sentence");
        Objects.requireNonNull(mark, "mark");
    }

    /** A refusal by the double-sign rule. */
    public static Reason of(String chainId, HeightRoundStep asked, Decision.Refuse refusal) {
        Reason plain = ReasonCode.of(refusal.reason()).because(chainId);
        return refusal.reason() == RefusalReason.NOT_ENROLLED
                ? plain.adding(": asked " + asked)
                : new Reason(
                        plain.code,
                        plain.sentence + ": asked " + asked + ", last "
                                + refusal.last().asMark(),
                        Optional.of(refusal.last()));
    }

    /**
     * A vote or proposal would be signed in a form that its node does not accept.
     *
     * @param who the process whose setting differs, as the subject of a sentence
     */
    public static Reason wrongNetwork(String chainId, Network shown, String who) {
        return ReasonCode.WRONG_NETWORK.because(chainId, shown.title(), who, shown.name());
    }

    /** The same reason, with more words at the end of its sentence. */
    public Reason adding(String words) {
        return new Reason(code, sentence + words, mark);
    }

    /** The same reason, as the end of a request that was held for this long. */
    public Reason heldFor(Duration hold) {
        return new Reason(code, "held for " + hold.toMillis() + " ms: " + sentence, mark);
    }

    /** As log lines show it: {@code SENTENCE [CODE]}. */
    @Override
    public String toString() {
        return sentence + " [" + code.word() + "]";
    }
}
