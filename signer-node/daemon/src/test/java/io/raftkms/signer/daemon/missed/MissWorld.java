package io.raftkms.signer.daemon.missed;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.GoTime;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.admin.api.ObservedState;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.daemon.chain.ReadBlock;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.leader.SignatureResult;
import io.raftkms.signer.signing.leader.SignatureService;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A chain with one-second blocks, a node, a stopped spare node, their relays, and a member with the real journal, observer and recorder. The chain, the
 * node and the member have clocks that are hours apart. As in CometBFT, the node waits for each signature, and afterwards asks
 * for the votes that it has fallen behind on.
 */
final class MissWorld implements ChainRecorder.Surroundings, SignatureService {
    static final String CHAIN = Requests.CHAIN;

    private static final long TICK = 10;
    private static final long CHAIN_CLOCK = 1_800_000_000_000L;
    private static final KeyId KEY = new KeyId(CHAIN, new RecordedKey(1).publicKey());

    enum Fault {
        NONE,
        NODE_FROZEN,
        NODE_PAUSED_WITH_CLOCK,
        NODE_DOWN,
        NODE_SYNCING,
        NODE_UNREACHABLE,
        RELAY_AWAY,
        NETWORK_SLOW,
        NO_LEADER,
        MEMBERS_FROZEN,
        CLUSTER_SLOW,
        PAUSED,
        VOTES_LOST
    }

    final List<BlockPage> stored = new ArrayList<>();
    final Set<Long> missed = new TreeSet<>();
    /** Whether RPC comes from another validator's node, so that it works during every fault. */
    boolean independentRpc;

    boolean timestamps = true;
    long earliest = 1;
    /** The node proposes at this height, and the chain decides in the next round for another block. */
    long lostProposal;

    private long now = 100_000;
    private long nodeClock = CHAIN_CLOCK + 7_200_000;
    private RequestJournal journal;
    private MemberObserver observer;
    private ChainRecorder recorder;
    private final Set<Long> voted = new HashSet<>();
    private long nodeHeight = 100;
    private long readHeight = 99;
    private long heard = now;
    private long reads;
    private long signedAt;
    private long readyAt;
    private long askedAt;
    private long stamp;
    private long arrivedAt;
    private CompletableFuture<SignatureResult> open;

    MissWorld() {
        restartMember();
    }

    void restartMember() {
        journal = new RequestJournal(this, () -> TimeUnit.MILLISECONDS.toNanos(now));
        observer = new MemberObserver(journal);
        changeLeader();
    }

    /** A new leader's commit watch begins at the newest block. */
    void changeLeader() {
        recorder = new ChainRecorder(CHAIN, this, () -> now);
        readHeight = Math.max(readHeight, height() - 1);
    }

    long height() {
        return now / 1000;
    }

    BlockRecord record() {
        return new BlockRecord(stored).plus(recorder.recent().pages());
    }

    List<Miss> rows() {
        return record().rows(new HeightRange(100, record().last().orElseThrow().to()));
    }

    void run(Fault fault, long millis) throws InterruptedException {
        for (long end = now + millis; now < end; now += TICK) {
            node(fault);
            if (now % 1000 == 990 && !voted.contains(height())) {
                missed.add(height());
            }
            if (fault != Fault.MEMBERS_FROZEN) {
                member(fault);
            }
        }
    }

    private void node(Fault fault) {
        switch (fault) {
            case NODE_FROZEN -> {
                // After the freeze, the node repeats a request whose answer it has not read.
                if (open != null) {
                    open.complete(answer(fault));
                    open = null;
                }
            }
            case NODE_PAUSED_WITH_CLOCK -> nodeClock -= TICK;
            case NODE_DOWN, NODE_SYNCING, NODE_UNREACHABLE -> nodeHeight = height() + 1;
            default -> vote(fault);
        }
    }

