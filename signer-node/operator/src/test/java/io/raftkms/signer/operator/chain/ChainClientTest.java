package io.raftkms.signer.operator.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.DefineChainsRequest;
import io.raftkms.signer.admin.api.DefineChainsRequest.Change;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ChainClientTest {
    @Test
    void aNodeIsTakenOnlyInACallAfterTheOneThatFreesIt() {
        Change frees = new Change(chain("a", 1), chain("a", 2));
        Change keeps = new Change(chain("b", 3), chain("b", 3));
        Change takes = new Change(null, chain("c", 1));
        Change other = new Change(null, chain("d", 4));

        assertThat(ChainClient.inCalls(List.of(frees, keeps, takes, other)))
                .containsExactly(List.of(frees, keeps), List.of(takes, other));
    }

    @Test
    void aThousandChangesGoInCallsThatABusyMemberConfirmsInTime() {
        List<Change> changes = IntStream.rangeClosed(1, 1000)
                .mapToObj(port -> new Change(chain("c-" + port, port), chain("c-" + port, 2000 + port)))
                .toList();

        List<List<Change>> calls = ChainClient.inCalls(changes);

        assertThat(calls.stream().flatMap(List::stream)).isEqualTo(changes);
        assertThat(calls)
                .hasSizeBetween(20, 40)
                .allMatch(call -> AdminJson.bytes(new DefineChainsRequest(call)).length < 256 * 1024);
    }

    private static ChainDefinition chain(String id, int port) {
        return new ChainDraft(id, "ab".repeat(32), null)
                .relays(List.of(new RelayNode("host", port)))
                .definition();
    }
}
