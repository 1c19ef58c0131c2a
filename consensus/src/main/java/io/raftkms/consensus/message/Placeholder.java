package io.raftkms.consensus.message;

/** An argument of a {@link Remedy} that only the operator knows. The name is printed, and appears in JSON: never change it. */
public enum Placeholder {
    /** The latest state file of the signer that used the key last. */
    STATE_FILE,
    /** A consensus key file, or its backup. */
    KEY_FILE,
    /** Any other file; the sentence says which. */
    FILE,
    DIR,
    /** The RPC endpoint of one of the chain's nodes. */
    URL,
    HEIGHT,
    CHAIN_ID,
    PUBLIC_KEY,
    ADDRESS,
    /** Of a member, a relay or a network. */
    NAME,
    NUMBER,
    PORT;

    /** An argument that ends with a placeholder, such as {@code node:PORT}. */
    public record Suffix(String known, Placeholder open) {
        @Override
        public String toString() {
            return known + open;
        }
    }

    public Suffix after(String known) {
        return new Suffix(known, this);
    }
}
