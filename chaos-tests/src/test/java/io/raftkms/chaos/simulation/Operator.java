package io.raftkms.chaos.simulation;

import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.daemon.admin.ConfirmCommands;
import io.raftkms.signer.marks.plan.ChainProbe;
import io.raftkms.signer.marks.plan.Facts;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.LinkedNodes;
import io.raftkms.signer.marks.plan.Plan;
import io.raftkms.signer.marks.plan.Planned;
import io.raftkms.signer.marks.plan.RecoveryRule;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The commands that give a key its mark. The operator may pick any file, but makes only true statements. A command ends
 * with {@link Plan.Ask} if it needs a statement that would be false. There is one exception: the operator relies on a
 * command to find a vote that a known node or the network has, and does not look at each node first. Whoever gives an override or a file
 * vouches for the nodes that cannot be read, and so does that only if none of them holds a higher vote.
 */
final class Operator {
    static final String DECLINED = "the operator heeds a warning";

    final Submissions submissions;
    /** Whether a plan has let the key sign on the operator's word. */
    boolean usedOverride;

    private final World world;
    private final KeyId key;
    private int interruptedAt;
    private boolean careful = true;
    private Optional<Desk> desk = Optional.empty();

    private record Desk(boolean terminal, BooleanSupplier hasFile, Predicate<Advice> heeds) {}

    Operator(World world) {
        this.world = world;
        this.key = world.fixtures.key;
        this.submissions = new Submissions(world);
    }

    /** The next command that gets to this question is interrupted there; 0 for none. */
    void interruptAt(int question) {
        interruptedAt = question;
    }

    /**
     * From now on, the operator states that the chain waits whenever it is halted, and leaves every check to the
     * command. This operator looks the height up, but knows nothing about the key's votes, and so never types "never".
     */
    void relyOnCommands() {
        careful = false;
    }

    Plan init(HeightRoundStep mark) {
        world.stopFileSigner();
        Claim claim = new Claim.FirstMark(new Enrolment.Floor(mark, Optional.empty()));
        return run("state init", Intent.of(key, claim), seesStall());
    }

    Plan takeOver() {
        Claim claim = new Claim.ChainHeight(Optional.empty());
        return run(
                "take-over",
                world.signer == World.Signer.FILE
                        ? Intent.takeOver(key, claim)
                        : Intent.takeOver(key, claim, Statement.OLD_SIGNER_STOPPED),
                seesStall());
    }

    Plan takeOverNewChain() {
        world.stopFileSigner();
        return run(
                "take-over --new-chain",
                Intent.takeOver(
                        key,
                        new Claim.FirstMark(
                                new Enrolment.NewChain(world.chain.height() == 0 ? world.chain.openHeight() : 1))),
                seesStall());
    }

    /** The old signer still runs, so the plan must object before the question that stops it. */
    void takeOverWrongKey() {
        KeyId wrong = world.fixtures.wrongKey;
        Planned planned = Gate.plan(
                Intent.takeOver(wrong, new Claim.ChainHeight(Optional.empty())), facts(world.rpc.probe(wrong, false)));
        // To an independent node, a wrong key looks like that of a jailed validator.
        String address = ConsensusAddress.of(wrong.publicKey()).hex();
        boolean warned = world.rpc.isIndependent()
                && planned.notes().stream().anyMatch(note -> note.sentence().contains(address));
        Violation.require(
                warned || planned.plan() instanceof Plan.Refuse, "a wrong key is reported while the old signer runs");
    }

