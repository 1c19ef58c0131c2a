package io.raftkms.signer.admin.api;

import io.raftkms.signer.signing.threshold.Reshared;
import java.util.List;

/**
 * What a command did with the shares of one key. The fields that do not apply to the command are null.
 *
 * @param address of the key, as CometBFT shows it
 * @param loweredTo the mark above which the member signs again
 * @param reshared the plan of a refresh, repair or resharing
 * @param voters how many members have a Raft vote; present with {@code reshared}
 */
public record SharesOutcome(
        String address, Refreshed refreshed, Repaired repaired, String loweredTo, Reshared reshared, Integer voters) {

    /** @param members names of those that have new shares */
    public record Refreshed(long generation, List<String> members) {
        public static Refreshed of(Reshared plan) {
            return new Refreshed(plan.generation(), List.copyOf(plan.holders().keySet()));
        }
    }

    /**
     * @param done whether the member has a share now
     * @param helpers names of the members that have consented; empty if it had a share already
     * @param missing how many more members must consent
     */
    public record Repaired(boolean done, int index, List<String> helpers, int missing) {
        public static Repaired of(Reshared plan, String member) {
            boolean done = plan.missing() == 0;
            return new Repaired(done, done ? plan.holders().get(member) : 0, plan.dealers(), plan.missing());
        }
    }
}
