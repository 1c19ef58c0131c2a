package io.raftkms.consensus.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.rule.Asks;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/**
 * Long histories of {@link RandomCommands} on one ledger, compared with the naive model. Each event has its own seed,
 * so that jqwik can shorten a failing history by leaving events out.
 */
class LedgerPropertyTest {
    private final EncodedAsks asks = new EncodedAsks();

    @Property(tries = 1000)
    void neverReleasesTwoMessagesForOnePosition(@ForAll("seeds") long start, @ForAll("events") List<Long> events) {
        CheckedLog log = history(start, events);

        ReleaseJudge judge = new ReleaseJudge();
        try {
            for (int index = 1; index <= log.size(); index++) {
                judge.applied(log.entry(index).command(), log.transition(index).answer(), index);
                if (log.entry(index).command() instanceof Command.Reserve reserve) {
                    release(log, index, reserve, judge);
                }
            }
        } catch (AssertionError e) {
            throw new AssertionError(e + "\n" + log, e);
        }
    }

    @Property(tries = 150)
    void givesEqualHashesForOneLog(@ForAll("seeds") long start, @ForAll("events") List<Long> events) throws Exception {
        CheckedLog log = history(start, events);

        LedgerState restarting = LedgerState.EMPTY;
        LedgerState everAnew = LedgerState.EMPTY;
        for (int index = 1; index <= log.size(); index++) {
            Transition transition = restarting.apply(log.entry(index), index);
            assertThat(transition).as("entry %d of%n%s", index, log).isEqualTo(log.transition(index));
            restarting = index % 7 == 1 ? throughSnapshot(transition.next(), index) : transition.next();
            everAnew = throughSnapshot(everAnew.apply(log.entry(index), index).next(), index);
        }

        assertThat(restarting.hash()).isEqualTo(log.state().hash());
        assertThat(everAnew.hash()).isEqualTo(log.state().hash());
        assertThat(List.of(restarting, everAnew)).containsOnly(log.state());
    }

    @Provide
    Arbitrary<Long> seeds() {
        return Arbitraries.randomValue(Random::nextLong);
    }

    @Provide
    Arbitrary<List<Long>> events() {
        return seeds().list().ofMaxSize(150);
    }

    private CheckedLog history(long start, List<Long> events) {
        Random random = new Random(start);
        RandomCommands commands = new RandomCommands(random, asks);
        CheckedLog log = new CheckedLog(asks);
        // The list of reservations fills up only if operators are rare.
        int eventsPerOperation = random.nextBoolean() ? 3 : 15;
        try {
            commands.start().forEach(log::append);
            for (long event : events) {
                random.setSeed(event);
                LedgerState state = log.state();
                boolean operator = random.nextInt(eventsPerOperation) == 0;
                for (Command command : operator ? commands.operation(state) : commands.traffic(state)) {
                    if (command.firstVersion() <= state.version()) {
                        log.append(new Entry(state.version(), command));
                    }
                }
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(e + "\n" + log, e);
        }
        return log;
    }

    /** Signs what the entry allows. An answer without a log entry must have been the same, and must reserve nothing. */
    private static void release(CheckedLog log, int index, Command.Reserve reserve, ReleaseJudge judge) {
        Decision decision = ((Answer.Decided) log.transition(index).answer()).decision();
        LedgerState before = log.stateAfter(index - 1);
        before.preview(reserve.key(), reserve.reservation()).ifPresent(early -> {
            KeyState key = before.key(reserve.key()).orElseThrow();
            // If a refused request would have confirmed the mark, the entry's refusal names the mark that the
            // confirmation would have set, although the ledger does not store that mark.
            Decision ifConfirmed = early instanceof Decision.Refuse refuse
                    ? new Decision.Refuse(
                            refuse.reason(),
                            key.heard(reserve.reservation(), reserve.connection())
                                    .mark())
                    : early;
            assertThat(decision).isIn(early, ifConfirmed).isNotInstanceOf(Decision.Reserve.class);
        });
        Asks.released(decision)
                .ifPresent(bytes -> judge.released(
                        reserve.key(), new Reservation(reserve.reservation().at(), bytes), index));
    }

    private static LedgerState throughSnapshot(LedgerState state, long index) throws SnapshotFormatException {
        Snapshot read = SnapshotCodec.decode(SnapshotCodec.encode(state, 3, index));
        assertThat(read).isEqualTo(new Snapshot(state, 3, index));
        return read.state();
    }
}
