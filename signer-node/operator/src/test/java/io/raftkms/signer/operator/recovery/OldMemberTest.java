package io.raftkms.signer.operator.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OldMemberTest {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    @Test
    void memberThatAnswersIsNamed() throws Exception {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            OldMember alive = member("b", listener.getLocalPort());

            assertThatThrownBy(() -> OldMember.requireNoAnswer(List.of(member("a", 0), alive), LIMIT))
                    .isInstanceOf(CommandException.class)
                    .hasMessageContainingAll("RK-2554", "member b ", "127.0.0.1:" + listener.getLocalPort())
                    .satisfies(failed -> assertThat(((CommandException) failed).failures())
                            .singleElement()
                            .satisfies(one -> assertThat(one.code()).isEqualTo(MessageCode.RECOVERY_MEMBER_ANSWERS)));
        }
    }

    @Test
    void silenceIsRecordedAddressByAddress() throws Exception {
        int port = FreePorts.take();
        OldMember gone = member("a", port);

        assertThat(OldMember.requireNoAnswer(List.of(gone), LIMIT).get(gone))
                .singleElement()
                .asString()
                .startsWith("127.0.0.1:" + port + ": ");
    }

    @Test
    void membersOfAllSourcesAndOfTheOperatorAreAsked() {
        OldMember.PeerAddress known = new OldMember.PeerAddress("10.0.0.1", 26671);
        OldMember.PeerAddress typed = new OldMember.PeerAddress("10.0.0.9", 26671);
        RecoverySource source = new RecoverySource(
                java.nio.file.Path.of("a"),
                RecoverySource.Kind.DATA_DIRECTORY,
                "cluster-1",
                "a#0123456789abcdef",
                "00",
                "",
                List.of(),
                List.of(),
                List.of(new io.raftkms.consensus.storage.LogInspection.Known(
                        new io.raftkms.consensus.MemberId("b", "0123456789abcdee"),
                        new io.raftkms.consensus.names.SocketAddressText("10.0.0.1", 26670),
                        new io.raftkms.consensus.names.SocketAddressText("10.0.0.1", 26671))),
                List.of(),
                new VoteTimes(),
                Set.of(),
                List.of(),
                1,
                -1);

        List<OldMember> members = OldMember.of(
                List.of(source), List.of(new OldMember("b", List.of(typed)), new OldMember("c", List.of(typed))));

        assertThat(members)
                .extracting(OldMember::name)
                .containsExactly("a#0123456789abcdef", "b#0123456789abcdee", "c");
        assertThat(members.get(1).addresses()).contains(known, typed);
    }

    private static OldMember member(String name, int port) {
        return new OldMember(name, List.of(new OldMember.PeerAddress("127.0.0.1", port)));
    }
}
