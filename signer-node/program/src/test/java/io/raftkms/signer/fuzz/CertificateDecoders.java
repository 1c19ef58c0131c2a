package io.raftkms.signer.fuzz;

import io.raftkms.consensus.tls.TlsDoor;
import io.raftkms.signer.operator.homes.AuthorityDoor;
import io.raftkms.signer.operator.homes.CertificateRequest;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import java.util.List;

/** Decoders of TLS and CA files. Certificates of other members go through the same readers, after the JDK's own. */
final class CertificateDecoders {
    private CertificateDecoders() {}

    static List<Decoder> all() {
        return List.of(
                Decoder.of(
                        "certificates",
                        "ca.pem, member.pem, a peer's certificate",
                        bytes -> ScratchFile.with("member.pem", bytes, TlsDoor::certificates),
                        "consensus.tls.PemFiles",
                        "consensus.tls.CertificateSubject",
                        "consensus.tls.TlsMaterial"),
                Decoder.of(
                        "privateKey",
                        "member.key",
                        bytes -> ScratchFile.with("member.key", bytes, TlsDoor::key),
                        "consensus.tls.PemFiles"),
                Decoder.of(
                        "revoked",
                        "revoked.txt",
                        bytes -> ScratchFile.with(
                                "revoked.txt", bytes, file -> TlsDoor.revoked(file.resolveSibling("ca.pem"))),
                        "consensus.tls.RevokedCertificates"),
                Decoder.of(
                        "authority",
                        "the CA's directory",
                        bytes -> ScratchFile.with("ca.pem", bytes, AuthorityDoor::certificatesAndKey),
                        "signer.operator.homes.AuthorityDirectory",
                        "signer.operator.homes.PemText"),
                Decoder.of(
                        "certificateRequest",
                        "a member's request for a certificate",
                        bytes -> ScratchFile.with(
                                "member.csr",
                                bytes,
                                file -> Refusal.orResult(
                                        UnusableMaterialException.class, () -> CertificateRequest.read(file))),
                        "signer.operator.homes.CertificateRenewal"));
    }
}
