package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.RemedyReport;
import java.util.List;

/**
 * One thing that is wrong. The JSON form is final: fields may be added, but never changed or removed.
 *
 * @param verdict the name of the {@link Verdict} that this problem alone would cause
 * @param chainId the chain that does not sign; null for any other problem, even if its text names a chain
 * @param state the {@link ChainState#word} of that chain; else null
 * @param member the member that has the problem or reports it; null if there is none
 * @param next what to do; never empty
 * @param remedies the steps of the advice, in order
 */
public record Problem(
        String verdict,
        String chainId,
        String state,
        String member,
        String cause,
        String next,
        List<RemedyReport> remedies) {
    /** The advice of an older member can be missing. */
    public Problem {
        if (next == null || next.isBlank()) {
            next = "read the member's log (journalctl -u raftkms), and run: " + Remedy.named("doctor");
        }
    }

    static Problem ofChain(Verdict verdict, ChainStatus chain) {
        return new Problem(
                verdict.name(), chain.chainId(), chain.state(), null, chain.cause(), chain.next(), chain.remedies());
    }

    static Problem of(Verdict verdict, String member, NotReady why) {
        return new Problem(verdict.name(), null, null, member, why.cause(), why.next(), RemedyReport.of(why.advice()));
    }

    public Verdict severity() {
        return Verdict.valueOf(verdict);
    }
}
