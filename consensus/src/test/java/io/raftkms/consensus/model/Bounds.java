package io.raftkms.consensus.model;

import io.raftkms.consensus.ledger.Command;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * The limits of one part of the model: which events can happen, and how often.
 *
 * @param name the name of this part of the model
 * @param wishes the requests of validator nodes
 * @param history commands applied to the ledger before the exploration begins
 * @param admin the commands of an operator, in the order in which they are given
 * @param terms the highest Raft term
 * @param entries the highest log index
 * @param crashes how often a member can lose power, and with it everything that is not durable
 * @param kills how often a process can be killed: it loses its memory, but everything written stays, durable or not
 * @param snapshots how many snapshots can be written
 * @param options additional events and rules
 */
record Bounds(
        String name,
        Set<Wish> wishes,
        List<Command> history,
        List<Command> admin,
        int terms,
        int entries,
        int crashes,
        int kills,
        int snapshots,
        int tamperings,
        Set<Option> options) {
    /** No limit. */
    static final int ANY = 99;

    /** Options that increase the number of states, so each is used only where it matters. */
    enum Option {
        /** Appends may be delayed; otherwise they arrive at once or never. */
        DELAYED_APPENDS,
        /** A decision and the release of its signature are separate steps. */
        DELAYED_RELEASES,
        /** Followers learn what is committed and apply it. */
        FOLLOWERS_APPLY,
        /** Leaders guess what will be asked for. */
        GUESSES,
        /** Members keep a watermark and run.json. */
        OWN_FILES,
        /** Members greet each other before Raft runs. */
        HELLO,
        /** Only the member whose disk is tampered with can lose power. */
        INFORMED_STAY_UP,
        /** The whole disk of a crashed member is restored to its state at the formation. */
        DISK_RESTORED,
        /** Only the Raft directory of a member is restored. */
        RAFT_RESTORED,
        /** A disk is lost and replaced by an empty one. */
        DISK_WIPED,
        /** After tampering, the first peer asked has seen the lost state. The promise S4 covers only this case. */
        INFORMED_FIRST,
        /**
         * That peer has seen the lost end of the log, but need not know the last vote, because the candidate that got
         * it may be away.
         */
        VOTES_UNTOLD,
        /**
         * In one term, a process accepts appends only from one leader, as Ratis does. Otherwise it would accept those
         * of two leaders of the same term.
         */
        ONE_LEADER_A_LIFE,
        /**
         * No member loses power before the first release. Shortens searches in which the counterexample begins that
         * way.
         */
        CRASHES_AFTER_RELEASE
    }

    static Bounds of(String name, int terms, int entries, Wish... wishes) {
        return new Bounds(
                name,
                EnumSet.copyOf(List.of(wishes)),
                List.of(),
                List.of(),
                terms,
                entries,
                0,
                0,
                0,
                0,
                EnumSet.noneOf(Option.class));
    }

    Bounds crashes(int most) {
        return new Bounds(name, wishes, history, admin, terms, entries, most, kills, snapshots, tamperings, options);
    }

    Bounds kills(int most) {
        return new Bounds(name, wishes, history, admin, terms, entries, crashes, most, snapshots, tamperings, options);
    }

    Bounds snapshots(int most) {
        return new Bounds(name, wishes, history, admin, terms, entries, crashes, kills, most, tamperings, options);
    }

    Bounds tamperings(int most) {
        return new Bounds(name, wishes, history, admin, terms, entries, crashes, kills, snapshots, most, options);
    }

    Bounds after(Command... before) {
        return new Bounds(
                name, wishes, List.of(before), admin, terms, entries, crashes, kills, snapshots, tamperings, options);
    }

    Bounds operator(Command... given) {
        return new Bounds(
                name, wishes, history, List.of(given), terms, entries, crashes, kills, snapshots, tamperings, options);
    }

    Bounds with(Option... more) {
        Set<Option> all = EnumSet.noneOf(Option.class);
        all.addAll(options);
        all.addAll(List.of(more));
        return new Bounds(name, wishes, history, admin, terms, entries, crashes, kills, snapshots, tamperings, all);
    }

    String title() {
        return name + " (" + terms + " terms, " + entries + " entries)";
    }

    boolean has(Option option) {
        return options.contains(option);
    }
}
