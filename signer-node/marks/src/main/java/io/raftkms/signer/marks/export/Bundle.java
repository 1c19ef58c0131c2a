package io.raftkms.signer.marks.export;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.io.Json;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;

/**
 * A copy of the ledger at one moment, for anyone who must know later what was signed. A signed bundle contains it as
 * its statement. No signer reads it as a state file.
 *
 * @param raftkmsBundle version of this format, 1
 * @param use what the bundle may be used for, a sentence
 * @param member the member that made it
 * @param madeAt time according to that member's clock, ISO 8601
 * @param index the ledger contains every entry up to here, and perhaps a few later ones
 * @param ledgerHash SHA-256 of the ledger, lower-case hex, as {@code state show} prints it
 * @param ledger the ledger itself, in the encoding over which the hash is computed
 * @param keys the content of the ledger, for people
 */
public record Bundle(
        int raftkmsBundle,
        String use,
        String clusterId,
        String member,
        String madeAt,
        long index,
        String ledgerHash,
        byte[] ledger,
        List<Key> keys) {
    /** Version of the format. */
    public static final int FORM = 1;

    private static final String NO_USE = "not for another signer";
    private static final String SEALED_USE = "sealed: another signer may go on above the seal";

    /**
     * @param publicKey lower-case hex
     * @param address upper-case hex
     * @param mark h/r/s
     */
    public record Key(String chainId, String publicKey, String address, String mark, boolean sealed, String use) {
        private static Key of(KeyState key) {
            return new Key(
                    key.key().chainId(),
                    key.key().publicKey().hex(),
                    ConsensusAddress.of(key.key().publicKey()).hex(),
                    key.mark().toString(),
                    key.sealed(),
                    key.sealed() ? SEALED_USE : NO_USE);
        }
    }

    public Bundle {
        ledger = ledger.clone();
        keys = List.copyOf(keys);
    }

    public static Bundle of(String clusterId, String member, Instant now, long index, LedgerState state) {
        return new Bundle(
                FORM,
                NO_USE + ", except for keys that are marked as sealed",
                clusterId,
                member,
                now.toString(),
                index,
                HexFormat.of().formatHex(state.hash()),
                state.encoded(),
                state.keys().stream().map(Key::of).toList());
    }

    @Override
    public byte[] ledger() {
        return ledger.clone();
    }

    public LedgerState state() {
        return LedgerState.decode(ledger);
    }

    /** One line of JSON, without a newline. */
    byte[] encoded() {
        return Json.STRICT.writeValueAsBytes(this);
    }

    /**
     * Reads a statement whose signature has been verified.
     *
     * @throws IllegalArgumentException if it is not a bundle, has another format, or contradicts itself
     */
    static Bundle decode(byte[] line) {
        Bundle read;
        try {
            read = Json.STRICT.readValue(line, Bundle.class);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException("its statement cannot be read: " + e.getMessage(), e);
        }
        if (read.raftkmsBundle != FORM) {
            throw new IllegalArgumentException("it has format " + read.raftkmsBundle + ", not " + FORM);
        }
        LedgerState state = read.state();
        if (!HexFormat.of().formatHex(state.hash()).equals(read.ledgerHash)
                || !state.keys().stream().map(Key::of).toList().equals(read.keys)) {
            throw new IllegalArgumentException("its ledger does not match its description");
        }
        return read;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Bundle bundle
                && new String(encoded(), java.nio.charset.StandardCharsets.UTF_8)
                        .equals(new String(bundle.encoded(), java.nio.charset.StandardCharsets.UTF_8));
    }

    @Override
    public int hashCode() {
        return ledgerHash.hashCode();
    }

    @Override
    public String toString() {
        return "Bundle[" + clusterId + ", index " + index + ", hash " + ledgerHash + "]";
    }
}
