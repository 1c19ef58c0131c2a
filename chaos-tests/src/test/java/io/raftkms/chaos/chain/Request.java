package io.raftkms.chaos.chain;

/** What a node asks of its signer. */
public sealed interface Request {
    /** Whether a starting node exits after this answer. */
    default boolean failsStart(Answer answer) {
        return this instanceof PublicKey key && key.starting() && !(answer instanceof Answer.PublicKey);
    }

    /**
     * A request for the public key.
     *
     * @param starting whether the node cannot start without an answer
     */
    record PublicKey(boolean starting) implements Request {}

    /**
     * A request for a signature.
     *
     * @param publicKey the key that the node believes to have, lower-case hex
     */
    record Sign(Message message, String publicKey) implements Request {}
}
