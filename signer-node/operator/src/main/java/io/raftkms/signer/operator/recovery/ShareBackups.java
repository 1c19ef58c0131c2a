package io.raftkms.signer.operator.recovery;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.HorcruxShardFile;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.protocol.threshold.Shares.Combined;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.SecretFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The share files and Horcrux shards among the backups. They may belong to any keys, splits and generations. */
final class ShareBackups {
    /** A shard does not record its threshold, and combining does not need it. */
    private static final int ANY_THRESHOLD = 2;

    /** At most one component is not null. */
    private record Content(ShareFile file, KeyShare shard) {}

    private final Map<ConsensusPublicKey, List<KeyShare>> shares = new LinkedHashMap<>();
    private final Map<ConsensusPublicKey, Path> encrypted = new HashMap<>();
    private final Passphrases passphrases;
    private final Optional<Path> passphraseFile;

    ShareBackups(Passphrases passphrases, Optional<Path> passphraseFile) {
        this.passphrases = passphrases;
        this.passphraseFile = passphraseFile;
    }

    /** Returns false if the file is neither a share file nor a shard. */
    boolean read(Path path) throws KeyFaultException {
        Content content = SecretFile.ofThisProcess().readUnchecked(path, FileKind.CONSENSUS_KEY, ShareBackups::parse);
        if (content.shard() != null) {
            sharesOf(content.shard().publicKey()).add(content.shard());
        } else if (content.file() != null) {
            open(path, content.file());
        }
        return content.shard() != null || content.file() != null;
    }

    private static Content parse(byte[] bytes) throws FileFormatException {
        if (ShareFile.isShareFile(bytes)) {
            return new Content(ShareFile.parse(bytes), null);
        }
        return new Content(null, HorcruxShardFile.isShard(bytes) ? HorcruxShardFile.parse(bytes, ANY_THRESHOLD) : null);
    }

    private void open(Path path, ShareFile file) throws KeyFaultException {
        List<KeyShare> ofKey = sharesOf(file.publicKey());
        try {
            ofKey.addAll(file.shares(
                    file.salt().isPresent()
                            ? Optional.of(passphrases.unlock(path, file, passphraseFile))
                            : Optional.empty()));
        } catch (FileFormatException e) {
            throw KeyFaultException.of(path, e);
        } catch (KeyFaultException e) {
            if (e.fault() != MessageCode.KEY_PASSPHRASE_MISSING) {
                throw e;
            }
            encrypted.putIfAbsent(file.publicKey(), path);
        }
    }

    private List<KeyShare> sharesOf(ConsensusPublicKey key) {
        return shares.computeIfAbsent(key, _ -> new ArrayList<>());
    }

    Set<ConsensusPublicKey> keys() {
        return shares.keySet();
    }

    /** A share file of this key that was not opened, because no passphrase was given. */
    Optional<Path> encryptedFile(ConsensusPublicKey key) {
        return Optional.ofNullable(encrypted.get(key));
    }

    /** The key, which the caller wipes; empty if no set of its shares forms it. */
    Optional<Combined> combine(ConsensusPublicKey key) {
        return complete(List.of(), shares.get(key));
    }

    /** Every split begins with generation 1, so only an attempt shows which shares of a generation belong together. */
    private static Optional<Combined> complete(List<KeyShare> chosen, List<KeyShare> remaining) {
        for (int i = 0; i < remaining.size(); i++) {
            KeyShare next = remaining.get(i);
            if (chosen.stream().allMatch(one -> one.generation() == next.generation() && one.index() != next.index())) {
                List<KeyShare> more = new ArrayList<>(chosen);
                more.add(next);
                List<KeyShare> rest = remaining.subList(i + 1, remaining.size());
                Optional<Combined> key = Shares.combine(more).or(() -> complete(more, rest));
                if (key.isPresent()) {
                    return key;
                }
            }
        }
        return Optional.empty();
    }
}
