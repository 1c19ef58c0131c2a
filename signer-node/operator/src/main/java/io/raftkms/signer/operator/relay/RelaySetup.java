package io.raftkms.signer.operator.relay;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.Diagnoses;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.consensus.tls.CertificateSubject;
import io.raftkms.consensus.tls.ConnectionProbe;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.consensus.tls.PinnedAuthorities;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.operator.homes.RelayHome;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sets up the home of a relay that makes its own key. A home that is in the way fails with {@link CommandException}.
 *
 * @param peers peer ports of the members
 */
@NullMarked
public record RelaySetup(
        Path home, String relay, List<SocketAddressText> peers, PinnedAuthorities pinned, boolean dryRun) {
    private static final Duration HANDSHAKE = Duration.ofSeconds(3);

    /**
     * What {@code --json} prints.
     *
     * @param fingerprint of the relay's key; null in a dry run for a new home, and so is {@code admit}
     * @param created false if the home existed
     * @param caChanged whether an existing home gets other CA certificates
     * @param admit the command to run on a member
     */
    public record Result(
            String name,
            String directory,
            @Nullable String fingerprint,
            boolean created,
            boolean caChanged,
            boolean dryRun,
            @Nullable String admit) {}

    /** Creates the home. Of a home that exists, only the CA certificates are updated. */
    public Result init(SecureRandom random) throws IOException, MemberFaultException {
        return Files.exists(home.resolve(RelayConfiguration.CERTIFICATE)) ? keep() : create(random);
    }

    /** See {@link RelayMove#run}. */
    public Result move(Optional<Path> issued, SecureRandom random) throws IOException, MemberFaultException {
        boolean changed = new RelayMove(home, relay, peers, pinned).run(issued, dryRun, random);
        RelayIdentity own = RelayIdentity.of(RelayMove.certificateIn(home)).orElseThrow();
        Remedy admit =
                Remedy.local("cluster relay admit").with(own.name(), "--fingerprint", own.fingerprint(), "--replace");
        return new Result(own.name(), home.toString(), own.fingerprint(), false, changed, dryRun, admit.toString());
    }

    /**
     * The CA certificates with these fingerprints, from the first member that presents them.
     *
     * @throws CommandException {@code RELAY_CA_NOT_FOUND}
     */
    public static PinnedAuthorities fetch(List<SocketAddressText> peers, Set<String> pins) {
        List<ConnectionDiagnosis> unreached = new ArrayList<>();
        List<String> seen = new ArrayList<>();
        for (SocketAddressText peer : peers) {
            MemberPort port = MemberPort.peerAt(peer);
            try {
                return PinnedAuthorities.fetch(port.address(), pins, HANDSHAKE);
            } catch (IOException e) {
                unreached.add(ConnectionProbe.afterFailedHandshake("this host", port, e, HANDSHAKE));
            } catch (CertificateException e) {
                seen.add("this host reaches " + port + ", but " + PlainCause.of(e));
            }
        }
        Advice advice = seen.isEmpty() ? Advice.of(new Diagnoses(unreached, _ -> false).advice(), ".") : Advice.NONE;
        unreached.forEach(diagnosis -> seen.add(diagnosis.sentence()));
        throw new CommandException(MessageCode.RELAY_CA_NOT_FOUND, String.join("\n", seen), advice);
    }

    /** @throws FileAlreadyExistsException if the directory exists and is not empty */
    public Result create(SecureRandom random) throws IOException {
        if (dryRun) {
            requireEmpty(home);
            return new Result(relay, home.toString(), null, true, false, true, null);
        }
        RelayIdentity own = RelayHome.writeWithOwnKey(relay, peers, pinned, random, home);
        return new Result(relay, home.toString(), own.fingerprint(), true, false, false, own.admittingCommand());
    }

    private static void requireEmpty(Path home) throws IOException {
        if (Files.exists(home)) {
            try (Stream<Path> entries = Files.list(home)) {
                if (entries.findAny().isPresent()) {
                    throw new FileAlreadyExistsException(home.toString());
                }
            }
        }
    }

    private Result keep() throws IOException, MemberFaultException {
        X509Certificate certificate = RelayMove.certificateIn(home);
        CertificateSubject subject = CertificateSubject.of(certificate);
        RelayIdentity own = RelayIdentity.of(certificate)
                .filter(found -> found.name().equals(relay) && subject.isOfCluster(pinned.clusterId()))
                .orElseThrow(() -> new CommandException(
                        MessageCode.FILE_EXISTS,
                        home + " is the home of " + subject.commonName().orElse("another relay") + " of cluster "
                                + String.join(", ", subject.organizations()) + ", not of relay " + relay
                                + " of cluster " + pinned.clusterId(),
                        "After a recovery, add --move. Otherwise, stop that relay and move its home away, or give a"
                                + " different directory with --out."));
        Set<X509Certificate> trusted = Set.copyOf(PemFiles.certificates(home.resolve(RelayConfiguration.CA)));
        boolean caChanged = !trusted.equals(Set.copyOf(pinned.certificates()));
        if (caChanged && !own.selfSigned()) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS,
                    home + " contains a CA-issued certificate, and its CA certificates do not match the"
                            + " given fingerprints",
                    "Renew the certificate with " + Remedy.named("cluster cert renew")
                            + ", or give a new directory with --out.");
        }
        if (caChanged && !dryRun) {
            RelayHome.replaceAuthorities(home, pinned);
        }
        return new Result(relay, home.toString(), own.fingerprint(), false, caChanged, dryRun, own.admittingCommand());
    }
}
