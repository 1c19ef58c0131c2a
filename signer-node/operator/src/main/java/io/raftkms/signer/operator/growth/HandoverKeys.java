package io.raftkms.signer.operator.growth;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RecoverRequest;
import io.raftkms.signer.operator.growth.Handover.Key;
import java.time.Instant;
import java.util.List;

/**
 * All keys of a growth.
 *
 * @param clusterId the cluster that takes them over; null from older programs
 * @param sealedAt when the first key was sealed, ISO 8601; null from older programs
 * @param chains the definitions of the old cluster, also removed ones; null if it had none
 * @param sealed the keys of defined chains that were sealed before, and stay sealed; null if it had no definitions
 */
public record HandoverKeys(
        List<Key> keys,
        String clusterId,
        String sealedAt,
        @JsonInclude(JsonInclude.Include.NON_NULL) List<ChainDefinition> chains,
        @JsonInclude(JsonInclude.Include.NON_NULL) List<RecoverRequest.Key> sealed) {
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
                    "the keys were handed over to cluster " + clusterId + " at " + sealedAt
                            + ". That cluster may have signed since then, so starting from this state could"
                            + " double-sign",
                    "If any data of that cluster remains, see docs/recover.md#a-lost-majority. If"
                            + " no data remains, see docs/recover.md#without-a-bundle. That section also"
                            + " applies if the cluster never imported the keys.");
        }
    }
}
