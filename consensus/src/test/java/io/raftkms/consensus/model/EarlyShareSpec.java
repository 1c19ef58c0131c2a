package io.raftkms.consensus.model;

import static io.raftkms.consensus.model.ClusterState.name;

import io.raftkms.consensus.model.EarlySharePart.Option;
import io.raftkms.consensus.model.EarlyShareState.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The model of honest members that give their signature shares before the commit, for two conflicting votes at one
 * position. It promises S1 and S2 for every whole signature, and optionally that no vote is lost.
 *
 * <p>It calls the real ledger. Its Raft is coarser than {@link RaftSteps}, so that four and five members can be explored:
 * a leader has no start entry, sends its whole log in one step, and sees the disks of its followers.
 */
final class EarlyShareSpec implements Spec<EarlyShareState> {
    private static final List<Wish> WISHES = List.of(Wish.A_AT_1, Wish.B_AT_1);

    private final EarlySharePart part;
    private final Setup setup;
    private final Logs logs;
    private final int majority;
    private final boolean low;
    /** For each log, the run whose guess is open at its end; 0 if none. A leader's run is its term. */
    private final Cached guesser;

    EarlyShareSpec(EarlySharePart part, Set<Safeguard> removed) {
        this.part = part;
        this.setup = part.setup(removed);
        this.logs = setup.logs;
        this.majority = part.members() / 2 + 1;
        this.low = EarlySharePart.isLow(part.threshold(), part.members()) && !part.has(Option.UNPROVEN);
        this.guesser = new Cached(log -> setup.ledgers
                .guessAt(setup.ledgerAt(log), Wish.A_AT_1)
                .map(guess -> (int) guess.run())
                .orElse(0));
    }

    @Override
    public EarlyShareState initial() {
        return EarlyShareState.initial(part.members(), setup.firstLog);
    }

    @Override
    public void steps(EarlyShareState from, Steps<EarlyShareState> to) {
        for (int m = 0; m < part.members(); m++) {
            elect(from, m, to);
            fsyncOrCrash(from, m, to);
            for (Wish wish : WISHES) {
                complete(from, m, wish, to);
            }
            if (from.members[m].leads()) {
                lead(from, m, to);
            }
        }
    }

    private void lead(EarlyShareState from, int l, Steps<EarlyShareState> to) {
        commit(from, l, to);
        for (Wish wish : WISHES) {
            request(from, l, wish, to);
        }
        for (int f = 0; f < part.members(); f++) {
            if (f != l) {
                replicate(from, l, f, to);
                for (Wish wish : WISHES) {
                    giveEarly(from, l, f, wish, to);
                }
            }
        }
    }

    private void elect(EarlyShareState from, int c, Steps<EarlyShareState> to) {
        int highest = 0;
        int willing = 0;
        for (int v = 0; v < part.members(); v++) {
            highest = Math.max(highest, from.members[v].term);
            willing |= logs.end(from.members[v].log) <= logs.end(from.members[c].log) ? 1 << v : 0;
        }
        int term = highest + 1;
        for (int voters = willing; voters != 0 && term <= part.terms(); voters = (voters - 1) & willing) {
            if (Integer.bitCount(voters) == majority && (voters >> c & 1) != 0) {
                EarlyShareState next = from.copy();
                for (int v = 0; v < part.members(); v++) {
                    if ((voters >> v & 1) != 0) {
                        next.edit(v).term = term;
                    }
                }
                forgetSessions(next, c).led = term;
                to.take(() -> name(c) + " leads in term " + term, next);
            }
        }
    }

    /** Shares that were given to a member are useless without its nonces. */
    private static Member forgetSessions(EarlyShareState state, int m) {
        int sessions = 3 << 2 * state.members[m].led;
        for (int partner = 0; partner < state.members.length; partner++) {
            if ((state.members[partner].gave & sessions) != 0) {
                state.edit(partner).gave &= ~sessions;
            }
        }
        Member member = state.edit(m);
        member.led = 0;
        member.applied = 0;
        member.granted = 0;
        return member;
    }

