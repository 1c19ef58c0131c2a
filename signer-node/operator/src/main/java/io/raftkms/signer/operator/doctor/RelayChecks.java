package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.HostConnection;
import io.raftkms.consensus.names.HostPort;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.RelayRoute;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.relay.RelayStart;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks a relay: its files, a handshake with each member, and what the running process says about itself. */
final class RelayChecks {
    private static final Duration HANDSHAKE = Duration.ofSeconds(3);

    private final RelayConfiguration relay;
    private final List<Finding> findings = new ArrayList<>();

    private RelayChecks(RelayConfiguration relay) {
        this.relay = relay;
    }

    static List<Finding> of(RelayConfiguration relay, Clock clock) {
        RelayChecks checks = new RelayChecks(relay);
        RelayFiles files = RelayFiles.check(relay, clock);
        checks.files(files);
        files.tls().ifPresent(checks::members);
        checks.process();
        return checks.findings;
    }

    private void files(RelayFiles files) {
        if (relay.mistakes().isEmpty()) {
            findings.add(Finding.pass("configuration", relay.file().toString()));
        }
        Problem.failures(relay.file(), relay.mistakes())
                .forEach(mistake -> findings.add(Finding.fail("configuration", mistake)));
        files.faults().forEach(fault -> findings.add(Finding.fail("files", fault)));
        files.warnings().forEach(warning -> findings.add(Finding.warn("nodes", warning, null)));
        findings.addAll(NodeNameCheck.ofRelay(files.nodes(), InetAddress::getAllByName));
        files.tls()
                .map(RelayTls::identity)
                .ifPresent(own -> findings.add(
                        Finding.pass("certificate", "relay " + own.name() + " with key " + own.fingerprint())));
    }

    /** One member is enough for a relay to sign, so the others only warn. */
    private void members(RelayTls tls) {
        List<Finding> members = RelayStart.membersAtStart(relay).stream()
                .map(member -> member(member, tls))
                .toList();
        boolean any = members.stream().anyMatch(one -> one.level() == FindingLevel.PASS);
        members.forEach(one -> findings.add(any ? one : Finding.fail(one.check(), one.text(), one.fix())));
    }

    private static Finding member(SocketAddressText member, RelayTls tls) {
        try {
            HostConnection.open(member.host(), member.port(), HANDSHAKE).close();
        } catch (IOException e) {
            return Finding.warn(
                    "member",
                    member + " is unreachable: " + PlainCause.of(e),
                    "start that member, or open its peer port to this host");
        }
        try {
            tls.handshakeWith(new HostPort(member.host(), member.port()), HANDSHAKE);
            return Finding.pass("member", member + " accepts this relay's certificate");
        } catch (IOException e) {
            boolean distrusted = Stream.<Throwable>iterate(e, cause -> cause != null, Throwable::getCause)
                    .anyMatch(CertificateException.class::isInstance);
            return distrusted
                    ? Finding.warn(
                            "member",
                            "the certificate of " + member + " is not trusted: " + PlainCause.of(e),
                            "check the member's address, and compare tls/ca.pem on the relay and the member")
                    : Finding.warn(
                            "member",
                            member + " has not accepted this relay: " + PlainCause.of(e),
                            advice(tls.identity()));
        }
    }

    private static String advice(RelayIdentity own) {
        return own.selfSigned()
                ? "if you have not revoked the relay, admit it by running this command on a member: "
                        + own.admittingCommand()
                : "check that member's log";
    }

    private void process() {
        RelayState state;
        try (AdminClient client = new AdminClient(relay.socket())) {
            state = client.get(RelayRoute.STATE);
        } catch (CommandException silent) {
            findings.add(
                    silent.failures().get(0).code() == MessageCode.MEMBER_NOT_RUNNING
                            ? Finding.warn(
                                    "relay",
                                    "links not checked, because no relay is listening on " + relay.socket(),
                                    "start the relay, then run this command again as the relay's user")
                            : Finding.fail("relay", silent.failures().get(0)));
            return;
        }
        findings.add(
                state.notReady() == null
                        ? Finding.pass(
                                "relay",
                                "ready, with " + Text.counted(state.links().size(), "link")
                                        + state.links().stream()
                                                .map(link -> "\n" + link)
                                                .collect(Collectors.joining()))
                        : Finding.fail("relay", "not ready: " + state.notReady(), null));
        state.warnings().forEach(warning -> findings.add(Finding.warn("relay", warning, null)));
    }
}
