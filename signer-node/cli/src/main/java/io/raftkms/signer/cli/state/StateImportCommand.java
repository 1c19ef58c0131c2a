package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.cli.connection.ConfigurationOption;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.cli.rpc.WatchOption;
import io.raftkms.signer.cli.state.StateCommand.KeyOption;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.service.api.ConfirmReport;
import io.raftkms.signer.service.api.ConfirmRequest;
import io.raftkms.signer.service.api.EnrolmentReport;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.rpc.RpcAddresses;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms state import}. */
@Command(
        name = "import",
        description = {
            "Enrol the chain's key from the state file of the signer that had it: CometBFT's priv_validator_state.json,"
                    + " tmkms' or Horcrux'.",
            "If the file proves the last signature, it can be repeated; otherwise only its position is kept."
        },
        exitCodeList = {
            ExitHelp.OK + "the key is enrolled, or --dry-run showed what would be",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.FILE + "the file is missing or unreadable",
            ExitHelp.WRONG_PLACE + "the member is not running, or the key is sealed and another member leads",
            ExitHelp.REFUSED
                    + "the file or the enrolment is refused, nobody confirmed that the old signer is stopped, or it still"
                    + " signs",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class StateImportCommand extends BaseCommand {
    @Mixin
    private ConfigurationOption config;

    @Mixin
    private KeyOption key;

    @Option(
            names = "--old-signer-stopped",
            description = "Confirms that the previous signer of this key is stopped for good.")
    private boolean oldSignerStopped;

    @Option(
            names = "--raise",
            description = "Raise the high-water mark of a key that is already enrolled to the file's position.")
    private boolean raise;

    @Option(
            names = "--never-used-elsewhere",
            description = "Unseal a key from its own exported file; confirms that no other signer ever had it.")
    private boolean neverUsedElsewhere;

    @Option(names = "--dry-run", description = "Only show what would be done; works on any member.")
    private boolean dryRun;

    @Mixin
    private ChainWaitsOptions chainWaits;

    @Mixin
    private WatchOption watch;

    @Parameters(
            paramLabel = "STATE.json",
            arity = "1..*",
            description =
                    "The old signer's state file, copied after it was stopped. Of Horcrux, give both files of every"
                            + " cosigner: the highest is imported.")
    private List<Path> given;

    @Mixin
    private ResultOption result;

    StateImportCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        watch.check(this);
        require(
                !watch.watches() || !raise,
                "--raise cannot be combined with a watch: a key that already signs here appears in every block");
        ConfigurationReading.Valid read = config.load();
        List<Path> files = given.stream().map(environment::path).toList();
        try (MemberConnection connection = new MemberConnection(read.configuration(), err())) {
            if (!dryRun) {
                InheritedChains.ofGrowth(connection, files, environment.clock(), this::say);
            }
            key.requireConfigured(read.configuration());
            StateImport.Choices choices = new StateImport.Choices(oldSignerStopped, raise, neverUsedElsewhere, dryRun);
            StateImport.Imported imported = new StateImport(environment, connection, key, chainWaits, watch, this::say)
                    .run(read, files, choices, this::line);
            EnrolmentReport report =
                    !dryRun && !chainWaits.given() ? confirmed(connection, imported.report()) : imported.report();
            result.print(report, out -> {
                imported.description().ifPresent(out::println);
                StateCommand.print(report, out);
                if (chainWaits.given() && !dryRun) {
                    out.println(WaitingChain.RESTART);
                }
            });
        }
        return ExitCode.OK.code();
    }

    /** Gives the addresses of {@code --rpc} to the leader. The import is done, whatever becomes of that. */
    private EnrolmentReport confirmed(MemberConnection connection, EnrolmentReport report) {
        if (watch.addresses().isEmpty()) {
            return report;
        }
        RpcAddresses given = watch.addresses();
        try {
            ConfirmReport answer = connection.call(
                    AdminRoute.CONFIRM,
                    new ConfirmRequest(
                            report.chainId(),
                            report.publicKey(),
                            given.texts(),
                            given.authorities().pem()));
            say(
                    answer.confirmed()
                            ? "The chain has confirmed the mark."
                            : "The leader confirms the mark next: " + answer.waiting());
        } catch (CommandException refused) {
            say("note: --rpc does not confirm the mark: "
                    + refused.failures().get(0).detail());
        }
        return report;
    }

    /** Contains the whole path: with the name alone, the operator could import an older copy from another directory. */
    private String line(String configuration, Path file) {
        return "raftkms state import -c " + configuration + key.arguments()
                + (raise ? " --raise" : "")
                + (neverUsedElsewhere ? " --never-used-elsewhere" : "")
                + chainWaits.arguments()
                + " --old-signer-stopped" + watch.arguments() + " " + Text.shellWord(file);
    }
}
