package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.Diagnoses;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.consensus.tls.RelayIdentity;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The warnings about one relay. A relay is not trusted, so no advice is taken from it. */
@NullMarked
final class RelayWarnings {
    private RelayWarnings() {}

    static List<Problem> of(ClusterReport report, RelayReport relay) {
        Remedy doctor = Remedy.run("doctor").onRelay(relay.name()).asOptional();
        if (!relay.reachable()) {
            return List.of(ProblemKind.RELAY_SILENT
                    .seen(
                            StatusWarnings.silence(relay.name(), relay.host(), relay.heardMs()),
                            Advice.of(
                                            "if the relay is stopped, run systemctl start raftkms-relay on its host. Otherwise,"
                                                    + " test its connections there: ",
                                            doctor)
                                    .after(Remedy.startRelay(relay.name())))
                    .ofRelay(relay.name()));
        }
        String title = "relay " + relay.name()
                + (relay.title().equals(RelayIdentity.commonName(relay.name())) ? "" : " on " + relay.host());
        Advice examine = Advice.of("examine the relay and its connections on its host, " + relay.host() + ": ", doctor);
        List<ConnectionDiagnosis> seen = relay.unreachable().stream()
                .flatMap(port -> port.diagnosis("relay " + relay.name(), Optional.empty()).stream())
                .toList();
        return Stream.concat(
                        seen.stream()
                                .filter(one -> !one.connected())
                                .map(one -> ofConnection(report, title, one, examine)),
                        RelaySentences.of(relay, title, seen).map(said -> said.with(examine)))
                .map(problem -> problem.ofRelay(relay.name()))
                .toList();
    }

    /** A relay knows only the address. Where several members share a host, the name of this one stays unknown. */
    private static Problem ofConnection(ClusterReport report, String relay, ConnectionDiagnosis seen, Advice examine) {
        SocketAddressText address = seen.to().address();
        List<String> there = report.members().stream()
                .filter(member -> SocketAddressText.split(member.address())
                        .filter(raft -> raft.host().equals(address.host()))
                        .isPresent())
                .map(ClusterReport.Member::name)
                .toList();
        Connections connections = report.assessment().connections();
        MemberPort to = new MemberPort(there.stream().findFirst().filter(_ -> there.size() == 1), address, false);
        ConnectionDiagnosis named = new ConnectionDiagnosis(relay, to, seen.stage(), seen.detail());
        // A new member refuses every admitted relay until it has the log.
        Optional<String> starting = there.stream()
                .filter(name -> connections.isYoung(name)
                        || !connections.hasStartedRaft(name).orElse(true))
                .findFirst();
        boolean fitsStart =
                seen.stage() == ConnectionStage.CERTIFICATE_REFUSED || seen.stage() == ConnectionStage.NOT_READY;
        if (fitsStart && starting.isPresent()) {
            return ProblemKind.MEMBER_STARTING.seen(
                    "member " + starting.get() + " is starting, and does not accept " + relay + " yet",
                    "wait a few seconds");
        }
        // The status advises no firewall rule for a host that only the relay names.
        Problem problem = ProblemKind.CONNECTION.seen(
                named.sentence(),
                there.isEmpty()
                        ? examine
                        : new Diagnoses(
                                        List.of(named),
                                        _ -> there.stream().allMatch(connections::runs),
                                        connections::isStarved)
                                .advice());
        return there.stream()
                .filter(name -> !connections.runs(name))
                .findFirst()
                .map(problem::ofMember)
                .orElse(problem);
    }
}
