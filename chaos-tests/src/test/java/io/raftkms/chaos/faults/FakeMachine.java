package io.raftkms.chaos.faults;

import io.raftkms.chaos.faults.Machine.Call;
import io.raftkms.chaos.faults.Machine.DiskError;
import io.raftkms.chaos.faults.Machine.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;

/** A fake machine. It records what is done to it, in the list of its member's actions. */
public final class FakeMachine implements Machine {
    private final String member;
    private final List<String> actions;
    private Set<String> failures = Set.of();

    public FakeMachine(String member, List<String> actions) {
        this.member = member;
        this.actions = actions;
    }

    /** Makes it report that a call has failed on these files. */
    public void failsOn(String... files) {
        failures = Set.of(files);
    }

    private void note(String what) {
        actions.add(what + " " + member);
    }

    @Override
    public void diskFails(Call call, DiskError error) {
        note(error + " of " + call.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public void diskFailsNoMore() {
        note("good disk");
    }

    @Override
    public void diskTakes(Duration longer) {
        note(longer.isZero() ? "quick disk" : "slow disk");
    }

    @Override
    public void stutter(int percent, Duration least, Duration most) {
        note(percent == 0 ? "steady disk" : "stuttering disk");
    }

    @Override
    public void diskHasLeft(int mebibytes) {
        note("little room");
    }

    @Override
    public void diskWorks() {
        note("good disk");
    }

    @Override
    public Set<String> diskFailures() {
        return failures;
    }

    @Override
    public Set<String> diskFailuresOutlived() {
        return failures;
    }

    @Override
    public void losePower(Random random) {
        note("no power");
    }

    @Override
    public void clockJumps(Duration by) {
        note("clock " + (by.isNegative() ? "back" : "ahead"));
    }

    @Override
    public void clockDrifts(int partsPerMillion) {
        note("drift");
    }

    @Override
    public void clockIsRight() {
        note("right clock");
    }

    @Override
    public void holdAt(Moment moment) {
        note("hold " + moment.call().name().toLowerCase(Locale.ROOT));
    }

    @Override
    public boolean awaitHeld(Duration limit) {
        note("held");
        return true;
    }

    @Override
    public void letGo() {
        note("let go");
    }
}
