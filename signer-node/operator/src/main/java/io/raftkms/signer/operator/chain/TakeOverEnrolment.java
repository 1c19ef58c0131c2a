package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.Terminal;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.api.Arguments;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.Wanted;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.config.ConfigurationCheck;
import io.raftkms.signer.operator.connection.TmkmsStateFiles;
import io.raftkms.signer.operator.state.FilesDeclined;
import io.raftkms.signer.operator.state.MarkChange;
import io.raftkms.signer.operator.state.StateImport;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// Finds the evidence for a takeover, and runs the member's plans with it. The plans have all the rules and questions.
///
/// The evidence; the first row that applies:
///
/// | if                               | evidence                                                               |
/// |----------------------------------|------------------------------------------------------------------------|
/// | an option names it               | that evidence                                                          |
/// | the member's configuration leads | that file, unless a block has a later signature. The operator sees its |
/// |   to a state file of tmkms, and  |   position and age, and may decline it. A script must name it          |
/// |   the key is not enrolled yet    |                                                                        |
/// | otherwise                        | the chain's height, which RPC or the node's requests confirm           |
@NullMarked
final class TakeOverEnrolment {
    /** The operator has not seen the questions about a halt in advance, so no option answers them. */
    private final Set<Statement> suspectedHalt = EnumSet.of(Statement.OLD_SIGNER_STOPPED, Statement.CHAIN_WAITS);

    private final CommandRun run;
    private final String id;
    private final @Nullable String publicKey;
    private final TakeOverOptions options;
    private final boolean hasRpc;
    private List<Path> files;

    /** @param publicKey null for the only key of a chain in the member's file */
    TakeOverEnrolment(CommandRun run, String id, @Nullable String publicKey, TakeOverOptions options, boolean hasRpc) {
        this.run = run;
        this.id = id;
        this.publicKey = publicKey;
        this.options = options;
        this.hasRpc = hasRpc;
        this.files = options.stateFiles();
        if (options.states(Statement.IGNORE_HIGHER_STATE)) {
            suspectedHalt.add(Statement.IGNORE_HIGHER_STATE);
        }
    }

    /** @param steps shown when the operator is told to stop the old signer */
    EnrolmentReport enrol(String steps) {
        if (options.leavesEvidenceOpen() && mayUseFoundFiles()) {
            files = new TmkmsStateFiles(configuration(), run.environment().directory()).usable(id, run::say);
            Optional<EnrolmentReport> imported = files.isEmpty() ? Optional.empty() : withFoundFiles(steps);
            if (imported.isPresent()) {
                return imported.get();
            }
            if (!files.isEmpty()) {
                run.say("The takeover goes on by the chain's height, without a state file.");
                files = List.of();
            }
        }
        if (!files.isEmpty()) {
            return fromFiles(read(), options.stated(), steps);
        }
        Claim.NewMark claim = options.initialHeight().isPresent()
                ? new Claim.FirstMark(Arguments.usage(
                        () -> new Enrolment.NewChain(options.initialHeight().get())))
                : new Claim.ChainHeight(options.height());
        boolean waits = options.states(Statement.CHAIN_WAITS) && keys().allMatch(this::mayStillWait);

        EnrolmentReport report = change().showing(steps)
                .run(request(Wanted.inTakeOver(claim), without(Statement.CHAIN_WAITS))
                        .statingIf(waits, Statement.NO_STATE_FILE));
        return waits && !run.dryRun() ? raise(options.height().map(HeightRoundStep::endOf), options.stated()) : report;
    }

    /** False if this command is repeated after the chain has gone on. */
    private boolean mayStillWait(KeyReport key) {
        return key.unconfirmed() != null
                && key.mark().height() <= options.height().orElseThrow();
    }

    private Stream<KeyReport> keys() {
        return run.connection().ledger().keys().stream()
                .filter(key -> key.chainId().equals(id) && !key.sealed())
                .filter(key -> publicKey == null || key.publicKey().equalsIgnoreCase(publicKey));
    }

    /** An earlier run may have refuted the files, or the operator has declined them. */
    private boolean mayUseFoundFiles() {
        return !run.connection().ledger().hasKeyOn(id);
    }

    private static boolean isTakeOverByHeight(Remedy step) {
        return step.command().equals(List.of("chain", "take-over"))
                && !step.optional()
                && step.arguments().size() == 1;
    }

