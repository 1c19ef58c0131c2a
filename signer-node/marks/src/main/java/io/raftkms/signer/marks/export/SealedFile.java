package io.raftkms.signer.marks.export;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Optional;

/**
 * Writes the mark of a sealed key as a state file from which another signer continues. That signer can then sign only
 * above the seal. If the bytes at the seal are known, it can also sign these again.
 */
public final class SealedFile {
    private final FinalState state;

    private SealedFile(FinalState state) {
        this.state = state;
    }

    /** @throws IllegalArgumentException if the key is not sealed, since it may still sign here */
    public static SealedFile of(KeyState key) {
        if (!key.sealed()) {
            throw new IllegalArgumentException("only the mark of a sealed key can be exported");
        }
        return new SealedFile(FinalState.of(key));
    }

    /** Where the key was sealed; {@link HeightRoundStep#ZERO} for one that never signed. */
    public HeightRoundStep at() {
        return state.at();
    }

    /** The bytes that were signed at the seal, if they are known. A FilePV file contains them with their signature. */
    public Optional<ByteString> signBytes() {
        return state.signBytes();
    }

    /**
     * The file in one of the formats of {@link ExportFormat#isNodeFile}. If it does not contain the bytes, a node signs
     * nothing at that position.
     *
     * @param signature signature of {@link #signBytes}; must be present exactly if they are
     */
    public byte[] nodeFile(ExportFormat format, Optional<ByteString> signature) {
        if (signature.isPresent() != signBytes().isPresent()) {
            throw new IllegalArgumentException("sign bytes and their signature must be exported together");
        }
        return state.with(signature).encode(format);
    }

    public byte[] tmkms() {
        return state.encode(ExportFormat.TMKMS);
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
                    || given.equals(StateFile.parse(state.encode(ExportFormat.AMINO)));
        } catch (FileFormatException _) {
            return false;
        }
    }
}
