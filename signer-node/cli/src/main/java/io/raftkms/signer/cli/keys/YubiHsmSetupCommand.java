package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.Terminal;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.keys.YubiHsmCommand.ObjectId;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.YubiHsmSettings.YubiHsmAccess;
import io.raftkms.signer.devices.yubihsm.YubiHsm;
import io.raftkms.signer.devices.yubihsm.YubiHsmDescription;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.keys.YubiHsmKeys;
import io.raftkms.signer.operator.keys.YubiHsmSetup;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.Console;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code yubihsm setup}. */
@Command(
        name = "setup",
        description = {
            "Set up a new or factory-reset device.",
            "The command removes the factory authentication key, which has a publicly known password. It"
                    + " creates an authentication key for the administrator, an authentication key that can only"
                    + " sign, and a wrap key for backups.",
            "The command writes three files (mode 0600): the administrator's password, the password for signing, and"
                    + " the wrap key that encrypts backups. If these files already exist, the command reuses them."
                    + " Use the same files for every device."
        })
final class YubiHsmSetupCommand extends BaseCommand {
    @Mixin
    private ConfigurationOption configuration;

    @Option(
            names = "--out",
            defaultValue = "",
            paramLabel = "DIR",
            description = "Store yubihsm-admin.password and yubihsm-wrap.key in this directory (default: the"
                    + " current directory). Members do not need these files, so keep them offline.")
    private Path directory;

    @Option(
            names = {"-r", "--restore"},
            description = "Reuse the files that this command wrote for another device: two password files and the"
                    + " wrap key file. All three files must exist.")
    private boolean restore;

    @Option(
            names = "--admin-key",
            defaultValue = "9",
            paramLabel = "ID",
            converter = ObjectId.class,
            description = "Use this id for the administrator's authentication key (default: ${DEFAULT-VALUE}).")
    private Integer adminKey;

    @Option(names = "--yes", description = "Change the device without asking for confirmation.")
    private boolean yes;

    YubiHsmSetupCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws KeyFaultException {
        YubiHsmAccess settings = YubiHsmKeys.onlyDevice(configuration.yubiHsms());
        if (adminKey == settings.authKey() || adminKey == YubiHsm.FACTORY_KEY) {
            throw usage("--admin-key " + adminKey
                    + " is already used by the factory key or by the `auth` key in the configuration");
        }
        Path signer = settings.password()
                .file()
                .orElseThrow(() ->
                        usage("set password_file instead of password in `auth` of [[providers.yubihsm]]. This command"
                                + " writes the member's new password to that file"));
        YubiHsmSetup setup = new YubiHsmSetup(
                settings,
                adminKey,
                environment.path(directory.resolve(YubiHsmSetup.ADMIN_FILE)),
                signer,
                environment.path(directory.resolve(YubiHsmSetup.WRAP_FILE)));
        setup.run(restore, environment.random(), info -> confirm(info, settings, setup));
        PrintWriter text = out();
        text.println("Setup is complete. Next, import the validator key:");
        text.println(Remedy.local("yubihsm keys import")
                .with(
                        "--auth-key",
                        adminKey,
                        "--password-file",
                        setup.adminFile(),
                        "--id",
                        settings.keys().stream().findFirst().orElse(1),
                        "priv_validator_key.json"));
        text.println("Then move " + setup.adminFile() + " and " + setup.wrapKeyFile() + " off this host.");
        text.flush();
        return 0;
    }

    /** Says what will happen, and asks for confirmation unless an option gives it. */
    private void confirm(YubiHsmDescription info, YubiHsmAccess settings, YubiHsmSetup setup) {
        PrintWriter err = err();
        err.println("This changes the YubiHSM 2 with serial number " + info.serial() + ", at " + settings.connector()
                + ":");
        err.println("1. Writes new secrets to these files, or reuses the files if they exist: " + setup.adminFile()
                + ", " + setup.signerFile() + ", " + setup.wrapKeyFile());
        err.println("2. Stores authentication key " + adminKey + ", which has all permissions.");
        err.println("3. Removes the factory authentication key " + YubiHsm.FACTORY_KEY
                + ". If you lose yubihsm-admin.password after this, you can regain admin access only by resetting"
                + " the device.");
        err.println("4. Stores authentication key " + settings.authKey() + ", which can only sign.");
        err.println("5. Stores wrap key " + YubiHsmSetup.WRAP_KEY_ID + ", which encrypts backups.");
        err.flush();
        if (yes) {
            return;
        }
        Console console = Terminal.console().orElse(null);
        if (console == null) {
            throw usage("cannot ask for confirmation without a terminal, and --yes was not given; nothing was changed");
        }
        if (!info.serial().equals(console.readLine("Type the serial number to begin: "))) {
            throw usage("the serial number did not match; nothing was changed");
        }
    }
}