    /** Empty if the operator declines the files, or the plan finds a later signature and advises the takeover without them. */
    private Optional<EnrolmentReport> withFoundFiles(String steps) {
        while (true) {
            StateImport read = read();
            try {
                return Optional.of(change().showing(steps)
                        .offering(read)
                        .run(request(read, without(Statement.OLD_SIGNER_STOPPED))));
            } catch (FilesDeclined _) {
                return Optional.empty();
            } catch (CommandException refused) {
                Failure why = refused.failures().getFirst();
                if (why.advice().remedies().stream().anyMatch(TakeOverEnrolment::isTakeOverByHeight)) {
                    run.say("note: the key has signed after the state file was read");
                    return Optional.empty();
                }
                if (why.code() != MessageCode.IMPORT_REFUSED || read.changed().isEmpty()) {
                    throw refused;
                }
                run.say("The old signer was still writing its state file, so the command reads that file again.");
            } finally {
                read.takeDescription().ifPresent(run::say);
            }
        }
    }

    /**
     * Asks for the statement that the chain waits, or prints the command that makes it.
     *
     * @param mayAsk false if the command line shows that a script runs, even on a terminal
     * @return whether the statement was made, now or earlier
     */
    boolean offerToOpen(long height, boolean mayAsk) {
        if (keys().anyMatch(key -> key.isOpenAt(height))) {
            return true;
        }
        try {
            if (!Terminal.isPresent() || !mayAsk) {
                PlanReport plan = change().preview(opening());
                if (plan.failure() != null) {
                    throw plan.failure().toException();
                }
                run.say(options.withoutQuestions(files, OptionalLong.of(height), needsOverride(plan))
                        .at(file())
                        .sentence());
                return false;
            }
            run.say("The node has asked for nothing since its vote at height " + height
                    + " was refused, so the chain may wait for"
                    + " this validator. If it does not, press Enter at the next question.");
            if (files.isEmpty()) {
                raise(Optional.empty(), suspectedHalt);
            } else {
                fromFiles(read(), suspectedHalt, "");
            }
            return true;
        } catch (CommandException refused) {
            Failure why = refused.failures().getFirst();
            run.say("The key does not sign at height " + height + " yet: " + why.detail() + ".\n"
                    + why.adviceOrGeneral().at(file()).sentence()
                    + "\nMeanwhile, the takeover waits for new blocks. To be asked again, repeat it.");
            return false;
        }
    }

    private PlanRequest opening() {
        return files.isEmpty()
                ? request(Wanted.of(new Claim.HigherMark(Optional.empty())), suspectedHalt)
                : request(read(), suspectedHalt);
    }

    private static boolean needsOverride(PlanReport opening) {
        return opening.question() != null && opening.question().statement().equals(Statement.NEVER_SIGNED.name());
    }

    /** The command for a script that has come to a question. */
    private Advice withoutQuestions(PlanReport.Question question) {
        // The plan can know the height although the status sees no node that waits.
        if (question.statement().equals(Statement.NEVER_SIGNED.name())) {
            return options.withoutQuestions(files, OptionalLong.of(question.height()), true);
        }
        OptionalLong waitsAt = run.connection().status().assessment().waitsAt(id);
        boolean overrides =
                waitsAt.isPresent() && (files.isEmpty() ? !hasRpc : needsOverride(change().preview(opening())));
        return options.withoutQuestions(files, waitsAt, overrides);
    }

    private EnrolmentReport fromFiles(StateImport read, Set<Statement> stated, String steps) {
        EnrolmentReport report = change().showing(steps).from(read).run(request(read, stated));
        if (!steps.isEmpty()) {
            read.takeDescription().ifPresent(run::say);
        }
        return report;
    }

    private PlanRequest request(StateImport read, Set<Statement> stated) {
        return request(Wanted.inTakeOver(read.claim(true)), stated);
    }

    private EnrolmentReport raise(Optional<HeightRoundStep> floor, Set<Statement> stated) {
        return change().run(request(Wanted.of(new Claim.HigherMark(floor)), stated));
    }

    private PlanRequest request(Wanted wanted, Set<Statement> stated) {
        return PlanRequest.of(id, publicKey, wanted, options.rpc())
                .stating(stated)
                .dryRunIf(run.dryRun());
    }

    private Set<Statement> without(Statement left) {
        return options.stated().stream().filter(statement -> statement != left).collect(Collectors.toSet());
    }

    private MarkChange change() {
        return new MarkChange(run.environment(), run.connection(), options.command(), run::say)
                .besideTmkms()
                .orWithoutTerminal(this::withoutQuestions);
    }

    private StateImport read() {
        return new StateImport(run.environment(), configuration(), id, files, options.watch());
    }

    private ConfigurationReading.Valid configuration() {
        return ConfigurationCheck.valid(file(), ConfigurationFile.read(file()));
    }

    private Path file() {
        return run.connection().configuration().file();
    }
}
