package io.raftkms.consensus.model;

import static io.raftkms.consensus.model.Bounds.ANY;
import static io.raftkms.consensus.model.Wish.A_AT_1;
import static io.raftkms.consensus.model.Wish.A_AT_2;
import static io.raftkms.consensus.model.Wish.A_LATER_AT_1;
import static io.raftkms.consensus.model.Wish.B_AT_1;
import static io.raftkms.consensus.model.Wish.B_AT_2;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.model.Bounds.Option;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.Pause;
import java.util.OptionalLong;

/** The parts of the model. Each examines one aspect, so that all its states can be explored. */
final class Parts {
    private Parts() {}

    /** Elections, appends, commits and any number of power failures. */
    static Bounds raft(int terms, int entries) {
        return Bounds.of("raft", terms, entries, A_AT_1, B_AT_1).crashes(ANY);
    }

    /** The same without power failures. */
    static Bounds raftWithoutCrashes(int terms, int entries) {
        return Bounds.of("raft without crashes", terms, entries, A_AT_1, B_AT_1);
    }

    /** Two heights. Requests for the lower one may come late, and in two versions that differ only in the timestamp. */
    static Bounds heights(int terms, int entries) {
        return Bounds.of("heights", terms, entries, A_AT_1, B_AT_1, A_LATER_AT_1, A_AT_2)
                .crashes(ANY);
    }

    /** Two heights, to explore repeated call ids. */
    static Bounds repeatedCalls(int terms, int entries) {
        return Bounds.of("repeated calls", terms, entries, A_AT_1, B_AT_1, A_AT_2)
                .crashes(ANY);
    }

    /** Signatures are released some time after the decision. */
    static Bounds lateReleases(int terms, int entries) {
        return Bounds.of("late releases", terms, entries, A_AT_1, B_AT_1, A_AT_2)
                .crashes(ANY)
                .with(Option.DELAYED_RELEASES);
    }

    /** Appends may arrive late, even in a later term. */
    static Bounds lateAppends(int terms, int entries) {
        return Bounds.of("late appends", terms, entries, A_AT_1, B_AT_1)
                .crashes(ANY)
                .with(Option.DELAYED_APPENDS);
    }

    /** Processes are also killed; what they wrote stays, durable or not. */
    static Bounds kills(int terms, int entries) {
        return Bounds.of("kills", terms, entries, A_AT_1, B_AT_1).crashes(ANY).kills(ANY);
    }

    /** Leaders guess what will be asked for, and return wrong guesses. */
    static Bounds guesses(int terms, int entries) {
        return Bounds.of("guesses", terms, entries, A_AT_1, B_AT_1).with(Option.GUESSES);
    }

    /** The same at two heights. */
    static Bounds guessesAtTwoHeights(int terms, int entries) {
        return Bounds.of("guesses at two heights", terms, entries, A_AT_1, B_AT_1, A_AT_2)
                .with(Option.GUESSES);
    }

    /** One member has made a guess. */
    static Bounds guessed(int terms, int entries) {
        Guess guess = new Guess(A_AT_1.at(), Setup.MEMBER, 1, 0);
        Command made = new Command.Guess(Setup.KEY, guess, A_AT_1.reservation().signBytes());
        return Bounds.of("guessed", terms, entries, A_AT_1, B_AT_1)
                .after(made)
                .kills(1)
                .with(Option.GUESSES);
    }

    /** The same while processes are killed, and appends arrive late. */
    static Bounds guessesAndKills(int terms, int entries) {
        return Bounds.of("guesses and kills", terms, entries, A_AT_1, B_AT_1)
                .kills(1)
                .with(Option.GUESSES, Option.DELAYED_APPENDS);
    }

    /** The same with whole disks restored. */
    static Bounds guessesAndRestoredDisks(int terms, int entries) {
        return Bounds.of("guesses and restored disks", terms, entries, A_AT_1, B_AT_1)
                .crashes(1)
                .tamperings(1)
                .with(Option.HELLO, Option.DISK_RESTORED, Option.INFORMED_FIRST, Option.INFORMED_STAY_UP)
                .with(Option.GUESSES);
    }

