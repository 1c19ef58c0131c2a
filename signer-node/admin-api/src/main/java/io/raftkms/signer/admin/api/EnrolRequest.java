package io.raftkms.signer.admin.api;

/**
 * Body of {@code AdminRoute.INIT}: exactly one of initialHeight and height is given.
 *
 * @param initialHeight first height of a new chain
 * @param height the key never signs at or below this height, in any round; with round and step: never at or below that
 *     position
 */
public record EnrolRequest(
        String chainId, String publicKey, Long initialHeight, Long height, Integer round, String step) {
    /** For a key that has never signed. */
    public static EnrolRequest newChain(String chainId, String publicKey, Long initialHeight) {
        return new EnrolRequest(chainId, publicKey, initialHeight, null, null, null);
    }
}
