package io.raftkms.chaos.simulation;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** What can happen in one step of a history. */
enum Action {
    WAIT(5),
    START_NODE(4),
    LOSE_WAL(2),
    STOP_NODE(1),
    HALT(1),
    END_HALT(2),
    JAIL(1),
    UNJAIL(3),
    PRUNE(1),
    RESET(1),
    CHANGE_RPC(3),
    ELECT(1),
    UPGRADE(1),
    TAKE_OVER(3),
    TAKE_OVER_NEW_CHAIN(3),
    TAKE_OVER_WRONG_KEY(1),
    TAKE_OVER_BESIDE_OLD_SIGNER(1),
    TAKE_OVER_WITH_FILE(4),
    TAKE_OVER_WAITING_CHAIN(2),
    IMPORT(1),
    RAISE(1),
    RAISE_FOR_WAITING_CHAIN(2),
    PAUSE(1),
    RESUME(2),
    LOWER(2),
    REMOVE(2),
    REMOVE_WITH_FILE(2),
    REMOVE_UNCONFIRMED(1),
    GROW(1),
    RESTORE(1),
    LOSE_CLUSTER(2),
    RECOVER(3),
    RECOVER_WITH_HEIGHT(2),
    RECOVER_WAITING_CHAIN(3),
    HEAL(1),

    STOP_ONE_NODE(2),
    RESTART_ONE_NODE(2),
    LOSE_PEERS(3),
    REGAIN_PEERS(4),
    LOSE_NODE(1),
    HOLD_VOTE(3),
    LOSE_CLUSTER_WITH_OLDEST_BUNDLE(1),
    RECOVER_AFTER_OUTAGE(4),
    INTERRUPT_TAKE_OVER(3),
    COPY_DISK(1),
    REBUILD_NODE(3),
    REGAIN_PEERS_SLOWLY(2),
    LOSE_STATE_FILE(1),
    /** {@code chain add --from}. Only the opening of a history has it. */
    SHOW_OLD_DIRECTORY(0);

    private static final List<Action> PLAIN = weighted(EnumSet.range(WAIT, HEAL));
    private static final List<Action> MISHAPS = weighted(EnumSet.complementOf(EnumSet.range(WAIT, HEAL)));

    private final int weight;

    Action(int weight) {
        this.weight = weight;
    }

    private static List<Action> weighted(Set<Action> actions) {
        return actions.stream()
                .flatMap(action -> Collections.nCopies(action.weight, action).stream())
                .toList();
    }

    /** An action after which all nodes still see the same chain. */
    static Action pickPlain(Random random) {
        return PLAIN.get(random.nextInt(PLAIN.size()));
    }

    static Action pickMishap(Random random) {
        return MISHAPS.get(random.nextInt(MISHAPS.size()));
    }
}
