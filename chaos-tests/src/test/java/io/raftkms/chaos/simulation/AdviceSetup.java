package io.raftkms.chaos.simulation;

import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * The facts of one {@link AdviceTrial}.
 *
 * @param members a single member has the chain in its file, and finds the state file of tmkms by itself
 * @param power of the validator, in percent
 * @param hasBlocks false if the chain still waits for its first block
 * @param othersAway whether the chain lacks other validators too, until the operator has nothing left to do
 * @param seed decides after which request the last signer stops
 */
@NullMarked
record AdviceSetup(
        int members,
        boolean relay,
        boolean rpc,
        StateFileIs file,
        int power,
        long initialHeight,
        boolean hasBlocks,
        boolean othersAway,
        Start start,
        long seed) {
    enum StateFileIs {
        RIGHT,
        RESET,
        MISSING,
        /** The file is lost, and a backup lies in its place. The operator declines it when it is shown. */
        OUTDATED,
        /** The same, but the operator takes the backup for the newest file. */
        OUTDATED_UNNOTICED
    }

    /** What has happened before the operator first reads the status. */
    enum Start {
        OLD_SIGNER_RUNS,
        /** The node was switched to the cluster first, as the guides for tmkms have it. */
        NODE_SWITCHED,
        /** The same, and then {@code state import}, or {@code state init --height} without a usable file. */
        ENROLLED_BY_HAND,
        /** The takeover was interrupted after the enrollment. */
        TAKE_OVER_INTERRUPTED,
        /** The takeover had {@code --new-chain} without {@code --initial-height}, before the chain's first block. */
        NEW_CHAIN,
        /** A single member has taken over with another node's key. The operator has now installed the right key. */
        WRONG_KEY,
        /** The same, and the operator has just run the takeover again. */
        WRONG_KEY_REPEATED,
        /** The key went back to the old signer, and the operator has just run the takeover again. */
        RETURNED,
        PAUSED,
        RECOVERED;

        boolean hadWrongKey() {
            return this == WRONG_KEY || this == WRONG_KEY_REPEATED;
        }
    }

    static AdviceSetup of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int power = List.of(10, 50, 100).get(random.nextInt(3));
        Start start = Start.values()[random.nextInt(Start.values().length)];
        // A sealed key cannot return to a chain that needs it without the other signer's file.
        StateFileIs file = start == Start.RETURNED
                ? StateFileIs.RIGHT
                : StateFileIs.values()[random.nextInt(StateFileIs.values().length)];
        return new AdviceSetup(
                random.nextBoolean() || start.hadWrongKey() ? 1 : 3,
                random.nextBoolean(),
                random.nextBoolean(),
                file,
                power,
                random.nextBoolean() ? 1 : 1000,
                start == Start.RETURNED || (start != Start.NEW_CHAIN && random.nextInt(3) > 0),
                power < 100 && start != Start.NEW_CHAIN && random.nextInt(5) == 0,
                start,
                seed);
    }
}
