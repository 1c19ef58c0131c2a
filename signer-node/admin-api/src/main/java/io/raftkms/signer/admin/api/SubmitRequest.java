package io.raftkms.signer.admin.api;

import io.raftkms.consensus.rule.Enrolment;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Body of {@code AdminRoute.SUBMIT} and {@code AdminRoute.SUBMIT_RAISE}: an intent for the leader to judge and carry out.
 *
 * @param cleared from the asked member's plan. If it is null, the leader reads everything itself, and refuses where a plan
 *     would ask
 */
@NullMarked
public record SubmitRequest(PlanRequest intent, @Nullable Observation cleared) {
    public SubmitRequest {
        Objects.requireNonNull(intent);
    }

    /**
     * Without a plan.
     *
     * @param publicKey lower-case hex, null for the only key of the chain
     */
    public static SubmitRequest of(
            String chainId, @Nullable String publicKey, Claim.NewMark claim, Statement... stated) {
        return new SubmitRequest(
                PlanRequest.of(chainId, publicKey, Wanted.of(claim), RpcAddresses.NONE)
                        .stating(Set.of(stated)),
                null);
    }

    /** For a key that has never signed. */
    public static SubmitRequest newChain(String chainId, @Nullable String publicKey, long initialHeight) {
        return of(
                chainId, publicKey, new Claim.FirstMark(Arguments.usage(() -> new Enrolment.NewChain(initialHeight))));
    }

    /** Whether the intent can only raise the mark of an enrolled key, which a witness may ask for too. */
    public boolean onlyRaises() {
        return intent.wanted().claim() instanceof Claim.HigherMark;
    }
}
