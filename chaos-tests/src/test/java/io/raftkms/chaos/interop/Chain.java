package io.raftkms.chaos.interop;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.HttpPage.HttpGet;
import io.raftkms.chaos.interop.Interop.TrialResult;
import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Timestamp;
import io.raftkms.chaos.judge.Ed25519Key;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongPredicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A running node and the blocks that it makes. */
final class Chain implements AutoCloseable {
    private static final Duration FIRST_BLOCK = Duration.ofSeconds(30);
    private static final int STARTS = 5;
    private static final int ED25519_DIGITS = 64;

    private final NodeHome home;
    private final NodeRpc rpc;
    private final Path log;
    private ChildProcess node;

    Chain(NodeHome home, NodeRpc rpc, Path log) {
        this.home = home;
        this.rpc = rpc;
        this.log = log;
    }

    /**
     * Starts the node until it makes blocks. It ends when no signer connects within 3 s, and its unit would then
     * restart it.
     */
    void start() throws IOException, InterruptedException {
        for (int i = 0; i < STARTS; i++) {
            node = home.start(log);
            try {
                await("the first block", FIRST_BLOCK, () -> rpc.height() >= 1 || !node.isAlive());
            } catch (IllegalStateException noBlock) {
                node.close();
                throw noBlock;
            }
            if (node.isAlive()) {
                return;
            }
        }
        throw new IllegalStateException("the node ended " + STARTS + " times:\n" + node.logTail(20));
    }

    long height() throws InterruptedException {
        return rpc.height();
    }

    void awaitHeight(long height, Duration limit) {
        await("height " + height, limit, () -> rpc.height() >= height || !node.isAlive());
        if (!node.isAlive()) {
            throw new IllegalStateException("the node ended:\n" + node.logTail(20));
        }
    }

    /**
     * Checks for every block whether our key signed its commit, and in which round.
     *
     * @param publicKey lower-case hex
     * @param killedAt height at which the leader was killed: there and in the next block a higher round is no fault; 0
     *     without a kill
     */
    TrialResult audit(String publicKey, long blocks, long killedAt)
            throws IOException, InterruptedException, MalformedException {
        return audit(
                publicKey, blocks, killedAt, height -> killedAt > 0 && height >= killedAt && height <= killedAt + 1);
    }

    /** @param excused heights at which a higher round is no fault */
    TrialResult audit(String publicKey, long blocks, long killedAt, LongPredicate excused)
            throws IOException, InterruptedException, MalformedException {
        // Java cannot verify signatures of the newest types: for them it is enough that the node, which did verify
        // them,
        // has the commit of its only validator.
        Optional<Ed25519Key> key =
                publicKey.length() == ED25519_DIGITS ? Optional.of(Ed25519Key.of(publicKey)) : Optional.empty();
        List<Long> highRounds = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        int ours = 0;
        Duration longest = Duration.ZERO;
        Instant before = null;
        for (long height = 1; height <= blocks; height++) {
            NodeRpc.Commit commit = rpc.commit(height);
            byte[] signature = HexFormat.of().parseHex(commit.signature());
            boolean signed = key.isPresent()
                    ? key.get().verifies(commit.precommit().signBytes(), signature)
                    : signature.length > 0;
            if (signed) {
                ours++;
            } else {
                faults.add("block " + height + " is not signed by our key");
            }
            if (commit.round() > 0) {
                highRounds.add(height);
                if (!excused.test(height)) {
                    faults.add("block " + height + " needed round " + commit.round());
                }
            }
            if (before != null && height > 2) {
                Duration pause = Duration.between(before, commit.time());
                longest = pause.compareTo(longest) > 0 ? pause : longest;
            }
            before = commit.time();
        }
        return new TrialResult(blocks, killedAt, highRounds, ours, longest, 0, faults);
    }

    private void await(String what, Duration limit, Callable<Boolean> condition) {
        try {
            Awaitility.await(what)
                    .atMost(limit)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(50))
                    .until(condition);
        } catch (ConditionTimeoutException tooLate) {
            throw new IllegalStateException(
                    "no " + what + " within " + limit.toSeconds() + " s; the node says:\n" + node.logTail(15), tooLate);
        }
    }

    @Override
    public void close() {
        if (node != null) {
            node.close();
        }
    }

    /** The node's RPC: which blocks there are, and who signed them. */
    static final class NodeRpc {
        private static final Duration CALL = Duration.ofSeconds(5);
        private static final int FOR_THE_BLOCK = 2;

        private final HttpClient http =
                HttpClient.newBuilder().connectTimeout(CALL).build();
        private final ObjectMapper json = new ObjectMapper();
        private final String base;
        private final String chainId;

        NodeRpc(int port, String chainId) {
            this.base = "http://127.0.0.1:" + port;
            this.chainId = chainId;
        }

        /**
         * The commit of a block on a chain with one validator.
         *
         * @param precommit what the validator says that it signed
         * @param signature lower-case hex, empty if the validator is absent or voted nil
         * @param time of the block
         */
        record Commit(long height, long round, Canonical.Vote precommit, String signature, Instant time) {}

        /** Height of the newest block; 0 before the first one and while the node does not answer. */
        long height() throws InterruptedException {
            try {
                return call("/status")
                        .path("sync_info")
                        .path("latest_block_height")
                        .asLong();
            } catch (IOException | JacksonException starting) {
                return 0;
            }
        }

        Commit commit(long height) throws IOException, InterruptedException {
            JsonNode header = call("/commit?height=" + height).path("signed_header");
            JsonNode commit = header.path("commit");
            JsonNode signature = commit.path("signatures").path(0);
            boolean forTheBlock = signature.path("block_id_flag").asInt() == FOR_THE_BLOCK;
            Instant signedAt =
                    forTheBlock ? Instant.parse(signature.path("timestamp").asString()) : Instant.EPOCH;
            long round = commit.path("round").asLong();
            Canonical.Vote precommit = new Canonical.Vote(
                    FOR_THE_BLOCK,
                    height,
                    round,
                    block(commit.path("block_id")),
                    new Timestamp(signedAt.getEpochSecond(), signedAt.getNano()),
                    chainId);
            return new Commit(
                    height,
                    round,
                    precommit,
                    forTheBlock
                            ? HexFormat.of()
                                    .formatHex(Base64.getDecoder()
                                            .decode(signature.path("signature").asString()))
                            : "",
                    Instant.parse(header.path("header").path("time").asString()));
        }

        private static Block block(JsonNode id) {
            return new Block(
                    id.path("hash").asString().toLowerCase(Locale.ROOT),
                    id.path("parts").path("total").asLong(),
                    id.path("parts").path("hash").asString().toLowerCase(Locale.ROOT));
        }

        private JsonNode call(String path) throws IOException, InterruptedException {
            JsonNode answer = json.readTree(
                    HttpGet.of(http, URI.create(base + path), CALL).body());
            if (answer.has("error")) {
                throw new IOException(path + ": " + answer.path("error"));
            }
            return answer.path("result");
        }
    }
}
