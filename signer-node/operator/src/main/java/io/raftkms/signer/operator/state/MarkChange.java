package io.raftkms.signer.operator.state;

import io.raftkms.consensus.Terminal;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.ConfirmReport;
import io.raftkms.signer.admin.api.ConfirmRequest;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LowerRequest;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.PlanReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.ShownPosition;
import io.raftkms.signer.admin.api.SigningTwice;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.StopOrder;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.admin.report.ConfigurationPaths;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.home.definitions.DefinedChains;
import io.raftkms.signer.operator.config.ConfigurationCheck;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.connection.TmkmsStateFiles;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.rpc.ChainReading;
import io.raftkms.signer.operator.text.Text;
import java.io.Console;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Connects the {@link PlanLoop} to the running member and the terminal. Every command that sets a mark uses it. */
@NullMarked
public final class MarkChange {
    /** A plan may watch the chain for half a minute. The member closes a connection that is silent for a minute. */
    private static final Duration PLAN = Duration.ofSeconds(58);

    private static final Set<MessageCode> CANNOT_PLAN =
            EnumSet.of(MessageCode.CHAIN_NOT_CONFIGURED, MessageCode.CONFIGURATION_NO_KEY);

    private final Environment environment;
    private final MemberConnection connection;
    private final Remedy command;
    private final Consumer<String> say;
    private final Set<String> said = new HashSet<>();

    private Optional<StateImport> files = Optional.empty();
    private boolean filesAreOffered;
    private Optional<TmkmsStateFiles> left = Optional.empty();

    private Optional<String> nodeSteps = Optional.empty();
    private Optional<Function<PlanReport.Question, Advice>> scripted = Optional.empty();

    /**
     * @param command the running command, for the advice to run it on the leader
     * @param say prints a line for the operator
     */
    public MarkChange(Environment environment, MemberConnection connection, Remedy command, Consumer<String> say) {
        this.environment = environment;
        this.connection = connection;
        this.command = command;
        this.say = say;
    }

    /** Fails if the configuration has no such chain, naming those that it has. */
    public static void requireChain(Configuration configuration, String chainId) {
        List<String> chains = DefinedChains.addTo(configuration).chains().stream()
                .map(ChainSettings::id)
                .toList();
        if (!chains.contains(chainId)) {
            throw new CommandException(
                    MessageCode.CHAIN_NOT_CONFIGURED,
                    configuration.file() + " has no chain " + chainId
                            + (chains.isEmpty() ? "" : "; its chains are " + String.join(", ", chains))
                            + Text.meant(chainId, chains));
        }
    }

    /** The mark comes from these files. */
    public MarkChange from(StateImport given) {
        files = Optional.of(given);
        return this;
    }

    /** The operator has not named the files, and may decline them. {@link #run} then throws {@link FilesDeclined}. */
    public MarkChange offering(StateImport found) {
        filesAreOffered = true;
        return from(found);
    }

    /** The mark must not start below a state file that tmkms has left. */
    public MarkChange besideTmkms() {
        Path file = connection.configuration().file();
        left = Optional.of(new TmkmsStateFiles(
                ConfigurationCheck.valid(file, ConfigurationFile.read(file)), environment.directory()));
        return this;
    }

    /** These steps are shown when the operator is told to stop the old signer. */
    public MarkChange showing(String steps) {
        nodeSteps = Optional.of(steps);
        return this;
    }

    /** Without a terminal, a question ends the command with this advice, which answers every question by an option. */
    public MarkChange orWithoutTerminal(Function<PlanReport.Question, Advice> advice) {
        scripted = Optional.of(advice);
        return this;
    }

    /** @throws CommandException if the plan is refused, or the operator does not confirm */
    public EnrolmentReport run(PlanRequest request) {

        return new PlanLoop(new Session(), connection.poller())
                .run(request.statingIf(!Terminal.isPresent(), Statement.NO_TERMINAL));
    }

    /** The first plan of a request. Prints nothing, and changes nothing. */
    public PlanReport preview(PlanRequest request) {
        return planOfMember(request);
    }

