package io.raftkms.chaos.simulation;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.RemedyAction;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.marks.plan.Claims;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.operator.chain.TakeOverOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/**
 * Tests advice by following it. From a state that does not sign, an operator runs exactly what the program's own status
 * and plans print, and answers truthfully. The key must then sign after at most {@value #MOST_STEPS} steps.
 *
 * <p>A <em>step</em> is one piece of advice that the operator carries out: the "to do" of the status, or the advice at the
 * end of a command. It includes the command's questions, and stopping the old signer or restarting the node if the same
 * text asks for that. A step counts even if its command is refused. Waiting is no step.
 *
 * <p>No step may repeat, and nothing may be signed twice. A printed command may be refused only for a reason that its
 * printer could not know: see {@link #isNews}. {@link Outcome} lists the only states that need not reach signing.
 *
 * <p>Three detours do not count, because the advice cannot foresee them. If the operator offers a state file that was reset, the
 * count begins again at its refusal. If the file is lost and a command finds a later vote of the key, the operator needs
 * one more step to vouch for that vote. Without a terminal and without RPC, a chain that has no block costs one more step,
 * because the printed {@code --height} cannot be 0. The retirement of a wrong key does not count either, nor does
 * the refusal that offers a script the override.
 *
 * <p>The operator thinks about the key's last signatures only if a question or an advice asks for them. The exception is a
 * signature that RPC cannot show, which the security model lists as a risk.
 *
 * <p>The dialog of {@code chain take-over} needs a member's socket and a terminal. So {@link #takeOver} repeats the order
 * in which that dialog runs the plans. Without a terminal, the operator gets the dialog's own advice.
 */
@NullMarked
final class AdviceTrial {
    private static final int MOST_STEPS = 3;
    /** Longer than a node must be silent before the status suspects a halt. */
    private static final int SECONDS_BETWEEN_LOOKS = 12;
    /** Enough for RPC to prove a halt. */
    private static final int LOOKS = 5;

    private static final Set<Statement> SUSPECTED_HALT =
            Set.of(Statement.OLD_SIGNER_STOPPED, Statement.CHAIN_WAITS, Statement.SUSPECTED_HALT);

    /** Where a single member finds the state file of tmkms. */
    private static final Path FOUND_FILE = Path.of("found.json");

    enum StateFileIs {
        RIGHT,
        RESET,
        MISSING,
        /** The file is lost, and a backup lies in its place. The operator declines it when it is shown. */
        OUTDATED,
        /** The same, but the operator takes the backup for the newest file. */
        OUTDATED_UNNOTICED
    }

    /** What has happened before the operator first reads the status. */
    enum Start {
        OLD_SIGNER_RUNS,
        /** The node was switched to the cluster first, as the guides for tmkms have it. */
        NODE_SWITCHED,
        /** The same, and then {@code state import}, or {@code state init --height} without a usable file. */
        ENROLLED_BY_HAND,
        /** The takeover was interrupted after the enrollment. */
        TAKE_OVER_INTERRUPTED,
        /** The takeover had {@code --new-chain} without {@code --initial-height}, before the chain's first block. */
        NEW_CHAIN,
        /** A single member has taken over with another node's key. The operator has now installed the right key. */
        WRONG_KEY,
        /** The same, and the operator has just run the takeover again. */
        WRONG_KEY_REPEATED,
        /** The key went back to the old signer, and the operator has just run the takeover again. */
        RETURNED,
        PAUSED,
        RECOVERED
    }

    enum Outcome {
        SIGNS,
        /** The key signs after an override whose condition the operator was asked for, and which was true. */
        SIGNS_BY_OVERRIDE,
        /**
         * The key has signed at the height where the chain waits, and neither a state file nor RPC shows that signature.
         * The advice must name the condition that the operator cannot confirm.
         */
        UNKNOWN_LAST_VOTE,
        /**
         * The same for a proposal, which RPC never shows. The operator declines, because going on would sign a second
         * proposal. The security model accepts that risk.
         */
        UNKNOWN_LAST_PROPOSAL
    }

