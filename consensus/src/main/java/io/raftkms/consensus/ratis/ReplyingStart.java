package io.raftkms.consensus.ratis;

import io.raftkms.consensus.MemberStart;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.jspecify.annotations.NullMarked;

/**
 * Writes this process's start id into each acknowledgement and each Raft vote. The receiver holds later starts of this
 * member to these replies, so it must know which start has sent them (decision 0036).
 *
 * <p>The id is an additional field of the reply, which Ratis ignores. A header would not do, because Ratis's client for
 * Raft votes drops the headers.
 */
@NullMarked
final class ReplyingStart implements ServerInterceptor {
    /** Far above the field numbers of Ratis. */
    private static final int FIELD = 1000;

    private final UnknownFieldSet start;

    ReplyingStart(String startId) {
        start = UnknownFieldSet.newBuilder()
                .addField(
                        FIELD,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(ByteString.copyFromUtf8(startId))
                                .build())
                .build();
    }

    /** The id of the start that has sent a reply; {@link MemberStart#UNNAMED} if the reply does not name it. */
    static String of(RaftRpcReplyProto reply) {
        List<ByteString> named = reply.getUnknownFields().getField(FIELD).getLengthDelimitedList();
        return named.size() == 1 ? named.getFirst().toStringUtf8() : MemberStart.UNNAMED;
    }

    RaftRpcReplyProto named(RaftRpcReplyProto reply) {
        return reply.toBuilder().setUnknownFields(start).build();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    @SuppressWarnings("unchecked") // The type of the message stays the same.
                    public void sendMessage(R message) {
                        super.sendMessage((R) withStart(message));
                    }
                },
                headers);
    }

    private Object withStart(Object message) {
        return switch (message) {
            case AppendEntriesReplyProto reply ->
                reply.toBuilder().setServerReply(named(reply.getServerReply())).build();
            case InstallSnapshotReplyProto reply ->
                reply.toBuilder().setServerReply(named(reply.getServerReply())).build();
            case RequestVoteReplyProto reply ->
                reply.toBuilder().setServerReply(named(reply.getServerReply())).build();
            default -> message;
        };
    }
}
