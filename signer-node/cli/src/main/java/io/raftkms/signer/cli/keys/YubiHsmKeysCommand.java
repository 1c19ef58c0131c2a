package io.raftkms.signer.cli.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.PublicKeyText;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.keys.YubiHsmCommand.DeviceOptions;
import io.raftkms.signer.cli.keys.YubiHsmCommand.ObjectId;
import io.raftkms.signer.devices.yubihsm.YubiHsm;
import io.raftkms.signer.devices.yubihsm.YubiHsmObjectType;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code yubihsm keys}, the parent of its subcommands. */
@Command(
        name = "keys",
        description = {"Manage the consensus keys in a YubiHSM 2.", "These commands never overwrite a key or a file."},
        subcommands = {
            YubiHsmKeysCommand.ListCommand.class,
            YubiHsmKeysCommand.GenerateCommand.class,
            YubiHsmKeysCommand.ImportCommand.class,
            YubiHsmKeysCommand.ExportCommand.class
        })
final class YubiHsmKeysCommand extends CommandGroup {
    /** {@code yubihsm keys list}. */
    @Command(name = "list", description = "List the device's asymmetric keys, with their addresses.")
    static final class ListCommand extends BaseCommand {
        @Mixin
        private DeviceOptions device;

        @Mixin
        private ResultOption result;

        @Option(
                names = {"-p", "--prefix"},
                paramLabel = "PREFIX",
                description = "Also show each address in bech32, with this " + ConsensusPrefix.HELP + ".")
        private String prefix;

        ListCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            Optional<String> bech32 = addressPrefix();
            List<KeyLine> keys = device.inSession(environment, ListCommand::keys);
            result.print(keys, text -> {
                for (KeyLine key : keys) {
                    text.println(key);
                    if (bech32.isPresent() && !key.address().isEmpty()) {
                        text.println(
                                "  " + new ConsensusAddress(ByteString.fromHex(key.address())).bech32(bech32.get()));
                    }
                }
                if (keys.isEmpty()) {
                    text.println("no keys are visible to this authentication key");
                }
            });
            return 0;
        }

        private Optional<String> addressPrefix() {
            try {
                return Optional.ofNullable(prefix).map(ConsensusPrefix::of);
            } catch (IllegalArgumentException e) {
                throw usage("--prefix: " + e.getMessage());
            }
        }

