package io.raftkms.chaos.simulation;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.plan.Claims;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.Plan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * One history in which a key moves from an {@link OldSigner} to the cluster. Unlike the operator of a {@link Simulation},
 * this one mistypes heights, takes wrong files, knows nothing of a rollback, and sometimes chooses an override without
 * reason. The {@link MigrationJudge} has the promises.
 */
@NullMarked
final class Migration {
    private static final int COMMANDS = 6;
    private static final int OVERRIDE_ONE_IN = 10;
    private static final int TICKS_PER_BLOCK = 5;

    /** A rollback keeps at least this block, so the key has votes below it. */
    private static final long LOWEST_KEPT = World.OLD_CHAIN_HEIGHT + 4;

    private static final List<Statement> OVERRIDES = List.of(
            Statement.IGNORE_RPC, Statement.IGNORE_HIGHER_STATE, Statement.NOT_ROLLED_BACK, Statement.IGNORE_HORCRUX);

    enum Operation {
        TAKE_OVER,
        TAKE_OVER_AT_HEIGHT,
        TAKE_OVER_WITH_FILES,
        INIT,
        IMPORT,
        RAISE,
        RESUME
    }

    /**
     * @param entries how many ledger entries its commands have appended
     * @param reached the findings, the successful operations, and the old signers after which the cluster has signed
     */
    record Result(
            Optional<String> broken,
            List<String> log,
            int entries,
            Set<String> reached,
            Set<Risk> risks,
            Set<Statement> costlyOverrides) {}

    private final Random random;
    private final World world;
    private final KeyId key;
    private final OldSigner oldSigner;
    private final MigrationJudge judge;
    private final MigrationDialog dialog;
    private final Set<String> reached = new TreeSet<>();

