package io.raftkms.signer.operator.join;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.consensus.tls.PinnedAuthorities;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.RelayRoute;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.StartLine;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.homes.RelayInvitation;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.RootCommand;
import io.raftkms.signer.operator.relay.RelayHandshakes;
import io.raftkms.signer.operator.relay.RelayMove;
import io.raftkms.signer.operator.relay.RelaySetup;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Creates a relay's home from an invitation, and starts its service. It runs as the home's owner, and may be repeated: it
 * changes neither an existing home nor a running relay.
 */
@NullMarked
public record RelayJoin(RelayInvitation invitation, Path home, Environment environment) {
    /**
     * What {@code join} prints for a relay.
     *
     * @param fingerprint of the relay's key
     * @param created false if the home existed
     * @param start the command that starts the relay; null if it runs
     * @param next the command that admits the relay, to run on a member; null if a member has shown that the relay is
     *     admitted
     */
    public record Report(
            String home,
            String relay,
            String fingerprint,
            boolean created,
            @Nullable String start,
            @Nullable String next,
            List<String> warnings) {
        public void print(PrintWriter out) {
            out.println(
                    created
                            ? "Created the home of relay " + relay + " in " + home + "."
                            : "Relay " + relay + " keeps its home and its key in " + home + ".");
            out.println(start == null ? "The relay is running." : "Start the relay: " + start);
            if (next == null) {
                out.println("The relay is already admitted.");
                return;
            }
            out.println("To admit the relay, run on a member:");
            // Beside a relay that runs as a service, the members usually do too.
            out.println("  " + (start == null ? "sudo " : "") + next);
        }
    }

    /** Whether the directory is the home of some relay. */
    public static boolean isHome(Path directory) {
        return Files.exists(directory.resolve(RelayConfiguration.FILE_NAME));
    }

    /** @param start from {@link MemberService#prepareStart}; null without a service */
    public Report run(Optional<MemberService> service, @Nullable RootCommand start)
            throws IOException, MemberFaultException {
        boolean created = !isHome(home);
        if (created) {
            create();
        }
        RelayIdentity own = requireInvitedRelay();
        boolean runs = answers();
        if (!runs && service.isPresent()) {
            service.get().start(start, environment.poller(), "relay", this::answers);
            runs = true;
        }
        Path file = home.resolve(RelayConfiguration.FILE_NAME);
        RelayConfiguration configuration =
                RelayFiles.meantBy(Optional.of(file), environment).orElseThrow(() -> HostJoin.occupied(home));
        RelayFiles files = RelayFiles.check(configuration, environment.clock());
        Optional<RelayHandshakes> handshakes = files.tls().map(tls -> RelayHandshakes.of(configuration, tls));
        List<String> warnings = new ArrayList<>();
        files.faults().forEach(fault -> warnings.add(fault.code() + " " + fault.detail()));
        handshakes.ifPresent(seen -> warnings.addAll(seen.warnings()));
        return new Report(
                home.toString(),
                own.name(),
                own.fingerprint(),
                created,
                runs ? null : StartLine.ofRelay(file),
                handshakes.filter(RelayHandshakes::proveAdmission).isPresent() ? null : own.admittingCommand(),
                warnings);
    }

    private void create() throws IOException {
        PinnedAuthorities pinned = RelaySetup.fetch(invitation.members(), Set.copyOf(invitation.caFingerprints()));
        new RelaySetup(home, invitation.name(), invitation.members(), pinned, false).create(environment.random());
    }

    /** One common CA is enough, because a relay follows a change of the CA by itself. */
    private RelayIdentity requireInvitedRelay() throws MemberFaultException {
        Optional<RelayIdentity> own = RelayIdentity.of(RelayMove.certificateIn(home));
        if (own.isEmpty() || !own.get().name().equals(invitation.name())) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS,
                    home + " is already the home of "
                            + own.map(other -> "relay " + other.name()).orElse("another relay")
                            + ". Nothing was changed",
                    "check that this is the right host. One relay serves all nodes on its host. To replace that relay"
                            + " with " + invitation.name() + ", stop it and rename its home first.");
        }
        if (PemFiles.certificates(home.resolve(RelayConfiguration.CA)).stream()
                .map(authority -> CertificateFacts.of(authority).fingerprint())
                .noneMatch(invitation.caFingerprints()::contains)) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS,
                    home + " is already the home of a relay " + invitation.name()
                            + ", which trusts another CA than the invitation names. Nothing was changed",
                    Advice.of(
                            "if the cluster was recovered or created again, move the relay to it with `",
                            invitation.command().with("--out", home, "--move"),
                            "`. If only the cluster's CA has changed, omit --move."));
        }
        return own.get();
    }

    private boolean answers() {
        try (AdminClient client = new AdminClient(RelayConfiguration.socketIn(home))) {
            client.get(RelayRoute.STATE);
            return true;
        } catch (CommandException _) {
            return false;
        }
    }
}
