package io.raftkms.chaos.simulation;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.service.api.KeyReport;
import io.raftkms.signer.service.plan.NextStep;
import io.raftkms.signer.service.plan.Plan;
import io.raftkms.signer.service.plan.Statement;
import io.raftkms.signer.signing.reason.HolderKind;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.reason.RpcSituation;
import io.raftkms.signer.signing.reason.Situation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Ends the faults, and follows the remedies of the status and of refused commands until the cluster's votes count. */
record Healing(World world, Operator operator) {

    private static final int ROUNDS = 12;
    private static final int NESTED_REFUSALS = 3;

    /** Returns false for {@link Risk#HALT_WITHOUT_FILE}. */
    boolean run() {
        operator.submissions.stopKilling();
        world.setHalted(false);
        if (world.rpc.mode() != ModelRpc.Mode.ABSENT) {
            world.rpc.set(ModelRpc.Mode.CURRENT);
        }
        // Without RPC the status cannot see the validator set.
        if (!world.rpc.answers()) {
            world.chain.unjail();
        }
        String last = "";
        for (int round = 0; round < ROUNDS; round++) {
            boolean inCluster = world.leader.is(state -> !state.sealed());
            if (inCluster && world.signer != World.Signer.CLUSTER) {
                world.startNode(World.Signer.CLUSTER, false);
            }
            long before = world.chain.height();
            world.run(8 + 2 * round);
            if (world.answered
                    && world.chain.lastVotedHeight() > before
                    && world.leader.is(state -> state.doubt().isEmpty())) {
                return true;
            }
            List<Remedy> remedies = status(world.watchForStall());
            world.note(world.describe());
            boolean wasOut = world.leader.is(KeyState::sealed);
            last = follow(remedies, NESTED_REFUSALS);
            if (wasOut && world.leader.is(KeyState::sealed)) {
                takeBackAsTheManualSays();
            }
        }
        if (world.chain.waitsForUs() && world.leader.is(this::needsFileThatNobodyHas)) {
            world.risks.add(Risk.HALT_WITHOUT_FILE);
            return false;
        }
        throw new Violation(
                "the remedies bring the chain back; they end with: " + last.replaceAll("(?<![-0-9])[0-9]+", "N"));
    }

    /** The status names only the way with a state file above the seal. */
    private void takeBackAsTheManualSays() {
        world.rpc.set(ModelRpc.Mode.CURRENT);
        if (!(operator.takeOver() instanceof Plan.Done)
                && !world.usedElsewhere
                && world.isAboveAllSignatures(world.leader.mark())) {
            // The next round imports this export with --never-used-elsewhere.
            new Exits(world, operator).remove(Optional.empty(), true);
        }
    }

    private boolean needsFileThatNobodyHas(KeyState key) {
        HeightRoundStep file = World.positionOf(world.file());
        boolean unusable = file.height() == 0
                || !world.isAboveAllSignatures(file)
                || isFromBeforeReset(file)
                || key.mark().height() - file.height() > Command.Raise.LATE_FILE_BELOW
                || key.seal().filter(seal -> file.compareTo(seal.at()) <= 0).isPresent();
        boolean recoverable = key.seal().isEmpty()
                && world.leader.lost.filter(old -> !old.lackedStateFile()).isPresent();
        boolean reset = key.mark().height() > world.chain.height() + 1;
        return (key.sealed() || key.lacksStateFile()) && unusable && !recoverable && !reset;
    }

    private boolean isFromBeforeReset(HeightRoundStep file) {
        return file.height() > world.chain.height() + 1;
    }

    /** Chooses the row of {@link NextStep} in the order of the status. */
    private List<Remedy> status(boolean stalled) {
        Leader leader = world.leader;
        if (leader.state().isEmpty()) {
            return required(leader.firstMarks.advice(world.fixtures.key));
        }
        KeyState key = leader.state().orElseThrow();
        if (key.sealed()) {
            return NextStep.movedOutOfFile(Fixtures.CHAIN).remedies();
        }
        boolean rpc = world.rpc.answers();
        boolean halted = stalled && (rpc || (world.refusal.isPresent() && !key.paused()));
        Situation situation = new Situation(
                        Fixtures.CHAIN,
                        "raftkms.toml",
                        new Situation.Holder(HolderKind.THIS_MEMBER, "a"),
                        rpc ? RpcSituation.CONFIRMS : RpcSituation.NONE,
                        halted ? OptionalLong.of(world.chain.height() + 1) : OptionalLong.empty())
                .about(world.refusal
                        .filter(last -> !key.paused())
                        .map(last -> new Situation.Request(
                                Optional.of(last.asked()),
                                Optional.of(last.decision().last()),
                                false,
                                Optional.empty()))
                        .orElse(Situation.Request.NONE));
        NextStep next = new NextStep(
                KeyReport.of(key),
                situation,
                Optional.of(world.chain.height()).filter(height -> rpc && (halted || height > 0)),
                leader.home().recovered() && key.lacksStateFile() && key.seal().isEmpty(),
                false,
                false);
        if (key.paused()) {
            return required(next.paused());
        }
        if (world.chain.jailed()) {
            return next.outsideTheSet(false).remedies();
        }
        if (world.refusal.isPresent()) {
            return required(next.afterRefusal(
                    ReasonCode.of(world.refusal.get().decision().reason())));
        }
        if (stalled) {
            return rpc ? required(next.halted(world.answered)) : List.of(Remedy.restartNode(Fixtures.CHAIN));
        }
        return key.doubt().isPresent() ? required(next.unconfirmed()) : List.of();
    }

