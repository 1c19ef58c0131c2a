package io.raftkms.signer.cli.keys;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.PublicKeyText;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.keys.ShareCommands.Content;
import io.raftkms.signer.cli.options.NewShares;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.keys.HorcruxConfiguration;
import io.raftkms.signer.operator.keys.NewPassphrase;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.PassphrasePrompt;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code softsign}, the parent of its subcommands. They throw {@link io.raftkms.signer.signing.keys.KeyFaultException} if
 * something is wrong with a key or file, and picocli's {@link CommandLine.ParameterException} for wrong arguments.
 */
@Command(
        name = "softsign",
        description = {"Manage key files and key shares.", "These commands never overwrite a key."},
        subcommands = {
            SoftsignCommand.KeygenCommand.class,
            SoftsignCommand.ImportCommand.class,
            SoftsignCommand.ExportCommand.class,
            SoftsignCommand.EncryptCommand.class,
            SoftsignCommand.DecryptCommand.class,
            SoftsignCommand.ShowCommand.class,
            ShareCommands.SplitCommand.class,
            ShareCommands.EmptyShareCommand.class,
            ShareCommands.CombineCommand.class,
            SetThresholdCommand.class,
            TimingCommand.class
        })
public final class SoftsignCommand extends CommandGroup {
    /** Key files as this process may read them; asks on the terminal for passphrases that are in no file. */
    static SoftsignKeyFile files() {
        SecretFile secrets = SecretFile.ofThisProcess();
        return new SoftsignKeyFile(secrets, Passphrases.storedOrTyped(secrets));
    }

    /** {@code softsign keygen [-t consensus] PATH}. */
    @Command(
            name = "keygen",
            description = {
                "Generate a new key file.",
                "An Ed25519 key is written as a base64 seed. Other key types are written in the format"
                        + " of priv_validator_key.json. The file has mode 0600.",
                "The key can either sign votes, or identify a member to a validator node (secret_key in"
                        + " [[validator]]). Never use one key for both purposes."
            })
    public static final class KeygenCommand extends BaseCommand {
        /** The kinds of key that tmkms can make. */
        enum Use {
            CONSENSUS,
            ACCOUNT;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        @Option(
                names = {"-t", "--type"},
                defaultValue = "consensus",
                description = "Set the key type. Only ${DEFAULT-VALUE} keys are supported, not account keys.")
        private Use type;

        @Option(
                names = "--algorithm",
                defaultValue = "ed25519",
                description = "Use this algorithm: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). The"
                        + " chain must allow the algorithm for validator keys.")
        private KeyType algorithm;

        @Mixin
        private KeyOutput output;

        @Parameters(paramLabel = "PATH", description = "The file to create; it must not exist.")
        private Path path;

        KeygenCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            if (type == Use.ACCOUNT) {
                throw new KeyFaultException(
                        MessageCode.KEY_TYPE_UNSUPPORTED,
                        "account keys are not supported, because raftkms does not sign transactions; it"
                                + " creates consensus keys only");
            }
            output.requireUsablePrefix();
            try (SecretSeed seed = SecretSeed.random(algorithm, environment.random())) {
                files().create(path, seed);
                output.print("wrote a new key to " + path + KeyOutput.format(seed.type()), path, seed.publicKey());
            }
            return 0;
        }
    }

    /** {@code softsign import [-f json] IN OUT}. */
    @Command(
            name = "import",
            description = {
                "Import a validator key, a key share or a Horcrux shard.",
                "If the input is a whole key, such as a priv_validator_key.json, the command writes a softsign key"
                        + " file (mode 0600).",
                "If the input is a Horcrux shard or a share file, the command writes a share file to OUT. If you"
                        + " already have an empty share file for this key, you can give that file as OUT."
            })
    public static final class ImportCommand extends BaseCommand {
        /** The forms that IN may have. */
        enum Form {
            JSON,
            HEX;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        @Option(
                names = {"-f", "--format"},
                defaultValue = "json",
                description = {
                    "Read IN in this format (default: ${DEFAULT-VALUE}, a priv_validator_key.json). You"
                            + " do not need this option for a softsign key file, a key in base64, or a key of 128"
                            + " hexadecimal digits.",
                    "If IN contains a private key of 64 hexadecimal digits, use `hex`. With `hex`, check that the"
                            + " command prints your validator's address. A public key can also have 64 digits, and"
                            + " raftkms would mistake it for a private key."
                })
        private Form format;

