package io.raftkms.consensus.ledger;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.DoubleSignRule;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.Jump;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;

/**
 * Generates the commands of one random history, for two keys on one chain and a third key on another chain. Values are
 * chosen near the ledger's state, so that commands are often accepted and often just miss. The caller drops a command
 * that its version cannot hold, as a member does.
 *
 * <p>A new kind of command needs a case in {@link #operation} and in {@link NaiveLedger}. {@link HistoryCoverage} fails
 * until it has them. New versions and key types are picked up automatically.
 */
final class RandomCommands {
    private final Random random;
    private final EncodedAsks asks;
    private final int firstVersion;
    private final List<KeyId> keys;
    private long guesses;

    RandomCommands(Random random, EncodedAsks asks) {
        this.random = random;
        this.asks = asks;
        // The newest version gets more histories, because it has the most commands and clusters write it.
        this.firstVersion = oneIn(4) ? KnownVersions.newest() : anyVersion();
        // Other types are rare, because long keys are slow to compare and to hash.
        KeyType type = oneIn(10) ? pick(KeyType.values()) : KeyType.ED25519;
        KeyId first =
                TestKeys.withTwin("chain-a", KnownVersions.firstWith(type) <= firstVersion ? type : KeyType.ED25519);
        this.keys = List.of(
                first, TestKeys.twinOf(first).orElse(TestKeys.key("chain-a", 2)), TestKeys.withTwin("chain-b", type));
    }

    /** The first entries, which set the version and enroll a key. */
    List<Entry> start() {
        KeyId key = keys.get(0);
        List<Entry> entries = new ArrayList<>();
        if (firstVersion > 1) {
            entries.add(new Entry(1, new Command.FinalizeUpgrade(firstVersion)));
        }
        Command enrol = enrol(stateOf(LedgerState.EMPTY, key));
        boolean newChain = !oneIn(3) || enrol.firstVersion() > firstVersion;
        entries.add(new Entry(firstVersion, newChain ? new Command.Enrol(key, new Enrolment.NewChain(1)) : enrol));
        if (newChain && firstVersion >= KnownVersions.firstWithUnconfirmedMarks() && !oneIn(5)) {
            for (Ask ask : evidence(1)) {
                entries.add(new Entry(firstVersion, new Command.Reserve(key, asks.encode(key, ask), 1)));
            }
        }
        return entries;
    }

    /** What validator nodes and the leader submit: requests, guesses and confirmations. */
    List<Command> traffic(LedgerState state) {
        KeyState key = key(state);
        if ((key.jump().isPresent() && !oneIn(3)) || oneIn(key.doubt().isPresent() ? 5 : 60)) {
            return state.hasConfirmations() && oneIn(2) ? List.of(confirm(key)) : threeBlocks(state, key);
        }
        if (state.version() >= KnownVersions.firstWithGuesses() && oneIn(4)) {
            return List.of(!key.guesses().isEmpty() && oneIn(2) ? withdraw(key) : guess(key));
        }
        Ask ask = oneIn(state.hasConfirmations() ? 12 : 30) ? askAt(nearJumpLimit(key)) : askNear(key);
        return List.of(reserve(state, key, ask, random.nextInt(3)));
    }

    /** What an operator submits. Most pauses and seals end at once, so that keys spend most of a history signing. */
    List<Command> operation(LedgerState state) {
        KeyState key = key(state);
        KeyId id = key.key();
        Command resume = new Command.Resume(selection(id));
        if (key.sealed() && oneIn(2)) {
            return List.of(unseal(key));
        }
        if (key.pause().isPresent() && oneIn(2)) {
            return List.of(resume);
        }
        if (state.hasConfirmations() && oneIn(30)) {
            return takeOverAndImport(stateOf(state, keys.get(2)));
        }
        if (key.lacksStateFile() && oneIn(2)) {
            return List.of(raise(key));
        }
        return switch (random.nextInt(state.hasConfirmations() ? 18 : 13)) {
            case 0, 1 -> List.of(raise(key));
            case 2, 3 -> List.of(new Command.Pause(selection(id), new Pause(OptionalLong.empty())), lower(key), resume);
            case 4 -> oneIn(2) ? List.of(pause(key)) : List.of(pause(key), resume);
            case 5, 6 -> oneIn(6) ? List.of(new Command.Seal(id)) : List.of(new Command.Seal(id), unseal(key));
            case 7, 8 -> List.of(enrol(stateOf(state, pick(keys))));
            case 9, 10 -> List.of(new Command.FinalizeUpgrade(anyVersion()));
            case 11 -> List.of(oneIn(2) ? new Command.Noop() : resume);
            case 12 -> List.of(oneIn(2) ? lower(key) : unseal(key));
            case 13 -> List.of(new Command.Distrust(id));
            case 14 -> List.of(define(state), define(state));
            case 15 ->
                List.of(
                        new Command.Seal(id),
                        unseal(key),
                        new Command.Pause(selection(id), new Pause(OptionalLong.empty())),
                        lower(key),
                        resume);
            default -> List.of(rotate(id));
        };
    }

