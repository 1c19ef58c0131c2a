package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.LoopbackRpc;
import io.raftkms.signer.marks.rpc.RelayedRpc;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A leader with the real ledger, and the nodes of a chain that makes a block each second. Block 100 has just appeared. */
final class WatchedChain implements AutoCloseable {
    static final String CHAIN = "chain-1";
    static final long FIRST = 100;
    static final Clock CLOCK = Clock.fixed(FakeNode.GENESIS.plusSeconds(FIRST), ZoneOffset.UTC);

    final FakeMember member = new FakeMember();
    final AtomicLong nanos = new AtomicLong();
    final RecordedKey key = new RecordedKey(1);
    final KeyId keyId;
    final String address;
    /** The first height at which the cluster may sign. */
    long first = FIRST;

    boolean votesWait;
    boolean overloaded;
    Clock clock = CLOCK;

    private final RelayedRpc relay =
            (node, chainId, question, limit) -> LoopbackRpc.read(chainId, node.port(), question);

    private final SignerMetrics metrics = new SignerMetrics();
    private final List<FakeNode> nodes = new ArrayList<>();
    private CommitWatch watch;

    WatchedChain() {
        this(new RecordedKey(1).publicKey());
    }

    /** No signature verifies if this is not the public key of {@link #key}. */
    WatchedChain(ConsensusPublicKey enrolled) {
        keyId = new KeyId(CHAIN, enrolled);
        address = ConsensusAddress.of(enrolled).hex();
        member.lead(1);
        member.commitAtOnce();
    }

    FakeNode node() throws IOException {
        FakeNode node = new FakeNode(CHAIN, address);
        node.haltsAfter(FIRST);
        node.notFinalFrom(FIRST);
        nodes.add(node);
        return node;
    }

    /** A second signer pauses the key. */
    ChainReaders readers(List<URI> addresses, List<URI> behindRelays) {
        ChainDefinition chain = new ChainDraft(CHAIN, key.publicKey().hex(), null)
                .relays(behindRelays.stream()
                        .map(node -> new RelayNode("host-" + node.getPort(), 1, node.getPort()))
                        .toList())
                .sharedKey(behindRelays.size() > 1)
                .definition();
        ChainSettings settings = new ChainSettings(
                CHAIN,
                new KeyFormat.Hex(),
                false,
                Optional.of(addresses).filter(all -> !all.isEmpty()).map(all -> TestParts.commits(all, true)));
        return new ChainReaders(() -> List.of(settings), id -> Optional.of(chain), relay);
    }

    /** Enrolls the key with a confirmed mark below the first block, and checks once. */
    void watch(List<URI> addresses, List<URI> behindRelays) {
        enrol(first - 1);
        upgrade();
        watch = new CommitWatch(
                member,
                readers(addresses, behindRelays),
                InlineWatch.counters(metrics),
                nanos::get,
                clock,
                Runnable::run,
                () -> votesWait);
        watch.yieldWhile(() -> overloaded);
        watch.check();
    }

    void enrolUnconfirmed(long mark) {
        upgrade();
        enrol(mark);
    }

    private void enrol(long mark) {
        member.commit(new Command.Enrol(keyId, new Enrolment.Floor(HeightRoundStep.endOf(mark), Optional.empty())));
    }

    private void upgrade() {
        member.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
    }

    /** The cluster signs a precommit, and these nodes have it in the commit. */
    void sign(long height, FakeNode... showing) {
        CanonicalVote vote = precommit(height, 0);
        member.commit(new Command.Reserve(keyId, new Reservation(vote.at().orElseThrow(), vote.signBytes())));
        show(vote, showing);
    }

    /** Another signer's precommit is in the commit of these nodes. */
    void signElsewhere(long height, FakeNode... showing) {
        show(precommit(height, 1), showing);
    }

    void show(CanonicalVote vote, FakeNode... showing) {
        for (FakeNode node : showing) {
            node.signedIn(vote, key.sign(vote.signBytes(), Duration.ZERO).join());
        }
    }

    static CanonicalVote precommit(long height, int millisLater) {
        Instant time = FakeNode.GENESIS.plusSeconds(height + 1).plusMillis(millisLater);
        return new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, time, CHAIN);
    }

    /** These nodes get a block, whose commit is unfinished until the next block. */
    static void reach(long height, FakeNode... following) {
        for (FakeNode node : following) {
            node.notFinalFrom(height);
            node.isAt(height);
        }
    }

    void passSecond() {
        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
    }

    void checkAfterASecond() {
        passSecond();
        watch.check();
    }

    long commits(String result) {
        Matcher count = Pattern.compile("result=\"" + result + "\"} ([0-9]+)").matcher(metrics.text());
        return count.find() ? Long.parseLong(count.group(1)) : -1;
    }

    ChainObservation seen() {
        return watch.observations().get(0);
    }

    ChainObservation trusted() {
        return watch.trustedObservations().get(0);
    }

    List<BlockStrip> blocks() {
        return watch.blocks();
    }

    boolean lags() {
        return watch.lags(CHAIN);
    }

    List<ReadBlock> takeBlocks() {
        return watch.takeBlocks(CHAIN);
    }

    boolean isInTakeover(ReadBlock block) {
        return watch.isInTakeover(CHAIN, block);
    }

    List<String> warnings() {
        return watch.warnings().stream().map(Problem::line).toList();
    }

    List<String> codes() {
        return watch.warnings().stream().map(problem -> problem.code().word()).toList();
    }

    KeyState state() {
        return member.ledger().key(keyId).orElseThrow();
    }

    @Override
    public void close() {
        nodes.forEach(FakeNode::close);
    }
}
