package io.raftkms.chaos.simulation;

import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.service.plan.RecoveryRule;
import java.util.Optional;
import java.util.stream.Stream;

/** Faults of the product that are not fixed yet. A history that meets one ends there, and is counted. */
enum KnownFault {

    /** The status advises a state file for a sealed key, but the newest file is not above the seal. */
    NO_FILE_ABOVE_SEAL,
    /** The chain waits for its first block, and no floor can be at height 0. */
    WAITS_AT_FIRST_HEIGHT,
    /** The chain waits, the mark needs a state file, and even the newest file is empty or too old. */
    NO_RECENT_FILE,
    /** The advice for a paused key begins with a raise, although the mark is already high enough. */
    PAUSED_ABOVE_CHAIN,
    /** A file that is not above the mark is accepted, but refused when the command is repeated. */
    REPEATED_LOW_FILE,
    /** A recovery that is interrupted before its seal leaves a key that was moved out with an ordinary pause. */
    SEAL_NOT_RECOVERED;

    static Optional<KnownFault> of(String broken, World world) {
        return world.leader
                .state()
                .flatMap(key -> Stream.of(values())
                        .filter(fault -> fault.explains(broken, world, key))
                        .findFirst());
    }

    private boolean explains(String broken, World world, KeyState key) {
        boolean stuck = broken.startsWith(Healing.PROMISE);
        boolean waits = stuck && world.chain.waitsForUs() && !key.sealed() && !key.paused();
        HeightRoundStep file = World.positionOf(world.file());
        return switch (this) {
            case NO_FILE_ABOVE_SEAL -> stuck && key.sealed() && file.compareTo(key.mark()) <= 0;
            case WAITS_AT_FIRST_HEIGHT -> broken.contains("the height of a floor") && world.chain.height() == 0;
            case NO_RECENT_FILE ->
                waits
                        && key.lacksStateFile()
                        && broken.contains("--state")
                        && (file.height() == 0
                                || !world.isAboveAllSignatures(file)
                                || key.mark().height() - file.height() > 10
                                || key.seal()
                                        .filter(seal -> file.compareTo(seal.at()) <= 0)
                                        .isPresent());
            case PAUSED_ABOVE_CHAIN ->
                stuck
                        && (key.pausedForRecovery() || key.pausedForSecondSigner())
                        && key.mark().height() > world.chain.height();
            case REPEATED_LOW_FILE ->
                broken.startsWith("a repeated state import")
                        || (broken.startsWith("a repeated take-over --state") && key.lacksStateFile());
            case SEAL_NOT_RECOVERED ->
                key.seal().isEmpty()
                        && world.leader.lost.filter(RecoveryRule.OldKey::sealed).isPresent();
        };
    }
}
