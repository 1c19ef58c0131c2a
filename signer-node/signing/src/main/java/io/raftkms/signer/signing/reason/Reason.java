package io.raftkms.signer.signing.reason;

import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.RefusalReason;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * Why a request got no signature, or why a link has no connection. Program logic must use {@link #code}; the sentence
 * is only for people.
 *
 * @param sentence what happened, with the details of this case. It contains no advice, because the process that creates
 *     it lacks the necessary context; see {@link ReasonCode#advice}
 * @param mark the position against which the rule refused the request; empty for other reasons
 */
public record Reason(ReasonCode code, String sentence, Optional<HeightRoundStep> mark) {
    private static final String HELD = "^held for \\d+ ms: ";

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

    /** Returns the same reason with text appended to its sentence. */
    public Reason adding(String words) {
        return new Reason(code, sentence + words, mark);
    }

    /**
     * Returns the same reason for a request that timed out after being held for this long. A relay holds a request while a
     * member does, so the relay's time replaces that of the member.
     */
    public Reason heldFor(Duration hold) {
        return new Reason(code, "held for " + hold.toMillis() + " ms: " + sentence.replaceFirst(HELD, ""), mark);
    }

    /** Formats the reason for log lines: {@code SENTENCE [CODE]}. */
    @Override
    public String toString() {
        return sentence + " [" + code.word() + "]";
    }
}
