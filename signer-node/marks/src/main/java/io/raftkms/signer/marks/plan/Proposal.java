package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.Observation;
import io.raftkms.signer.admin.api.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The ledger commands for one key, and the states that they would give it. {@link Claims} and {@link RecoveryRule} fill
 * it in without any check. It serves one decision.
 */
@NullMarked
final class Proposal {
    /** Where the mark comes from. */
    enum Source {
        NEW_CHAIN,
        STATE_FILE,
        HEIGHT,
        /** The key keeps the mark that it has. */
        UNCHANGED,
        /** From a lost cluster, or from the key that a rotation replaces. */
        INHERITED;

        boolean replacesMark() {
            return switch (this) {
                case NEW_CHAIN, STATE_FILE, HEIGHT -> true;
                case UNCHANGED, INHERITED -> false;
            };
        }
    }

    /**
     * The operator says that the chain waits right above this floor.
     *
     * @param detected whether the floor comes from nodes or a file, and not from the operator
     * @param contradiction why the chain does not wait there
     */
    record Opening(HeightRoundStep floor, boolean detected, Optional<String> contradiction) {}

    final Intent intent;
    final Facts facts;
    final KeyId key;
    final ChainProbe chain;
    final ChainGuards guards;
    final Optional<KeyState> before;
    final List<Rehearsal> steps = new ArrayList<>();

    /** What the operator is told. No note stands for a danger: that is a finding. */
    final List<Advice> notes = new ArrayList<>();

    Source source = Source.UNCHANGED;
    Optional<ChosenFile> file = Optional.empty();

    /** The mark that was asked for, before a state file has lifted it. */
    HeightRoundStep requested = HeightRoundStep.ZERO;

    /** The chain's height, if the mark follows it; 0 if RPC has shown no block. */
    long newest;

    /** Whether the mark still depends on the operator's word about the chain's height. */
    boolean followsRpc;

    /** Whether the mark holds only once the previous signer is stopped. */
    boolean replacesSigner;

    Optional<Opening> opening = Optional.empty();

    /** The height that a script's next command will open. The node can be read only after the enrollment. */
    Optional<Long> announced = Optional.empty();

    /** Why the key may sign right above its mark. Finding that out can take seconds. */
    Supplier<Ground> ground = () -> new Ground.Missing(Ground.Gap.NODE_UNREAD, "no node was read");

    /** Why the chain's commits could not be searched. */
    Optional<String> unchecked = Optional.empty();

    private Optional<Ground> found = Optional.empty();

    Proposal(Intent intent, Facts facts) {
        this.intent = intent;
        this.facts = facts;
        this.key = intent.key();
        this.chain = facts.chain();
        this.guards = new ChainGuards(key, chain, facts.asked());
        this.before = facts.ledger().key(key);
    }

    static Proposal inherited(KeyId key, LedgerState ledger, ChainProbe chain, Statement... stated) {
        Proposal proposal =
                new Proposal(Intent.of(key, new Claim.Inheritance(), stated), Facts.of(ledger, chain, Instant.MIN));
        proposal.source = Source.INHERITED;
        return proposal;
    }

    void add(Command command) {
        steps.add(
                Rehearsal.of(steps.isEmpty() ? facts.ledger() : steps.getLast().next(), command));
    }

    void say(String line) {
        notes.add(Advice.of(line));
    }

    List<Command> commands() {
        return steps.stream().map(Rehearsal::command).toList();
    }

    Optional<Rehearsal> refusedStep() {
        return steps.stream().filter(step -> step.refusal().isPresent()).findFirst();
    }

    /** The key after the last command. */
    Optional<KeyState> after() {
        return steps.isEmpty() ? before : steps.getLast().next().key(key);
    }

    HeightRoundStep mark() {
        return after().map(KeyState::mark).orElse(HeightRoundStep.ZERO);
    }

    /** The last state, and each earlier state in which the key could sign if the leader failed between two commands. */
    List<KeyState> states() {
        return steps.stream()
                .flatMap(step ->
                        step.next().key(key).filter(state -> !state.paused() || step.equals(steps.getLast())).stream())
                .filter(state -> !state.sealed())
                .toList();
    }

    boolean wasInUse() {
        return before.filter(state -> !state.sealed()).isPresent();
    }

    /** Whether the key is enrolled or unsealed. */
    boolean enters() {
        return !wasInUse() && after().filter(state -> !state.sealed()).isPresent();
    }

    boolean changes() {
        return !after().equals(before);
    }

    /** Whether the key enters at a height, and only RPC can confirm that mark. */
    boolean needsRpc() {
        return enters() && source == Source.HEIGHT && after().orElseThrow().lacksStateFile();
    }

    /** Whether the key may sign right above its mark only after these commands, and so needs a {@link Ground}. */
    boolean opens() {
        return opening.isPresent()
                || (after().filter(Proposal::isTrusted).isPresent()
                        && before.filter(Proposal::isTrusted).isEmpty());
    }

    static boolean isTrusted(KeyState state) {
        return !state.sealed()
                && state.doubt().stream().allMatch(doubt -> doubt.trust().allowsSigning());
    }

    /** The position right above which the key would sign first. */
    HeightRoundStep floor() {
        return opening.map(Opening::floor).orElseGet(this::mark);
    }

