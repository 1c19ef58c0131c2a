package io.raftkms.consensus.ratis;

import io.raftkms.consensus.message.UpgradeFloor;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.TimeDuration;

/**
 * Two streaming calls to a follower: the first for entries, the second for heartbeats, so that no heartbeat waits
 * behind entries. The listener is called on the thread that reads from the network, so it must not block.
 *
 * <p>The listener gets no reply of a follower below the {@link UpgradeFloor}, so such a follower counts toward no majority.
 */
final class AppendStreams {
    /** Options for calls whose answers are handled without blocking. */
    static final CallOptions ON_THE_READING_THREAD = CallOptions.DEFAULT.withExecutor(Runnable::run);

    private static final Status BELOW_FLOOR = Status.FAILED_PRECONDITION.withDescription(UpgradeFloor.refusal("it"));

    private final List<ManagedChannel> channels;
    private final ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> entries;
    private final ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> heartbeats;
    private boolean over;

    /** Receives events from both calls. */
    interface Listener {
        void answered(AppendEntriesReplyProto reply);

        /** More messages can be sent. */
        void ready();

        /** One of the calls has ended, or is useless and must be abandoned. Can be called several times. */
        void ended(AppendStreams streams, Status status);
    }

    /** @param channels the channels to the follower: the first for entries, the last for heartbeats */
    AppendStreams(List<ManagedChannel> channels) {
        this.channels = channels;
        this.entries = call(channels.getFirst());
        this.heartbeats = call(channels.getLast());
    }

    private static ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call(ManagedChannel channel) {
        return channel.newCall(RaftServerProtocolServiceGrpc.getAppendEntriesMethod(), ON_THE_READING_THREAD);
    }

    /**
     * Opens the calls. Must be called once, before anything is sent. May notify the listener before it returns, even
     * that a call has ended.
     */
    synchronized void begin(Listener listener) {
        begin(entries, listener);
        if (!over) {
            begin(heartbeats, listener);
        }
    }

    private void begin(ClientCall<AppendEntriesRequestProto, AppendEntriesReplyProto> call, Listener listener) {
        call.start(
                new ClientCall.Listener<>() {
                    private boolean repliesAreFsynced;

                    @Override
                    public void onHeaders(Metadata headers) {
                        repliesAreFsynced = headers.containsKey(FsyncedReplies.HEADER);
                    }

                    @Override
                    public void onMessage(AppendEntriesReplyProto reply) {
                        if (repliesAreFsynced) {
                            call.request(1);
                            listener.answered(reply);
                        } else {
                            listener.ended(AppendStreams.this, BELOW_FLOOR);
                        }
                    }

                    @Override
                    public void onReady() {
                        listener.ready();
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        listener.ended(AppendStreams.this, status);
                    }
                },
                LeaderVersionCheck.headers());
        call.request(1);
    }

    /** True if another message can be sent without being queued. */
    boolean isReady(boolean heartbeat) {
        return (heartbeat ? heartbeats : entries).isReady();
    }

    /** True if new calls on the same channels would not have to wait for a connection. */
    boolean channelsAreConnected() {
        return channels.stream().allMatch(channel -> channel.getState(false) == ConnectivityState.READY);
    }

    synchronized void send(AppendEntriesRequestProto request) {
        if (!over) {
            (request.getEntriesCount() == 0 ? heartbeats : entries).sendMessage(request);
        }
    }

    /** Closes the calls for sending; outstanding answers still arrive. */
    synchronized void finish() {
        if (!over) {
            over = true;
            entries.halfClose();
            heartbeats.halfClose();
        }
    }

    /** Cancels both calls, and makes the channels connect without delay when they are next needed. */
    synchronized void abandon() {
        if (!over) {
            over = true;
            entries.cancel("the other stream to this follower has ended", null);
            heartbeats.cancel("the other stream to this follower has ended", null);
            channels.forEach(ManagedChannel::resetConnectBackoff);
        }
    }

    /**
     * Sends a snapshot to a follower, one part after the other. The snapshot of a ledger rarely has more than one part.
     */
    static final class SnapshotCall implements AutoCloseable {
        private final ClientCall<InstallSnapshotRequestProto, InstallSnapshotReplyProto> call;
        private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();

        /** Either a reply or the end of the call; the other field is null. */
        private record Answer(InstallSnapshotReplyProto reply, Status end) {}

        SnapshotCall(ManagedChannel channel) {
            call = channel.newCall(
                    RaftServerProtocolServiceGrpc.getInstallSnapshotMethod(), AppendStreams.ON_THE_READING_THREAD);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onMessage(InstallSnapshotReplyProto reply) {
                            answers.add(new Answer(reply, null));
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            answers.add(new Answer(null, status));
                        }
                    },
                    LeaderVersionCheck.headers());
        }

        /**
         * Sends one part and waits for the answer.
         *
         * @throws IOException if no answer comes in time, or the follower ends the call
         */
        InstallSnapshotReplyProto send(InstallSnapshotRequestProto part, TimeDuration patience)
                throws IOException, InterruptedException {
            call.request(1);
            call.sendMessage(part);
            Answer answer = answers.poll(patience.toLong(TimeUnit.MILLISECONDS), TimeUnit.MILLISECONDS);
            if (answer == null) {
                throw new IOException("no answer within " + patience);
            }
            if (answer.reply() == null) {
                throw new IOException(CallFailure.of(answer.end()));
            }
            return answer.reply();
        }

        @Override
        public void close() {
            call.cancel("done with the snapshot", null);
        }
    }
}
