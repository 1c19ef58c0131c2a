package io.raftkms.signer.cli.state;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.PlanRequest;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.api.Wanted;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ChainWaitsOptions;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.cli.options.OldSignerOverrides;
import io.raftkms.signer.cli.options.WatchOption;
import io.raftkms.signer.cli.state.StateCommand.KeyOption;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.state.StateImport;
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
            "Enroll a chain's key from the state file of its previous signer: CometBFT"
                    + " (priv_validator_state.json), tmkms or Horcrux.",
            "A state file can contain the old signer's last signature. If that signature is valid, the cluster can"
                    + " resend it when the node repeats the request. If the file has no valid signature, the command"
                    + " can import only the height, round and step."
        },
        exitCodeList = {
            ExitHelp.OK + "the key is enrolled, or the dry run succeeded",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
            ExitHelp.FILE + "the file is missing or unreadable",
            ExitHelp.WRONG_PLACE + "the member is not running, or the key is sealed and another member is the leader",
            ExitHelp.REFUSED + "the file or the enrollment was refused, you did not confirm that the old signer is"
                    + " stopped, or the old signer still signs",
            ExitHelp.NO_LEADER_IN_TIME
        })
final class StateImportCommand extends BaseCommand {
    @Mixin
    private ConfigurationOption config;

    @Mixin
    private KeyOption key;

    @Option(
            names = "--old-signer-stopped",
            description = "Confirm that the previous signer of this key is permanently stopped.")
    private boolean oldSignerStopped;

    @Option(
            names = "--raise",
            description = "If the key is already enrolled, raise its high-water mark to the position in the file.")
    private boolean raise;

    @Option(
            names = "--never-used-elsewhere",
            description = "Let a sealed key sign in this cluster again. The state file that you import must be the"
                    + " file that this cluster exported. With this option, you confirm that no other signer ever had"
                    + " the key.")
    private boolean neverUsedElsewhere;

    @Option(
            names = "--dry-run",
            description = "Show what would be done, but change nothing. You can do a dry run on any member.")
    private boolean dryRun;

    @Mixin
    private ChainWaitsOptions chainWaits;

    @Mixin
    private OldSignerOverrides overrides;

    @Mixin
    private WatchOption watch;

    @Parameters(
            paramLabel = "STATE.json",
            arity = "1..*",
            description = "The old signer's state file, copied after that signer was stopped. Horcrux keeps two"
                    + " state files on each cosigner: give the files of all cosigners. The command imports the"
                    + " highest position.")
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
                "--raise cannot be combined with --watch-blocks: a key that already signs here"
                        + " appears in every block");
        ConfigurationReading.Valid read = config.load();
        List<Path> files = given.stream().map(environment::path).toList();
        StateImport importing = new StateImport(environment, read, key.chainId(), files, watch::watch);
        try (MemberConnection connection = new MemberConnection(read.configuration(), environment.poller(), err())) {
            RpcAddresses nodes = chainWaits.given() ? RpcAddresses.NONE : watch.addresses();
            EnrolmentReport report = importing.run(
                    connection, request(importing).dryRunIf(dryRun), nodes, sameCommand(files), this::say);
            connection.bundleNote(environment.clock().instant()).ifPresent(result::note);
            result.print(report, out -> {
                importing.takeDescription().ifPresent(out::println);
                StateCommand.print(report, out);
                if (chainWaits.given() && !dryRun) {
                    out.println(ChainWaitsOptions.RESTART);
                }
            });
        }
        return ExitCode.OK.code();
    }

    private PlanRequest request(StateImport importing) {
        return chainWaits.addTo(
                PlanRequest.of(key.chainId(), key.publicKey(), Wanted.of(importing.claim(raise)), watch.addresses())
                        .statingIf(oldSignerStopped, Statement.OLD_SIGNER_STOPPED)
                        .statingIf(neverUsedElsewhere, Statement.NEVER_USED_ELSEWHERE)
                        .statingIf(watch.watches(), Statement.WATCH_FIRST)
                        .stating(overrides.statements()));
    }

    /** Contains whole paths: with a name alone, the operator could import an older copy from another directory. */
    private Remedy sameCommand(List<Path> files) {
        return chainWaits
                .addTo(Remedy.run("state import")
                        .with(key.words())
                        .withIf(raise, "--raise")
                        .withIf(neverUsedElsewhere, "--never-used-elsewhere"))
                .withIf(oldSignerStopped, "--old-signer-stopped")
                .with(Statement.overrideOptions(overrides.statements()), watch.words(), files);
    }
}
