package io.raftkms.signer.marks.plan;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.Statement;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The only way to a command that gives a key a mark from outside, or lets it sign again. A claim becomes a {@link
 * Proposal}, and every {@link Check} judges it. The first {@link Finding} that no statement waives decides the plan. The
 * result depends only on the intent and the facts, so a caller repeats the call after each answer, and the leader repeats
 * it before it appends.
 */
@NullMarked
public final class Gate {
    private Gate() {}

    /** Commands that have passed the gate. Submit them in this order. The ledger decides again when it applies them. */
    public static final class Cleared implements Plan {
        private final List<Rehearsal> steps;
        private final Optional<String> operatorsWord;
        private final List<Statement> statements;

        private Cleared(List<Rehearsal> steps, Optional<String> operatorsWord, List<Statement> statements) {
            this.steps = List.copyOf(steps);
            this.operatorsWord = operatorsWord;
            this.statements = statements;
        }

        public List<Rehearsal> steps() {
            return steps;
        }

        public List<Command> commands() {
            return steps.stream().map(Rehearsal::command).toList();
        }

        /** For the audit log: what was not checked, if the key will sign at an open height because of an override. */
        public Optional<String> operatorsWord() {
            return operatorsWord;
        }

        /** For the audit log: the statements that can have waived a finding, in this plan or in an earlier one. */
        public List<Statement> statements() {
            return statements;
        }
    }

    /** The next step. An intent is fulfilled by {@link Plan.Done}, or once the ledger has taken the cleared commands. */
    public static Planned plan(Intent intent, Facts facts) {
        return plan(intent, facts, EnumSet.allOf(Check.class));
    }

    /** For a command that lets no key sign. */
    public static Cleared pass(Command.Ungated command) {
        return new Cleared(List.of(Rehearsal.of(LedgerState.EMPTY, command)), Optional.empty(), List.of());
    }

    /**
     * Follows a rotation that the validator set shows.
     *
     * @param chain a vote waits for the rotation, so this probe should read no node
     */
    public static Plan rotation(LedgerState ledger, ChainProbe chain, KeyId old, KeyId next, boolean usedElsewhere) {
        Proposal proposal = Proposal.inherited(next, ledger, chain);
        proposal.add(new Command.Rotate(old, next.publicKey(), usedElsewhere));
        proposal.ground = Ground.Settled::new;
        return judge(proposal);
    }

    static Planned plan(Intent intent, Facts facts, Set<Check> checks) {
        Proposal proposal = new Proposal(intent, facts);
        try {
            Claims.propose(proposal);
        } catch (CommandException badInput) {
            return proposal.planned(new Plan.Refuse(badInput.failures().getFirst()), Optional.empty());
        }
        return judge(proposal, checks);
    }

    /** For a proposal whose command has no dialog for the gate's questions. */
    static Plan judge(Proposal proposal) {
        return judge(proposal, EnumSet.allOf(Check.class)).unattended();
    }

    private static Planned judge(Proposal proposal, Set<Check> checks) {
        Wording wording = new Wording(proposal);
        Remarks.addTo(proposal);
        for (Check check : checks) {
            List<Finding> findings = check.on.apply(proposal);
            for (Finding finding : findings) {
                if (isWaived(finding, proposal) || mayAsk(finding, proposal) || onlyTells(finding, proposal)) {
                    wording.warning(finding).ifPresent(proposal.notes::add);
                }
            }
            for (Finding finding : findings) {
                if (!isWaived(finding, proposal)
                        && !onlyTells(finding, proposal)
                        && !isDeclinedOffer(finding, proposal)) {
                    Planned.Open open = new Planned.Open(finding, wording.refusal(finding));
                    return proposal.planned(react(open, proposal), Optional.of(open));
                }
            }
        }
        List<Statement> statements = Stream.of(Statement.values())
                .filter(statement -> statement != Statement.NO_TERMINAL && proposal.has(statement))
                .toList();
        Plan plan = proposal.steps.isEmpty()
                ? new Plan.Done()
                : new Cleared(proposal.steps, proposal.operatorsWord(), statements);
        return proposal.planned(plan, Optional.empty());
    }

    private static Plan react(Planned.Open open, Proposal proposal) {
        Finding finding = open.finding();
        return switch (finding.rule().then()) {
            case REFUSE -> new Plan.Refuse(open.refusal());
            case WAIT -> new Plan.Wait(open.refusal());
            case ASK, OFFER ->
                mayAsk(finding, proposal)
                        ? new Plan.Ask(finding.rule().unless()[0], finding.height())
                        : new Plan.Refuse(open.refusal());
        };
    }

    private static boolean isWaived(Finding finding, Proposal proposal) {
        return Stream.of(finding.rule().unless()).anyMatch(proposal::has);
    }

    private static boolean mayAsk(Finding finding, Proposal proposal) {
        Finding.Rule rule = finding.rule();
        return Set.of(Finding.Reaction.ASK, Finding.Reaction.OFFER).contains(rule.then())
                && !proposal.intent.isDryRun()
                && proposal.intent.reply(rule.unless()[0]).isEmpty();
    }

    /** A dry run shows the question's warning, and goes on. That of a script fails where the script would, before the stop. */
    private static boolean onlyTells(Finding finding, Proposal proposal) {
        Finding.Rule rule = finding.rule();
        return rule.then() == Finding.Reaction.ASK
                && proposal.intent.isDryRun()
                && !(proposal.has(Statement.NO_TERMINAL) && rule.unless()[0].isDeclinedByScripts());
    }

    private static boolean isDeclinedOffer(Finding finding, Proposal proposal) {
        return finding.rule().then() == Finding.Reaction.OFFER && !mayAsk(finding, proposal);
    }
}
