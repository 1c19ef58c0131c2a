package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ratis.DurableVoteRpc.VoteReplyInterceptor;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.consensus.storage.RecordedFailStop;
import io.raftkms.consensus.storage.VoteDirectoryFsync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Covers the rows of the table at {@link VoteReplyInterceptor}, in their order. */
class VoteReplyInterceptorTest {
    private static final String A = "a#0011223344556677";
    private static final String B = "b#0011223344556677";

    @TempDir
    Path current;

    private final List<Path> forced = new ArrayList<>();
    private final AtomicBoolean otherElectionWrites = new AtomicBoolean();
    private final RecordedFailStop failStop = new RecordedFailStop();
    private final RecordedCall<RequestVoteRequestProto, RequestVoteReplyProto> call =
            new RecordedCall<>(RaftServerProtocolServiceGrpc.getRequestVoteMethod());

    @BeforeEach
    void votedForAInTermSix() throws IOException {
        file("term=6\nvotedFor=" + A);
    }

    @Test
    void sendsTheAnswerToAPreVoteAtOnce() throws Exception {
        file("term=5\nvotedFor=");

        answer(request(A, 6).setPreVote(true), true);

        assertThat(call.sent()).hasSize(1);
        assertThat(forced).isEmpty();
    }

    @Test
    void sendsARefusalAfterTheFsync() {
        answer(request(B, 6), false);

        assertThat(call.sent()).hasSize(1);
        assertThat(forced).contains(current);
    }

    @Test
    void sendsAVoteThatIsInTheFile() {
        answer(request(A, 6), true);

        assertThat(call.sent()).hasSize(1);
        assertThat(forced).contains(current);
    }

    @Test
    void doesNotSendAVoteIfTheFileHasAnotherOne() throws Exception {
        for (String other : List.of("term=6\nvotedFor=" + B, "term=5\nvotedFor=" + A, "term=6\nvotedFor=")) {
            file(other);
            assertThatThrownBy(() -> answer(request(A, 6), true)).hasMessageContaining("for " + A + " in term 6");
        }

        assertThat(call.sent()).isEmpty();
        assertThat(failStop.halts()).isEmpty();
    }

    @Test
    void doesNotSendAVoteWhileAnEarlierElectionMayReplaceIt() {
        otherElectionWrites.set(true);

        assertThatThrownBy(() -> answer(request(A, 6), true)).hasMessageContaining("for " + A + " in term 6");

        assertThat(call.sent()).isEmpty();
    }

    private void file(String content) throws IOException {
        Files.writeString(current.resolve("raft-meta"), content + "\n");
    }

    private static RequestVoteRequestProto.Builder request(String candidate, long term) {
        return RequestVoteRequestProto.newBuilder()
                .setCandidateTerm(term)
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(candidate).toByteString()));
    }

    private void answer(RequestVoteRequestProto.Builder asked, boolean granted) {
        VoteDirectoryFsync force = new VoteDirectoryFsync(
                current,
                MemberId.parse("a#0011223344556677"),
                failStop,
                otherElectionWrites::get,
                forced::add,
                DurableFiles::link);
        ServerCallHandler<RequestVoteRequestProto, RequestVoteReplyProto> service =
                (through, headers) -> new ServerCall.Listener<RequestVoteRequestProto>() {
                    @Override
                    public void onMessage(RequestVoteRequestProto message) {
                        through.sendMessage(RequestVoteReplyProto.newBuilder()
                                .setTerm(message.getCandidateTerm())
                                .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(granted))
                                .build());
                    }
                };
        new VoteReplyInterceptor(force)
                .interceptCall(call, new Metadata(), service)
                .onMessage(asked.build());
    }
}
