package io.raftkms.consensus.ledger;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Prevents one validator from having two independent marks. The compressed and uncompressed secp256k1eth forms of a
 * private key produce the same signatures, but have different {@link KeyId}s. One form may therefore sign on a chain
 * only if the other form, when enrolled there, is sealed at or below the first form's mark. Both key types were
 * introduced in version 4, so older entries are not affected.
 */
final class TwinKeys {
    private TwinKeys() {}

    /**
     * Checks a command that would let a key sign. Returns the wanted transition if it is allowed, and a refusal
     * otherwise.
     *
     * @param refusal creates the command's answer from a reason and the key's current mark
     */
    static Transition guard(
            LedgerState before, KeyId key, Transition wanted, BiFunction<String, HeightRoundStep, Answer> refusal) {
        Optional<KeyState> twin = twinOf(key).flatMap(wanted.next()::key);
        Optional<KeyState> next = wanted.next().key(key);
        if (twin.isEmpty() || next.equals(before.key(key))) {
            return wanted;
        }
        HeightRoundStep twinMark = twin.get().mark();
        if (twin.get().sealed() && next.orElseThrow().mark().compareTo(twinMark) >= 0) {
            return wanted;
        }
        String reason = "the same private key is already enrolled on chain " + key.chainId() + " as a key of type "
                + twin.get().key().publicKey().type().wireName() + ", with the high-water mark " + twinMark.asMark()
                + ". Both key types produce the same signatures. To change the type, "
                + (twin.get().sealed() ? "" : "seal the enrolled key with raftkms state export, then ")
                + "import a state file at or above that mark";
        HeightRoundStep mark = before.key(key).map(KeyState::mark).orElse(HeightRoundStep.ZERO);
        return new Transition(before, refusal.apply(reason, mark), Optional.empty());
    }

    private static Optional<KeyId> twinOf(KeyId key) {
        KeyType type = key.publicKey().type();
        if (type != KeyType.SECP256K1_ETH && type != KeyType.SECP256K1_ETH_UNCOMPRESSED) {
            return Optional.empty();
        }
        KeyType other = type == KeyType.SECP256K1_ETH ? KeyType.SECP256K1_ETH_UNCOMPRESSED : KeyType.SECP256K1_ETH;
        return Secp256k1.ofPoint(other, key.publicKey().bytes().toByteArray())
                .map(twin -> new KeyId(key.chainId(), twin));
    }
}
