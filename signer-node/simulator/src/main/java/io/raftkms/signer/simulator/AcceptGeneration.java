package io.raftkms.signer.simulator;

/** How a node's accept loop behaves. CometBFT has changed it twice. */
public enum AcceptGeneration {
    /**
     * v0.34, v0.35, v0.37.0-10, v0.38.0-5: accepts one connection per trigger. If that connection is dead, the request
     * spends the rest of its waiting time in vain.
     */
    ONE_PER_TRIGGER,
    /**
     * v0.38.6-11: triggers itself again after a failed accept; keeps a second, silent connection in reserve (cometbft
     * 3828).
     */
    REARMING_WITH_SPARE,
    /**
     * From v0.37.11 and v0.38.12 on, v0.39, v0.40, v1: triggers itself again after a failed accept, and takes no second
     * connection.
     */
    REARMING;

    boolean rearms() {
        return this != ONE_PER_TRIGGER;
    }

    boolean takesSpare() {
        return this != REARMING;
    }
}
