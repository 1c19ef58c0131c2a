package io.raftkms.consensus.ratis;

import static io.raftkms.consensus.ratis.GroupMessages.groupEntry;
import static io.raftkms.consensus.ratis.GroupMessages.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ratis.RaftGate.GroupInterceptor;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Which messages of a leader are delivered, and which memberships are recorded from them. {@link KnownGroupsTest}
 * covers the rules for snapshots.
 */
class GroupInterceptorTest {
    private final KnownGroups groups = new KnownGroups();
    private final HandMovedLog log = new HandMovedLog();
    private final List<Object> delivered = new ArrayList<>();

    /**
     * Raft runs in term 5. The log has entries 0 to 100, all of term 3, and the membership of entry 90 is in effect.
     */
    @BeforeEach
    void run() {
        log.append(0, 100, 3);
        log.group(90);
        groups.raftStarted(log);
    }

    @Test
    void endsARefusedCallAndDeliversNothingMore() {
        RecordedCall<InstallSnapshotRequestProto, ?> call =
                new RecordedCall<>(RaftServerProtocolServiceGrpc.getInstallSnapshotMethod());
        ServerCall.Listener<InstallSnapshotRequestProto> stream = intercepted(call);
        InstallSnapshotRequestProto good = snapshot(5, 500, 500);

        stream.onMessage(good);
        stream.onMessage(snapshot(4, 500, 500));
        stream.onMessage(good);
        stream.onHalfClose();

        assertThat(delivered).containsExactly("recorded", good, "saved");
        assertThat(call.closed().map(Status::getCode)).contains(Status.Code.FAILED_PRECONDITION);
    }

    @Test
    void recordsMembershipsThatAreSent() {
        RecordedCall<AppendEntriesRequestProto, ?> call =
                new RecordedCall<>(RaftServerProtocolServiceGrpc.getAppendEntriesMethod());

        intercepted(call)
                .onMessage(AppendEntriesRequestProto.newBuilder()
                        .addEntries(groupEntry(101, 5))
                        .build());
        log.append(101, 101, 5);

        assertThat(groups.newestInEffect()).isFalse();
        assertThat(delivered).hasSize(1);
        assertThat(call.closed()).isEmpty();
    }

    private <Q, R> ServerCall.Listener<Q> intercepted(RecordedCall<Q, R> through) {
        return new GroupInterceptor(groups, _ -> delivered.add("recorded"), (_, delivery) -> {
                    delivery.run();
                    delivered.add("saved");
                })
                .interceptCall(through, new Metadata(), (call, headers) -> new ServerCall.Listener<>() {
                    @Override
                    public void onMessage(Q message) {
                        delivered.add(message);
                    }

                    @Override
                    public void onHalfClose() {
                        delivered.add("end");
                    }
                });
    }
}
