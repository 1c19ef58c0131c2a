package io.raftkms.chaos.year;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A Cosmos SDK chain of two validators: ours with a power of 20, and another with 80. The other one commits alone, so
 * our node is always late and asks mostly for nil. Everything is read from the other validator's node.
 */
final class SdkChain implements AutoCloseable {
    /** x/slashing jails a validator that misses more than half of this many blocks. */
    static final int WINDOW = 60;

    static final int OUR_POWER = 20;
    private static final int OTHER_POWER = 80;
    private static final long TOKENS_PER_POWER = 1_000_000;
    private static final String KEYRING = "--keyring-backend=test";
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Our validator's precommit in a commit. x/slashing counts only {@code ABSENT} as missed. */
    enum Precommit {
        BLOCK,
        NIL,
        ABSENT,
        NOT_IN_SET
    }

    /**
     * What x/slashing and x/evidence have recorded about our validator.
     *
     * @param missed blocks in the current window
     * @param jailedUntil the end of its last jail; the epoch if it was never jailed
     * @param evidence of any validator's misbehaviour, as JSON
     */
    record Standing(long missed, Instant jailedUntil, boolean tombstoned, List<String> evidence) {}

    private final SdkNode ours;
    private final SdkNode other;
    private final Path directory;
    private String id;
    private String address;
    private String consensusAddress;
    private String operatorAddress;

    /** @param rpcHost the address on which the RPC of both nodes listens */
    SdkChain(Path binary, Path directory, String id, String rpcHost) {
        this.ours = new SdkNode(binary, directory, "ours", rpcHost);
        this.other = new SdkNode(binary, directory, "other", rpcHost);
        this.directory = directory;
        this.id = id;
    }

    /** Makes the genesis and both homes. Each node has its own key file. */
    void create(Duration blockTime) throws IOException, InterruptedException {
        Path transactions = Files.createDirectory(directory.resolve("gentx"));
        addValidator(other, OTHER_POWER, transactions.resolve("other.json"));
        addValidator(ours, OUR_POWER, transactions.resolve("ours.json"));
        other.run("genesis", "collect-gentxs", "--gentx-dir", transactions.toString());
        ObjectNode genesis = (ObjectNode) JSON.readTree(other.genesis().toFile());
        genesis.withObject("/app_state/slashing/params")
                .put("signed_blocks_window", String.valueOf(WINDOW))
                .put("min_signed_per_window", "0.5")
                .put("downtime_jail_duration", "1s");
        distribute(genesis);
        // If both nodes dial at once, both drop the connection. So only ours dials, and it always starts last.
        ours.configure(blockTime, other.peerAddress());
        other.configure(blockTime, "");
        address = JSON.readTree(ours.keyFile().toFile()).path("address").asText();
        consensusAddress = ours.run("comet", "show-address");
        operatorAddress = ours.run("keys", "show", "operator", "--address", "--bech=val", KEYRING);
    }

    private void addValidator(SdkNode node, int power, Path transaction) throws IOException, InterruptedException {
        node.run("init", "validator-" + power, "--chain-id", id);
        String account = JSON.readTree(node.run("keys", "add", "operator", KEYRING, "--output=json"))
                .path("address")
                .asText();
        node.run("genesis", "add-genesis-account", account, stake(1000));
        if (node != other) {
            other.run("genesis", "add-genesis-account", account, stake(1000));
        }
        node.run(
                "genesis",
                "gentx",
                "operator",
                stake(power),
                "--chain-id=" + id,
                "--ip=127.0.0.1",
                KEYRING,
                "--output-document=" + transaction);
    }

    private static String stake(int power) {
        return power * TOKENS_PER_POWER + "stake";
    }

    private void distribute(JsonNode genesis) throws IOException {
        JSON.writeValue(ours.genesis().toFile(), genesis);
        JSON.writeValue(other.genesis().toFile(), genesis);
    }

