package io.raftkms.chaos.year;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.year.SdkChain.Standing;
import io.raftkms.chaos.year.Signers.Line;
import io.raftkms.chaos.year.TestChain.Precommit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;

/**
 * What happens to a validator in a year, and what its operator does. Each stage continues where the one before ended,
 * and returns what it measured.
 */
final class Stages {
    /** The blocks that raftkms may cost after the node is back. */
    private static final int COST = 4;
    /** The number of commits that show whether the node is slow. */
    private static final int SAMPLE = 10;

    private static final int SAMPLES = 5;

    private static final String SIGNING = "signing";
    private static final String NOT_ENROLLED = "not_enrolled";
    private static final String NO_NODE = "waiting_for_node";
    private static final String NOT_IN_SET = "not_in_validator_set";
    private static final String PAUSED = "paused";
    private static final String UNCONFIRMED = "mark_unconfirmed";
    private static final String NOT_CONFIGURED = "not_configured";
    private static final String MOVED_OUT = "moved_out";

    private final SdkChain chain;
    private final ChainNode node;
    private final Signers signers;
    private final Path directory;
    private final Duration blockTime;
    /** The end of the one jail that the node's downtime causes. Any other jail would change it. */
    private Instant jailedUntil = Instant.EPOCH;

    Stages(SdkChain chain, Signers signers, Path directory, Duration blockTime) {
        this.chain = chain;
        this.node = chain.ours();
        this.signers = signers;
        this.directory = directory;
        this.blockTime = blockTime;
    }

    /** The node signs with its own key file, and the operator prepares the cluster meanwhile. */
    String prepare() throws IOException, InterruptedException {
        chain.create(blockTime);
        chain.start();
        signers.prepare(chain.id(), node.keyFile(), chain.other().rpc());
        awaitState(NOT_ENROLLED);
        return "the node signs with its own key at height " + firstSigned(chain.awaitOurNode());
    }

    /** Follows docs/move-in.md. */
    String moveIn() throws IOException, InterruptedException {
        long stopped = chain.height();
        handToCluster();
        long imported = chain.height();
        node.start();
        long back = chain.awaitOurNode();
        long first = firstSigned(back);
        String slowness = slowness(first);
        awaitState(SIGNING);
        return "node stopped at height %d, state imported at %d, node back at %d: %s; %s"
                .formatted(stopped, imported, back, cost(back, first), slowness);
    }

    /** The node is down until the validator is jailed. It returns without any work on the cluster. */
    String jail() throws IOException, InterruptedException {
        long earlierMisses = chain.standing().missed();
        long jailed = chain.height();
        node.stop();
        awaitState(NO_NODE);
        long predicted = signers.awaitStanding("missing").path("jail_block").asLong();
        Waiting.until("the jail", chain::power, power -> power == 0);
        // A validator leaves the set two blocks after the block that jails it.
        while (chain.precommit(jailed + 2) != Precommit.NOT_IN_SET) {
            jailed++;
        }
        assertThat(jailed).as("the block of the jail").isBetween(predicted, predicted + earlierMisses);
        signers.awaitStanding("jailed");
        jailedUntil = chain.standing().jailedUntil();
        assertThat(jailedUntil).as("the end of the jail").isAfter(Instant.EPOCH);
        node.start();
        chain.awaitOurNode();
        awaitState(NOT_IN_SET);
        chain.unjail();
        return "jailed at height " + jailed + " (predicted: " + predicted + "), unjailed: " + reentry();
    }

    /** The validator loses its stake except for less than one unit of power, and gets it back. */
    String leaveTheSet() throws IOException, InterruptedException {
        // The jail has slashed a little, so a fraction stays bonded, and the validator is not jailed for leaving.
        chain.unbond(chain.power());
        Waiting.until("a validator set without us", chain::power, power -> power == 0);
        awaitState(NOT_IN_SET);
        signers.awaitStanding("inactive");
        chain.delegate(SdkChain.OUR_POWER);
        return "inactive, then active again: " + reentry();
    }

    /** The chain halts at an agreed height. The operator uses the halt to restart every member and to refresh shares. */
    String upgrade() throws IOException, InterruptedException {
        long halt = chain.height() + SAMPLE;
        chain.restart("--halt-height=" + halt);
        chain.awaitHeight(halt - 1);
        awaitStandstill();
        signers.restartInTurn(this::awaitStandstill);
        // The rest of the year, and the key that moves out, then use shares that the members made.
        signers.refreshShares();
        assertThat(chain.height()).as("the height of the halted chain").isLessThanOrEqualTo(halt);
        chain.restart();
        return "halted at height " + halt + ": " + signsAgain();
    }

    /** The validator gets more than a third of the power. From now on the chain halts whenever it does not sign. */
    String pauseWhileTheChainWaits() throws IOException, InterruptedException {
        chain.delegate(2 * SdkChain.OUR_POWER);
        Waiting.until("more than a third of the power", chain::power, power -> power > 2 * SdkChain.OUR_POWER);
        long halt = chain.height() + SAMPLE;
        signers.run("pause", "--chain-id", chain.id(), "--at-height", String.valueOf(halt));
        // The status says "paused" from the last vote below that height on, even before the node has asked.
        Waiting.until("the node's refused prevote", () -> node.hasLogged("asked " + halt + "/0/prevote"));
        Line paused = awaitState(PAUSED);
        assertThat(chain.height()).as("the height of the halted chain").isEqualTo(halt - 1);
        signers.follow(paused);
        // A node never repeats a refused request. A third of the power proves that the chain has halted.
        signers.await(chain.id(), "halted", "restart the node once");
        node.restart();
        return "paused at height " + halt + ", resumed as advised: " + signsAgain();
    }

