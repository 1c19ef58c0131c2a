package io.raftkms.signer.daemon.admin;

import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.signing.peer.PeerService;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Brings this member's unused guesses back to the ledger, whoever leads. An open guess makes the ledger refuse every
/// other vote at its position, and a halted chain may wait for that vote.
///
/// A return promises that no signature has left from the guess and that none ever will. Only the member that made the
/// guess can know that:
///
/// Who vouches for a guess:
///
/// | guess                               | why it is never signed                                                    |
/// |-------------------------------------|---------------------------------------------------------------------------|
/// | of this run                         | `Guesses` gave it up, under the lock under which it would sign            |
/// | of an earlier run of this member    | that run is over, since this one holds the data directory. Its record,    |
/// |                                     |   which is durable before a signature leaves, names the guess as made and |
/// |                                     |   not as signed. The record of a backup says that only if the backup was  |
/// |                                     |   taken in the seconds in which this very guess was open                  |
/// | of an earlier run, if the mark is   | nobody vouches; [GuessCommands] asks the operator                         |
/// |   unconfirmed or the home is a copy |                                                                           |
/// | of another member                   | that member asks the leader, and is named by its certificate              |
///
/// The promise never expires, and a return ends only the guess that it names. So a return may be late, repeated or
/// lost; it is sent again for as long as the ledger here has the guess. If another leader has signed the guessed bytes
/// meanwhile, it has reserved them first. That ended the guess, and the return changes nothing.
public final class GuessReturns implements PeerService<Command.Return, Nothing> {
    public static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /** Neither the next attempt nor a stop waits longer for an answer. */
    private static final Duration ANSWER = Duration.ofSeconds(1);

    private final ClusterMember member;
    private final Supplier<List<Command.Return>> ofThisRun;
    private final BiPredicate<KeyId, Guess> provesUnused;
    private CompletableFuture<Void> underWay = CompletableFuture.completedFuture(null);

    /**
     * @param ofThisRun the open guesses that this run has given up
     * @param provesUnused whether the record of an earlier run vouches for a guess
     */
    public GuessReturns(
            ClusterMember member, Supplier<List<Command.Return>> ofThisRun, BiPredicate<KeyId, Guess> provesUnused) {
        this.member = member;
        this.ofThisRun = ofThisRun;
        this.provesUnused = provesUnused;
    }

    /** Must be called regularly, by one thread. Does not wait for answers. */
    public void check() {
        if (underWay.isDone()) {
            underWay = returnAll();
        }
    }

    /** Completes when the leader has answered or is late; never fails. */
    public CompletableFuture<Void> returnAll() {
        CompletableFuture<?>[] answers = Stream.concat(ofThisRun.get().stream(), ofEarlierRuns())
                .map(this::send)
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(answers)
                .orTimeout(ANSWER.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> null);
    }

    private Stream<Command.Return> ofEarlierRuns() {
        if (!member.caughtUp()) {
            return Stream.empty();
        }
        return member.ledger().keys().stream()
                .flatMap(state -> state.guesses().stream()
                        .filter(guess -> isOf(member.self(), guess) && provesUnused.test(state.key(), guess))
                        // Read last, since a home stops counting as a copy when its marks have become unconfirmed.
                        .filter(_ -> member.ledger()
                                .key(state.key())
                                .flatMap(KeyState::doubt)
                                .isEmpty())
                        .map(guess -> new Command.Return(state.key(), guess)));
    }

    private CompletableFuture<?> send(Command.Return unused) {
        Leadership leadership = member.leadership();
        if (leadership.role() == RaftRole.LEADER) {
            return member.submit(unused);
        }
        return leadership
                .leader()
                .map(leader -> PeerCalls.RETURN_GUESS.ask(member, leader, unused, ANSWER))
                .orElseGet(() -> CompletableFuture.completedFuture(Nothing.NOTHING));
    }

    @Override
    public CompletableFuture<Nothing> answer(MemberId caller, Command.Return unused) {
        return member.submit(unused).thenApply(_ -> Nothing.NOTHING);
    }

    private static boolean isOf(MemberId maker, Guess guess) {
        return guess.member().equals(maker.toString());
    }
}
