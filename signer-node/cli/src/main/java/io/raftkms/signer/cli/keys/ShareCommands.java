package io.raftkms.signer.cli.keys;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.HorcruxShardFile;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.files.SoftsignKey;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.protocol.threshold.Shares.Combined;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.cli.keys.SoftsignCommand.KeyOutput;
import io.raftkms.signer.cli.options.NewShares;
import io.raftkms.signer.operator.homes.NewFiles;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.keys.HorcruxConfiguration;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * What {@code softsign} does with the shares of a threshold key, away from any running member: it splits a key, brings a
 * share into a home, and puts the key together again.
 */
final class ShareCommands {
    static final String THRESHOLDS = "--threshold must be from 2 to " + KeyShare.HIGHEST_INDEX;

    /** For reading a shard where its threshold plays no part. */
    private static final int ANY_THRESHOLD = 2;

    private ShareCommands() {}

    /** What a file has. */
    enum Content {
        SHARE,
        SHARD,
        /** A whole key, or something that the reader of whole keys describes in its error. */
        OTHER;

        static Content of(Path file) {
            try {
                return SecretFile.ofThisProcess()
                        .readUnchecked(
                                file,
                                FileKind.CONSENSUS_KEY,
                                bytes -> ShareFile.isShareFile(bytes)
                                        ? SHARE
                                        : HorcruxShardFile.isShard(bytes) ? SHARD : OTHER);
            } catch (KeyFaultException reportedByTheReader) {
                return OTHER;
            }
        }
    }

    static boolean isThreshold(int threshold) {
        return threshold >= 2 && threshold <= KeyShare.HIGHEST_INDEX;
    }

    /** {@code softsign split --threshold T --shares N IN DIR}. */
    @Command(
            name = "split",
            description = {
                "Split an Ed25519 key into key shares.",
                "Run this command on an offline machine. It writes one file for each member:"
                        + " DIR/share-1.json, DIR/share-2.json and so on.",
                "Shares from different splits cannot be used together, even if they belong to the same key."
            })
    static final class SplitCommand extends BaseCommand {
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

        @Mixin
        private KeyOutput output;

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
        public Integer call() throws KeyFaultException {
            output.requireUsablePrefix();
            require(
                    count >= 2 && count <= KeyShare.HIGHEST_INDEX,
                    "--shares must be from 2 to " + KeyShare.HIGHEST_INDEX);
            require(threshold >= 2 && threshold <= count, "--threshold must be from 2 to the value of --shares");
            Optional<String> exposure = SecretFile.ofThisProcess().accessProblem(in);
            List<ShareFile> files = split();
            write(files);
            output.print(
                    "split " + in + " into " + count + " shares in " + directory + "; any " + threshold
                            + " of them can sign. Give each member one share. Then shred the directory,"
                            + " because the shares together reveal the whole key. Keep an offline backup: the original"
                            + " key file, or " + threshold + " of these shares, each in a different place",
                    directory,
                    files.get(0).publicKey());
            exposure.ifPresent(sentence -> output.warn(sentence + "; other users may have copied the key"));
            return 0;
        }

        private List<ShareFile> split() throws KeyFaultException {
            Optional<ExpandedKey> expanded = SecretFile.ofThisProcess()
                    .readUnchecked(in, FileKind.CONSENSUS_KEY, content -> ExpandedKey.parse(content, false));
            if (expanded.isPresent()) {
                try (ExpandedKey key = expanded.get()) {
                    return shares.maker(environment.random()).split(key, threshold, count);
                }
            }
            try (SecretSeed key = SoftsignCommand.files().readToImport(in, false)) {
                return shares.maker(environment.random()).split(key, threshold, count);
            }
        }

        private void write(List<ShareFile> files) throws KeyFaultException {
            try {
                NewFiles.writeShares(directory, files, environment.random());
            } catch (FileAlreadyExistsException e) {
                throw new KeyFaultException(
                        MessageCode.FILE_EXISTS, directory + " exists and is not an empty directory");
            } catch (IOException e) {
                throw new KeyFaultException(
                        MessageCode.FILE_NOT_WRITTEN, directory + " cannot be written: " + e.getMessage());
            }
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
    static final class EmptyShareCommand extends BaseCommand {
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

        @Mixin
        private KeyOutput output;

        @Parameters(paramLabel = "PATH", description = "The file to create; it must not exist.")
        private Path path;

        EmptyShareCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            output.requireUsablePrefix();
            require(isThreshold(threshold), THRESHOLDS);
            ShareFile file = shares.maker(environment.random()).file(shares.publicKey(publicKey), threshold, List.of());
            ShareKeyFile.create(SecretFile.ofThisProcess(), path, file);
            output.print("wrote an empty share file to " + path, path, file);
            return 0;
        }
    }

    /** The share file at this path, unopened; one that is not encrypted is checked for damage. */
    static ShareFile shareFile(Path file) throws KeyFaultException {
        return SecretFile.ofThisProcess().readUnchecked(file, FileKind.KEY_SHARE, bytes -> {
            ShareFile content = ShareFile.parse(bytes);
            if (content.salt().isEmpty()) {
                content.shares(Optional.empty());
            }
            return content;
        });
    }