    private Migration(Fixtures fixtures, long seed, int killedAfter) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        OldSigner.Kind kind = any(List.of(OldSigner.Kind.values()));
        // A Horcrux that is overlooked needs a node of its own.
        int nodes = kind == OldSigner.Kind.HORCRUX ? 2 : 1;
        Layout layout = any(List.of(new Layout(nodes, true, false), new Layout(nodes, true, true)));
        int power = random.nextInt(4) == 0 ? 40 : 10;
        world = new World(fixtures, layout, power, true, OptionalLong.of(World.OLD_CHAIN_HEIGHT), random);
        world.chainInFile = random.nextBoolean();
        world.log.add("old signer " + kind);
        key = fixtures.key;
        oldSigner = new OldSigner(kind, world);
        judge = new MigrationJudge(world, oldSigner);
        dialog = new MigrationDialog(world, oldSigner, judge, random, killedAfter);
    }

    /** @param killedAfter the history is the same as without a kill up to this ledger entry; 0 for no kill */
    static Result run(Fixtures fixtures, long seed, int killedAfter) throws IOException {
        return new Migration(fixtures, seed, killedAfter).run();
    }

    private Result run() {
        world.onDoubleSigning = judge::onDoubleSigning;
        Optional<String> broken = Optional.empty();
        try {
            play();
        } catch (Violation violation) {
            world.note(world.describe());
            broken = Optional.of(String.valueOf(violation.getMessage()));
        }
        reached.addAll(dialog.findings);
        return new Result(broken, world.log, dialog.entries(), reached, world.risks, judge.costlyOverrides);
    }

    private void play() {
        boolean upgraded = random.nextInt(4) == 0;
        if (upgraded) {
            standStill();
        }
        world.run(TICKS_PER_BLOCK * (4 + random.nextInt(20)));
        if (upgraded || random.nextInt(4) == 0) {
            rollBack();
        }
        for (int count = 0; count < COMMANDS && !judge.hasExcused(); count++) {
            judge.forgetPassedExcuses();
            disturb();
            command();
            if (isInCluster() && world.signer != World.Signer.CLUSTER) {
                switchNodes();
            }
            world.run(random.nextInt(3 * TICKS_PER_BLOCK));
        }
        if (isInCluster() && !judge.hasExcused()) {
            world.log.add("the faults end");
            world.setHalted(false);
            world.chain.unjail();
            switchNodes();
            world.run(6 * TICKS_PER_BLOCK);
        }
        if (!judge.hasExcused() && world.nodes.answered()) {
            reached.add("signing after " + oldSigner.kind);
        }
    }

    private boolean isInCluster() {
        return world.leader.is(state -> !state.sealed());
    }

    private void switchNodes() {
        world.oldSignerKeepsNode = oldSigner.kind == OldSigner.Kind.HORCRUX && oldSigner.signs();
        world.startNodes(World.Signer.CLUSTER, false);
    }

    private void disturb() {
        switch (random.nextInt(16)) {
            case 0 -> rollBack();
            case 1 -> world.rpc.set(any(List.of(ModelRpc.Mode.values())));
            case 2 -> world.chain.jail();
            case 3, 4 -> world.chain.unjail();
            case 5 -> world.setHalted(!world.halted);
            case 6 -> {
                if (!isInCluster()) {
                    oldSigner.stop(random);
                    switchNodes();
                }
            }
            case 7, 8, 9 -> moveBack();
            default -> {}
        }
        world.runBriefly(random);
    }

    /** An upgrade, which is the usual cause of a later rollback. */
    private void standStill() {
        Duration standstill = anyStandstill();
        world.log.add("standstill after block " + world.chain.height() + ", for " + standstill);
        world.now = world.now.plus(standstill);
        judge.afterStandstill();
    }

    private Duration anyStandstill() {
        return Duration.ofMinutes(any(List.of(1, 10, 30, 120)));
    }

    private void rollBack() {
        long blocks = world.chain.height() - LOWEST_KEPT;
        if (blocks > 0) {
            long kept = LOWEST_KEPT + random.nextLong(random.nextBoolean() ? blocks : Math.min(blocks, 6));
            Duration standstill = anyStandstill();
            world.log.add("rollback from block " + world.chain.height() + " to " + kept + ", for " + standstill);
            world.rollBack(kept, standstill);
            judge.afterRollback(standstill);
            world.run(random.nextInt(8 * TICKS_PER_BLOCK));
        }
    }

    /** The key returns to its old signer, so that the next commands find it sealed. */
    private void moveBack() {
        if (oldSigner.signs()
                || judge.hasExcused()
                || !world.leader.is(state -> !state.sealed() && state.doubt().isEmpty())) {
            return;
        }
        world.log.add("the key moves back");
        if (new Exits(world, new Operator(world)).remove(Optional.empty(), false)) {
            oldSigner.start();
            world.run(random.nextInt(6 * TICKS_PER_BLOCK));
        }
    }

    private void command() {
        Operation operation = pickOperation();
        boolean script = random.nextBoolean();
        boolean withFiles = operation == Operation.TAKE_OVER_WITH_FILES || operation == Operation.IMPORT;
        boolean stopsFirst = script || withFiles || operation == Operation.INIT;
        world.log.add(operation + (script ? " in a script" : " on a terminal"));
        if (stopsFirst) {
            oldSigner.stop(random);
            world.run(random.nextInt(3));
        }
        boolean stalled = world.watchForStall();
        world.note(world.describe());
        boolean waits = stalled && world.chain.waitsForUs() && random.nextInt(4) > 0;
        Intent intent = intent(operation, waits)
                .statingIf(script, Statement.NO_TERMINAL)
                .statingIf(script, Statement.OLD_SIGNER_STOPPED);
        boolean yes = script && random.nextInt(4) > 0;
        intent = intent.statingIf(yes, Statement.CHAIN_HEIGHT).statingIf(yes, Statement.HALTED_HEIGHT);
        for (Statement override : OVERRIDES) {
            intent = intent.statingIf(random.nextInt(OVERRIDE_ONE_IN) == 0, override);
        }
        world.note(describe(intent));
        Plan end = dialog.run(intent, stalled);
        world.note(Submissions.describe(end));
        if (dialog.wasKilled(end)) {
            // The nodes find whatever the command has left.
            switchNodes();
            world.run(random.nextInt(3 * TICKS_PER_BLOCK));
            end = judge.hasExcused() ? end : dialog.run(intent, world.watchForStall());
            world.note("repeated: " + Submissions.describe(end));
        }
        if (end instanceof Plan.Done) {
            reached.add(operation + (script ? " in a script" : " on a terminal"));
        }
        if (end instanceof Plan.Done && intent.has(Statement.CHAIN_WAITS)) {
            switchNodes();
        }
    }

    private Operation pickOperation() {
        if (world.leader.is(KeyState::paused) && random.nextBoolean()) {
            return Operation.RESUME;
        }
        return isInCluster() && random.nextBoolean()
                ? Operation.RAISE
                : any(List.of(
                        Operation.TAKE_OVER,
                        Operation.TAKE_OVER_AT_HEIGHT,
                        Operation.TAKE_OVER_WITH_FILES,
                        Operation.INIT,
                        Operation.IMPORT));
    }

    private Intent intent(Operation operation, boolean waits) {
        return switch (operation) {
            case TAKE_OVER -> Intent.takeOver(key, new Claim.ChainHeight(Optional.empty()));
            // With --chain-waits, this is the first of the dialog's two plans. A later raise stands for the second.
            case TAKE_OVER_AT_HEIGHT ->
                Intent.takeOver(key, new Claim.ChainHeight(Optional.of(dialog.typeHeight())))
                        .statingIf(waits, Statement.NO_STATE_FILE);
            case TAKE_OVER_WITH_FILES ->
                Intent.takeOver(key, new Claim.FromFiles(pickFiles(), true)).statingIf(waits, Statement.CHAIN_WAITS);
            case INIT -> Intent.of(key, new Claim.FirstMark(Claims.floor(typedEnd())));
            case IMPORT ->
                Intent.of(key, new Claim.FromFiles(pickFiles(), random.nextBoolean()))
                        .statingIf(waits, Statement.CHAIN_WAITS);
            case RAISE ->
                Intent.of(
                                key,
                                new Claim.HigherMark(
                                        Optional.of(typedEnd()).filter(_ -> !waits || random.nextBoolean())))
                        .statingIf(waits, Statement.CHAIN_WAITS);
            case RESUME -> Intent.of(key, new Claim.Resumption());
        };
    }

    private HeightRoundStep typedEnd() {
        return HeightRoundStep.endOf(dialog.typeHeight());
    }

    private List<SignerFile> pickFiles() {
        return switch (random.nextInt(8)) {
            case 0 -> oldSigner.filesOfOtherChain(any(List.of(world.chain.height() + 100, 26_000_000L)));
            case 1 -> oldSigner.filesOfOtherChain(100);
            case 2 -> oldSigner.files(1 + random.nextInt(10), random);
            default -> oldSigner.files(0, random);
        };
    }

    private static String describe(Intent intent) {
        Object claim = intent.claim() instanceof Claim.FromFiles given
                ? given.files().stream().map(file -> file.parse().at()).toList()
                : intent.claim();
        return claim + " with " + new TreeSet<>(intent.stated());
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