        @Option(
                names = "--algorithm",
                description = "Give the key's algorithm if IN contains only the 32 key bytes, in base64 or"
                        + " hexadecimal. Choose from: ${COMPLETION-CANDIDATES} (default: ed25519).")
        private KeyType algorithm;

        @Option(
                names = "--threshold",
                paramLabel = "T",
                description = "For a Horcrux shard, give the threshold that Horcrux used. If the shard's directory"
                        + " contains no config.yaml, this option is required.")
        private Integer threshold;

        @Mixin
        private NewShares shares;

        @Mixin
        private KeyOutput output;

        @Parameters(index = "0", paramLabel = "IN", description = "The file that contains the key.")
        private Path in;

        @Parameters(index = "1", paramLabel = "OUT", description = "The file to create; it must not exist.")
        private Path out;

        ImportCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            output.requireUsablePrefix();
            Optional<String> exposure = SecretFile.ofThisProcess().accessProblem(in);
            Content content = Content.of(in);
            if (content != Content.OTHER) {
                importShare(content);
                exposure.ifPresent(sentence -> output.warn(sentence + "; other users may have copied the share"));
                return 0;
            }
            try (SecretSeed seed = algorithm == null
                    ? files().readToImport(in, format == Form.HEX)
                    : files().readToImport(in, algorithm)) {
                require(
                        threshold == null && !shares.encrypted(),
                        in + " contains a whole key, but --threshold, --encrypt and --passphrase-file apply"
                                + " only to shares; use softsign split or softsign encrypt");
                files().create(out, seed);
                output.print(
                        "imported " + in + " into " + out + KeyOutput.format(seed.type())
                                + "; shred the original once every member has its copy",
                        out,
                        seed.publicKey());
            }
            exposure.ifPresent(sentence -> output.warn(sentence + "; other users may have copied the key"));
            return 0;
        }

        private void importShare(Content content) throws KeyFaultException {

            require(
                    algorithm == null || algorithm == KeyType.ED25519,
                    in + " is a share, but only ed25519 keys can have shares");
            require(threshold == null || ShareCommands.isThreshold(threshold), ShareCommands.THRESHOLDS);
            Optional<Integer> known = Optional.ofNullable(threshold);
            if (content == Content.SHARD) {
                known = HorcruxConfiguration.thresholdOf(in, known);
                require(known.isPresent(), in + HorcruxConfiguration.NO_THRESHOLD);
            }
            output.print(
                    "imported " + in + " into " + out + ", for [[providers.threshold]]; shred the original once the"
                            + " cluster signs and you have an offline backup: the whole key, or as many shares of one generation"
                            + " as the threshold, each in a different place",
                    out,
                    ShareCommands.importShare(in, out, known, shares, output, environment.random()));
        }
    }

    /** {@code softsign export IN OUT}. */
    @Command(
            name = "export",
            description = {
                "Export a key file as a priv_validator_key.json.",
                "With the exported file (mode 0600), a validator node can sign without a remote signer.",
                "Before you start a node with the exported key, seal the key with `raftkms chain remove`."
                        + " Replace the node's data/priv_validator_state.json with the file that `chain remove`"
                        + " wrote."
            })
    public static final class ExportCommand extends BaseCommand {
        /** The forms that OUT may get. */
        enum Form {
            JSON,
            AMINO;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        @Option(
                names = {"-f", "--format"},
                defaultValue = "json",
                description = "Write OUT as ${DEFAULT-VALUE} for CometBFT (the default), or as amino for gno.land.")
        private Form format;

        @Mixin
        private KeyOutput output;

        @Parameters(index = "0", paramLabel = "IN", description = "The key file, encrypted or not.")
        private Path in;

        @Parameters(index = "1", paramLabel = "OUT", description = "The file to create; it must not exist.")
        private Path out;

        ExportCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            output.requireUsablePrefix();
            try (SecretSeed seed = files().readAnyForm(in)) {
                PrivValidatorKeyFile key = new PrivValidatorKeyFile(seed.publicKey(), seed);
                require(
                        format != Form.AMINO || seed.type() == KeyType.ED25519,
                        "--format amino is only for ed25519 keys, but this is a " + seed.type() + " key");
                byte[] content = format == Form.AMINO ? key.encodeAmino() : key.encode();
                try {
                    SecretFile.ofThisProcess().create(out, content);
                } finally {
                    Arrays.fill(content, (byte) 0);
                }
                output.print(
                        "exported " + in + " into " + out
                                + ". Two signers with the same key can double-sign. Before you start the node, run "
                                + Remedy.local("chain remove").with(Placeholder.CHAIN_ID) + " and replace the node's"
                                + " data/priv_validator_state.json with the exported state file. The node's current"
                                + " state file is outdated, and starting with it can cause a double signature",
                        out,
                        key.publicKey());
            }
            return 0;
        }
    }

