package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * How a key has left the cluster, or would leave it.
 *
 * @param mark where the key is sealed; null if it is not enrolled
 * @param already whether it was sealed before
 * @param state the position in the state file; null if there is no state that another signer may trust
 * @param content of the state file; null without a state, and in a dry run
 * @param signBytes the message that the next signer may repeat, even if the content lacks it; may be null
 */
public record ExitReport(
        String publicKey,
        LedgerReport.Mark mark,
        boolean already,
        LedgerReport.Mark state,
        byte[] content,
        byte[] signBytes,
        List<String> warnings) {}
