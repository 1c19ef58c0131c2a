package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile.Signed;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.CanonicalMessage;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * A node process on this host, with one of its possible homes. A node reads its key file and its signer address only when it
 * starts, so the present key file does not show how the node signs.
 *
 * @param listensForSigner whether the process has its signer address open
 * @param keyAddress the address in the key file; empty if that file is missing or unreadable
 * @param lastSigned the signature in the state file, if the running process may have made it
 */
@NullMarked
record RunningNode(
        String pid, String home, boolean listensForSigner, Optional<String> keyAddress, Optional<Signed> lastSigned) {

    /** What a node has to do with a key of the cluster. */
    enum KeyUse {
        NONE,
        /** The node does not sign this chain with the key, but can after a restart. */
        FILE_ONLY,
        /** The node is a second signer until it is stopped. */
        SIGNS
    }

    /** Whether the nodes of the key's network need the file even with a remote signer. */
    static boolean needsKeyFile(KeyId key) {
        return Network.ofNode(Network.ofKey(key.publicKey()), key.chainId())
                .keyFileUse(key.chainId())
                .isPresent();
    }

    KeyUse use(KeyId key) {
        boolean hasFile = keyAddress.equals(
                Optional.of(ConsensusAddress.of(key.publicKey()).hex()));
        KeyUse ofFile = hasFile && !needsKeyFile(key) ? KeyUse.FILE_ONLY : KeyUse.NONE;
        if (listensForSigner) {
            return ofFile;
        }
        Optional<String> signedChain = lastSigned
                .filter(signed ->
                        SignatureVerifier.of(key.publicKey()).verifies(signed.signBytes(), signed.signature()))
                .flatMap(signed -> CanonicalMessage.parse(signed.signBytes()))
                .map(CanonicalMessage::chainId);
        if (signedChain.isPresent()) {
            return signedChain.get().equals(key.chainId()) ? KeyUse.SIGNS : ofFile;
        }
        // A node that is catching up, or whose validator is jailed, has loaded the key and signs later.
        return ofFile == KeyUse.FILE_ONLY ? KeyUse.SIGNS : KeyUse.NONE;
    }
}