    /** A lowering is optional, because only the operator can know that the chain was reset. */
    private List<Remedy> required(Advice advice) {
        if (world.leader.mark().nextHeight() > world.chain.height() + 1
                && advice.remedies().stream()
                        .anyMatch(remedy -> remedy.command().contains("lower"))) {
            return advice.remedies();
        }
        return advice.remedies().stream().filter(remedy -> !remedy.optional()).toList();
    }

    /** The operator can see whether the chain waits, which is the condition of some optional remedies. */
    private List<Remedy> afterFailure(Advice advice) {
        return advice.remedies().stream()
                .filter(remedy -> !remedy.optional()
                        || ((remedy.arguments().contains("--chain-waits") || raisesToAVote(remedy))
                                && world.chain.waitsForUs()))
                .toList();
    }

    private static boolean raisesToAVote(Remedy remedy) {
        return remedy.command().contains("raise")
                && remedy.arguments().contains("--step")
                && !remedy.arguments().contains("--chain-waits");
    }

    /** Returns how the last step ended. */
    private String follow(List<Remedy> remedies, int depth) {
        String last = "waiting";
        for (Remedy remedy : remedies) {
            world.note("> " + remedy);
            Plan end = take(remedy);
            if (end.equals(new Plan.Ask(Statement.CHAIN_WAITS))
                    && world.chain.waitsForUs()
                    && operator.raiseToLastSignature() instanceof Plan.Done) {
                world.risks.add(Risk.POSITION_TYPED_BY_HAND);
                end = take(remedy);
            }
            last = remedy.toString();
            // The advice says to go on if the mark already covers the file.
            boolean covered = remedy.arguments().contains("--raise")
                    && World.positionOf(world.file()).compareTo(world.leader.mark()) <= 0;
            if (!(end instanceof Plan.Done) && !covered) {
                Optional<Failure> failure = Submissions.failure(end);
                List<Remedy> next =
                        failure.map(why -> afterFailure(why.advice())).orElse(List.of());
                return depth > 0 && !next.isEmpty()
                        ? follow(next, depth - 1)
                        : last + ": " + failure.map(Failure::detail).orElse("a false statement");
            }
        }
        return last;
    }

    private Plan take(Remedy remedy) {
        switch (remedy.action()) {
            case RUN -> {
                if (raisesToAVote(remedy)) {
                    // The advice holds only if the key has signed nothing later, which the operator must find out.
                    world.risks.add(Risk.POSITION_TYPED_BY_HAND);
                    return operator.raiseToLastSignature();
                }
                return command(String.join(" ", remedy.command()), remedy.arguments());
            }
            case RESTART_NODE, START_NODE -> world.startNode(World.Signer.CLUSTER, false);
            case STOP_OTHER_SIGNER -> world.stopFileSigner();
            case UNJAIL -> world.chain.unjail();
            default -> throw new Violation("the simulation can follow " + remedy);
        }
        return new Plan.Done();
    }

    private Plan command(String name, List<String> arguments) {
        boolean waits = arguments.contains("--chain-waits");
        Optional<String> height = arguments.stream()
                .dropWhile(word -> !word.equals("--height"))
                .skip(1)
                .findFirst();
        if (arguments.contains("--rpc")) {
            world.rpc.set(ModelRpc.Mode.CURRENT);
        }
        return switch (name) {
            case "chain take-over" -> takeOver(arguments.contains("--state"), waits);
            case "state import" -> operator.giveFile(world.file(), false, waits);
            case "state raise" -> waits ? raiseOrImport(height.map(Long::valueOf)) : operator.raise();
            case "state recover" -> operator.recover(waits, height.isPresent());
            case "state confirm" -> operator.confirm();
            case "state lower" -> {
                // A ledger of version 4 names the upgrade only in the sentence of its refusal.
                operator.upgrade();
                yield operator.lower();
            }
            case "pause" -> operator.pause();
            case "resume" -> operator.resume();
            case "cluster finalize-upgrade" -> operator.upgrade();
            default -> throw new Violation("the simulation can follow " + name);
        };
    }

    private Plan takeOver(boolean withFile, boolean waits) {
        if (world.leader.state().isEmpty() && world.chain.highestSigned().isEmpty()) {
            return operator.takeOverNewChain();
        }
        return withFile ? operator.giveFile(world.file(), true, waits) : operator.takeOver();
    }

    /** The advice holds only if the key has not voted at the halted height. If it has, its state file shows the vote. */
    private Plan raiseOrImport(Optional<Long> height) {
        Plan end = operator.raiseForWaitingChain(height);
        return end instanceof Plan.Ask && !isFromBeforeReset(World.positionOf(world.file()))
                ? operator.giveFile(world.file(), true, true)
                : end;
    }
}