    /**
     * Exports the state as the genesis of a chain with another id, and deletes the blocks. Both nodes must be stopped.
     *
     * @return the first height of the new chain
     */
    long continueAs(String newId) throws IOException, InterruptedException {
        Path exported = directory.resolve("exported-genesis.json");
        other.run("export", "--output-document", exported.toString());
        ObjectNode genesis = (ObjectNode) JSON.readTree(exported.toFile());
        distribute(genesis.put("chain_id", newId));
        ours.run("comet", "unsafe-reset-all");
        other.run("comet", "unsafe-reset-all");
        id = newId;
        return genesis.path("initial_height").asLong();
    }

    /** Starts both nodes, with these options of {@code simd start}. */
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

    SdkNode ours() {
        return ours;
    }

    SdkNode other() {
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
        JsonNode commit = Waiting.until(
                "the canonical commit of height " + height,
                () -> other.call("/commit?height=" + height),
                read -> read.path("canonical").asBoolean());
        for (JsonNode signature : commit.at("/signed_header/commit/signatures")) {
            if (signature.path("validator_address").asText().equals(address)) {
                return signature.path("block_id_flag").asInt() == 2 ? Precommit.BLOCK : Precommit.NIL;
            }
        }
        return power(height) > 0 ? Precommit.ABSENT : Precommit.NOT_IN_SET;
    }

    /** Our precommits in some commits in a row. */
    List<Precommit> precommits(long from, int count) throws IOException, InterruptedException {
        List<Precommit> precommits = new ArrayList<>();
        for (long height = from; height < from + count; height++) {
            precommits.add(precommit(height));
        }
        return precommits;
    }

    /** Our voting power at the newest block; 0 outside the validator set. */
    long power() throws IOException, InterruptedException {
        return power(height());
    }

    private long power(long height) throws IOException, InterruptedException {
        for (JsonNode validator : other.call("/validators?height=" + height).path("validators")) {
            if (validator.path("address").asText().equals(address)) {
                return validator.path("voting_power").asLong();
            }
        }
        return 0;
    }

    Standing standing() throws IOException, InterruptedException {
        List<String> evidence = new ArrayList<>();
        query("evidence", "list").path("evidence").forEach(found -> evidence.add(found.toString()));
        for (JsonNode info : query("slashing", "signing-infos").path("info")) {
            if (info.path("address").asText().equals(consensusAddress)) {
                return new Standing(
                        info.path("missed_blocks_counter").asLong(),
                        Instant.parse(info.path("jailed_until").asText()),
                        info.path("tombstoned").asBoolean(),
                        evidence);
            }
        }
        throw new IllegalStateException("signing-infos does not list " + consensusAddress);
    }

    private JsonNode query(String module, String what) throws IOException, InterruptedException {
        return JSON.readTree(other.run("query", module, what, "--node", other.rpc(), "--output=json"));
    }

    void unjail() throws IOException, InterruptedException {
        send("slashing", "unjail");
    }

    void delegate(int power) throws IOException, InterruptedException {
        send("staking", "delegate", operatorAddress, stake(power));
    }

    void unbond(long power) throws IOException, InterruptedException {
        send("staking", "unbond", operatorAddress, stake(Math.toIntExact(power)));
    }

    /** Sends a transaction of our operator, without waiting for its block. */
    private void send(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("tx"));
        command.addAll(List.of(words));
        command.addAll(List.of("--from=operator", KEYRING, "--chain-id", id, "--node", other.rpc()));
        command.addAll(List.of("--gas=1000000", "--yes", "--output=json"));
        JsonNode answer = JSON.readTree(ours.run(command.toArray(String[]::new)));
        if (answer.path("code").asInt() != 0) {
            throw new IllegalStateException(String.join(" ", words) + " was refused: " + answer.path("raw_log"));
        }
    }

    @Override
    public void close() {
        stop();
    }
}
