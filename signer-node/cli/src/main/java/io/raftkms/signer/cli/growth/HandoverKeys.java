package io.raftkms.signer.cli.growth;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.growth.Handover.Key;
import java.time.Instant;
import java.util.List;

/**
 * All keys of a growth.
 *
 * @param clusterId the cluster that takes them over; null from older programs
 * @param sealedAt when the first key was sealed, ISO 8601; null from older programs
 */
public record HandoverKeys(List<Key> keys, String clusterId, String sealedAt) {
    public HandoverKeys {
        keys = List.copyOf(keys);
    }

    /**
     * Checks that no cluster can have signed for long with these keys since.
     *
     * @throws CommandException {@code ENROLMENT_ELSEWHERE} if they were sealed more than a day ago
     */
    public void requireFresh(Instant now) {
        if (sealedAt != null && Instant.parse(sealedAt).plus(Handover.FRESH).isBefore(now)) {
            throw new CommandException(
                    MessageCode.ENROLMENT_ELSEWHERE,
                    "the keys were handed over at " + sealedAt + " to cluster " + clusterId
                            + ", which may have signed since: another one that begins there would sign again",
                    "if a part of that cluster is left: docs/disaster-recovery.md, \"The majority is lost\";"
                            + " otherwise \"Everything is lost\" there, also if it never had the keys");
        }
    }
}
