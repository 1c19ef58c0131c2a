package io.raftkms.signer.operator.chain;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.EncryptedKeyFile;
import io.raftkms.protocol.files.ExpandedKey;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.HorcruxShardFile;
import io.raftkms.protocol.files.ImportedKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.operator.keys.HorcruxConfiguration;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A chain's key as the operator gives it: a whole key, which may be split; this member's own share; or only the public key.
 * Closing wipes the whole key. The factories fail with {@link CommandException}.
 */
public final class GivenKey implements AutoCloseable {
    private static final Path STANDARD_INPUT = Path.of("standard input");

    /** What is in a file; one component is not null. */
    private record Content(
            SecretSeed seed, EncryptedKeyFile encrypted, ShareFile shares, KeyShare shard, ExpandedKey expanded) {}

    private final ConsensusPublicKey publicKey;
    private final Integer threshold;
    private final Optional<SecretSeed> seed;
    private final Optional<KeyShare> share;
    private final boolean piped;
    private boolean typed;
    private boolean horcruxShard;
    private Optional<Path> file = Optional.empty();
    private Optional<ExpandedKey> expanded = Optional.empty();

    private GivenKey(
            ConsensusPublicKey publicKey,
            Integer threshold,
            Optional<SecretSeed> seed,
            Optional<KeyShare> share,
            boolean piped) {
        if (threshold != null && publicKey.type() != KeyType.ED25519) {
            seed.ifPresent(SecretSeed::destroy);
            throw new CommandException(
                    MessageCode.KEY_TYPE_UNSUPPORTED,
                    "only Ed25519 keys can be split into shares, and this is a " + publicKey.type() + " key",
                    "Omit --threshold.");
        }
        this.publicKey = publicKey;
        this.threshold = threshold;
        this.seed = seed;
        this.share = share;
        this.piped = piped;
    }

    /** @param threshold null for a whole key */
    public static GivenKey named(ConsensusPublicKey key, Integer threshold) {
        return new GivenKey(key, threshold, Optional.empty(), Optional.empty(), false);
    }

    /** A public key from the command line. It may be a secret by mistake, so a member must have the key already. */
    public static GivenKey typed(ConsensusPublicKey key, Integer threshold) {
        GivenKey given = named(key, threshold);
        given.typed = true;
        return given;
    }

    boolean wasTyped() {
        return typed;
    }

    /**
     * @param seed belongs to the result
     * @param threshold null unless the key is to be split
     */
    public static GivenKey whole(SecretSeed seed, Integer threshold) {
        return new GivenKey(seed.publicKey(), threshold, Optional.of(seed), Optional.empty(), false);
    }

    /**
     * @param key belongs to the result
     * @param threshold if it is null, choose a threshold with {@link #inShares} before a push
     */
    static GivenKey expanded(ExpandedKey key, Integer threshold, boolean piped) {
        GivenKey given = new GivenKey(key.publicKey(), threshold, Optional.empty(), Optional.empty(), piped);
        given.expanded = Optional.of(key);
        return given;
    }

    public boolean isExpanded() {
        return expanded.isPresent();
    }

    /** The same expanded key with this threshold. Closing either wipes both. */
    public GivenKey inShares(int chosen) {
        return expanded(expanded.orElseThrow(), chosen, piped);
    }

    /** A whole key that is to be stored with this threshold, or whole if it is null. Any other key keeps its form. */
    public GivenKey inForm(Integer form) {
        return seed.isPresent() ? new GivenKey(publicKey, form, seed, share, piped) : this;
    }

    /** Splits a whole or expanded key; see {@link RepeatableSplit}. */
    List<KeyShare> split(List<String> holders, String id) {
        return expanded.isPresent()
                ? RepeatableSplit.of(expanded.get(), threshold, holders, id)
                : RepeatableSplit.of(seed.orElseThrow(), threshold, holders, id);
    }

