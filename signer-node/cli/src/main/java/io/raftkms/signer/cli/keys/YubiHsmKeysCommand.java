package io.raftkms.signer.cli.keys;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.PublicKeyText;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.keys.YubiHsmCommand.DeviceCommand;
import io.raftkms.signer.cli.keys.YubiHsmCommand.ObjectId;
import io.raftkms.signer.devices.yubihsm.YubiHsm;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.keys.YubiHsmKeys.KeyLine;
import io.raftkms.signer.signing.keys.KeyFaultException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
    static final class ListCommand extends DeviceCommand {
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
            List<KeyLine> keys = keys().list();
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
    }

    /** {@code yubihsm keys generate}. */
    @Command(
            name = "generate",
            description = {
                "Generate a new Ed25519 key in the device.",
                "Every member needs the same key. Export a backup of the key, and import it into the other devices."
            })
    static final class GenerateCommand extends DeviceCommand {
        /** To try a prefix with, before there is a key. */
        private static final ConsensusPublicKey ANY = new ConsensusPublicKey(
                KeyType.ED25519, ByteString.copyFrom(new byte[KeyType.ED25519.publicKeyBytes()]));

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
            KeyLine made = keys().generate(key, text, !nonExportable, target);
            result.print(made, out -> {
                out.println("created " + made);
                if (prefix != null) {
                    out.println(PublicKeyText.bech32(ConsensusPublicKey.ofHex(made.publicKey()), prefix));
                }
            });
            if (target.isPresent()) {
                keys().backUpNewKey(key, wrapKey, target.get());
                say("wrote a backup to " + target.get() + ", for devices with the same wrap key " + wrapKey);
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
    }

    /** {@code yubihsm keys import}. */
    @Command(
            name = "import",
            description = {
                "Import a validator key into the device.",
                "The source can be a priv_validator_key.json, any key file that `softsign import`"
                        + " accepts, or a backup."
            })
    static final class ImportCommand extends DeviceCommand {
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
            KeyLine stored = backup
                    ? keys().restore(source, wrapKey)
                    : keys().importKey(source, key, label.text(), !nonExportable);
            result.print(stored, out -> {
                out.println("imported " + stored);
                out.println(
                        backup
                                ? "check that this is your validator's address before a member uses the key"
                                : "shred " + source
                                        + " once every member has the key, a backup exists, and no other signer will need the file");
            });
            return 0;
        }

        /** Without a type, as tmkms decides it; but whoever gives an id means a key file. */
        private boolean isBackup() {
            return form == null ? key == null && !file.endsWith("priv_validator_key.json") : form == Form.WRAP;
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
    static final class ExportCommand extends DeviceCommand {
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

        ExportCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            Path target = environment.path(file);
            KeyLine exported = keys().export(key, wrapKey, target);
            PrintWriter out = out();
            out.println("wrote a backup to " + target + ", for devices with the same wrap key " + wrapKey);
            out.println(exported);
            out.flush();
            return 0;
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
}
