package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.keys.YubiHsmCommand.DeviceOptions;
import io.raftkms.signer.cli.keys.YubiHsmCommand.ObjectId;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.config.YubiHsmSettings.YubiHsmAccess;
import io.raftkms.signer.devices.yubihsm.YubiHsm;
import io.raftkms.signer.devices.yubihsm.YubiHsmDescription;
import io.raftkms.signer.devices.yubihsm.YubiHsmObjectType;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.Console;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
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
    /** An authentication key has 128 bits for each of its purposes. */
    private static final int PASSWORD = 16;

    private static final int WRAP_KEY = 32;
    private static final int WRAP_KEY_ID = 1;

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

    /** Where the secrets are. */
    private record Places(Path admin, Path signer, Path wrapKey) {}

    YubiHsmSetupCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws KeyFaultException {
        YubiHsmAccess settings = DeviceOptions.configured(environment, configuration);
        if (adminKey == settings.authKey() || adminKey == YubiHsm.FACTORY_KEY) {
            throw usage("--admin-key " + adminKey
                    + " is already used by the factory key or by the `auth` key in the configuration");
        }
        Path signer = settings.password()
                .file()
                .orElseThrow(() ->
                        usage("set password_file instead of password in `auth` of [[providers.yubihsm]]. This command"
                                + " writes the member's new password to that file"));
        Path out = environment.path(directory);
        Places places = new Places(out.resolve("yubihsm-admin.password"), signer, out.resolve("yubihsm-wrap.key"));
        if (restore) {
            requireAll(places);
        }
        URI connector = settings.connector();
        YubiHsmDescription info = asFactory(connector, YubiHsmSetupCommand::requireNew);
        confirm(info, settings, places);
        SetupFiles files = new SetupFiles(SecretFile.ofThisProcess(), environment.random());
        try (Passphrase admin = files.secret(places.admin(), PASSWORD);
                Passphrase member = files.secret(places.signer(), PASSWORD);
                Passphrase digits = files.secret(places.wrapKey(), WRAP_KEY)) {
            byte[] wrapKey = SetupFiles.decodeHex(places.wrapKey(), digits, WRAP_KEY);
            store(connector, settings.authKey(), admin, member, wrapKey);
        }
        PrintWriter text = out();
        text.println("Setup is complete. Next, import the validator key:");
        text.println(Remedy.local("yubihsm keys import")
                .with(
                        "--auth-key",
                        adminKey,
                        "--password-file",
                        places.admin(),
                        "--id",
                        settings.keys().stream().findFirst().orElse(1),
                        "priv_validator_key.json"));
        text.println("Then move " + places.admin() + " and " + places.wrapKey() + " off this host.");
        text.flush();
        return 0;
    }

    private static void requireAll(Places places) throws KeyFaultException {
        for (Path file : List.of(places.admin(), places.signer(), places.wrapKey())) {
            if (!Files.exists(file)) {
                throw new KeyFaultException(
                        MessageCode.KEY_MISSING,
                        file + " does not exist, and --restore does not create new secrets; nothing was changed",
                        "Copy the file from the host where you set up the other device, or pass its"
                                + " directory with --out.");
            }
        }
    }

    private static <T> T asFactory(URI connector, DeviceOptions.Work<T> work) throws KeyFaultException {
        try (Passphrase known = Passphrase.ofTyped("password".toCharArray()).orElseThrow()) {
            return DeviceOptions.inSession(connector, YubiHsm.FACTORY_KEY, known, work);
        }
    }

    private static YubiHsmDescription requireNew(YubiHsm session) throws KeyUnusableException, KeyFaultException {
        List<Integer> ids = session.ids(YubiHsmObjectType.AUTHENTICATION_KEY);
        if (!ids.equals(List.of(YubiHsm.FACTORY_KEY))) {
            throw new KeyFaultException(
                    MessageCode.KEY_DEVICE_FAILED,
                    session + " is not new: it has the authentication keys " + ids + "; nothing was changed",
                    "If you no longer need any key in the device, reset the device and run this command again.");
        }
        return session.info();
    }

    /** Says what will happen, and asks for confirmation unless an option gives it. */
    private void confirm(YubiHsmDescription info, YubiHsmAccess settings, Places places) {
        PrintWriter err = err();
        err.println("This changes the YubiHSM 2 with serial number " + info.serial() + ", at " + settings.connector()
                + ":");
        err.println("1. Writes new secrets to these files, or reuses the files if they exist: " + places.admin() + ", "
                + places.signer() + ", " + places.wrapKey());
        err.println("2. Stores authentication key " + adminKey + ", which has all permissions.");
        err.println("3. Removes the factory authentication key " + YubiHsm.FACTORY_KEY
                + ". If you lose yubihsm-admin.password after this, you can regain admin access only by resetting"
                + " the device.");
        err.println("4. Stores authentication key " + settings.authKey() + ", which can only sign.");
        err.println("5. Stores wrap key " + WRAP_KEY_ID + ", which encrypts backups.");
        err.flush();
        if (yes) {
            return;
        }
        Console console = System.console();
        if (console == null) {
            throw usage("cannot ask for confirmation without a terminal, and --yes was not given; nothing was changed");
        }
        if (!info.serial().equals(console.readLine("Type the serial number to begin: "))) {
            throw usage("the serial number did not match; nothing was changed");
        }
    }

    /** The factory's key is removed in a session of the new one, which proves that its password works. */
    private void store(URI connector, int signerKey, Passphrase admin, Passphrase member, byte[] wrapKey)
            throws KeyFaultException {
        try {
            asFactory(connector, session -> {
                session.putAdministrator(adminKey, admin);
                return true;
            });
            DeviceOptions.inSession(connector, adminKey, admin, session -> {
                session.removeAuthenticationKey(YubiHsm.FACTORY_KEY);
                session.putSigner(signerKey, member);
                session.putWrapKey(WRAP_KEY_ID, wrapKey);
                return true;
            });
            DeviceOptions.inSession(connector, signerKey, member, YubiHsm::info);
        } catch (KeyFaultException e) {
            throw new KeyFaultException(
                    e.fault(),
                    "the setup did not finish: " + e.getMessage(),
                    "The device holds no consensus key yet. Reset the device, and run this command again"
                            + " with the same files.");
        }
    }

    /**
     * The secrets of a device in files of mode 600, as hexadecimal digits. What exists is used again, so that several
     * devices can get the same wrap key.
     */
    static final class SetupFiles {
        private final SecretFile files;
        private final SecureRandom random;

        SetupFiles(SecretFile files, SecureRandom random) {
            this.files = files;
            this.random = random;
        }

        /**
         * Reads the secret, or makes and writes a new one.
         *
         * @param bytes length of a new one, before it is written as digits
         */
        Passphrase secret(Path file, int bytes) throws KeyFaultException {
            if (Files.exists(file)) {
                return files.read(file, FileKind.PASSPHRASE, Passphrase::ofFile);
            }
            byte[] secret = new byte[bytes];
            random.nextBytes(secret);
            byte[] line = new byte[2 * bytes + 1];
            for (int i = 0; i < bytes; i++) {
                line[2 * i] = (byte) HexFormat.of().toHighHexDigit(secret[i]);
                line[2 * i + 1] = (byte) HexFormat.of().toLowHexDigit(secret[i]);
            }
            line[2 * bytes] = '\n';
            try {
                files.create(file, line);
                return Passphrase.ofFile(line);
            } catch (FileFormatException e) {
                throw KeyFaultException.of(file, e);
            } finally {
                Arrays.fill(secret, (byte) 0);
                Arrays.fill(line, (byte) 0);
            }
        }

        /**
         * The bytes that a file has as hexadecimal digits; the caller wipes them.
         *
         * @param bytes how many there must be
         */
        static byte[] decodeHex(Path file, Passphrase digits, int bytes) throws KeyFaultException {
            byte[] text = digits.copy();
            try {
                byte[] decoded = new byte[bytes];
                boolean sound = text.length == 2 * bytes;
                for (int i = 0; sound && i < text.length; i++) {
                    sound = HexFormat.isHexDigit(text[i]);
                    decoded[i / 2] = (byte) (decoded[i / 2] << 4 | (sound ? HexFormat.fromHexDigit(text[i]) : 0));
                }
                if (!sound) {
                    throw new KeyFaultException(
                            MessageCode.KEY_DAMAGED,
                            file + " does not contain a wrap key; expected one line of " + 2 * bytes
                                    + " hexadecimal digits");
                }
                return decoded;
            } finally {
                Arrays.fill(text, (byte) 0);
            }
        }
    }
}
