package io.raftkms.consensus.model;

import java.util.Arrays;

/**
 * The state of one member, on disk and in memory. Logs and ledgers are stored as numbers, ends of logs as in {@link
 * Logs}.
 */
final class MemberState {
    static final int RUNNING = 0;
    /** Sends greetings; Raft does not run yet. */
    static final int STARTING = 1;
    /** Was refused or has ended itself, and is not started again. */
    static final int ENDED = 2;

    int status;

    // Raft: the process' view (term, log), and what would be left after a power failure (savedTerm, disk).
    int term;
    int savedTerm;
    int log;
    int disk;
    /**
     * The log found at start, which Ratis assumes to be durable. Differs from the disk only if a start does not rewrite
     * it.
     */
    int found;

    // Memory only.
    int leading;
    /** The last term in which it led since its start; it answers requests for entries of that term. */
    int ledTerm;
    /** The highest index that it knows to be committed; also the last applied one. */
    int commit;

    int ledger;
    final int[] match = new int[3];
    /** The leader whose appends it accepts in its current term: the leader's number plus one, or 0 for any leader. */
    int follows;
    /** A delayed append to this member: its term and log. */
    int sentTerm;

    int sentLog;
    /** Wishes that are decided but not released yet, as bits. */
    int owed;
    /** The number of submissions since the start. */
    int calls;
    /** The number of its run, from 1; 0 until it makes a guess. */
    int guesser;
    /** How many guesses the run has made; their numbers begin at 0. */
    int guesses;
    /** The guesses that the run has returned, and those that it has signed, as bits. */
    int returned;

    int used;

    // Its own files: the number of its watermark record in memory and on disk, and the applied entry in run.json.
    int mark;
    int savedMark;
    int run;

    // Hello.
    /** 1 for the member whose disk may be tampered with. Greetings and records are modelled only for this one. */
    int victim;

    int starts;
    /** Distinguishes the starts of copies of a disk. */
    int life;
    /** The number of its disk; 0 is the one from the formation. */
    int firstStart;

    int formed;
    int begunEnd;
    int begunTerm;
    /** The members that accepted this start, as bits. */
    int accepted;
    /** Its records of the other members, as numbers from {@link Remembered}. */
    final int[] known = new int[3];
    /** 1 if its disk was tampered with; the two fields after it hold the lost end of the log and the lost term. */
    int tampered;

    int lostEnd;
    int lostTerm;

    boolean running() {
        return status == RUNNING;
    }

    boolean leads() {
        return leading == 1;
    }

    /** Copies field by field for speed, because every step of a search does this. */
    MemberState copy() {
        MemberState copy = new MemberState();
        copyRaft(copy);
        copy.mark = mark;
        copy.savedMark = savedMark;
        copy.run = run;
        copy.victim = victim;
        copy.starts = starts;
        copy.life = life;
        copy.firstStart = firstStart;
        copy.formed = formed;
        copy.begunEnd = begunEnd;
        copy.begunTerm = begunTerm;
        copy.accepted = accepted;
        copy.tampered = tampered;
        copy.lostEnd = lostEnd;
        copy.lostTerm = lostTerm;
        for (int i = 0; i < match.length; i++) {
            copy.match[i] = match[i];
            copy.known[i] = known[i];
        }
        return copy;
    }

    private void copyRaft(MemberState copy) {
        copy.status = status;
        copy.term = term;
        copy.savedTerm = savedTerm;
        copy.log = log;
        copy.disk = disk;
        copy.found = found;
        copy.leading = leading;
        copy.ledTerm = ledTerm;
        copy.commit = commit;
        copy.ledger = ledger;
        copy.follows = follows;
        copy.sentTerm = sentTerm;
        copy.sentLog = sentLog;
        copy.owed = owed;
        copy.calls = calls;
        copy.guesser = guesser;
        copy.guesses = guesses;
        copy.returned = returned;
        copy.used = used;
    }

    /** Clears everything that is lost when the power fails or the process ends. */
    void forgetMemory() {
        leading = 0;
        ledTerm = 0;
        follows = 0;
        sentTerm = 0;
        sentLog = 0;
        owed = 0;
        calls = 0;
        guesser = 0;
        guesses = 0;
        returned = 0;
        used = 0;
        accepted = 0;
        Arrays.fill(match, 0);
    }

    /**
     * Writes all fields that do not refer to other members.
     *
     * @param besideRaft whether to include own files and hello
     */
    void write(Bytes to, boolean besideRaft) {
        to.put(status);
        to.put(term);
        to.put(savedTerm);
        to.put(log);
        to.put(disk);
        to.put(found);
        to.put(leading);
        to.put(ledTerm);
        to.put(commit);
        to.put(ledger);
        to.put(sentTerm);
        to.put(sentLog);
        to.put(owed);
        to.put(calls);
        to.put(guesser | guesses << 2 | returned << 4);
        to.put(used);
        if (besideRaft) {
            to.put(mark);
            to.put(savedMark);
            to.put(run);
            to.put(victim);
            to.put(starts);
            to.put(life);
            to.put(firstStart);
            to.put(formed);
            to.put(begunEnd);
            to.put(begunTerm);
            to.put(tampered);
            to.put(lostEnd);
            to.put(lostTerm);
        }
    }

    void read(Bytes from, boolean besideRaft) {
        status = from.next();
        term = from.next();
        savedTerm = from.next();
        log = from.next();
        disk = from.next();
        found = from.next();
        leading = from.next();
        ledTerm = from.next();
        commit = from.next();
        ledger = from.next();
        sentTerm = from.next();
        sentLog = from.next();
        owed = from.next();
        calls = from.next();
        int packed = from.next();
        guesser = packed & 3;
        guesses = packed >> 2 & 3;
        returned = packed >> 4;
        used = from.next();
        if (besideRaft) {
            mark = from.next();
            savedMark = from.next();
            run = from.next();
            victim = from.next();
            starts = from.next();
            life = from.next();
            firstStart = from.next();
            formed = from.next();
            begunEnd = from.next();
            begunTerm = from.next();
            tampered = from.next();
            lostEnd = from.next();
            lostTerm = from.next();
        }
    }
}
