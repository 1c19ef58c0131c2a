package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.CommandException.Failure;
import java.util.List;
import java.util.Optional;

/**
 * What the members and relays report about one key and its nodes.
 *
 * @param unusable why the members cannot sign with the key
 * @param unreachable why nothing would dial the node
 * @param notes what else the operator should know before a takeover
 * @param refusedHeights the heights at which connected nodes were last refused
 * @param waitingHeights the heights at which connected nodes got no signature, and have been silent since, as on a
 *     halted chain. The cause may have ended
 */
public record Holders(
        Optional<Failure> unusable,
        Optional<Failure> unreachable,
        List<String> notes,
        List<Long> refusedHeights,
        List<Long> waitingHeights) {
    public static final Holders READY =
            new Holders(Optional.empty(), Optional.empty(), List.of(), List.of(), List.of());
}
