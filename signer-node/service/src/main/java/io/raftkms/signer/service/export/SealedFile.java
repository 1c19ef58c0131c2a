package io.raftkms.signer.service.export;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.protocol.files.StateFile.TmkmsStateFile;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalProposal;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.Optional;

/**
 * Writes the mark of a sealed key as a state file from which another signer continues. That signer can then sign only
 * above the seal. If the bytes at the seal are known, it can also sign these again.
 */
public final class SealedFile {
    private final HeightRoundStep at;
    private final Optional<ByteString> signBytes;

    private SealedFile(HeightRoundStep at, Optional<ByteString> signBytes) {
        this.at = at;
        this.signBytes = signBytes;
    }

    /** @throws IllegalArgumentException if the key is not sealed, since it may still sign here */
    public static SealedFile of(KeyState key) {
        if (!key.sealed()) {
            throw new IllegalArgumentException("only the mark of a sealed key can be exported");
        }
        HeightRoundStep mark = key.mark();
        return mark.height() == 0
                ? new SealedFile(HeightRoundStep.ZERO, Optional.empty())
                : new SealedFile(mark, key.recent().at(mark).map(Reservation::signBytes));
    }

    /** Where the key was sealed; {@link HeightRoundStep#ZERO} for one that never signed. */
    public HeightRoundStep at() {
        return at;
    }

    /** The bytes that were signed at the seal, if they are known. A FilePV file contains them with their signature. */
    public Optional<ByteString> signBytes() {
        return signBytes;
    }

    /**
     * The file in CometBFT's format. If it does not contain the bytes, a node signs nothing at that position.
     *
     * @param signature signature of {@link #signBytes}; must be present exactly if they are
     */
    public byte[] filePv(Optional<ByteString> signature) {
        return stateFile(signature).encode();
    }

    /** As {@link #filePv}, in one of the formats of {@link ExportFormat#isNodeFile}. */
    public byte[] nodeFile(ExportFormat format, Optional<ByteString> signature) {
        return format == ExportFormat.AMINO ? stateFile(signature).encodeAmino() : filePv(signature);
    }

    private PrivValidatorStateFile stateFile(Optional<ByteString> signature) {
        if (signature.isPresent() != signBytes.isPresent()) {
            throw new IllegalArgumentException("sign bytes and their signature must be exported together");
        }
        Optional<PrivValidatorStateFile.Signed> last =
                signature.map(bytes -> new PrivValidatorStateFile.Signed(signBytes.orElseThrow(), bytes));
        return new PrivValidatorStateFile(at, last);
    }

    public byte[] tmkms() {
        Optional<BlockId> block = signBytes.flatMap(CanonicalMessage::parse).flatMap(SealedFile::blockOf);
        if (at.height() == 0) {
            return new TmkmsStateFile(at, BlockId.NIL).encode();
        }
        return block.map(signed -> new TmkmsStateFile(at, signed))
                .orElseGet(() -> new TmkmsStateFile(nextProposal(at), BlockId.NIL))
                .encode();
    }

    /**
     * Whether a state file is, in whatever layout, one of the exports that can be read as a position above the seal. Its
     * signer has then signed nothing since. These are {@link #tmkms}, and Amino JSON without a signature, which looks
     * like a file of tmkms.
     */
    public boolean isUnusedExport(byte[] file) {
        try {
            StateFile given = StateFile.parse(file);
            return given.equals(StateFile.parse(tmkms()))
                    || (signBytes.isEmpty()
                            && given.equals(StateFile.parse(nodeFile(ExportFormat.AMINO, Optional.empty()))));
        } catch (FileFormatException another) {
            return false;
        }
    }

    /**
     * tmkms signs again at the position in the file if the block is the same. If the signed block is unknown, the file
     * would have to say nil, and tmkms would sign nil at that position. So the file says nil at the next proposal: no
     * proposal is for nil, so nothing can be signed there.
     */
    private static HeightRoundStep nextProposal(HeightRoundStep after) {
        return after.round() == Integer.MAX_VALUE
                ? new HeightRoundStep(Math.addExact(after.height(), 1), 0, Step.PROPOSAL)
                : new HeightRoundStep(after.height(), after.round() + 1, Step.PROPOSAL);
    }

    private static Optional<BlockId> blockOf(CanonicalMessage message) {
        if (message instanceof CanonicalVote vote) {
            return Optional.of(vote.blockId());
        }
        return message instanceof CanonicalProposal proposal ? Optional.of(proposal.blockId()) : Optional.empty();
    }
}
