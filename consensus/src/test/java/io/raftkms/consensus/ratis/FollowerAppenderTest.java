package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowerAppenderTest {
    private final List<String> callsToRatis = new ArrayList<>();

    /** Answers by interface and method, such as {@code RaftLog.getStartIndex}. */
    private final Map<String, Object> answers = new HashMap<>();

    @ParameterizedTest
    @CsvSource({"SUCCESS, true", "INCONSISTENCY, true", "NOT_LEADER, false"})
    void onlyAFollowerThatAcceptsTheLeaderRenewsItsLease(AppendResult result, boolean renews) throws Exception {
        FollowerAppender appender = new FollowerAppender(
                stub(RaftServer.Division.class), stub(LeaderState.class), stub(FollowerInfo.class), null, () -> false);
        Field unanswered = FollowerAppender.class.getDeclaredField("unanswered");
        unanswered.setAccessible(true);
        ((FollowerAppender.Unanswered) unanswered.get(appender)).add(AppendEntriesRequestProto.getDefaultInstance());

        appender.answered(AppendEntriesReplyProto.newBuilder().setResult(result).build());

        assertThat(callsToRatis).contains("onAppendEntriesReply");
        assertThat(callsToRatis.contains("updateLastRespondedAppendEntriesSendTime"))
                .isEqualTo(renews);
    }

    /** The leader has purged only entry 0. The follower has never received a snapshot, which Ratis notes as index 0. */
    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void sendsASnapshotInsteadOfEntriesWithoutAPreviousEntry(long followerNeeds, boolean snapshot) {
        answers.put("RaftLog.getStartIndex", 1L);
        answers.put("RaftLog.getNextIndex", 9L);
        answers.put("RaftLog.getTermIndex", followerNeeds == 1 ? null : TermIndex.valueOf(2, 1));
        answers.put("SnapshotInfo.getTermIndex", TermIndex.valueOf(2, 5));
        answers.put("FollowerInfo.getNextIndex", followerNeeds);
        FollowerAppender appender = new FollowerAppender(
                stub(RaftServer.Division.class), stub(LeaderState.class), stub(FollowerInfo.class), null, () -> false);

        assertThat(appender.shouldInstallSnapshot() != null).isEqualTo(snapshot);
    }

    /** Records each call, and answers it from {@link #answers} or with an empty value. */
    private <T> T stub(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> {
            callsToRatis.add(method.getName());
            String call = type.getSimpleName() + "." + method.getName();
            if (answers.containsKey(call)) {
                return answers.get(call);
            }
            Class<?> returned = method.getReturnType();
            if (returned.isInterface()) {
                return stub(returned);
            }
            return switch (returned.getSimpleName()) {
                case "RaftProperties" -> new RaftProperties();
                case "RaftPeerId" -> RaftPeerId.valueOf("b#000000000000000b");
                case "boolean" -> false;
                case "int" -> 0;
                case "long" -> 0L;
                default -> null;
            };
        }));
    }

    @Test
    void lostConnectionIsToldInOneLineWithItsCause() {
        Status status = Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(new ConnectException("Connection refused"));

        assertThat(FollowerAppender.text(status)).isEqualTo("connection refused");
        assertThat(FollowerAppender.text(Status.CANCELLED)).isEqualTo("the call was canceled");
    }
}
