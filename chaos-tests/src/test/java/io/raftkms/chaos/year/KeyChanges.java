package io.raftkms.chaos.year;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Printed;
import io.raftkms.chaos.year.SdkChain.Standing;
import io.raftkms.chaos.year.TestChain.Precommit;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;

/**
 * An operator rotates the keys of two chains on one cluster while their nodes run: twice on a kvstore chain, and once on
 * the Cosmos SDK chain, which allows no more within its unbonding time.
 */
final class KeyChanges implements HostedRun {
    /** The blocks that the death of the leader may cost at a switch. */
    private static final int COST_OF_KILL = 3;
    /** The commits with the new key that are checked. */
    private static final int BLOCKS_AFTER = 3;

    private static final String RELAY = "node-host";
    private static final Duration KILL_CHECK_INTERVAL = Duration.ofMillis(5);

    /** How the members reach the nodes and hold the keys, and whether the leader is killed at each switch. */
    enum Variant {
        /** Direct links, {@code --rpc} and whole keys. */
        DIRECT(false, false),
        /** A relay and shares. RPC listens on loopback, so only the relay reaches it. */
        RELAY(true, false),
        DIRECT_KILLED(false, true),
        RELAY_KILLED(true, true);

        private final boolean relayed;
        private final boolean killed;

        Variant(boolean relayed, boolean killed) {
            this.relayed = relayed;
            this.killed = killed;
        }
    }

    /** Sends the transactions that replace a key. */
    @FunctionalInterface
    private interface Transactions {
        void send(String output, byte[] oldKey, byte[] newKey) throws IOException, InterruptedException;
    }

    private final HostedMembers members;
    private final Variant variant;
    private final Path directory;
    private final Duration blockTime;
    private final KvstoreChain kvstore;
    private final SdkChain sdk;
    /** Missed blocks do not end a run, so that it shows all of them. */
    private final SoftAssertions blocks = new SoftAssertions();

    KeyChanges(HostedMembers members, Variant variant, Path cometbft, Path simd, Path directory, Duration blockTime)
            throws IOException {
        this.members = members;
        this.variant = variant;
        this.directory = directory;
        this.blockTime = blockTime;
        String rpcHost = variant.relayed ? "127.0.0.1" : HostedMembers.NODE_HOST;
        this.kvstore =
                new KvstoreChain(cometbft, Files.createDirectory(directory.resolve("kvstore")), "kvstore-1", rpcHost);
        this.sdk = new SdkChain(simd, Files.createDirectory(directory.resolve("sdk")), "sdk-1", rpcHost);
    }

    @Override
    public void play() throws IOException, InterruptedException {
        members.create();
        if (variant.relayed) {
            run(members.startRelay(RELAY));
        }

        start(kvstore);
        byte[] second = rotate(kvstore, kvstore.firstKey(), kvstore::rotate);
        rotate(kvstore, second, this::overlap);

        start(sdk);
        long missedBefore = sdk.standing().missed();
        rotate(sdk, sdk.firstKey(), sdk::rotate);
        Standing standing = sdk.standing();
        System.out.println("  x/slashing and x/evidence, for the new key: " + standing);
        assertThat(standing.evidence()).as("evidence").isEmpty();
        assertThat(standing.tombstoned()).as("tombstoned").isFalse();
        assertThat(standing.jailedUntil()).as("end of the last jail").isEqualTo(Instant.EPOCH);
        blocks.assertThat(standing.missed() - missedBefore)
                .as("missed blocks that x/slashing has counted")
                .isLessThanOrEqualTo(allowed());
        blocks.assertAll();
    }

    /** Starts a new chain that the cluster signs for. */
    private void start(TestChain chain) throws IOException, InterruptedException {
        chain.create(blockTime);
        ChainNode node = chain.ours();
        List<String> add = new ArrayList<>(List.of("chain", "add", chain.id(), "--yes"));
        add.addAll(List.of("--key", node.keyFile().toString()));
        add.addAll(
                variant.relayed
                        ? List.of("--relay", RELAY, "--relay-rpc", String.valueOf(node.rpcPort()), "--threshold", "2")
                        : List.of("--validator", HostedMembers.freeAddress(), "--rpc", node.rpc()));
        node.signBy(Printed.find("priv_validator_laddr = \"(.*)\"", run(add)));
        Files.delete(node.keyFile());
        run(List.of("chain", "take-over", chain.id(), "--new-chain", "--no-wait", "--yes"));
        chain.start();
        chain.firstSigned(chain.awaitOurNode());
    }

    /** Both keys are in the set for two blocks or more. The old key has to sign them. */
    private void overlap(String output, byte[] oldKey, byte[] newKey) throws IOException, InterruptedException {
        kvstore.addKey(newKey);
        Waiting.until(
                "the new key beside the old one", () -> kvstore.power(kvstore.height(), TestChain.address(newKey)) > 0);
        kvstore.removeKey(oldKey);
    }