    /**
     * @param members a single member has the chain in its file, and finds the state file of tmkms by itself
     * @param power of the validator, in percent
     * @param hasBlocks false if the chain still waits for its first block
     * @param othersAway whether the chain lacks other validators too, until the operator has nothing left to do
     * @param seed decides after which request the last signer stops
     */
    record Setup(
            int members,
            boolean relay,
            boolean rpc,
            StateFileIs file,
            int power,
            long initialHeight,
            boolean hasBlocks,
            boolean othersAway,
            Start start,
            long seed) {
        static Setup of(long seed) {
            SplittableRandom random = new SplittableRandom(seed);
            int power = List.of(10, 50, 100).get(random.nextInt(3));
            Start start = Start.values()[random.nextInt(Start.values().length)];
            // A sealed key cannot return to a chain that needs it without the other signer's file.
            StateFileIs file = start == Start.RETURNED
                    ? StateFileIs.RIGHT
                    : StateFileIs.values()[random.nextInt(StateFileIs.values().length)];
            return new Setup(
                    random.nextBoolean() || hadWrongKey(start) ? 1 : 3,
                    random.nextBoolean(),
                    random.nextBoolean(),
                    file,
                    power,
                    random.nextBoolean() ? 1 : 1000,
                    start == Start.RETURNED || (start != Start.NEW_CHAIN && random.nextInt(3) > 0),
                    power < 100 && start != Start.NEW_CHAIN && random.nextInt(5) == 0,
                    start,
                    seed);
        }
    }

    final World world;
    private final Setup setup;
    private final WatchedWorld watched;
    private final Operator operator;
    private final Random random;
    private final List<String> steps = new ArrayList<>();
    private final boolean beginsAtTerminal;
    private byte[] backup;
    /** The file that the running takeover uses. */
    private Optional<Path> used = Optional.empty();

    private boolean choseNewChain;
    private boolean fileRefused;
    private boolean terminal = true;
    /** The number of steps that do not count. */
    private int exempt;
    /** The advice whose condition the operator could not confirm. */
    private Advice declined = Advice.NONE;

    AdviceTrial(Fixtures fixtures, Setup setup, boolean beginsAtTerminal) throws IOException {
        this.setup = setup;
        this.beginsAtTerminal = beginsAtTerminal;
        backup = fixtures.emptyFile;
        random = new Random(new SplittableRandom(~setup.seed()).nextLong());
        Layout layout = setup.relay() ? Layout.ONE_NODE : Layout.direct(1, 1);
        world = new World(fixtures, layout, setup.power(), false, OptionalLong.of(setup.initialHeight()), random);
        world.chainInFile = setup.members() == 1;
        world.rpc.set(setup.rpc() ? ModelRpc.Mode.CURRENT : ModelRpc.Mode.ABSENT);
        watched = new WatchedWorld(world, setup.members());
        operator = new Operator(world);
        operator.submissions.skipInterruptions();
    }

    int steps() {
        return steps.size();
    }

    /**
     * Whether both trials gave their plans the same facts. The old signer may have stopped at another vote, and the operator
     * may have chosen {@code --new-chain} among the printed alternatives.
     */
    boolean hadSameFacts(AdviceTrial other) {
        return World.positionOf(world.file()).equals(World.positionOf(other.world.file()))
                && choseNewChain == other.choseNewChain;
    }

