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
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.marks.plan.Claim;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.Plan;
import java.io.IOException;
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
 * because the printed {@code --height} cannot be 0.
 *
 * <p>The dialog of {@code chain take-over} needs a member's socket and a terminal. So {@link #takeOver} repeats the order
 * in which that dialog runs the plans.
 */
@NullMarked
final class AdviceTrial {
    private static final int MOST_STEPS = 3;
    /** Longer than a node must be silent before the status suspects a halt. */
    private static final int SECONDS_BETWEEN_LOOKS = 12;
    /** Enough for RPC to prove a halt. */
    private static final int LOOKS = 5;

    enum StateFileIs {
        RIGHT,
        RESET,
        MISSING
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
        PAUSED,
        RECOVERED
    }

    enum Outcome {
        SIGNS,
        /** The key signs after an override that the advice printed, and whose condition was true. */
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
            boolean terminal,
            long seed) {
        static Setup of(long seed) {
            SplittableRandom random = new SplittableRandom(seed);
            int power = List.of(10, 50, 100).get(random.nextInt(3));
            Start start = Start.values()[random.nextInt(Start.values().length)];
            return new Setup(
                    random.nextBoolean() ? 1 : 3,
                    random.nextBoolean(),
                    random.nextBoolean(),
                    StateFileIs.values()[random.nextInt(StateFileIs.values().length)],
                    power,
                    random.nextBoolean() ? 1 : 1000,
                    random.nextInt(3) > 0,
                    power < 100 && random.nextInt(5) == 0,
                    start,
                    start == Start.RECOVERED || random.nextInt(4) > 0,
                    seed);
        }
    }

    final World world;
    private final Setup setup;
    private final WatchedWorld watched;
    private final Operator operator;
    private final Random random;
    private final List<String> steps = new ArrayList<>();
    private boolean overridden;
    private boolean fileRefused;
    private boolean terminal = true;
    /** The number of steps that do not count. */
    private int exempt;
    /** The advice whose condition the operator could not confirm. */
    private Advice declined = Advice.NONE;

