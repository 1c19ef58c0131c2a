package io.raftkms.signer.daemon.member;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.signer.config.TlsSettings;
import io.raftkms.signer.daemon.admin.BundleSigner;
import io.raftkms.signer.daemon.admin.MarkSigner;
import io.raftkms.signer.marks.export.Bundle;
import io.raftkms.signer.marks.export.SignedBundle;
import io.raftkms.signer.marks.export.StatementSigner;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The signatures in an export. State files of other signers contain the last signature, so the key signs the bytes that
 * were reserved at the mark once more. Besides {@code Release}, this is the only caller of {@link VerifiedKey#sign}.
 */
record ExportSignatures(
        Function<KeyId, Optional<VerifiedKey>> keys, Supplier<LedgerState> ledger, TlsSettings tls, SecureRandom random)
        implements MarkSigner, BundleSigner {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    @Override
    public CompletableFuture<ByteString> sign(KeyId key, Reservation reservation) {
        Optional<Reservation> held =
                ledger.get().key(key).flatMap(state -> state.recent().at(reservation.at()));
        if (!held.equals(Optional.of(reservation))) {
            return CompletableFuture.failedFuture(new IllegalStateException("the ledger has not reserved these bytes"));
        }
        return keys.apply(key)
                .map(found -> found.sign(reservation.signBytes(), LIMIT))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new KeyUnusableException("this member has no such key", null)));
    }

    @Override
    public byte[] signed(Bundle bundle) throws GeneralSecurityException {
        return SignedBundle.sign(bundle, StatementSigner.read(tls.certificate(), tls.key(), random));
    }
}