    /** @throws Violation if the advice fails */
    Outcome run() {
        prepare();
        world.note("the operator begins: " + world.describe());
        if (setup.start() == Start.RETURNED || setup.start() == Start.WRONG_KEY_REPEATED) {
            follow(Advice.of(Remedy.run("chain take-over").with(Fixtures.CHAIN)), false);
        }
        int idleLooks = 0;
        while (!signsSoon()) {
            ChainStatus line = watched.report().chain(Fixtures.CHAIN).orElseThrow();
            Advice advice = RemedyReport.advice(line.next(), line.remedies());
            world.note(world.describe() + "\n    status: " + line.cause() + ": " + line.next());
            // A step that holds only "if the chain waits" is taken once waiting has not helped.
            if (follow(advice, idleLooks == LOOKS - 1 && world.chain.waitsForUs())) {
                idleLooks = 0;
            } else if (++idleLooks == LOOKS && world.halted) {
                world.note("the other validators return");
                world.setHalted(false);
                steps.replaceAll(step -> step + ", while the others were away");
                idleLooks = 0;
            } else if (idleLooks == LOOKS) {
                boolean proposed = world.highestSigned().step() == Step.PROPOSAL;
                Violation.require(
                        !world.isAboveAllSignatures(world.leader.mark())
                                && world.openSignatures().findAny().isPresent()
                                && (proposed || declined.sentence().contains("signed")),
                        "the advice leads on; it ends with: " + advice.sentence());
                return proposed ? Outcome.UNKNOWN_LAST_PROPOSAL : Outcome.UNKNOWN_LAST_VOTE;
            }
        }
        Violation.require(!world.signedTwice, "nothing is signed twice");
        if (hadWrongKey(setup.start())) {
            followToOk();
        }
        return operator.usedOverride ? Outcome.SIGNS_BY_OVERRIDE : Outcome.SIGNS;
    }

    private static boolean hadWrongKey(Start start) {
        return start == Start.WRONG_KEY || start == Start.WRONG_KEY_REPEATED;
    }

    private void followToOk() {
        for (int look = 0; look < LOOKS && !watched.status().problems().isEmpty(); look++) {
            ProblemReport worst = watched.status().problems().get(0);
            world.note("status: " + worst.cause() + ": " + worst.next());
            follow(RemedyReport.advice(worst.next(), worst.remedies()), true);
            watched.pass(SECONDS_BETWEEN_LOOKS);
        }
        Violation.require(watched.status().problems().isEmpty(), "the advice leads to OK");
    }

    private void prepare() {
        boolean signedHere =
                Set.of(Start.RETURNED, Start.PAUSED, Start.RECOVERED).contains(setup.start());
        if (signedHere) {
            world.leader.submit(new Command.Enrol(world.fixtures.key, new Enrolment.NewChain(setup.initialHeight())));
            world.fileMayRun = false;
        }
        world.chain.start();
        LedgerState bundle = world.leader.ledger;
        if (setup.hasBlocks()) {
            world.startNodes(signedHere ? World.Signer.CLUSTER : World.Signer.FILE, false);
            while (world.chain.height() < setup.initialHeight() + 3) {
                watched.pass(1);
            }
            // A backup from the last block would be evidence, which is a listed risk.
            backup = world.files.stream()
                    .filter(file -> World.positionOf(file).height() <= setup.initialHeight() + 1)
                    .reduce(backup, (earlier, later) -> later);
            bundle = world.leader.ledger;
            world.run(random.nextInt(12));
        }
        if (setup.start() == Start.RETURNED) {
            goBack();
        }
        world.setHalted(setup.othersAway());
        if (!setup.hasBlocks() && setup.othersAway()) {
            world.startNodes(signedHere ? World.Signer.CLUSTER : World.Signer.FILE, false);
            watched.pass(random.nextInt(6));
        }
        operator.sitAt(true, this::hasFile, this::heeds);
        switch (setup.start()) {
            case OLD_SIGNER_RUNS, RETURNED -> {}
            case NEW_CHAIN -> plan(new Claim.FirstMark(new Enrolment.NewChain(1)), Set.of());
            case NODE_SWITCHED -> restartNode();
            case WRONG_KEY, WRONG_KEY_REPEATED -> {
                world.leader.submit(new Command.Enrol(
                        world.fixtures.wrongKey, Claims.floor(HeightRoundStep.endOf(setup.initialHeight()))));
                restartNode();
            }
            case ENROLLED_BY_HAND -> {
                restartNode();
                watched.pass(2);
                if (hasFile()) {
                    operator.giveFile(world.file(), false, false);
                } else if (world.chain.height() > 0
                        && world.openSignatures().findAny().isEmpty()) {
                    operator.init(operator.endOfNewest());
                }
                world.nodes.resolveRefusals();
            }
            case TAKE_OVER_INTERRUPTED -> enrol(Remedy.run("chain take-over"));
            case PAUSED -> operator.pause();
            case RECOVERED -> {
                new Exits(world, operator).lose(bundle);
                watched.changeLeader();
            }
        }
        if (setup.start() != Start.RETURNED && (world.leader.state().isPresent() || signedHere)) {
            startNode();
        }
        operator.usedOverride = false;
        sitAt(beginsAtTerminal);
    }

