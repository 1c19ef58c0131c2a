package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftkms.consensus.GroupStatus;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.admin.api.AddMemberRequest;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.calls.AdminClient;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real members refuse membership changes over the admin socket of the leader, and give the reason. Member c has another
 * key.
 */
@Tag("long")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GroupRefusalsTest {
    private static final String NEW_ID = "d#00000000000000dd";
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    private static Path directory;

    @AutoClose
    private static TestMembers members;

    @BeforeAll
    static void startThreeMembers() throws Exception {
        members = new TestMembers(directory, 3, List.of("tcp://127.0.0.1:1"));
        members.replaceKey("c");
        members.start(members.names());
        members.enrol();
        // Wait until another member leads: c is not fit to lead, but it may win the first election before it knows
        // that.
        Awaitility.await().atMost(PATIENCE).until(() -> !members.leader().equals("c"));
    }

    @Test
    @Order(1)
    void whatTheGroupHasAlreadyOrHasNotIsNoChange() {
        assertThat(refused("/v1/group/remove", new RemoveMemberRequest("a", "nobody", false)))
                .isEqualTo(MessageCode.GROUP_CHANGE_FAILED + " no voter is named nobody");
        assertThat(refused("/v1/group/add", new AddMemberRequest("b#00000000000000dd", "127.0.0.1", 1, 2, false)))
                .startsWith(MessageCode.GROUP_CHANGE_FAILED + " a member named b already exists: b#");
    }

    @Test
    @Order(1)
    void theLeaderIsNotRemoved() {
        assertThat(refused("/v1/group/remove", new RemoveMemberRequest(members.leader(), null, false)))
                .matches(MessageCode.GROUP_LEADER_STAYS + " " + members.leader() + "#\\w+ is the leader");
    }

    @Test
    @Order(1)
    void noMemberGivesWayToOneThatLacksKeys() {
        assertThat(refused("/v1/group/remove", new RemoveMemberRequest(follower(), "c", false)))
                .isEqualTo(MessageCode.SUCCESSOR_LACKS_KEYS + " c cannot sign with every enrolled key");
    }

    /** The member that does not answer delays the first change, so that the second one arrives in the meantime. */
    @Test
    @Order(1)
    void oneChangeAtATimeAndNoneToAMemberThatDoesNotAnswer() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            AddMemberRequest absent = new AddMemberRequest(NEW_ID, "127.0.0.1", 1, silent.getLocalPort(), false);
            CompletableFuture<String> first = CompletableFuture.supplyAsync(() -> refused("/v1/group/add", absent));
            try (Socket underWay = silent.accept()) {
                assertThat(underWay.isConnected()).isTrue();
                assertThat(refused("/v1/group/remove", new RemoveMemberRequest("c", null, false)))
                        .isEqualTo(MessageCode.GROUP_CONFLICT + " another membership change is in progress");
                assertThat(first.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                        .startsWith(MessageCode.GROUP_NO_ANSWER + " " + NEW_ID + " does not answer on its peer port, ");
            }
        }
    }

    @Test
    @Order(2)
    void whatWouldLoseTheQuorumIsRefused() {
        members.stop("c");
        ClusterMember leader = members.member(members.leader()).member();
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> leader.status().members().stream()
                        .filter(one -> one.id().name().equals("c"))
                        .map(GroupStatus.Member::lastHeard)
                        .allMatch(heard -> heard.orElse(Duration.ZERO).toMillis() > 1500));

        assertThat(refused("/v1/group/remove", new RemoveMemberRequest(follower(), null, false)))
                .isEqualTo(
                        MessageCode.GROUP_QUORUM
                                + " the cluster would have 2 voters, and too few of them are up to date: c is behind or unreachable");
    }

    /** A follower with the enrolled key; two members have this key. */
    private static String follower() {
        return members.leader().equals("a") ? "b" : "a";
    }

    /** Returns code and text of the leader's refusal; the refusal changes nothing. */
    private static String refused(String path, Object request) {
        ClusterMember leader = members.member(members.leader()).member();
        try (AdminClient client =
                new AdminClient(members.configuration(members.leader()).admin().socket())) {
            CommandException refusal = catchThrowableOfType(
                    CommandException.class, () -> client.post(path, request, GroupReport.class, PATIENCE));
            assertThat(refusal).as(path).isNotNull();
            assertThat(leader.group().voters()).hasSize(3);
            return refusal.failures().get(0).code() + " "
                    + refusal.failures().get(0).detail();
        }
    }
}
