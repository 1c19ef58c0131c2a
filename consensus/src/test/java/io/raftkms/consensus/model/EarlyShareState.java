package io.raftkms.consensus.model;

import java.util.Arrays;
import java.util.Comparator;

/** A state of {@link EarlyShareSpec}. No member refers to another, so sorting them gives one order for the encoding. */
final class EarlyShareState {
    private static final Comparator<Member> ORDER =
            Comparator.comparingLong(Member::raft).thenComparingInt(Member::signing);

    /** One member. Logs are numbers from {@link Logs}, and sets of wishes are bits. */
    static final class Member {
        int term;
        int log;
        int disk;
        /** The wish whose hash is in its {@code GivenShares}; 0 if none. */
        int recorded;
        /** The wishes for which it has given an early share; two bits for each term. */
        int gave;

        // Memory only.
        /** The last term in which it led. It may complete signatures of that term later. */
        int led;
        /** The log that it has applied as leader; 0 if none. */
        int applied;
        /** The wishes that it has decided to sign. */
        int granted;

        boolean leads() {
            return led != 0 && led == term;
        }

        private long raft() {
            return (long) term << 48 | (long) log << 32 | (long) disk << 16 | applied;
        }

        private int signing() {
            return gave << 8 | led << 4 | granted << 2 | recorded;
        }

        private static Member of(int term, int log, int disk, int applied, int signing) {
            Member member = new Member();
            member.term = term;
            member.log = log;
            member.disk = disk;
            member.applied = applied;
            member.gave = signing >> 8;
            member.led = signing >> 4 & 15;
            member.granted = signing >> 2 & 3;
            member.recorded = signing & 3;
            return member;
        }
    }

    final Member[] members;
    /** The wishes for which a whole signature exists. */
    int signed;
    /** Describes the promise that the last step broke; null if it broke none. */
    String broken;

    private EarlyShareState(Member[] members, int signed) {
        this.members = members;
        this.signed = signed;
    }

    static EarlyShareState initial(int size, int log) {
        Member[] members = new Member[size];
        Arrays.fill(members, Member.of(0, log, log, 0, 0));
        return new EarlyShareState(members, 0);
    }

    /** The copy shares its members with this state until {@link #edit} is called. */
    EarlyShareState copy() {
        return new EarlyShareState(members.clone(), signed);
    }

    Member edit(int m) {
        Member old = members[m];
        members[m] = Member.of(old.term, old.log, old.disk, old.applied, old.signing());
        return members[m];
    }

    void encode(Bytes to) {
        Member[] sorted = members.clone();
        Arrays.sort(sorted, ORDER);
        to.clear();
        for (Member member : sorted) {
            to.put(member.term);
            to.put(member.log);
            to.put(member.disk);
            to.put(member.applied);
            to.put(member.signing());
        }
        to.put(signed);
    }

    static EarlyShareState decode(int size, Bytes from) {
        Member[] members = new Member[size];
        for (int m = 0; m < size; m++) {
            members[m] = Member.of(from.next(), from.next(), from.next(), from.next(), from.next());
        }
        return new EarlyShareState(members, from.next());
    }
}
