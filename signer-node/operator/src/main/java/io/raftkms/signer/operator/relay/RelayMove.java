package io.raftkms.signer.operator.relay;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.consensus.tls.PinnedAuthorities;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.relay.RelayStart;
import io.raftkms.signer.operator.homes.Credential;
import io.raftkms.signer.operator.homes.RelayHome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Moves the home of a relay to a recovered cluster. Only its members, its CA and its certificate change. The certificate
 * is written last, so a move that was interrupted is simply repeated, and a running relay sees only a complete move.
 *
 * @param members peer ports of the new cluster
 */
public record RelayMove(Path home, String name, List<SocketAddressText> members, PinnedAuthorities pinned) {
    /** An IPv6 address has brackets too, so the list ends at the first bracket outside a string or a comment. */
    private static final Pattern MEMBERS =
            Pattern.compile("(?m)^([^#\\n]*?\\bmembers\"?\\s*=\\s*)\\[(?:\"[^\"]*+\"|'[^']*+'|#.*+|[\\s,]++)*+]");

    /** @param members peer ports, as {@code host:port} */
    public static Remedy command(String relay, List<String> members, List<String> caFingerprints) {
        Remedy move = Remedy.local("relay init")
                .with(relay, "--move", "--member", members.getFirst(), "--ca-fingerprint", caFingerprints.getFirst());
        return move.with(further("--member", members), further("--ca-fingerprint", caFingerprints))
                .onRelay(relay);
    }

    private static List<String> further(String option, List<String> values) {
        return values.stream()
                .skip(1)
                .flatMap(value -> Stream.of(option, value))
                .toList();
    }

    /**
     * @param issued has {@code tls/} with a certificate from the new CA, for a relay that had one from the old CA
     * @return whether the home belonged to another cluster
     */
    public boolean run(Optional<Path> issued, boolean dryRun, SecureRandom random)
            throws IOException, MemberFaultException {
        X509Certificate present = certificateIn(home);
        RelayIdentity own = requireName(present, home);
        if (CertificateSubject.of(present).isOfCluster(pinned.clusterId())) {
            return false;
        }
        if (!own.selfSigned() && issued.isEmpty()) {
            throw new CommandException(
                    MessageCode.TLS_MISMATCH,
                    "the lost cluster's CA issued the certificate of relay " + name + "; nothing was changed",
                    Advice.of(
                            "Issue a certificate with the new CA, copy the directory to this host, and add --tls renewed."
                                    + " In the directory that contains the new ca/, run: ",
                            issuing(own)));
        }
        Credential next = issued.isPresent()
                ? issuedIn(issued.get())
                : RelayHome.forCluster(pinned.clusterId(), name, credentialIn(home), random);
        Path file = home.resolve(RelayConfiguration.FILE_NAME);
        String settings = withMembers(file);
        if (!dryRun) {
            DurableFiles.replace(file, settings.getBytes(StandardCharsets.UTF_8));
            RelayStart.forgetMembers(home);
            RelayHome.replaceAuthorities(home, pinned);
            RelayHome.replaceCredential(home, next);
        }
        return true;
    }

    /** The command writes a whole home. Only its tls/ is used, so the nodes' addresses do not matter. */
    private Remedy issuing(RelayIdentity own) {
        Remedy add = Remedy.local("cluster relay add")
                .with(name, "--ca", "ca", "--out", "renewed", "--member", members.getFirst());
        int port = 26658;
        for (String chain : own.chains()) {
            add = add.with("--chain-id", chain, "--validator", "tcp://127.0.0.1:" + port++);
        }
        return add;
    }

    private String withMembers(Path file) throws IOException {
        Matcher list = MEMBERS.matcher(SavedFile.text(file));
        if (!list.find()) {
            throw new CommandException(MessageCode.CONFIGURATION_BAD_VALUE, file + " has no list of members");
        }
        return list.replaceFirst("$1"
                + Matcher.quoteReplacement(members.stream()
                        .map(member -> "\"" + member + "\"")
                        .collect(Collectors.joining(", ", "[", "]"))));
    }

    private Credential issuedIn(Path directory) throws MemberFaultException {
        Credential issued = credentialIn(directory);
        requireName(issued.certificate(), directory);
        if (!issued.fits() || pinned.certificates().stream().noneMatch(ca -> isIssuer(ca, issued.certificate()))) {
            throw new CommandException(
                    MessageCode.TLS_MISMATCH, directory + " has no key with a certificate from the new cluster's CA");
        }
        return issued;
    }

    private static boolean isIssuer(X509Certificate authority, X509Certificate certificate) {
        try {
            certificate.verify(authority.getPublicKey());
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private RelayIdentity requireName(X509Certificate certificate, Path directory) {
        return RelayIdentity.of(certificate)
                .filter(relay -> relay.name().equals(name))
                .orElseThrow(() -> new CommandException(
                        MessageCode.TLS_MISMATCH, "the certificate in " + directory + " is not that of relay " + name));
    }

    private static Credential credentialIn(Path home) throws MemberFaultException {
        return new Credential(
                certificateIn(home), PemFiles.privateKey(home.resolve(RelayConfiguration.CERTIFICATE_KEY)));
    }

    public static X509Certificate certificateIn(Path home) throws MemberFaultException {
        return PemFiles.certificates(home.resolve(RelayConfiguration.CERTIFICATE))
                .getFirst();
    }
}
