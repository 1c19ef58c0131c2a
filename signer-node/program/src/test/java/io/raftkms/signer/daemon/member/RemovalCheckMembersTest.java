package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members with 2 of 3 shares: a follower passes the question about a removal on to the leader. */
@Tag("long")
@Timeout(120)
class RemovalCheckMembersTest {
    @Test
    void theLeaderJudgesTheSharesThatAnswerNow(@TempDir Path directory) throws Exception {
        try (TestMembers members = TestMembers.withShares(directory, List.of("tcp://127.0.0.1:1"))) {
            members.start(members.names());
            members.enrol();
            String leader = members.leader();
            List<String> followers = members.names().stream()
                    .filter(name -> !name.equals(leader))
                    .toList();
            String leaving = followers.get(0);
            try (MemberConnection connection = new MemberConnection(
                    members.configuration(leaving), Poller.SYSTEM, new PrintWriter(Writer.nullWriter()))) {
                RemoveMemberRequest replacement = new RemoveMemberRequest(leaving, null, false, "d");

                assertThat(check(connection, replacement).voters()).hasSize(3);
                assertTooFewShares(connection, new RemoveMemberRequest(leaving, null, false));
                members.stop(followers.get(1));
                assertTooFewShares(connection, replacement);
            }
        }
    }

    private static GroupReport check(MemberConnection connection, RemoveMemberRequest request) {
        return connection.onLeader(AdminRoute.CHECK_REMOVAL, request, Remedy.run("cluster replace"));
    }

    private static void assertTooFewShares(MemberConnection connection, RemoveMemberRequest request) {
        assertThatThrownBy(() -> check(connection, request))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refused -> assertThat(refused.failures().get(0).code()).isEqualTo(MessageCode.SHARES_TOO_FEW));
    }
}
