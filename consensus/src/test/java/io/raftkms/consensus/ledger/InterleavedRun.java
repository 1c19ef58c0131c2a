package io.raftkms.consensus.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.Asks;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;

/**
 * One history of {@link RandomCommands} on three members. Raft is modelled by its guarantees: there is one log, and
 * each member applies a prefix of it at its own pace. A command may be committed although its submitter has stopped, or
 * has not seen an upgrade yet. Members restart from their snapshot or install one of another member, and a decision or
 * a guess may be signed long after all of that.
 */
final class InterleavedRun {
    private static final int MEMBERS = 3;
    private static final byte[] EMPTY_SNAPSHOT = SnapshotCodec.encode(LedgerState.EMPTY, 1, 0);

    /** A signature that is allowed but not made yet. It stays valid whatever happens to the member. */
    private record Waiting(KeyId key, Reservation signed, int committedAt, boolean guessed) {}

    private static final class Member {
        private LedgerState state = LedgerState.EMPTY;
        private int applied;
        private byte[] snapshot = EMPTY_SNAPSHOT;
    }

    private final Random random;
    private final RandomCommands commands;
    private final boolean telling;
    private final CheckedLog log;
    private final List<Member> members = List.of(new Member(), new Member(), new Member());
    private final List<Waiting> waiting = new ArrayList<>();
    private final ReleaseJudge judge = new ReleaseJudge();
    private final StringBuilder story = new StringBuilder();
    private final Set<Guess> signedGuesses = new HashSet<>();
    private final Set<Guess> returnedGuesses = new HashSet<>();

    /** @param telling whether to record every step as text */
    InterleavedRun(Random random, EncodedAsks asks, boolean telling) {
        this.random = random;
        this.commands = new RandomCommands(random, asks);
        this.log = new CheckedLog(asks);
        this.telling = telling;
    }

    void start() {
        commands.start().forEach(this::append);
        for (Member member : members) {
            member.state = log.state();
            member.applied = log.size();
        }
    }

    void steps(int count) {
        for (int i = 0; i < count; i++) {
            step(random.nextInt(100));
        }
    }

    /**
     * Finishes the run: a random member applies the whole log and must reach the newest known state. Then all pending
     * signatures are made.
     */
    void settle() {
        Member member = members.get(random.nextInt(MEMBERS));
        applyUpTo(member, log.size());
        if (member.state != log.state()) {
            assertThat(member.state.hash()).isEqualTo(log.state().hash());
        }
        while (!waiting.isEmpty()) {
            release();
        }
    }

    int releases() {
        return judge.releases();
    }

    CheckedLog log() {
        return log;
    }

    String story() {
        return CheckedLog.withoutBytes(story.toString()) + log;
    }

    private void step(int dice) {
        Member member = members.get(random.nextInt(MEMBERS));
        if (dice < 42) {
            submit(member, commands::traffic);
        } else if (dice < 57) {
            applyUpTo(member, member.applied + 1 + random.nextInt(6));
        } else if (dice < 71) {
            release();
        } else if (dice < 75) {
            member.snapshot = SnapshotCodec.encode(member.state, 1, member.applied);
        } else if (dice < 79) {
            restart(member, member.snapshot);
        } else if (dice < 82) {
            install(member, members.get(random.nextInt(MEMBERS)));
        } else if (dice < 90) {
            signGuesses(member);
        } else {
            submit(member, commands::operation);
        }
    }

    /** Submits commands that were chosen from the newest state or, sometimes, from the member's outdated state. */
    private void submit(Member member, Function<LedgerState, List<Command>> source) {
        LedgerState seen = random.nextInt(4) == 0 ? member.state : log.state();
        for (Command command : source.apply(seen)) {
            if (command.firstVersion() > seen.version()) {
                continue;
            }
            if (command instanceof Command.Reserve reserve) {
                ask(member, reserve, seen.version());
            } else if (command instanceof Command.Return returned) {
                withdraw(returned, seen.version());
            } else {
                append(new Entry(seen.version(), command));
            }
        }
    }

    /** A validator node asks a member, which answers from its applied state or appends the request to the log. */
    private void ask(Member member, Command.Reserve request, int version) {
        Optional<Decision> early = member.state.preview(request.key(), request.reservation());
        if (early.isPresent()) {
            note("answered without an entry: ", request);
            decided(request, early.get(), member.applied);
        } else {
            append(new Entry(version, request));
        }
    }

