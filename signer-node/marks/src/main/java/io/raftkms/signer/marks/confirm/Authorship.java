package io.raftkms.signer.marks.confirm;

import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.RecentReservations;

/** Whether this cluster signed a vote. */
public enum Authorship {
    OWN,
    FOREIGN,
    /** The record of the cluster's signatures does not reach back to the vote. */
    UNKNOWN;

    /**
     * Compares a vote with the key's reservations.
     *
     * @param key must include every entry that was committed before the vote was read; otherwise a vote that a newer
     *     leader signed looks foreign
     */
    public static Authorship of(SeenVote vote, KeyState key) {
        RecentReservations recent = key.recent();
        if (recent.at(vote.at())
                .filter(own -> own.signBytes().equals(vote.signBytes()))
                .isPresent()) {
            return OWN;
        }
        return recent.full() && vote.at().compareTo(recent.lowest()) < 0 ? UNKNOWN : FOREIGN;
    }
}
