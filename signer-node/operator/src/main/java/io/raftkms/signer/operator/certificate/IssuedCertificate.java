package io.raftkms.signer.operator.certificate;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.home.authority.AuthorityFile;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.CertificateRequest;
import io.raftkms.signer.operator.homes.NewFiles;
import io.raftkms.signer.operator.homes.PemText;
import io.raftkms.signer.operator.homes.RelayRequest;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The CA's answer to a request. The operator names the host, so that no host gets the certificate of another.
 *
 * @param chain begins with the new certificate
 * @param host null for a relay
 */
@NullMarked
public record IssuedCertificate(
        List<X509Certificate> chain, String title, @Nullable String host) {
    public static IssuedCertificate forMember(
            CertificateAuthority authority, PemSource request, String member, Duration term) {
        try {
            PemText text = request.read();
            CertificateRequest asked = CertificateRequest.read(text);
            requireSame(text, "member", asked.member().name(), member);
            requireCluster(text, asked.clusterId(), authority);
            String title =
                    (asked.member().isWitness() ? "witness " : "member ") + asked.member() + " at " + asked.host();
            return new IssuedCertificate(List.of(authority.certify(asked, term)), title, asked.host());
        } catch (UnusableMaterialException e) {
            throw new CommandException(MessageCode.CERTIFICATE_REQUEST_UNUSABLE, e.getMessage(), e);
        }
    }

    /** The CA's certificate follows the relay's, so that one line is enough for a relay when the CA is new. */
    public static IssuedCertificate forRelay(
            CertificateAuthority authority, PemSource request, String relay, List<String> chains, Duration term) {
        try {
            PemText text = request.read();
            RelayRequest asked = RelayRequest.read(text);
            requireSame(text, "relay", asked.relay(), relay);
            requireCluster(text, asked.clusterId(), authority);
            X509Certificate certificate = authority.certifyRelay(
                    relay, asked.key(), chains.stream().distinct().toList(), term);
            return new IssuedCertificate(
                    List.of(certificate, authority.credential().certificate()), "relay " + relay, null);
        } catch (UnusableMaterialException e) {
            throw new CommandException(MessageCode.CERTIFICATE_REQUEST_UNUSABLE, e.getMessage(), e);
        }
    }

    private static void requireSame(PemText text, String kind, String asked, String named)
            throws UnusableMaterialException {
        if (!asked.equals(named)) {
            throw new UnusableMaterialException(
                    "the request in " + text.source() + " is for " + kind + " " + asked + ", not for " + named);
        }
    }

    private static void requireCluster(PemText text, String clusterId, CertificateAuthority authority)
            throws UnusableMaterialException {
        if (!clusterId.equals(authority.clusterId())) {
            throw new UnusableMaterialException("the request in " + text.source() + " is for cluster " + clusterId
                    + ", but this CA belongs to cluster " + authority.clusterId());
        }
    }

    public void writeTo(Path file) {
        try {
            NewFiles.writeReadable(file, AuthorityFile.pem(chain));
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(MessageCode.FILE_EXISTS, file + " already exists", e);
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN, "writing " + file + " failed: " + Text.reason(e), e);
        }
    }
}
