package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class FsyncedRepliesTest {
    private final AtomicLong fsynced = new AtomicLong(4);
    private final Queue<Runnable> later = new ArrayDeque<>();
    private final RecordedCall<AppendEntriesRequestProto, AppendEntriesReplyProto> wire =
            new RecordedCall<>(RaftServerProtocolServiceGrpc.getAppendEntriesMethod());

    @Test
    void holdsBackOnlyAcknowledgementsThatAreNotFsynced() {
        ServerCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call = intercepted();

        call.sendMessage(success(4));
        call.sendMessage(success(5));
        call.sendMessage(success(6));
        call.sendMessage(success(-1));
        later.remove().run();
        assertThat(wire.sent()).containsExactly(success(4), success(-1));

        fsynced.set(5);
        later.remove().run();
        assertThat(wire.sent()).endsWith(success(5));

        fsynced.set(6);
        later.remove().run();
        assertThat(wire.sent()).endsWith(success(5), success(6));
        assertThat(later).isEmpty();
    }

    @Test
    void sendsNothingAfterTheCallHasEnded() {
        ServerCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call = intercepted();
        call.sendMessage(success(5));

        call.close(Status.OK, new Metadata());
        fsynced.set(5);
        later.remove().run();

        assertThat(wire.sent()).isEmpty();
        assertThat(later).isEmpty();
    }

    @Test
    void aRefusalNamesOnlyACommitIndexThatIsFsynced() {
        ServerCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call = intercepted();

        call.sendMessage(refusal(3));
        call.sendMessage(refusal(7));

        assertThat(wire.sent()).containsExactly(refusal(3), refusal(4));
    }

    private ServerCall<AppendEntriesRequestProto, AppendEntriesReplyProto> intercepted() {
        AtomicReference<ServerCall<AppendEntriesRequestProto, AppendEntriesReplyProto>> inner = new AtomicReference<>();
        new FsyncedReplies(fsynced::get, later::add).interceptCall(wire, new Metadata(), (call, headers) -> {
            inner.set(call);
            return new ServerCall.Listener<>() {};
        });
        return Objects.requireNonNull(inner.get());
    }

    private static AppendEntriesReplyProto success(long matchIndex) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(AppendResult.SUCCESS)
                .setMatchIndex(matchIndex)
                .build();
    }

    private static AppendEntriesReplyProto refusal(long commitIndex) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(AppendResult.INCONSISTENCY)
                .setMatchIndex(-1)
                .setFollowerCommit(commitIndex)
                .build();
    }
}
