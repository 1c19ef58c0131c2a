package io.raftkms.signer.admin.api;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/**
 * What {@code state show} shows: the ledger as this member has applied it.
 *
 * @param hash of the whole ledger, lower-case hex: equal on members that applied the same entries
 */
public record LedgerReport(String self, long appliedIndex, String hash, List<KeyReport> keys) {

    /**
     * A vote that may have been signed.
     *
     * @param member the name of the member that guessed it
     */
    public record Guessed(Mark at, String member) {
        static Guessed of(Guess guess) {
            return new Guessed(Mark.of(guess.at()), guess.member().replaceFirst("#.*", ""));
        }
    }

    /**
     * A lowering of the mark.
     *
     * @param index of its log entry
     * @param reason as the operator typed it
     */
    public record Lowered(long index, Mark from, Mark to, boolean forgotRecent, String reason) {
        static Lowered of(Lowering done) {
            return new Lowered(
                    done.index(), Mark.of(done.from()), Mark.of(done.to()), done.forgotRecent(), done.reason());
        }
    }

    /** @param step none, proposal, prevote or precommit */
    public record Mark(long height, int round, String step) {
        public static Mark of(HeightRoundStep at) {
            return new Mark(at.height(), at.round(), at.step().toString());
        }

        public HeightRoundStep position() {
            return new HeightRoundStep(height, round, Step.valueOf(step.toUpperCase(Locale.ROOT)));
        }
    }

    /** Whether any key is enrolled on this chain, sealed or not. */
    public boolean hasKeyOn(String chainId) {
        return keys.stream().anyMatch(key -> key.chainId().equals(chainId));
    }

    public static LedgerReport of(String self, long appliedIndex, LedgerState ledger) {
        return new LedgerReport(self, appliedIndex, HexFormat.of().formatHex(ledger.hash()), keys(ledger));
    }

    public static List<KeyReport> keys(LedgerState ledger) {
        return ledger.keys().stream().map(KeyReport::of).toList();
    }
}
