package io.raftkms.signer.operator.keys;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.HorcruxShardFile;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** Writes a member's share as a shard of Horcrux. No other share is needed, so the key is never assembled. */
@NullMarked
public final class ShardExport {
    private ShardExport() {}

    /** Never overwrites a file. Fails with {@code SHARE_NOT_EXPORTED} if Horcrux could not sign with the shard. */
    public static KeyFacts write(Path in, Path out) throws KeyFaultException {
        KeyShare share = usable(in);
        byte[] content = HorcruxShardFile.encode(share);
        try {
            SecretFile.ofThisProcess().create(out, content);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
        KeyFacts.Share facts = new KeyFacts.Share(
                share.index(), Optional.of(share.threshold()), false, true, Optional.of(share.generation()));
        return new KeyFacts(share.publicKey(), Optional.of(facts));
    }

    private static KeyShare usable(Path in) throws KeyFaultException {
        if (ShareFiles.Content.of(in) != ShareFiles.Content.SHARE) {
            Softsign.describe(in, null);
            throw new KeyFaultException(
                    MessageCode.SHARE_NOT_EXPORTED,
                    in + " is not the share file of a member",
                    "For a whole key, omit --format, and split the exported file with horcrux create-ed25519-shards.");
        }
        List<KeyShare> shares = ShareFiles.open(in, Optional.empty()).shares();
        if (shares.size() != 1) {
            throw new KeyFaultException(
                    MessageCode.SHARE_NOT_EXPORTED,
                    shares.isEmpty()
                            ? in + " contains no share, because its member waits for a repair"
                            : in + " contains the shares from before and after a refresh that has not finished",
                    "Start all members, follow the advice of " + Remedy.named("status") + ", and repeat the command.");
        }
        KeyShare share = shares.getFirst();
        int mostCosigners = 2 * share.threshold() - 1;
        if (share.index() > mostCosigners) {
            throw new KeyFaultException(
                    MessageCode.SHARE_NOT_EXPORTED,
                    in + " is share " + share.index() + ", but with threshold " + share.threshold()
                            + ", Horcrux accepts only the shards 1 to " + mostCosigners,
                    "Export the shares of the members that have those numbers. If they are too few, split your backup of"
                            + " the whole key with horcrux create-ed25519-shards.");
        }
        return share;
    }
}
