package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.EnrolmentReport;
import io.raftkms.signer.admin.api.LowerRequest;
import io.raftkms.signer.admin.api.MarkReport;
import io.raftkms.signer.admin.api.PauseReport;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.admin.api.SubmitRequest;
import io.raftkms.signer.admin.api.TransferReport;
import io.raftkms.signer.admin.api.TransferRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members pass commands on to the leader, over their own connections. */
@Tag("long")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class CommandsAtAnyMemberTest {
    @TempDir
    private static Path directory;

    private static TestMembers members;

    @BeforeAll
    static void startThreeMembers() throws Exception {
        members = new TestMembers(directory, 3, List.of("tcp://127.0.0.1:1"));
        members.start(members.names());
    }

    @AfterAll
    static void stop() {
        members.close();
    }

    @Test
    void followerTakesCommandsForTheLeader() {
        String follower = follower();
        try (AdminClient client =
                new AdminClient(members.configuration(follower).admin().socket())) {
            EnrolmentReport enrolled = client.post(
                    "/v1/marks/submit", SubmitRequest.newChain(TestMembers.CHAIN, null, 1), EnrolmentReport.class);
            assertThat(enrolled.done()).isTrue();

            PauseReport paused =
                    client.post("/v1/pause", new PauseRequest(TestMembers.CHAIN, null, null), PauseReport.class);
            assertThat(paused.keys())
                    .singleElement()
                    .satisfies(key -> assertThat(key.state()).isEqualTo("paused"));

            Failure refusal = catchThrowableOfType(
                            CommandException.class,
                            () -> client.post(
                                    "/v1/state/lower",
                                    new LowerRequest(TestMembers.CHAIN, null, 0L, null, null, false, "test"),
                                    MarkReport.class))
                    .failures()
                    .get(0);
            assertThat(refusal.code()).isEqualTo(MessageCode.NOT_THE_LEADER);

            client.post("/v1/resume", new ResumeRequest(TestMembers.CHAIN, null), PauseReport.class);
            // A member without the enrolment would not be fit to lead.
            members.awaitEqualLedgers();
            TransferReport moved = client.post("/v1/transfer", new TransferRequest(follower), TransferReport.class);
            assertThat(moved.leader()).isEqualTo(follower);
        }
    }

    /** A member that follows the leader. */
    private static String follower() {
        String leader = members.leader();
        String follower = members.names().stream()
                .filter(name -> !name.equals(leader))
                .findFirst()
                .orElseThrow();
        ClusterMember member = members.member(follower).member();
        Awaitility.await().until(() -> member.leadership().leader().isPresent());
        return follower;
    }
}