    private PlanReport planOfMember(PlanRequest request) {
        // StateImport has compared its files with those of tmkms, which may still be writing.
        Optional<ShownPosition> found =
                left.filter(_ -> files.isEmpty()).flatMap(tmkms -> tmkms.highest(request.chainId()));
        return connection.call(AdminRoute.PLAN, request.finding(found), PLAN);
    }

    /**
     * As {@link #run}, for a request that the leader can check alone. If the member cannot plan, because it
     * lacks the key, the request goes to the leader without a plan.
     */
    public EnrolmentReport runOrSend(PlanRequest request) {
        try {
            return run(request);
        } catch (CommandException failed) {
            if (!CANNOT_PLAN.contains(failed.failures().getFirst().code())) {
                throw failed;
            }
            return send(new SubmitRequest(request, null));
        }
    }

    /** Asks the operator only if this member leads, and would accept the new mark. */
    public MarkReport lower(Function<String, LowerRequest> withReason) {
        connection.requireLeader(command);
        LowerRequest request = withReason.apply(null);
        MarkReport checked = connection.onLeader(AdminRoute.CHECK_LOWER, request, command);
        String reason = new LoweringDialog(checked, request.forgetRecent()).confirm(connection);
        return connection.onLeader(AdminRoute.LOWER, withReason.apply(reason), command);
    }

    /** Waits for the chain to confirm a mark. Each call waits on the leader, and gives the addresses to a new leader too. */
    public ConfirmReport awaitConfirmation(ConfirmRequest request, Duration limit) {
        Poller.Wait wait = connection.poller().start(limit);
        String shown = "";
        while (true) {
            ConfirmReport report = connection.onLeader(AdminRoute.CONFIRM, request, command);
            if (report.confirmed()) {
                return report;
            }
            if (wait.isOver()) {
                throw new CommandException(
                        MessageCode.NOT_CONFIRMED_IN_TIME,
                        "chain " + request.chainId() + " has not confirmed the high-water mark yet: "
                                + report.waiting());
            }
            if (!shown.equals(report.waiting())) {
                shown = report.waiting();
                say.accept("waiting: " + shown);
            }
        }
    }

    /** Gives the addresses of {@code --rpc} to the leader. The enrollment is done, whatever becomes of that. */
    void offerNodes(EnrolmentReport enrolled, RpcAddresses nodes) {
        try {
            ConfirmReport answer = connection.call(
                    AdminRoute.CONFIRM,
                    new ConfirmRequest(
                            enrolled.chainId(),
                            enrolled.publicKey(),
                            nodes.texts(),
                            nodes.authorities().pem(),
                            false));
            say.accept(
                    answer.confirmed()
                            ? "The chain has confirmed the mark."
                            : "The leader is waiting to confirm the mark: " + answer.waiting());
        } catch (CommandException refused) {
            say.accept("note: the mark cannot be confirmed through --rpc: "
                    + refused.failures().getFirst().detail());
        }
    }

    private EnrolmentReport send(SubmitRequest request) {
        return connection.submit(request, command);
    }

    private void once(String line) {
        if (said.add(line)) {
            say.accept(ConfigurationPaths.fill(
                    line, connection.configuration().file().toString()));
        }
    }

    private String askWhetherStopped() {
        TerminalQuestion question = new TerminalQuestion(MessageCode.NOT_CONFIRMED, "--old-signer-stopped");
        Console console = question.console();
        nodeSteps.ifPresent(steps -> console.printf("%s%n", steps));
        files.flatMap(StateImport::takeDescription)
                .ifPresent(file -> console.printf("%s.%n%s%n", file, StateImport.ONLY_THE_LAST));
        console.printf("If two signers use one key, they can double-sign, and the validator is slashed.%n");
        String prompt = "Type \"stopped\" if the old signer is permanently stopped"
                + (filesAreOffered ? ", or press Enter to go on without that file: " : ": ");
        if (!question.confirms(Statement.STOPPED, prompt)) {
            throw filesAreOffered
                    ? new FilesDeclined()
                    : new CommandException(MessageCode.NOT_CONFIRMED, "the answer was not \"stopped\"");
        }
        files.ifPresent(StateImport::requireUnchanged);
        return Statement.STOPPED;
    }