    /** {@code softsign encrypt IN OUT [--passphrase-file FILE]}. */
    @Command(
            name = "encrypt",
            description = {
                "Write an encrypted copy of a key or share file.",
                "The copy has mode 0600. OpenSSL can read an encrypted Ed25519 key.",
                "To change a passphrase, give the encrypted file as the input (IN)."
            })
    public static final class EncryptCommand extends BaseCommand {
        private final SecretFile secrets;
        private final PassphrasePrompt prompt;

        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                description = "Read the passphrase for OUT from this file (default: prompt).")
        private Path passphraseFile;

        @Mixin
        private KeyOutput output;

        @Parameters(index = "0", paramLabel = "IN", description = "The key file.")
        private Path in;

        @Parameters(index = "1", paramLabel = "OUT", description = "The file to create; it must not exist.")
        private Path out;

        /** Asks on the terminal of this process. */
        EncryptCommand(Environment environment) {
            this(environment, SecretFile.ofThisProcess(), Passphrases::askOnTerminal);
        }

        EncryptCommand(Environment environment, SecretFile secrets, PassphrasePrompt prompt) {
            super(environment);
            this.secrets = secrets;
            this.prompt = prompt;
        }

        @Override
        public Integer call() throws KeyFaultException {
            output.requireUsablePrefix();
            Passphrases passphrases = Passphrases.storedOrTyped(secrets);
            SoftsignKeyFile files = new SoftsignKeyFile(secrets, passphrases);
            String done =
                    "encrypted " + in + " into " + out + "; shred the original once the member has started with " + out;
            if (Content.of(in) == Content.SHARE) {
                ShareKeyFile share = ShareCommands.open(in, Optional.empty());
                try (Passphrase passphrase = newPassphrase(passphrases)) {
                    Optional<ShareLock> lock = Optional.of(ShareLock.random(passphrase, environment.random()));
                    output.print(done, out, ShareCommands.copy(share, out, lock, environment.random()));
                }
                return 0;
            }
            try (SecretSeed seed = files.readAnyForm(in);
                    Passphrase passphrase = newPassphrase(passphrases)) {
                files.createEncrypted(out, seed, passphrase, environment.random());
                output.print(done, out, seed.publicKey());
            }
            return 0;
        }

