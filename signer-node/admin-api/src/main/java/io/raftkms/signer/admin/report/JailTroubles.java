package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.Standing;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** What a validator's record in x/slashing means for its operator, whether or not the chain signs. */
@NullMarked
record JailTroubles(String chainId, JailDistance jail) {
    /**
     * Empty if the record is no cause for concern.
     *
     * @param misses whether the validator is missing blocks now
     */
    Optional<Concern> concern(boolean misses) {
        if (jail.is(Standing.TOMBSTONED)) {
            return Optional.of(Concern.TOMBSTONED);
        }
        if (jail.is(Standing.JAILED)) {
            return Optional.of(Concern.JAILED);
        }
        if (jail.certain()) {
            return Optional.of(Concern.JAIL_AHEAD);
        }
        return Optional.of(misses ? Concern.NEAR_JAIL : Concern.LOW_ALLOWANCE).filter(_ -> jail.near());
    }

    /** The problem of a chain that has no other one. Call it only if there is a {@link #concern}. */
    Problem alone() {
        String validator = "the validator of " + chainId;
        if (!jail.inSet()) {
            return (jail.is(Standing.TOMBSTONED) ? ProblemKind.TOMBSTONED : ProblemKind.JAILED)
                    .seen(validator + " is " + jail.sentence(), wayBack());
        }
        if (jail.certain()) {
            return ProblemKind.JAIL_AHEAD.because(
                    validator + " will be jailed",
                    validator + " signs; " + jail.sentence(),
                    "the jailing cannot be prevented by signing. Keep the node running, and send the unjail"
                            + " transaction once the jail has ended");
        }
        return ProblemKind.LOW_ALLOWANCE.because(
                validator + " has missed many blocks",
                validator + " signs; " + jail.sentence(),
                "avoid restarts of its node until old misses have left the chain's window. To see the cause of each"
                        + " miss, run: ",
                Remedy.run("chain missed").with(chainId).asOptional());
    }

    /** Adds the record to another problem of the chain. A jailed validator needs its own advice too. */
    Problem addTo(Problem why) {
        if (jail.inSet()) {
            return why.and("; " + jail.sentence(), why.advice());
        }
        String cause = "; the validator is " + jail.sentence();
        return jail.is(Standing.INACTIVE)
                ? why.and(cause, why.advice())
                : why.and(cause, Advice.of(why.advice(), ". As for the validator, ", wayBack()));
    }

    /** For a validator whose blocks the chain does not count. */
    Advice wayBack() {
        if (jail.is(Standing.TOMBSTONED)) {
            return Advice.of(
                    "its key has signed twice, and can never return. Find the second signer before you create another"
                            + " validator; see docs/troubleshoot.md#another-signer-uses-the-key");
        }
        if (jail.byProvider()) {
            return Advice.of(
                    jail.is(Standing.JAILED)
                            ? "this chain does not manage its validators itself. On a consumer chain, send the unjail"
                                    + " transaction to the provider chain once the jail there has ended"
                            : "check on the provider chain whether it is jailed, has opted out, or needs more stake");
        }
        if (!jail.is(Standing.JAILED)) {
            return Advice.of("it is not jailed, and needs more stake");
        }
        return jail.jailedUntil() == null
                ? Advice.of("send its unjail transaction").then(Remedy.unjail(chainId))
                : Advice.of("send its unjail transaction after that time")
                        .then(Remedy.unjail(chainId).asOptional());
    }
}