    /** A shard of Horcrux, for its key and index. */
    static KeyShare shard(Path file) throws KeyFaultException {
        return shard(file, ANY_THRESHOLD);
    }

    private static KeyShare shard(Path file, int threshold) throws KeyFaultException {
        return SecretFile.ofThisProcess()
                .readUnchecked(file, FileKind.HORCRUX_SHARD, bytes -> HorcruxShardFile.parse(bytes, threshold));
    }

    /** Opens a share file; asks on the terminal for a passphrase that is in no file. */
    static ShareKeyFile open(Path file, Optional<Path> passphraseFile) throws KeyFaultException {
        SecretFile secrets = SecretFile.ofThisProcess();
        return ShareKeyFile.open(secrets, file, Passphrases.storedOrTyped(secrets), passphraseFile);
    }

    /** Writes the same shares into a new file, with another lock or none; returns what was written. */
    static ShareFile copy(ShareKeyFile in, Path out, Optional<ShareLock> lock, SecureRandom random)
            throws KeyFaultException {
        ShareFile file = ShareFile.of(in.publicKey(), in.threshold(), in.shares(), lock, random);
        ShareKeyFile.create(SecretFile.ofThisProcess(), out, file);
        return file;
    }

    /**
     * Writes a shard of Horcrux as a share file, or copies a share file. The target must not exist, or be a file without a
     * share for the same key, as {@code cluster init --public-key} leaves it.
     *
     * @param threshold is present for a shard
     * @return what was written
     */
    static ShareFile importShare(
            Path in, Path out, Optional<Integer> threshold, NewShares options, KeyOutput output, SecureRandom random)
            throws KeyFaultException {
        ShareFile file;
        if (Content.of(in) == Content.SHARD) {
            KeyShare shard = shard(in, threshold.orElseThrow());
            file = options.maker(random).file(shard.publicKey(), shard.threshold(), List.of(shard));
        } else {
            file = shareFile(in);
            if (threshold.isPresent() && threshold.get() != file.threshold()) {
                throw new KeyFaultException(
                        MessageCode.FILE_NOT_WRITTEN,
                        in + " has the threshold " + file.threshold() + ", not " + threshold.get(),
                        "Omit --threshold, because a share file already contains its threshold.");
            }
            if (options.encrypted()) {
                file = options.maker(random)
                        .file(
                                file.publicKey(),
                                file.threshold(),
                                open(in, Optional.empty()).shares());
            }
        }
        if (Content.of(out) == Content.SHARE && shareFile(out).index() == 0) {
            fill(out, file, in, output);
        } else {
            ShareKeyFile.create(SecretFile.ofThisProcess(), out, file);
        }
        return file;
    }

    private static void fill(Path out, ShareFile file, Path in, KeyOutput output) throws KeyFaultException {
        ShareFile empty = shareFile(out);
        boolean differs = empty.threshold() != file.threshold();
        // The number in the empty file was typed too, so it counts only against another typed number.
        boolean typed = Content.of(in) == Content.SHARD
                && HorcruxConfiguration.thresholdBeside(in).isEmpty();
        if (!empty.publicKey().equals(file.publicKey()) || (differs && typed)) {
            throw new KeyFaultException(
                    MessageCode.FILE_EXISTS,
                    out + " expects a share of " + described(empty) + ", but " + in + " is a share of "
                            + described(file),
                    "Use the shard for this chain, and put the config.yaml of Horcrux in the same directory.");
        }
        if (empty.salt().isPresent() && file.salt().isEmpty()) {
            throw new KeyFaultException(
                    MessageCode.KEY_PASSPHRASE_MISSING,
                    out + " is encrypted, but the imported share would be unencrypted",
                    "Add --encrypt or --passphrase-file.");
        }
        try {
            ShareKeyFile.replace(out, file);
        } catch (IOException e) {
            throw new KeyFaultException(MessageCode.FILE_NOT_WRITTEN, out + " cannot be written: " + e.getMessage());
        }
        if (differs) {
            output.warn("the threshold is " + file.threshold() + ", although " + out + " was created for threshold "
                    + empty.threshold());
        }
    }