        private Passphrase newPassphrase(Passphrases passphrases) throws KeyFaultException {
            return passphraseFile == null ? NewPassphrase.typedTwice(prompt, out) : passphrases.read(passphraseFile);
        }
    }

    /** {@code softsign decrypt IN OUT [--passphrase-file FILE]}. */
    @Command(name = "decrypt", description = "Write a decrypted copy of a key or share file (mode 0600).")
    public static final class DecryptCommand extends BaseCommand {
        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                description = "Read the passphrase for IN from this file (default: prompt).")
        private Path passphraseFile;

        @Mixin
        private KeyOutput output;

        @Parameters(index = "0", paramLabel = "IN", description = "The encrypted key file.")
        private Path in;

        @Parameters(index = "1", paramLabel = "OUT", description = "The file to create; it must not exist.")
        private Path out;

        DecryptCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            output.requireUsablePrefix();
            if (Content.of(in) != Content.OTHER) {
                ShareKeyFile share = ShareCommands.open(in, Optional.ofNullable(passphraseFile));
                output.print(
                        "decrypted " + in + " into " + out,
                        out,
                        ShareCommands.copy(share, out, Optional.empty(), environment.random()));
                return 0;
            }
            try (SecretSeed seed = files().readEncrypted(in, Optional.ofNullable(passphraseFile))) {
                files().create(out, seed);
                output.print("decrypted " + in + " into " + out + KeyOutput.format(seed.type()), out, seed.publicKey());
            }
            return 0;
        }
    }

    /** {@code softsign show [-f base64|json] PATH}. */
    @Command(
            name = "show",
            description = {
                "Show the public key and address of a key file.",
                "The command also accepts share files and Horcrux shards. It never prints a secret."
            })
    public static final class ShowCommand extends BaseCommand {
        @Option(
                names = {"-f", "--format"},
                description = "Read the file in this format: ${COMPLETION-CANDIDATES} (default: detect the format).")
        private SoftsignFormat format;

        @Mixin
        private KeyOutput output;

        @Parameters(paramLabel = "PATH", description = "The key file.")
        private Path path;

        ShowCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            output.requireUsablePrefix();
            switch (format == null ? Content.of(path) : Content.OTHER) {
                case SHARE -> output.print("", path, ShareCommands.shareFile(path));
                case SHARD -> output.printShard(path, ShareCommands.shard(path));
                case OTHER -> {
                    try (SecretSeed seed = format == null ? files().readAnyForm(path) : files().read(path, format)) {
                        output.print("", path, seed.publicKey());
                    }
                }
            }
            return 0;
        }
    }

    /**
     * The options and output that the softsign commands share. They show the public side of a key, as text or as one JSON
     * object.
     */
    static final class KeyOutput {
        @Spec(Spec.Target.MIXEE)
        private CommandSpec spec;

        @Option(
                names = "--prefix",
                defaultValue = "cosmos",
                paramLabel = "PREFIX",
                description = "Use this " + ConsensusPrefix.HELP + " (default: ${DEFAULT-VALUE}).")
        private String prefix;

        @Option(names = "--json", description = "Print the result as JSON.")
        private boolean json;

        /** Called before anything is written, so that a wrong option does not leave a key behind. */
        void requireUsablePrefix() {
            try {
                ConsensusPrefix.of(prefix);
            } catch (IllegalArgumentException e) {
                throw new ParameterException(spec.commandLine(), "--prefix: " + e.getMessage());
            }
        }

        /** @param done what the command did, as a line for people; empty if it changed nothing */
        void print(String done, Path file, ConsensusPublicKey key) {
            print(done, key, "", asJson(file, key));
        }

        /** Likewise for a share file. In JSON, {@code share} is 0 if the file has none. */
        void print(String done, Path file, ShareFile share) {
            boolean encrypted = share.salt().isPresent();
            print(
                    done,
                    share.publicKey(),
                    (share.index() == 0 ? "none yet" : share.index()) + ", threshold " + share.threshold()
                            + (encrypted ? ", encrypted" : ""),
                    asJson(file, share.publicKey())
                            .put("share", share.index())
                            .put("threshold", share.threshold())
                            .put("encrypted", encrypted));
        }

        void printShard(Path file, KeyShare shard) {
            Optional<Integer> threshold = HorcruxConfiguration.thresholdBeside(file);
            ObjectNode object = asJson(file, shard.publicKey()).put("share", shard.index());
            threshold.ifPresent(found -> object.put("threshold", found));
            print(
                    "",
                    shard.publicKey(),
                    shard.index() + ", a Horcrux shard"
                            + threshold
                                    .map(found -> ", threshold " + found + " in its config.yaml")
                                    .orElse(""),
                    object);
        }

        private void print(String done, ConsensusPublicKey key, String share, ObjectNode object) {
            PrintWriter out = spec.commandLine().getOut();
            if (json) {
                out.println(object);
            } else {
                if (!done.isEmpty()) {
                    out.println(done);
                }
                ConsensusAddress address = ConsensusAddress.of(key);
                out.println("type        " + key.type());
                if (!share.isEmpty()) {
                    out.println("share       " + share);
                }
                out.println("public key  " + key.typePrefix() + PublicKeyText.base64(key) + "  (base64)");
                out.println("            " + PublicKeyText.hex(key) + "  (hex)");
                out.println("            " + PublicKeyText.cosmosJson(key));
                out.println("address     " + address.hex());
                out.println("            " + address.bech32(ConsensusPrefix.of(prefix)));
                if (key.type().onSecp256k1() && key.type() != KeyType.SECP256K1) {
                    out.println("            0x" + address.hex().toLowerCase(Locale.ROOT));
                }
            }
            out.flush();
        }

        /** What the configuration needs to read a file with a new key of this type; empty if it needs nothing. */
        static String format(KeyType type) {
            SoftsignFormat format = SoftsignKey.formatOf(type);
            return format == SoftsignFormat.BASE64 ? "" : ", which needs key_format = \"" + format + "\"";
        }

        void warn(String sentence) {
            PrintWriter err = spec.commandLine().getErr();
            err.println("warning: " + sentence);
            err.flush();
        }

        private ObjectNode asJson(Path file, ConsensusPublicKey key) {
            ConsensusAddress address = ConsensusAddress.of(key);
            return JsonNodeFactory.instance
                    .objectNode()
                    .put("file", file.toString())
                    .put("type", key.type().toString())
                    .put("public_key", PublicKeyText.base64(key))
                    .put("public_key_hex", PublicKeyText.hex(key))
                    .put("address", address.hex())
                    .put("consensus_address", address.bech32(ConsensusPrefix.of(prefix)));
        }
    }
}
