package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ratis.RaftGate.PreVoteInterceptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Which vote requests reach Raft. {@code VoteGracePeriodTest} covers how long each candidate gets. */
class PreVoteInterceptorTest {
    private final VoteGracePeriod patience = new VoteGracePeriod(Duration.ofDays(1), System::nanoTime);
    private final List<RequestVoteRequestProto> delivered = new ArrayList<>();

    @Test
    void refusesThePreVoteOfASecondCandidate() {
        ask("a", 1, false);

        assertThat(ask("b", 1, true).closed().map(Status::getCode)).contains(Status.Code.FAILED_PRECONDITION);
        assertThat(delivered).containsExactly(request("a", 1, false));

        ask("a", 1, true);
        assertThat(delivered).hasSize(2);
    }

    @Test
    void aRealVoteRequestAlwaysReachesRaft() {
        ask("a", 1, false);

        assertThat(ask("b", 2, false).closed()).isEmpty();
        assertThat(ask("c", 2, false).closed()).isEmpty();

        assertThat(delivered).hasSize(3);
    }

    @Test
    void preVotesDoNotReserveTimeForACandidate() {
        ask("a", 1, true);

        assertThat(ask("b", 1, true).closed()).isEmpty();
    }

    private RecordedCall<RequestVoteRequestProto, RequestVoteReplyProto> ask(
            String candidate, long term, boolean preVote) {
        RecordedCall<RequestVoteRequestProto, RequestVoteReplyProto> call =
                new RecordedCall<>(RaftServerProtocolServiceGrpc.getRequestVoteMethod());
        new PreVoteInterceptor(patience)
                .interceptCall(call, new Metadata(), (through, headers) -> new ServerCall.Listener<>() {
                    @Override
                    public void onMessage(RequestVoteRequestProto message) {
                        delivered.add(message);
                    }
                })
                .onMessage(request(candidate, term, preVote));
        return call;
    }

    private static RequestVoteRequestProto request(String candidate, long term, boolean preVote) {
        return RequestVoteRequestProto.newBuilder()
                .setCandidateTerm(term)
                .setPreVote(preVote)
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(candidate).toByteString()))
                .build();
    }
}
