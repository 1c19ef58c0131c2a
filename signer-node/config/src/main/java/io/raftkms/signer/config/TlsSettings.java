package io.raftkms.signer.config;

import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Absolute paths of PEM files: the cluster's CA, this member's certificate, its key. */
public record TlsSettings(Path ca, Path certificate, Path key) {
    static final Key<Path> CA = Key.optional(
            "ca",
            ValueTypes.path(),
            Path.of("tls/ca.pem"),
            "The cluster's CA certificate (PEM). Other members must have a certificate from this CA.");
    static final Key<Path> CERTIFICATE = Key.optional(
            "certificate",
            ValueTypes.path(),
            Path.of("tls/member.pem"),
            "This member's certificate (PEM). Its common name is `name#nonce`.");
    static final Key<Path> KEY = Key.optional(
            "key",
            ValueTypes.path(),
            Path.of("tls/member.key"),
            "Private key of the certificate (PKCS#8 PEM). Other users must not have access to it.");

    static final Table TABLE = new Table(
            "[tls]",
            "Mutual TLS 1.3 between members. `cluster init` writes all three files. The CA's private key is never"
                    + " stored on a member.",
            List.of(CA, CERTIFICATE, KEY));

    static Optional<TlsSettings> read(Section section) {
        return section.ifSound(
                () -> new TlsSettings(section.value(CA), section.value(CERTIFICATE), section.value(KEY)));
    }
}
