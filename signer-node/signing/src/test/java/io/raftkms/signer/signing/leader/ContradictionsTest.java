package io.raftkms.signer.signing.leader;

import static io.raftkms.signer.signing.leader.Requests.BLOCK;
import static io.raftkms.signer.signing.leader.ScriptedNodes.OTHER_BLOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.leader.ScriptedNodes.Answer;
import io.raftkms.signer.signing.link.LinkEvents;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.OwnContradictions;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContradictionsTest {
    private static final Map<String, Integer> DECLARED = Map.of("direct", 1, "relay", 1, "pair", 2);

    private final ScriptedNodes nodes = new ScriptedNodes((chain, link) -> DECLARED.getOrDefault(link, 0));

    @ParameterizedTest
    @CsvSource({
        // signed for, refused, the leader changes in between, alarm
        "direct,   relay,    false, false",
        "direct,   relay,    true,  false",
        "direct,   direct,   false, true",
        "direct,   stranger, false, true",
        "direct,   stranger, true,  true",
        "stranger, direct,   false, true",
        "stranger, stranger, true,  true"
    })
    void conflictIsAnAlarmUnlessAnotherDeclaredNodeGotTheSignature(
            String first, String second, boolean newLeader, boolean alarm) {
        assertThat(vote(first, 1, 1, BLOCK)).isTrue();
        if (newLeader) {
            nodes.changeLeader();
        }
        assertThat(vote(second, 2, 1, OTHER_BLOCK)).isFalse();
        assertThat(vote(second, 2, 1, OTHER_BLOCK)).as("repeated").isFalse();

        assertThat(nodes.alarms).isEqualTo(alarm ? List.of(second) : List.of());
    }

    @ParameterizedTest
    @CsvSource({"only, 2, false", "only, 1, true", "stranger, 2, true"})
    void onlyARestartedNodeMayProposeAgain(String link, long connection, boolean alarm) {
        assertThat(propose("only", 1, BLOCK)).isTrue();
        assertThat(propose(link, connection, OTHER_BLOCK)).isFalse();

        assertThat(nodes.alarms).hasSize(alarm ? 1 : 0);
    }

    @Test
    void secondNodeUnderTheSameLinkNameIsNoRestart() {
        assertThat(vote("only", 1, 1, BLOCK)).isTrue();
        assertThat(vote("only", 2, 1, BLOCK)).isTrue();
        assertThat(ask("only", 1, ScriptedNodes.proposal(2, BLOCK))).isTrue();
        assertThat(ask("only", 2, ScriptedNodes.proposal(2, OTHER_BLOCK))).isFalse();

        assertThat(nodes.alarms).containsExactly("only");
    }

    @Test
    void rollbackExcusesOnlyTheHeightsThatTheSameLinkHadSigned() {
        for (long height = 1; height <= 3; height++) {
            assertThat(vote("only", 1, height, BLOCK)).isTrue();
        }
        for (long height = 1; height <= 3; height++) {
            assertThat(vote("only", 2, height, OTHER_BLOCK)).isFalse();
        }
        assertThat(vote("only", 2, 4, BLOCK)).isTrue();
        assertThat(nodes.alarms).isEmpty();

        assertThat(vote("stranger", 3, 2, OTHER_BLOCK)).isFalse();
        assertThat(vote("only", 2, 4, OTHER_BLOCK)).isFalse();
        assertThat(nodes.alarms).containsExactly("stranger", "only");
    }

    @Test
    void nodeThatGotTheSameSignatureAsAnotherCanStillContradictItself() {
        assertThat(propose("direct", 1, BLOCK)).isTrue();
        assertThat(propose("relay", 2, BLOCK)).isTrue();
        assertThat(propose("relay", 2, OTHER_BLOCK)).isFalse();

        assertThat(nodes.alarms).containsExactly("relay");
    }

    @Test
    void nodesOfOneRelayAreToldApartByTheirConnections() {
        assertThat(propose("pair", 1, BLOCK)).isTrue();
        assertThat(propose("pair", 2, OTHER_BLOCK)).isFalse();
        assertThat(nodes.alarms).isEmpty();

        assertThat(propose("pair", 1, OTHER_BLOCK)).isFalse();
        assertThat(nodes.alarms).containsExactly("pair");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void linkFindsItsOwnNodesContradictionWithoutTheLeader(boolean restarted) {
        List<String> alarms = new ArrayList<>();
        LinkEvents events =
                new OwnContradictions(new Contradictions(DeclaredNodes.NONE, (chain, link, at) -> alarms.add(link)));
        events.answered(
                new LinkId(Requests.CHAIN, "one"),
                ScriptedNodes.proposal(1, BLOCK),
                RequestOutcome.SIGNED,
                Optional.empty(),
                Duration.ZERO);
        if (restarted) {
            events.ended(
                    new LinkId(Requests.CHAIN, "one"),
                    LinkEvents.CloseReason.PEER_CLOSED,
                    ReasonCode.NODE_SILENT.because("10 s"));
        }

        for (String link : List.of("two", "one")) {
            events.answered(
                    new LinkId(Requests.CHAIN, link),
                    ScriptedNodes.proposal(1, OTHER_BLOCK),
                    RequestOutcome.REFUSED,
                    Optional.of(ReasonCode.CONFLICT.because()),
                    Duration.ZERO);
        }

        assertThat(alarms).isEqualTo(restarted ? List.of() : List.of("one"));
    }

    private boolean propose(String node, long connection, BlockId block) {
        return ask(node, connection, ScriptedNodes.proposal(1, block));
    }

    private boolean vote(String node, long connection, long height, BlockId block) {
        return ask(node, connection, ScriptedNodes.vote(Step.PREVOTE, height, block));
    }

    private boolean ask(String node, long connection, PrivvalRequest.Sign request) {
        CompletableFuture<Answer> answer = nodes.ask(0, node, connection, request, SigningMember.HOLD);
        nodes.play();
        return answer.join().signed();
    }
}