    Ground ground() {
        found = found.or(() -> Optional.of(ground.get()));
        return found.orElseThrow();
    }

    /** The ground that the asked member has found for this floor. It may have read nodes that the leader cannot reach. */
    Optional<Ground> observedGround(HeightRoundStep floor) {
        return facts.observed()
                .filter(seen -> seen.grounded() && seen.floor().position().equals(floor))
                .map(seen ->
                        seen.unchecked() == null ? new Ground.Settled() : new Ground.OperatorsWord(seen.unchecked()));
    }

    Optional<String> operatorsWord() {
        return found.flatMap(known -> MarkAdvice.word(known, openHeight()));
    }

    long openHeight() {
        OpenVotes votes = chain.openVotes();
        return votes.shown().isEmpty() ? OpenVotes.heightAfter(floor()) : votes.heightAbove(floor());
    }

    /** Whether no earlier plan has passed the checks, and led to a later question or to a submission. */
    boolean isFirst() {
        return intent.isFirstPlan() && facts.observed().isEmpty();
    }

    /** The newest block that RPC shows, or has shown to an earlier plan. */
    Optional<Long> rpcHeight() {
        Stream<Long> observed = facts.observed().map(Observation::newest).filter(height -> height > 0).stream();
        return Stream.concat(guards.height().stream(), observed).max(Comparator.naturalOrder());
    }

    /** Whether every leader will have a node to read. Another member may not reach the node that this one has found. */
    boolean hasRpc() {
        return facts.observed().map(Observation::hasRpc).orElseGet(chain::hasNamedRpc);
    }

    /** Whether the key is sealed far above the chain's height. */
    boolean looksReset() {
        return before.filter(KeyState::sealed)
                .flatMap(state -> rpcHeight().filter(height -> state.mark().height() - height > MarkChecks.NEAR))
                .isPresent();
    }

    /** Whether the operator has made this statement, and it applies to this proposal. */
    boolean has(Statement statement) {
        return switch (statement) {
            case NEW_CHAIN -> source == Source.NEW_CHAIN;
            case NEVER_SIGNED -> {
                boolean promisesLess = intent.reply(statement)
                        .filter(reply -> reply.shown() > OpenVotes.heightAfter(floor()))
                        .isPresent();
                yield intent.has(statement) && !promisesLess;
            }
            case NEVER_USED_ELSEWHERE ->
                intent.has(statement) && before.filter(KeyState::sealed).isPresent();
            case OLD_SIGNER_STOPPED,
                    ALREADY_STOPPED,
                    NO_STATE_FILE,
                    WATCH_FIRST,
                    WATCH_BLOCKS,
                    CHAIN_HEIGHT,
                    CHAIN_WAITS,
                    NOT_ROLLED_BACK,
                    IGNORE_HORCRUX,
                    HALTED_HEIGHT,
                    IGNORE_RPC,
                    IGNORE_HIGHER_STATE,
                    ACCEPT_HALT,
                    NO_TERMINAL -> intent.has(statement);
        };
    }

    Planned planned(Plan plan, Optional<Planned.Open> open) {
        Optional<Observation> observation = Optional.of(plan)
                .filter(_ -> plan instanceof Gate.Cleared && source.replacesMark())
                .map(_ -> new Observation(
                        hasRpc(),
                        Math.max(newest, rpcHeight().orElse(0L)),
                        LedgerReport.Mark.of(floor()),
                        found.isPresent(),
                        found.orElse(null) instanceof Ground.OperatorsWord(String word) ? word : null,
                        facts.shown().orElse(null),
                        facts.horcrux().orElse(null)));
        return new Planned(
                plan, open, result(), file.map(ChosenFile::file), List.copyOf(notes), unchecked, observation);
    }

    private Optional<EnrolmentReport> result() {
        if (after().isEmpty() || refusedStep().isPresent()) {
            return Optional.empty();
        }
        Answer first = steps.isEmpty()
                ? new Answer.Raised(mark(), true)
                : steps.getFirst().answer();
        return Optional.of(
                switch (first) {
                    case Answer.Enrolled enrolled -> done(EnrolmentReport.ENROL, enrolled.already());
                    case Answer.Unsealed _ -> done(EnrolmentReport.UNSEAL, false);
                    case Answer.Raised raised -> done(EnrolmentReport.RAISE, raised.already());
                    case Answer.Done _,
                            Answer.Decided _,
                            Answer.Guessed _,
                            Answer.Returned _,
                            Answer.EnrolmentRefused _,
                            Answer.Lowered _,
                            Answer.Sealed _,
                            Answer.Defined _,
                            Answer.Rotated _,
                            Answer.Confirmed _,
                            Answer.Pauses _,
                            Answer.Upgraded _,
                            Answer.Refused _ -> done(EnrolmentReport.RAISE, false);
                });
    }

    private EnrolmentReport done(String action, boolean already) {
        String note = file.filter(_ -> !steps.isEmpty()).map(ChosenFile::note).orElse(null);
        return EnrolmentReport.done(
                        key, mark(), action, already, file.map(ChosenFile::kind).orElse(null), note)
                .with(Remarks.onResult(this));
    }
}
