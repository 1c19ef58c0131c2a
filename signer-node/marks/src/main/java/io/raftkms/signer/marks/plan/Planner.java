package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Stage;
import io.raftkms.signer.admin.api.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides how a key gets a mark from outside, or signs again. The result depends only on the intent and the facts. The
 * asked member plans until no question is left, and the leader plans once more before it appends a command.
 *
 * <table>
 * <caption>The command for a claim, and the trust that the ledger then gives the mark; the first matching row applies</caption>
 * <tr><th>claim<th>key<th>plan<th>trust
 * <tr><td>any but a plain raise<td>paused by a recovery<td>refuse<td>
 * <tr><td>a takeover or a repetition<td>has a mark that covers the claim<td>done<td>unchanged
 * <tr><td>any<td>not enrolled, and {@link FirstMarks} objects<td>refuse<td>
 * <tr><td>new chain<td>not enrolled<td>enroll<td>{@code WAITING_CHAIN}
 * <tr><td>position<td>not enrolled, and {@link OpenHeightRule} finds no ground<td>enroll paused, and resume<td>{@code NONE}
 * <tr><td>position, state file<td>not enrolled<td>enroll<td>{@code NEXT_BLOCK}
 * <tr><td>chain height<td>not enrolled, and RPC cannot confirm a mark<td>enroll paused, and resume<td>{@code NONE}
 * <tr><td>chain height<td>not enrolled<td>enroll<td>{@code WITHOUT_FILE}
 * <tr><td>state file, chain height<td>sealed<td>unseal, only over the leader's own socket<td>{@code NONE}, {@code WITHOUT_FILE}
 * <tr><td>state file, higher mark<td>enrolled<td>raise<td>{@code NONE}
 * <tr><td>resumption<td>enrolled<td>resume<td>unchanged, or {@code NONE} after a second signer
 * <tr><td>confirmation<td>neither sealed nor paused<td>done, or wait for the leader's reading<td>
 * </table>
 *
 * With {@link Statement#CHAIN_WAITS}, a raise to {@code WAITING_CHAIN} is the last command. Every command is
 * {@linkplain Rehearsal rehearsed} before the first is submitted, and whatever the ledger would refuse is refused.
 *
 * <table>
 * <caption>The guards, by the trust that the mark would get</caption>
 * <tr><th>trust<th>a commit has a signature above the mark<th>a node has a vote above the mark<th>unreadable
 * <tr><td>{@code WITHOUT_FILE}, and no second signer was seen<td>left to the confirmation<td>not read<td>
 * <tr><td>{@code NONE}<td>refuse<td>not read<td>note
 * <tr><td>{@code NEXT_BLOCK}, {@code NEXT_VOTE}, new chain, confirmed<td>refuse<td>refuse<td>note
 * <tr><td>{@code WAITING_CHAIN} by a statement<td>refuse<td>refuse<td>see {@link OpenHeightRule}
 * </table>
 *
 * No mark starts below the {@link LowerBound}. A takeover also passes the {@link TakeOverChecks} before it asks the operator to stop the old signer.
 */
public final class Planner {
    private final Intent intent;
    private final Facts facts;
    private final KeyId key;
    private final Optional<KeyState> state;
    private final ChainGuards guards;
    private final TakeOverChecks takeOver;
    private final LowerBound bound;

    private final List<Advice> notes = new ArrayList<>();
    private final List<Command> commands = new ArrayList<>();

    /** The ledger after {@link #commands}. */
    private LedgerState rehearsed;

    private Optional<ChosenFile> file = Optional.empty();
    private Optional<EnrolmentReport> result = Optional.empty();
    private Optional<String> unchecked = Optional.empty();
    private Optional<String> operatorsWord = Optional.empty();

    private Planner(Intent intent, Facts facts) {
        this.intent = intent;
        this.facts = facts;
        this.key = intent.key();
        this.state = facts.ledger().key(key);
        this.rehearsed = facts.ledger();
        this.guards = new ChainGuards(key, facts.chain(), facts.asked());
        this.takeOver = new TakeOverChecks(intent, facts, guards, notes::add);
        this.bound = new LowerBound(intent, facts);
    }

    /** The next step. An intent is fulfilled by {@link Plan.Done}, or once the ledger has taken a {@link Plan.Submit}. */
    public static Planned plan(Intent intent, Facts facts) {
        Planner planner = new Planner(intent, facts);
        Plan plan;
        try {
            plan = planner.decide();
        } catch (CommandException refused) {
            plan = new Plan.Refuse(refused.failures().get(0));
        }
        return new Planned(
                plan,
                planner.result,
                planner.file.map(ChosenFile::file),
                List.copyOf(planner.notes),
                planner.unchecked);
    }

    private Plan decide() {
        Claim claim = intent.claim();
        if (claim instanceof Claim.Confirmation) {
            return confirmation();
        }
        requireNoRecovery();
        if (claim instanceof Claim.Resumption) {
            return resumption();
        }
        if (claim instanceof Claim.HigherMark higher) {
            return raise(higher.at());
        }
        if (claim instanceof Claim.ChainHeight height && intent.stated().contains(Statement.NO_STATE_FILE)) {
            height.stated().ifPresent(newest -> takeOver.requireNoRequestAbove(newest + 1));
        }
        Optional<KeyState> inUse = state.filter(one -> !one.sealed());
        if (inUse.filter(this::covers).isPresent()) {
            return continued(inUse.get());
        }
        if (inUse.isEmpty()) {
            state.ifPresent(this::requireUnsealable);
            if (claim instanceof Claim.ChainHeight && !isLeftToNode() && takeOver.mayHaveBeenInterrupted()) {
                return new Plan.Ask(Statement.ALREADY_STOPPED);
            }
            Optional<Failure> obstacle = intent.isFirstPlan() ? obstacle() : Optional.empty();
            if (obstacle.isPresent()) {
                return new Plan.Wait(obstacle.get());
            }
        }
        if (claim instanceof Claim.FromFiles files) {
            return fromFiles(files);
        }
        if (claim instanceof Claim.ChainHeight height) {
            return isLeftToNode() ? fromTypedHeight(height.stated()) : fromChain(height.stated());
        }
        Enrolment given = ((Claim.FirstMark) claim).enrolment();
        // A new chain is an override, and a repeated command must find its own enrollment.
        Enrolment enrolment = bound.above(given.mark())
                .filter(shown -> given instanceof Enrolment.Floor
                        && state.filter(one -> one.enrolment().equals(given)).isEmpty())
                .<Enrolment>map(shown -> Claims.floor(shown.at()))
                .orElse(given);
        rehearse(Claims.firstMark(key, enrolment, facts), MessageCode.ENROLMENT_REFUSED);
        guard();
        if (state.isEmpty()) {
            openFirstHeight(enrolment);
        }
        if (!(enrolment instanceof Enrolment.Floor floor)) {
            return submit();
        }
        if (!floor.equals(given) && lacksConsentToLift(given.mark())) {
            return new Plan.Ask(Statement.ACCEPT_HALT);
        }
        if (state.filter(one -> one.paused() && one.unused()).isPresent()) {
            notes.add(Advice.of(
                    "warning: the key is paused. If an interrupted enrollment left it paused, run: ",
                    Remedy.run("resume").chain(key.chainId()).asOptional()));
        }
        return submitUnlessItHalts(floor.at());
    }

    /** An enrollment lets the key vote right above its first mark, which needs a ground. */
    private void openFirstHeight(Enrolment enrolment) {
        if (!(enrolment instanceof Enrolment.Floor floor)) {
            signOn(OpenHeightRule.NEW_CHAIN, enrolment.mark());
            return;
        }
        Ground ground = facts.chain().hasRpc()
                ? new OpenHeightRule(facts.chain(), facts.nodes().get(), floor.at()).byNetwork()
                : new Ground.Missing(Ground.Gap.NODE_UNREAD, "the chain has no RPC address");
        if (!(ground instanceof Ground.Missing)) {
            signOn(ground, floor.at());
            return;
        }
        enrolWithoutTrust(floor);
        // Only the leader can promise this: the asked member does not know the leader's release or evidence.
        if (intent.stage() == Stage.SUBMISSION) {
            unchecked = Optional.of(unchecked.map(why -> why + "; ").orElse("")
                    + "the key may have voted above this mark, so it signs only after new blocks."
                    + " If the chain waits for this validator, start the node, and run `"
                    + Remedy.named("state raise")
                    + "` with the same options and --chain-waits");
        }
    }

    private void signOn(Ground ground, HeightRoundStep floor) {
        OpenVotes votes = facts.chain().openVotes();
        long height = votes.shown().isEmpty() ? OpenVotes.heightAfter(floor) : votes.heightAbove(floor);
        MarkAdvice.caveat(ground, height).ifPresent(caveat -> say("warning: " + caveat));
        operatorsWord = MarkAdvice.word(ground, height);
    }

    /** Replaces the enrollment. The ledger gives no trust to a key that starts paused, and a resumption adds none. */
    private void enrolWithoutTrust(Enrolment.Floor floor) {
        commands.clear();
        rehearsed = facts.ledger();
        rehearse(new Command.Enrol(key, floor, true), MessageCode.ENROLMENT_REFUSED);
        Command resume = new Command.Resume(new KeySelection.One(key));
        rehearsed = Rehearsal.of(rehearsed, resume).next();
        commands.add(resume);
    }

    /** Only a recovery asks for the fencing and the height, without which its marks are not safe. */
    private void requireNoRecovery() {
        boolean plainRaise = intent.claim() instanceof Claim.HigherMark && !intent.has(Statement.CHAIN_WAITS);
        boolean pending = state.map(one -> one.pausedForRecovery() && !one.sealed() && !plainRaise)
                .orElse(false);
        if (pending) {
            throw new CommandException(
                    intent.claim() instanceof Claim.Resumption
                            ? MessageCode.PAUSE_REFUSED
                            : MessageCode.ENROLMENT_ELSEWHERE,
                    "the recovery of chain " + key.chainId() + " is not finished",
                    Advice.of(
                            "Run: ",
                            Remedy.run("state recover")
                                    .chain(key.chainId())
                                    .withIf(intent.has(Statement.CHAIN_WAITS), "--chain-waits")));
        }
    }

    private void requireUnsealable(KeyState sealed) {
        if (intent.isFirstPlan()) {
            takeOver.warnOfReset(sealed);
        }
        boolean unseals = !(intent.claim() instanceof Claim.FirstMark);
        if (unseals && intent.isFirstPlan()) {
            takeOver.warnOfPause(sealed);
        }
        if (!unseals && intent.takeOver()) {
            throw new CommandException(
                    MessageCode.TAKE_OVER_REFUSED,
                    "the key of " + key.chainId() + " is sealed, so another signer may have signed with it",
                    Advice.of(
                            "Omit --new-chain. Give --rpc, or give the other signer's newest state file with --state."
                                    + " If no other signer has used the key, import the file that this cluster exported: ",
                            Remedy.run("state import")
                                    .chain(key.chainId())
                                    .with("--never-used-elsewhere", Placeholder.FILE)
                                    .onLeader()
                                    .asOptional()));
        }
        if (unseals && intent.stage() != Stage.DRY_RUN && facts.remoteLeader().isPresent()) {
            throw new CommandException(
                    MessageCode.NOT_THE_LEADER, facts.remoteLeader().get());
        }
    }

    /** A key that the members cannot use is no danger, so it stops only a takeover. */
    private Optional<Failure> obstacle() {
        if (intent.takeOver()) {
            return takeOver.obstacle();
        }
        facts.holders().get().unusable().ifPresent(why -> say("warning: " + why.detail()));
        return Optional.empty();
    }

    /** Whether an earlier run has already given the key the mark that the claim asks for, or a higher mark. */
    private boolean covers(KeyState enrolled) {
        if (!(intent.claim() instanceof Claim.FromFiles given)) {
            return intent.takeOver();
        }
        HeightRoundStep at = ChosenFile.highest(given.files());
        // A state file has only one position at height 0.
        boolean atSeal = enrolled.seal()
                .map(seal -> seal.at().height() == 0 ? HeightRoundStep.ZERO : seal.at())
                .filter(at::equals)
                .isPresent();
        if (intent.stage() != Stage.SUBMISSION && intent.has(Statement.NEVER_USED_ELSEWHERE) && atSeal) {
            return true;
        }
        boolean unsealedByIt = intent.stage() != Stage.SUBMISSION
                && !given.mayRaise()
                && enrolled.seal().filter(seal -> at.compareTo(seal.at()) > 0).isPresent();
        return (intent.takeOver() || intent.stage() == Stage.REPETITION || unsealedByIt)
                && !enrolled.lacksStateFile()
                && at.compareTo(enrolled.mark()) <= 0;
    }

    private Plan continued(KeyState enrolled) {
        if (intent.claim() instanceof Claim.FromFiles given && !intent.takeOver()) {
            file = Optional.of(ChosenFile.among(given.files(), key, enrolled.seal(), this::say));
        }
        Plan done = done(enrolled);
        if (intent.takeOver() && enrolled.lacksStateFile() && !facts.chain().hasRpc()) {
            return new Plan.Refuse(
                    MessageCode.TAKE_OVER_UNFINISHED,
                    key.chainId() + " was taken over without a state file, so only RPC can confirm its mark",
                    Advice.of(
                            "Add --rpc with the address of a node of the chain, or give the old signer's state file: ",
                            Remedy.run("chain take-over").with(key.chainId(), "--state", Placeholder.STATE_FILE)));
        }
        // Someone may have started the old signer again after an earlier run had failed.
        if (enrolled.lacksStateFile() && intent.lacks(Statement.OLD_SIGNER_STOPPED)) {
            say(key.chainId() + " is enrolled, and signs as soon as RPC has confirmed its mark.");
            return new Plan.Ask(Statement.OLD_SIGNER_STOPPED);
        }
        if (intent.claim() instanceof Claim.FromFiles given
                && intent.has(Statement.CHAIN_WAITS)
                && enrolled.doubt().isPresent()) {
            return finishWaiting(enrolled, ChosenFile.highest(given.files()));
        }
        // After a rollback, RPC may have confirmed the lower mark meanwhile.
        boolean interruptedBeforeRaise = intent.claim() instanceof Claim.ChainHeight
                && bound.above(enrolled.mark())
                        .filter(shown -> shown.at().height() == enrolled.mark().nextHeight())
                        .isPresent();
        if (interruptedBeforeRaise) {
            raiseToBound();
            return submit();
        }
        return done;
    }

    private ChosenFile choose(Claim.FromFiles given) {
        try {
            return ChosenFile.among(
                    given.files(), key, state.filter(KeyState::sealed).flatMap(KeyState::seal), this::say);
        } catch (CommandException refused) {
            Failure why = refused.failures().get(0);
            throw intent.takeOver() && state.isEmpty() && why.code() == MessageCode.IMPORT_HEIGHT_ZERO
                    ? takeOver.withEmptyFile(why)
                    : refused;
        }
    }

    private Plan fromFiles(Claim.FromFiles given) {
        ChosenFile chosen = choose(given);
        file = Optional.of(chosen);
        boolean belowSeal = state.filter(
                        one -> one.sealed() && chosen.enrolment().mark().compareTo(one.mark()) < 0)
                .isPresent();
        if (belowSeal && takeOver.looksReset()) {
            return new Plan.Refuse(
                    MessageCode.IMPORT_REFUSED,
                    "the key is sealed at " + state.get().mark() + ", above the state file and far above the chain",
                    Advice.of(
                            "If the chain was reset, take it over without a file. Then wait until the chain has passed the seal,"
                                    + " or lower the mark, which lets the key sign those heights twice: ",
                            Remedy.run("chain take-over")
                                    .with(key.chainId(), "--no-wait")
                                    .onLeader()));
        }
        rehearse(Claims.fromFile(intent, chosen, given.mayRaise(), facts), MessageCode.IMPORT_REFUSED);
        if (state.filter(one -> !one.sealed()).isEmpty()) {
            bound.requireNotAbove(after().mark());
        }
        if (intent.takeOver() && intent.isFirstPlan() && !intent.has(Statement.CHAIN_WAITS)) {
            takeOver.warnIfNeeded();
        }
        // A watch tells a signer that still runs from an old file, so it comes before the search.
        boolean watches = intent.mayAsk()
                && intent.has(Statement.WATCH_BLOCKS)
                && intent.reply(Statement.WATCH_BLOCKS).isEmpty();
        if (!watches) {
            guard();
        }
        if (intent.takeOver() && intent.isFirstPlan() && warnsOfFileFarAbove() && intent.lacks(Statement.ACCEPT_HALT)) {
            return new Plan.Ask(Statement.ACCEPT_HALT);
        }
        if (intent.lacks(Statement.OLD_SIGNER_STOPPED)) {
            return new Plan.Ask(Statement.OLD_SIGNER_STOPPED);
        }
        if (watches) {
            return new Plan.Ask(Statement.WATCH_BLOCKS);
        }
        if (!intent.has(Statement.CHAIN_WAITS)) {
            return submit();
        }
        return changesKey()
                ? waiting(Optional.empty())
                : finishWaiting(after(), chosen.enrolment().mark());
    }

    private Plan fromChain(Optional<Long> stated) {
        if (intent.stage() == Stage.SUBMISSION) {
            rehearse(Claims.chainHeight(key, stated.orElseThrow(), facts), MessageCode.IMPORT_REFUSED);
            return submit();
        }
        if (intent.isFirstPlan()) {
            Optional<String> mayHalt = takeOver.whyItMayHalt(stated.orElse(0L));
            if (mayHalt.isPresent()) {
                if (!mayAskForFile()) {
                    throw takeOver.needsFile(mayHalt.get(), state.isEmpty());
                }
                say(key.chainId() + " may halt without this validator: " + mayHalt.get() + ".");
                return new Plan.Ask(Statement.NO_STATE_FILE);
            }
        }
        long newest = takeOver.height(stated.isPresent());
        long given = Math.max(newest, stated.orElseGet(takeOver::typedHeight));
        long floor = lifted(given);
        rehearse(Claims.chainHeight(key, Math.max(1, floor), facts), MessageCode.IMPORT_REFUSED);
        if (stated.isEmpty() && intent.lacks(Statement.CHAIN_HEIGHT)) {
            return new Plan.Ask(Statement.CHAIN_HEIGHT, newest);
        }
        raiseToBound();
        if (lacksConsentToLift(HeightRoundStep.endOf(given))) {
            return new Plan.Ask(Statement.ACCEPT_HALT, newest);
        }
        // After a reset of the chain, a returning key's mark has closed height 1 anyway.
        if (floor == 0 && state.filter(known -> known.mark().nextHeight() > 1).isEmpty()) {
            if (!mayAskForFile()) {
                throw takeOver.withoutFirstBlock();
            }
            return new Plan.Ask(Statement.NO_STATE_FILE);
        }
        return intent.lacks(Statement.OLD_SIGNER_STOPPED)
                ? new Plan.Ask(Statement.OLD_SIGNER_STOPPED, newest)
                : submit();
    }

    /** The last height that the lower bound closes, if that is above this one. A takeover can only close whole heights. */
    private long lifted(long height) {
        return bound.above(HeightRoundStep.endOf(height))
                .map(shown -> shown.at().nextHeight() - 1)
                .orElse(height);
    }

    /** Leaves the rest of the bound's height open, because the chain may wait there. */
    private void raiseToBound() {
        bound.above(after().mark())
                .ifPresent(
                        shown -> rehearse(new Command.Raise(key, Claims.floor(shown.at())), MessageCode.RAISE_REFUSED));
    }

    /** After a rollback, such a file is the only safe mark. But the file of tmkms may just as well be of another chain. */
    private boolean warnsOfFileFarAbove() {
        long mark = after().mark().height();
        Optional<Long> farBelow = intent.has(Statement.IGNORE_RPC) || !changesKey()
                ? Optional.empty()
                : guards.height().filter(newest -> newest > 0 && mark - newest > TakeOverChecks.NEAR);
        farBelow.ifPresent(newest -> say("warning: the state file is at height " + mark + ", but RPC shows "
                + key.chainId() + " at height " + newest + ". Unless the chain was rolled back or that node is behind,"
                + " the file belongs to another chain. The validator misses every block up to the file's height."));
        return farBelow.isPresent();
    }

    /** A state file of another chain would stop a healthy validator, so a terminal asks before a great lift. */
    private boolean lacksConsentToLift(HeightRoundStep given) {
        Optional<ShownPosition> far = bound.above(given)
                .filter(shown -> shown.at().height() - given.height() > TakeOverChecks.NEAR)
                // A sealed key returns at its seal anyway.
                .filter(shown -> state.filter(one -> one.mark().compareTo(shown.at()) >= 0)
                        .isEmpty());
        if (far.isPresent() && intent.stated().contains(Statement.ACCEPT_HALT)) {
            throw LowerBound.refusedLift(far.get(), given.height());
        }
        far.filter(any -> !intent.replies().containsKey(Statement.ACCEPT_HALT))
                .ifPresent(shown -> say(LowerBound.farAbove(shown, given.height())));
        return far.isPresent() && intent.lacks(Statement.ACCEPT_HALT);
    }

    /** A sealed key returns only with a state file, or with RPC. */
    private boolean mayAskForFile() {
        return state.isEmpty()
                && intent.mayAsk()
                && intent.reply(Statement.NO_STATE_FILE).isEmpty();
    }

    /** The leader may lack the RPC address that the operator gave, so only the asked member decides by that. */
    private boolean isLeftToNode() {
        return state.isEmpty()
                && (intent.has(Statement.NO_STATE_FILE)
                        || (intent.stage() != Stage.SUBMISSION && !facts.chain().hasRpc()));
    }

    /**
     * Enrolls the key as {@code state init} does without evidence, so this needs no override. The height is asked for
     * while the old signer still runs. That signer's later votes are covered by the confirmation, not by this floor.
     */
    private Plan fromTypedHeight(Optional<Long> stated) {
        boolean asksHeight = stated.isEmpty() && intent.lacks(Statement.CHAIN_HEIGHT);
        long newest = takeOver.height(stated.isPresent());
        long given = Math.max(newest, stated.orElseGet(takeOver::typedHeight));
        long height = lifted(given);
        Enrolment.Floor floor = Claims.floor(height == 0 ? RecoveryRule.LOWEST : HeightRoundStep.endOf(height));
        // The home may have a record of a greater height, which can be compared only with the operator's answer.
        if (!asksHeight) {
            facts.home().get().requireInit(key, floor);
        }
        enrolWithoutTrust(floor);
        if (asksHeight) {
            takeOver.describeHeight();
            return new Plan.Ask(Statement.CHAIN_HEIGHT, newest);
        }
        raiseToBound();
        if (intent.stated().contains(Statement.NO_STATE_FILE) && height > given) {
            bound.requireNotAbove(HeightRoundStep.endOf(given));
        }
        if (lacksConsentToLift(HeightRoundStep.endOf(given))) {
            return new Plan.Ask(Statement.ACCEPT_HALT);
        }
        Optional<String> tooHigh = intent.mayAsk() ? takeOver.whyTooHigh(height) : Optional.empty();
        // As an option, the statement comes with --chain-waits, which this mark would contradict.
        if (tooHigh.isPresent() && intent.stated().contains(Statement.NO_STATE_FILE)) {
            return new Plan.Refuse(
                    MessageCode.CHAIN_NOT_WAITING,
                    tooHigh.get(),
                    Advice.of("Give the chain's newest block with --height, and not the height at which it waits."));
        }
        tooHigh.ifPresent(why -> say("warning: " + why));
        if (tooHigh.isPresent() && intent.lacks(Statement.ACCEPT_HALT)) {
            return new Plan.Ask(Statement.ACCEPT_HALT);
        }
        // The raise that follows may ask nothing, so its warning must come before this plan's last question.
        if (intent.stated().contains(Statement.NO_STATE_FILE) && intent.stage() != Stage.SUBMISSION) {
            say("warning: --chain-waits lets the key sign at height " + (height + 1) + ". "
                    + SigningTwice.from(height + 1));
        }
        return intent.lacks(Statement.OLD_SIGNER_STOPPED)
                ? new Plan.Ask(Statement.OLD_SIGNER_STOPPED, newest)
                : submit();
    }

    private Plan raise(Optional<HeightRoundStep> at) {
        if (intent.has(Statement.CHAIN_WAITS)) {
            if (at.isEmpty() && intent.stated().contains(Statement.HALTED_HEIGHT)) {
                throw WaitingChain.uncheckedHeight(MessageCode.USAGE, key.chainId(), "");
            }
            return waiting(at);
        }
        HeightRoundStep mark = at.orElseThrow(() -> new CommandException(MessageCode.USAGE, "--height is required"));
        if (intent.stage() == Stage.REPETITION
                && state.filter(one -> one.mark().compareTo(mark) > 0).isPresent()) {
            return done(state.get());
        }
        if (state.filter(one -> one.pausedForSecondSigner() && one.mark().compareTo(mark) > 0)
                .isPresent()) {
            return new Plan.Refuse(
                    MessageCode.RAISE_REFUSED,
                    "the high-water mark is already at " + state.get().mark().asMark() + ", above the requested "
                            + mark.asMark(),
                    Advice.of(
                            "If that is the chain's latest height, and the other signer is stopped, run: ",
                            Remedy.run("resume").chain(key.chainId())));
        }
        rehearse(new Command.Raise(key, Claims.floor(mark)), MessageCode.RAISE_REFUSED);
        guard();
        if (intent.isFirstPlan() && !intent.has(Statement.IGNORE_RPC) && isFarAboveUnreadChain(mark)) {
            return new Plan.Ask(Statement.ACCEPT_HALT);
        }
        return submitUnlessItHalts(mark);
    }

    /**
     * Refuses a mark far above the chain that RPC shows. Without RPC, only the mark and the nodes' requests show where the
     * chain was, and a node may have been down for long. So that is a question, as in a takeover.
     */
    private boolean isFarAboveUnreadChain(HeightRoundStep mark) {
        long reached = Math.max(
                state.orElseThrow().mark().height(),
                facts.shown().map(shown -> shown.at().height()).orElse(0L));
        if (mark.height() - reached <= TakeOverChecks.NEAR) {
            return false;
        }
        Optional<Long> newest = guards.height();
        if (newest.isPresent() && mark.height() - newest.get() > TakeOverChecks.NEAR) {
            throw new CommandException(
                    MessageCode.RAISE_REFUSED,
                    "--height is " + mark.height() + ", but RPC shows " + key.chainId() + " at height " + newest.get()
                            + ". The validator would miss every block up to the mark",
                    "Check the height. If the RPC node is behind, or the chain was rolled back from that height, add"
                            + " --ignore-rpc.");
        }
        if (newest.isPresent()) {
            return false;
        }
        long known = facts.holders().get().refusedHeights().stream().reduce(reached, Math::max);
        if (mark.height() - known <= TakeOverChecks.NEAR) {
            return false;
        }
        say("warning: RPC does not show the height of " + key.chainId() + ", and the cluster knows of no height above "
                + known + ". The validator misses every block up to " + mark.height() + ".");
        return intent.lacks(Statement.ACCEPT_HALT);
    }

    /** @param stated the floor, if the operator has given it */
    private Plan waiting(Optional<HeightRoundStep> stated) {
        if (rehearsed
                        .key(key)
                        .filter(one -> one.lacksStateFile() && one.seal().isEmpty())
                        .isPresent()
                && facts.home().get().isRecovered(key)) {
            return new Plan.Refuse(
                    MessageCode.RAISE_REFUSED,
                    "the key of chain " + key.chainId() + " was recovered without a state file",
                    Advice.of(
                            "Run: ",
                            Remedy.run("state recover").chain(key.chainId()).with("--chain-waits")));
        }
        WaitingChain chain = new WaitingChain(intent, facts, guards, this::say);
        Optional<HeightRoundStep> known =
                stated.or(() -> chain.height().map(height -> HeightRoundStep.endOf(height - 1)));
        if (known.isEmpty() && !(intent.claim() instanceof Claim.FromFiles)) {
            throw chain.noHeight();
        }
        // Without another source, the chain waits right after the file's last vote.
        HeightRoundStep floor = known.orElseGet(() -> after().mark());
        if (!commands.isEmpty() && changesKey() && after().mark().height() > floor.nextHeight()) {
            return new Plan.Refuse(
                    MessageCode.RAISE_REFUSED,
                    "the mark would be at " + after().mark().asMark() + ", but the chain waits at height "
                            + floor.nextHeight() + "; nothing was changed",
                    Advice.of("If the chain was reset, and the old signer has signed since, give the state file that it"
                            + " wrote last. Never give a file from a backup."));
        }
        rehearse(chain.raise(rehearsed, floor, bound.above(floor)), MessageCode.RAISE_REFUSED);
        bound.requireNotAbove(after().mark());
        chain.requireNoVoteAbove(after(), floor);
        requireNoSignatureAbove(after().reached());
        // The leader has neither the operator's file nor the operator's addresses.
        if (intent.stage() != Stage.SUBMISSION && !isAlreadyOpen()) {
            Ground ground = chain.requireGround(after(), floor, stated.isPresent());
            if (stated.isEmpty()
                    && ground instanceof Ground.NetworkHeard
                    && intent.stated().contains(Statement.HALTED_HEIGHT)) {
                throw WaitingChain.uncheckedHeight(
                        MessageCode.HALT_NOT_CONFIRMED,
                        key.chainId(),
                        "The state file is no evidence, so repeat the command without --chain-waits. ");
            }
            signOn(ground, floor);
            if (chain.lacksOverride(ground, OpenVotes.heightAfter(floor))) {
                return new Plan.Ask(Statement.NEVER_SIGNED, OpenVotes.heightAfter(floor));
            }
        }
        if (stated.isEmpty() && intent.lacks(Statement.HALTED_HEIGHT)) {
            return new Plan.Ask(Statement.HALTED_HEIGHT, OpenVotes.heightAfter(floor));
        }
        return submit();
    }

    /** Whether an earlier command has opened the same position, so that this one only repeats it. */
    private boolean isAlreadyOpen() {
        return state.filter(before -> !before.sealed() && before.mark().equals(after().mark()))
                .flatMap(KeyState::doubt)
                .filter(doubt -> doubt.trust() == MarkTrust.WAITING_CHAIN
                        && after().mark().height() == Math.max(doubt.firstHeight(), doubt.votedHeight()))
                .isPresent();
    }

    /** The file is already imported. A chain that has gone on since then no longer waits, and nothing is left to do. */
    private Plan finishWaiting(KeyState enrolled, HeightRoundStep imported) {
        try {
            return waiting(Optional.empty());
        } catch (CommandException refused) {
            MessageCode code = refused.failures().get(0).code();
            // A mark at the end of a height comes from a raise, not from a signature.
            boolean signed =
                    enrolled.mark().compareTo(imported) > 0 && !enrolled.mark().endsHeight();
            boolean settled = enrolled.doubt()
                    .map(doubt -> doubt.trust() == MarkTrust.WAITING_CHAIN)
                    .orElse(true);
            boolean wentOn = code == MessageCode.CHAIN_NOT_WAITING
                    ? signed || settled || intent.stage() == Stage.REPETITION
                    : signed && code == MessageCode.RAISE_REFUSED;
            if (!wentOn) {
                throw refused;
            }
            say("note: the file is imported, and " + refused.failures().get(0).detail());
            return done(enrolled);
        }
    }

    private Plan resumption() {
        Command resume = new Command.Resume(new KeySelection.One(key));
        if (state.filter(one -> !one.sealed()).isPresent()) {
            rehearsed = Rehearsal.of(rehearsed, resume).next();
            guard();
        }
        return new Plan.Submit(resume);
    }

    private Plan confirmation() {
        String subject = "the key of chain " + key.chainId();
        if (state.isEmpty()) {
            return new Plan.Refuse(MessageCode.CONFIRMATION_REFUSED, subject + " is not enrolled");
        }
        KeyState enrolled = state.get();
        Plan done = done(enrolled);
        if (!enrolled.sealed() && enrolled.awaitsConfirmation().isEmpty()) {
            return done;
        }
        if (enrolled.sealed() || enrolled.paused()) {
            return new Plan.Refuse(
                    MessageCode.CONFIRMATION_REFUSED,
                    subject + " is " + (enrolled.sealed() ? "sealed" : "paused")
                            + ", so another signer may be using it");
        }
        return new Plan.Wait(Failure.of(MessageCode.NOT_CONFIRMED_IN_TIME, subject + " has an unconfirmed mark"));
    }

    /** The second table, for the mark that the commands so far would give the key. */
    private void guard() {
        KeyState after = after();
        if (after.lacksStateFile()
                && state.filter(KeyState::pausedForSecondSigner).isEmpty()) {
            return;
        }
        boolean claimsNewChain = state.isEmpty() && after.enrolment() instanceof Enrolment.NewChain;
        requireNoSignatureAbove(claimsNewChain ? HeightRoundStep.ZERO : after.reached());
        boolean signsAtOnce = !after.paused()
                && after.doubt().map(doubt -> doubt.trust().allowsSigning()).orElse(true);
        if (signsAtOnce && changesKey()) {
            guards.requireNotAbove(
                    facts.chain().openVotes().highestFor(after.reached()),
                    after,
                    vote -> MarkAdvice.afterVote(intent, facts, vote));
            guards.whyVotesAreUnread()
                    .filter(why -> unchecked.isEmpty())
                    .ifPresent(why ->
                            say("note: could not check the newest votes on chain " + key.chainId() + ": " + why));
        }
    }

    private void requireNoSignatureAbove(HeightRoundStep mark) {
        unchecked = guards.requireNoSignatureAbove(mark, found -> MarkAdvice.afterSignature(key, facts, found));
    }

    /** A typed mark can be too high. The old signer of a key that is not enrolled may still take the chain up to it. */
    private Plan submitUnlessItHalts(HeightRoundStep mark) {
        Optional<ChainGuards.HaltWarning> warning = intent.isFirstPlan() ? guards.haltBelow(mark) : Optional.empty();
        if (warning.isEmpty()) {
            return submit();
        }
        boolean halted = warning.get().halted();
        String instead = state.isEmpty()
                ? " In that case import the old signer's state file with --chain-waits."
                : " In that case give --chain-waits, not --height.";
        say("warning: " + warning.get().text() + (halted ? instead : ""));
        return (halted || intent.claim() instanceof Claim.HigherMark) && intent.lacks(Statement.ACCEPT_HALT)
                ? new Plan.Ask(Statement.ACCEPT_HALT)
                : submit();
    }

    private void rehearse(Command command, MessageCode refusal) {
        Transition step = Rehearsal.of(rehearsed, command);
        EnrolmentReport report = Rehearsal.report(
                key, step.answer(), fileKind(), file.map(ChosenFile::note).orElse(null), refusal);
        result = Optional.of(result.map(first -> first.at(report.mark())).orElse(report));
        rehearsed = step.next();
        commands.add(command);
    }

    private Plan submit() {
        if (facts.oldKey().isPresent() && state.filter(one -> !one.sealed()).isEmpty() && intent.mayAsk()) {
            throw new CommandException(
                    MessageCode.OLD_SIGNER_HAS_KEY,
                    "Horcrux can still sign for " + key.chainId() + ", because this host has "
                            + facts.oldKey().get());
        }
        if (intent.has(Statement.IGNORE_HIGHER_STATE)
                || (state.isEmpty() && after().enrolment() instanceof Enrolment.NewChain)) {
            bound.overridden(after().mark()).ifPresent(this::say);
        }
        return new Plan.Submit(commands, operatorsWord);
    }

    private Plan done(KeyState enrolled) {
        result = Optional.of(EnrolmentReport.done(key, enrolled.mark(), EnrolmentReport.RAISE, true, fileKind(), null));
        return new Plan.Done();
    }

    private String fileKind() {
        return file.map(ChosenFile::kind).orElse(null);
    }

    private KeyState after() {
        return rehearsed.key(key).orElseThrow();
    }

    private boolean changesKey() {
        return !rehearsed.key(key).equals(state);
    }

    private void say(String line) {
        notes.add(Advice.of(line));
    }
}
