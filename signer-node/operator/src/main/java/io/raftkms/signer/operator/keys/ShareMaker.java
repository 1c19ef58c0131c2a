package io.raftkms.signer.operator.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.Passphrase;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.files.ShareLock;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Makes the content of new share files.
 *
 * @param encrypt whether to ask for a passphrase, unless a file has it
 */
@NullMarked
public record ShareMaker(boolean encrypt, @Nullable Path passphraseFile, SecureRandom random) {
    public boolean encrypted() {
        return encrypt || passphraseFile != null;
    }

    /**
     * A file for each share, in the order of their indices.
     *
     * @param key stays the caller's
     * @throws KeyFaultException if it is no Ed25519 key, or the passphrase cannot be had
     */
    public List<ShareFile> split(SecretSeed key, int threshold, int count) throws KeyFaultException {
        if (key.type() != KeyType.ED25519) {
            throw new KeyFaultException(
                    MessageCode.KEY_TYPE_UNSUPPORTED,
                    "only Ed25519 keys can be split, but this is a " + key.type() + " key; nothing was written",
                    "Omit --threshold, and give every member the whole key.");
        }
        return files(key.split(threshold, count, random));
    }

    /** The same for a key without a seed, such as one that was combined from Horcrux shards. */
    public List<ShareFile> split(ExpandedKey key, int threshold, int count) throws KeyFaultException {
        return files(key.split(threshold, count, random));
    }

    private List<ShareFile> files(List<KeyShare> shares) throws KeyFaultException {
        try (Passphrase passphrase = passphrase()) {
            // Each file has a salt of its own, so that the key in one member's memory opens no other file.
            return shares.stream()
                    .map(share -> ShareFile.of(
                            share.publicKey(), share.threshold(), List.of(share), lock(passphrase), random))
                    .toList();
        }
    }

    /** The file for one member's shares, which may be none. */
    public ShareFile file(ConsensusPublicKey key, int threshold, List<KeyShare> shares) throws KeyFaultException {
        try (Passphrase passphrase = passphrase()) {
            return ShareFile.of(key, threshold, shares, lock(passphrase), random);
        }
    }

    /** Null if the shares are not to be encrypted. */
    private @Nullable Passphrase passphrase() throws KeyFaultException {
        if (passphraseFile != null) {
            return Passphrases.stored(SecretFile.ofThisProcess()).read(passphraseFile);
        }
        return encrypt ? NewPassphrase.typedTwice(Passphrases::askOnTerminal, "the shares") : null;
    }

    private Optional<ShareLock> lock(@Nullable Passphrase passphrase) {
        return Optional.ofNullable(passphrase).map(given -> ShareLock.random(given, random));
    }
}
