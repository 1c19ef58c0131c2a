package io.raftkms.signer.admin.api;

import java.util.List;

/**
 * Body of {@code AdminRoute.EXIT}: a key leaves the cluster.
 *
 * @param publicKey null is enough for a chain with one key
 * @param format name of the state file's format
 * @param need {@link #FILE}, {@link #SAFETY}, {@link #RECORD} or {@link #NOTHING}
 * @param files the state files of the last signer and of the next signer
 * @param acceptUnconfirmed whether the operator vouches for a mark that the chain has not confirmed
 */
public record ExitRequest(
        String chainId,
        String publicKey,
        String format,
        String need,
        List<File> files,
        boolean acceptUnconfirmed,
        boolean dryRun) {
    /** The caller cannot do without a state file. */
    public static final String FILE = "file";
    /** Another signer may follow, so a state file is needed if the cluster has signed. */
    public static final String SAFETY = "safety";
    /** No signer follows, and a state file is only kept for the record. */
    public static final String RECORD = "record";
    /** No signer follows, and no state file is wanted. */
    public static final String NOTHING = "nothing";

    public ExitRequest {
        files = files == null ? List.of() : List.copyOf(files);
    }

    /** @param name without its directory, which tells the two kinds of Horcrux files apart */
    public record File(String name, byte[] content) {}

    /** The same request, to be carried out. */
    public ExitRequest forReal() {
        return new ExitRequest(chainId, publicKey, format, need, files, acceptUnconfirmed, false);
    }
}
