package io.raftkms.chaos.simulation;

import io.raftkms.chaos.simulation.AdviceSetup.Start;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.marks.plan.Claims;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Plays what has happened before the operator of an {@link AdviceTrial} first reads the status. */
@NullMarked
final class AdviceStart {
    private final AdviceScene scene;
    private final TakeOverModel dialog;
    private final AdviceSetup setup;
    private final World world;
    private final WatchedWorld watched;
    private final Operator operator;

    AdviceStart(AdviceScene scene, TakeOverModel dialog) {
        this.scene = scene;
        this.dialog = dialog;
        setup = scene.setup;
        world = scene.world;
        watched = scene.watched;
        operator = scene.operator;
    }

    void prepare() {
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
            scene.backUp(setup.initialHeight() + 1);
            bundle = world.leader.ledger;
            world.run(scene.random.nextInt(12));
        }
        if (setup.start() == Start.RETURNED) {
            goBack();
        }
        world.setHalted(setup.othersAway());
        if (!setup.hasBlocks() && setup.othersAway()) {
            world.startNodes(signedHere ? World.Signer.CLUSTER : World.Signer.FILE, false);
            watched.pass(scene.random.nextInt(6));
        }
        operator.sitAt(true, scene::hasFile, scene::heeds);
        switch (setup.start()) {
            case OLD_SIGNER_RUNS, RETURNED -> {}
            case NEW_CHAIN -> scene.plan(new Claim.FirstMark(new Enrolment.NewChain(1)), Set.of());
            case NODE_SWITCHED -> scene.restartNode();
            case WRONG_KEY, WRONG_KEY_REPEATED -> {
                world.leader.submit(new Command.Enrol(
                        world.fixtures.wrongKey, Claims.floor(HeightRoundStep.endOf(setup.initialHeight()))));
                scene.restartNode();
            }
            case ENROLLED_BY_HAND -> {
                scene.restartNode();
                watched.pass(2);
                if (scene.hasFile()) {
                    operator.giveFile(world.file(), false, false);
                } else if (world.chain.height() > 0
                        && world.openSignatures().findAny().isEmpty()) {
                    operator.init(operator.endOfNewest());
                }
                world.nodes.resolveRefusals();
            }
            case TAKE_OVER_INTERRUPTED -> dialog.enrol(Remedy.run("chain take-over"));
            case PAUSED -> operator.pause();
            case RECOVERED -> {
                new Exits(world, operator).lose(bundle);
                watched.changeLeader();
            }
        }
        if (setup.start() != Start.RETURNED && (world.leader.state().isPresent() || signedHere)) {
            scene.startNode();
        }
        operator.usedOverride = false;
    }

    private void goBack() {
        Violation.require(new Exits(world, operator).remove(Optional.empty(), false), "the key can go back");
        long left = world.chain.height();
        world.startNodes(World.Signer.FILE, false);
        for (int second = 0; second < AdviceScene.SECONDS_BETWEEN_LOOKS && world.chain.height() < left + 3; second++) {
            watched.pass(1);
        }
        world.run(scene.random.nextInt(12));
    }
}