    /** {@code chain take-over --state}, or {@code state import --raise}. */
    Plan giveFile(byte[] file, boolean takeOver, boolean chainWaits, Statement... further) {
        world.stopFileSigner();
        boolean stalled = seesStall();
        HeightRoundStep at = World.positionOf(file);
        world.note("the file is at " + at + (chainWaits ? ", with --chain-waits" : ""));
        Set<Statement> stated = EnumSet.of(Statement.OLD_SIGNER_STOPPED, further);
        if (chainWaits) {
            if (!stalled || !mayStateChainWaits(at, true)) {
                return new Plan.Ask(Statement.CHAIN_WAITS);
            }
            stated.add(Statement.CHAIN_WAITS);
        }
        if (world.leader.is(KeyState::sealed) && !world.usedElsewhere) {
            stated.add(Statement.NEVER_USED_ELSEWHERE);
        }
        if (world.leader.state().isEmpty()) {
            world.importedOldFile = !world.isAboveAllSignatures(at);
            world.importedBlindly = world.importedOldFile && !rpcShowsEveryVote();
        }
        Claim claim = new Claim.FromFiles(List.of(new SignerFile("state.json", file)), true);
        return run(
                takeOver ? "take-over --state" : "state import",
                new Intent(key, claim, takeOver, Stage.PREPARATION, stated, Map.of()),
                stalled);
    }

    Plan importGrown(byte[] file) {
        List<SignerFile> files = List.of(new SignerFile("grown.json", file));
        return run("state import", Intent.of(key, new Claim.FromFiles(files, false)), seesStall());
    }

    /** Raises the mark to the chain's newest block. */
    Plan raise() {
        boolean stalled = seesStall();
        return run("state raise", Intent.of(key, new Claim.HigherMark(Optional.of(endOfNewest()))), stalled);
    }

    Plan raiseToLastSignature() {
        return run("state raise", Intent.of(key, new Claim.HigherMark(Optional.of(world.highestSigned()))), true);
    }

    Plan raiseForWaitingChain(Optional<HeightRoundStep> floor, boolean ignoreRpc) {
        if (!seesStall()
                || !(mayStateChainWaits(floor.orElse(HeightRoundStep.ZERO), floor.isPresent())
                        || (!ignoreRpc && networkWouldTell()))) {
            return new Plan.Ask(Statement.CHAIN_WAITS);
        }
        Claim claim = new Claim.HigherMark(floor);
        return ignoreRpc
                ? run(
                        "state raise --chain-waits --ignore-rpc",
                        Intent.of(key, claim, Statement.CHAIN_WAITS, Statement.IGNORE_RPC),
                        true)
                : run("state raise --chain-waits", Intent.of(key, claim, Statement.CHAIN_WAITS), true);
    }

    Plan pause() {
        boolean movedOut = world.leader.lost.filter(RecoveryRule.OldKey::sealed).isPresent();
        if (world.leader.is(state -> RecoveryRule.keepsItsPause(state, true, any -> movedOut))) {
            return new Plan.Done();
        }
        return submit("pause", new Command.Pause(new KeySelection.One(key), new Pause(OptionalLong.empty())));
    }

    Plan resume() {
        return run("resume", Intent.of(key, new Claim.Resumption()), false);
    }

    Plan confirm() {
        return submissions.run("state confirm", false, repeated -> ConfirmCommands.plan(key, world.leader.state()));
    }

    Plan upgrade() {
        return submit("finalize-upgrade", new Command.FinalizeUpgrade(KnownVersions.newest()));
    }

    /** Lowers the mark to the chain's newest block, or to the key's last vote above that block. */
    Plan lower() {
        HeightRoundStep to = Collections.max(List.of(endOfNewest(), world.highestSigned()));
        world.overrideFiles();
        Optional<String> refusal = world.leader.submit(new Command.Lower(key, to, true, "the chain was reset"));
        world.note("state lower: " + refusal.orElse("done"));
        return refusal.<Plan>map(why -> new Plan.Refuse(MessageCode.LOWER_REFUSED, why))
                .orElseGet(Plan.Done::new);
    }

