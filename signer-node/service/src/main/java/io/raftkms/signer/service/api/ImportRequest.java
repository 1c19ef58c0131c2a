package io.raftkms.signer.service.api;

/**
 * Body of {@code AdminRoute.IMPORT}.
 *
 * @param file content of the state file
 * @param dryRun only report what would be done
 * @param raise the key is already enrolled: raise its mark to that of the file
 * @param neverUsedElsewhere the key is sealed, and no other signer ever used it: the file may be exactly at the seal
 * @param handedOverTo the cluster for which {@code cluster grow} wrote the file; null for any other file, and from
 *     members of older versions
 */
public record ImportRequest(
        String chainId,
        String publicKey,
        byte[] file,
        boolean dryRun,
        boolean raise,
        boolean neverUsedElsewhere,
        String handedOverTo) {
    /** With a file that was not handed over by {@code cluster grow}. */
    public ImportRequest(
            String chainId, String publicKey, byte[] file, boolean dryRun, boolean raise, boolean neverUsedElsewhere) {
        this(chainId, publicKey, file, dryRun, raise, neverUsedElsewhere, null);
    }
}
