package io.raftkms.signer.cli.options;


import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.cli.console.PublicKeyArgument;
import io.raftkms.signer.operator.keys.NewPassphrase;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of every command that makes share files, and the making of their content. */
public final class NewShares {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--encrypt", description = "Encrypt the shares, and prompt for the passphrase.")
    private boolean encrypt;

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "Encrypt the shares with the passphrase in this file.")
    private Path passphraseFile;

    public boolean encrypted() {
        return encrypt || passphraseFile != null;
    }

    /**
     * A file for each share, in the order of their indices.
     *
     * @param key stays the caller's
     * @throws KeyFaultException if it is no Ed25519 key, or the passphrase cannot be had
     */
    public List<ShareFile> split(SecretSeed key, int threshold, int count, SecureRandom random)
            throws KeyFaultException {
        if (key.type() != KeyType.ED25519) {
            throw new KeyFaultException(
                    MessageCode.KEY_TYPE_UNSUPPORTED,
                    "only Ed25519 keys can be split, but this is a " + key.type() + " key; nothing was written",
                    "Omit --threshold, and give every member the whole key.");
        }
        byte[] seed = key.copy();
        try {
            return files(Shares.split(seed, threshold, count, random), random);
        } finally {
            Arrays.fill(seed, (byte) 0);
        }
    }

    /** The same for a key without a seed, such as one that was combined from Horcrux shards. */
    public List<ShareFile> split(ExpandedKey key, int threshold, int count, SecureRandom random)
            throws KeyFaultException {
        byte[] scalar = key.scalar();
        try {
            return files(Shares.splitScalar(scalar, threshold, count, random), random);
        } finally {
            Arrays.fill(scalar, (byte) 0);
        }
    }

    private List<ShareFile> files(List<KeyShare> shares, SecureRandom random) throws KeyFaultException {
        try (Passphrase passphrase = passphrase()) {
            // Each file has a salt of its own, so that the key in one member's memory opens no other file.
            return shares.stream()
                    .map(share -> ShareFile.of(
                            share.publicKey(), share.threshold(), List.of(share), lock(passphrase, random), random))
                    .toList();
        }
    }

    /** The file for one member's shares, which may be none. */
    public ShareFile file(ConsensusPublicKey key, int threshold, List<KeyShare> shares, SecureRandom random)
            throws KeyFaultException {
        try (Passphrase passphrase = passphrase()) {
            return ShareFile.of(key, threshold, shares, lock(passphrase, random), random);
        }
    }

    /**
     * Reads the value of {@code --public-key}.
     *
     * @throws ParameterException if it is not an Ed25519 public key
     */
    public ConsensusPublicKey publicKey(String text) {
        ConsensusPublicKey key = PublicKeyArgument.parse(spec, text);
        if (key.type() != KeyType.ED25519) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--public-key is a " + key.type() + " key, but only Ed25519 keys can have shares");
        }
        return key;
    }

    /** Null if the shares are not to be encrypted. */
    private Passphrase passphrase() throws KeyFaultException {
        if (passphraseFile != null) {
            return Passphrases.stored(SecretFile.ofThisProcess()).read(passphraseFile);
        }
        return encrypt ? NewPassphrase.typedTwice(Passphrases::askOnTerminal, "the shares") : null;
    }

    private static Optional<ShareLock> lock(Passphrase passphrase, SecureRandom random) {
        return Optional.ofNullable(passphrase).map(given -> ShareLock.random(given, random));
    }
}