    private Advice withOptions(PlanReport.Question question) {
        Statement statement = Statement.valueOf(question.statement());
        boolean waits = command.arguments().contains("--chain-waits");
        boolean stopped = isAboutHalt(statement);
        boolean raises = command.command().contains("raise");
        Remedy answering = command.withIf(!stopped, "--old-signer-stopped")
                .withIf(raises && !command.arguments().contains("--height"), "--height", Placeholder.HEIGHT)
                .withIf(waits && !raises && !command.arguments().contains("--yes"), "--yes");
        String checks = (stopped ? "" : "Stop the old signer permanently. " + StopOrder.NODE_FIRST + " ")
                + (waits ? "Check in a block explorer that the chain is halted, and which block is its newest. " : "");
        return statement == Statement.NEVER_SIGNED
                ? Advice.of(
                        checks + "Give the state file that the old signer wrote last, if you have it. "
                                + SigningTwice.TRY_RPC + " ",
                        SigningTwice.beforeOverride(question.height()),
                        answering.with("--ignore-rpc").asOptional())
                : Advice.of(checks + "Then run: ", answering);
    }

    private static boolean isAboutHalt(Statement question) {
        return question == Statement.HALTED_HEIGHT || question == Statement.NEVER_SIGNED;
    }

    private static String askWhetherFileIsLost() {
        TerminalQuestion question = new TerminalQuestion(MessageCode.NOT_CONFIRMED, null);
        question.console()
                .printf(
                        "RPC cannot confirm a mark without new blocks, so the safest evidence is the old signer's state file.%n");
        String prompt = "Press Enter if you have that file. Type \"" + Statement.LOST
                + "\" if there is none, to rely on the other validators' votes: ";
        return question.confirms(Statement.LOST, prompt) ? Statement.LOST : "";
    }

    private static String askWhetherNeverSigned(long height) {
        TerminalQuestion question = new TerminalQuestion(MessageCode.HALT_NOT_CONFIRMED, "--ignore-rpc");
        question.console()
                .printf(
                        "The old signer may have voted at height %d before it stopped, and without RPC only its newest"
                                + " state file shows that. If you have that file, press Enter.%n",
                        height);
        String prompt = "Type \"" + Statement.NEVER + "\" if you know that the key has never signed at height " + height
                + " or above: ";
        return question.confirms(Statement.NEVER, prompt) ? Statement.NEVER : "";
    }

    private static String askWhetherNeverAbove(long height) {
        TerminalQuestion question = new TerminalQuestion(MessageCode.NOT_CONFIRMED, "--not-rolled-back");
        question.console()
                .printf(
                        "Only the old signer's state file shows how far the key has signed. If you have that file, or if the"
                                + " chain was rolled back or restarted since the key's last vote, press Enter.%n");
        String prompt = "Type \"" + Statement.NEVER + "\" if you know that the key has never signed above height "
                + height + ": ";
        return question.confirms(Statement.NEVER, prompt) ? Statement.NEVER : "";
    }

    private static String askHaltedHeight(long height) {
        TerminalQuestion question = new TerminalQuestion(MessageCode.HALT_NOT_CONFIRMED, "--yes");
        question.console()
                .printf(
                        "If the chain is past height %d, or another signer has signed there, the key can double-sign.%n",
                        height);
        return question.ask(
                "Check the height in a block explorer, and type it if the chain is halted at that height: ");
    }

    private final class Session implements PlanLoop.Dialog {
        private boolean leaderSeen;
        /** A height that the operator has typed before its question. */
        private Optional<String> earlyHeight = Optional.empty();

