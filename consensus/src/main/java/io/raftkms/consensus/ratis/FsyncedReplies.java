package io.raftkms.consensus.ratis;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.NullMarked;

/// Lets a follower's reply confirm only entries that are fsynced. Ratis waits for the fsync only if the request itself
/// added the entries to the log. If the leader sends them again over a new stream, Ratis finds them in memory and
/// acknowledges them immediately. The leader could then commit an entry that is on its own disk alone.
///
/// | Reply to entries or a heartbeat            | It is                                                       |
/// |--------------------------------------------|-------------------------------------------------------------|
/// | acknowledgement of entries                 | held back until they are fsynced; the usual one never waits |
/// | refusal of entries that do not fit the log | sent with a commit index that is fsynced                    |
/// | any other reply                            | sent: it confirms no entry                                  |
///
/// [FollowerAppender] counts the commit index of a refusal as acknowledged.
@NullMarked
final class FsyncedReplies implements ServerInterceptor {
    /** Tells the leader that this follower holds its acknowledgements back. A leader refuses a follower without it. */
    static final Metadata.Key<String> HEADER =
            Metadata.Key.of("raftkms-fsynced-replies", Metadata.ASCII_STRING_MARSHALLER);

    private static final String APPEND_ENTRIES =
            RaftServerProtocolServiceGrpc.getAppendEntriesMethod().getFullMethodName();

    private final LongSupplier fsyncedIndex;
    private final Executor later;

    /**
     * @param fsyncedIndex see {@link DurableLog#index}
     * @param later runs a task after a short delay, because Ratis has no callback for an fsync
     */
    FsyncedReplies(LongSupplier fsyncedIndex, Executor later) {
        this.fsyncedIndex = fsyncedIndex;
        this.later = later;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        boolean appends = call.getMethodDescriptor().getFullMethodName().equals(APPEND_ENTRIES);
        return next.startCall(appends ? new HoldingCall<>(call) : call, headers);
    }

    /** Never blocks, because a reply may be sent on the thread that reads from the network. */
    private final class HoldingCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        /** Later replies may overtake these. The leader matches a reply to its request by the call id. */
        private final Queue<R> held = new ArrayDeque<>();

        HoldingCall(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            headers.put(HEADER, "yes");
            super.sendHeaders(headers);
        }

        @Override
        @SuppressWarnings("unchecked") // The type of the message stays the same.
        public synchronized void sendMessage(R message) {
            AppendEntriesReplyProto reply = (AppendEntriesReplyProto) message;
            if (reply.getResult() == AppendResult.INCONSISTENCY) {
                long commit = Math.min(reply.getFollowerCommit(), fsyncedIndex.getAsLong());
                super.sendMessage(
                        (R) reply.toBuilder().setFollowerCommit(commit).build());
            } else if (isFsynced(message)) {
                super.sendMessage(message);
            } else {
                held.add(message);
                if (held.size() == 1) {
                    later.execute(this::sendHeld);
                }
            }
        }

        /** The match index is -1 in every reply that acknowledges no entry. */
        private boolean isFsynced(R reply) {
            return ((AppendEntriesReplyProto) reply).getMatchIndex() <= fsyncedIndex.getAsLong();
        }

        private synchronized void sendHeld() {
            if (isCancelled()) {
                held.clear();
            }
            while (!held.isEmpty() && isFsynced(held.element())) {
                super.sendMessage(held.remove());
            }
            if (!held.isEmpty()) {
                later.execute(this::sendHeld);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            held.clear();
            super.close(status, trailers);
        }
    }
}
