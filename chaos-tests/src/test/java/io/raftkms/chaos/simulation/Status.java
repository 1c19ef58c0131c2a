package io.raftkms.chaos.simulation;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.report.NextStep;
import io.raftkms.signer.signing.reason.HolderKind;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.signing.reason.RpcSituation;
import io.raftkms.signer.signing.reason.Situation;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The part of the status that concerns a key and its mark: it chooses the row of {@link NextStep} in the program's order.
 * Findings about members, relays and nodes need real processes, and are left to the history suite.
 */
record Status(World world) {
    /** So many blocks without our vote are no accident. */
    private static final int BLOCKS_TO_NOTICE = 4;

    /** Checks that a key which the cluster holds or recovers is not reported as fine while its healthy nodes cannot vote. */
    void checkTruth() {
        Leader leader = world.leader;
        boolean ours = leader.state().map(key -> !key.sealed()).orElse(leader.lost.isPresent());
        boolean waits = world.chain.waitsForUs();
        if (!ours || !world.nodesAreHealthy() || (!waits && world.blocksMissedByHealthyNodes() < BLOCKS_TO_NOTICE)) {
            return;
        }
        world.events.add(Event.STATUS_OF_SILENT_VALIDATOR);
        Optional<Advice> finding = read(waits);
        if (finding.isEmpty() && !waits && votesAgain()) {
            checkNextCommit();
            return;
        }
        Violation.require(finding.isPresent(), "the status is not OK while the validator's votes are missing");
        Violation.require(
                !waits || world.waitsForLostVote() || !finding.get().remedies().isEmpty(),
                "the status names a step while the chain waits for us");
    }

    /** The commits show the end of a silence only one block after the first vote. */
    private boolean votesAgain() {
        return world.nodes.answered() && world.openSignatures().anyMatch(world.chain::networkHas);
    }

    /** An OK that rests on a vote at the open height must come true, unless the chain can make no block. */
    private void checkNextCommit() {
        long open = world.chain.openHeight();
        world.runToNextBlock();
        Violation.require(
                world.halted || world.chain.lastVotedHeight() >= open,
                "the next commit has the validator's vote if the status is OK again");
    }

    /** The next step; empty if the status has no finding. */
    Optional<Advice> read(boolean stalled) {
        Leader leader = world.leader;
        if (leader.state().isEmpty()) {
            return Optional.of(leader.firstMarks.advice(world.fixtures.key));
        }
        KeyState key = leader.state().orElseThrow();
        if (key.sealed()) {
            return Optional.of(NextStep.movedOutOfFile(Fixtures.CHAIN));
        }
        NextStep next = nextStep(key, stalled);
        if (key.paused()) {
            return Optional.of(next.paused());
        }
        if (world.chain.jailed()) {
            return Optional.of(next.outsideTheSet(false));
        }
        Optional<OwnNodes.Refusal> refusal = world.nodes.refusal();
        if (refusal.isPresent()) {
            return Optional.of(
                    next.afterRefusal(ReasonCode.of(refusal.get().decision().reason())));
        }
        if (stalled) {
            return Optional.of(
                    world.rpc.answers()
                            ? next.halted(world.nodes.answered())
                            : Advice.of(Remedy.restartNode(Fixtures.CHAIN)));
        }
        return key.doubt().map(any -> next.unconfirmed());
    }

    private NextStep nextStep(KeyState key, boolean stalled) {
        boolean rpc = world.rpc.answers();
        boolean halted = stalled && (rpc || (world.nodes.refusal().isPresent() && !key.paused()));
        Situation situation = new Situation(
                        Fixtures.CHAIN,
                        "raftkms.toml",
                        new Situation.Holder(HolderKind.THIS_MEMBER, "a"),
                        rpc ? RpcSituation.CONFIRMS : RpcSituation.NONE,
                        halted ? OptionalLong.of(world.chain.openHeight()) : OptionalLong.empty())
                .about(world.nodes
                        .refusal()
                        .filter(last -> !key.paused())
                        .map(last -> new Situation.Request(
                                Optional.of(last.asked()),
                                Optional.of(last.decision().last()),
                                false,
                                Optional.empty()))
                        .orElse(Situation.Request.NONE));
        return new NextStep(
                KeyReport.of(key),
                situation,
                Optional.of(halted ? world.chain.closedHeight() : world.chain.height())
                        .filter(height -> rpc && (halted || height > 0)),
                Optional.empty(),
                world.leader.home().recovered()
                        && key.lacksStateFile()
                        && key.seal().isEmpty(),
                false,
                false,
                rpc && world.chain.height() == 0);
    }
}