    private void goBack() {
        Violation.require(new Exits(world, operator).remove(Optional.empty(), false), "the key can go back");
        long left = world.chain.height();
        world.startNodes(World.Signer.FILE, false);
        for (int second = 0; second < SECONDS_BETWEEN_LOOKS && world.chain.height() < left + 3; second++) {
            watched.pass(1);
        }
        world.run(random.nextInt(12));
    }

    private void sitAt(boolean hasTerminal) {
        terminal = hasTerminal;
        operator.sitAt(terminal, this::trustsFile, this::heeds);
    }

    /** The operator learns only from a command that a file is at height 0. */
    private boolean trustsFile() {
        return (setup.file() == StateFileIs.RIGHT || setup.file() == StateFileIs.RESET) && !fileRefused;
    }

    private boolean heeds(Advice warning) {
        return isNeeded() && offersInit(warning);
    }

    private boolean isNeeded() {
        return world.needsValidator && world.chain.height() > 0;
    }

    /** Such advice is for a chain that may need the validator. */
    private static boolean offersInit(Advice advice) {
        return advice.remedies().stream().anyMatch(remedy -> name(remedy).equals("state init"));
    }

    private boolean hasFile() {
        return setup.file() == StateFileIs.RIGHT
                && World.positionOf(world.file()).height() > 0;
    }

