package io.raftkms.signer.admin.api;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Optional;

/**
 * What an enrolment or import did; of a dry run, what it would do.
 *
 * @param action {@link #ENROL}, {@link #RAISE} or {@link #UNSEAL}
 * @param done false for a dry run
 * @param file the program whose state file was imported, null for none
 */
public record EnrolmentReport(
        String chainId,
        String publicKey,
        LedgerReport.Mark mark,
        String action,
        boolean done,
        boolean already,
        String file,
        String note) {
    public static final String ENROL = "enrol";
    public static final String RAISE = "raise";
    public static final String UNSEAL = "unseal";

    public static EnrolmentReport done(
            KeyId key, HeightRoundStep mark, String action, boolean already, String file, String note) {
        String hex = key.publicKey().hex();
        return new EnrolmentReport(key.chainId(), hex, LedgerReport.Mark.of(mark), action, true, already, file, note);
    }

    public EnrolmentReport with(Optional<String> more) {
        String all = more.map(text -> note == null ? text : note + "; " + text).orElse(note);
        return new EnrolmentReport(chainId, publicKey, mark, action, done, already, file, all);
    }

    /** The same report after the mark was raised further. */
    public EnrolmentReport at(LedgerReport.Mark raised) {
        return new EnrolmentReport(chainId, publicKey, raised, action, done, already, file, note);
    }

    /** The same result, as {@code state raise} reports it. */
    public MarkReport asRaise() {
        return new MarkReport(chainId, publicKey, mark, 0, already, note, null);
    }

    public EnrolmentReport notDone() {
        return new EnrolmentReport(chainId, publicKey, mark, action, false, already, file, note);
    }
}
