package io.raftkms.signer.cli.keys;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.PublicKeyText;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.keys.YubiHsmCommand.DeviceOptions;
import io.raftkms.signer.cli.keys.YubiHsmCommand.ObjectId;
import io.raftkms.signer.devices.yubihsm.YubiHsm;
import io.raftkms.signer.devices.yubihsm.YubiHsmObjectType;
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
        description = "Lists, makes, imports and exports consensus keys in a YubiHSM 2. Nothing is ever overwritten.",
        subcommands = {
            YubiHsmKeysCommand.ListCommand.class,
            YubiHsmKeysCommand.GenerateCommand.class,
            YubiHsmKeysCommand.ImportCommand.class,
            YubiHsmKeysCommand.ExportCommand.class
        })
final class YubiHsmKeysCommand extends CommandGroup {
    /** {@code yubihsm keys list}. */
    @Command(name = "list", description = "Lists the asymmetric keys in the device with their addresses.")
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
                    text.println("no keys that this authentication key can see");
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
                "Makes a new Ed25519 key in the device.",
                "Every member needs the same key: export it, and import the backup into the other devices."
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
                description =
                        "The key can never leave this device, not even as a backup. If the device breaks, it is lost.")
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
                description = "Only ${COMPLETION-CANDIDATES}.")
        private Type type;

        @Option(
                names = {"-p", "--prefix"},
                paramLabel = "PREFIX",
                description = "Also shows the public key in bech32, as with cosmosvalconspub.")
        private String prefix;

        @Option(
                names = {"-b", "--backup"},
                paramLabel = "FILE",
                description = "Also writes a backup, as `keys export` does; the file must not exist.")
        private Path backup;

        @Option(
                names = {"-w", "--wrapkey"},
                defaultValue = "1",
                paramLabel = "ID",
                converter = ObjectId.class,
                description = "The wrap key of the backup: ${DEFAULT-VALUE}.")
        private Integer wrapKey;

        @Parameters(paramLabel = "ID", converter = ObjectId.class, description = "Id of the new key; it must be free.")
        private Integer key;

        GenerateCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            requireUsableOptions();
            String text = label.text();
            Optional<Path> target = Optional.ofNullable(backup)
                    .map(file -> environment.directory().resolve(file).normalize());
            if (target.isPresent() && Files.exists(target.get())) {
                throw new KeyFaultException(
                        MessageCode.FILE_EXISTS, target.get() + " already exists, and a backup is never overwritten");
            }
            KeyLine made = device.inSession(environment, session -> {
                session.generate(key, text, !nonExportable);
                return KeyLine.of(session, key);
            });
            result.print(made, out -> {
                out.println("made " + made);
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
                throw usage("there is no backup of a key that is --non-exportable: leave out one of the two");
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
                        "the key was made, but not its backup: " + e.getMessage(),
                        "Run yubihsm keys export --id " + key + " as soon as that is corrected.");
            }
            PrintWriter err = err();
            err.println("wrote a backup to " + target + ", for devices with the same wrap key " + wrapKey);
            err.flush();
        }
    }

    /** {@code yubihsm keys import}. */
    @Command(
            name = "import",
            description =
                    "Stores the validator's key in the device: from a priv_validator_key.json, from any key file that"
                            + " `softsign import` takes, or from a backup.")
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
                description =
                        "wrap for a backup of `keys export`; json and base64 for other key files, which are recognized"
                                + " by themselves (default: wrap without --id, unless FILE is a priv_validator_key.json).")
        private Form form;

        @Option(
                names = {"-i", "--id"},
                paramLabel = "ID",
                converter = ObjectId.class,
                description = "Id of the new key; it must be free. A backup has its own.")
        private Integer key;

        @Option(
                names = {"-w", "--wrapkey"},
                defaultValue = "1",
                paramLabel = "ID",
                converter = ObjectId.class,
                description = "The wrap key of a backup: ${DEFAULT-VALUE}.")
        private Integer wrapKey;

        @Option(names = "--non-exportable", description = "No backup of the key can be made from the device.")
        private boolean nonExportable;

        @Parameters(paramLabel = "FILE", description = "The file that has the key.")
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
                                ? "--id is missing: the id of the new key"
                                : "a backup has its own id: leave out --id");
            }
            Path source = environment.directory().resolve(file).normalize();
            SecretFile files = SecretFile.ofThisProcess();
            KeyLine stored = backup ? restored(files, source) : stored(files, source);
            result.print(stored, out -> {
                out.println("imported " + stored);
                out.println(
                        backup
                                ? "compare the address with the validator's before a member uses the key"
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
                "Writes a backup of a key, encrypted by the device with a wrap key.",
                "`keys import -t wrap` stores it in another device that has the same wrap key."
            })
    static final class ExportCommand extends BaseCommand {
        @Mixin
        private DeviceOptions device;

        @Option(
                names = {"-i", "--id"},
                required = true,
                paramLabel = "ID",
                converter = ObjectId.class,
                description = "The key.")
        private Integer key;

        @Option(
                names = {"-w", "--wrapkey"},
                defaultValue = "1",
                paramLabel = "ID",
                converter = ObjectId.class,
                description = "The wrap key: ${DEFAULT-VALUE}.")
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
            Path target = environment.directory().resolve(file).normalize();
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
                    ? "no Ed25519 key, cannot sign for a validator"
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
                description = "Label of the new key: ${DEFAULT-VALUE}.")
        private String label;

        /** The label, which fits into the device. */
        String text() {
            if (label.getBytes(StandardCharsets.UTF_8).length > YubiHsm.LABEL) {
                throw new ParameterException(command.commandLine(), "--label has at most " + YubiHsm.LABEL + " bytes");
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
                    file + " is no backup of a YubiHSM 2",
                    "Name a file that `yubihsm keys export` has written. For other key files, leave out `-t wrap`, and give"
                            + " the new key an id with --id.");
        }
    }
}
