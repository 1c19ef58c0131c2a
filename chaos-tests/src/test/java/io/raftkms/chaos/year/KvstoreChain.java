package io.raftkms.chaos.year;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** A chain of CometBFT v0.38 nodes with the built-in kvstore, whose transactions can change the validator set. */
final class KvstoreChain extends TestChain {
    /** The other validator commits alone even while two keys of ours are in the set. */
    private static final int OUR_POWER = 10;

    private static final int OTHER_POWER = 90;

    /** @param rpcHost the address on which the RPC of both nodes listens */
    KvstoreChain(Path binary, Path directory, String id, String rpcHost) {
        super(binary, directory, id, rpcHost);
    }

    @Override
    void create(Duration blockTime) throws IOException, InterruptedException {
        ours.run("init");
        other.run("init");
        ObjectNode genesis = (ObjectNode) JSON.readTree(other.genesis().toFile());
        ArrayNode validators =
                JSON.createArrayNode().add(validator(other, OTHER_POWER)).add(validator(ours, OUR_POWER));
        genesis.put("chain_id", id).set("validators", validators);
        connect(genesis, blockTime, other.run("show-node-id"), "proxy_app = \"kvstore\"\n");
    }

    private static JsonNode validator(ChainNode node, int power) throws IOException {
        ObjectNode only = (ObjectNode) JSON.readTree(node.genesis().toFile()).at("/validators/0");
        return only.put("power", String.valueOf(power));
    }

    /** Sends both updates right after a block, so that the next block has both. */
    @Override
    void rotate(String output, byte[] oldKey, byte[] newKey) throws IOException, InterruptedException {
        awaitHeight(height() + 1);
        addKey(newKey);
        removeKey(oldKey);
    }

    /** Makes a key a validator with our power, beside the key that we have. */
    void addKey(byte[] key) throws IOException, InterruptedException {
        update(key, OUR_POWER);
    }

    void removeKey(byte[] key) throws IOException, InterruptedException {
        update(key, 0);
    }

    private void update(byte[] key, int power) throws IOException, InterruptedException {
        String transaction = "val=ed25519!" + Base64.getEncoder().encodeToString(key) + "!" + power;
        JsonNode answer = other.call(
                "/broadcast_tx_sync?tx=0x" + HexFormat.of().formatHex(transaction.getBytes(StandardCharsets.US_ASCII)));
        if (answer.path("code").asInt() != 0) {
            throw new IllegalStateException(transaction + " was refused: " + answer);
        }
    }
}
