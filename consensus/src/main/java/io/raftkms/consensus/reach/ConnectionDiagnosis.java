package io.raftkms.consensus.reach;

import io.raftkms.consensus.message.Advice;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What one caller saw when it dialed one port of a member. {@link Diagnoses} words it.
 *
 * @param from the caller, as a message names it: {@code a}, {@code relay r1} or {@code this host}
 * @param detail what else was seen, such as the name in a certificate; may be empty. It can come from another machine,
 *     so it is cut and reduced to printable ASCII. It stays the same as long as the fault does
 */
@NullMarked
public record ConnectionDiagnosis(String from, MemberPort to, ConnectionStage stage, String detail) {
    private static final int LONGEST_DETAIL = 200;

    public ConnectionDiagnosis {
        detail = detail.substring(0, Math.min(detail.length(), LONGEST_DETAIL)).replaceAll("[^ -~]", "?");
    }

    public boolean connected() {
        return stage == ConnectionStage.CONNECTED;
    }

    /** The diagnosis for a caller whose call has failed for this reason. A fault of the connection explains the call. */
    public ConnectionDiagnosis afterFailedCall(String why) {
        return connected() ? new ConnectionDiagnosis(from, to, ConnectionStage.NOT_READY, why) : this;
    }

    /** What was seen, without the two ends. */
    public String seen() {
        return stage.seen() + (detail.isEmpty() ? "" : " (" + detail + ")");
    }

    /** Who cannot reach whom, on which port, and what was seen. It has no final period. */
    public String sentence() {
        if (stage == ConnectionStage.CERTIFICATE_REFUSED) {
            return from + " reaches " + to + ", but " + seen();
        }
        return connected() ? from + " reaches " + to : new Diagnoses(List.of(this), _ -> false).sentence();
    }

    /**
     * The likely causes and their cures, without a final period.
     *
     * @param running whether the member is known to run, because it answers on another port or to another caller
     */
    public Advice advice(boolean running) {
        return new Diagnoses(List.of(this), _ -> running).advice();
    }
}
