package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.HorcruxCosigners;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.origin.HomeOrigin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * One row of {@code gate-cases.txt}. The outcome is the first plan: the finding that decides it, or the new mark and its
 * trust. A word can have a height, as in {@code sealed=90}.
 */
@NullMarked
record GateCase(String row) {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final Optional<Failure> OBSTACLE = Optional.of(Failure.of(MessageCode.TAKE_OVER_REFUSED, "absent"));

    private record Word(String name, long number) {
        static Word of(String text) {
            String[] parts = text.split("=", 2);
            return new Word(parts[0], parts.length == 2 ? Long.parseLong(parts[1]) : 1);
        }

        IllegalArgumentException unknown() {
            return new IllegalArgumentException("unknown word " + name);
        }
    }

    String expected() {
        return column(4);
    }

    Optional<String> finding() {
        return Optional.of(expected())
                .filter(outcome -> Character.isLetter(outcome.charAt(0)))
                .map(outcome -> outcome.substring(outcome.indexOf(' ') + 1));
    }

    boolean isCleared(Set<Check> checks, Path home) throws IOException {
        return plan(checks, home).plan() instanceof Gate.Cleared;
    }

    String outcome(Set<Check> checks, Path home) throws IOException {
        Planned planned = plan(checks, home);
        String finding = planned.open()
                .map(open -> open.finding().getClass().getSimpleName())
                .orElse("bad input");
        return switch (planned.plan()) {
            case Plan.Ask _ -> "ask " + finding;
            case Plan.Wait _ -> "wait " + finding;
            case Plan.Refuse _ -> "refuse " + finding;
            case Plan.Done _ -> "done";
            case Gate.Cleared cleared -> {
                KeyState key = cleared.steps().getLast().next().key(KEY).orElseThrow();
                boolean wholeHeight = key.mark().endsHeight() || key.mark().height() == 0;
                yield (wholeHeight ? key.mark().height() : key.mark()) + " "
                        + key.doubt().orElseThrow().trust();
            }
        };
    }

    private Planned plan(Set<Check> checks, Path home) throws IOException {
        ScriptedChain chain =
                new ScriptedChain(ConsensusAddress.of(KEY.publicKey()).hex());
        chain.votesUpTo = 100;
        words(1).forEach(word -> arrange(word, chain));
        List<Long> refused = find(1, "refused").stream().toList();
        Holders holders = new Holders(
                find(1, "key-unusable").flatMap(any -> OBSTACLE),
                find(1, "no-link").flatMap(any -> OBSTACLE),
                List.of(),
                refused,
                refused);
        LedgerState ledger = LedgerState.EMPTY;
        for (Command command : Stream.concat(
                        Stream.of(new Command.FinalizeUpgrade(KnownVersions.newest())),
                        words(0).flatMap(word -> history(word).stream()))
                .toList()) {
            ledger = Rehearsal.of(ledger, command).next();
        }
        FirstMarks firstMarks = find(0, "recovered").isPresent() ? recovered(home) : FirstMarks.ANY;
        Facts facts = new Facts(
                ledger,
                () -> firstMarks,
                () -> holders,
                () -> chain.linked,
                chain,
                find(0, "follower").map(any -> "b"),
                Instant.EPOCH,
                find(0, "shown").map(height -> ShownPosition.of(precommit(height), "state.json")),
                find(0, "horcrux")
                        .map(left -> new HorcruxCosigners(List.of("a", "b").subList(0, left.intValue()), 2)),
                Optional.empty());
        Set<Statement> stated =
                words(3).flatMap(word -> statements(word).stream()).collect(Collectors.toSet());
        Stage stage = find(3, "dry-run").isPresent() ? Stage.DRY_RUN : Stage.PREPARATION;
        return Gate.plan(
                new Intent(KEY, claim(), find(2, "take-over").isPresent(), stage, stated, Map.of()), facts, checks);
    }

    private static List<Command> history(Word word) {
        Enrolment.Floor floor = floor(Math.max(1, word.number()));
        Command enrol = new Command.Enrol(KEY, word.number() == 0 ? new Enrolment.NewChain(1) : floor);
        Command seal = new Command.Seal(KEY);
        return switch (word.name()) {
            case "new", "recovered", "follower", "shown", "horcrux" -> List.of();
            case "signing" -> List.of(enrol, new Command.Confirm(KEY, 1, word.number()));
            case "paused" -> List.of(new Command.Enrol(KEY, floor, true));
            case "without-file" -> List.of(Command.Enrol.withoutFile(KEY, floor));
            case "recovering" -> List.of(new Command.Enrol(KEY, floor, true, true));
            case "sealed" -> List.of(enrol, seal);
            case "sealed-at-vote" -> List.of(new Command.Enrol(KEY, Claims.floor(precommit(100))), seal);
            case "lowered-then-sealed" ->
                List.of(
                        new Command.Enrol(KEY, floor(26_000), true),
                        new Command.Lower(KEY, HeightRoundStep.endOf(8), true, "mistyped"),
                        new Command.Resume(new KeySelection.One(KEY)),
                        seal,
                        Command.Unseal.withoutFile(KEY, floor(100)));
            default -> throw word.unknown();
        };
    }