    /** Waits until the next look at the status, unless a vote of the cluster gets into a block under a confirmed mark. */
    private boolean signsSoon() {
        long before = world.chain.closedHeight();
        for (int second = 0; second < SECONDS_BETWEEN_LOOKS; second++) {
            watched.pass(1);
            if (world.nodes.answered()
                    && world.chain.lastVotedHeight() > before
                    && world.leader.is(key -> key.doubt().isEmpty())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Carries out the advice, or else its first alternative that is possible.
     *
     * @param alternatives whether the optional remedies count
     * @return false if the operator can do nothing
     */
    private boolean follow(Advice advice, boolean alternatives) {
        if (retiresWrongKey(advice)) {
            return true;
        }
        // The commands that need the old signer stopped stop it themselves.
        List<Remedy> offered = advice.remedies().stream()
                .filter(remedy -> remedy.action() != RemedyAction.STOP_OTHER_SIGNER)
                .toList();
        List<Remedy> remedies =
                offered.stream().filter(remedy -> !remedy.optional()).toList();
        boolean blocked = !remedies.stream().allMatch(remedy -> isPossible(remedy, advice));
        if (remedies.isEmpty() || blocked) {
            // The restart that follows an override is no alternative to it.
            boolean hasOverride = offered.stream().anyMatch(AdviceTrial::isOverride);
            remedies = offered.stream()
                    .filter(remedy -> !hasOverride || remedy.action() == RemedyAction.RUN)
                    .filter(remedy -> (alternatives || blocked) && remedy.optional() && isPossible(remedy, advice))
                    .limit(1)
                    .toList();
        }
        if (remedies.isEmpty()) {
            return false;
        }
        String step = remedies.toString();
        world.note("> " + step);
        Violation.require(!steps.contains(step), "no step repeats: " + step);
        steps.add(step);
        Violation.require(steps.size() - exempt <= MOST_STEPS, "signing takes at most three steps: " + steps);
        for (Remedy remedy : remedies) {
            Optional<Advice> next = take(remedy);
            if (next.isPresent()) {
                world.note("printed: " + next.get().sentence());
                if (!follow(next.get(), true)
                        && !terminal
                        && next.get().sentence().contains('"' + Statement.LOST + '"')) {
                    // Only a terminal takes that answer, as the advice says.
                    sitAt(true);
                    steps.replaceAll(earlier -> earlier + ", without a terminal");
                    follow(Advice.of(Remedy.run("chain take-over").with(Fixtures.CHAIN)), false);
                }
                break;
            }
        }
        return true;
    }

    /** The operator compares the addresses, as the advice says, and finds that they differ. */
    private boolean retiresWrongKey(Advice advice) {
        KeyId wrong = world.fixtures.wrongKey;
        List<String> retirement = List.of(wrong.publicKey().hex(), "--retire");
        if (advice.remedies().stream().noneMatch(remedy -> remedy.arguments().containsAll(retirement))) {
            return false;
        }
        Violation.require(
                advice.sentence()
                        .contains(ConsensusAddress.of(wrong.publicKey()).hex()),
                "the wrong key is named");
        Violation.require(!world.leader.ledger.key(wrong).orElseThrow().sealed(), "a key is retired only once");
        world.note("> retire the wrong key");
        world.leader.submit(new Command.Seal(wrong));
        return true;
    }

    /** Whether the operator has what the placeholders stand for, and the statements of the options are true. */
    private boolean isPossible(Remedy remedy, Advice advice) {
        List<String> arguments = remedy.arguments();
        boolean withFile = remedy.placeholders().contains(Placeholder.STATE_FILE);
        if ((withFile && !trustsFile())
                || (arguments.contains(FOUND_FILE.toString()) && setup.file() == StateFileIs.OUTDATED)
                || remedy.placeholders().contains(Placeholder.URL)
                || !Set.of("chain take-over", "state raise", "state recover", "state init", "resume", "")
                        .contains(name(remedy))) {
            return false;
        }
        if (arguments.contains("--new-chain")) {
            return world.chain.highestSigned().isEmpty();
        }
        if (arguments.contains("--step")) {
            return position(remedy).filter(world::isAboveAllSignatures).isPresent()
                    && !(world.halted && arguments.contains("--chain-waits"));
        }
        if (offersInit(advice) && remedy.optional() && remedy.action() == RemedyAction.RUN && !withFile) {
            return name(remedy).equals("state init") ? isNeeded() && !trustsFile() : !isNeeded();
        }
        if (!arguments.contains("--chain-waits")) {
            return true;
        }
        if (world.halted || !world.needsValidator) {
            return false;
        }
        HeightRoundStep given = arguments.contains("--state")
                ? World.positionOf(content(fileOf(remedy)))
                : position(remedy).orElse(HeightRoundStep.ZERO);
        boolean asked = advice.sentence().contains("never signed");
        Violation.require(asked || !isOverride(remedy), "an override comes with its condition: " + advice.sentence());
        boolean isTrue = isOverride(remedy)
                ? world.isAboveAllSignatures(
                        Collections.max(List.of(given, world.leader.mark(), operator.endOfNewest())))
                : (!asked && !setup.rpc()) || operator.mayStateChainWaits(given, false);
        declined = isTrue ? declined : advice;
        return isTrue;
    }

    private static boolean isOverride(Remedy remedy) {
        return remedy.arguments().contains("--ignore-rpc")
                || remedy.arguments().contains("--new-chain")
                || (name(remedy).equals("state recover") && remedy.arguments().contains("--height"));
    }

    /** Returns the advice with which the step has ended early. */
    private Optional<Advice> take(Remedy remedy) {
        switch (remedy.action()) {
            case RESTART_NODE, START_NODE -> restartNode();

            case RUN -> {
                choseNewChain |= remedy.arguments().contains("--new-chain");
                return name(remedy).equals("chain take-over") ? takeOver(remedy) : command(remedy);
            }
            default -> throw new Violation("the simulation can follow " + remedy);
        }
        return Optional.empty();
    }

    private Optional<Advice> command(Remedy remedy) {
        boolean waits = remedy.arguments().contains("--chain-waits");
        Plan end = switch (name(remedy)) {
            case "resume" -> operator.resume();
            case "state init" -> operator.init(position(remedy).orElseThrow());
            case "state recover" -> recover(waits, remedy.arguments().contains("--height"));
            default -> plan(new Claim.HigherMark(position(remedy)), stated(remedy));
        };
        if (end instanceof Plan.Done) {
            world.nodes.resolveRefusals();
            // The last line of every command with --chain-waits asks for the restart.
            if (waits) {
                restartNode();
            } else {
                startNode();
            }
            return Optional.empty();
        }
        return refusal(remedy, end);
    }

    /** The command waits for RPC, because a node can start only when the key is enrolled. */
    private Plan recover(boolean waits, boolean givesHeight) {
        Plan end = operator.recover(waits, givesHeight);
        world.nodes.resolveRefusals();
        if (!(end instanceof Plan.Wait)) {
            return end;
        }
        watched.pass(3);
        return operator.recover(waits, givesHeight);
    }

    private Optional<Advice> takeOver(Remedy remedy) {
        if (remedy.arguments().equals(List.of(Fixtures.CHAIN, "--old-signer-stopped"))) {
            // This is printed only with the words "on a terminal".
            sitAt(true);
        }
        if (position(remedy).filter(at -> at.height() == 0).isPresent()) {
            // The usage error for --height 0 names the three ways that can replace it.
            exempt++;
            return Optional.of(Advice.of(
                    Remedy.run("chain take-over").with("--new-chain").asOptional(),
                    Remedy.run("chain take-over")
                            .with("--old-signer-stopped", "--state", Placeholder.STATE_FILE)
                            .asOptional(),
                    Remedy.run("chain take-over")
                            .with(Fixtures.CHAIN, "--old-signer-stopped")
                            .asOptional()));
        }
        Plan end = enrol(remedy);
        if (end instanceof Plan.Ask && !terminal) {
            return Optional.of(withoutTerminal(remedy));
        }
        if (!(end instanceof Plan.Done)) {
            return refusal(remedy, end);
        }
        if (remedy.arguments().contains("--chain-waits") || remedy.arguments().contains("--new-chain")) {
            restartNode();
            return Optional.empty();
        }
        startNode();
        for (int look = 0; look < LOOKS && !signsSoon(); look++) {
            if (waitsAt().isPresent() && world.leader.is(key -> key.doubt().isPresent() && !key.lacksStateFile())) {
                return open(remedy);
            }
        }
        return Optional.empty();
    }

    private boolean findsFile(Remedy remedy) {
        return world.chainInFile
                && Collections.disjoint(remedy.arguments(), Set.of("--state", "--height", "--new-chain", "--yes"))
                && world.leader.ledger.keys().isEmpty()
                && World.positionOf(content(FOUND_FILE)).height() > 0;
    }

    private Plan enrol(Remedy remedy) {
        Set<Statement> stated = stated(remedy);
        if (findsFile(remedy) && !(terminal && setup.file() == StateFileIs.OUTDATED)) {
            used = Optional.of(FOUND_FILE);
            if (terminal) {
                // The dialog reads the file again if the old signer has written it before the stop.
                world.stopFileSigner();
            }
            Plan end = plan(files(), Set.of());
            Remedy byHeight = Remedy.run("chain take-over").with(Fixtures.CHAIN);
            if (Submissions.failure(end)
                    .filter(why -> why.advice().remedies().contains(byHeight))
                    .isEmpty()) {
                return end;
            }
        }
        used = value(remedy, "--state").map(Path::of);
        if (used.isPresent() || stated.contains(Statement.OLD_SIGNER_STOPPED)) {
            world.stopFileSigner();
        }
        if (used.isPresent()) {
            return plan(files(), stated);
        }
        if (remedy.arguments().contains("--new-chain")) {
            return operator.takeOverNewChain();
        }
        Optional<HeightRoundStep> floor = position(remedy);

        boolean waits = stated.remove(Statement.CHAIN_WAITS);
        if (waits) {
            stated.add(Statement.NO_STATE_FILE);
        }
        Plan end = plan(new Claim.ChainHeight(floor.map(HeightRoundStep::height)), stated);
        return waits && end instanceof Plan.Done ? plan(new Claim.HigherMark(floor), stated(remedy)) : end;
    }

    /** The dialog's question whether the chain waits. Any question about the key's past is the plan's. */
    private Optional<Advice> open(Remedy remedy) {
        Remedy statement = Remedy.run("chain take-over")
                .with("--chain-waits")
                .withIf(used.isPresent(), "--state", used.orElse(FOUND_FILE));
        Optional<Failure> early = Submissions.failure(operator.firstPlan(intent(opening(), SUSPECTED_HALT)));
        if (early.filter(why -> why.code() == MessageCode.WATCH_NOT_DONE).isPresent()) {
            return early.map(Failure::advice);
        }
        if (!terminal && early.isEmpty()) {
            return Optional.of(withoutTerminal(remedy));
        }
        if (!isPossible(statement, Advice.of("If another signer has signed there, the key can double-sign."))) {
            return Optional.empty();
        }
        Plan end = plan(opening(), SUSPECTED_HALT);
        if (!(end instanceof Plan.Done)) {
            return refusal(remedy, end);
        }
        restartNode();
        return Optional.empty();
    }

    private Claim opening() {
        return used.isPresent() ? files() : new Claim.HigherMark(Optional.empty());
    }

    /** The command that the dialog prints in place of its questions. Its text says when to omit {@code --chain-waits}. */
    private Advice withoutTerminal(Remedy given) {
        TakeOverOptions options = new TakeOverOptions(
                null,
                value(given, "--state").map(Path::of).stream().toList(),
                Optional.empty(),
                position(given).map(HeightRoundStep::height),
                stated(given),
                RpcAddresses.NONE,
                Remedy.run("chain take-over").with(Fixtures.CHAIN),
                (chain, key) -> {});
        boolean rejected = waitsAt().isPresent()
                && (used.isEmpty()
                        ? !setup.rpc()
                        : operator.firstPlan(intent(opening(), SUSPECTED_HALT)) instanceof Plan.Ask ask
                                && ask.statement() == Statement.NEVER_SIGNED);
        Advice printed = options.withoutQuestions(used.stream().toList(), waitsAt(), rejected);
        boolean omits = printed.remedies().stream()
                .noneMatch(remedy -> remedy.arguments().contains("--chain-waits") && isPossible(remedy, printed));
        if (!omits) {
            return printed;
        }
        // The command without that option changes nothing for a key that is enrolled.
        return world.leader.is(key -> !key.sealed())
                ? Advice.NONE
                : options.withoutQuestions(used.stream().toList(), OptionalLong.empty(), false);
    }

    private OptionalLong waitsAt() {
        return watched.report().assessment().waitsAt(Fixtures.CHAIN);
    }

    private Optional<Advice> refusal(Remedy printed, Plan end) {
        if (end instanceof Plan.Ask ask && ask.statement() == Statement.NEVER_SIGNED && terminal) {
            declined = Advice.of("the question whether the key has never signed");
            return Optional.empty();
        }
        if (end instanceof Plan.Ask ask && ask.statement() == Statement.NEVER_SIGNED) {
            // A script learns here what a terminal is asked.
            exempt++;
            return Optional.of(Advice.of(
                    SigningTwice.beforeOverride(ask.height()),
                    printed.with("--ignore-rpc").asOptional()));
        }
        Failure why = Submissions.failure(end)
                .orElseThrow(() -> new Violation("the operator can answer " + end + " of " + printed));
        if (why.code() == MessageCode.IMPORT_HEIGHT_ZERO) {
            fileRefused = true;
            exempt = steps.size();
        } else if (why.code() == MessageCode.MARK_BELOW_SIGNATURE && !hasFile()) {
            exempt++;
        }
        Violation.require(isNews(why), "the printer knew why " + printed + " is refused: " + why.detail());
        return Optional.of(why.advice());
    }

    /**
     * The status reads no votes of nodes, and searches no old commits. It cannot know whether the operator has a state file
     * or a terminal. Before a recovery has enrolled the key, it cannot know whether that recovery needs RPC.
     */
    private boolean isNews(Failure why) {
        return switch (why.code()) {
            case MARK_BELOW_SIGNATURE, IMPORT_HEIGHT_ZERO -> true;
            case WATCH_NOT_DONE ->
                (setup.rpc() && !awaitsExportedLaunch()) || (setup.start() == Start.RECOVERED && steps.size() == 1);
            case TAKE_OVER_REFUSED, NOT_CONFIRMED ->
                why.detail().equals(Operator.DECLINED)
                        || (steps.size() == 1 && setup.start() == Start.RETURNED)
                        || (steps.size() == 1 && (trustsFile() || !terminal) && setup.rpc());
            default -> false;
        };
    }

    /** No node lists the validators then, as the status can know. */
    private boolean awaitsExportedLaunch() {
        return setup.initialHeight() > 1 && world.chain.height() == 0;
    }

    private Intent intent(Claim claim, Set<Statement> stated) {
        boolean takeOver = !(claim instanceof Claim.HigherMark);
        return new Intent(world.fixtures.key, claim, takeOver, Stage.PREPARATION, stated, Map.of())
                .statingIf(!terminal, Statement.ACCEPT_HALT);
    }

    private Plan plan(Claim claim, Set<Statement> stated) {
        LedgerState before = world.leader.ledger;
        if (world.chainInFile) {
            world.show(content(FOUND_FILE));
        }
        Plan end = operator.run(claim instanceof Claim.HigherMark ? "state raise" : "take-over", intent(claim, stated));
        if (!world.leader.ledger.equals(before)) {
            world.nodes.resolveRefusals();
        }
        return end;
    }

    private Claim files() {
        return new Claim.FromFiles(List.of(new SignerFile("state.json", content(used.orElseThrow()))), true);
    }

    private byte[] content(Path file) {
        boolean outdated = setup.file() == StateFileIs.OUTDATED || setup.file() == StateFileIs.OUTDATED_UNNOTICED;
        if (outdated && file.equals(FOUND_FILE)) {
            return backup;
        }
        return hasFile() ? world.file() : world.fixtures.emptyFile;
    }

    private static Path fileOf(Remedy remedy) {
        return Path.of(value(remedy, "--state").orElseThrow());
    }

    private static Set<Statement> stated(Remedy remedy) {
        Map<String, List<Statement>> options = Map.of(
                "--old-signer-stopped", List.of(Statement.OLD_SIGNER_STOPPED),
                "--chain-waits", List.of(Statement.CHAIN_WAITS),
                "--ignore-rpc", List.of(Statement.IGNORE_RPC),
                "--yes", List.of(Statement.CHAIN_HEIGHT, Statement.HALTED_HEIGHT));
        Set<Statement> stated = EnumSet.noneOf(Statement.class);
        remedy.arguments().forEach(word -> stated.addAll(options.getOrDefault(word, List.of())));
        return stated;
    }

    /** The operator fills a placeholder with the newest block of an explorer. */
    private Optional<HeightRoundStep> position(Remedy remedy) {
        return value(remedy, "--height")
                .map(word -> word.replaceFirst(".*=", ""))
                .map(word -> word.equals(Placeholder.HEIGHT.toString()) ? world.chain.height() : Long.parseLong(word))
                .map(height -> value(remedy, "--step")
                        .map(step -> new HeightRoundStep(
                                height,
                                Integer.parseInt(value(remedy, "--round").orElseThrow()),
                                Step.valueOf(step.toUpperCase(Locale.ROOT))))
                        .orElseGet(() -> HeightRoundStep.endOf(height)));
    }

    private static Optional<String> value(Remedy remedy, String option) {
        return remedy.arguments().stream()
                .dropWhile(word -> !word.equals(option))
                .skip(1)
                .findFirst();
    }

    private static String name(Remedy remedy) {
        return String.join(" ", remedy.command());
    }

    private void startNode() {
        if (!world.nodes.started().stream().anyMatch(world.chain::isUp) || world.signer != World.Signer.CLUSTER) {
            restartNode();
        }
    }

    private void restartNode() {
        world.startNodes(World.Signer.CLUSTER, false);
    }
}
