package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.KeySettings.LedgerSettings;
import io.raftkms.signer.devices.ledger.LedgerDevice;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ledger}, the parent of its subcommand, which has the name that it has in tmkms. */
@Command(
        name = "ledger",
        description = {"Set up a Ledger device.", "The device is configured in [[providers.ledgertm]]."},
        subcommands = LedgerDeviceCommand.LedgerInitCommand.class)
public final class LedgerDeviceCommand extends CommandGroup {

    /** {@code ledger init}. */
    @Command(
            name = "init",
            description = {
                "Set the starting height on a Ledger device.",
                "Stop the member first. The Ledger displays the height, and you confirm it with the buttons. After"
                        + " that, the validator app on the Ledger signs nothing below this height, until the app restarts."
            })
    static final class LedgerInitCommand extends BaseCommand {
        /** Somebody has to walk to the Ledger. */
        private static final Duration PATIENCE = Duration.ofMinutes(5);

        @Mixin
        private ConfigurationOption configuration;

        @Mixin
        private ResultOption result;

        @Option(
                names = {"-H", "--height"},
                paramLabel = "HEIGHT",
                required = true,
                description = "Start at this height. Use the validator's current height.")
        private long height;

        @Option(
                names = {"-r", "--round"},
                paramLabel = "ROUND",
                defaultValue = "0",
                description = "Start at this round (default: ${DEFAULT-VALUE}).")
        private int round;

        /** What {@code --json} prints. */
        record Result(long height, int round) {}

        LedgerInitCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            if (height < 1 || round < 0) {
                throw usage("--height must be at least 1, and --round must be at least 0");
            }
            LedgerSettings settings = settings();
            try (LedgerDevice device = new LedgerDevice(settings, PATIENCE)) {
                device.open();
                device.confirmStartHeight(height, round);
            } catch (KeyUnusableException e) {
                throw new KeyFaultException(MessageCode.KEY_DEVICE_FAILED, e.getMessage());
            }
            result.print(
                    new Result(height, round),
                    text -> text.println("the Ledger will not sign below height " + height + ", round " + round
                            + ", until its app restarts"));
            return 0;
        }

        private LedgerSettings settings() {
            List<LedgerSettings> keys = configuration.keys(LedgerSettings.class);
            if (keys.size() != 1) {
                throw new CommandException(
                        MessageCode.CONFIGURATION_MISSING_KEY,
                        "the configuration has " + (keys.isEmpty() ? "no" : "several") + " [[providers.ledgertm]]",
                        "Use -c to pass a configuration with exactly one Ledger. For an example, see"
                                + " docs/keys.md.");
            }
            return keys.getFirst();
        }
    }
}