    Plan recover(boolean chainWaits, boolean givesHeight) {
        boolean stalled = seesStall();
        ChainProbe probe = probe(stalled);
        RecoveryRule.OldKey old = world.leader.lost.orElseThrow();
        if (chainWaits
                && !(stalled
                        && (mayStateChainWaits(old.lowerBound(), givesHeight)
                                || (!givesHeight && networkWouldTell())))) {
            return new Plan.Ask(Statement.CHAIN_WAITS);
        }
        OptionalLong newest = OptionalLong.of(world.chain.closedHeight());
        Function<OptionalLong, Plan> rule = confirmed -> RecoveryRule.plan(
                new RecoveryRule.Facts(
                        old,
                        world.leader.ledger,
                        true,
                        Optional.empty(),
                        new RecoveryRule.Claims(chainWaits, givesHeight ? newest : OptionalLong.empty(), confirmed),
                        this::linkedNodes),
                probe);
        String name = "state recover" + (chainWaits ? " --chain-waits" : "") + (givesHeight ? " --height" : "");
        if (interruptedAt > 0) {
            interruptedAt = 0;
            if (submissions.run(name, true, repeated -> rule.apply(OptionalLong.empty())) instanceof Plan.Ask) {
                world.events.add(Event.INTERRUPTED);
            }
        }
        return submissions.run(name, true, repeated -> {
            Plan plan = rule.apply(OptionalLong.empty());
            usedOverride |= givesHeight;
            Submissions.failure(plan).ifPresent(why -> RemedyWords.requireLookup(why.advice(), Optional.empty()));
            // An explorer cannot show that the RPC node of a running chain is a few blocks behind.
            return plan instanceof Plan.Ask ask
                            && (!stalled || ask.height() == newest.getAsLong() || ask.height() == world.chain.height())
                    ? rule.apply(OptionalLong.of(ask.height()))
                    : plan;
        });
    }

    /** @param vouches whether the command gets a height or a file */
    boolean mayStateChainWaits(HeightRoundStep given, boolean vouches) {
        return !careful
                || hasNoOpenVoteAbove(given)
                || world.openSignatures().limit(1).anyMatch(vouches ? world.rpc::shows : world.rpc::hasWitness);
    }

    /** Whether a command that hears the network must find the last vote. {@link HaltedChainCasesTest} has the other cases. */
    boolean networkWouldTell() {
        return world.rpc.mode() != ModelRpc.Mode.ABSENT
                && world.rpc.mode() != ModelRpc.Mode.LAGGING
                && world.nodes.withPeers(false).stream().noneMatch(world.chain::hasHeardOthers)
                && world.openSignatures()
                        .limit(1)
                        .anyMatch(at -> at.step() != Position.PROPOSAL && world.chain.networkHas(at));
    }

    private boolean rpcShowsEveryVote() {
        return world.rpc.isCurrent()
                && world.openSignatures()
                        .filter(at -> at.step() != Position.PROPOSAL)
                        .allMatch(world.rpc::shows);
    }

    private boolean hasNoOpenVoteAbove(HeightRoundStep given) {
        return Stream.of(given, world.leader.mark(), endOfNewest()).anyMatch(world::isAboveAllSignatures);
    }

    HeightRoundStep endOfNewest() {
        return HeightRoundStep.endOf(world.chain.closedHeight());
    }

    /** An operator who only follows the manual has seen the halt earlier, and gives gossip no time. */
    private boolean seesStall() {
        return !careful || world.watchForStall();
    }

    private Plan submit(String name, Command.Ungated command) {
        return submissions.run(name, false, repeated -> Gate.pass(command));
    }

    /**
     * The operator reads each question to the letter, and may have no state file or no terminal.
     *
     * @param heeds the warnings for which the operator declines the next question. The command then ends with that warning
     */
    void sitAt(boolean terminal, BooleanSupplier hasFile, Predicate<Advice> heeds) {
        desk = Optional.of(new Desk(terminal, hasFile, heeds));
    }

    /** Runs a command exactly as it was printed. */
    Plan run(String name, Intent intent) {
        return run(name, intent, seesStall());
    }

    /** The first plan of a command, which changes nothing. */
    Plan firstPlan(Intent intent) {
        return plan(intent, new Reading(false));
    }