    /** Rotates a chain's key and checks the result. Returns the new key. */
    private byte[] rotate(TestChain chain, byte[] oldKey, Transactions transactions)
            throws IOException, InterruptedException {
        ChildProcess node = chain.ours().process();
        String oldAddress = TestChain.address(oldKey);
        long from = chain.height() + 1;
        Path backup = directory.resolve(chain.id() + "-" + from + ".json");
        String output = run(List.of("chain", "rotate", chain.id(), "--backup", backup.toString(), "--yes"));
        System.out.print(output.indent(6));
        byte[] newKey = Base64.getDecoder()
                .decode(TestChain.JSON
                        .readTree(backup.toFile())
                        .at("/pub_key/value")
                        .asString());
        String newAddress = TestChain.address(newKey);

        Member leader = members.leader();
        transactions.send(output, oldKey, newKey);
        if (variant.killed) {
            killAtSwitch(leader, chain.ours(), oldAddress);
        }
        Waiting.until("a validator set without the old key", () -> chain.power(chain.height(), oldAddress) == 0);

        List<Long> missed = new ArrayList<>();
        long switched = from;
        for (; chain.power(switched, oldAddress) > 0; switched++) {
            if (chain.precommit(switched, oldAddress) == Precommit.ABSENT) {
                missed.add(switched);
            }
        }
        long end = switched + allowed() + BLOCKS_AFTER;
        for (long height = switched; height < end; height++) {
            Precommit precommit = chain.precommit(height, newAddress);
            assertThat(precommit).as("the new key at %d", height).isNotEqualTo(Precommit.NOT_IN_SET);
            if (precommit == Precommit.ABSENT) {
                missed.add(height);
            }
        }
        System.out.printf(
                "  %s has the new key from height %d; of the heights %d to %d it missed %s%n",
                chain.id(), switched, from, end - 1, missed.isEmpty() ? "none" : missed);
        blocks.assertThat(missed)
                .as("blocks that %s missed in the rotation at %d", chain.id(), switched)
                .hasSizeLessThanOrEqualTo(allowed());

        members.startAll();
        checkCluster(chain, oldKey, newKey, switched);
        assertThat(node.isAlive()).as("the node's first process runs").isTrue();
        return newKey;
    }

    /** Kills the leader as soon as our node has stored the old key's last block. The node asks for the key next. */
    private static void killAtSwitch(Member leader, ChainNode node, String oldAddress) throws InterruptedException {
        Awaitility.await("the last block of the old key")
                .atMost(Waiting.LIMIT)
                .pollInSameThread()
                .pollInterval(KILL_CHECK_INTERVAL)
                .until(() ->
                        !node.call("/validators").findValuesAsString("address").contains(oldAddress));
        leader.process().kill9();
    }

    private void checkCluster(TestChain chain, byte[] oldKey, byte[] newKey, long switched)
            throws IOException, InterruptedException {
        for (Member member : members.all()) {
            Waiting.until(
                    "a ready status on " + member.name(),
                    () -> member.statusOnSocket().ready());
        }
        Member leader = members.leader();
        JsonNode shown = Waiting.until(
                "state signing of " + chain.id() + ", and no pending rotation",
                () -> json(leader, "chain", "show", chain.id(), "--json").path("chain"),
                line -> line.path("state").asString().equals("signing")
                        && !line.path("definition").hasNonNull("next"));
        assertThat(shown.at("/definition/public_key").asString()).isEqualTo(hex(newKey));
        assertThat(shown.path("with_key")).as("members with the new key").hasSameSizeAs(members.all());
        assertThat(shown.at("/definition/threshold").asInt()).as("threshold").isEqualTo(variant.relayed ? 2 : 0);

        JsonNode ledger = json(leader, "state", "show", "--json");
        JsonNode old = entry(ledger, oldKey);
        assertThat(old.path("state").asString()).as("state of the old key").isEqualTo("sealed");
        assertThat(old.at("/mark/height").asLong()).as("the old key's mark").isLessThan(switched);
        JsonNode successor = entry(ledger, newKey);
        assertThat(successor.at("/mark/height").asLong())
                .as("the new key's mark")
                .isGreaterThan(switched);
    }

    private static JsonNode entry(JsonNode ledger, byte[] key) {
        for (JsonNode entry : ledger.path("keys")) {
            if (entry.path("public_key").asString().equals(hex(key))) {
                return entry;
            }
        }
        throw new AssertionError("no key " + hex(key) + " in " + ledger);
    }

    private static JsonNode json(Member member, String... words) throws IOException, InterruptedException {
        return TestChain.JSON.readTree(member.command(words));
    }

    private static String hex(byte[] key) {
        return HexFormat.of().formatHex(key);
    }

    private int allowed() {
        return variant.killed ? COST_OF_KILL : 0;
    }

    /** Runs a command on a follower, and returns its output. The command must succeed. */
    private String run(List<String> words) throws IOException, InterruptedException {
        return HostedMembers.outputOf(members.startOn(CommandFault.NONE.prepare(members), words));
    }

    @Override
    public void dump(PrintStream out) {
        kvstore.ours().dump(out);
        sdk.ours().dump(out);
        members.dump(out);
    }

    @Override
    public void close() {
        kvstore.close();
        sdk.close();
        members.close();
    }
}
