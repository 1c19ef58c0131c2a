package io.raftkms.chaos.year;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * A chain of two validators: ours, and another with more than two thirds of the power. The other one commits alone, so
 * our node is always late and asks mostly for nil. Everything is read from the other validator's node.
 */
abstract class TestChain implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final int ADDRESS_BYTES = 20;

    /** Our validator's precommit in a commit. x/slashing counts only {@code ABSENT} as missed. */
    enum Precommit {
        BLOCK,
        NIL,
        ABSENT,
        NOT_IN_SET
    }

    final ChainNode ours;
    final ChainNode other;
    String id;
    private byte[] firstKey;
    private String address;

    /** @param rpcHost the address on which the RPC of both nodes listens */
    TestChain(Path binary, Path directory, String id, String rpcHost) {
        this.ours = new ChainNode(binary, directory, "ours", rpcHost);
        this.other = new ChainNode(binary, directory, "other", rpcHost);
        this.id = id;
    }

    /** Makes the genesis and both homes. Each node has its own key file. */
    abstract void create(Duration blockTime) throws IOException, InterruptedException;

    /**
     * Asks the chain to replace our validator's Ed25519 key, without waiting until it has.
     *
     * @param output of {@code chain rotate}
     */
    abstract void rotate(String output, byte[] oldKey, byte[] newKey) throws IOException, InterruptedException;

    /**
     * Gives both nodes the genesis and their settings.
     *
     * @param otherId the node id of the other validator
     * @param settings lines for the head of config.toml
     */
    void connect(JsonNode genesis, Duration blockTime, String otherId, String settings) throws IOException {
        distribute(genesis);
        // If both nodes dial at once, both drop the connection. So only ours dials, and it always starts last.
        ours.configure(blockTime, other.peerAddress(otherId), settings);
        other.configure(blockTime, "", settings);
        firstKey = Base64.getDecoder()
                .decode(JSON.readTree(ours.keyFile().toFile())
                        .at("/pub_key/value")
                        .asString());
        address = address(firstKey);
    }

    /** Our validator's public key in the genesis. */
    byte[] firstKey() {
        return firstKey.clone();
    }

    /** The address of an Ed25519 key, as RPC prints it. */
    static String address(byte[] key) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(key);
            return HexFormat.of().withUpperCase().formatHex(hash, 0, ADDRESS_BYTES);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }

    void distribute(JsonNode genesis) throws IOException {
        JSON.writeValue(ours.genesis().toFile(), genesis);
        JSON.writeValue(other.genesis().toFile(), genesis);
    }

    /** Starts both nodes, with these options of the command {@code start}. */
    void start(String... options) throws IOException {
        other.start(options);
        ours.start(options);
    }

    void stop() {
        other.stop();
        ours.stop();
    }

    void restart(String... options) throws IOException {
        stop();
        start(options);
    }

    String id() {
        return id;
    }

    ChainNode ours() {
        return ours;
    }

    ChainNode other() {
        return other;
    }

    long height() throws IOException, InterruptedException {
        return other.height();
    }

    void awaitHeight(long height) {
        Waiting.until("height " + height, this::height, reached -> reached >= height);
    }

    /** Waits until our node has caught up and takes part in consensus, and returns the chain's height then. */
    long awaitOurNode() throws IOException, InterruptedException {
        Waiting.until("our node at the chain's height", () -> ours.inConsensus() && ours.height() >= height());
        return height();
    }

    /** Waits for the complete commit of a height. Only the next block has it. */
    Precommit precommit(long height) throws IOException, InterruptedException {
        return precommit(height, address);
    }

    /** Like {@link #precommit(long)}, for the key with this address. */
    Precommit precommit(long height, String address) throws IOException, InterruptedException {
        JsonNode commit = Waiting.until(
                "the canonical commit of height " + height,
                () -> other.call("/commit?height=" + height),
                read -> read.path("canonical").asBoolean());
        for (JsonNode signature : commit.at("/signed_header/commit/signatures")) {
            if (signature.path("validator_address").asString().equals(address)) {
                return signature.path("block_id_flag").asInt() == 2 ? Precommit.BLOCK : Precommit.NIL;
            }
        }
        return power(height, address) > 0 ? Precommit.ABSENT : Precommit.NOT_IN_SET;
    }

    /** Our precommits in some commits in a row. */
    List<Precommit> precommits(long from, int count) throws IOException, InterruptedException {
        List<Precommit> precommits = new ArrayList<>();
        for (long height = from; height < from + count; height++) {
            precommits.add(precommit(height));
        }
        return precommits;
    }

    /** The first height above this one whose commit has our precommit. A jail ends the wait. */
    long firstSigned(long above) throws IOException, InterruptedException {
        long height = above + 1;
        while (precommit(height) == Precommit.ABSENT) {
            height++;
        }
        assertThat(precommit(height)).as("%s at %d", id, height).isNotEqualTo(Precommit.NOT_IN_SET);
        return height;
    }

    /** Our voting power at the newest block; 0 outside the validator set. */
    long power() throws IOException, InterruptedException {
        return power(height(), address);
    }

    long power(long height, String address) throws IOException, InterruptedException {
        for (JsonNode validator : other.call("/validators?height=" + height).path("validators")) {
            if (validator.path("address").asString().equals(address)) {
                return validator.path("voting_power").asLong();
            }
        }
        return 0;
    }

    @Override
    public void close() {
        stop();
    }
}
