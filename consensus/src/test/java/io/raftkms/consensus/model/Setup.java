package io.raftkms.consensus.model;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The data that all steps of a model share: bounds, safeguards in force, and the tables. */
final class Setup {
    static final KeyId KEY = new KeyId(
            Wish.CHAIN,
            new ConsensusPublicKey(KeyType.ED25519, ByteString.copyFrom(new byte[KeyType.ED25519.publicKeyBytes()])));

    /** The most runs that make guesses, and the most guesses of a run. */
    static final int RUNS = 2;

    static final int GUESSES = 2;
    /** Guesses name it only for people. */
    static final String MEMBER = "any";

    final Bounds bounds;
    final LedgerTable ledgers;
    final Logs logs = new Logs();
    /** The log at the formation. */
    final int firstLog;

    private final Set<Safeguard> removed;
    private final Set<Integer> promises;
    private final List<Wish> wishes;
    /** Of two equivalent requests, the one that must not come first; null if there are no two. */
    private final Wish twin;

    private final Cached covered;
    private final Cached held;

    /**
     * @param promises the numbers of the promises to check; S1 is always checked
     */
    Setup(Bounds bounds, Set<Safeguard> removed, Set<Integer> promises) {
        this.promises = Set.copyOf(promises);
        this.wishes = List.copyOf(bounds.wishes());
        this.bounds = bounds;
        this.twin = bounds.history().isEmpty() ? twin(bounds.wishes()) : null;
        this.removed = removed.isEmpty() ? EnumSet.noneOf(Safeguard.class) : EnumSet.copyOf(removed);
        List<Command> commands = new ArrayList<>();
        wishes.forEach(wish -> commands.add(new Command.Reserve(KEY, wish.reservation())));
        commands.addAll(bounds.admin());
        if (bounds.has(Bounds.Option.GUESSES)) {
            for (int run = 1; run <= RUNS; run++) {
                for (int number = 0; number < GUESSES; number++) {
                    for (Wish wish : wishes) {
                        Guess guess = new Guess(wish.at(), MEMBER, run, number);
                        commands.add(
                                new Command.Guess(KEY, guess, wish.reservation().signBytes()));
                        commands.add(new Command.Return(KEY, guess));
                    }
                }
            }
        }
        List<Command> first = new ArrayList<>();
        first.add(new Command.Enrol(KEY, new Enrolment.NewChain(1)));
        first.addAll(bounds.history());
        this.ledgers = new LedgerTable(KEY, first, commands);
        this.firstLog = logs.snapshot(0, 0, 0);
        this.covered = new Cached(log -> ledgers.covered(ledgerAt(log)));
        this.held = new Cached(log -> ledgers.held(ledgerAt(log)));
    }

    private static Wish twin(Set<Wish> wishes) {
        boolean block = wishes.contains(Wish.B_AT_1);
        boolean timestamp = wishes.contains(Wish.A_LATER_AT_1);
        return !wishes.contains(Wish.A_AT_1) || block == timestamp ? null : block ? Wish.B_AT_1 : Wish.A_LATER_AT_1;
    }

    /** The wish that a command reserves; null for an operator's command. */
    Wish wish(int command) {
        return command < wishes.size() ? wishes.get(command) : null;
    }

    /** The number of the command that makes a guess; the next one returns a guess at that position. */
    int guess(int run, int number, Wish guessed) {
        int before = wishes.size() + bounds.admin().size() + 2 * wishes.size() * ((run - 1) * GUESSES + number);
        return before + 2 * wishes.indexOf(guessed);
    }

    /** True if the promise with this number is checked. */
    boolean promises(int number) {
        return promises.contains(number);
    }

    /** Bits of the wishes that are covered after a whole log is applied. The result depends only on the log. */
    int covered(int log) {
        return covered.of(log);
    }

    /** Bits of the wishes whose exact bytes are reserved after a whole log is applied. */
    int held(int log) {
        return held.of(log);
    }

    /** The number of the ledger state after a whole log is applied. */
    int ledgerAt(int log) {
        if (logs.isSnapshot(log)) {
            return logs.command(log);
        }
        int earlier = ledgerAt(logs.before(log));
        int entry = logs.command(log);
        return entry == Logs.START
                ? earlier
                : ledgers.apply(earlier, entry & (Applying.GRANTED - 1), logs.lastIndex(log))
                        .next();
    }

    boolean has(Safeguard safeguard) {
        return !removed.contains(safeguard);
    }

    /**
     * True if this request can be skipped because an equivalent one is tried. Two requests are equivalent as long as
     * neither is in any log, because the rule only compares blocks and timestamps and does not interpret them.
     */
    boolean isTwin(Wish wish, ClusterState state) {
        return wish == twin && untouched(state);
    }

    private boolean untouched(ClusterState state) {
        int both = Wish.A_AT_1.bit() | twin.bit();
        if (Integer.bitCount(state.askedInTime & both) == 1 || (state.released & both) != 0) {
            return false;
        }
        for (MemberState member : state.members) {
            boolean blank = logs.asksNothing(member.log)
                    && logs.asksNothing(member.disk)
                    && logs.asksNothing(member.found)
                    && logs.asksNothing(member.sentLog);
            if (!blank || member.ledger != 0 || member.owed != 0) {
                return false;
            }
        }
        return true;
    }

    /** The last index that a member believes to be durable. */
    int forcedIndex(MemberState member) {
        int onDisk = logs.common(member.disk, member.log);
        return member.found == 0 ? onDisk : Math.max(onDisk, logs.common(member.found, member.log));
    }
}
