package io.raftkms.signer.operator.keys;

import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.files.SoftsignFormat;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.operator.keys.ShareFiles.Content;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.PassphrasePrompt;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Creates and converts key files, and overwrites none. {@link ShareFiles} does the work if a file turns out to be a share.
 *
 * @param usage makes the failure for options that do not fit a file's content
 */
@NullMarked
public record Softsign(SecureRandom random, Function<String, RuntimeException> usage) {
    /**
     * How to read a file, and how to write it if it is a share.
     *
     * @param hex whether 64 hexadecimal digits are a private key
     * @param algorithm of a file that has only the key's bytes
     */
    public record Import(
            boolean hex,
            @Nullable KeyType algorithm,
            @Nullable Integer threshold,
            ShareMaker shares) {}

    /** Key files as this process may read them; asks on the terminal for passphrases that are in no file. */
    static SoftsignKeyFile files() {
        SecretFile secrets = SecretFile.ofThisProcess();
        return new SoftsignKeyFile(secrets, Passphrases.storedOrTyped(secrets));
    }

    public KeyFacts generate(KeyType algorithm, Path path) throws KeyFaultException {
        try (SecretSeed seed = SecretSeed.random(algorithm, random)) {
            return create(path, seed);
        }
    }

    /** Imports a whole key, a share file or a Horcrux shard. */
    public KeyFacts importFile(Path in, Path out, Import how, Consumer<String> warn) throws KeyFaultException {
        Content content = Content.of(in);
        KeyType algorithm = how.algorithm();
        Optional<Integer> threshold = Optional.ofNullable(how.threshold());
        if (content == Content.OTHER) {
            try (SecretSeed seed =
                    algorithm == null ? files().readToImport(in, how.hex()) : files().readToImport(in, algorithm)) {
                require(
                        threshold.isEmpty() && !how.shares().encrypted(),
                        in + " contains a whole key, but --threshold, --encrypt and --passphrase-file apply"
                                + " only to shares; use softsign split or softsign encrypt");
                return create(out, seed);
            }
        }
        require(
                algorithm == null || algorithm == KeyType.ED25519,
                in + " is a share, but only ed25519 keys can have shares");
        require(threshold.map(ShareFiles::isThreshold).orElse(true), ShareFiles.THRESHOLDS);
        if (content == Content.SHARD) {
            threshold = HorcruxConfiguration.thresholdOf(in, threshold);
            require(threshold.isPresent(), in + HorcruxConfiguration.NO_THRESHOLD);
        }
        return KeyFacts.of(ShareFiles.importShare(in, out, threshold, how.shares(), warn));
    }

    /** Writes a priv_validator_key.json, for CometBFT or with {@code amino} for gno.land. */
    public KeyFacts export(Path in, Path out, boolean amino) throws KeyFaultException {
        try (SecretSeed seed = files().readAnyForm(in)) {
            require(
                    !amino || seed.type() == KeyType.ED25519,
                    "--format amino is only for ed25519 keys, but this is a " + seed.type() + " key");
            files().createJson(out, seed, amino);
            return KeyFacts.of(seed.publicKey());
        }
    }

    /** @param prompt asks for the new passphrase, unless a file has it */
    public KeyFacts encrypt(Path in, Path out, Optional<Path> passphraseFile, PassphrasePrompt prompt)
            throws KeyFaultException {
        if (Content.of(in) == Content.SHARE) {
            ShareKeyFile share = ShareFiles.open(in, Optional.empty());
            try (Passphrase passphrase = newPassphrase(out, passphraseFile, prompt)) {
                return KeyFacts.of(
                        ShareFiles.copy(share, out, Optional.of(ShareLock.random(passphrase, random)), random));
            }
        }
        try (SecretSeed seed = files().readAnyForm(in);
                Passphrase passphrase = newPassphrase(out, passphraseFile, prompt)) {
            files().createEncrypted(out, seed, passphrase, random);
            return KeyFacts.of(seed.publicKey());
        }
    }

    public KeyFacts decrypt(Path in, Path out, Optional<Path> passphraseFile) throws KeyFaultException {
        if (Content.of(in) != Content.OTHER) {
            return KeyFacts.of(ShareFiles.copy(ShareFiles.open(in, passphraseFile), out, Optional.empty(), random));
        }
        try (SecretSeed seed = files().readEncrypted(in, passphraseFile)) {
            return create(out, seed);
        }
    }

    /** @param format null to detect it */
    public static KeyFacts describe(Path path, @Nullable SoftsignFormat format) throws KeyFaultException {
        Content content = format == null ? Content.of(path) : Content.OTHER;
        return switch (content) {
            case SHARE -> KeyFacts.of(ShareFiles.shareFile(path));
            case SHARD -> {
                KeyShare shard = ShareFiles.shard(path);
                Optional<Integer> threshold = HorcruxConfiguration.thresholdBeside(path);
                yield new KeyFacts(
                        shard.publicKey(),
                        Optional.of(new KeyFacts.Share(shard.index(), threshold, false, true, Optional.empty())));
            }
            case OTHER -> {
                try (SecretSeed seed = format == null ? files().readAnyForm(path) : files().read(path, format)) {
                    yield KeyFacts.of(seed.publicKey());
                }
            }
        };
    }

    private static KeyFacts create(Path path, SecretSeed seed) throws KeyFaultException {
        files().create(path, seed);
        return KeyFacts.of(seed.publicKey());
    }

    private static Passphrase newPassphrase(Path out, Optional<Path> file, PassphrasePrompt prompt)
            throws KeyFaultException {
        return file.isEmpty()
                ? NewPassphrase.typedTwice(prompt, out)
                : Passphrases.storedOrTyped(SecretFile.ofThisProcess()).read(file.get());
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw usage.apply(otherwise);
        }
    }
}