        /** Nobody is asked to stop a signer for a cluster that has no leader. */
        @Override
        public PlanReport plan(PlanRequest request) {
            if (!leaderSeen && (!request.dryRun() || request.wanted().takeOver())) {
                connection.awaitAnyLeader();
                leaderSeen = true;
            }
            PlanReport plan = planOfMember(request);
            plan.notes().forEach(MarkChange.this::once);
            if (plan.failure() != null && !plan.waits()) {
                throw connection.explained(plan.failure().toException(), command);
            }
            if (plan.file() != null) {
                files.orElseThrow().chosen(plan).ifPresent(MarkChange.this::once);
            }
            return plan;
        }

        @Override
        public String ask(PlanReport plan) {
            var question = Objects.requireNonNull(plan.question());
            Statement statement = Statement.valueOf(question.statement());
            if (!Terminal.isPresent() && statement != Statement.WATCH_BLOCKS) {
                return withoutTerminal(question);
            }
            return switch (statement) {
                case OLD_SIGNER_STOPPED -> askWhetherStopped();
                case ALREADY_STOPPED -> askWhetherAlreadyStopped();
                case NO_STATE_FILE -> askWhetherFileIsLost();
                case NEVER_SIGNED -> askWhetherNeverSigned(question.height());
                case NOT_ROLLED_BACK -> askWhetherNeverAbove(question.height());
                case CHAIN_HEIGHT ->
                    earlyHeight.orElseGet(() -> new TerminalQuestion(MessageCode.NOT_CONFIRMED, "--height or --yes")
                            .ask("Look up the chain's height in a block explorer, and type it: "));
                case HALTED_HEIGHT -> askHaltedHeight(question.height());
                case ACCEPT_HALT -> {
                    ChainReading.askToAcceptHalt();
                    yield Statement.CONTINUE;
                }
                case WATCH_BLOCKS -> {
                    files.orElseThrow().watch(plan.result());
                    yield "";
                }
                case WATCH_FIRST,
                        CHAIN_WAITS,
                        NEW_CHAIN,
                        IGNORE_HORCRUX,
                        IGNORE_RPC,
                        IGNORE_HIGHER_STATE,
                        NEVER_USED_ELSEWHERE,
                        NO_TERMINAL -> throw new IllegalStateException("unexpected question " + question);
            };
        }

        @Override
        public void reject(String why) {
            earlyHeight = Optional.empty();
            say.accept("Not accepted: " + why + ". To end the command, press Enter.");
        }

        /** Declines an offer or an override, so that the plan's refusal says what to do. Any other question ends the command. */
        private String withoutTerminal(PlanReport.Question question) {
            Statement statement = Statement.valueOf(question.statement());
            if (statement.isDeclinedByScripts()) {
                return "";
            }
            boolean ofHalt = isAboutHalt(statement);
            throw connection.explained(
                    new CommandException(
                            ofHalt ? MessageCode.HALT_NOT_CONFIRMED : MessageCode.NOT_CONFIRMED,
                            "cannot ask for confirmation: there is no terminal. A command can ask only if its input and"
                                    + " output are not redirected",
                            scripted.orElse(MarkChange.this::withOptions).apply(question)),
                    command);
        }

        /** An operator who repeats a takeover expects the question for the height first. */
        private String askWhetherAlreadyStopped() {
            TerminalQuestion question = new TerminalQuestion(MessageCode.NOT_CONFIRMED, "--old-signer-stopped");
            Console console = question.console();
            console.printf("Without RPC, the command cannot check that the validator will vote again, so do not stop an"
                    + " old signer that still runs.%n");
            String prompt = "Type \"stopped\" if the old signer is already permanently stopped, or else press Enter: ";
            String typed = question.ask(prompt);
            if (typed.matches("[0-9]+")) {
                earlyHeight = Optional.of(typed);
                console.printf("The command will take %s as the chain's height.%n", typed);
                typed = question.ask(prompt);
            }
            if (!question.confirms(Statement.STOPPED, prompt, typed)) {
                return "";
            }
            nodeSteps.ifPresent(steps -> console.printf(
                    "Make sure that you have taken these steps, and start the node when the key is enrolled:%n%s%n",
                    steps));
            return Statement.STOPPED;
        }

        @Override
        public EnrolmentReport submit(SubmitRequest request) {
            return send(request);
        }
    }
}
