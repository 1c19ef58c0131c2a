package io.raftkms.chaos.lifecycle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.raftkms.chaos.judge.Canonical;
import io.raftkms.chaos.judge.Canonical.Block;
import io.raftkms.chaos.judge.Canonical.Timestamp;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;

/**
 * The RPC of a node whose blocks were signed by another signer with the validator's key, up to some height. It answers
 * as CometBFT does.
 */
final class CommittedChain implements AutoCloseable {
    /** PrivateKeyInfo of Ed25519 up to the 32 bytes of the seed, RFC 8410. */
    private static final String PREFIX = "302e020100300506032b657004220420";

    private static final Block BLOCK = new Block("ab".repeat(32), 1, "cd".repeat(32));
    /** The time of block 0, so that block 500 is from now: only a recent vote shows that another signer runs. */
    private static final long SECONDS = Instant.now().getEpochSecond() - 500;

    private static final int PRECOMMIT = 2;
    private static final byte[] OTHER_KEY = new byte[32];
    /** The first 20 bytes of the SHA-256 of that key. */
    private static final String OTHER_ADDRESS = "66687AADF862BD776C8FC18B8E9F8E2008971485";

    private final ObjectMapper json = new ObjectMapper();
    private final String chainId;
    private final String address;
    private final JsonNode publicKey;
    private final PrivateKey key;
    private final HttpServer server;
    private volatile long newest = 1;
    private volatile long signedUntil;

    /**
     * @param file priv_validator_key.json
     */
    CommittedChain(String chainId, Path file) throws IOException, GeneralSecurityException {
        this.chainId = chainId;
        this.address = json.readTree(file.toFile()).path("address").asText();
        this.publicKey = json.readTree(file.toFile()).path("pub_key");
        byte[] both = Base64.getDecoder()
                .decode(json.readTree(file.toFile())
                        .path("priv_key")
                        .path("value")
                        .asText());
        byte[] prefix = HexFormat.of().parseHex(PREFIX);
        byte[] encoded = Arrays.copyOf(prefix, prefix.length + 32);
        System.arraycopy(both, 0, encoded, prefix.length, 32);
        this.key = KeyFactory.getInstance("Ed25519").generatePrivate(new PKCS8EncodedKeySpec(encoded));
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/status", exchange -> send(exchange, status()));
        server.createContext("/commit", exchange -> send(exchange, commit(exchange)));
        server.createContext("/validators", exchange -> send(exchange, validators()));
        server.start();
    }

    String address() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Makes blocks up to this height. */
    void isAt(long height) {
        newest = height;
    }

    /** The other signer has signed every block up to this height. */
    void signsUntil(long height) {
        signedUntil = height;
    }

    private ObjectNode status() {
        ObjectNode result = json.createObjectNode();
        result.putObject("node_info").put("network", chainId).put("version", "0.38.26");
        result.putObject("sync_info")
                .put("latest_block_height", String.valueOf(newest))
                .put("latest_block_time", time(newest))
                .put("earliest_block_height", "1")
                .put("catching_up", false);
        return result;
    }

    /** The other validator keeps the chain running without the key. */
    private ObjectNode validators() {
        ObjectNode result = json.createObjectNode().put("block_height", String.valueOf(newest));
        ArrayNode list = result.putArray("validators");
        list.addObject()
                .put("address", OTHER_ADDRESS)
                .put("voting_power", "99")
                .putObject("pub_key")
                .put("type", "tendermint/PubKeyEd25519")
                .put("value", OTHER_KEY);
        list.addObject().put("address", address).put("voting_power", "1").set("pub_key", publicKey);
        return result.put("count", "2").put("total", "2");
    }

    private ObjectNode commit(HttpExchange exchange) {
        long height = Long.parseLong(exchange.getRequestURI().getQuery().replace("height=", ""));
        ObjectNode result = json.createObjectNode().put("canonical", height < newest);
        ObjectNode signed = result.putObject("signed_header");
        signed.putObject("header").put("chain_id", chainId).put("time", time(height));
        ObjectNode commit = signed.putObject("commit");
        commit.put("height", String.valueOf(height)).put("round", 0);
        ObjectNode block = commit.putObject("block_id").put("hash", BLOCK.hash());
        block.putObject("parts").put("total", BLOCK.total()).put("hash", BLOCK.partHash());
        ArrayNode signatures = commit.putArray("signatures");
        signatures
                .addObject()
                .put("block_id_flag", 2)
                .put("validator_address", OTHER_ADDRESS)
                .put("timestamp", time(height))
                .put("signature", new byte[64]);
        ObjectNode vote = signatures.addObject();
        if (height > signedUntil) {
            vote.put("block_id_flag", 1).put("validator_address", "").putNull("signature");
        } else {
            vote.put("block_id_flag", 2)
                    .put("validator_address", address)
                    .put("timestamp", time(height))
                    .put("signature", Base64.getEncoder().encodeToString(sign(height)));
        }
        return result;
    }

    private static String time(long height) {
        return Instant.ofEpochSecond(SECONDS + height).toString();
    }

    private byte[] sign(long height) {
        try {
            Signature signature = Signature.getInstance("Ed25519");
            signature.initSign(key);
            signature.update(
                    new Canonical.Vote(PRECOMMIT, height, 0, BLOCK, new Timestamp(SECONDS + height, 0), chainId)
                            .signBytes());
            return signature.sign();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private void send(HttpExchange exchange, ObjectNode result) throws IOException {
        ObjectNode answer = json.createObjectNode().put("jsonrpc", "2.0").put("id", -1);
        answer.set("result", result);
        byte[] bytes = json.writeValueAsBytes(answer);
        exchange.sendResponseHeaders(200, bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
