package io.raftkms.chaos.simulation;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.message.RemedyAction;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.marks.plan.Plan;
import java.util.List;
import java.util.Optional;

/** Ends the faults, and follows the remedies of the status and of refused commands until the cluster's votes count. */
record Healing(World world, Operator operator) {

    private static final int ROUNDS = 12;
    private static final int NESTED_REFUSALS = 3;

    /** Returns false for {@link Risk#HALT_WITHOUT_FILE} and {@link Risk#HALT_BY_LOST_VOTE}. */
    boolean run() {
        operator.submissions.stopKilling();
        operator.interruptAt(0);
        world.setHalted(false);
        world.nodes.withPeers(false).forEach(world::regainPeers);
        if (world.rpc.mode() != ModelRpc.Mode.ABSENT) {
            world.rpc.set(ModelRpc.Mode.CURRENT);
        }
        // Without RPC the status cannot see the validator set.
        if (world.rpc.mode() == ModelRpc.Mode.ABSENT) {
            world.chain.unjail();
        }
        String last = "";
        for (int round = 0; round < ROUNDS; round++) {
            boolean inCluster = world.leader.is(state -> !state.sealed());
            if (inCluster && world.signer != World.Signer.CLUSTER) {
                world.startNodes(World.Signer.CLUSTER, false);
            } else if (inCluster) {
                world.nodes.stopped().forEach(node -> world.nodes.start(node, false));
            }
            long before = world.chain.closedHeight();
            world.run(8 + 2 * round);
            if (world.nodes.answered()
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
        if (world.waitsForLostVote()) {
            world.risks.add(Risk.HALT_BY_LOST_VOTE);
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
        boolean reset = key.mark().height() > world.chain.openHeight();
        return (key.sealed() || key.lacksStateFile()) && unusable && !recoverable && !reset;
    }

    private boolean isFromBeforeReset(HeightRoundStep file) {
        return file.height() > world.chain.openHeight();
    }

    private List<Remedy> status(boolean stalled) {
        // The operator wants the validator back, which is the condition of the steps for a sealed or jailed key.
        boolean wanted = world.leader.is(key -> key.sealed() || (world.chain.jailed() && !key.paused()));
        return new Status(world)
                .read(stalled)
                .map(advice -> wanted ? advice.remedies() : required(advice))
                .orElse(List.of());
    }

    /** A lowering is optional, because only the operator can know that the chain was reset. */
    private List<Remedy> required(Advice advice) {
        if (world.leader.mark().nextHeight() > world.chain.openHeight()
                && advice.remedies().stream()
                        .anyMatch(remedy -> remedy.command().contains("lower"))) {
            return advice.remedies();
        }
        List<Remedy> required =
                advice.remedies().stream().filter(remedy -> !remedy.optional()).toList();
        List<Remedy> override = advice.remedies().stream()
                .dropWhile(remedy -> !remedy.optional() || !remedy.arguments().contains("--chain-waits"))
                .toList();
        // The override is for an operator without the state file that the required steps need.
        HeightRoundStep file = World.positionOf(world.file());
        boolean hasFile = file.height() > 0 && world.isAboveAllSignatures(file) && !isFromBeforeReset(file);
        return !override.isEmpty() && world.chain.waitsForUs() && (required.isEmpty() || !hasFile)
                ? override
                : required;
    }

    /** The operator can see whether the chain waits, which is the condition of some optional remedies. */
    private List<Remedy> afterFailure(Advice advice) {
        // The operator also knows that no node serves RPC, which is the condition for stopping the old signer first.
        List<Remedy> withoutRpc = advice.remedies().stream()
                .dropWhile(remedy -> !remedy.optional() || remedy.action() != RemedyAction.STOP_OTHER_SIGNER)
                .limit(2)
                .toList();
        if (!withoutRpc.isEmpty()) {
            return withoutRpc;
        }
        return advice.remedies().stream()
                .filter(remedy -> !remedy.optional()
                        || ((remedy.arguments().contains("--chain-waits") || raisesToAVote(remedy))
                                && world.chain.waitsForUs()))
                .toList();
    }

    private static boolean raisesToAVote(Remedy remedy) {
        return remedy.command().contains("raise") && remedy.arguments().contains("--step");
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
            // The command's last line says so, and the advice of a refusal does not repeat it.
            if (end instanceof Plan.Done
                    && depth < NESTED_REFUSALS
                    && remedy.arguments().contains("--chain-waits")) {
                world.startNodes(World.Signer.CLUSTER, false);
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
                    return remedy.arguments().contains("--chain-waits")
                            ? operator.raiseForWaitingChain(
                                    Optional.of(world.highestSigned()),
                                    remedy.arguments().contains("--ignore-rpc"))
                            : operator.raiseToLastSignature();
                }
                return command(String.join(" ", remedy.command()), remedy.arguments());
            }
            case RESTART_NODE, START_NODE -> world.startNodes(World.Signer.CLUSTER, false);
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
            world.rpc.useIndependentNode();
        }
        return switch (name) {
            case "chain take-over" ->
                arguments.contains("--ignore-rpc")
                        ? operator.giveFile(world.file(), true, true, Statement.IGNORE_RPC)
                        : takeOver(arguments.contains("--state"), waits);
            case "state import" -> operator.giveFile(world.file(), false, waits);
            case "state raise" ->
                waits
                        ? raiseOrImport(height.map(any -> operator.endOfNewest()), arguments.contains("--ignore-rpc"))
                        : operator.raise();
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
    private Plan raiseOrImport(Optional<HeightRoundStep> floor, boolean ignoreRpc) {
        Plan end = operator.raiseForWaitingChain(floor, ignoreRpc);
        return end instanceof Plan.Ask && !isFromBeforeReset(World.positionOf(world.file()))
                ? operator.giveFile(world.file(), true, true)
                : end;
    }
}
