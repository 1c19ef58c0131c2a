package io.raftkms.signer.daemon.member;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.config.TlsSettings;
import io.raftkms.signer.daemon.admin.BundleSigner;
import io.raftkms.signer.daemon.admin.MarkSigner;
import io.raftkms.signer.marks.export.Bundle;
import io.raftkms.signer.marks.export.SignedBundle;
import io.raftkms.signer.marks.export.StatementSigner;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The signatures in an export. State files of other signers contain the last signature, so the key signs the bytes that
 * were reserved at the mark once more. Besides {@code Release}, this is the only caller of {@link VerifiedKey#sign}.
 */
record ExportSignatures(MemberKeys keys, TlsSettings tls, SecureRandom random) implements MarkSigner, BundleSigner {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    @Override
    public CompletableFuture<ByteString> sign(KeyId key, ByteString reservedBytes) {
        return keys.find(key)
                .map(found -> found.sign(reservedBytes, LIMIT))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(new KeyUnusableException("this member has no such key", null)));
    }

    @Override
    public byte[] signed(Bundle bundle) throws GeneralSecurityException {
        return SignedBundle.sign(bundle, StatementSigner.read(tls.certificate(), tls.key(), random));
    }
}
