package io.raftkms.chaos.history;

import io.raftkms.chaos.chain.FileSigner;
import io.raftkms.chaos.chain.LiveChain;
import io.raftkms.chaos.chain.SignatureBook;
import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.judge.Canonical.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The operator's validator on one chain: the chain, the files outside the cluster, and what the operator knows. */
final class Validator implements AutoCloseable {
    private final Path directory;
    private final SignatureBook book;
    private LiveChain.Settings settings;
    private int files;
    /** The number of signatures that the signer outside had given when the operator last declared it stopped. */
    private long signedOutside;

    LiveChain chain;
    /** The key that the chain expects. Its file is the operator's backup. */
    ConsensusKey key;
    /** The key that the operator gave to the cluster, which may be the wrong one. */
    ConsensusKey given;

    Custody custody = Custody.OUTSIDE;
    /** Whether the chain is configured in raftkms.toml. */
    boolean inFile;
    /** Whether the validator was jailed long ago, and the operator leaves it so. */
    boolean idle;
    /** Whether other validators are away. */
    boolean halted;
    /** Whether the chain has started again, and the cluster may still have a mark from before. */
    boolean wasReset;
    /** Whether the mark was lowered after a reset. A recovery can bring the mark from before back. */
    boolean wasLowered;
    /** Whether a command has told the operator to stop the signer outside, and the operator has done that. */
    volatile boolean stoppedAsTold;
    /** The state file of the signer outside the cluster. It stays on its host after a takeover. */
    Path state;
    /** An earlier copy of that file. */
    Path staleState;

    Validator(LiveChain.Settings settings, Path directory, SignatureBook book) throws IOException {
        this.settings = settings;
        this.directory = Files.createDirectories(directory);
        this.book = book;
        key = newKey();
        given = key;
        chain = new LiveChain(settings, key.publicKey(), book);
        forgetState();
    }

    String id() {
        return settings.id();
    }

    /** The address of an independent node. */
    String rpc() {
        return "http://127.0.0.1:" + chain.rpcPort();
    }

    /** The addresses for the chain's setting {@code rpc}. */
    List<String> rpcSetting(Site site) {
        return site.has(Trait.OWN_RPC)
                ? chain.nodes().stream()
                        .map(node -> "http://127.0.0.1:" + chain.rpcPort(node))
                        .toList()
                : List.of(rpc());
    }

    Path newFile(String name) {
        return directory.resolve(++files + "-" + name);
    }

    ConsensusKey newKey() throws IOException {
        return ConsensusKey.generateMarked(newFile("key.json"));
    }

    /** The node gets an empty data directory, as it does for a new genesis. */
    void forgetState() {
        state = newFile("state.json");
        staleState = newFile("stale-state.json");
    }

    /** Starts the node with its own key and state file. */
    void startOwnSigner() throws IOException {
        if (Files.exists(state)) {
            Files.copy(state, staleState, StandardCopyOption.REPLACE_EXISTING);
        }
        Optional<?> before = lastSigned();
        stoppedAsTold = false;
        chain.regainPeers();
        chain.useSigner(new FileSigner("the node's own signer", key.file(), state));
        awaitSignatureAfter(before);
    }

    /** The operator follows the steps that a takeover has printed. */
    void stopOwnSigner() {
        if (!isInCluster()) {
            chain.stopNodes();
            stoppedAsTold = true;
        }
    }

    /** From now on, a signature from outside the cluster is that of a second signer. */
    void declareOwnSignerStopped() {
        signedOutside = chain.fileSignatures();
    }

    boolean hasSecondSigner() {
        return isInCluster() && chain.fileSignatures() > signedOutside;
    }

    /** The node that alone holds the vote for which the chain waits. */
    Optional<Integer> holderOfAwaitedVote() {
        return chain.nodes().stream()
                .filter(node -> chain.holdsVote(node) && chain.height(node) == chain.height() && chain.waitsForUs())
                .findFirst();
    }

    /** Starts the nodes with the cluster as their signer. */
    void startWithCluster() {
        Optional<?> before = lastSigned();
        custody = Custody.INSIDE;
        chain.useRemoteSigner();
        stoppedAsTold = false;
        declareOwnSignerStopped();
        awaitSignatureAfter(before);
    }

    /** Gives a new signer the time to do harm. */
    private void awaitSignatureAfter(Optional<?> before) {
        Patience.within(Patience.SHORT, () -> chain.jailed() || !lastSigned().equals(before));
    }

    /** The highest position that any signer has signed in this life of the chain. */
    Optional<Position> lastSigned() {
        return chain.highestSigned();
    }

    /** Whether the chain makes no block without this validator. */
    boolean isNeeded() {
        return halted || (settings.powerPercent() * 3 >= 100 && !chain.jailed());
    }

    Duration blockTime() {
        return settings.blockTime();
    }

    boolean isInCluster() {
        return custody.isInCluster();
    }

    /** Whether a vote that is not signed yet gets into a commit in time. */
    boolean votesWithin(Duration limit) {
        long open = Math.max(chain.height(), lastSigned().map(Position::height).orElse(0L));
        return !halted && !chain.jailed() && Patience.within(limit, () -> chain.lastVotedHeight() > open);
    }

    String nextId() {
        int dash = id().lastIndexOf('-') + 1;
        return id().substring(0, dash) + (Integer.parseInt(id().substring(dash)) + 1);
    }

    /** The chain ends, and its successor waits for its genesis. */
    void moveToNextId() throws IOException {
        chain.close();
        settings = new LiveChain.Settings(
                nextId(),
                settings.blockTime(),
                settings.powerPercent(),
                1,
                settings.nodes(),
                Duration.ZERO,
                settings.seed());
        chain = new LiveChain(settings, key.publicKey(), book);
        halted = false;
        wasReset = false;
        wasLowered = false;
        forgetState();
    }

    @Override
    public void close() {
        chain.close();
    }
}
