package io.raftkms.signer.operator.doctor;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Verdict;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.tls.RelayTls;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.RelayRoute;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.home.StartLine;
import io.raftkms.signer.home.relay.SavedChains;
import io.raftkms.signer.operator.config.RelayFiles;
import io.raftkms.signer.operator.connection.StartWait;
import io.raftkms.signer.operator.relay.RelayHandshakes;
import io.raftkms.signer.operator.relay.RelayTroubles;
import io.raftkms.signer.operator.text.Text;
import java.net.InetAddress;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Checks a relay: its files, a handshake with each member, and what the running process says about itself. */
@NullMarked
final class RelayChecks {
    private final RelayConfiguration relay;
    private final List<Finding> findings = new ArrayList<>();

    private RelayChecks(RelayConfiguration relay) {
        this.relay = relay;
    }

    static List<Finding> of(RelayConfiguration relay, Clock clock) {
        RelayChecks checks = new RelayChecks(relay);
        RelayFiles files = RelayFiles.check(relay, clock);
        checks.files(files);
        // After the handshakes, which can take seconds, so that the relay's view is not the older one.
        Optional<RelayHandshakes> handshakes = files.tls().map(tls -> RelayHandshakes.of(relay, tls));
        Optional<RelayState> state = checks.ask();
        handshakes.ifPresent(seen -> checks.connections(seen, state));
        return checks.findings;
    }

    private void connections(RelayHandshakes handshakes, Optional<RelayState> state) {
        Optional<RelayTroubles> running = state.map(said ->
                new RelayTroubles(relay, handshakes.own(), SavedChains.of(relay).read(), said));
        List<Finding> members =
                members(handshakes, state.map(RelayState::members).orElse(List.of()));
        findings.addAll(members);
        boolean explained = members.stream().anyMatch(member -> member.level() == FindingLevel.FAIL);
        running.ifPresent(troubles -> findings.addAll(process(troubles, explained)));
    }

    private void files(RelayFiles files) {
        if (relay.mistakes().isEmpty()) {
            findings.add(Finding.pass("configuration", relay.file().toString()));
        }
        ConfigurationReading.Problem.failures(relay.file(), relay.mistakes())
                .forEach(mistake -> findings.add(Finding.fail("configuration", mistake)));
        files.faults().forEach(fault -> findings.add(Finding.fail("files", fault)));
        String next = "follow this message. For a chain that is not served, " + RelayTroubles.ASK_A_MEMBER;
        files.warnings().forEach(warning -> findings.add(Finding.warn("nodes", warning, next)));
        findings.addAll(NodeNameCheck.ofRelay(files.nodes(), InetAddress::getAllByName));
        findings.addAll(NodeChainCheck.findings(
                SavedChains.of(relay).read(), port -> ValidatorSettings.isSignerPort(relay.validators(), port)));
        files.tls()
                .map(RelayTls::identity)
                .ifPresent(own -> findings.add(
                        Finding.pass("certificate", "relay " + own.name() + " with key " + own.fingerprint())));
    }

    private Optional<RelayState> ask() {
        try (AdminClient client = new AdminClient(relay.socket())) {
            return Optional.of(client.get(RelayRoute.STATE));
        } catch (CommandException silent) {
            Failure failure = silent.failures().getFirst();
            findings.add(
                    failure.code() == MessageCode.MEMBER_NOT_RUNNING
                            ? stopped(failure)
                            : Finding.fail("relay", failure));
            return Optional.empty();
        }
    }

    /** The command may come before the first start, when nothing depends on the relay yet. */
    private Finding stopped(Failure silent) {
        boolean starting =
                StartWait.writerYoungerThan(relay.process(), StartWait.LIMIT).isPresent();
        String text = starting
                ? "starting, and does not answer yet"
                : "not running, so no node can sign through it: " + silent.detail();
        String start = starting
                ? "run this command again in a moment. If nothing changes, read the relay's log"
                : "start the relay: " + StartLine.ofRelay(relay.file());
        return SavedChains.of(relay).exists() ? Finding.fail("relay", text, start) : Finding.warn("relay", text, start);
    }

    /**
     * One line for each member. One member is enough for a relay to sign, so the others only warn.
     *
     * @param ofProcess what the running relay sees. It can fail where a handshake of this command works
     */
    static List<Finding> members(RelayHandshakes handshakes, List<RelayState.Member> ofProcess) {
        Map<String, Finding> byAddress = new LinkedHashMap<>();
        for (ConnectionDiagnosis seen : handshakes.seen()) {
            SocketAddressText address = seen.to().address();
            byAddress.put(
                    new SocketAddressText(address.host(), address.port()).toString(),
                    seen.connected()
                            ? Finding.pass("member", seen.sentence() + ", which accepts this relay's certificate")
                            : Finding.warn("member", seen.sentence(), handshakes.advice(seen)));
        }
        for (RelayState.Member member : ofProcess) {
            if (member.problem() != null) {
                String next = Objects.requireNonNullElse(member.next(), "wait a few seconds, and check again");
                byAddress.merge(
                        member.address(),
                        Finding.warn("member", printable(member.problem()), next),
                        (own, reported) -> own.level() == FindingLevel.PASS ? reported : own);
            }
        }
        boolean any = byAddress.values().stream().anyMatch(one -> one.level() == FindingLevel.PASS);
        return byAddress.values().stream()
                .map(one -> any ? one : Finding.fail(one.check(), one.text(), Objects.requireNonNull(one.fix())))
                .toList();
    }

    /** @param explained whether other findings say why no member answers */
    static List<Finding> process(RelayTroubles troubles, boolean explained) {
        RelayState state = troubles.state();
        List<Finding> found = new ArrayList<>();
        troubles.obstacles(explained).forEach(one -> found.add(Finding.fail("relay", text(one), one.next())));
        if (state.notReady() != null && found.isEmpty() && !explained) {
            found.add(Finding.fail("relay", "not ready: " + state.notReady(), RelayTroubles.READ_LOG));
        }
        for (Problem node : troubles.unconnected()) {
            found.add(
                    node.severity() == Verdict.DOWN
                            ? Finding.fail("node", text(node), node.next())
                            : Finding.warn("node", text(node), node.next()));
        }
        if (state.notReady() == null && found.isEmpty()) {
            found.add(Finding.pass(
                    "relay",
                    "ready, with " + Text.counted(state.links().size(), "link")
                            + state.links().stream().map(link -> "\n" + link).collect(Collectors.joining())));
        }
        troubles.warnings(RelayTroubles.READ_LOG)
                .forEach(warning -> found.add(Finding.warn("relay", text(warning), warning.next())));
        return found;
    }

    private static String text(Problem problem) {
        String chain = problem.subject().chain();
        return printable((chain == null ? "" : chain + ": ") + problem.cause());
    }

    /** Members and nodes have supplied parts of the text. */
    private static String printable(String text) {
        return text.replaceAll("\\p{C}", "?");
    }
}
