package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Member;
import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.junit.jupiter.api.Test;

/** Member b starts. Its configuration lists a, b and c. */
class StoredGroupTest {
    private static final Member A = member("a");
    private static final Member B = member("b");
    private static final Member C = member("c");
    private static final Member D = member("d");
    private static final Set<MemberId> FOUNDERS = Set.of(A.id(), B.id(), C.id());

    @Test
    void usesTheConfiguredMembersWithoutALog() {
        StoredGroup stored = StoredGroup.of(List.of(), B.id(), List.of(A, B, C), FOUNDERS, FOUNDERS::contains);

        assertThat(stored)
                .isEqualTo(new StoredGroup(GroupConfiguration.configured(List.of(A, B, C)), List.of(), Set.of()));
    }

    @Test
    void prefersTheLogToTheConfiguredMembers() {
        StoredGroup stored = stored(List.of(A, B, D), List.of());

        assertThat(stored.group()).isEqualTo(new GroupConfiguration(7, false, false, List.of(A, B, D)));
        assertThat(stored.oldVoters()).isEmpty();
    }

    @Test
    void knowsBothSidesOfAChange() {
        StoredGroup stored = stored(List.of(A, C, D), List.of(A, B, C, D));

        assertThat(stored.group()).isEqualTo(new GroupConfiguration(7, false, true, List.of(A, C, D)));
        assertThat(stored.oldVoters()).containsExactly(A, B, C, D);
    }

    /** A joining member copies memberships from before its addition, whose members may be long gone. */
    @Test
    void ignoresAMembershipWithoutThisMember() {
        assertThat(stored(List.of(D), List.of()).group().ids()).containsOnly(A.id(), B.id(), C.id());
    }

    @Test
    void prefersAConfiguredAddress() {
        Member before = new Member(A.id(), "old-host", 26670, 26671);

        assertThat(stored(List.of(before, B, D), List.of()).group().members()).containsExactly(A, B, D);
    }

    @Test
    void prefersAConfigurationThatIsNewerThanTheLog() {
        List<Member> restored = List.of(A, B, C);

        assertThat(stored(restored, List.of(), List.of(A, B, C, D)).group().members())
                .containsExactly(A, B, C, D);
        assertThat(stored(restored, List.of(), List.of(A, B)).group().members()).containsExactly(A, B);
    }

    private static StoredGroup stored(List<Member> voters, List<Member> oldVoters) {
        return stored(voters, oldVoters, List.of(A, B, C));
    }

    private static StoredGroup stored(List<Member> voters, List<Member> oldVoters, List<Member> configured) {
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setIndex(7)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllPeers(peers(voters))
                        .addAllOldPeers(peers(oldVoters)))
                .build();
        return StoredGroup.of(List.of(entry), B.id(), configured, FOUNDERS, FOUNDERS::contains);
    }

    private static List<RaftPeerProto> peers(List<Member> members) {
        return members.stream()
                .map(member -> GroupLayout.peer(member).getRaftPeerProto())
                .toList();
    }

    private static Member member(String name) {
        return new Member(new MemberId(name, "000000000000000" + name), "kms-" + name, 26670, 26671);
    }
}