    AdviceTrial(Fixtures fixtures, Setup setup) throws IOException {
        this.setup = setup;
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

    /** @throws Violation if the advice fails */
    Outcome run() {
        prepare();
        world.note("the operator begins: " + world.describe());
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
        return overridden ? Outcome.SIGNS_BY_OVERRIDE : Outcome.SIGNS;
    }

    private void prepare() {
        boolean signedHere = setup.start() == Start.PAUSED || setup.start() == Start.RECOVERED;
        if (signedHere) {
            world.leader.submit(new Command.Enrol(world.fixtures.key, new Enrolment.NewChain(setup.initialHeight())));
            world.fileMayRun = false;
        }
        world.chain.start();
        LedgerState backup = world.leader.ledger;
        if (setup.hasBlocks()) {
            world.startNodes(signedHere ? World.Signer.CLUSTER : World.Signer.FILE, false);
            while (world.chain.height() < setup.initialHeight() + 3) {
                watched.pass(1);
            }
            backup = world.leader.ledger;
            world.run(random.nextInt(12));
        }
        world.setHalted(setup.othersAway());
        if (!setup.hasBlocks() && setup.othersAway()) {
            world.startNodes(signedHere ? World.Signer.CLUSTER : World.Signer.FILE, false);
            watched.pass(random.nextInt(6));
        }
        operator.sitAt(true, this::hasFile, this::heeds);
        switch (setup.start()) {
            case OLD_SIGNER_RUNS -> {}
            case NODE_SWITCHED -> restartNode();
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
            case TAKE_OVER_INTERRUPTED -> enrol(Remedy.run("chain take-over"), filesOfTmkms());
            case PAUSED -> operator.pause();
            case RECOVERED -> {
                new Exits(world, operator).lose(backup);
                watched.changeLeader();
            }
        }
        if (world.leader.state().isPresent() || signedHere) {
            startNode();
        }
        sitAt(setup.terminal());
    }

    private void sitAt(boolean hasTerminal) {
        terminal = hasTerminal;
        operator.sitAt(terminal, this::trustsFile, this::heeds);
    }

    /** The operator learns only from a command that a file is at height 0. */
    private boolean trustsFile() {
        return setup.file() != StateFileIs.MISSING && !fileRefused;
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
        // The commands that need the old signer stopped stop it themselves.
        List<Remedy> offered = advice.remedies().stream()
                .filter(remedy -> remedy.action() != RemedyAction.STOP_OTHER_SIGNER)
                .toList();
        List<Remedy> remedies =
                offered.stream().filter(remedy -> !remedy.optional()).toList();
        boolean blocked = !remedies.stream().allMatch(remedy -> isPossible(remedy, advice));
        if (remedies.isEmpty() || blocked) {
            remedies = offered.stream()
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
                    follow(Advice.of(Remedy.run("chain take-over").with(Fixtures.CHAIN)), false);
                }
                break;
            }
        }
        return true;
    }

    /** Whether the operator has what the placeholders stand for, and the statements of the options are true. */
    private boolean isPossible(Remedy remedy, Advice advice) {
        List<String> arguments = remedy.arguments();
        boolean withFile = remedy.placeholders().contains(Placeholder.STATE_FILE);
        if ((withFile && !trustsFile())
                || remedy.placeholders().contains(Placeholder.URL)
                || !Set.of("chain take-over", "state raise", "state recover", "state init", "resume", "")
                        .contains(name(remedy))) {
            return false;
        }
        if (arguments.contains("--new-chain")) {
            return world.chain.highestSigned().isEmpty();
        }
        if (arguments.contains("--step")) {
            return position(remedy).filter(world::isAboveAllSignatures).isPresent() && !world.halted;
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
        HeightRoundStep given =
                withFile ? World.positionOf(world.file()) : position(remedy).orElse(HeightRoundStep.ZERO);
        boolean isTrue = isOverride(remedy)
                ? world.isAboveAllSignatures(
                        Collections.max(List.of(given, world.leader.mark(), operator.endOfNewest())))
                : operator.mayStateChainWaits(given, false);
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
                overridden |= isOverride(remedy);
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
        return Optional.of(refusal(remedy, end));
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
            // The usage error for --height 0 names the two options that can replace it.
            exempt++;
            return Optional.of(Advice.of(
                    Remedy.run("chain take-over").with("--new-chain").asOptional(),
                    Remedy.run("chain take-over")
                            .with("--old-signer-stopped", "--state", Placeholder.STATE_FILE)
                            .asOptional()));
        }
        boolean withFile = remedy.arguments().contains("--state")
                || (!remedy.arguments().contains("--height")
                        && !remedy.arguments().contains("--new-chain")
                        && filesOfTmkms());
        Plan end = enrol(remedy, withFile);
        if (end instanceof Plan.Ask && !terminal) {
            return Optional.of(withoutTerminal(withFile, remedy.arguments().contains("--chain-waits")));
        }
        if (!(end instanceof Plan.Done)) {
            return Optional.of(refusal(remedy, end));
        }
        if (remedy.arguments().contains("--chain-waits") || remedy.arguments().contains("--new-chain")) {
            restartNode();
            return Optional.empty();
        }
        startNode();
        for (int look = 0; look < LOOKS && !signsSoon(); look++) {
            if (seemsToWait() && world.leader.is(key -> key.doubt().isPresent() && !key.lacksStateFile())) {
                return terminal
                        ? open(remedy, withFile)
                        : Optional.of(withoutTerminal(withFile, false))
                                .filter(next ->
                                        next.remedies().get(0).arguments().contains("--chain-waits"));
            }
        }
        return Optional.empty();
    }

    private boolean filesOfTmkms() {
        return world.chainInFile
                && hasFile()
                && world.leader
                        .state()
                        .map(key -> terminal && key.doubt().isPresent())
                        .orElse(true);
    }

    private Plan enrol(Remedy remedy, boolean withFile) {
        Set<Statement> stated = stated(remedy);
        if (withFile || stated.contains(Statement.OLD_SIGNER_STOPPED)) {
            world.stopFileSigner();
        }
        if (withFile) {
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

    /** The dialog's question whether the chain waits. */
    private Optional<Advice> open(Remedy remedy, boolean withFile) {
        Remedy statement = Remedy.run("chain take-over").with("--chain-waits").withIf(withFile, Placeholder.STATE_FILE);
        if (!isPossible(statement, Advice.of("If another signer has signed there, the key can double-sign."))) {
            return Optional.empty();
        }
        Plan end = plan(
                withFile ? files() : new Claim.HigherMark(Optional.empty()),
                Set.of(Statement.OLD_SIGNER_STOPPED, Statement.CHAIN_WAITS));
        if (!(end instanceof Plan.Done)) {
            return Optional.of(refusal(remedy, end));
        }
        restartNode();
        return Optional.empty();
    }

    /** The command that the dialog prints in place of its questions. Its text says when to omit {@code --chain-waits}. */
    private Advice withoutTerminal(boolean withFile, boolean stated) {
        Remedy command = Remedy.run("chain take-over")
                .with(Fixtures.CHAIN, "--old-signer-stopped")
                .with(withFile ? List.of("--state", Placeholder.STATE_FILE) : List.of("--height", Placeholder.HEIGHT));
        Remedy waiting = command.with("--chain-waits", "--yes");
        Advice condition = Advice.of("Omit --chain-waits unless the key has never signed at that height: ", waiting);
        return (stated || seemsToWait()) && isPossible(waiting, condition) ? condition : Advice.of(command);
    }

    private boolean seemsToWait() {
        return watched.report().assessment().waitsAt(Fixtures.CHAIN).isPresent();
    }

    private Advice refusal(Remedy printed, Plan end) {
        Failure why = Submissions.failure(end)
                .orElseThrow(() -> new Violation("the operator can answer " + end + " of " + printed));
        if (why.code() == MessageCode.IMPORT_HEIGHT_ZERO) {
            fileRefused = true;
            exempt = steps.size();
        } else if (why.code() == MessageCode.MARK_BELOW_SIGNATURE && !hasFile()) {
            exempt++;
        }
        Violation.require(isNews(why), "the printer knew why " + printed + " is refused: " + why.detail());
        return why.advice();
    }

    /**
     * The status reads no votes of nodes, and searches no old commits. It cannot know whether the operator has a state file
     * or a terminal. Before a recovery has enrolled the key, it cannot know whether that recovery needs RPC.
     */
    private boolean isNews(Failure why) {
        return switch (why.code()) {
            case MARK_BELOW_SIGNATURE, IMPORT_HEIGHT_ZERO -> true;
            case WATCH_NOT_DONE -> setup.rpc() || (setup.start() == Start.RECOVERED && steps.size() == 1);
            case TAKE_OVER_REFUSED, NOT_CONFIRMED ->
                why.detail().equals(Operator.DECLINED)
                        || (steps.size() == 1 && (trustsFile() || !terminal) && setup.rpc());
            default -> false;
        };
    }

    private Plan plan(Claim claim, Set<Statement> stated) {
        boolean raises = claim instanceof Claim.HigherMark;
        LedgerState before = world.leader.ledger;
        Plan end = operator.run(
                raises ? "state raise" : "take-over",
                new Intent(world.fixtures.key, claim, !raises, Stage.PREPARATION, stated, Map.of())
                        .statingIf(!terminal, Statement.ACCEPT_HALT));
        if (!world.leader.ledger.equals(before)) {
            world.nodes.resolveRefusals();
        }
        return end;
    }

    private Claim files() {
        return new Claim.FromFiles(
                List.of(new SignerFile("state.json", hasFile() ? world.file() : world.fixtures.emptyFile, null)), true);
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
