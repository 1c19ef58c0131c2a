package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Turns a claim into a {@link Proposal}, without any check. Only input that gives no mark fails, with a {@link
 * CommandException}: a damaged or foreign file, or a wrong answer.
 *
 * <pre>
 * claim                   key                          commands                 trust
 * takeover, repetition    has a mark that covers it    none                     unchanged
 * new chain               not enrolled                 enroll                   WAITING_CHAIN
 * position                not enrolled, with a ground  enroll                   NEXT_BLOCK
 * position                not enrolled                 enroll paused, resume    NONE
 * state file              not enrolled                 enroll                   NEXT_BLOCK
 * chain height            not enrolled, no RPC or file enroll paused, resume    NONE
 * chain height            not enrolled, or sealed      enroll, or unseal        WITHOUT_FILE
 * state file              sealed                       unseal                   NONE
 * state file, higher mark enrolled                     raise                    NONE
 * resumption              enrolled                     resume                   unchanged, or NONE after a second signer
 * </pre>
 *
 * With {@link Statement#CHAIN_WAITS}, {@link WaitingChain} adds a raise to {@code WAITING_CHAIN}. A mark from a height starts
 * at the {@link LowerBound}, so no command leaves a height open that a later command would close.
 */
@NullMarked
public final class Claims {
    private final Proposal proposal;
    private final Intent intent;
    private final KeyId key;
    private final Optional<KeyState> state;

    private Claims(Proposal proposal) {
        this.proposal = proposal;
        this.intent = proposal.intent;
        this.key = proposal.key;
        this.state = proposal.before;
    }

    static void propose(Proposal proposal) {
        Claims claims = new Claims(proposal);
        switch (proposal.intent.claim()) {
            case Claim.FirstMark(Enrolment enrolment) -> claims.firstMark(enrolment);
            case Claim.FromFiles files -> claims.fromFiles(files);
            case Claim.ChainHeight(Optional<Long> stated) -> claims.fromHeight(stated);
            case Claim.HigherMark(Optional<HeightRoundStep> at) -> claims.higherMark(at);
            case Claim.Resumption _ -> proposal.add(new Command.Resume(new KeySelection.One(proposal.key)));
            case Claim.Inheritance _ -> throw new IllegalArgumentException("an inherited mark has its own rule");
        }
    }

    /** @throws CommandException {@code USAGE} if no floor can be at this position */
    public static Enrolment.Floor floor(HeightRoundStep at) {
        return Arguments.usage(() -> new Enrolment.Floor(at, Optional.empty()));
    }

    /** Whether a takeover finds the key in use. Someone may have started the old signer again since a run that failed. */
    private boolean isTakenOver() {
        boolean inUse = intent.takeOver() && proposal.wasInUse();
        proposal.replacesSigner = inUse && state.orElseThrow().lacksStateFile();
        return inUse;
    }

    private void firstMark(Enrolment given) {
        if (isTakenOver()) {
            return;
        }
        proposal.requested = given.mark();
        switch (given) {
            case Enrolment.NewChain _ -> {
                proposal.source = Proposal.Source.NEW_CHAIN;
                proposal.ground = () -> OpenHeightRule.NEW_CHAIN;
                proposal.add(new Command.Enrol(key, given));
            }
            case Enrolment.Floor floor -> firstHeight(floor);
        }
    }

    private void firstHeight(Enrolment.Floor given) {
        proposal.source = Proposal.Source.HEIGHT;
        // A repeated command must find its own enrollment.
        boolean repeats = state.filter(known -> known.enrolment().equals(given)).isPresent();
        Enrolment.Floor floor = floor(repeats ? given.mark() : LowerBound.lift(proposal, given.mark()));
        if (state.isPresent()) {
            proposal.add(new Command.Enrol(key, floor));
            return;
        }
        Optional<Ground> ground = proposal.observedGround(floor.at()).or(() -> heard(floor.at()));
        ground.ifPresentOrElse(
                found -> {
                    proposal.ground = () -> found;
                    proposal.add(new Command.Enrol(key, floor));
                },
                () -> enrolWithoutTrust(floor));
    }

    private Optional<Ground> heard(HeightRoundStep floor) {
        return Optional.of(proposal.chain)
                .filter(ChainProbe::hasRpc)
                .map(chain -> new OpenHeightRule(chain, proposal.facts.nodes().get(), floor).byNetwork())
                .filter(ground -> !(ground instanceof Ground.Missing));
    }

    /** The ledger gives no trust to a key that starts paused, and a resumption adds none. */
    private void enrolWithoutTrust(Enrolment.Floor floor) {
        proposal.add(new Command.Enrol(key, floor, true));
        proposal.add(new Command.Resume(new KeySelection.One(key)));
    }

    private void fromFiles(Claim.FromFiles given) {
        proposal.source = Proposal.Source.STATE_FILE;
        HeightRoundStep highest = ChosenFile.highest(given.files());
        boolean covered = proposal.wasInUse() && covers(state.orElseThrow(), highest, given.mayRaise());
        if (!covered || !intent.takeOver()) {
            proposal.file = Optional.of(choose(given, state.filter(known -> covered || known.sealed())));
        }
        proposal.replacesSigner = !covered || state.orElseThrow().lacksStateFile();
        if (!covered) {
            ChosenFile file = proposal.file.orElseThrow();
            proposal.requested = file.enrolment().mark();
            proposal.ground = () -> new Ground.StateFile(List.of());
            proposal.add(importing(file, given.mayRaise()));
        }
        boolean confirmed = covered && state.orElseThrow().doubt().isEmpty();
        if (intent.has(Statement.CHAIN_WAITS)
                && !confirmed
                && proposal.refusedStep().isEmpty()) {
            new WaitingChain(proposal).openAfterFile(highest);
        }
    }

    /** Whether an earlier run has already given the key the file's mark, or a higher mark. */
    private boolean covers(KeyState enrolled, HeightRoundStep at, boolean mayRaise) {
        // A state file has only one position at height 0.
        Optional<HeightRoundStep> seal =
                enrolled.seal().map(last -> last.at().height() == 0 ? HeightRoundStep.ZERO : last.at());
        boolean returnedUnused = intent.has(Statement.NEVER_USED_ELSEWHERE) && seal.equals(Optional.of(at));
        boolean unsealedByIt = !mayRaise
                && enrolled.seal().filter(last -> at.compareTo(last.at()) > 0).isPresent();
        boolean mayBeRepeated = intent.takeOver() || intent.stage() == Stage.REPETITION || unsealedByIt;
        return returnedUnused || (mayBeRepeated && !enrolled.lacksStateFile() && at.compareTo(enrolled.mark()) <= 0);
    }

    private ChosenFile choose(Claim.FromFiles given, Optional<KeyState> sealed) {
        try {
            return ChosenFile.among(given.files(), key, sealed.flatMap(KeyState::seal), proposal::say);
        } catch (CommandException refused) {
            Failure why = refused.failures().getFirst();
            throw intent.takeOver() && state.isEmpty() && why.code() == MessageCode.IMPORT_HEIGHT_ZERO
                    ? new CommandException(why.code(), why.detail(), new TakeOverAdvice(proposal).afterEmptyFile())
                    : refused;
        }
    }

    private Command importing(ChosenFile file, boolean mayRaise) {
        if (state.isEmpty()) {
            return new Command.Enrol(key, file.enrolment());
        }
        KeyState known = state.get();
        if (known.sealed()) {
            return new Command.Unseal(key, floorOfReturn(file, known), intent.has(Statement.NEVER_USED_ELSEWHERE));
        }
        if (known.lacksStateFile()) {
            return Command.Raise.fromLateFile(key, file.floor());
        }
        return mayRaise ? new Command.Raise(key, file.floor()) : new Command.Enrol(key, file.enrolment());
    }

    private static Enrolment.Floor floorOfReturn(ChosenFile file, KeyState sealed) {
        HeightRoundStep seal = sealed.mark();
        if (file.isEmpty() && seal.height() == 0) {
            // The key was sealed before the chain's first block, and no floor can be at height 0.
            return floor(RecoveryRule.LOWEST);
        }
        // A recovered seal has no sign bytes that those of the file could contradict.
        boolean atBareSeal =
                file.enrolment().mark().equals(seal) && sealed.recent().at(seal).isEmpty();
        return atBareSeal || file.mayBeExportOf(sealed) ? floor(seal) : file.floor();
    }

    /** The height is asked for while the old signer still runs. The confirmation covers that signer's later votes. */
    private void fromHeight(Optional<Long> stated) {
        proposal.announced = stated.filter(_ -> intent.stated().contains(Statement.NO_STATE_FILE))
                .map(height -> height + 1);
        if (isTakenOver()) {
            // A leader of 0.4.0 takes the lift as a command of its own, before which a run can be interrupted.
            HeightRoundStep lifted = LowerBound.lift(proposal, proposal.mark());
            if (!lifted.equals(proposal.mark())
                    && lifted.height() == proposal.mark().nextHeight()) {
                proposal.source = Proposal.Source.HEIGHT;
                proposal.add(new Command.Raise(key, floor(lifted)));
            }
            return;
        }
        boolean leftToNode = state.isEmpty() && (intent.has(Statement.NO_STATE_FILE) || !proposal.hasRpc());
        proposal.source = Proposal.Source.HEIGHT;
        proposal.replacesSigner = true;
        proposal.followsRpc = stated.isEmpty();
        proposal.newest = newestBlock(leftToNode);
        long height = Math.max(proposal.newest, stated.orElseGet(this::typedHeight));
        proposal.requested = HeightRoundStep.endOf(height);
        HeightRoundStep lifted = LowerBound.lift(proposal, proposal.requested);
        HeightRoundStep lowest = leftToNode ? RecoveryRule.LOWEST : HeightRoundStep.endOf(1);
        Enrolment.Floor floor = floor(lifted.height() == 0 ? lowest : lifted);
        if (leftToNode) {
            enrolWithoutTrust(floor);
        } else {
            proposal.add(
                    state.filter(KeyState::sealed).isPresent()
                            ? Command.Unseal.withoutFile(key, floor)
                            : Command.Enrol.withoutFile(key, floor));
        }
    }

    /** After a question the old signer may be stopped, so a read may fail. While it runs, it signs between two reads. */
    private long newestBlock(boolean searchesCommits) {
        long shown = Stream.concat(
                        proposal.rpcHeight().stream(),
                        intent.replies().values().stream().map(PlanRequest.Reply::shown))
                .reduce(0L, Math::max);
        return Optional.of(HeightRoundStep.endOf(shown))
                .filter(_ -> searchesCommits && shown > 0)
                .flatMap(proposal.guards::signatureAbove)
                .map(found -> found.at().height())
                .orElse(shown);
    }

    /** The height that the operator has typed, or 0. The chain has gone on since the question. */
    private long typedHeight() {
        PlanRequest.Reply reply = intent.reply(Statement.CHAIN_HEIGHT).orElse(null);
        if (reply == null) {
            return 0;
        }
        String digits = reply.typed().strip();
        long typed = digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : -1;
        boolean blind = proposal.newest == 0 && proposal.rpcHeight().isEmpty();
        String again = "Run the command again, and type the height with digits only.";
        if (blind && typed < 0) {
            throw new CommandException(MessageCode.NOT_CONFIRMED, "your answer was not a height", again);
        }
        // Without a state file, a greater height is the only protection after a rollback. The gate asks about it.
        boolean tooHigh = typed - proposal.newest > MarkChecks.NEAR && !intent.has(Statement.NO_STATE_FILE);
        if (!blind && (typed < 0 || reply.shown() - typed > MarkChecks.NEAR || tooHigh)) {
            throw new CommandException(
                    MessageCode.NOT_CONFIRMED,
                    "RPC showed height " + (reply.shown() == 0 ? proposal.newest : reply.shown())
                            + ", but your answer was not a number close to that height",
                    again
                            + " If the explorer is far behind, reload its page or use a different explorer. If the explorer"
                            + " is far ahead, wait until the RPC node is in sync, or use a different RPC node.");
        }
        return typed;
    }

    private void higherMark(Optional<HeightRoundStep> at) {
        proposal.source = Proposal.Source.HEIGHT;
        if (intent.has(Statement.CHAIN_WAITS)) {
            if (at.isEmpty() && intent.stated().contains(Statement.HALTED_HEIGHT)) {
                throw new CommandException(List.of(MarkAdvice.heightOfNode(MessageCode.USAGE, proposal, "")));
            }
            new WaitingChain(proposal).open(at);
            return;
        }
        proposal.requested = at.orElseThrow(() -> new CommandException(MessageCode.USAGE, "--height is required"));
        if (intent.stage() != Stage.REPETITION || proposal.mark().compareTo(proposal.requested) <= 0) {
            proposal.add(new Command.Raise(key, floor(proposal.requested)));
        }
    }
}