        private static List<KeyLine> keys(YubiHsm session) throws KeyUnusableException {
            List<KeyLine> keys = new ArrayList<>();
            for (int id : session.ids(YubiHsmObjectType.ASYMMETRIC_KEY)) {
                keys.add(KeyLine.of(session, id));
            }
            return keys;
        }
    }

    /** {@code yubihsm keys generate}. */
    @Command(
            name = "generate",
            description = {
                "Generate a new Ed25519 key in the device.",
                "Every member needs the same key. Export a backup of the key, and import it into the other devices."
            })
    static final class GenerateCommand extends BaseCommand {
        /** To try a prefix with, before there is a key. */
        private static final ConsensusPublicKey ANY = new ConsensusPublicKey(
                KeyType.ED25519, ByteString.copyFrom(new byte[KeyType.ED25519.publicKeyBytes()]));

        @Mixin
        private DeviceOptions device;

        @Mixin
        private LabelOption label;

        @Mixin
        private ResultOption result;

        @Option(
                names = "--non-exportable",
                description = "Prevent any export of the key, including backups. If the device fails, the key is lost.")
        private boolean nonExportable;

        /** The only type of tmkms that a signer uses. */
        enum Type {
            CONSENSUS;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        @Option(
                names = {"-t", "--type"},
                defaultValue = "consensus",
                paramLabel = "TYPE",
                description = "Set the key type. Only ${COMPLETION-CANDIDATES} is supported.")
        private Type type;

        @Option(
                names = {"-p", "--prefix"},
                paramLabel = "PREFIX",
                description = "Also show the public key in bech32 with this prefix, such as cosmosvalconspub.")
        private String prefix;

        @Option(
                names = {"-b", "--backup"},
                paramLabel = "FILE",
                description = "Also write a backup to this new file, like `keys export`.")
        private Path backup;

        @Option(
                names = {"-w", "--wrapkey"},
                defaultValue = "1",
                paramLabel = "ID",
                converter = ObjectId.class,
                description = "Give the id of the device's wrap key, which encrypts the backup (default:"
                        + " ${DEFAULT-VALUE}).")
        private Integer wrapKey;

        @Parameters(paramLabel = "ID", converter = ObjectId.class, description = "An unused id for the new key.")
        private Integer key;

        GenerateCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            requireUsableOptions();
            String text = label.text();
            Optional<Path> target = Optional.ofNullable(backup).map(environment::path);
            if (target.isPresent() && Files.exists(target.get())) {
                throw new KeyFaultException(
                        MessageCode.FILE_EXISTS, target.get() + " already exists, and a backup is never overwritten");
            }
            KeyLine made = device.inSession(environment, session -> {
                session.generate(key, text, !nonExportable);
                return KeyLine.of(session, key);
            });
            result.print(made, out -> {
                out.println("created " + made);
                if (prefix != null) {
                    out.println(PublicKeyText.bech32(ConsensusPublicKey.ofHex(made.publicKey()), prefix));
                }
            });
            if (target.isPresent()) {
                store(target.get());
            }
            return 0;
        }

        /** Checked before there is a key. */
        private void requireUsableOptions() {
            if (backup != null && nonExportable) {
                throw usage("--backup cannot be combined with --non-exportable");
            }
            if (prefix != null) {
                try {
                    PublicKeyText.bech32(ANY, prefix);
                } catch (IllegalArgumentException e) {
                    throw usage("--prefix: " + e.getMessage());
                }
            }
        }

        private void store(Path target) throws KeyFaultException {
            try {
                byte[] encrypted = device.inSession(environment, session -> session.export(wrapKey, key));
                Backup.write(SecretFile.ofThisProcess(), target, encrypted);
            } catch (KeyFaultException e) {
                throw new KeyFaultException(
                        e.fault(),
                        "the key was created, but the backup failed: " + e.getMessage(),
                        "Fix the cause, then run: "
                                + Remedy.local("yubihsm keys export").with("--id", key, Placeholder.FILE));
            }
            PrintWriter err = err();
            err.println("wrote a backup to " + target + ", for devices with the same wrap key " + wrapKey);
            err.flush();
        }
    }

    /** {@code yubihsm keys import}. */
    @Command(
            name = "import",
            description = {
                "Import a validator key into the device.",
                "The source can be a priv_validator_key.json, any key file that `softsign import`"
                        + " accepts, or a backup."
            })
    static final class ImportCommand extends BaseCommand {
        @Mixin
        private DeviceOptions device;

        @Mixin
        private LabelOption label;

        @Mixin
        private ResultOption result;

        /** The forms of key files that tmkms distinguishes. */
        enum Form {
            JSON,
            BASE64,
            WRAP;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        @Option(
                names = {"-t", "--type"},
                paramLabel = "TYPE",
                description = "Read FILE as a key file (`json` or `base64`), or as a backup from `keys export`"
                        + " (`wrap`). The default is a key file if you give --id, or if FILE is named"
                        + " priv_validator_key.json. In all other cases, the default is a backup.")
        private Form form;

        @Option(
                names = {"-i", "--id"},
                paramLabel = "ID",
                converter = ObjectId.class,
                description =
                        "Store the key under this unused id. Omit this option for a backup, which contains its own id.")
        private Integer key;

        @Option(
                names = {"-w", "--wrapkey"},
                defaultValue = "1",
                paramLabel = "ID",
                converter = ObjectId.class,
                description = "Give the id of the device's wrap key, which decrypts the backup (default:"
                        + " ${DEFAULT-VALUE}).")
        private Integer wrapKey;

        @Option(names = "--non-exportable", description = "Prevent any export of the key, including backups.")
        private boolean nonExportable;

        @Parameters(paramLabel = "FILE", description = "The file that contains the key.")
        private Path file;

        ImportCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            boolean backup = isBackup();
            if (backup == (key != null)) {
                throw usage(
                        key == null
                                ? "--id is missing; specify an id for the new key"
                                : "a backup contains its own id; omit --id");
            }
            Path source = environment.path(file);
            SecretFile files = SecretFile.ofThisProcess();
            KeyLine stored = backup ? restored(files, source) : stored(files, source);
            result.print(stored, out -> {
                out.println("imported " + stored);
                out.println(
                        backup
                                ? "check that this is your validator's address before a member uses the key"
                                : "shred " + source + " once every member has the key and a backup exists");
            });
            return 0;
        }

        /** Without a type, as tmkms decides it; but whoever gives an id means a key file. */
        private boolean isBackup() {
            return form == null ? key == null && !file.endsWith("priv_validator_key.json") : form == Form.WRAP;
        }

        private KeyLine restored(SecretFile files, Path source) throws KeyFaultException {
            byte[] backup = Backup.read(files, source);
            return device.inSession(environment, session -> KeyLine.of(session, session.restore(wrapKey, backup)));
        }

        private KeyLine stored(SecretFile files, Path source) throws KeyFaultException {
            String text = label.text();
            try (SecretSeed seed =
                    new SoftsignKeyFile(files, Passphrases.storedOrTyped(files)).readToImport(source, false)) {
                return device.inSession(environment, session -> {
                    session.put(key, text, !nonExportable, seed);
                    return KeyLine.of(session, key);
                });
            }
        }
    }

    /** {@code yubihsm keys export}. */
    @Command(
            name = "export",
            description = {
                "Write an encrypted backup of a key.",
                "The device encrypts the backup with a wrap key. Use `keys import -t wrap` to restore"
                        + " the backup on a device that has the same wrap key."
            })
    static final class ExportCommand extends BaseCommand {
        @Mixin
        private DeviceOptions device;

        @Option(
                names = {"-i", "--id"},
                required = true,
                paramLabel = "ID",
                converter = ObjectId.class,
                description = "Export the key with this id.")
        private Integer key;

        @Option(
                names = {"-w", "--wrapkey"},
                defaultValue = "1",
                paramLabel = "ID",
                converter = ObjectId.class,
                description = "Give the id of the device's wrap key, which encrypts the backup (default:"
                        + " ${DEFAULT-VALUE}).")
        private Integer wrapKey;

        @Parameters(paramLabel = "FILE", description = "The file to create; it must not exist.")
        private Path file;

        private record Exported(KeyLine key, byte[] backup) {}

        ExportCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            Exported exported = device.inSession(
                    environment, session -> new Exported(KeyLine.of(session, key), session.export(wrapKey, key)));
            Path target = environment.path(file);
            Backup.write(SecretFile.ofThisProcess(), target, exported.backup());
            PrintWriter out = out();
            out.println("wrote a backup to " + target + ", for devices with the same wrap key " + wrapKey);
            out.println(exported.key());
            out.flush();
            return 0;
        }
    }

    /**
     * A key in a device, as commands show it.
     *
     * @param publicKey in hexadecimal, as {@code public_key} of the configuration takes it; empty if it is no Ed25519 key
     */
    record KeyLine(int id, String label, String publicKey, String address, boolean exportable) {
        static KeyLine of(YubiHsm session, int id) throws KeyUnusableException {
            YubiHsm.KeyInfo info = session.describe(id);
            if (!info.ed25519()) {
                return new KeyLine(id, info.label(), "", "", info.exportable());
            }
            ConsensusPublicKey key = session.publicKey(id);
            return new KeyLine(
                    id, info.label(), key.hex(), ConsensusAddress.of(key).hex(), info.exportable());
        }

        @Override
        public String toString() {
            String use = publicKey.isEmpty()
                    ? "not an Ed25519 key, cannot sign for a validator"
                    : "address " + address + ", public_key = \"" + publicKey + "\"";
            return "key " + id + " \"" + label + "\": " + use + (exportable ? "" : ", not exportable");
        }
    }

    /** {@code --label}, for a new key. */
    static final class LabelOption {
        @Spec(Spec.Target.MIXEE)
        private CommandSpec command;

        @Option(
                names = {"-l", "--label"},
                defaultValue = "validator",
                paramLabel = "TEXT",
                description = "Set the label of the new key (default: ${DEFAULT-VALUE}).")
        private String label;

        /** The label, which fits into the device. */
        String text() {
            if (label.getBytes(StandardCharsets.UTF_8).length > YubiHsm.LABEL) {
                throw new ParameterException(
                        command.commandLine(), "--label must be at most " + YubiHsm.LABEL + " bytes");
            }
            return label;
        }
    }

    /** A file with a key that the device has encrypted, in base64 as tmkms writes and reads it. */
    static final class Backup {
        /** More than a plain key, with its public key: that must not be sent. */
        private static final int LEAST = 65;
        /** More than any backup of an Ed25519 key. */
        private static final int MOST = 1024;

        private Backup() {}

        static void write(SecretFile files, Path file, byte[] backup) throws KeyFaultException {
            files.create(file, (Base64.getEncoder().encodeToString(backup) + "\n").getBytes(StandardCharsets.US_ASCII));
        }

        static byte[] read(SecretFile files, Path file) throws KeyFaultException {
            String text = files.readUnchecked(
                    file, FileKind.ENCRYPTED_KEY, content -> new String(content, StandardCharsets.US_ASCII));
            try {
                byte[] backup = Base64.getDecoder().decode(text.strip());
                if (backup.length >= LEAST && backup.length <= MOST) {
                    return backup;
                }
            } catch (IllegalArgumentException e) {
                // Said below.
            }
            throw new KeyFaultException(
                    MessageCode.KEY_DAMAGED,
                    file + " is not a YubiHSM 2 backup",
                    "Use a file written by `yubihsm keys export`. For other key files, omit `-t wrap`"
                            + " and set an id with --id.");
        }
    }
}
