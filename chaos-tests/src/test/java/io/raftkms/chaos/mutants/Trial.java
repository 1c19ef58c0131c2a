package io.raftkms.chaos.mutants;

import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.mutants.ChangedBuild.Edit;
import io.raftkms.chaos.mutants.Mutants.Ending;
import java.time.Duration;
import java.util.List;

/** What a mutant and the sound signer both go through: a scripted {@link Scene}, {@link RandomStorms}, {@link EpisodeStorms} or {@link SweepTrial}. */
abstract class Trial {
    private final String name;
    private final String what;
    private final Limit limit;

    /** A mutant must be caught within this many signatures, and within this time. */
    record Limit(int signatures, Duration time) {}

    /**
     * @param name in a few words
     * @param what happens, in sentences
     */
    Trial(String name, String what, Limit limit) {
        this.name = name;
        this.what = what;
        this.limit = limit;
    }

    final String name() {
        return name;
    }

    final String what() {
        return what;
    }

    final Limit limit() {
        return limit;
    }

    /** Changes in all members, sound or broken, if the trial is only possible with another build. */
    List<Edit> common() {
        return List.of();
    }

    /**
     * Runs the trial.
     *
     * @param variant the mutant's name, for the command that repeats the trial
     * @param edits empty for the sound signer
     * @throws Exception if the trial could not be run to its end, which proves nothing
     */
    abstract Ending run(Program program, String variant, List<Edit> edits) throws Exception;
}
