package io.raftkms.chaos.simulation;

import static io.raftkms.chaos.simulation.RemedyWords.offersInit;
import static io.raftkms.chaos.simulation.RemedyWords.value;

import io.raftkms.chaos.simulation.AdviceSetup.StateFileIs;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.Plan;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;

/** The world of an {@link AdviceTrial}, with what its operator has at hand: state files, a node, and perhaps a terminal. */
@NullMarked
final class AdviceScene {
    /** Longer than a node must be silent before the status suspects a halt. */
    static final int SECONDS_BETWEEN_LOOKS = 12;
    /** Enough for RPC to prove a halt. */
    static final int LOOKS = 5;
    /** Where a single member finds the state file of tmkms. */
    static final Path FOUND_FILE = Path.of("found.json");

    final AdviceSetup setup;
    final World world;
    final WatchedWorld watched;
    final Operator operator;
    final Random random;
    private byte[] backup;
    private boolean fileRefused;
    private boolean terminal = true;

    AdviceScene(Fixtures fixtures, AdviceSetup setup) throws IOException {
        this.setup = setup;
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

    /** Keeps the newest state file up to this height. It lies in the place of a file that is lost. */
    void backUp(long height) {
        backup = world.files.stream()
                .filter(file -> World.positionOf(file).height() <= height)
                .reduce(backup, (earlier, later) -> later);
    }

    void distrustFile() {
        fileRefused = true;
    }

    boolean hasTerminal() {
        return terminal;
    }

    void sitAt(boolean hasTerminal) {
        terminal = hasTerminal;
        operator.sitAt(terminal, this::trustsFile, this::heeds);
    }

    /** The operator learns only from a command that a file is at height 0. */
    boolean trustsFile() {
        return (setup.file() == StateFileIs.RIGHT || setup.file() == StateFileIs.RESET) && !fileRefused;
    }

    boolean heeds(Advice warning) {
        return isNeeded() && offersInit(warning);
    }

    boolean isNeeded() {
        return world.needsValidator && world.chain.height() > 0;
    }

    boolean hasFile() {
        return setup.file() == StateFileIs.RIGHT
                && World.positionOf(world.file()).height() > 0;
    }

    /** Waits until the next look at the status, unless a vote of the cluster gets into a block under a confirmed mark. */
    boolean signsSoon() {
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

    OptionalLong waitsAt() {
        return watched.report().assessment().waitsAt(Fixtures.CHAIN);
    }

    Intent intent(Claim claim, Set<Statement> stated) {
        boolean takeOver = !(claim instanceof Claim.HigherMark);
        return new Intent(world.fixtures.key, claim, takeOver, Stage.PREPARATION, stated, Map.of())
                .statingIf(!terminal, Statement.NO_TERMINAL);
    }

    Plan plan(Claim claim, Set<Statement> stated) {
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

    byte[] content(Path file) {
        boolean outdated = setup.file() == StateFileIs.OUTDATED || setup.file() == StateFileIs.OUTDATED_UNNOTICED;
        if (outdated && file.equals(FOUND_FILE)) {
            return backup;
        }
        return hasFile() ? world.file() : world.fixtures.emptyFile;
    }

    /** The operator fills a placeholder with the newest block of an explorer. */
    Optional<HeightRoundStep> position(Remedy remedy) {
        return value(remedy, "--height")
                .map(word -> word.replaceFirst(".*=", ""))
                .map(word -> word.equals(Placeholder.HEIGHT.toString()) ? lookedUp(remedy) : Long.parseLong(word))
                .map(height -> RemedyWords.position(remedy, height));
    }

    private long lookedUp(Remedy remedy) {
        if (remedy.arguments().contains("--step")) {
            return world.chain.openHeight();
        }
        return RemedyWords.name(remedy).equals("state raise") ? world.chain.closedHeight() : world.chain.height();
    }

    void startNode() {
        if (!world.nodes.started().stream().anyMatch(world.chain::isUp) || world.signer != World.Signer.CLUSTER) {
            restartNode();
        }
    }

    void restartNode() {
        world.startNodes(World.Signer.CLUSTER, false);
    }

    /** No node lists the validators then, as the status can know. */
    boolean awaitsExportedLaunch() {
        return setup.initialHeight() > 1 && world.chain.height() == 0;
    }
}