    /** Snapshots are written, read at start and installed. The watermark is not modelled. */
    static Bounds snapshots(int terms, int entries) {
        return Bounds.of("snapshots", terms, entries, A_AT_1, B_AT_1)
                .crashes(ANY)
                .snapshots(1)
                .with(Option.FOLLOWERS_APPLY);
    }

    /**
     * The same with the watermark, and with killed processes instead of power failures, which could set the watermark
     * back by a second.
     */
    static Bounds ownFiles(int terms, int entries) {
        return Bounds.of("own files", terms, entries, A_AT_1, B_AT_1)
                .kills(1)
                .snapshots(1)
                .with(Option.FOLLOWERS_APPLY, Option.OWN_FILES);
    }

    /** The mark was lowered below a released reservation, which is still binding. */
    static Bounds lowered(int terms, int entries) {
        return Bounds.of("lowered", terms, entries, A_AT_1, A_AT_2, B_AT_2)
                .after(reserved(A_AT_1), reserved(A_AT_2), paused(), lowered(), resumed())
                .crashes(ANY)
                .snapshots(1)
                .with(Option.FOLLOWERS_APPLY);
    }

    /** While requests arrive, an operator pauses the key, lowers its mark, resumes it and seals it. */
    static Bounds operator(int terms, int entries) {
        return Bounds.of("operator", terms, entries, A_AT_1, A_AT_2, B_AT_2)
                .after(reserved(A_AT_1), reserved(A_AT_2))
                .operator(paused(), lowered(), resumed(), new Command.Seal(Setup.KEY))
                .crashes(1);
    }

    private static Command reserved(Wish wish) {
        return new Command.Reserve(Setup.KEY, wish.reservation());
    }

    private static Command paused() {
        return new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty()));
    }

    /** Lowers the mark to the lower of two reservations; the higher one is still binding. */
    private static Command lowered() {
        return new Command.Lower(Setup.KEY, A_AT_1.at(), false, "the chain went back");
    }

    private static Command resumed() {
        return new Command.Resume(new KeySelection.Every());
    }

    /** The same with peers that lose no power. */
    static Bounds disksRestoredBesideSteadyPeers(int terms, int entries) {
        return disksRestored(terms, entries).with(Option.INFORMED_STAY_UP);
    }

    /** Whole disks are restored after a release, so that the logs alone reveal it. */
    static Bounds disksRestoredAfterRelease(int terms, int entries) {
        return Bounds.of("disks restored after a release", terms, entries, A_AT_1, B_AT_1)
                .crashes(1)
                .tamperings(1)
                .with(Option.HELLO, Option.DISK_RESTORED, Option.INFORMED_FIRST, Option.VOTES_UNTOLD)
                .with(Option.INFORMED_STAY_UP, Option.CRASHES_AFTER_RELEASE);
    }

    /** Whole disks are restored, and the first peer asked has seen the lost state. */
    static Bounds disksRestored(int terms, int entries) {
        return disksRestoredWithoutInformedMember(terms, entries).with(Option.INFORMED_FIRST);
    }

    /** Whole disks are restored, and the peers that have seen the lost state may be away. */
    static Bounds disksRestoredWithoutInformedMember(int terms, int entries) {
        return Bounds.of("disks restored", terms, entries, A_AT_1, B_AT_1)
                .crashes(1)
                .tamperings(1)
                .with(Option.HELLO, Option.DISK_RESTORED);
    }

    /** Disks are lost and replaced by empty ones, which any peer can detect. */
    static Bounds disksLost(int terms, int entries) {
        return Bounds.of("disks lost", terms, entries, A_AT_1, B_AT_1)
                .crashes(1)
                .tamperings(1)
                .with(Option.HELLO, Option.DISK_WIPED);
    }

    /** The same with peers that lose no power. */
    static Bounds disksLostBesideSteadyPeers(int terms, int entries) {
        return disksLost(terms, entries).with(Option.INFORMED_STAY_UP);
    }

    /** Raft directories are restored, while the member's own files stay. Peers are not asked. */
    static Bounds raftRestored(int terms, int entries) {
        return Bounds.of("Raft directories restored", terms, entries, A_AT_1, B_AT_1)
                .tamperings(1)
                .with(Option.FOLLOWERS_APPLY, Option.OWN_FILES, Option.RAFT_RESTORED);
    }
}