    private Plan run(String name, Intent intent, boolean stalled) {
        if (intent.claim() instanceof Claim.FromFiles given) {
            given.files().forEach(file -> world.show(file.content()));
        }
        if (intent.has(Statement.IGNORE_HIGHER_STATE) || isNewChain(intent)) {
            world.overrideFiles();
        }
        Reading chain = new Reading(stalled);
        boolean wasReady = interrupt(intent, chain);
        Plan end = submissions.run(
                name, false, repeated -> answered(repeated ? intent.at(Stage.REPETITION) : intent, chain));
        Violation.require(
                !wasReady || end instanceof Plan.Done || submissions.wasKilled(end),
                "an interrupted " + name + " can be repeated");
        if (world.leader.is(state -> !state.sealed() && !state.pausedForRecovery())) {
            Violation.require(world.signer != World.Signer.FILE, "the operator is asked to stop the old signer");
            world.fileMayRun = false;
        }
        // A careful operator accepts the risk of a testnet that was reset, as with a lowering.
        boolean overrides = careful
                && isShownAboveChain()
                && Submissions.failure(end)
                        .filter(why -> why.advice().sentence().contains("--ignore-higher-state"))
                        .isPresent();
        return overrides ? run(name, intent.statingIf(true, Statement.IGNORE_HIGHER_STATE), stalled) : end;
    }

    private static boolean isNewChain(Intent intent) {
        return intent.claim() instanceof Claim.FirstMark first && first.enrolment() instanceof Enrolment.NewChain;
    }

    private boolean isShownAboveChain() {
        return world.shown()
                .filter(shown -> shown.at().compareTo(world.highestSigned()) > 0)
                .isPresent();
    }

    /** Whether the operator has typed "never", or has given an option that the security model lists, now or at the launch. */
    private boolean choseOverride(Intent intent) {
        return Stream.of(Statement.NEVER_SIGNED, Statement.IGNORE_RPC, Statement.NEVER_USED_ELSEWHERE)
                        .anyMatch(intent::has)
                || isNewChain(intent)
                || (world.chain.height() == 0 && world.leader.is(key -> key.enrolment() instanceof Enrolment.NewChain));
    }

    /**
     * Runs a command until the operator has done what its question asks, and loses the connection before the answer.
     *
     * @return whether the command was interrupted, and would have succeeded otherwise
     */
    private boolean interrupt(Intent intent, Reading chain) {
        boolean hadRpc = world.rpc.answers();
        Intent asked = intent;
        for (int question = 1; question <= interruptedAt && plan(asked, chain) instanceof Plan.Ask ask; question++) {
            Optional<String> reply = reply(ask, chain);
            if (reply.isEmpty()) {
                break;
            }
            asked = asked.answering(ask, reply.get());
            if (question == interruptedAt) {
                interruptedAt = 0;
                world.note("interrupted at " + ask.statement());
                world.events.add(Event.INTERRUPTED);
                if (hadRpc && !world.rpc.answers()) {
                    world.events.add(Event.INTERRUPTED_WITHOUT_RPC);
                }
                return isReady(plan(asked, chain));
            }
        }
        return false;
    }

    /** Every check comes before the question that stops the old signer. */
    private static boolean isReady(Plan next) {
        return next instanceof Plan.Ask ask
                ? ask.statement() == Statement.OLD_SIGNER_STOPPED
                : Submissions.failure(next).isEmpty();
    }

