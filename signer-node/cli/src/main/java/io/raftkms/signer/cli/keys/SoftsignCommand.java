package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.PublicKeyText;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.options.NewShares;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.keys.KeyFacts;
import io.raftkms.signer.operator.keys.ShardExport;
import io.raftkms.signer.operator.keys.Softsign;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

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
            ShareCommands.SetThresholdCommand.class,
            TimingCommand.class
        })
public final class SoftsignCommand extends CommandGroup {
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
    public static final class KeygenCommand extends KeyFileCommand {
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
            return super.call();
        }

        @Override
        void run() throws KeyFaultException {
            KeyFacts key = softsign().generate(algorithm, path);
            print("wrote a new key to " + path + format(key), path, key);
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
    public static final class ImportCommand extends KeyFileCommand {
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

        @Parameters(index = "0", paramLabel = "IN", description = "The file that contains the key.")
        private Path in;

        @Parameters(index = "1", paramLabel = "OUT", description = "The file to create; it must not exist.")
        private Path out;

        ImportCommand(Environment environment) {
            super(environment);
        }

        @Override
        void run() throws KeyFaultException {
            Optional<String> exposure = SecretFile.ofThisProcess().accessProblem(in);
            Softsign.Import how =
                    new Softsign.Import(format == Form.HEX, algorithm, threshold, shares.maker(environment.random()));
            KeyFacts key = softsign().importFile(in, out, how, this::warn);
            boolean share = key.share().isPresent();
            String next = share
                    ? ", for [[providers.threshold]]; shred the original once the cluster signs and you have an offline"
                            + " backup: the whole key, or as many shares of one generation as the threshold, each in a"
                            + " different place"
                    : format(key)
                            + "; shred the original once raftkms signs, you have an offline backup, and no other signer will need the file";
            print("imported " + in + " into " + out + next, out, key);
            exposure.ifPresent(
                    sentence -> warn(sentence + "; other users may have copied the " + (share ? "share" : "key")));
        }
    }

    /** {@code softsign export IN OUT}. */
    @Command(
            name = "export",
            description = {
                "Export a key file as a priv_validator_key.json, or a share as a shard of Horcrux.",
                "With the exported file (mode 0600), a validator node can sign without a remote signer.",
                "Before you start a node with the exported key, seal the key with `raftkms chain remove`."
                        + " Replace the node's data/priv_validator_state.json with the file that `chain remove`"
                        + " wrote."
            })
    public static final class ExportCommand extends KeyFileCommand {
        /** The forms that OUT may get. */
        enum Form {
            JSON,
            AMINO,
            HORCRUX;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        @Option(
                names = {"-f", "--format"},
                defaultValue = "json",
                description =
                        "Write OUT as ${DEFAULT-VALUE} for CometBFT (the default), as amino for gno.land, or as horcrux for a cosigner.")
        private Form format;

        @Parameters(index = "0", paramLabel = "IN", description = "The key or share file, encrypted or not.")
        private Path in;

        @Parameters(index = "1", paramLabel = "OUT", description = "The file to create; it must not exist.")
        private Path out;

        ExportCommand(Environment environment) {
            super(environment);
        }

        @Override
        void run() throws KeyFaultException {
            switch (format) {
                case HORCRUX -> exportShard();
                case JSON, AMINO -> exportKey();
            }
        }

        private void exportShard() throws KeyFaultException {
            print(
                    "exported " + in + " into " + out
                            + ". The share's number is the cosigner's shardID. Two signers"
                            + " with the same key can double-sign. Before Horcrux gets the shard, run "
                            + Remedy.local("chain remove").with(Placeholder.CHAIN_ID)
                            + ", and import its state file on every cosigner",
                    out,
                    ShardExport.write(in, out));
        }

        private void exportKey() throws KeyFaultException {
            print(
                    "exported " + in + " into " + out
                            + ". Two signers with the same key can double-sign. Before you start the node, run "
                            + Remedy.local("chain remove").with(Placeholder.CHAIN_ID) + " and replace the node's"
                            + " data/priv_validator_state.json with the exported state file. The node's current"
                            + " state file is outdated, and starting with it can cause a double signature",
                    out,
                    softsign().export(in, out, format == Form.AMINO));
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
    public static final class EncryptCommand extends KeyFileCommand {
        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                description = "Read the passphrase for OUT from this file (default: prompt).")
        private Path passphraseFile;

        @Parameters(index = "0", paramLabel = "IN", description = "The key file.")
        private Path in;

        @Parameters(index = "1", paramLabel = "OUT", description = "The file to create; it must not exist.")
        private Path out;

        EncryptCommand(Environment environment) {
            super(environment);
        }

        @Override
        void run() throws KeyFaultException {
            KeyFacts key = softsign().encrypt(in, out, Optional.ofNullable(passphraseFile), Passphrases::askOnTerminal);
            print(
                    "encrypted " + in + " into " + out + "; shred the original once the member has started with " + out
                            + ", and no other signer will need the file",
                    out,
                    key);
        }
    }

    /** {@code softsign decrypt IN OUT [--passphrase-file FILE]}. */
    @Command(name = "decrypt", description = "Write a decrypted copy of a key or share file (mode 0600).")
    public static final class DecryptCommand extends KeyFileCommand {
        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                description = "Read the passphrase for IN from this file (default: prompt).")
        private Path passphraseFile;

        @Parameters(index = "0", paramLabel = "IN", description = "The encrypted key file.")
        private Path in;

        @Parameters(index = "1", paramLabel = "OUT", description = "The file to create; it must not exist.")
        private Path out;

        DecryptCommand(Environment environment) {
            super(environment);
        }

        @Override
        void run() throws KeyFaultException {
            KeyFacts key = softsign().decrypt(in, out, Optional.ofNullable(passphraseFile));
            print("decrypted " + in + " into " + out + format(key), out, key);
        }
    }

    /** {@code softsign show [-f base64|json] PATH}. */
    @Command(
            name = "show",
            description = {
                "Show the public key and address of a key file.",
                "The command also accepts share files and Horcrux shards. It never prints a secret."
            })
    public static final class ShowCommand extends KeyFileCommand {
        @Option(
                names = {"-f", "--format"},
                description = "Read the file in this format: ${COMPLETION-CANDIDATES} (default: detect the format).")
        private SoftsignFormat format;

        @Parameters(paramLabel = "PATH", description = "The key file.")
        private Path path;

        ShowCommand(Environment environment) {
            super(environment);
        }

        @Override
        void run() throws KeyFaultException {
            print("", path, Softsign.describe(path, format));
        }
    }

    /** A subcommand that shows the public side of a key, as text or as one JSON object. */
    abstract static class KeyFileCommand extends BaseCommand {
        @Option(
                names = "--prefix",
                defaultValue = "cosmos",
                paramLabel = "PREFIX",
                description = "Use this " + ConsensusPrefix.HELP + " (default: ${DEFAULT-VALUE}).")
        private String prefix;

        @Option(names = "--json", description = "Print the result as JSON.")
        private boolean json;

        KeyFileCommand(Environment environment) {
            super(environment);
        }

        /** Checks the prefix first, so that a wrong option does not leave a key behind. */
        @Override
        public Integer call() throws KeyFaultException {
            try {
                ConsensusPrefix.of(prefix);
            } catch (IllegalArgumentException e) {
                throw usage("--prefix: " + e.getMessage());
            }
            run();
            return 0;
        }

        abstract void run() throws KeyFaultException;

        Softsign softsign() {
            return new Softsign(environment.random(), this::usage);
        }

        /** @param done what the command did, as a line for people; empty if it changed nothing */
        void print(String done, Path file, KeyFacts facts) {
            ConsensusPublicKey key = facts.key();
            PrintWriter out = out();
            if (json) {
                out.println(asJson(file, facts));
            } else {
                if (!done.isEmpty()) {
                    out.println(done);
                }
                ConsensusAddress address = ConsensusAddress.of(key);
                out.println("type        " + key.type());
                facts.share().ifPresent(share -> out.println("share       " + described(share)));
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

        private static String described(KeyFacts.Share share) {
            if (share.generation().isPresent()) {
                return share.index() + " of generation " + share.generation().get() + "; Horcrux needs the threshold "
                        + share.threshold().orElseThrow();
            }
            String threshold = share.threshold()
                    .map(found -> ", threshold " + found + (share.shard() ? " in its config.yaml" : ""))
                    .orElse("");
            return share.shard()
                    ? share.index() + ", a Horcrux shard" + threshold
                    : (share.index() == 0 ? "none yet" : share.index())
                            + threshold
                            + (share.encrypted() ? ", encrypted" : "");
        }

        /** What the configuration needs to read a new file with this key; empty if it needs nothing. */
        static String format(KeyFacts facts) {
            SoftsignFormat format = SoftsignKey.formatOf(facts.key().type());
            return facts.share().isPresent() || format == SoftsignFormat.BASE64
                    ? ""
                    : ", which needs key_format = \"" + format + "\"";
        }

        void warn(String sentence) {
            say("warning: " + sentence);
        }

        private ObjectNode asJson(Path file, KeyFacts facts) {
            ConsensusPublicKey key = facts.key();
            ConsensusAddress address = ConsensusAddress.of(key);
            ObjectNode object = JsonNodeFactory.instance
                    .objectNode()
                    .put("file", file.toString())
                    .put("type", key.type().toString())
                    .put("public_key", PublicKeyText.base64(key))
                    .put("public_key_hex", PublicKeyText.hex(key))
                    .put("address", address.hex())
                    .put("consensus_address", address.bech32(ConsensusPrefix.of(prefix)));
            facts.share().ifPresent(share -> {
                object.put("share", share.index());
                share.threshold().ifPresent(threshold -> object.put("threshold", threshold));
                if (!share.shard()) {
                    object.put("encrypted", share.encrypted());
                }
            });
            return object;
        }
    }
}
