package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.HostPort;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.RelayRoute;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.relay.RelayStart;
import io.raftkms.signer.home.relay.SavedChains;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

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
        findings.addAll(NodeChainCheck.findings(
                SavedChains.of(relay).read(),
                port -> relay.validators().stream()
                        .anyMatch(node -> node.address() instanceof ValidatorAddress.Tcp tcp && tcp.port() == port)));
        files.tls()
                .map(RelayTls::identity)
                .ifPresent(own -> findings.add(
                        Finding.pass("certificate", "relay " + own.name() + " with key " + own.fingerprint())));
    }

    /** One member is enough for a relay to sign, so the others only warn. */
    private void members(RelayTls tls) {
        List<CompletableFuture<ConnectionDiagnosis>> probes = RelayStart.membersAtStart(relay).stream()
                .map(member -> MemberPort.peerAt(new HostPort(member.host(), member.port())))
                .map(port -> tls.probe().start("relay " + tls.identity().name(), port, HANDSHAKE))
                .toList();
        List<Finding> members = probes.stream()
                .map(probe -> member(probe.join(), tls.identity()))
                .toList();
        boolean any = members.stream().anyMatch(one -> one.level() == FindingLevel.PASS);
        members.forEach(one -> findings.add(any ? one : Finding.fail(one.check(), one.text(), one.fix())));
    }

    private static Finding member(ConnectionDiagnosis seen, RelayIdentity own) {
        if (seen.connected()) {
            return Finding.pass("member", seen.sentence() + ", which accepts this relay's certificate");
        }
        return Finding.warn(
                "member",
                seen.sentence(),
                seen.stage() == ConnectionStage.CERTIFICATE_REFUSED && own.selfSigned()
                        ? "if you have not revoked the relay, admit it by running this command on a member: "
                                + own.admittingCommand()
                        : seen.advice(false).sentence());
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