    /**
     * Reads a key in any form, a share file, or a shard of Horcrux. It asks for the passphrase of an encrypted file.
     *
     * @param threshold null unless a whole key is to be split, or the file is a shard without its config.yaml
     */
    public static GivenKey ofFile(Path file, Integer threshold) {
        try {
            Content content = SecretFile.ofThisProcess()
                    .readUnchecked(
                            file,
                            FileKind.CONSENSUS_KEY,
                            bytes -> parse(
                                    bytes,
                                    HorcruxShardFile.isShard(bytes)
                                            ? HorcruxConfiguration.thresholdOf(file, Optional.ofNullable(threshold))
                                                    .orElse(null)
                                            : threshold));
            GivenKey given = open(file, content, threshold, false);
            given.file = Optional.of(file);
            return given;
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
    }

    public static GivenKey ofStandardInput(InputStream in, Integer threshold) {
        try {
            Content content =
                    SecretFile.read(in, STANDARD_INPUT, FileKind.CONSENSUS_KEY, bytes -> parse(bytes, threshold));
            return open(STANDARD_INPUT, content, threshold, true);
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        }
    }

    private static Content parse(byte[] bytes, Integer threshold) throws FileFormatException {
        if (EncryptedKeyFile.isEncryptedKey(bytes)) {
            return new Content(null, EncryptedKeyFile.parse(bytes), null, null, null);
        }
        if (ShareFile.isShareFile(bytes)) {
            return new Content(null, null, ShareFile.parse(bytes), null, null);
        }
        if (HorcruxShardFile.isShard(bytes)) {
            if (threshold == null) {
                throw new CommandException(MessageCode.USAGE, "the key" + HorcruxConfiguration.NO_THRESHOLD);
            }
            return new Content(null, null, null, HorcruxShardFile.parse(bytes, threshold), null);
        }
        Optional<ExpandedKey> expanded = ExpandedKey.parse(bytes, false);
        if (expanded.isEmpty()) {
            return new Content(ImportedKey.parse(bytes, false), null, null, null, null);
        }
        if (threshold == null) {
            expanded.get().close();
            throw needsShares("Add --threshold. The cluster needs at least that many members with keys.");
        }
        return new Content(null, null, null, null, expanded.get());
    }

    public static CommandException needsShares(String toDo) {
        return new CommandException(
                MessageCode.KEY_TYPE_UNSUPPORTED,
                "the key looks like an expanded secret of tmkms, which members can store only as key shares",
                toDo);
    }

    private static GivenKey open(Path name, Content content, Integer threshold, boolean piped)
            throws KeyFaultException {
        if (content.expanded() != null) {
            return expanded(content.expanded(), threshold, piped);
        }
        Passphrases passphrases = Passphrases.storedOrTyped(SecretFile.ofThisProcess());
        if (content.shares() == null && content.shard() == null) {
            SecretSeed seed = content.seed() != null
                    ? content.seed()
                    : passphrases.open(name, content.encrypted(), Optional.empty());
            return new GivenKey(seed.publicKey(), threshold, Optional.of(seed), Optional.empty(), piped);
        }
        KeyShare share = content.shard() != null ? content.shard() : onlyShare(name, content.shares(), passphrases);
        if (threshold != null && threshold != share.threshold()) {
            throw new CommandException(
                    MessageCode.USAGE, name + " contains a share with threshold " + share.threshold());
        }
        GivenKey given =
                new GivenKey(share.publicKey(), share.threshold(), Optional.empty(), Optional.of(share), piped);
        given.horcruxShard = content.shard() != null;
        return given;
    }

    private static KeyShare onlyShare(Path name, ShareFile file, Passphrases passphrases) throws KeyFaultException {
        try {
            List<KeyShare> shares = file.shares(
                    file.salt().isPresent()
                            ? Optional.of(passphrases.unlock(name, file, Optional.empty()))
                            : Optional.empty());
            if (shares.size() != 1) {
                throw new KeyFaultException(
                        MessageCode.KEY_DAMAGED,
                        name + (shares.isEmpty() ? " contains no share" : " is in the middle of a refresh"),
                        "Give a file with one share, or name the key with --public-key.");
            }
            return shares.getFirst();
        } catch (FileFormatException e) {
            throw KeyFaultException.of(name, e);
        }
    }

    public ConsensusPublicKey publicKey() {
        return publicKey;
    }

    /** Null for a whole key. */
    public Integer threshold() {
        return threshold;
    }

    public Optional<SecretSeed> seed() {
        return seed;
    }

    Optional<KeyShare> share() {
        return share;
    }

    boolean isHorcruxShard() {
        return horcruxShard;
    }

    /** Empty unless the key was read by {@link #ofFile}. */
    Optional<Path> file() {
        return file;
    }

    /** Whether standard input was used for the key, so that it cannot carry an answer. */
    boolean piped() {
        return piped;
    }

    @Override
    public void close() {
        expanded.ifPresent(ExpandedKey::close);
        seed.ifPresent(SecretSeed::destroy);
    }
}
