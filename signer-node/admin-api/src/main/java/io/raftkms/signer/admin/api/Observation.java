package io.raftkms.signer.admin.api;

import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the asked member has read before it cleared an intent. The leader may be unable to read the same nodes, and the
 * command may have had them stopped since.
 *
 * @param hasRpc whether the member had a node to read
 * @param newest the newest block that RPC has shown; 0 if it has shown none
 * @param floor the key would sign right above this position
 * @param grounded whether the member has found a ground for signing there
 * @param unchecked what the operator's word replaces; null if the ground is evidence, or if there is none
 * @param shown the highest position of any state file; null if none is known
 * @param horcrux null unless the old signer is Horcrux
 */
@NullMarked
public record Observation(
        boolean hasRpc,
        long newest,
        LedgerReport.Mark floor,
        boolean grounded,
        @Nullable String unchecked,
        @Nullable ShownPosition shown,
        @Nullable HorcruxCosigners horcrux) {
    public Observation {
        Objects.requireNonNull(floor);
    }
}
