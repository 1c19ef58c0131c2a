package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.YubiHsmSettings.YubiHsmAccess;
import io.raftkms.signer.devices.yubihsm.YubiHsmDescription;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.keys.YubiHsmKeys;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code yubihsm}, the parent of its subcommands, which have the names that they have in tmkms. */
@Command(
        name = "yubihsm",
        description = {"Set up a YubiHSM 2 and manage its keys.", "The device is configured in [[providers.yubihsm]]."},
        subcommands = {
            YubiHsmCommand.DetectCommand.class,
            YubiHsmSetupCommand.class,
            YubiHsmCommand.TestCommand.class,
            YubiHsmKeysCommand.class
        })
public final class YubiHsmCommand extends CommandGroup {
    @Command(
            name = "detect",
            description = {"Show the YubiHSM 2 that the configuration points to.", "No password is needed."})
    static final class DetectCommand extends BaseCommand {
        @Mixin
        private ConfigurationOption configuration;

        @Mixin
        private ResultOption result;

        /** What {@code --json} prints. */
        record Result(String connector, String serial, String firmware, int largestMessage) {}

        DetectCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            URI connector = YubiHsmKeys.onlyDevice(configuration.yubiHsms()).connector();
            YubiHsmDescription info = YubiHsmKeys.detect(connector);
            result.print(
                    new Result(connector.toString(), info.serial(), info.version(), info.largestMessage()),
                    text -> text.println("YubiHSM 2 at " + connector + ": serial number " + info.serial()
                            + ", firmware " + info.version() + ", signs up to " + info.largestMessage() + " bytes"));
            return 0;
        }
    }

    /** {@code yubihsm test}. */
    @Command(
            name = "test",
            description = {
                "Test a key and measure its signing time.",
                "The command signs a test message several times, and verifies each signature."
            })
    static final class TestCommand extends DeviceCommand {
        private static final int MOST = 100_000;
        private static final double NANOS = 1_000_000.0;

        @Mixin
        private ResultOption result;

        @Option(
                names = "--count",
                defaultValue = "10",
                paramLabel = "COUNT",
                description = "Sign this many times (default: ${DEFAULT-VALUE}).")
        private int count;

        @Parameters(
                arity = "0..1",
                paramLabel = "KEY",
                converter = ObjectId.class,
                description = "The id of the key (default: the first key in the configuration).")
        private Integer key;

        /** What {@code --json} prints. */
        record Result(int key, int signatures, double medianMillis, double longestMillis) {}

        TestCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            if (count < 1 || count > MOST) {
                throw usage("--count must be from 1 to " + MOST);
            }
            int id = key == null ? configuredKey() : key;
            long[] nanos = keys().signingNanos(id, count);
            Arrays.sort(nanos);
            Result times = new Result(id, count, nanos[count / 2] / NANOS, nanos[count - 1] / NANOS);
            result.print(
                    times,
                    text -> text.printf(
                            "key %d signed %d times: median %.1f ms, longest %.1f ms%n",
                            id, count, times.medianMillis(), times.longestMillis()));
            return 0;
        }

        private int configuredKey() {
            return settings().keys().stream()
                    .findFirst()
                    .orElseThrow(() -> usage("the configuration lists no key; specify a key id, for example: "
                            + Remedy.local("yubihsm test").with(1)));
        }
    }

    /** A command that works in a session, with the options that say who opens it. */
    abstract static class DeviceCommand extends BaseCommand {
        @Mixin
        private ConfigurationOption configuration;

        @Option(
                names = "--auth-key",
                paramLabel = "ID",
                converter = ObjectId.class,
                description = "Log in with this authentication key (default: the configured key).")
        private Integer authKey;

        @Option(
                names = "--password-file",
                paramLabel = "FILE",
                description =
                        "Read the authentication key's password from this file (default: the configured password).")
        private Path passwordFile;

        DeviceCommand(Environment environment) {
            super(environment);
        }

        YubiHsmAccess settings() {
            return YubiHsmKeys.onlyDevice(configuration.yubiHsms());
        }

        YubiHsmKeys keys() {
            return new YubiHsmKeys(this::settings, authKey, environment.path(passwordFile));
        }
    }

    /** Reads the id of an object: 1 to 65535, also in the hexadecimal form that Yubico's tools show, as 0x0001. */
    static final class ObjectId implements ITypeConverter<Integer> {
        private static final int HIGHEST = 0xffff;

        @Override
        public Integer convert(String text) {
            boolean hexadecimal = text.startsWith("0x");
            try {
                int id = Integer.parseInt(hexadecimal ? text.substring(2) : text, hexadecimal ? 16 : 10);
                if (id >= 1 && id <= HIGHEST) {
                    return id;
                }
            } catch (NumberFormatException _) {
                // Said below.
            }
            throw new TypeConversionException("an id must be from 1 to " + HIGHEST + " (0x0001 to 0xffff)");
        }
    }
}
