package io.raftkms.chaos.simulation;

/** A broken promise. A shorter history counts as the same failure if it has the same message. */
final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    Violation(String promise) {
        super(promise);
    }

    static void require(boolean kept, String promise) {
        if (!kept) {
            throw new Violation(promise);
        }
    }
}
