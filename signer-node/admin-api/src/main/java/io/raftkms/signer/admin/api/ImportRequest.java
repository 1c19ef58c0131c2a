package io.raftkms.signer.admin.api;

/**
 * Body of {@code AdminRoute.IMPORT}.
 *
 * @param file content of the state file
 * @param dryRun only report what would be done
 * @param raise the key is already enrolled: raise its mark to that of the file
 * @param neverUsedElsewhere the key is sealed, and no other signer ever used it: the file may be exactly at the seal
 * @param chainHeight instead of a file: the height of the chain, which becomes a floor that only RPC can confirm
 * @param nodeConfirms with {@code chainHeight}: whether the node's requests can confirm the floor too
 */
public record ImportRequest(
        String chainId,
        String publicKey,
        byte[] file,
        boolean dryRun,
        boolean raise,
        boolean neverUsedElsewhere,
        Long chainHeight,
        boolean nodeConfirms) {
    /** With a file. */
    public ImportRequest(
            String chainId, String publicKey, byte[] file, boolean dryRun, boolean raise, boolean neverUsedElsewhere) {
        this(chainId, publicKey, file, dryRun, raise, neverUsedElsewhere, null, false);
    }

    /** For a take-over without a state file. */
    public static ImportRequest withoutFile(String chainId, String publicKey, long chainHeight, boolean nodeConfirms) {
        return new ImportRequest(chainId, publicKey, null, false, false, false, chainHeight, nodeConfirms);
    }
}
