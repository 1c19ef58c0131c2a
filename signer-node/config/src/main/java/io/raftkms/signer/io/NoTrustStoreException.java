package io.raftkms.signer.io;

import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server's certificate cannot be checked, because this host trusts no CA at all. The message is for operators. */
public final class NoTrustStoreException extends CertificateException {
    private static final long serialVersionUID = 1L;
    private static final int MOST_CAUSES = 16;

    NoTrustStoreException(List<Path> searched) {
        super("this host has no readable CA certificates in "
                + searched.stream().map(Path::toString).collect(Collectors.joining(" or "))
                + "; install the package ca-certificates, or set SSL_CERT_FILE to a PEM file of CA certificates");
    }

    /** Returns the message of this exception if it is among the causes of a failure. */
    public static Optional<String> reasonOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MOST_CAUSES)
                .filter(NoTrustStoreException.class::isInstance)
                .map(Throwable::getMessage)
                .findFirst();
    }
}
