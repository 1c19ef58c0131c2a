package io.raftkms.signer.operator.keys;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ShareFile;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** What may be shown of a key file, a share file or a Horcrux shard. */
@NullMarked
public record KeyFacts(ConsensusPublicKey key, Optional<Share> share) {
    /**
     * @param index 0 if the file has no share yet
     * @param threshold empty for a shard without the config.yaml of Horcrux
     * @param generation of a shard that was just exported; the file itself has neither that nor the threshold
     */
    public record Share(
            int index, Optional<Integer> threshold, boolean encrypted, boolean shard, Optional<Long> generation) {}

    public static KeyFacts of(ConsensusPublicKey key) {
        return new KeyFacts(key, Optional.empty());
    }

    static KeyFacts of(ShareFile file) {
        Share share = new Share(
                file.index(), Optional.of(file.threshold()), file.salt().isPresent(), false, Optional.empty());
        return new KeyFacts(file.publicKey(), Optional.of(share));
    }
}
