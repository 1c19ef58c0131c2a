package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.daemon.calls.PeerCalls.NewestMembership;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeMembershipTest {
    private static final MemberId D = new MemberId("d", "0d0d0d0d0d0d0d0d");
    private static final List<String> NEWEST = List.of(FakeMember.SELF.toString(), D.toString());

    private final FakeMember member = new FakeMember();
    private final List<List<MemberSettings.Member>> saved = new ArrayList<>();
    private final Membership membership = began(group(), saved::add);

    @Test
    void memberWithoutALeaderAdmitsThoseThatWereAddedMeanwhile() {
        member.heardLeader(Duration.ofSeconds(9));
        member.answerStatus(FakeMember.B, AdminJson.bytes(new NewestMembership(7, NEWEST)));

        membership.askWithoutLeader();

        assertThat(member.admitted).containsExactlyInAnyOrder(FakeMember.SELF, D);
    }

    @Test
    void answersWithoutNewsChangeNothing() {
        member.heardLeader(Duration.ofSeconds(9));
        member.answerStatus(FakeMember.B, AdminJson.bytes(new MemberFactsBuilder("older").build()));
        member.answerStatus(FakeMember.C, AdminJson.bytes(new NewestMembership(0, NEWEST)));

        membership.askWithoutLeader();

        assertThat(member.statusCalls).hasSize(2);
        assertThat(member.admitted).isEmpty();
    }

    @Test
    void membershipWithoutThisMemberIsNoNews() {
        member.heardLeader(Duration.ofSeconds(9));
        member.answerStatus(FakeMember.B, AdminJson.bytes(new NewestMembership(7, List.of(D.toString()))));

        membership.askWithoutLeader();

        assertThat(member.admitted).isEmpty();
    }

    @Test
    void nobodyIsAskedWhileALeaderIsHeard() {
        membership.askWithoutLeader();

        assertThat(member.statusCalls).isEmpty();
    }

    @Test
    void namesTheMembersToOthers() {
        NewestMembership newest =
                membership.answer(FakeMember.B, Nothing.NOTHING).join();

        assertThat(newest.entry()).isZero();
        assertThat(newest.members())
                .containsExactlyInAnyOrder(
                        FakeMember.SELF.toString(), FakeMember.B.toString(), FakeMember.C.toString());
    }

    @Test
    void changedMembershipIsSavedOnce() {
        Membership fromOldFile = began(group().subList(0, 2), saved::add);

        fromOldFile.saveChange();
        fromOldFile.saveChange();

        assertThat(saved).containsExactly(group());
        assertThat(fromOldFile.drift()).isEmpty();
    }

    @Test
    void savesAChangeWithoutWaitingForThePeriodicCheck() {
        began(group().subList(0, 2), saved::add).changed();

        assertThat(saved).containsExactly(group());
    }

    @Test
    void triesToSaveAtShutdownButNotAfterward() {
        Membership fromOldFile = began(group().subList(0, 2), members -> {
            saved.add(members);
            throw new IOException("disk full");
        });

        fromOldFile.stop();
        assertThat(saved).containsExactly(group());

        fromOldFile.changed();
        assertThat(saved).hasSize(1);
    }

    @Test
    void membershipOfTheConfigurationIsNotSaved() {
        membership.saveChange();

        assertThat(saved).isEmpty();
    }

    @Test
    void whatCannotBeSavedIsReported() {
        Membership fromOldFile = began(group().subList(0, 2), members -> {
            throw new IOException("disk full");
        });

        fromOldFile.saveChange();

        assertThat(fromOldFile.drift())
                .singleElement()
                .asString()
                .contains("member c", "in the cluster but not in raftkms.toml");
    }

    private List<MemberSettings.Member> group() {
        return member.group().members();
    }

    private Membership began(List<MemberSettings.Member> known, Membership.MembershipStore saving) {
        return new Membership(member, known, saving, Duration.ofMillis(1500));
    }
}
