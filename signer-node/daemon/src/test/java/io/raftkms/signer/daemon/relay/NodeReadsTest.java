package io.raftkms.signer.daemon.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.marks.rpc.RelayMessages.Asked;
import io.raftkms.signer.marks.rpc.RpcQuestion;
import io.raftkms.signer.marks.rpc.RpcReply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NodeReadsTest {
    private static final int IN_FILE = 9;

    private final List<CompletableFuture<RpcReply>> begun = new CopyOnWriteArrayList<>();
    private NodeReads reads = reads(Duration.ZERO);

    @Test
    void readsOnlyThePortThatTheClusterNamedForTheChain() {
        reads.follow(List.of(chain("a", 1, 2), chain("b", 3, 4)));

        assertRefused(ask("a", 4), "has not assigned");
        assertRefused(ask("c", 2), "has not assigned");
        assertThat(begun).isEmpty();
        assertThat(ask("a", 2)).isNotDone();
        assertThat(begun).hasSize(1);
    }

    @Test
    void neverDialsAPortOnWhichANodeWaitsForItsSigner() {
        reads.follow(List.of(chain("a", 1, 3), chain("b", 3, IN_FILE)));

        assertRefused(ask("a", 3), "signer port");
        assertRefused(ask("b", IN_FILE), "signer port");
        assertThat(begun).isEmpty();
    }

    @Test
    void aQuestionThatOvertakesItsDefinitionWaitsForIt() {
        reads = reads(Duration.ofMinutes(1));
        CompletableFuture<RpcReply> reply = ask("a", 2);

        reads.follow(List.of(chain("a", 1, 2)));
        begun.get(0).complete(new RpcReply(200, new byte[0]));

        assertThat(reply).isCompleted();
    }

    @Test
    void aNodeThatHangsHoldsUpOnlyItsOwnChainAndOnlyUntilItAnswers() {
        reads.follow(List.of(chain("a", 1, 2), chain("b", 3, 4)));
        for (int i = 0; i < NodeReads.MOST_AT_ONCE; i++) {
            assertThat(ask("a", 2)).isNotDone();
        }

        assertRefused(ask("a", 2), "earlier queries");
        assertThat(ask("b", 4)).isNotDone();
        begun.get(0).completeExceptionally(new IOException("too late"));
        assertThat(ask("a", 2)).isNotDone();
    }

    private NodeReads reads(Duration learning) {
        return new NodeReads(
                asked -> {
                    CompletableFuture<RpcReply> read = new CompletableFuture<>();
                    begun.add(read);
                    return read;
                },
                port -> port == IN_FILE,
                learning);
    }

    private CompletableFuture<RpcReply> ask(String chainId, int port) {
        return reads.answer(new Asked(1, chainId, port, RpcQuestion.of("STATUS", 0, 0)), Runnable::run);
    }

    private static RelayChain chain(String id, int port, int rpcPort) {
        return new RelayChain(id, "00".repeat(32), List.of(port), null, false, null, List.of(rpcPort));
    }

    private static void assertRefused(CompletableFuture<RpcReply> reply, String why) {
        assertThatThrownBy(reply::join).cause().hasMessageContaining(why);
    }
}