    private void fsyncOrCrash(EarlyShareState from, int m, Steps<EarlyShareState> to) {
        Member member = from.members[m];
        if (member.disk != member.log) {
            EarlyShareState next = from.copy();
            next.edit(m).disk = member.log;
            to.take(() -> name(m) + " fsyncs its log", next);
        }
        boolean crashes = part.has(Option.ALL_CRASH) || (part.has(Option.LEADERS_CRASH) && member.leads());
        if (crashes && (member.disk != member.log || member.led != 0)) {
            EarlyShareState next = from.copy();
            forgetSessions(next, m).log = member.disk;
            to.take(() -> name(m) + " crashes and restarts with the entries that it has fsynced", next);
        }
    }

    private void replicate(EarlyShareState from, int l, int f, Steps<EarlyShareState> to) {
        Member leader = from.members[l];
        Member old = from.members[f];
        if (old.term <= leader.term && old.log != leader.log && logs.lastTerm(leader.log) == leader.term) {
            EarlyShareState next = from.copy();
            Member follower = next.edit(f);
            follower.term = leader.term;
            follower.log = leader.log;
            to.take(
                    () -> name(l) + (contains(leader.log, old.log) ? " extends" : " overwrites") + " the log of "
                            + name(f),
                    next);
        }
    }

    private void commit(EarlyShareState from, int l, Steps<EarlyShareState> to) {
        Member leader = from.members[l];
        int first = 0;
        for (int at = leader.disk; at != leader.applied && logs.lastTerm(at) == leader.term; at = logs.before(at)) {
            first = at;
        }
        int entry = first;
        if (entry != 0 && count(from, one -> one.term == leader.term && contains(one.disk, entry)) >= majority) {
            EarlyShareState next = from.copy();
            Member applier = next.edit(l);
            applier.applied = entry;
            if (setup.wish(logs.command(entry)) != null) {
                applier.granted |= setup.ledgers
                        .apply(setup.ledgerAt(logs.before(entry)), logs.command(entry), logs.lastIndex(entry))
                        .grants();
            }
            to.take(() -> name(l) + " commits and applies entry " + logs.lastIndex(entry), next);
        }
    }

    /** A leader reserves or guesses a vote, or deals with its open guess as {@code Guesses} does. */
    private void request(EarlyShareState from, int l, Wish wish, Steps<EarlyShareState> to) {
        Member leader = from.members[l];
        int held = setup.held(leader.log);
        // The blocks are interchangeable, so the first term begins with block A.
        boolean twin = leader.term == 1 && leader.log == setup.firstLog && wish != Wish.A_AT_1;
        if (twin || (held != 0 && held != wish.bit())) {
            return;
        }
        int guess = setup.guess(leader.term, 0, wish);
        boolean ownGuess = guesser.of(leader.log) == leader.term;
        if (!ownGuess || leader.granted != 0) {
            append(from, l, WISHES.indexOf(wish), " reserves ", wish, to);
        }
        if (part.has(Option.GUESSES)
                && leader.term <= Setup.RUNS
                && held == 0
                && logs.lastTerm(leader.log) != leader.term) {
            append(from, l, guess, " guesses ", wish, to);
        }
        if (ownGuess && (leader.granted == 0 || !setup.has(Safeguard.SIGNED_GUESS_NOT_RETURNED))) {
            append(from, l, guess + 1, " returns its guess of ", wish, to);
        }
        if (ownGuess && leader.applied == leader.log) {
            EarlyShareState next = from.copy();
            next.edit(l).granted |= wish.bit();
            to.take(() -> "A node asks " + name(l) + " for what it has guessed", next);
        }
    }

    private void append(EarlyShareState from, int l, int command, String verb, Wish wish, Steps<EarlyShareState> to) {
        Member leader = from.members[l];
        if (logs.lastIndex(leader.log) < part.entries() && !logs.has(leader.log, leader.term, command)) {
            EarlyShareState next = from.copy();
            next.edit(l).log = logs.append(leader.log, leader.term, command);
            to.take(() -> name(l) + verb + wish, next);
        }
    }

