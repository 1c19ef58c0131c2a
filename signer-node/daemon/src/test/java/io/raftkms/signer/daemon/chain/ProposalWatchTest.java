package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.ServerWebSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ProposalWatchTest {
    private static final String CHAIN = "chain-1";
    private static final String HASH = "AB".repeat(32);

    private final FakeMember member = new FakeMember();
    private final KeyId key = new KeyId(CHAIN, new RecordedKey(1).publicKey());
    private final Vertx vertx = Vertx.vertx();
    private final List<ServerWebSocket> sockets = new CopyOnWriteArrayList<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final List<String> proposed = new CopyOnWriteArrayList<>();
    private volatile String answer = "{\"jsonrpc\":\"2.0\",\"id\":1,\"result\":{}}";
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger refused = new AtomicInteger();
    private volatile String network = CHAIN;
    private List<String> paths = List.of("/");
    private HttpServer node;
    private ProposalWatch watch;

    @BeforeEach
    void start() throws Exception {
        node = vertx.createHttpServer()
                .webSocketHandshakeHandler(handshake -> {
                    if (handshake.path().startsWith("/busy")) {
                        refused.incrementAndGet();
                        handshake.reject(429);
                    } else {
                        handshake.accept();
                    }
                })
                .webSocketHandler(socket -> {
                    sockets.add(socket);
                    socket.textMessageHandler(text -> {
                        if (text.contains("\"status\"")) {
                            socket.writeTextMessage(status());
                            return;
                        }
                        asked.add(socket.path() + " " + text);
                        socket.writeTextMessage(answer);
                    });
                })
                .listen(0, "127.0.0.1")
                .toCompletionStage()
                .toCompletableFuture()
                .get();
        watch = new ProposalWatch(
                member,
                this::chains,
                () -> List.of(key),
                (voting, proposal) -> proposed.add(voting.chainId() + " " + proposal.height() + "/" + proposal.round()
                        + " " + proposal.blockId().partsTotal()),
                nanos::get);
    }

    @AfterEach
    void stop() throws Exception {
        vertx.close().toCompletionStage().toCompletableFuture().get();
    }

    @Test
    void theLeaderHearsOfEachCompleteProposal() {
        watch.check();
        assertThat(sockets).isEmpty();
        member.lead(1);

        watch.check();
        await().until(() -> asked.size() == 1);
        sockets.get(0).writeTextMessage(event("7", HASH));
        sockets.get(0).writeTextMessage(event("8", "no hex"));
        sockets.get(0).writeTextMessage(event("9", HASH));

        await().until(() -> proposed.size() == 2);
        assertThat(proposed).containsExactly(CHAIN + " 7/1 2", CHAIN + " 9/1 2");
        assertThat(asked.get(0)).startsWith("/websocket ").contains("tm.event='CompleteProposal'");
    }

    @Test
    void aBrokenConnectionIsOpenedAgain() {
        member.lead(1);
        watch.check();
        await().until(() -> asked.size() == 1);

        sockets.get(0).close();

        await().until(() -> {
            nanos.addAndGet(Duration.ofSeconds(1).toNanos());
            watch.check();
            return asked.size() == 2;
        });
        await().until(() -> {
            watch.check();
            return watch.warnings().isEmpty();
        });
    }

    @Test
    void aNodeThatRefusesIsReported() {
        answer =
                "{\"id\":1,\"error\":{\"message\":\"Server error\",\"data\":\"max_subscription_clients 100 reached\"}}";
        member.lead(1);

        await().until(() -> {
            watch.check();
            return !watch.warnings().isEmpty();
        });

        assertThat(watch.warnings().get(0).toString()).contains(CHAIN, "max_subscription_clients 100 reached");
    }

    @Test
    void aFollowerEndsTheConnection() {
        member.lead(1);
        watch.check();
        await().until(() -> asked.size() == 1);

        member.follow(FakeMember.B, 2);
        watch.check();

        await().until(() -> sockets.get(0).isClosed());
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void aNodeOfAnotherChainIsNotSubscribedTo() {
        network = "chain-2";
        member.lead(1);

        checkUntilWarned();

        assertThat(watch.warnings().get(0).toString())
                .endsWith("the node is on chain \"chain-2\", not chain-1. " + RpcRepair.CHECK_NODE);
        assertThat(asked).isEmpty();
    }

    @Test
    void aRefusedHandshakeNamesItsStatusAndIsRepeatedAfterAPause() {
        paths = List.of("/busy");
        member.lead(1);

        checkUntilWarned();
        assertThat(watch.warnings().get(0).toString())
                .endsWith("/websocket returned HTTP status 429. " + RpcRepair.CHECK_NODE);
        await().during(Duration.ofMillis(500)).until(() -> {
            watch.check();
            return refused.get() == 1;
        });

        nanos.addAndGet(Duration.ofSeconds(2).toNanos());
        watch.check();
        await().until(() -> refused.get() == 2);
    }

    @Test
    void theNextAddressTakesOverWithoutAWarning() {
        paths = List.of("/busy", "/");
        member.lead(1);

        await().until(() -> {
            watch.check();
            return asked.size() == 1;
        });

        assertThat(watch.warnings()).isEmpty();
    }

    private void checkUntilWarned() {
        await().until(() -> {
            watch.check();
            return !watch.warnings().isEmpty();
        });
    }

    private List<ChainSettings> chains() {
        List<URI> addresses = paths.stream()
                .map(path -> URI.create("http://127.0.0.1:" + node.actualPort() + path))
                .toList();
        return List.of(new ChainSettings(
                CHAIN, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(addresses, false)), false, true));
    }

    private String status() {
        return """
                {"jsonrpc":"2.0","id":0,"result":{"node_info":{"network":"%s"},
                "sync_info":{"latest_block_height":"6","latest_block_time":"2024-01-01T00:00:00Z"}}}""".formatted(network);
    }

    private static String event(String height, String hash) {
        return """
                {"jsonrpc":"2.0","id":1,"result":{"query":"tm.event='CompleteProposal'","data":{
                "type":"tendermint/event/CompleteProposal","value":{"height":"%s","round":1,"step":"RoundStepPropose",
                "block_id":{"hash":"%s","parts":{"total":2,"hash":"%s"}}}}}}""".formatted(height, hash, HASH);
    }
}
