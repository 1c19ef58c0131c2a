package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One step of adding or replacing a member. {@link JoinPlan} chooses it, and {@link JoinRun} carries it out. */
sealed interface JoinStep {
    /** Wait until the new member answers at its address, and learn its id. */
    record Find() implements JoinStep {}

    /** @param reusesAddress whether the old member has the same address */
    record Add(MemberId id, boolean reusesAddress) implements JoinStep {}

    record SendKeys() implements JoinStep {}

    /** @param to empty to let the leader choose */
    record MoveLeadership(Optional<String> to) implements JoinStep {}

    /** @param then the consent that the new member's shares will need afterward */
    record Remove(RemoveMemberRequest request, Optional<Consent> then) implements JoinStep {}

    /**
     * The holders must consent to a share for the new member, each on its own host.
     *
     * @param needed how many holders must consent
     * @param holders the members that can consent
     * @param raise empty for a repair, which keeps the threshold
     * @param generations of the keys that wait, by address; a consent is valid for one generation only
     */
    record Consent(int needed, List<String> holders, Optional<Raise> raise, Map<String, Long> generations)
            implements JoinStep {
        Remedy command(String newcomer) {
            return raise.map(to -> Remedy.run("cluster shares reshare")
                            .with("--threshold", to.threshold(), "--holders", String.join(",", to.holders()))
                            .with(to.chainId()
                                    .map(id -> List.of("--chain-id", id))
                                    .orElse(List.of())))
                    .orElseGet(() -> Remedy.run("cluster shares repair").with(newcomer));
        }

        /** Whether the shares of a key that still waits were refreshed since an earlier consent. */
        boolean outdates(Consent earlier) {
            return !raise.equals(earlier.raise)
                    || !earlier.generations.entrySet().containsAll(generations.entrySet());
        }
    }

    /**
     * A resharing to a higher threshold.
     *
     * @param chainId empty for all keys
     */
    record Raise(int threshold, List<String> holders, Optional<String> chainId) {}

    /** An obstacle that may pass within seconds. The command fails with it if it lasts. */
    record Wait(Failure obstacle) implements JoinStep {}

    record Refuse(Failure reason) implements JoinStep {}

    record Done(MemberId id) implements JoinStep {}
}
