package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.Printed;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The Cosmos SDK chain in {@code chaos-tests/sdk-chain}. Our validator has a power of 20, and the other one 80. */
final class SdkChain extends TestChain {
    /** x/slashing jails a validator that misses more than half of this many blocks. */
    static final int WINDOW = 60;

    static final int OUR_POWER = 20;
    private static final int OTHER_POWER = 80;
    private static final long TOKENS_PER_POWER = 1_000_000;
    private static final String KEYRING = "--keyring-backend=test";

    /**
     * What x/slashing and x/evidence have recorded about our validator.
     *
     * @param missed blocks in the current window
     * @param jailedUntil the end of its last jail; the epoch if it was never jailed
     * @param evidence of any validator's misbehaviour, as JSON
     */
    record Standing(long missed, Instant jailedUntil, boolean tombstoned, List<String> evidence) {}

    private static final String NODE_SETTINGS = "log_no_color = true\n";

    private final Path directory;
    private String consensusAddress;
    private String operatorAddress;

    /** @param rpcHost the address on which the RPC of both nodes listens */
    SdkChain(Path binary, Path directory, String id, String rpcHost) {
        super(binary, directory, id, rpcHost);
        this.directory = directory;
    }

    @Override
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
        connect(genesis, blockTime, other.run("comet", "show-node-id"), NODE_SETTINGS);
        for (ChainNode node : List.of(ours, other)) {
            Files.writeString(node.applicationSettings(), """
                    minimum-gas-prices = "0stake"
                    pruning = "nothing"
                    [grpc]
                    enable = false
                    [api]
                    enable = false
                    """);
        }
        consensusAddress = ours.run("comet", "show-address");
        operatorAddress = ours.run("keys", "show", "operator", "--address", "--bech=val", KEYRING);
    }

    /** Makes the home of one more node, which dials the other validator. Its own key file validates nothing. */
    void addNode(ChainNode node, Duration blockTime) throws IOException, InterruptedException {
        node.run("init", "node", "--chain-id", id);
        Files.copy(ours.genesis(), node.genesis(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(ours.applicationSettings(), node.applicationSettings(), StandardCopyOption.REPLACE_EXISTING);
        node.configure(blockTime, other.peerAddress(other.run("comet", "show-node-id")), NODE_SETTINGS);
    }

    private void addValidator(ChainNode node, int power, Path transaction) throws IOException, InterruptedException {
        node.run("init", "validator-" + power, "--chain-id", id);
        String account = JSON.readTree(node.run("keys", "add", "operator", KEYRING, "--output=json"))
                .path("address")
                .asString();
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

    Standing standing() throws IOException, InterruptedException {
        List<String> evidence = new ArrayList<>();
        query("evidence", "list").path("evidence").forEach(found -> evidence.add(found.toString()));
        for (JsonNode info : query("slashing", "signing-infos").path("info")) {
            if (info.path("address").asString().startsWith(consensusAddress)) {
                return new Standing(
                        info.path("missed_blocks_counter").asLong(),
                        Instant.parse(info.path("jailed_until").asString()),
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

    /** Sends the printed transaction through a shell. Only the names of the program and of the account are filled in. */
    @Override
    void rotate(String output, byte[] oldKey, byte[] newKey) throws IOException, InterruptedException {
        String printed = Printed.find("(?m)^ *\\S+ (tx staking rotate-cons-pub-key .*)$", output);
        String arguments = printed.replaceFirst("--from \\S+", "--from operator");
        requireAccepted(arguments, ours.runPasted(arguments, sending()));
        consensusAddress = withoutChecksum(address(newKey));
    }

    /** A consensus address in Bech32, up to its checksum: 32 letters of five bits each. */
    private static String withoutChecksum(String hexAddress) {
        BigInteger bits = new BigInteger(hexAddress, 16);
        StringBuilder text = new StringBuilder("cosmosvalcons1");
        for (int shift = 155; shift >= 0; shift -= 5) {
            text.append("qpzry9x8gf2tvdw0s3jn54khce6mua7l"
                    .charAt(bits.shiftRight(shift).intValue() & 31));
        }
        return text.toString();
    }

    /** Sends a transaction of our operator, without waiting for its block. */
    private void send(String... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("tx"));
        command.addAll(List.of(words));
        command.addAll(List.of("--from=operator", "--chain-id", id, "--gas=1000000"));
        command.addAll(sending());
        requireAccepted(String.join(" ", words), ours.run(command.toArray(String[]::new)));
    }

    /** The options that an operator has in client.toml, or answers at the terminal. */
    private List<String> sending() {
        return List.of(KEYRING, "--node", other.rpc(), "--yes", "--output=json");
    }

    private static void requireAccepted(String transaction, String output) throws IOException {
        JsonNode answer = JSON.readTree(output);
        if (answer.path("code").asInt() != 0) {
            throw new IllegalStateException(transaction + " was refused: " + answer.path("raw_log"));
        }
    }
}