    /** The partner's side of the call that goes out with the append. The entry need not be on its disk. */
    private void giveEarly(EarlyShareState from, int l, int p, Wish wish, Steps<EarlyShareState> to) {
        Member leader = from.members[l];
        Member partner = from.members[p];

        if (partner.term != leader.term
                || setup.held(partner.log) != wish.bit()
                || !hasCalled(leader, wish)
                || !allows(partner, wish)
                || hasEarlyShares(from, leader, wish)
                || (!low && setup.has(Safeguard.NO_EARLY_SHARE_IF_HIGH))) {
            return;
        }
        EarlyShareState next = from.copy();
        Member giver = next.edit(p);
        giver.gave |= session(leader, wish);
        if (!low || !setup.has(Safeguard.NOT_RECORDED_IF_LOW)) {
            giver.recorded = wish.bit();
        }
        to.take(() -> name(p) + " gives " + name(l) + " an early share of " + wish, next);
    }

    private boolean hasCalled(Member leader, Wish wish) {
        return logs.has(leader.log, leader.term, WISHES.indexOf(wish))
                || (leader.term <= Setup.RUNS && logs.has(leader.log, leader.term, setup.guess(leader.term, 0, wish)));
    }

    /** A leader or former leader adds its own share, to the early shares or to those of a second try. */
    private void complete(EarlyShareState from, int l, Wish wish, Steps<EarlyShareState> to) {
        Member leader = from.members[l];
        boolean applied = leader.applied != 0 && setup.held(leader.applied) == wish.bit();
        boolean reserved = applied && guesser.of(leader.applied) == 0;
        boolean decided = (leader.granted & wish.bit()) != 0
                || !setup.has(applied ? Safeguard.OWN_SHARE_AFTER_REQUEST : Safeguard.OWN_SHARE_AFTER_COMMIT);
        if (!decided || !allows(leader, wish)) {
            return;
        }
        if (hasEarlyShares(from, leader, wish)
                || (reserved
                        && count(from, one -> contains(one.log, leader.applied) && allows(one, wish))
                                >= part.threshold())) {
            EarlyShareState next = from.copy();
            next.signed |= wish.bit();
            int disks = count(from, one -> applied && contains(one.disk, leader.applied));
            if (disks < majority) {
                next.broken = "S2: " + wish + " is signed before its reservation is applied and on a majority of disks";
            }
            to.take(() -> name(l) + " adds its own share, which signs " + wish, next);
        }
    }

    @Override
    public Optional<String> broken(EarlyShareState state) {
        if (Integer.bitCount(state.signed) > 1) {
            return Optional.of("S1: signed twice");
        }
        int down = part.has(Option.NO_VOTE_LOST_WITH_ONE_DOWN) ? 1 : 0;
        if (state.broken != null || (down == 0 && !part.has(Option.NO_VOTE_LOST))) {
            return Optional.ofNullable(state.broken);
        }
        for (Member leader : state.members) {
            for (Wish wish : WISHES) {
                if (leader.granted == wish.bit()
                        && (!allows(leader, wish)
                                || count(state, one -> allows(one, wish)) < part.threshold() + down)) {
                    return Optional.of("A vote is lost: the leader or too many partners refuse " + wish);
                }
            }
        }
        return Optional.empty();
    }

    private boolean hasEarlyShares(EarlyShareState state, Member leader, Wish wish) {
        return count(state, one -> (one.gave & session(leader, wish)) != 0) >= part.threshold() - 1;
    }

    private static int session(Member leader, Wish wish) {
        return wish.bit() << 2 * leader.led;
    }

    private static boolean allows(Member member, Wish wish) {
        return member.recorded == 0 || member.recorded == wish.bit();
    }

    private boolean contains(int log, int prefix) {
        return logs.upTo(log, logs.lastIndex(prefix)) == prefix;
    }

    private static int count(EarlyShareState state, Predicate<Member> counted) {
        int count = 0;
        for (Member member : state.members) {
            count += counted.test(member) ? 1 : 0;
        }
        return count;
    }

    @Override
    public void encode(EarlyShareState state, Bytes to) {
        state.encode(to);
    }

    @Override
    public EarlyShareState decode(byte[] encoded) {
        return EarlyShareState.decode(part.members(), new Bytes(encoded));
    }
}