    /** Usually the first key that is not sealed. */
    private KeyState key(LedgerState state) {
        if (!oneIn(6)) {
            for (KeyId id : keys) {
                Optional<KeyState> key = state.key(id);
                if (key.isPresent() && !key.get().sealed()) {
                    return key.get();
                }
            }
        }
        return oneIn(3) || state.keys().isEmpty() ? stateOf(state, pick(keys)) : pick(state.keys());
    }

    private static KeyState stateOf(LedgerState state, KeyId id) {
        return state.key(id).orElseGet(() -> KeyState.enrolled(id, new Enrolment.NewChain(3)));
    }

    private static List<Ask> evidence(long height) {
        return List.of(
                Ask.precommit(height, 0, 'A'), Ask.precommit(height + 1, 0, 'A'), Ask.prevote(height + 2, 0, 'A'));
    }

    /** The requests that confirm a mark or a jump, sometimes with a flaw. */
    private List<Command> threeBlocks(LedgerState state, KeyState key) {
        List<Command> commands = new ArrayList<>();
        int connection = oneIn(10) ? 0 : 1;
        for (Ask ask : evidence(chainHeight(key) + 1)) {
            commands.add(reserve(
                    state, key, oneIn(12) ? askAt(ask.height() + random.nextInt(2)) : ask, oneIn(15) ? 2 : connection));
        }
        return commands;
    }

    private Command reserve(LedgerState state, KeyState key, Ask ask, int connection) {
        boolean withConnections = state.version() >= KnownVersions.firstWithUnconfirmedMarks();
        return new Command.Reserve(key.key(), asks.encode(key.key(), ask), withConnections ? connection : 0);
    }

    private Command confirm(KeyState key) {
        long since = key.awaitsConfirmation().orElse(0L) + pick(0, 0, 0, 0, -1, 1);
        return new Command.Confirm(key.key(), Math.max(0, since), Math.max(1, chainHeight(key) - random.nextInt(2)));
    }

    private Command guess(KeyState key) {
        Ask ask = askAt(Math.max(1, key.reached().nextHeight()) + random.nextInt(2));
        return new Command.Guess(
                key.key(),
                new Guess(ask.position(), "a", 1, guesses++),
                asks.encode(key.key(), ask).signBytes());
    }

    /** Returns an open guess, or another run's guess at the same position. */
    private Command withdraw(KeyState key) {
        Guess open = pick(key.guesses());
        return new Command.Return(key.key(), oneIn(3) ? new Guess(open.at(), open.member(), 2, open.number()) : open);
    }

    private Command enrol(KeyState key) {
        Enrolment.Floor floor = floor(key);
        return oneIn(3)
                ? new Command.Enrol(key.key(), key.enrolment(), oneIn(4))
                : new Command.Enrol(
                        key.key(), floor, oneIn(4), floor.signBytes().isEmpty() && oneIn(3));
    }

    private Command raise(KeyState key) {
        boolean lateFile = oneIn(key.lacksStateFile() ? 2 : 8);
        return new Command.Raise(key.key(), floor(key), !lateFile && oneIn(3), lateFile);
    }

    /** A takeover without a state file, and then the file of a signer that stopped exactly at the mark. */
    private List<Command> takeOverAndImport(KeyState key) {
        Reservation signed = asks.encode(key.key(), askNear(key));
        Enrolment.Floor position = new Enrolment.Floor(signed.at(), Optional.empty());
        Enrolment.Floor file =
                hasTwin(key) ? position : new Enrolment.Floor(signed.at(), Optional.of(signed.signBytes()));
        return List.of(
                new Command.Enrol(key.key(), position, false, true), new Command.Raise(key.key(), file, false, true));
    }

