package io.raftkms.chaos.run;

import io.raftkms.chaos.faults.Nemesis;
import io.raftkms.chaos.faults.Nemesis.FaultKind;
import io.raftkms.chaos.faults.Nemesis.Targets;
import io.raftkms.chaos.faults.Schedule.Victim;
import org.jspecify.annotations.NullMarked;

/**
 * Faults of several steps, which only storms have. {@link Episodes} plays them. No other fault of the schedule overlaps
 * with an episode, so the cluster has no excuse if it does not sign. The turbulence goes on.
 */
@NullMarked
enum Episode implements FaultKind {
    /** The fsync of one file of one member hangs during a rolling restart of the other members. */
    HELD_FSYNC,
    /** The logs of all members hang, and all members are killed. A bare majority returns first. */
    HUNG_LOGS,
    /** All members lose power as soon as a change of the members is complete. A bare majority returns first. */
    POWER_AT_CHANGE;

    @Override
    public boolean runsAlone() {
        return true;
    }

    @Override
    public Nemesis on(Targets targets, Victim victim) {
        throw new UnsupportedOperationException(this + " needs the nodes and the operator of a storm");
    }
}
