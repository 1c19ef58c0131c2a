package io.raftkms.chaos.simulation;

import static io.raftkms.chaos.simulation.RemedyWords.stated;
import static io.raftkms.chaos.simulation.RemedyWords.value;

import io.raftkms.chaos.simulation.AdviceSetup.StateFileIs;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.operator.chain.TakeOverOptions;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Stands for the dialog of {@code chain take-over}, which needs a member's socket and a terminal. It repeats the order in
 * which that dialog runs the plans. Without a terminal, the operator gets the dialog's own advice.
 */
@NullMarked
final class TakeOverModel {
    private static final Set<Statement> SUSPECTED_HALT = Set.of(Statement.OLD_SIGNER_STOPPED, Statement.CHAIN_WAITS);

    private final AdviceScene scene;
    private final AdviceConditions conditions;
    private final AdviceSteps steps;
    private final AdviceSetup setup;
    private final World world;
    private final Operator operator;
    /** The file that the running takeover uses. */
    private Optional<Path> used = Optional.empty();

    TakeOverModel(AdviceScene scene, AdviceConditions conditions, AdviceSteps steps) {
        this.scene = scene;
        this.conditions = conditions;
        this.steps = steps;
        setup = scene.setup;
        world = scene.world;
        operator = scene.operator;
    }

    /** Returns the advice with which the takeover has ended early. */
    Optional<Advice> takeOver(Remedy remedy) {
        if (remedy.arguments().equals(List.of(Fixtures.CHAIN, "--old-signer-stopped"))) {
            // This is printed only with the words "on a terminal".
            scene.sitAt(true);
        }
        if (scene.position(remedy).filter(at -> at.height() == 0).isPresent()) {
            // The usage error for --height 0 names the three ways that can replace it.
            steps.exemptOne();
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
        if (end instanceof Plan.Ask && !scene.hasTerminal()) {
            return Optional.of(withoutTerminal(remedy));
        }
        if (!(end instanceof Plan.Done)) {
            return steps.refusal(remedy, end);
        }
        if (remedy.arguments().contains("--chain-waits") || remedy.arguments().contains("--new-chain")) {
            scene.restartNode();
            return Optional.empty();
        }
        if (remedy.arguments().contains("--no-wait")) {
            return Optional.empty();
        }
        scene.startNode();
        for (int look = 0; look < AdviceScene.LOOKS && !scene.signsSoon(); look++) {
            if (scene.waitsAt().isPresent()
                    && world.leader.is(key -> key.doubt().isPresent() && !key.lacksStateFile())) {
                return open(remedy);
            }
        }
        return Optional.empty();
    }

    private boolean findsFile(Remedy remedy) {
        return world.chainInFile
                && Collections.disjoint(remedy.arguments(), Set.of("--state", "--height", "--new-chain", "--yes"))
                && world.leader.ledger.keys().isEmpty()
                && World.positionOf(scene.content(AdviceScene.FOUND_FILE)).height() > 0;
    }

    /** Runs the takeover up to the enrollment. */
    Plan enrol(Remedy remedy) {
        Set<Statement> stated = stated(remedy);
        if (findsFile(remedy) && !(scene.hasTerminal() && setup.file() == StateFileIs.OUTDATED)) {
            used = Optional.of(AdviceScene.FOUND_FILE);
            if (scene.hasTerminal()) {
                // The dialog reads the file again if the old signer has written it before the stop.
                world.stopFileSigner();
            }
            Plan end = scene.plan(files(), Set.of());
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
            return scene.plan(files(), stated);
        }
        if (remedy.arguments().contains("--new-chain")) {
            return operator.takeOverNewChain();
        }
        Optional<HeightRoundStep> floor = scene.position(remedy);

        boolean waits = stated.remove(Statement.CHAIN_WAITS);
        if (waits) {
            stated.add(Statement.NO_STATE_FILE);
        }
        Plan end = scene.plan(new Claim.ChainHeight(floor.map(HeightRoundStep::height)), stated);
        return waits && end instanceof Plan.Done ? scene.plan(new Claim.HigherMark(floor), stated(remedy)) : end;
    }

    /** The dialog's question whether the chain waits. Any question about the key's past is the plan's. */
    private Optional<Advice> open(Remedy remedy) {
        Remedy statement = Remedy.run("chain take-over")
                .with("--chain-waits")
                .withIf(used.isPresent(), "--state", used.orElse(AdviceScene.FOUND_FILE));
        Optional<Failure> early = Submissions.failure(operator.firstPlan(scene.intent(opening(), SUSPECTED_HALT)));
        if (early.filter(why -> why.code() == MessageCode.WATCH_NOT_DONE).isPresent()) {
            return early.map(Failure::advice);
        }
        if (!scene.hasTerminal() && early.isEmpty()) {
            return Optional.of(withoutTerminal(remedy));
        }
        if (!conditions.isPossible(
                statement, Advice.of("If another signer has signed there, the key can double-sign."))) {
            return Optional.empty();
        }
        Plan end = scene.plan(opening(), SUSPECTED_HALT);
        if (!(end instanceof Plan.Done)) {
            return steps.refusal(remedy, end);
        }
        scene.restartNode();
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
                scene.position(given).map(HeightRoundStep::height),
                stated(given),
                RpcAddresses.NONE,
                Remedy.run("chain take-over").with(Fixtures.CHAIN),
                (chain, key) -> {});
        boolean rejected = scene.waitsAt().isPresent()
                && (used.isEmpty()
                        ? !setup.rpc()
                        : operator.firstPlan(scene.intent(opening(), SUSPECTED_HALT)) instanceof Plan.Ask ask
                                && ask.statement() == Statement.NEVER_SIGNED);
        Advice printed = options.withoutQuestions(used.stream().toList(), scene.waitsAt(), rejected);
        boolean omits = RemedyWords.ways(printed.remedies()).stream()
                .noneMatch(way ->
                        way.getLast().arguments().contains("--chain-waits") && conditions.arePossible(way, printed));
        if (!omits) {
            return printed;
        }
        // The command without that option changes nothing for a key that is enrolled.
        return world.leader.is(key -> !key.sealed())
                ? Advice.NONE
                : options.withoutQuestions(used.stream().toList(), OptionalLong.empty(), false);
    }

    private Claim files() {
        return new Claim.FromFiles(List.of(new SignerFile("state.json", scene.content(used.orElseThrow()))), true);
    }
}
