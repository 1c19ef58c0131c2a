package io.raftkms.consensus.hello;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.hello.HelloMessages.DurableState;
import io.raftkms.consensus.hello.HelloMessages.HelloFacts;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.LogPosition;
import io.raftkms.consensus.storage.PeersStore;
import io.raftkms.consensus.storage.RunRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member b was away, and its log ends at entry 10. */
class MissedGroupTest {
    private static final MemberId A = id("a");
    private static final MemberId B = id("b");
    private static final MemberId C = id("c");
    private static final MemberId D = id("d");
    private static final MemberId E = id("e");

    @TempDir
    Path data;

    private final List<GroupConfiguration> used = new ArrayList<>();
    private PeerEvidence evidence;
    private MissedGroup missed;

    @BeforeEach
    void open() throws Exception {
        PeersStore peers = PeersStore.open(
                new DataDirectory(data),
                new RunRecord(B, 1, start(B), false, Optional.empty(), 0),
                (fault, detail, cause) -> {
                    throw new AssertionError(fault.name() + ": " + detail, cause);
                });
        peers.updateDurably(file -> file.formedWith(Map.of(A, start(A), B, start(B), C, start(C))));
        evidence = new PeerEvidence(peers, System::nanoTime);
        missed = new MissedGroup(B, () -> Optional.of(new LogPosition(1, 10)), evidence, used::add);
    }

    @Test
    void usesAMembershipThatAMajorityOfItsVotersNames() {
        accept(D);

        missed.received(D, group(20, A, B, D));

        assertThat(used).containsExactly(group(20, A, B, D));
    }

    @Test
    void waitsForMoreMembersOfALargerCluster() {
        accept(D, E);
        GroupConfiguration five = group(20, A, B, C, D, E);

        missed.received(D, five);
        assertThat(used).isEmpty();
        missed.received(E, five);

        assertThat(used).containsExactly(five);
    }

    /** It was added and removed while b was away, and did not hear of its removal. */
    @Test
    void aRemovedMemberDoesNotBringItsMembershipBack() {
        accept(D, E);

        missed.received(E, group(20, A, B, C, E));
        missed.received(D, group(40, A, B, D));
        missed.received(E, group(20, A, B, C, E));

        assertThat(used).containsExactly(group(40, A, B, D));
    }

    @Test
    void aMemberWhoseGreetingWasNotAcceptedHasNoSay() {
        missed.received(D, group(20, A, B, D));

        assertThat(used).isEmpty();
    }

    @Test
    void ignoresWhatItsOwnLogReachesAndMembershipsWithoutEitherVote() {
        accept(A, D);

        missed.received(A, group(10, A, B, D));
        missed.received(D, group(20, A, C, D));
        missed.received(D, group(20, A, B));

        assertThat(used).isEmpty();
    }

    /** One has only the entry that begins the change, and each new leader repeats the membership in another entry. */
    @Test
    void countsReportsOfTheSameVotersFromDifferentEntries() {
        accept(D, E);

        missed.received(D, group(20, A, B, C, D, E));
        missed.received(E, group(21, A, B, C, D, E));

        assertThat(used).containsExactly(group(21, A, B, C, D, E));
    }

    @Test
    void reportsOnlyAMembershipThatNoLeaderCanDiscard() {
        List<MemberSettings.Member> members = group(20, A, B, D).members();
        HelloFacts behind = facts(B, 10);

        assertThat(missed.isReported(new GroupConfiguration(20, false, false, members), behind))
                .isTrue();
        assertThat(missed.isReported(new GroupConfiguration(20, true, true, members), behind))
                .isTrue();
        assertThat(missed.isReported(new GroupConfiguration(20, false, true, members), behind))
                .isFalse();
        assertThat(missed.isReported(group(20, A, B, D), facts(B, 20))).isFalse();
        assertThat(missed.isReported(group(20, A, B, D), facts(C, 10))).isFalse();
    }

    @Test
    void reportsTheBeginningOfAChangeOnceAnotherMemberHasReportedItsEnd() {
        GroupConfiguration begun =
                new GroupConfiguration(10, false, true, group(10, A, B, C, D).members());
        accept(D);
        assertThat(missed.isReported(begun, facts(C, 9))).isFalse();

        missed.received(D, group(11, A, B, C, D));

        assertThat(missed.isReported(begun, facts(C, 9))).isTrue();
    }

    private void accept(MemberId... members) {
        Stream.of(members)
                .forEach(member ->
                        evidence.accepted(facts(member, 30), new MembershipRole.Found(MembershipRole.UNKNOWN, false)));
    }

    private static GroupConfiguration group(long index, MemberId... voters) {
        return new GroupConfiguration(
                index,
                true,
                false,
                Stream.of(voters)
                        .map(id -> new MemberSettings.Member(id, "kms-" + id.name(), 26670, 26671))
                        .toList());
    }

    private static HelloFacts facts(MemberId member, long end) {
        DurableState forced = new DurableState(1, Optional.of(new LogPosition(1, end)));
        return new HelloFacts("c1", member, start(member), 1, start(member), false, true, Map.of(), forced, forced);
    }

    private static MemberId id(String name) {
        return new MemberId(name, "000000000000000" + name);
    }

    private static String start(MemberId member) {
        return (member.name() + "1").repeat(16);
    }
}