    private Command lower(KeyState key) {
        Ask to = oneIn(3) ? askAt(Math.max(0, key.mark().height() - random.nextInt(9))) : askNear(key);
        return new Command.Lower(key.key(), to.position(), !hasTwin(key) && oneIn(3), "a test");
    }

    private Command unseal(KeyState key) {
        Enrolment.Floor floor = floor(key);
        boolean withoutFile = floor.signBytes().isEmpty() && oneIn(4);
        return new Command.Unseal(key.key(), floor, !withoutFile && !oneIn(3), withoutFile);
    }

    private Command pause(KeyState key) {
        OptionalLong from = oneIn(3) ? OptionalLong.empty() : OptionalLong.of(chainHeight(key) + 1);
        return new Command.Pause(selection(key.key()), new Pause(from, oneIn(3)));
    }

    private Command rotate(KeyId key) {
        KeyId successor = keys.get(key.publicKey().equals(keys.get(1).publicKey()) ? 0 : 1);
        return new Command.Rotate(key, successor.publicKey(), oneIn(3));
    }

    private Command define(LedgerState state) {
        String name = pick("chain.a", "chain.a", "relay.b");
        Definition old = state.definitions().get(name);
        long replaces = old == null || oneIn(4) ? pick(0, 0, 1) : old.index();
        return new Command.Define(name, replaces, ByteString.copyFromUtf8(pick("first", "second", "third")));
    }

    private KeySelection selection(KeyId key) {
        return pick(new KeySelection.One(key), new KeySelection.Chain(key.chainId()), new KeySelection.Every());
    }

    private Enrolment.Floor floor(KeyState key) {
        if (oneIn(2)) {
            boolean atMark = key.mark().height() > 0 && oneIn(3);
            return new Enrolment.Floor(
                    atMark ? key.mark() : HeightRoundStep.endOf(key.reached().height() + 1), Optional.empty());
        }
        Reservation signed = asks.encode(key.key(), askNear(key));
        return new Enrolment.Floor(
                signed.at(), hasTwin(key) || oneIn(3) ? Optional.empty() : Optional.of(signed.signBytes()));
    }

    /**
     * Both forms of a key are judged as one validator, but each has its own reservations. An operator who imported a
     * conflicting signature into one form, or made one form forget, would cause the double signature.
     */
    private static boolean hasTwin(KeyState key) {
        return TestKeys.twinOf(key.key()).isPresent();
    }

    private long chainHeight(KeyState key) {
        return key.jump().map(Jump::height).orElse(key.mark().height()) + random.nextInt(2);
    }

    private long nearJumpLimit(KeyState key) {
        long limit = key.untouched() ? DoubleSignRule.NEW_CHAIN_JUMP_LIMIT + 1 : DoubleSignRule.JUMP_LIMIT;
        return key.mark().height() + limit + pick(0, 1, 1, 1);
    }

    /** A request near the mark, or at a position that is reserved or guessed. */
    private Ask askNear(KeyState key) {
        if (key.reservations().isEmpty() || !oneIn(3)) {
            return askAt(Math.max(1, key.mark().height() + pick(-2, -1, 0, 0, 0, 0, 1, 1, 1, 2)));
        }
        Reservation old = oneIn(2) ? key.reservations().get(key.reservations().size() - 1) : pick(key.reservations());
        return oneIn(3)
                ? asks.content(old.signBytes())
                : askAt(old.at().height(), old.at().round(), old.at().step());
    }

    private Ask askAt(long height) {
        return askAt(height, pick(0, 0, 0, 0, 1, 2), pick(Step.PROPOSAL, Step.PREVOTE, Step.PRECOMMIT));
    }

    private Ask askAt(long height, int round, Step step) {
        int polRound = step == Step.PROPOSAL && oneIn(4) ? 0 : -1;
        int second = step != Step.PROPOSAL && oneIn(12) ? Ask.UNDATED : random.nextInt(2);
        return new Ask(step, height, round, pick('A', 'A', 'B', Ask.NIL), polRound, second);
    }

    private int anyVersion() {
        return 1 + random.nextInt(KnownVersions.newest());
    }

    private boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
