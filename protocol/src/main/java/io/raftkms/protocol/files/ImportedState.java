package io.raftkms.protocol.files;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.files.StateFile.HorcruxStateFile;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile.Signed;
import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Optional;

/** The result of importing a state file for one key on one chain. */
public sealed interface ImportedState {
    /**
     * The file's signature verifies for its sign bytes under the key, and the sign bytes are for this chain and the
     * file's position. They become a mark whose bytes may be signed again.
     */
    record Reusable(HeightRoundStep at, ByteString signBytes) implements ImportedState {}

    /**
     * Only the position can be imported, as a floor: the file has no sign bytes, or they prove nothing.
     *
     * @param at the file's position
     * @param why why the sign bytes cannot be kept, worded as the end of a sentence
     */
    record FloorOnly(HeightRoundStep at, String why) implements ImportedState {}

    /**
     * The file contradicts the key, the chain or itself, so its position is not evidence of what this key signed. The
     * import is refused, because every validator has a file with this name, and a different validator's position can be
     * far below this key's position.
     *
     * @param why the reason, worded as the end of a sentence about the file
     */
    record Foreign(String why) implements ImportedState {}

    /**
     * Height 0: nothing was signed, so there is no mark. The import is refused; the operator should use {@code
     * --new-chain}.
     */
    record NothingSigned() implements ImportedState {}

    static ImportedState of(StateFile file, String chainId, ConsensusPublicKey key) {
        if (file.at().height() == 0) {
            return new NothingSigned();
        }
        if (file.last().isPresent()) {
            return ofSigned(file, file.last().get(), chainId, key);
        }
        return new FloorOnly(file.at(), "the " + file.kind() + " contains no sign bytes");
    }

    private static ImportedState ofSigned(StateFile file, Signed last, String chainId, ConsensusPublicKey key) {
        boolean verified = SignatureVerifier.of(key).verifies(last.signBytes(), last.signature());
        if (!verified && !(file instanceof HorcruxStateFile)) {
            return new Foreign("the file's last signature was not created by key " + ConsensusAddress.of(key)
                    + ": the file belongs to a different validator or was modified");
        }
        Optional<CanonicalMessage> message = CanonicalMessage.parse(last.signBytes());
        Optional<HeightRoundStep> signedAt = message.flatMap(CanonicalMessage::at);
        if (signedAt.isEmpty()) {
            return new FloorOnly(file.at(), "the file's sign bytes are not a vote or proposal");
        }
        if (!message.get().chainId().equals(chainId)) {
            return new Foreign("the file's last signature is for chain "
                    + PrintableText.quote(message.get().chainId()) + ", not for " + chainId);
        }
        if (!signedAt.get().equals(file.at())) {
            return new Foreign("the file states position " + file.at() + ", but its last signature is for "
                    + signedAt.get() + ", so the file was modified");
        }
        // The state file of a Horcrux share contains only a signature share, which does not verify under any key.
        // Callers that know the file name must also call HorcruxStateFile.whyForeign.
        return verified
                ? new Reusable(file.at(), last.signBytes())
                : new FloorOnly(
                        file.at(),
                        "the file's signature may be a signature share, which does not prove which key signed");
    }
}
