package io.raftkms.signer.operator.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.HorcruxShardFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.operator.homes.NewFiles;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Splits a key, and brings shares into files, away from any running member. */
@NullMarked
public final class ShareFiles {
    public static final String THRESHOLDS = "--threshold must be from 2 to " + KeyShare.HIGHEST_INDEX;

    /** For reading a shard where its threshold plays no part. */
    private static final int ANY_THRESHOLD = 2;

    /** A share that raftkms has split is longer, because it includes the seed. */
    private static final int SHARD_BYTES = 32;

    private ShareFiles() {}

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
            } catch (KeyFaultException _) {
                return OTHER;
            }
        }
    }

    public static boolean isThreshold(int threshold) {
        return threshold >= 2 && threshold <= KeyShare.HIGHEST_INDEX;
    }

    /** Writes a file for each share into a new or empty directory. */
    public static KeyFacts split(Path in, Path directory, int threshold, int count, ShareMaker maker)
            throws KeyFaultException {
        List<ShareFile> files = split(in, threshold, count, maker);
        try {
            NewFiles.writeShares(directory, files, maker.random());
        } catch (FileAlreadyExistsException _) {
            throw new KeyFaultException(MessageCode.FILE_EXISTS, directory + " exists and is not an empty directory");
        } catch (IOException e) {
            throw new KeyFaultException(
                    MessageCode.FILE_NOT_WRITTEN, directory + " cannot be written: " + e.getMessage());
        }
        return KeyFacts.of(files.getFirst().publicKey());
    }

    private static List<ShareFile> split(Path in, int threshold, int count, ShareMaker maker) throws KeyFaultException {
        Optional<ExpandedKey> expanded = Softsign.files().readExpanded(in, false);
        if (expanded.isPresent()) {
            try (ExpandedKey key = expanded.get()) {
                return maker.split(key, threshold, count);
            }
        }
        try (SecretSeed key = Softsign.files().readToImport(in, false)) {
            return maker.split(key, threshold, count);
        }
    }

    /** Creates the file into which a member can receive a share. */
    public static KeyFacts createEmpty(Path path, ConsensusPublicKey key, int threshold, ShareMaker maker)
            throws KeyFaultException {
        ShareFile file = maker.file(key, threshold, List.of());
        ShareKeyFile.create(SecretFile.ofThisProcess(), path, file);
        return KeyFacts.of(file);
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
            Path in, Path out, Optional<Integer> threshold, ShareMaker maker, Consumer<String> warn)
            throws KeyFaultException {
        ShareFile file;
        if (Content.of(in) == Content.SHARD) {
            KeyShare shard = shard(in, threshold.orElseThrow());
            file = maker.file(shard.publicKey(), shard.threshold(), List.of(shard));
        } else {
            file = shareFile(in);
            if (threshold.isPresent() && threshold.get() != file.threshold()) {
                throw new KeyFaultException(
                        MessageCode.FILE_NOT_WRITTEN,
                        in + " has the threshold " + file.threshold() + ", not " + threshold.get(),
                        "Omit --threshold, because a share file already contains its threshold.");
            }
            if (maker.encrypted()) {
                file = maker.file(
                        file.publicKey(),
                        file.threshold(),
                        open(in, Optional.empty()).shares());
            }
        }
        if (Content.of(out) == Content.SHARE && shareFile(out).index() == 0) {
            fill(out, file, in, warn);
        } else {
            ShareKeyFile.create(SecretFile.ofThisProcess(), out, file);
        }
        return file;
    }

    private static void fill(Path out, ShareFile file, Path in, Consumer<String> warn) throws KeyFaultException {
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
            warn.accept("the threshold is " + file.threshold() + ", although " + out + " was created for threshold "
                    + empty.threshold());
        }
    }

    private static String described(ShareFile file) {
        return "key " + ConsensusAddress.of(file.publicKey()) + " with threshold " + file.threshold();
    }

    /**
     * Corrects the number with which a shard was imported.
     *
     * @param usage makes the failure for a file without a share
     */
    public static KeyFacts correctThreshold(
            Path path,
            int threshold,
            Optional<Path> passphraseFile,
            SecureRandom random,
            Function<String, RuntimeException> usage)
            throws KeyFaultException {
        ShareFile before = shareFile(path);
        Optional<ShareLock> lock = before.salt().isPresent()
                ? Optional.of(
                        Passphrases.storedOrTyped(SecretFile.ofThisProcess()).unlock(path, before, passphraseFile))
                : Optional.empty();
        try {
            List<KeyShare> shares = before.shares(lock);
            if (shares.isEmpty()) {
                throw usage.apply(path + " contains no share");
            }
            ShareFile after = ShareFile.of(
                    before.publicKey(),
                    threshold,
                    List.of(corrected(path, shares.getFirst(), threshold)),
                    lock,
                    random);
            ShareKeyFile.replace(path, after);
            return KeyFacts.of(after);
        } catch (FileFormatException e) {
            throw KeyFaultException.of(path, e);
        } catch (IOException e) {
            throw new KeyFaultException(MessageCode.FILE_NOT_WRITTEN, path + " cannot be written: " + e.getMessage());
        }
    }

    private static KeyShare corrected(Path path, KeyShare share, int threshold) throws KeyFaultException {
        byte[] value = share.value();
        try {
            if (share.generation() != 1 || value.length != SHARD_BYTES) {
                throw new KeyFaultException(
                        MessageCode.THRESHOLD_WRONG,
                        "the share in " + path + " was created by raftkms, so its threshold " + share.threshold()
                                + " is correct",
                        "To change the number of shares needed to sign, use `" + Remedy.named("cluster shares reshare")
                                + "`.");
            }
            return KeyShare.of(share.publicKey(), threshold, share.index(), share.generation(), value);
        } finally {
            Arrays.fill(value, (byte) 0);
        }
    }
}