    /** The chain restarts from an exported genesis, with a new id. */
    String changeChainId() throws IOException, InterruptedException {
        String oldId = chain.id();
        chain.stop();
        long first = chain.continueAs(oldId + "-next");
        signers.changeChainId(oldId, chain.id());
        awaitState(NOT_ENROLLED);
        signers.run(
                "state", "init", "--chain-id", chain.id(), "--new-chain", "--initial-height", String.valueOf(first));
        chain.start();
        assertThat(chain.precommit(first))
                .as("our precommit in the first commit")
                .isEqualTo(Precommit.BLOCK);
        awaitState(SIGNING);
        signers.follow(signers.await(oldId, NOT_CONFIGURED), "--yes");
        signers.await(oldId, MOVED_OUT);
        return chain.id() + " begins at height " + first + " with our signature";
    }

    /** Follows docs/chains.md#move-a-validator-out. */
    String moveOut() throws IOException, InterruptedException {
        Path exported = Files.createTempDirectory(directory, "moved-out").resolve("priv_validator_state.json");
        signers.run("state", "export", "--chain-id", chain.id(), "--final", "--yes", "--out", exported.toString());
        node.stop();
        node.signBy("");
        Files.copy(exported, node.stateFile(), StandardCopyOption.REPLACE_EXISTING);
        // The node has generated a key of its own, which validates nothing.
        Files.delete(node.keyFile());
        signers.writeKey(node.keyFile());
        node.start();
        long back = chain.awaitOurNode();
        String cost = cost(back, firstSigned(back));
        awaitState(MOVED_OUT);
        return "the node signs with its own key: " + cost;
    }

    /** The chain cannot confirm the imported mark, because it waits for our validator. */
    String moveInWhileTheChainWaits() throws IOException, InterruptedException {
        handToCluster();
        long halted = chain.height();
        node.start();
        // Until the halt is certain, the status advises waiting for the next blocks.
        Signers.Line halt = signers.await(chain.id(), UNCONFIRMED, "--chain-waits");
        // The chain's rpc is another validator's node, and only our own node can show that it holds no vote.
        signers.follow(halt.withHeight(chain.height()), "--rpc", node.rpc());
        node.restart();
        return "halted after height " + halted + ", continued as advised: " + signsAgain();
    }

    /** Checks the chain's records: no jail but the expected one, none about to happen, and no evidence. */
    String judge() throws IOException, InterruptedException {
        Standing standing = chain.standing();
        assertThat(standing.evidence()).as("evidence").isEmpty();
        assertThat(standing.tombstoned()).as("tombstoned").isFalse();
        assertThat(standing.jailedUntil()).as("the end of the last jail").isEqualTo(jailedUntil);
        // x/slashing spares a validator during its first window in the set, so check the counter too.
        assertThat(standing.missed()).as("missed blocks").isLessThanOrEqualTo(SdkChain.WINDOW / 2);
        return standing.missed() + " of the last " + SdkChain.WINDOW + " blocks missed, no evidence";
    }

    private void handToCluster() throws IOException {
        node.stop();
        Path state = Files.createTempDirectory(directory, "moved-in").resolve("priv_validator_state.json");
        Files.move(node.stateFile(), state);
        Files.delete(node.keyFile());
        signers.run("state", "import", "--chain-id", chain.id(), "--old-signer-stopped", state.toString());
        node.signBy(signers.address());
    }

    /** The members read one node, so they cannot tell a halted chain from a stuck node, and send the operator to look. */
    private Line awaitStandstill() {
        return signers.await(chain.id(), NO_NODE, "compare that height with a block explorer");
    }

    private Line awaitState(String state) {
        return signers.await(chain.id(), state);
    }

    /**
     * Fails unless the node asks mostly for nil. A moment of load on the other node makes ours look fast, so a few samples
     * from this height on are tried.
     */
    private String slowness(long from) throws IOException, InterruptedException {
        List<Precommit> precommits = chain.precommits(from, SAMPLE);
        for (int next = 1; next < SAMPLES && Collections.frequency(precommits, Precommit.NIL) < SAMPLE / 2; next++) {
            precommits = chain.precommits(from + (long) next * SAMPLE, SAMPLE);
        }
        int nil = Collections.frequency(precommits, Precommit.NIL);
        assertThat(nil).as("precommits for nil in %s", precommits).isGreaterThanOrEqualTo(SAMPLE / 2);
        return nil + " of " + SAMPLE + " precommits are for nil";
    }

    private String reentry() throws IOException, InterruptedException {
        Waiting.until("a validator set with us", chain::power, power -> power > 0);
        return signsAgain();
    }

    private String signsAgain() throws IOException, InterruptedException {
        long back = chain.awaitOurNode();
        String cost = cost(back, firstSigned(back));
        awaitState(SIGNING);
        return cost;
    }

    /**
     * Returns the first height above {@code back} whose commit has our precommit. Fails if more than {@link #COST}
     * commits come before it.
     */
    private long firstSigned(long back) throws IOException, InterruptedException {
        long height = back + 1;
        Precommit precommit = chain.precommit(height);
        while (precommit == Precommit.ABSENT) {
            precommit = chain.precommit(++height);
        }
        assertThat(precommit)
                .withFailMessage("jailed at height %d, %d blocks after the node was back", height, height - back - 1)
                .isNotEqualTo(Precommit.NOT_IN_SET);
        assertThat(height - back - 1)
                .as("blocks missed after the node was back at height %d", back)
                .isLessThanOrEqualTo(COST);
        return height;
    }

    private static String cost(long back, long first) {
        return (first - back - 1) + " blocks missed before the first signature, at " + first;
    }
}
