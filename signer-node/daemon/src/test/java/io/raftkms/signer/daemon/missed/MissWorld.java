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
import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissReason;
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
 * A chain, a node, a stopped spare node, their relays, and two members with the real journals, observers and
 * recorder. The chain, the node, the relay and the members have clocks that are hours apart. As in CometBFT, the node waits for each
 * signature, and afterwards asks for the votes that it has fallen behind on.
 */
final class MissWorld implements ChainRecorder.Sources {
    static final String CHAIN = Requests.CHAIN;

    private static final long TICK = 10;
    private static final long CHAIN_CLOCK = 1_800_000_000_000L;
    static final KeyId KEY = new KeyId(CHAIN, new RecordedKey(1).publicKey());

    static final SignatureService NEVER_ANSWERS = new SignatureService() {
        @Override
        public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
            return Optional.of(KEY.publicKey());
        }

        @Override
        public CompletableFuture<SignatureResult> sign(
                String validator, long connection, ConsensusPublicKey key, PrivvalRequest request, long receivedNanos) {
            return new CompletableFuture<>();
        }
    };

    enum Way {
        RELAY,
        OLDER_RELAY,
        DIRECT
    }

    enum Fault {
        NONE,
        NODE_FROZEN,
        NODE_PAUSED_WITH_CLOCK,
        NODE_DOWN,
        NODE_SYNCING,
        NODE_UNREACHABLE,
        NODE_FROZEN_AND_RELAY_AWAY,
        NODE_FROZEN_AND_NO_LEADER,
        EXTENSION_SLOW,
        RELAY_AWAY,
        RELAY_FROZEN,
        NETWORK_SLOW,
        ANSWERS_SLOW,
        KEY_SLOW,
        DISK_SLOW,
        REPLICATION_SLOW,
        NO_LEADER,
        MEMBERS_FROZEN,
        CLUSTER_SLOW,
        PAUSED,
        VOTES_LOST,
        MANY_VOTES_LOST
    }

    final List<BlockPage> stored = new ArrayList<>();
    final List<BlockPage> drafts = new ArrayList<>();
    final Set<Long> missed = new TreeSet<>();
    /** Whether RPC comes from another validator's node, so that it works during every fault. */
    boolean independentRpc;

    Way way = Way.RELAY;
    /** What a slow part adds to each vote. */
    long slowMs = 1200;
    /** What the network adds at all times. */
    long distanceMs;
    /** How long the proposer waits for a vote. */
    long allowedMs;

    boolean timestamps = true;
    long earliest = 1;
    long takeoverUpTo;
    /** The node proposes at this height, and the chain decides in the next round for another block. */
    long lostProposal;

    private final long blockMs;
    private long now;
    private long nodeClock = CHAIN_CLOCK + 7_200_000;
    private RequestJournal relayJournal;
    private Member leader;
    private Member follower;
    private long relayFrom;
    private long connection;
    private CompletableFuture<SignatureResult> atRelay;
    private CompletableFuture<SignatureResult> proposalAtRelay;
    private final Set<Long> missedByMany = new HashSet<>();
    private ChainRecorder recorder;
    private final Set<Long> voted = new HashSet<>();
    private long nodeHeight = 100;
    private long readHeight = 99;
    private long heard;
    private long reads;
    private long signedAt;
    private long readyAt;
    private long askedAt;
    private long stamp;
    private long arrivedAt;
    private CompletableFuture<SignatureResult> open;

    private final class Member {
        final String name;
        final RequestJournal journal;
        final MemberObserver observer;
        long copiedUpTo;

        Member(String name) {
            this.name = name;
            journal = RequestJournal.ofMember(name, () -> TimeUnit.MILLISECONDS.toNanos(now));
            observer = new MemberObserver(journal);
        }

        void copyTo(Member other) {
            JournalPage page = observer.ownPage(new JournalCursor(copiedUpTo, JournalPage.MOST_ENTRIES));
            other.observer.receive(page);
            copiedUpTo = page.next();
        }
    }

    MissWorld() {
        this(1000);
    }

    MissWorld(long blockMs) {
        this.blockMs = blockMs;
        allowedMs = Math.min(900, blockMs * 9 / 10);
        now = nodeHeight * blockMs;
        heard = now;
        restartRelay();
        restartMembers();
    }

    /** The node repeats its open request on a new connection. */
    void restartRelay() {
        long startMs = now + 9_000_000;
        relayJournal = RequestJournal.ofRelay("r", () -> TimeUnit.MILLISECONDS.toNanos(now - startMs));
        relayFrom = 0;
        connection++;
        if (open != null) {
            open.complete(answer(Fault.NONE));
        }
        open = null;
        atRelay = null;
    }

    void restartFollower() {
        follower = new Member(follower.name);
    }

    void restartMembers() {
        leader = new Member("a");
        follower = new Member("b");
        changeLeader();
    }

    /** The restarted member leads again. */
    void restartLeader() {
        leader = new Member(leader.name);
        changeLeader();
    }

    /** A new leader's commit watch begins at the newest block. */
    void changeLeader() {
        recorder = new ChainRecorder(CHAIN, this, () -> now);
        readHeight = Math.max(readHeight, (independentRpc ? height() : Math.min(height(), nodeHeight)) - 1);
    }

    long height() {
        return now / blockMs;
    }

    BlockRecord record() {
        return new BlockRecord(stored).plus(recorder.recent().pages());
    }

    List<Miss> rows() {
        return record().rows(new HeightRange(100, record().last().orElseThrow().to()));
    }

    void run(Fault fault, long millis) throws InterruptedException {
        for (long end = now + millis; now < end; now += TICK) {
            if (fault != Fault.RELAY_FROZEN) {
                relayJournal.tick();
            }
            if (fault == Fault.MANY_VOTES_LOST && now % blockMs == 0) {
                missedByMany.add(height());
            }
            node(fault);
            if (now % blockMs == blockMs - TICK && !voted.contains(height())) {
                missed.add(height());
            }
            if (fault != Fault.MEMBERS_FROZEN) {
                member(fault);
            }
        }
    }

    private void node(Fault fault) {
        switch (fault) {
            // After the freeze, the node repeats a request whose answer it has not read.
            case NODE_FROZEN, NODE_FROZEN_AND_RELAY_AWAY, NODE_FROZEN_AND_NO_LEADER -> finish(fault);
            case RELAY_FROZEN -> {}
            case NODE_PAUSED_WITH_CLOCK -> nodeClock -= TICK;
            case NODE_DOWN, NODE_SYNCING, NODE_UNREACHABLE -> nodeHeight = height() + 1;
            default -> vote(fault);
        }
    }

    private void vote(Fault fault) {
        if (askedAt == 0 && now >= Math.max(readyAt, nodeHeight * blockMs)) {
            askedAt = now;
            stamp = now + nodeClock;
        }
        // A vote has its timestamp before the application extends it.
        long sentAt = askedAt + (fault == Fault.EXTENSION_SLOW ? slowMs : 0);
        if (askedAt == 0 || now < sentAt) {
            return;
        }
        if (atRelay == null) {
            proposalAtRelay = nodeHeight == lostProposal
                    ? ask(relayJournal, "tcp://node", proposal())
                    : new CompletableFuture<>();
            atRelay = ask(relayJournal, "tcp://node", precommit());
        }
        if (now - sentAt == 5000 && way != Way.RELAY) {
            connection++;
        }
        boolean reaches = fault != Fault.RELAY_AWAY
                && fault != Fault.MEMBERS_FROZEN
                && now - sentAt >= distanceMs + (fault == Fault.NETWORK_SLOW ? slowMs : 0);
        if (open == null && reaches) {
            String link = way == Way.DIRECT ? "tcp://node" : "relay:r";
            if (nodeHeight == lostProposal) {
                ask(leader.journal, link, proposal()).complete(answer(fault));
            }
            proposalAtRelay.complete(answer(fault));
            open = ask(leader.journal, link, precommit());
            arrivedAt = now;
        }
        if (open != null && fault == Fault.ANSWERS_SLOW && now > arrivedAt) {
            open.complete(answer(fault));
        }
        boolean slow = Set.of(
                        Fault.ANSWERS_SLOW, Fault.CLUSTER_SLOW, Fault.KEY_SLOW, Fault.DISK_SLOW, Fault.REPLICATION_SLOW)
                .contains(fault);
        if (open != null && fault != Fault.NO_LEADER && now - arrivedAt >= (slow ? slowMs : TICK)) {
            finish(fault);
            boolean lost = Set.of(Fault.PAUSED, Fault.VOTES_LOST, Fault.MANY_VOTES_LOST)
                    .contains(fault);
            if (!lost && now < nodeHeight * blockMs + allowedMs) {
                voted.add(nodeHeight);
            }
            askedAt = 0;
            signedAt = now;
            readyAt = now + Math.min(300, blockMs * 3 / 10);
            nodeHeight++;
        }
    }

    private void finish(Fault fault) {
        if (open == null) {
            return;
        }
        long nanos = TimeUnit.MILLISECONDS.toNanos(now - arrivedAt);
        switch (fault) {
            case KEY_SLOW -> leader.journal.took(CHAIN, MissReason.SLOW_KEY, nanos);
            case REPLICATION_SLOW, DISK_SLOW -> leader.journal.took(CHAIN, MissReason.SLOW_REPLICATION, nanos);
            default -> {}
        }
        follower.journal.took("", MissReason.SLOW_DISK, fault == Fault.DISK_SLOW ? nanos : 0);
        open.complete(answer(fault));
        atRelay.complete(answer(fault));
        open = null;
        atRelay = null;
    }

    private CompletableFuture<SignatureResult> ask(RequestJournal journal, String link, PrivvalRequest request) {
        return journal.around(NEVER_ANSWERS).sign(link, connection, KEY.publicKey(), request, 0);
    }

    private PrivvalRequest proposal() {
        return Requests.request(new Proposal(nodeHeight, 0, -1, Requests.BLOCK, Instant.ofEpochMilli(stamp)));
    }

    private PrivvalRequest precommit() {
        Instant time = timestamps ? Instant.ofEpochMilli(stamp) : GoTime.ZERO;
        return Requests.request(new Vote(
                2, nodeHeight, round(nodeHeight), BlockId.NIL, time, ByteString.EMPTY, true, Optional.empty()));
    }

    private static SignatureResult answer(Fault fault) {
        return fault == Fault.PAUSED
                ? new SignatureResult.Refused(ReasonCode.PAUSED.because(CHAIN))
                : new SignatureResult.Signed(ByteString.EMPTY, Requests.TIME, Optional.empty());
    }

    private void member(Fault fault) throws InterruptedException {
        leader.journal.tick();
        if (now % 1000 == 300
                && !Set.of(Fault.RELAY_AWAY, Fault.RELAY_FROZEN, Fault.NODE_FROZEN_AND_RELAY_AWAY)
                        .contains(fault)) {
            heard = now;
            JournalPage page = relayJournal
                    .page(relayFrom, JournalPage.MOST_ENTRIES, Set.of())
                    .ofRelay("r", Set.of(CHAIN));
            relayFrom = page.next();
            if (way == Way.RELAY) {
                leader.observer.receive(page);
                follower.observer.receive(page);
            }
        }
        if (now % 500 == 0) {
            RelayReport relay = relay("r", fault, now - heard, Math.max(0, heard - signedAt));
            List<RelayReport> relays =
                    way == Way.DIRECT ? List.of() : List.of(relay, relay("spare", Fault.NODE_DOWN, 0, null));
            boolean led = fault != Fault.NO_LEADER && fault != Fault.NODE_FROZEN_AND_NO_LEADER;
            leader.observer.sample(
                    led ? ObservedState.LEADING : ObservedState.LEADERLESS,
                    Set.of(CHAIN),
                    way == Way.DIRECT ? relay.links() : List.of(),
                    relays);
            follower.observer.sample(
                    led ? ObservedState.FOLLOWING : ObservedState.LEADERLESS, Set.of(CHAIN), List.of(), relays);
            leader.copyTo(follower);
            follower.copyTo(leader);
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
                name, "", "", heardMs, "", List.of(link), List.of(), null, null, List.of(CHAIN), null, null, null);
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
                CHAIN_CLOCK + height * blockMs,
                100,
                missedByMany.contains(height) ? 30 : 3,
                "P" + height % 10);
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
    public long clockMs() {
        return CHAIN_CLOCK + now;
    }

    @Override
    public long signedMs() {
        return 0;
    }

    @Override
    public long markHeight() {
        return nodeHeight;
    }

    @Override
    public boolean isInTakeover(ReadBlock block) {
        return block.height() <= takeoverUpTo;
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
        return List.of(
                leader.observer.answer(new Observations.Question(CHAIN, fromHeight, 0L)),
                follower.observer.answer(leader.observer.question(CHAIN, fromHeight)));
    }

    @Override
    public void store(BlockPage page) {
        stored.add(page);
    }

    @Override
    public void draft(BlockPage page) {
        drafts.add(page);
    }
}
