package io.raftkms.chaos.simulation;

import static io.raftkms.chaos.simulation.RemedyWords.name;
import static io.raftkms.chaos.simulation.RemedyWords.stated;

import io.raftkms.chaos.simulation.AdviceSetup.Start;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.RemedyAction;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.marks.plan.Plan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Tests advice by following it. From a state that does not sign, an operator runs exactly what the program's own status
 * and plans print, and answers truthfully. The key must then sign after at most {@value AdviceSteps#MOST_STEPS} steps.
 *
 * <p>A <em>step</em> is one piece of advice that the operator carries out: the "to do" of the status, or the advice at the
 * end of a command. It includes the command's questions, and stopping the old signer or restarting the node if the same
 * text asks for that. A step counts even if its command is refused. Waiting is no step.
 *
 * <p>No step may repeat, and nothing may be signed twice. A printed command may be refused only for a reason that its
 * printer could not know: see {@link AdviceSteps}. {@link Outcome} lists the only states that need not reach signing.
 *
 * <p>Three detours do not count, because the advice cannot foresee them. If the operator offers a state file that was reset, the
 * count begins again at its refusal. If the file is lost and a command finds a later vote of the key, the operator needs
 * one more step to vouch for that vote. Without a terminal and without RPC, a chain that has no block costs one more step,
 * because the printed {@code --height} cannot be 0. The retirement of a wrong key does not count either, nor does
 * the refusal that offers a script the override.
 *
 * <p>The operator thinks about the key's last signatures only if a question or an advice asks for them. The exception is a
 * signature that RPC cannot show, which the security model lists as a risk.
 */
@NullMarked
final class AdviceTrial {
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

    final World world;
    private final AdviceSetup setup;
    private final WatchedWorld watched;
    private final Operator operator;
    private final AdviceScene scene;
    private final AdviceConditions conditions;
    private final AdviceSteps steps;
    private final TakeOverModel dialog;
    private final boolean beginsAtTerminal;
    private boolean choseNewChain;

    AdviceTrial(Fixtures fixtures, AdviceSetup setup, boolean beginsAtTerminal) throws IOException {
        this.setup = setup;
        this.beginsAtTerminal = beginsAtTerminal;
        scene = new AdviceScene(fixtures, setup);
        world = scene.world;
        watched = scene.watched;
        operator = scene.operator;
        conditions = new AdviceConditions(scene);
        steps = new AdviceSteps(scene, conditions);
        dialog = new TakeOverModel(scene, conditions, steps);
    }

    int steps() {
        return steps.count();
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
        new AdviceStart(scene, dialog).prepare();
        scene.sitAt(beginsAtTerminal);
        world.note("the operator begins: " + world.describe());
        if (setup.start() == Start.RETURNED || setup.start() == Start.WRONG_KEY_REPEATED) {
            follow(Advice.of(Remedy.run("chain take-over").with(Fixtures.CHAIN)), false);
        }
        int idleLooks = 0;
        while (!scene.signsSoon()) {
            ChainStatus line = watched.report().chain(Fixtures.CHAIN).orElseThrow();
            Advice advice = RemedyReport.advice(line.next(), line.remedies());
            world.note(world.describe() + "\n    status: " + line.cause() + ": " + line.next());
            RemedyWords.requireLookup(advice, Optional.empty());
            // A step that holds only "if the chain waits" is taken once waiting has not helped.
            if (follow(advice, idleLooks == AdviceScene.LOOKS - 1 && world.chain.waitsForUs())) {
                idleLooks = 0;
            } else if (++idleLooks == AdviceScene.LOOKS && world.halted) {
                world.note("the other validators return");
                world.setHalted(false);
                steps.allowAgain("while the others were away");
                idleLooks = 0;
            } else if (idleLooks == AdviceScene.LOOKS) {
                boolean proposed = world.highestSigned().step() == Step.PROPOSAL;
                Violation.require(
                        !world.isAboveAllSignatures(world.leader.mark())
                                && world.openSignatures().findAny().isPresent()
                                && (proposed || conditions.declined().sentence().contains("signed")),
                        "the advice leads on; it ends with: " + advice.sentence());
                return proposed ? Outcome.UNKNOWN_LAST_PROPOSAL : Outcome.UNKNOWN_LAST_VOTE;
            }
        }
        Violation.require(!world.signedTwice, "nothing is signed twice");
        if (setup.start().hadWrongKey()) {
            followToOk();
        }
        return operator.usedOverride ? Outcome.SIGNS_BY_OVERRIDE : Outcome.SIGNS;
    }

    private void followToOk() {
        for (int look = 0;
                look < AdviceScene.LOOKS && !watched.status().problems().isEmpty();
                look++) {
            ProblemReport worst = watched.status().problems().get(0);
            world.note("status: " + worst.cause() + ": " + worst.next());
            follow(RemedyReport.advice(worst.next(), worst.remedies()), true);
            watched.pass(AdviceScene.SECONDS_BETWEEN_LOOKS);
        }
        Violation.require(watched.status().problems().isEmpty(), "the advice leads to OK");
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
        boolean blocked = !conditions.arePossible(remedies, advice);
        if (remedies.isEmpty() || blocked) {
            // The restart that follows an override is no alternative to it.
            boolean hasOverride = offered.stream().anyMatch(RemedyWords::isOverride);
            List<Remedy> optional = offered.stream()
                    .filter(remedy -> !hasOverride || remedy.action() == RemedyAction.RUN)
                    .filter(remedy -> (alternatives || blocked) && remedy.optional())
                    .toList();
            remedies = RemedyWords.ways(optional).stream()
                    .filter(way -> conditions.arePossible(way, advice))
                    .findFirst()
                    .orElse(List.of());
        }
        if (remedies.isEmpty()) {
            return false;
        }
        String step = remedies.toString();
        world.note("> " + step);
        steps.add(step);
        for (Remedy remedy : remedies) {
            Optional<Advice> next = take(remedy);
            if (next.isPresent()) {
                world.note("printed: " + next.get().sentence());
                if (!follow(next.get(), true)
                        && !scene.hasTerminal()
                        && next.get().sentence().contains('"' + Statement.LOST + '"')) {
                    // Only a terminal takes that answer, as the advice says.
                    scene.sitAt(true);
                    steps.allowAgain("without a terminal");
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

    /** Returns the advice with which the step has ended early. */
    private Optional<Advice> take(Remedy remedy) {
        switch (remedy.action()) {
            case RESTART_NODE, START_NODE -> scene.restartNode();

            case RUN -> {
                choseNewChain |= remedy.arguments().contains("--new-chain");
                return name(remedy).equals("chain take-over") ? dialog.takeOver(remedy) : command(remedy);
            }
            default -> throw new Violation("the simulation can follow " + remedy);
        }
        return Optional.empty();
    }

    private Optional<Advice> command(Remedy remedy) {
        boolean waits = remedy.arguments().contains("--chain-waits");
        Plan end = switch (name(remedy)) {
            case "resume" -> operator.resume();
            case "state init" -> operator.init(scene.position(remedy).orElseThrow());
            case "state recover" -> recover(waits, remedy.arguments().contains("--height"));
            default -> scene.plan(new Claim.HigherMark(scene.position(remedy)), stated(remedy));
        };
        if (end instanceof Plan.Done) {
            world.nodes.resolveRefusals();
            // The last line of every command with --chain-waits asks for the restart.
            if (waits) {
                scene.restartNode();
            } else {
                scene.startNode();
            }
            return Optional.empty();
        }
        return steps.refusal(remedy, end);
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
}