    private static void arrange(Word word, ScriptedChain chain) {
        switch (word.name()) {
            case "no-rpc" -> {
                chain.hasRpc = false;
                chain.unreadable = true;
            }
            case "other-chain" -> {
                chain.otherChain = true;
                chain.unreadable = true;
            }
            case "unreadable" -> chain.unreadable = true;
            case "found-rpc" -> chain.onlyFound = true;
            case "relay" -> chain.usesRelays = true;
            case "given-node" -> chain.hasGivenNodes = true;
            case "halted" -> chain.halted = true;
            case "needs-key" -> chain.needsKey = "it has half of the power";
            case "inactive" -> chain.powers = Map.of(ScriptedChain.OTHER, 9L);
            case "no-peers" -> chain.heard = List.of();
            case "voted" -> chain.votesUpTo = word.number();
            case "vote" -> chain.vote = precommit(word.number());
            case "stood-still" -> chain.pause = Duration.ofMinutes(5);
            case "upgraded" -> chain.earlierPause = Duration.ofHours(1);
            case "fast" -> chain.interval = Duration.ofMillis(400);
            case "refused", "key-unusable", "no-link" -> {}
            default -> throw word.unknown();
        }
    }

    private static Set<Statement> statements(Word word) {
        return switch (word.name()) {
            case "stopped" -> Set.of(Statement.OLD_SIGNER_STOPPED);
            case "yes" -> Set.of(Statement.CHAIN_HEIGHT, Statement.HALTED_HEIGHT);
            case "waits" -> Set.of(Statement.CHAIN_WAITS);
            case "watch" -> Set.of(Statement.WATCH_FIRST);
            case "dry-run" -> Set.of();
            default ->
                Set.of(Statement.valueOf(word.name().toUpperCase(Locale.ROOT).replace('-', '_')));
        };
    }

    private Claim claim() {
        Optional<Long> height = words(2).map(Word::name)
                .filter(name -> name.matches("[0-9]+"))
                .map(Long::valueOf)
                .findFirst();
        Optional<Claim> byWord = find(2, "file")
                .<Claim>map(at -> new Claim.FromFiles(
                        List.of(new SignerFile(
                                "state.json",
                                ("{\"height\":\"" + at + "\",\"round\":0,\"step\":3}")
                                        .getBytes(StandardCharsets.UTF_8))),
                        true))
                .or(() -> find(2, "new-chain").map(first -> new Claim.FirstMark(new Enrolment.NewChain(first))));
        Word command = words(2).findFirst().orElseThrow();
        return byWord.orElseGet(() -> switch (command.name()) {
            case "take-over" -> new Claim.ChainHeight(height);
            case "init" -> new Claim.FirstMark(floor(height.orElseThrow()));
            case "raise" -> new Claim.HigherMark(height.map(HeightRoundStep::endOf));
            case "resume" -> new Claim.Resumption();
            default -> throw command.unknown();
        });
    }

    private static FirstMarks recovered(Path home) throws IOException {
        List<ChainKey> keys =
                List.of(new ChainKey(KEY.chainId(), KEY.publicKey().hex()));
        Files.writeString(
                home.resolve(HomeOrigin.FILE),
                HomeOrigin.of(HomeOrigin.RECOVER, "lost", keys).text());
        return FirstMarks.of(home);
    }

    private Optional<Long> find(int column, String name) {
        return words(column)
                .filter(word -> word.name().equals(name))
                .map(Word::number)
                .findFirst();
    }

    private Stream<Word> words(int column) {
        return Stream.of(column(column).split(" +", -1))
                .filter(text -> !text.isEmpty())
                .map(Word::of);
    }

    private String column(int index) {
        return row.split("\\|", -1)[index].strip();
    }

    private static Enrolment.Floor floor(long height) {
        return Claims.floor(HeightRoundStep.endOf(height));
    }

    private static HeightRoundStep precommit(long height) {
        return new HeightRoundStep(height, 0, Step.PRECOMMIT);
    }

    @Override
    public String toString() {
        return row.replaceAll(" +", " ");
    }
}
