package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.FakeMember;
import io.raftkms.signer.signing.leader.Rehearsal;
import java.security.SecureRandom;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

class WarmUpTest {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final WarmUp.Amount FEW = new WarmUp.Amount(5);
    /** A warm-up that is complete at once. */
    private static final WarmUp.Amount NO_SIGNATURES = new WarmUp.Amount(0);

    private final FakeMember member = new FakeMember();
    private final Rehearsal rehearsal = new Rehearsal(new SecureRandom());

    @Test
    void signsWithTheThrowAwayKeyAndWipesItWhoeverLeads() {
        try (WarmUp warmUp = new WarmUp(member, rehearsal, FEW)) {
            assertThat(rehearsal.sign(1).join()).isTrue();

            member.follow(FakeMember.B, 1);
            member.firstLeaderAtWork.complete(null);

            Awaitility.await().atMost(PATIENCE).until(() -> !signs());
            assertThat(member.submitted).isEmpty();
            assertThat(member.calls).isEmpty();
        }
    }

    @Test
    void newLeaderLeavesTheLogToRealRequests() {
        member.commitAtOnce();
        member.firstLeaderAtWork.complete(null);
        try (WarmUp warmUp = new WarmUp(member, rehearsal, FEW)) {
            member.lead(1);
            Awaitility.await().atMost(PATIENCE).until(() -> !signs());

            assertThat(member.submitted).isEmpty();
            assertThat(member.ledger().keys()).isEmpty();
        }
    }

    @Test
    void leavesTheProcessorToTheFirstElectionsUntilALeaderWasAtWork() {
        try (WarmUp warmUp = new WarmUp(member, rehearsal, NO_SIGNATURES)) {
            member.leadUnready(1);
            member.loseLeader(2);
            member.follow(FakeMember.B, 3);
            assertThat(signs())
                    .as("nothing began, not even what has nothing to do")
                    .isTrue();

            member.firstLeaderAtWork.complete(null);

            Awaitility.await().atMost(PATIENCE).until(() -> !signs());
        }
    }

    @Test
    void restsWhileThereIsNoLeader() {
        member.firstLeaderAtWork.complete(null);
        member.follow(FakeMember.B, 1);
        try (WarmUp warmUp = new WarmUp(member, rehearsal, new WarmUp.Amount(Integer.MAX_VALUE))) {
            assertThat(warmUp.isSigning()).isTrue();

            member.loseLeader(2);
            Awaitility.await().atMost(PATIENCE).until(() -> !warmUp.isSigning());

            member.follow(FakeMember.C, 2);
            assertThat(warmUp.isSigning()).isTrue();
        }
    }

    @Test
    void stopEndsIt() {
        member.firstLeaderAtWork.complete(null);
        WarmUp warmUp = new WarmUp(member, rehearsal, new WarmUp.Amount(Integer.MAX_VALUE));
        member.follow(FakeMember.B, 1);

        warmUp.close();

        assertThat(signs()).isFalse();
    }

    private boolean signs() {
        return rehearsal
                .sign(1)
                .handle((signed, failure) -> failure == null && signed)
                .join();
    }
}
