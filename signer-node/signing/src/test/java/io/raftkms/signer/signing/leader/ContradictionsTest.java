package io.raftkms.signer.signing.leader;

import static io.raftkms.signer.signing.leader.Requests.BLOCK;
import static io.raftkms.signer.signing.leader.ScriptedNodes.OTHER_BLOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.signbytes.BlockId;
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
        assertThat(propose(first, 1, BLOCK)).isTrue();
        if (newLeader) {
            nodes.changeLeader();
        }
        assertThat(propose(second, 2, OTHER_BLOCK)).isFalse();
        assertThat(propose(second, 2, OTHER_BLOCK)).as("repeated").isFalse();

        assertThat(nodes.alarms).isEqualTo(alarm ? List.of(second) : List.of());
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

    @Test
    void linkFindsItsOwnNodesContradictionWithoutTheLeader() {
        List<String> alarms = new ArrayList<>();
        LinkEvents events =
                new OwnContradictions(new Contradictions(DeclaredNodes.NONE, (chain, link, at) -> alarms.add(link)));
        events.answered(
                new LinkId(Requests.CHAIN, "one"),
                ScriptedNodes.proposal(1, BLOCK),
                RequestOutcome.SIGNED,
                Optional.empty(),
                Duration.ZERO);

        for (String link : List.of("two", "one")) {
            events.answered(
                    new LinkId(Requests.CHAIN, link),
                    ScriptedNodes.proposal(1, OTHER_BLOCK),
                    RequestOutcome.REFUSED,
                    Optional.of(ReasonCode.CONFLICT.because()),
                    Duration.ZERO);
        }

        assertThat(alarms).containsExactly("one");
    }

    private boolean propose(String node, long connection, BlockId block) {
        CompletableFuture<Answer> answer =
                nodes.ask(0, node, connection, ScriptedNodes.proposal(1, block), SigningMember.HOLD);
        nodes.play();
        return answer.join().signed();
    }
}