    private void vote(Fault fault) {
        if (askedAt == 0 && now >= Math.max(readyAt, nodeHeight * 1000)) {
            askedAt = now;
            stamp = now + nodeClock;
        }
        boolean reaches = fault != Fault.RELAY_AWAY
                && fault != Fault.MEMBERS_FROZEN
                && (fault != Fault.NETWORK_SLOW || now - askedAt >= 1200);
        if (askedAt != 0 && open == null && reaches) {
            Instant time = timestamps ? Instant.ofEpochMilli(stamp) : GoTime.ZERO;
            if (nodeHeight == lostProposal) {
                journal.sign(
                                "relay:r",
                                1,
                                KEY.publicKey(),
                                Requests.request(new Proposal(nodeHeight, 0, -1, Requests.BLOCK, time)),
                                0)
                        .complete(answer(fault));
            }
            open = journal.sign(
                    "relay:r",
                    1,
                    KEY.publicKey(),
                    Requests.request(new Vote(
                            2,
                            nodeHeight,
                            round(nodeHeight),
                            BlockId.NIL,
                            time,
                            ByteString.EMPTY,
                            true,
                            Optional.empty())),
                    0);
            arrivedAt = now;
        }
        if (open != null
                && fault != Fault.NO_LEADER
                && now - arrivedAt >= (fault == Fault.CLUSTER_SLOW ? 1200 : TICK)) {
            open.complete(answer(fault));
            if (fault != Fault.PAUSED && fault != Fault.VOTES_LOST && now < nodeHeight * 1000 + 900) {
                voted.add(nodeHeight);
            }
            open = null;
            askedAt = 0;
            signedAt = now;
            readyAt = now + 300;
            nodeHeight++;
        }
    }

    private static SignatureResult answer(Fault fault) {
        return fault == Fault.PAUSED
                ? new SignatureResult.Refused(ReasonCode.PAUSED.because(CHAIN))
                : new SignatureResult.Signed(ByteString.EMPTY, Requests.TIME, Optional.empty());
    }

    private void member(Fault fault) throws InterruptedException {
        if (now % 1000 == 300 && fault != Fault.RELAY_AWAY) {
            heard = now;
        }
        if (now % 500 == 0) {
            observer.sample(
                    fault == Fault.NO_LEADER ? ObservedState.LEADERLESS : ObservedState.LEADING,
                    Set.of(CHAIN),
                    List.of(),
                    List.of(
                            relay("r", fault, now - heard, Math.max(0, heard - signedAt)),
                            relay("spare", Fault.NODE_DOWN, 0, null)));
        }
        if (now % 1000 == 600 && fault != Fault.NO_LEADER) {
            List<ReadBlock> read = new ArrayList<>();
            long readable = Math.min(height() - 1, independentRpc ? Long.MAX_VALUE : nodeHeight - 2);
            boolean answers = independentRpc
                    || !Set.of(Fault.NODE_DOWN, Fault.NODE_SYNCING, Fault.NODE_UNREACHABLE)
                            .contains(fault);
            readHeight = Math.max(readHeight, readable - 100);
            while (answers && readHeight < readable) {
                read.add(block(++readHeight));
            }
            recorder.advance(read, fault == Fault.NODE_SYNCING);
        }
    }

    private RelayReport relay(String name, Fault fault, long heardMs, Long signedMs) {
        String error = switch (fault) {
            case NODE_DOWN -> ReasonCode.NODE_NOT_LISTENING.word();
            case NODE_UNREACHABLE -> ReasonCode.NODE_UNREACHABLE.word();
            default -> null;
        };
        LinkFacts link = new LinkFacts(
                CHAIN,
                "node",
                error == null ? "admitted" : "dialing",
                0,
                0,
                null,
                null,
                null,
                new MemberFacts.Answers(signedMs, 0, 0, null, false, null),
                new LinkReasons(error, null, null, null),
                null);
        return new RelayReport(
                name, "", "", heardMs, "", List.of(link), List.of(), null, null, null, null, null, null, null);
    }

    private int round(long height) {
        return height == lostProposal ? 1 : 0;
    }

    private ReadBlock block(long height) {
        boolean present = voted.contains(height);
        return new ReadBlock(
                height,
                round(height),
                BlockId.NIL,
                present ? BlockMark.SIGNED : BlockMark.MISSED,
                Optional.of(KEY).filter(key -> !present),
                CHAIN_CLOCK + height * 1000);
    }

    @Override
    public boolean mayAsk() {
        return true;
    }

    @Override
    public boolean mayRead() {
        return ++reads % 40 != 0;
    }

    @Override
    public BlockRecord latest() {
        return new BlockRecord(stored);
    }

    @Override
    public ReadBlock read(long height) throws IOException {
        if (height < earliest) {
            throw new IOException("pruned");
        }
        return block(height);
    }

    @Override
    public OptionalLong earliestAbove(long height) {
        return OptionalLong.of(earliest);
    }

    @Override
    public List<Observations> observe(long fromHeight) {
        return List.of(observer.answer(new Observations.Question(CHAIN, fromHeight)));
    }

    @Override
    public void store(BlockPage page) {
        stored.add(page);
    }

    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return Optional.of(KEY.publicKey());
    }

    @Override
    public CompletableFuture<SignatureResult> sign(
            String validator, long connection, ConsensusPublicKey key, PrivvalRequest request, long receivedNanos) {
        return new CompletableFuture<>();
    }
}