    private static String described(ShareFile file) {
        return "key " + ConsensusAddress.of(file.publicKey()) + " with threshold " + file.threshold();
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
    static final class CombineCommand extends BaseCommand {
        /** The forms that the key may get. */
        enum Form {
            JSON,
            BASE64,
            EXPANDED;

            @Override
            public String toString() {
                return name().toLowerCase(Locale.ROOT);
            }
        }

        /** A file, and its shares: one, or several generations if a refresh was not finished. */
        private record Given(Path file, List<KeyShare> shares) {
            KeyShare newest() {
                return shares.get(0);
            }
        }

        @Option(
                names = {"-f", "--format"},
                defaultValue = "json",
                description = {
                    "Write the key in this format: ${DEFAULT-VALUE} (priv_validator_key.json, the default), base64"
                            + " (softsign key file) or expanded (a format that tmkms reads, and that raftkms can split again).",
                    "If the shares come from Horcrux, you must choose `expanded`."
                })
        private Form format;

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

        @Mixin
        private KeyOutput output;

        @Parameters(paramLabel = "SHARE", arity = "1..*", description = "The share files or Horcrux shards.")
        private List<Path> files;

        CombineCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() throws KeyFaultException {
            output.requireUsablePrefix();
            List<Given> given = new ArrayList<>();
            for (Path file : files) {
                given.add(read(file, given));
            }
            KeyShare first = given.get(0).newest();
            Combined key = combine(given);
            byte[] content = {};
            try {
                content = encode(key);
                SecretFile.ofThisProcess().create(out, content);
            } finally {
                Arrays.fill(content, (byte) 0);
                Arrays.fill(key.scalar(), (byte) 0);
                key.seed().ifPresent(seed -> Arrays.fill(seed, (byte) 0));
            }
            output.print(
                    "combined " + given.size() + " shares into " + out
                            + (format == Form.EXPANDED
                                    ? ". raftkms can split this file again, and tmkms can read it with key_format = \"base64\""
                                    : "")
                            + ". Two signers with the same key can double-sign. Before another signer uses"
                            + " the key, run " + Remedy.local("chain remove").with(Placeholder.CHAIN_ID)
                            + " and give that signer the"
                            + " exported state file",
                    out,
                    first.publicKey());
            return 0;
        }

        private Given read(Path file, List<Given> before) throws KeyFaultException {
            List<KeyShare> shares = Content.of(file) == Content.SHARD
                    ? List.of(shard(file))
                    : open(file, Optional.ofNullable(passphraseFile)).shares();
            if (shares.isEmpty()) {
                throw refusal(file + " contains no share; the file comes from a member that was waiting for a repair");
            }
            ConsensusPublicKey key = shares.get(0).publicKey();
            for (Given other : before) {
                if (!other.newest().publicKey().equals(key)) {
                    throw refusal(file + " is a share of key " + ConsensusAddress.of(key) + ", but " + other.file()
                            + " is a share of key "
                            + ConsensusAddress.of(other.newest().publicKey()));
                }
                if (other.newest().index() == shares.get(0).index()) {
                    throw refusal(other.file() + " and " + file + " are both share "
                            + other.newest().index());
                }
            }
            return new Given(file, shares);
        }

        /** Tries each generation, with the files that have it. The generations may have different thresholds. */
        private static Combined combine(List<Given> given) {
            Map<Long, Map<Integer, KeyShare>> generations = new TreeMap<>(Comparator.reverseOrder());
            given.stream()
                    .flatMap(one -> one.shares().stream())
                    .forEach(share -> generations
                            .computeIfAbsent(share.generation(), any -> new TreeMap<>())
                            .put(share.index(), share));
            int threshold = KeyShare.HIGHEST_INDEX;
            for (Map<Integer, KeyShare> same : generations.values()) {
                Optional<Combined> key = Shares.combine(List.copyOf(same.values()));
                if (key.isPresent()) {
                    return key.get();
                }
                if (same.size() == given.size()) {
                    threshold = Math.min(
                            threshold,
                            same.values().stream()
                                    .mapToInt(KeyShare::threshold)
                                    .max()
                                    .orElseThrow());
                }
            }
            boolean inCommon = generations.values().stream().anyMatch(same -> same.size() == given.size());
            if (inCommon && given.size() < threshold) {
                throw refusal("the key needs at least " + threshold + " shares, not " + given.size());
            }
            boolean oneGeneration = given.stream()
                    .allMatch(one ->
                            one.newest().generation() == given.get(0).newest().generation());
            throw refusal(
                    oneGeneration
                            ? "these shares cannot be combined: they come from different splits, or there"
                                    + " are too few Horcrux shards"
                            : "these shares come from different refreshes: "
                                    + given.stream()
                                            .map(one -> one.file() + " is from generation "
                                                    + one.newest().generation())
                                            .collect(Collectors.joining(", ")));
        }

        private byte[] encode(Combined key) {
            if (format == Form.EXPANDED) {
                return ExpandedKey.encode(key.scalar())
                        .orElseThrow(() -> refusal(
                                "this key was not generated from a seed, so tmkms would read it as a different key"));
            }
            byte[] bytes = key.seed()
                    .orElseThrow(
                            () -> new CommandException(
                                    MessageCode.SHARES_NOT_COMBINED,
                                    "a standard key file needs the key's seed, but shares from Horcrux contain"
                                            + " only the scalar. Nothing was written",
                                    "Use your backup of priv_validator_key.json. If you have no backup, use -f"
                                            + " expanded to write a key that tmkms can read, and that raftkms can split again."));
            try (SecretSeed seed = SecretSeed.copyOf(bytes)) {
                return format == Form.JSON ? new PrivValidatorKeyFile(seed).encode() : SoftsignKey.encode(seed);
            }
        }

        private static CommandException refusal(String why) {
            return new CommandException(MessageCode.SHARES_NOT_COMBINED, why);
        }
    }
}