    private Plan answered(Intent intent, Reading chain) {
        Planned planned = Gate.plan(intent, facts(chain.probe));
        Plan plan = planned.plan();
        if (!(plan instanceof Plan.Ask ask)) {
            boolean overrides = plan instanceof Gate.Cleared submit
                    && submit.operatorsWord().isPresent();
            Violation.require(!overrides || choseOverride(intent), "an override is chosen");
            usedOverride |= overrides;
            Optional<Long> given = intent.claim() instanceof Claim.HigherMark higher
                    ? higher.at().map(HeightRoundStep::height)
                    : Optional.empty();
            Submissions.failure(plan).ifPresent(why -> RemedyWords.requireLookup(why.advice(), given));
            return plan;
        }
        Optional<Advice> warning =
                desk.flatMap(at -> planned.notes().stream().filter(at.heeds()).findFirst());
        if (warning.isPresent()) {
            return new Plan.Refuse(MessageCode.NOT_CONFIRMED, DECLINED, warning.get());
        }
        Violation.require(!intent.replies().containsKey(ask.statement()), "no question is asked twice");
        return reply(ask, chain)
                .map(typed -> answered(intent.answering(ask, typed), chain))
                .orElse(plan);
    }

    private Plan plan(Intent intent, Reading chain) {
        return Gate.plan(intent, facts(chain.probe)).plan();
    }

    /** Does what a question asks for, and returns the true answer; empty if the operator has to decline. */
    private Optional<String> reply(Plan.Ask ask, Reading chain) {
        if (desk.filter(at -> !at.terminal()).isPresent()) {
            return Optional.of("")
                    .filter(any -> Set.of(
                                    Statement.ALREADY_STOPPED,
                                    Statement.NO_STATE_FILE,
                                    Statement.ACCEPT_HALT,
                                    Statement.NOT_ROLLED_BACK)
                            .contains(ask.statement()));
        }
        return switch (ask.statement()) {
            case OLD_SIGNER_STOPPED -> {
                if (world.signer == World.Signer.FILE) {
                    world.stopFileSigner();
                    chain.renew();
                }
                yield Optional.of(Statement.STOPPED);
            }
            case ALREADY_STOPPED -> Optional.of(world.signer == World.Signer.FILE ? "no" : Statement.STOPPED);
            case NO_STATE_FILE ->
                Optional.of(desk.map(at -> at.hasFile().getAsBoolean()).orElse(true) ? "" : Statement.LOST);
            case CHAIN_HEIGHT ->
                Optional.of(String.valueOf(desk.isPresent() ? world.chain.height() : world.chain.closedHeight()));
            case NEVER_SIGNED ->
                Optional.of(Statement.NEVER).filter(any -> careful && hasNoOpenVoteAbove(HeightRoundStep.ZERO));
            case HALTED_HEIGHT -> Optional.of(String.valueOf(world.chain.openHeight()));
            case ACCEPT_HALT -> Optional.of(Statement.CONTINUE).filter(any -> isShownAboveChain());
            case NOT_ROLLED_BACK ->
                Optional.of(world.highestSigned().height() <= world.chain.openHeight() ? Statement.NEVER : "");
            default -> Optional.empty();
        };
    }

    private ChainProbe probe(boolean stalled) {
        if (world.rpc.nodesDisagree()) {
            world.events.add(Event.NODES_DISAGREE);
        }
        if (world.rpc.hasStoppedNode()) {
            world.events.add(Event.RPC_OF_STOPPED_NODE);
        }
        return world.rpc.probe(key, stalled);
    }

    /** The plans of one command share a probe until the operator stops a node, because no time passes between them. */
    private final class Reading {
        private final boolean stalled;
        private ChainProbe probe;

        Reading(boolean stalled) {
            this.stalled = stalled;
            renew();
        }

        void renew() {
            probe = probe(stalled);
        }
    }

    private LinkedNodes linkedNodes() {
        return new LinkedNodes(List.of(), world.layout.nodes());
    }

    Facts facts(ChainProbe probe) {
        Holders holders =
                new Holders(Optional.empty(), Optional.empty(), List.of(), world.nodes.refusedHeights(), List.of());
        return new Facts(
                world.leader.ledger,
                () -> world.leader.firstMarks,
                () -> holders,
                this::linkedNodes,
                probe,
                Optional.empty(),
                world.now,
                world.shown(),
                Optional.empty(),
                Optional.empty());
    }
}