    /** The owner of a guess either signs it or returns it, but never both. */
    private void withdraw(Command.Return command, int version) {
        if (!signedGuesses.contains(command.guess())) {
            returnedGuesses.add(command.guess());
            append(new Entry(version, command));
        }
    }

    /** The member acts as the owner of the guesses that it sees open, although the log may have moved on. */
    private void signGuesses(Member member) {
        for (KeyState key : member.state.keys()) {
            for (Guess guess : key.guesses()) {
                if (!returnedGuesses.contains(guess) && signedGuesses.add(guess)) {
                    waiting.add(
                            new Waiting(key.key(), key.recent().at(guess.at()).orElseThrow(), member.applied, true));
                }
            }
        }
    }

    private void decided(Command.Reserve request, Decision decision, int index) {
        Asks.released(decision)
                .map(bytes -> new Reservation(request.reservation().at(), bytes))
                .ifPresent(signed -> waiting.add(new Waiting(request.key(), signed, index, false)));
    }

    /** Appends a committed entry. Its submitter may have stopped by the time it is applied. */
    private void append(Entry entry) {
        Answer answer = log.append(entry).answer();
        note("committed entry ", log.size());
        judge.applied(entry.command(), answer, log.size());
    }

    private void applyUpTo(Member member, int index) {
        while (member.applied < Math.min(index, log.size())) {
            applyNext(member);
        }
    }

    private void applyNext(Member member) {
        int index = ++member.applied;
        // The log has already applied the entry to this very state, unless the member has loaded a snapshot since.
        Transition transition = member.state == log.stateAfter(index - 1)
                ? log.transition(index)
                : member.state.apply(log.entry(index), index);
        member.state = transition.next();
        if (transition != log.transition(index) && !transition.equals(log.transition(index))) {
            throw new AssertionError("members differ after " + index);
        }
        if (log.entry(index).command() instanceof Command.Reserve request && random.nextInt(4) > 0) {
            decided(request, ((Answer.Decided) transition.answer()).decision(), index);
        }
    }

    /** Makes a random pending signature. The state in which it was decided must cover it. */
    private void release() {
        if (waiting.isEmpty()) {
            return;
        }
        Waiting next = waiting.remove(random.nextInt(waiting.size()));
        if (random.nextInt(10) == 0) {
            return;
        }
        note("released ", next);
        judge.released(next.key(), next.signed(), next.committedAt());
        assertCovered(next);
    }

    /** S2: the committed state in which it was decided must cover the position. */
    private void assertCovered(Waiting signature) {
        KeyState key =
                log.stateAfter(signature.committedAt()).key(signature.key()).orElseThrow();
        HeightRoundStep at = signature.signed().at();
        boolean known = key.recent().at(at).equals(Optional.of(signature.signed()));
        boolean covered = key.guessAt(at).isPresent()
                ? signature.guessed()
                : key.mark().compareTo(at) >= 0 || key.lowering().isPresent();
        if (!known || !covered) {
            throw new AssertionError("S2: " + key + " does not cover " + at);
        }
    }

    /** Kills and starts a member, which loads the snapshot and then applies entries after it. */
    private void restart(Member member, byte[] snapshot) {
        int before = member.applied;
        load(member, snapshot);
        note("restart at ", member.applied);
        applyUpTo(member, before);
    }

    /** Installs the snapshot of a member that is ahead, as Raft does. */
    private void install(Member member, Member from) {
        if (from.applied >= member.applied) {
            load(member, SnapshotCodec.encode(from.state, 1, from.applied));
            note("snapshot installed at ", member.applied);
        }
    }

    private static void load(Member member, byte[] bytes) {
        try {
            Snapshot snapshot = SnapshotCodec.decode(bytes);
            member.state = snapshot.state();
            member.applied = (int) snapshot.index();
            member.snapshot = bytes;
        } catch (SnapshotFormatException e) {
            throw new AssertionError(e);
        }
    }

    private void note(String event, Object which) {
        if (telling) {
            story.append(event).append(which).append('\n');
        }
    }
}
