package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.cli.keys.SoftsignCommand.KeyFileCommand;
import io.raftkms.signer.cli.options.NewShares;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.keys.KeyFacts;
import io.raftkms.signer.operator.keys.KeyForm;
import io.raftkms.signer.operator.keys.ShareCombination;
import io.raftkms.signer.operator.keys.ShareFiles;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code softsign} for the shares of a threshold key. */
final class ShareCommands {
    private ShareCommands() {}

    /** {@code softsign split --threshold T --shares N IN DIR}. */
    @Command(
            name = "split",
            description = {
                "Split an Ed25519 key into key shares.",
                "Run this command on an offline machine. It writes one file for each member:"
                        + " DIR/share-1.json, DIR/share-2.json and so on.",
                "Shares from different splits cannot be used together, even if they belong to the same key."
            })
    static final class SplitCommand extends KeyFileCommand {
        @Option(
                names = "--threshold",
                required = true,
                paramLabel = "T",
                description = "Require this many shares for a signature.")
        private int threshold;

        @Option(
                names = "--shares",
                required = true,
                paramLabel = "N",
                description = "Create this many shares: one for each member, except witnesses.")
        private int count;

        @Mixin
        private NewShares shares;

        @Parameters(
                index = "0",
                paramLabel = "IN",
                description = "The key file, in any format that `softsign import` accepts, or an expanded key.")
        private Path in;

        @Parameters(index = "1", paramLabel = "DIR", description = "The output directory, which must be new or empty.")
        private Path directory;

        SplitCommand(Environment environment) {
            super(environment);
        }

        @Override
        void run() throws KeyFaultException {
            require(
                    count >= 2 && count <= KeyShare.HIGHEST_INDEX,
                    "--shares must be from 2 to " + KeyShare.HIGHEST_INDEX);
            require(threshold >= 2 && threshold <= count, "--threshold must be from 2 to the value of --shares");
            Optional<String> exposure = SecretFile.ofThisProcess().accessProblem(in);
            KeyFacts key = ShareFiles.split(in, directory, threshold, count, shares.maker(environment.random()));
            print(
                    "split " + in + " into " + count + " shares in " + directory + "; any " + threshold
                            + " of them can sign. Give each member one share. Then shred the directory,"
                            + " because the shares together reveal the whole key. Keep an offline backup: the original"
                            + " key file, or " + threshold + " of these shares, each in a different place",
                    directory,
                    key);
            exposure.ifPresent(sentence -> warn(sentence + "; other users may have copied the key"));
        }
    }

    /** {@code softsign empty-share --threshold T --public-key KEY PATH}. */
    @Command(
            name = "empty-share",
            description = {
                "Create an empty share file.",
                "A member needs an empty share file before it can receive a key share through"
                        + " `cluster shares repair`."
            })
    static final class EmptyShareCommand extends KeyFileCommand {
        @Option(
                names = "--threshold",
                required = true,
                paramLabel = "T",
                description = "Require this many shares for a signature.")
        private int threshold;

        @Option(
                names = "--public-key",
                required = true,
                paramLabel = "KEY",
                description = "Create the file for this public key, " + PublicKeyArgument.FORMS
                        + ". `softsign show` prints the public key of any share.")
        private String publicKey;

        @Mixin
        private NewShares shares;

        @Parameters(paramLabel = "PATH", description = "The file to create; it must not exist.")
        private Path path;

        EmptyShareCommand(Environment environment) {
            super(environment);
        }

        @Override
        void run() throws KeyFaultException {
            require(ShareFiles.isThreshold(threshold), ShareFiles.THRESHOLDS);
            KeyFacts file = ShareFiles.createEmpty(
                    path, shares.publicKey(publicKey), threshold, shares.maker(environment.random()));
            print("wrote an empty share file to " + path, path, file);
        }
    }

    /** {@code softsign combine --out FILE SHARE...}. */
    @Command(
            name = "combine",
            description = {
                "Combine key shares or Horcrux shards into the whole key.",
                "Run this command on an offline machine. You need enough shares to reach the threshold.",
                "Before you give the key to another signer, seal the key in the cluster with `raftkms"
                        + " chain remove`."
            })
    static final class CombineCommand extends KeyFileCommand {
        @Option(
                names = {"-f", "--format"},
                defaultValue = "json",
                description = {
                    "Write the key in this format: ${DEFAULT-VALUE} (priv_validator_key.json, the default), base64"
                            + " (softsign key file) or expanded (a format that tmkms reads, and that raftkms can split again).",
                    "If the shares come from Horcrux, you must choose `expanded`."
                })
        private KeyForm format;

        @Option(
                names = "--out",
                required = true,
                paramLabel = "FILE",
                description = "Write the key to this new file (mode 0600).")
        private Path out;

        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                description =
                        "Read the passphrase of the encrypted shares from this file (default: prompt for each share).")
        private Path passphraseFile;

        @Parameters(paramLabel = "SHARE", arity = "1..*", description = "The share files or Horcrux shards.")
        private List<Path> files;

        CombineCommand(Environment environment) {
            super(environment);
        }

        @Override
        void run() throws KeyFaultException {
            KeyFacts key = ShareCombination.write(files, Optional.ofNullable(passphraseFile), format, out);
            print(
                    "combined " + files.size() + " shares into " + out
                            + (format == KeyForm.EXPANDED
                                    ? ". raftkms can split this file again, and tmkms can read it with key_format = \"base64\""
                                    : "")
                            + ". Two signers with the same key can double-sign. Before another signer uses"
                            + " the key, run " + Remedy.local("chain remove").with(Placeholder.CHAIN_ID)
                            + " and give that signer the"
                            + " exported state file",
                    out,
                    key);
        }
    }

    /** {@code softsign set-threshold --threshold T FILE}: corrects the number with which a shard was imported. */
    @Command(
            name = "set-threshold",
            description = {
                "Correct the threshold of a share imported from Horcrux.",
                "Stop the member first. The command corrects only the number recorded in the share file, and does not"
                        + " change the share. To give the key a different threshold, use `cluster shares reshare`."
            })
    static final class SetThresholdCommand extends KeyFileCommand {
        @Option(
                names = "--threshold",
                required = true,
                paramLabel = "T",
                description =
                        "Give the correct threshold: the number of shares needed for a signature. `cluster status`"
                                + " shows this number when it warns about a wrong threshold.")
        private int threshold;

        @Option(
                names = "--passphrase-file",
                paramLabel = "FILE",
                description = "Read the passphrase of an encrypted share from this file (default: prompt).")
        private Path passphraseFile;

        @Parameters(paramLabel = "SHARE", description = "The share file to update.")
        private Path path;

        SetThresholdCommand(Environment environment) {
            super(environment);
        }

        @Override
        void run() throws KeyFaultException {
            require(ShareFiles.isThreshold(threshold), ShareFiles.THRESHOLDS);
            print(
                    "set the threshold in " + path + " to " + threshold
                            + ". The member verifies the threshold after its next start",
                    path,
                    ShareFiles.correctThreshold(
                            path, threshold, Optional.ofNullable(passphraseFile), environment.random(), this::usage));
        }
    }
}
