package io.raftkms.signer.admin.report;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.Optional;

/**
 * @param publicKey lower-case hex
 * @param enrolled whether it is enrolled on the chain and not sealed
 * @param stopped why it signs nothing now; null if it signs
 * @param stoppedCode the code of that reason
 * @param network the name of the chain's network
 */
public record RelayKey(
        String chainId, String publicKey, boolean enrolled, String stopped, String stoppedCode, String network) {
    /** @param state empty if the key is not enrolled */
    public static RelayKey of(KeyId key, Optional<KeyState> state, Network network) {
        Optional<Reason> stopped = whyStopped(state).map(code -> code.because(key.chainId()));
        return new RelayKey(
                key.chainId(),
                key.publicKey().hex(),
                state.filter(known -> !known.sealed()).isPresent(),
                stopped.map(Reason::sentence).orElse(null),
                stopped.map(reason -> reason.code().word()).orElse(null),
                network.name());
    }

    private static Optional<ReasonCode> whyStopped(Optional<KeyState> state) {
        if (state.isEmpty()) {
            return Optional.of(ReasonCode.NOT_ENROLLED);
        }
        KeyState key = state.get();
        // A pause that begins at a later height does not hold anything back yet.
        return key.sealed()
                ? Optional.of(ReasonCode.SEALED)
                : key.pause()
                        .filter(pause -> pause.covers(key.mark().height() + 1))
                        .map(_ -> ReasonCode.PAUSED);
    }

    /** Why it signs nothing now; empty if it signs. */
    public Optional<Reason> reason() {
        return Optional.ofNullable(stopped)
                .map(sentence -> new Reason(ReasonCode.ofWord(stoppedCode), sentence, Optional.empty()));
    }

    /** @throws IllegalArgumentException if the text is no public key */
    public KeyId id() {
        return new KeyId(chainId, ConsensusPublicKey.ofHex(publicKey));
    }
}
