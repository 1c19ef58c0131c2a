package io.raftkms.consensus.cluster;

import static io.raftkms.consensus.cluster.RaftCluster.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RecordedFailStop;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.CommandCodec;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.SnapshotCodec;
import io.raftkms.consensus.ratis.GroupLayout;
import io.raftkms.consensus.ratis.GroupRecord;
import io.raftkms.consensus.ratis.LedgerStateMachine;
import io.raftkms.consensus.ratis.RatisProperties.RatisTuning;
import io.raftkms.consensus.rule.Ask;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.GroupFile;
import io.raftkms.consensus.storage.Identity;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.MD5FileUtil;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One member receives a snapshot from a scripted leader, while some entries or a membership are not committed. */
@NullMarked
@Tag("slow")
class SnapshotArrivalTest {
    private static final long SNAPSHOT_EVERY = 5;
    private static final int VOTERS = 3;

    @TempDir
    Path directory;

    /** The member under test, two leaders that alternate, and a listener that is being added. */
    private final List<MemberSettings.Member> members = new ArrayList<>();

    private MemberSettings settings;
    private RecordedFailStop failStop;
    private PortlessMember member;
    private RaftServer.Division division;

    @BeforeEach
    void createMember() throws Exception {
        for (String name : List.of("a", "b", "c", "d")) {
            List<Integer> ports = FreePorts.take(2);
            MemberId id = new MemberId(name, String.format("%016x", members.size() + 1));
            boolean listener = members.size() == VOTERS;
            members.add(new MemberSettings.Member(id, "127.0.0.1", ports.get(0), ports.get(1), listener));
        }
        MemberId self = members.get(0).id();
        DataDirectory data = new DataDirectory(directory.resolve("home"));
        data.create();
        new Identity(RaftCluster.CLUSTER_ID, self, false).create(data);
        settings = new MemberSettings(
                RaftCluster.CLUSTER_ID,
                self,
                "127.0.0.1",
                members.subList(0, VOTERS),
                data.root(),
                new TestAuthority("test CA").issue(directory.resolve("tls"), self, RaftCluster.CLUSTER_ID),
                MemberSettings.Timeouts.REGION,
                false);
        start();
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void purgeDuringAnInstallationCommitsNoEntryOfTheOldLog() throws Exception {
        Leader old = new Leader().reserveUpTo(12);
        Leader next = old.successorAfter(8).reserveUpTo(16);
        old.send(0, 12, -1);
        CompletableFuture<Void> purge = new CompletableFuture<>();
        AtomicLong committedAfterPurge = new AtomicLong();
        try {
            commitAndHoldPurge(old, 7, purge);
            afterPublication(() -> {
                purge.complete(null);
                awaitPurge();
                committedAfterPurge.set(member.log().getLastCommittedIndex());
            });

            assertThat(next.sendSnapshot(15)).isEqualTo(InstallSnapshotResult.SUCCESS);
        } finally {
            purge.complete(null);
        }

        assertThat(committedAfterPurge).hasValue(7);
        next.send(16, 16, 16);
        awaitLedger(next, 16);
    }

    @ParameterizedTest
    @CsvSource({"4, SUCCESS", "11, ALREADY_INSTALLED"})
    void startsAfterTheNextLeaderHasReplacedTheMembershipOfASnapshot(int logEnd, InstallSnapshotResult result)
            throws Exception {
        Leader old = new Leader().reserveUpTo(12).beginAddingListener();
        Leader next = old.successorAfter(12);
        old.send(0, logEnd, 3);
        assertThat(old.sendSnapshot(10)).isEqualTo(result);
        next.send(11, 13, 12);
        awaitLedger(next, 12);
        assertThat(savedMembership()).isEqualTo(old.membership());

        stop();
        start();

        assertThat(savedMembership()).isEqualTo(next.membership());
        next.reserveUpTo(14).send(14, 14, 14);
        awaitLedger(next, 14);
    }

    @Test
    void keepsTheCommittedMembershipIfAPowerLossBringsBackAPurgedSegment() throws Exception {
        Leader old = new Leader().reserveUpTo(2).beginAddingListener();
        Leader next = old.successorAfter(2).reserveUpTo(11);
        old.send(0, 3, -1);
        byte[] purged = Files.readAllBytes(current().resolve("log_inprogress_0"));
        assertThat(next.sendSnapshot(10)).isEqualTo(InstallSnapshotResult.SUCCESS);
        next.send(11, 11, 11);
        awaitLedger(next, 11);

        stop();
        Files.write(current().resolve("log_0-3"), purged);
        start();

        assertThat(savedMembership()).isEqualTo(next.membership());
    }

    @Test
    void savesACommittedMembershipOverAnotherOneWithTheSameIndex() throws Exception {
        Leader old = new Leader().reserveUpTo(2).beginAddingListener();
        LogEntryProto committed = old.successorAfter(2).membershipEntry();
        GroupFile file = GroupFile.in(directory);
        file.require(old.membershipEntry());

        file.require(committed);

        assertThat(file.path()).hasBinaryContent(committed.toByteArray());
    }

    private void start() throws Exception {
        SizeInBytes segment = SizeInBytes.valueOf("64KB");
        failStop = new RecordedFailStop();
        member = new PortlessMember(
                settings, new RatisTuning(segment, segment, SNAPSHOT_EVERY, 1, 0, true), failStop, Map.of());
        member.stand(false);
        division = (RaftServer.Division) read(member, "division");
    }

    private LedgerStateMachine stateMachine() {
        return (LedgerStateMachine) division.getStateMachine();
    }

    private Path current() {
        return division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    }

    private RaftConfigurationProto savedMembership() throws IOException {
        return LogEntryProto.parseFrom(
                        Files.readAllBytes(GroupFile.in(current()).path()))
                .getConfigurationEntry();
    }

    private void awaitLedger(Leader leader, int index) throws Exception {
        patiently().until(() -> stateMachine().getLastAppliedTermIndex().getIndex() == index);
        assertThat(stateMachine().ledger()).isEqualTo(leader.ledgerAt(index));
        assertThat(failStop.details()).isEmpty();
    }

    /**
     * Holds the applying thread between its own snapshot and the purge. Ratis calls no state machine method there, so
     * this replaces the callback with which Ratis logs the new snapshot index.
     */
    private void commitAndHoldPurge(Leader leader, int index, CompletableFuture<Void> release) throws Exception {
        Object updater = ((Supplier<?>) read(read(division, "state"), "stateMachineUpdater")).get();
        CompletableFuture<Void> held = new CompletableFuture<>();
        Consumer<Object> hold = change -> {
            held.complete(null);
            release.join();
        };
        field(updater, "infoIndexChange").set(updater, hold);
        leader.send(index + 1, index, index);
        // The snapshot is written in the background, and the applying thread learns of it only when it wakes again.
        AwaitForSignal wakeUp = (AwaitForSignal) read(updater, "awaitForSignal");
        patiently().until(() -> {
            wakeUp.signal();
            return held.isDone();
        });
    }

    /** Runs a step on the installing thread, when the received snapshot is in place and the old log still exists. */
    private void afterPublication(Runnable step) throws ReflectiveOperationException {
        Executor original = (Executor) read(stateMachine(), "snapshotWriting");
        Executor stepFirst = installationCheck -> {
            step.run();
            original.execute(installationCheck);
        };
        field(stateMachine(), "snapshotWriting").set(stateMachine(), stepFirst);
    }

    /** A purge sets the snapshot index and then the commit index, both under the log's write lock. */
    private void awaitPurge() {
        patiently().until(() -> member.log().getSnapshotIndex() >= 0);
        ((RaftLogBase) member.log()).writeLock().close();
    }

    private static Object read(Object owner, String name) throws ReflectiveOperationException {
        return field(owner, name).get(owner);
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** The log of the leader of one term, and its messages to the member. */
    private final class Leader {
        private final int term;
        private final List<LogEntryProto> log;

        /** The first leader, which has enrolled a key. */
        Leader() {
            this(1, List.of());
            append(new Command.Enrol(RaftCluster.KEY, new Enrolment.NewChain(1)));
        }

        private Leader(int term, List<LogEntryProto> inherited) {
            this.term = term;
            log = new ArrayList<>(inherited);
            log.add(nextEntry().setConfigurationEntry(voters()).build());
        }

        /** The leader of the next term, which has this log only up to the index. */
        Leader successorAfter(int index) {
            return new Leader(term + 1, log.subList(0, index + 1));
        }

        /** Each leader reserves prevotes for a different block. */
        Leader reserveUpTo(int index) {
            while (log.size() <= index) {
                append(RaftCluster.reservation(Ask.prevote(log.size(), 0, (char) ('A' + term))));
            }
            return this;
        }

        /** Appends the joint membership with which Ratis begins every change. */
        Leader beginAddingListener() {
            RaftConfigurationProto.Builder joint = voters().addAllOldPeers(voters().getPeersList())
                    .addListeners(GroupLayout.peer(members.get(VOTERS)).getRaftPeerProto());
            log.add(nextEntry().setConfigurationEntry(joint).build());
            return this;
        }

        LogEntryProto membershipEntry() {
            return log.stream()
                    .filter(LogEntryProto::hasConfigurationEntry)
                    .reduce((earlier, later) -> later)
                    .orElseThrow();
        }

        RaftConfigurationProto membership() {
            return membershipEntry().getConfigurationEntry();
        }

        LedgerState ledgerAt(int index) throws Exception {
            LedgerState ledger = LedgerState.EMPTY;
            for (LogEntryProto entry : log.subList(0, index + 1)) {
                if (entry.hasStateMachineLogEntry()) {
                    byte[] command =
                            entry.getStateMachineLogEntry().getLogData().toByteArray();
                    ledger = ledger.apply(CommandCodec.decode(command), entry.getIndex())
                            .next();
                }
            }
            return ledger;
        }

        /** Sends entries, and then the commit index, because the member commits only entries that are durable. */
        void send(int first, int last, int committed) throws Exception {
            deliver(appendAfter(first - 1)
                    .addAllEntries(log.subList(first, last + 1))
                    .setLeaderCommit(-1));
            patiently().until(() -> stateMachine().durableLog().index() >= last);
            deliver(appendAfter(last).setLeaderCommit(committed));
        }

        /** Like Ratis, sends the newest membership of the log with the snapshot, and leaves out its term. */
        InstallSnapshotResult sendSnapshot(int index) throws Exception {
            TermIndex last = TermIndex.valueOf(log.get(index));
            byte[] content = SnapshotCodec.encode(ledgerAt(index), last.getTerm(), index);
            InstallSnapshotRequestProto request = InstallSnapshotRequestProto.newBuilder()
                    .setServerRequest(header())
                    .setLeaderTerm(term)
                    .setLastRaftConfigurationLogEntryProto(
                            membershipEntry().toBuilder().clearTerm())
                    .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                            .setRequestId("transfer")
                            .setTermIndex(last.toProto())
                            .setTotalSize(content.length)
                            .setDone(true)
                            .addFileChunks(FileChunkProto.newBuilder()
                                    .setFilename("sm/snapshot." + last.getTerm() + "_" + index)
                                    .setData(ByteString.copyFrom(content))
                                    .setFileDigest(ByteString.copyFrom(
                                            MD5FileUtil.newMD5().digest(content)))
                                    .setDone(true)))
                    .build();
            ((GroupRecord) read(member, "groups")).arriving(request);
            return division.getRaftServer().installSnapshot(request).getResult();
        }

        private void deliver(AppendEntriesRequestProto.Builder request) throws Exception {
            AppendResult result = division.getRaftServer()
                    .appendEntriesAsync(request.build())
                    .get(RaftCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                    .getResult();
            assertThat(result).isEqualTo(AppendResult.SUCCESS);
        }

        private AppendEntriesRequestProto.Builder appendAfter(int previous) {
            AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(header())
                    .setLeaderTerm(term);
            return previous < 0
                    ? request
                    : request.setPreviousLog(
                            TermIndex.valueOf(log.get(previous)).toProto());
        }

        private RaftRpcRequestProto.Builder header() {
            return RaftRpcRequestProto.newBuilder()
                    .setRequestorId(
                            GroupLayout.peerId(members.get(1 + term % 2).id()).toByteString())
                    .setReplyId(division.getId().toByteString())
                    .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                            division.getMemberId().getGroupId()));
        }

        private void append(Command command) {
            log.add(nextEntry()
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setClientId(ByteString.copyFrom(new byte[16]))
                            .setCallId(term * 1000L + log.size())
                            .setLogData(ByteString.copyFrom(CommandCodec.encode(command))))
                    .build());
        }

        private LogEntryProto.Builder nextEntry() {
            return LogEntryProto.newBuilder().setTerm(term).setIndex(log.size());
        }

        private RaftConfigurationProto.Builder voters() {
            RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
            settings.members()
                    .forEach(voter -> voters.addPeers(GroupLayout.peer(voter).getRaftPeerProto()));
            return voters;
        }
    }
}
