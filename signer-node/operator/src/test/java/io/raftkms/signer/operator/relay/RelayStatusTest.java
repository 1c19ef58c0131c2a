package io.raftkms.signer.operator.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.api.RelayState.Member;
import io.raftkms.signer.admin.api.RelayState.Node;
import io.raftkms.signer.admin.api.RelayState.Obstacle;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.operator.relay.RelayStatus.Chain;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RelayStatusTest {
    private static final String NODE = "tcp://127.0.0.1:27101";
    private static final Member ANSWERS = new Member("a:1", "a", "CONNECTED", null, null);
    private static final Member SILENT = new Member("b:1", null, "SILENT", "b is silent", "open the port");
    private static final Member REFUSES = new Member("c:1", null, "CERTIFICATE_REFUSED", "c refuses", "admit it");
    private static final Node CONNECTED = new Node("one", NODE, "admitted", null, null);
    private static final Node AWAY = new Node(
            "one", "tcp://127.0.0.1:27102", "dialing", "connection refused", ReasonCode.NODE_NOT_LISTENING.word());
    private static final Obstacle NO_MEMBER = new Obstacle(null, ReasonCode.MEMBERS_UNREACHABLE.word(), "none");

    @Test
    void listsPreparedChainsWithoutCountingThemAsProblems() {
        RelayStatus status = of(List.of(ANSWERS), List.of(CONNECTED));

        assertThat(status.exitCode()).isEqualTo(ExitCode.OK);
        assertThat(status.admitted()).isTrue();
        assertThat(status.chains())
                .containsExactly(
                        new Chain("one", NODE, Dialing.ACTIVE, LinkState.ADMITTED),
                        new Chain("two", "tcp://127.0.0.1:27200", Dialing.INACTIVE, null));
        assertThat(new String(AdminJson.compact(status), StandardCharsets.UTF_8))
                .startsWith("{\"verdict\":\"OK\",")
                .contains(
                        "{\"chain_id\":\"one\",\"address\":\"" + NODE + "\",\"state\":\"admitted\",\"connected\":true}")
                .contains(":27200\",\"state\":\"inactive\",\"connected\":false}");
    }

    @Test
    void oneAnsweringMemberIsEnoughAndEachOtherIsReportedOnce() {
        RelayStatus status = of(List.of(ANSWERS, SILENT), List.of(CONNECTED));

        assertThat(status.exitCode()).isEqualTo(ExitCode.DEGRADED);
        assertThat(status.problems()).extracting(ProblemReport::next).containsExactly(SILENT.next());
    }

    @Test
    void claimsAMissingAdmissionOnlyAfterARefusal() {
        RelayStatus refused = of(List.of(SILENT, REFUSES), List.of(), NO_MEMBER);
        RelayStatus silent = of(List.of(SILENT), List.of(), NO_MEMBER);
        RelayStatus starting = of(List.of(new Member("a:1", null, null, null, null)), List.of(), NO_MEMBER);

        assertThat(refused.admitted()).isFalse();
        assertThat(silent.admitted()).isNull();
        assertThat(List.of(refused, silent, starting))
                .extracting(RelayStatus::exitCode)
                .containsOnly(ExitCode.FOUND);
    }

    @Test
    void chainIsDownWithoutAnyNodeOrKeyButOnlyDegradedWhilePaused() {
        List<Member> members = List.of(ANSWERS);

        assertThat(of(members, List.of(AWAY)).exitCode()).isEqualTo(ExitCode.FOUND);
        assertThat(of(members, List.of(AWAY, CONNECTED)).exitCode()).isEqualTo(ExitCode.DEGRADED);
        assertThat(of(members, List.of(CONNECTED), new Obstacle("one", ReasonCode.SEALED.word(), ""))
                        .exitCode())
                .isEqualTo(ExitCode.FOUND);
        assertThat(of(members, List.of(CONNECTED), new Obstacle("one", ReasonCode.PAUSED.word(), ""))
                        .exitCode())
                .isEqualTo(ExitCode.DEGRADED);
    }

    @Test
    void givesTheAdviceItselfUnlessOnlyTheMembersKnowTheCure() {
        Node wrongPort = new Node("two", NODE, "dialing", "an HTTP server", ReasonCode.WRONG_PORT.word());

        assertThat(next(List.of(AWAY)))
                .doesNotContain(RelayTroubles.ASK_A_MEMBER)
                .contains("priv_validator_laddr");
        assertThat(next(List.of(wrongPort))).endsWith("raftkms chain set two --relay r:PORT");
        assertThat(next(List.of(), new Obstacle(null, ReasonCode.NO_LEADER.word(), "")))
                .endsWith("raftkms doctor");
        for (ReasonCode reason : List.of(ReasonCode.PAUSED, ReasonCode.UNCONFIRMED, ReasonCode.WRONG_CHAIN)) {
            assertThat(next(List.of(), new Obstacle("two", reason.word(), ""))).isEqualTo(RelayTroubles.ASK_A_MEMBER);
        }
    }

    private static String next(List<Node> nodes, Obstacle... obstacles) {
        return of(List.of(ANSWERS), nodes, obstacles).problems().get(0).next();
    }

    private static RelayStatus of(List<Member> members, List<Node> nodes, Obstacle... obstacles) {
        List<String> warnings =
                members.stream().map(Member::problem).filter(Objects::nonNull).toList();
        return of(new RelayState(null, List.of(), warnings, members, nodes, List.of(obstacles)));
    }

    private static RelayStatus of(RelayState state) {
        return RelayStatus.running(
                new RelayConfiguration(Path.of("/r/relay.toml"), List.of(), null, null, List.of(), List.of(), Set.of()),
                new RelayIdentity("r", List.of(), Instant.MAX, "ab".repeat(32), true),
                List.of(new RelayChain("two", "11".repeat(32), List.of(27_200), null, false, null, List.of())),
                state);
    }
}
