package io.raftkms.signer.daemon.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.cluster.TransferException;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.peer.PeerCallException;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.MemberPlaceBuilder;
import io.raftkms.signer.daemon.member.MemberKeys;
import io.raftkms.signer.daemon.status.Successors;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class KeyWatchTest {
    private final FakeMember member = new FakeMember();
    private final ManualScheduler scheduler = new ManualScheduler();
    private final AtomicLong nanos = new AtomicLong(7);
    private final RecordedKey key = new RecordedKey(1);
    private final KeyId keyId = new KeyId("chain-1", key.publicKey());
    private KeyWatch watch;
    private final VerifiedKey health = new VerifiedKey(key, key.publicKey(), nanos::get);
    private final Map<KeyId, VerifiedKey> configured = new HashMap<>(Map.of(keyId, health));

    @Test
    void keysAreTestedAtTheFirstLook() {
        watch();

        look();

        assertThat(key.asked).containsExactly(VerifiedKey.SELF_TEST);
        assertThat(member.candidacies).isEmpty();
        look();
        assertThat(key.asked).as("a key that signs is left alone").hasSize(1);
    }

    @Test
    void keyThatFailsForASecondMovesLeadershipToAMemberWithAllKeys() {
        enrol(keyId);
        member.lead(1);
        watch();
        look();
        key.fail(new KeyUnusableException("store gone"));
        health.selfTest(Duration.ofSeconds(1)).join();

        pass(Duration.ofMillis(999));
        assertThat(member.candidacies).isEmpty();
        assertThat(member.statusCalls).isEmpty();
        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, false)));
        member.answerStatus(FakeMember.C, facts(MemberFacts.Key.of(keyId, true)));
        pass(Duration.ofMillis(1));

        assertThat(member.candidacies).containsExactly(false);
        assertThat(member.transfers).extracting(FakeMember.Transfer::to).containsExactly(Optional.of(FakeMember.C));
    }

    @Test
    void oneSignatureThatDoesNotVerifyMovesLeadershipAtOnce() {
        enrol(keyId);
        member.lead(1);
        watch();
        look();
        key.signWrongly();
        assertThat(health.sign(ByteString.copyFromUtf8("vote"), Duration.ofSeconds(1)))
                .isCompletedExceptionally();
        key.repair();

        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, true)));
        look();

        assertThat(member.candidacies).containsExactly(false);
        assertThat(member.transfers).hasSize(1);
        look();
        assertThat(member.candidacies).as("it does not stand again").containsExactly(false);
    }

    @Test
    void missingKeyIsAnAlarmSoonerIfNoOtherMemberHasIt() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(KeyWatch.class);
        lines.start();
        logger.addAppender(lines);
        try {
            enrol(keyId);
            configured.clear();
            member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, true)));
            member.answerStatus(FakeMember.C, facts());
            watch();
            look();
            pass(Duration.ofMinutes(5));
            assertThat(lines.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN);

            member.answerStatus(FakeMember.B, facts());
            look();
            assertThat(lines.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN, Level.ERROR);

            lines.list.clear();
            member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, true)));
            look();
            pass(Duration.ofMinutes(6));
            assertThat(lines.list).extracting(ILoggingEvent::getLevel).containsExactly(Level.WARN, Level.ERROR);
        } finally {
            logger.detachAppender(lines);
        }
    }

    @Test
    void aKeyThatFailsIsAnAlarmInTheLogUntilItSignsAgain() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(KeyWatch.class);
        logger.setLevel(Level.INFO);
        lines.start();
        logger.addAppender(lines);
        try {
            enrol(keyId);
            watch();
            member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, true)));
            key.fail(new KeyUnusableException("store gone"));
            look();
            pass(Duration.ofSeconds(2));
            key.repair();
            look();
            look();
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }

        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "ALARM: RK-1206 the key of chain chain-1 does not sign: store gone; this member does not stand"
                                + " for election",
                        "this member can sign with every enrolled key again");
    }

    @Test
    void keyThatRecoversStandsForElectionAgain() {
        enrol(keyId);
        watch();
        key.fail(new KeyUnusableException("store gone"));
        look();
        pass(Duration.ofSeconds(2));

        key.repair();
        look();
        look();

        assertThat(member.candidacies).containsExactly(false, true);
    }

    @Test
    void memberWithoutTheKeyOfAnEnrolledChainDoesNotStand() {
        enrol(new KeyId("chain-2", new RecordedKey(2).publicKey()));
        watch();

        look();

        assertThat(member.candidacies).containsExactly(false);
        assertThat(member.transfers).as("a follower has nothing to hand over").isEmpty();
    }

    @Test
    void memberThatLacksKeysOrAnswersNonsenseDoesNotGetLeadership() {
        KeyId second = new KeyId("chain-2", new RecordedKey(2).publicKey());
        enrol(keyId);
        enrol(second);
        member.lead(1);
        watch();
        member.answerStatus(FakeMember.B, facts());
        member.answerStatus(FakeMember.C, new byte[] {'?'});
        look();
        assertThat(member.statusCalls).extracting(FakeMember.Call::to).contains(FakeMember.B, FakeMember.C);
        assertThat(member.transfers).isEmpty();

        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(second, true)));
        look();
        assertThat(member.transfers).isEmpty();

        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, true), MemberFacts.Key.of(second, true)));
        look();
        assertThat(member.transfers).extracting(FakeMember.Transfer::to).containsExactly(Optional.of(FakeMember.B));
    }

    @Test
    void oneHandoverIsUnderWayAtATimeAndAFailedOneIsRepeated() {
        enrol(new KeyId("chain-2", new RecordedKey(2).publicKey()));
        member.lead(1);
        watch();
        look();
        look();
        assertThat(member.statusCalls).as("both members asked once").hasSize(2);

        member.statusCalls.forEach(call -> call.reply().completeExceptionally(new PeerCallException("lost", null)));
        member.answerStatus(
                FakeMember.B, facts(MemberFacts.Key.of(new KeyId("chain-2", new RecordedKey(2).publicKey()), true)));
        look();
        assertThat(member.transfers).hasSize(1);
        member.transfers.get(0).moved().completeExceptionally(new TransferException("not up to date", null));
        look();
        assertThat(member.transfers).as("nothing is signed during an attempt").hasSize(1);
        pass(TransferAttempts.FIRST_PAUSE);
        assertThat(member.transfers).hasSize(2);

        member.transfers.get(1).moved().completeExceptionally(new TransferException("not up to date", null));
        pass(TransferAttempts.FIRST_PAUSE);
        assertThat(member.transfers).as("the next pause is longer").hasSize(2);
        pass(TransferAttempts.FIRST_PAUSE);
        assertThat(member.transfers).hasSize(3);
    }

    @Test
    void successorThatRefusesBeforeTheHandoverBeginsIsAskedAgainAtOnce() {
        leadWithoutAKeyOfB();

        member.transfers.get(0).moved().completeExceptionally(new TransferException("does not stand", null, false));
        look();

        assertThat(member.transfers).hasSize(2);
    }

    @Test
    void oldFailureDoesNotLengthenThePause() {
        leadWithoutAKeyOfB();
        member.transfers.get(0).moved().completeExceptionally(new TransferException("not up to date", null));
        pass(TransferAttempts.FORGOTTEN.plusSeconds(1));

        member.transfers.get(1).moved().completeExceptionally(new TransferException("not up to date", null));
        pass(TransferAttempts.FIRST_PAUSE);

        assertThat(member.transfers).hasSize(3);
    }

    private void leadWithoutAKeyOfB() {
        KeyId second = new KeyId("chain-2", key.publicKey());
        enrol(second);
        member.lead(1);
        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(second, true)));
        watch();
        look();
        assertThat(member.transfers).hasSize(1);
    }

    /** The key of a prepared chain, or that of a pending rotation. */
    @ParameterizedTest
    @ValueSource(strings = {"chain-2", "chain-1"})
    void keyThatOnlyAnotherMemberHasMovesLeadershipOnceItIsEnrolled(String chain) {
        KeyId next = new KeyId(chain, new RecordedKey(2).publicKey());
        enrol(keyId);
        member.lead(1);
        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, true), MemberFacts.Key.of(next, true)));
        watch();
        look();
        pass(Duration.ofMinutes(1));
        assertThat(member.transfers).isEmpty();
        assertThat(member.candidacies).isEmpty();

        enrol(next);
        look();

        assertThat(member.transfers).extracting(FakeMember.Transfer::to).containsExactly(Optional.of(FakeMember.B));
    }

    @Test
    void leaderThatIsReloadedFirstStaysIfTheOthersLoseTheKeyToo() {
        loseTheKeyByReload();

        member.answerStatus(FakeMember.B, facts());
        pass(KeyWatch.RELOAD_OF_OTHERS);

        assertThat(member.transfers).isEmpty();
        assertThat(member.candidacies).endsWith(true);
    }

    @Test
    void leaderThatAloneLosesAKeyByReloadHandsOverSoon() {
        loseTheKeyByReload();

        pass(KeyWatch.RELOAD_OF_OTHERS);

        assertThat(member.transfers).hasSize(1);
    }

    @Test
    void reloadDoesNotDelayTheHandoverForAnotherKey() {
        loseTheKeyByReload();

        enrol(new KeyId("chain-2", key.publicKey()));
        look();

        assertThat(member.transfers).hasSize(1);
    }

    private void loseTheKeyByReload() {
        enrol(keyId);
        member.lead(1);
        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, true)));
        member.answerStatus(FakeMember.C, facts());
        watch();
        look();
        configured.clear();
        look();
        assertThat(member.transfers).isEmpty();
    }

    @Test
    void keyThatArrivesWhileTheOthersAreAskedMovesNothing() {
        enrol(keyId);
        configured.clear();
        member.lead(1);
        watch();
        look();

        configured.put(keyId, health);
        List.copyOf(member.statusCalls).forEach(call -> call.reply().complete(facts(MemberFacts.Key.of(keyId, true))));

        assertThat(member.transfers).isEmpty();
    }

    /** For example, the chain has a new id, and no configuration contains the old one any more. */
    @Test
    void keyThatNobodyHasKeepsNobodyFromLeading() {
        enrol(keyId);
        enrol(new KeyId("old-1", key.publicKey()));
        member.lead(1);
        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, true)));
        member.answerStatus(FakeMember.C, facts(MemberFacts.Key.of(keyId, true)));
        watch();

        look();
        look();

        assertThat(member.candidacies).endsWith(true);
        assertThat(member.transfers).isEmpty();
    }

    @Test
    void keyThatFailsEverywhereKeepsNobodyFromLeading() {
        enrol(keyId);
        member.lead(1);
        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, false)));
        member.answerStatus(FakeMember.C, facts(MemberFacts.Key.of(keyId, false)));
        watch();
        key.fail(new KeyUnusableException("store gone"));
        look();

        pass(Duration.ofSeconds(2));

        assertThat(member.candidacies).endsWith(true);
        assertThat(member.transfers).isEmpty();
    }

    @Test
    void memberThatAloneLedWithAllKeysIsFollowedByOneThatHasTheMostOfThem() {
        enrol(keyId);
        enrol(new KeyId("chain-2", new RecordedKey(2).publicKey()));
        member.follow(FakeMember.B, 1);
        member.answerStatus(
                FakeMember.B,
                facts(
                        MemberFacts.Key.of(keyId, true),
                        MemberFacts.Key.of(new KeyId("chain-2", new RecordedKey(2).publicKey()), true)));
        watch();
        look();
        assertThat(member.candidacies).containsExactly(false);

        member.answerStatus(FakeMember.B, facts());
        look();
        member.statusCalls.forEach(call -> call.reply().completeExceptionally(new PeerCallException("lost", null)));

        assertThat(member.candidacies).containsExactly(false, true);
    }

    @Test
    void keyThatOnlyAMemberHasThatShouldNotLeadMovesLeadershipThere() {
        enrol(keyId);
        member.lead(1);
        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(keyId, false)));
        member.answerStatus(FakeMember.C, ofDrained(MemberFacts.Key.of(keyId, true)));
        watch();
        key.fail(new KeyUnusableException("store gone"));
        look();

        pass(Duration.ofSeconds(2));

        assertThat(member.transfers).extracting(FakeMember.Transfer::to).containsExactly(Optional.of(FakeMember.C));
    }

    @Test
    void chainWhoseKeyOnlyAnotherMemberHasIsNamedWhileNothingIsSignedOnIt() {
        KeyId second = new KeyId("chain-2", new RecordedKey(2).publicKey());
        enrol(keyId);
        enrol(second);
        member.lead(1);
        member.answerStatus(FakeMember.B, facts(MemberFacts.Key.of(second, true)));
        member.answerStatus(FakeMember.C, facts(MemberFacts.Key.of(keyId, true)));
        watch();

        look();

        assertThat(member.transfers).as("b signs with no more keys").isEmpty();
        assertThat(watch.warnings())
                .singleElement()
                .asString()
                .startsWith("RK-1211 nothing is signed on chain chain-2: its key works on b, but not on the leader a");
        member.follow(FakeMember.B, 2);
        look();
        assertThat(watch.warnings()).isEmpty();
    }

    private Successors successors() {
        return new Successors(
                member,
                () -> configured.entrySet().stream()
                        .map(one -> MemberFacts.Key.of(one.getKey(), MemberKeys.usable(one.getValue())))
                        .toList());
    }

    private void watch() {
        Successors successors = successors();
        Candidacy candidacy = new Candidacy(member, successors, Timeouts.LAN.budget(), nanos::get);
        // The loop's timer does not run: a move for keys must not wait for it.
        LeadershipLoop loop = LeadershipParts.loop(member, candidacy, successors, nanos::get);
        watch = new KeyWatch(
                member, candidacy, () -> Map.copyOf(configured), successors, loop::foundMoreKeys, nanos::get);
        watch.start(scheduler);
    }

    private void look() {
        scheduler.tick();
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
        look();
    }

    private void enrol(KeyId id) {
        member.commit(new Command.Enrol(id, new Enrolment.NewChain(1)));
    }

    private static byte[] ofDrained(MemberFacts.Key... keys) {
        MemberPlace drained = new MemberPlaceBuilder()
                .drained(true)
                .appliedIndex(1)
                .entryVersion(1)
                .build();
        return AdminJson.bytes(
                new MemberFactsBuilder("1").keys(List.of(keys)).place(drained).build());
    }

    private static byte[] facts(MemberFacts.Key... keys) {
        return AdminJson.bytes(new MemberFactsBuilder("1").keys(List.of(keys)).build());
    }
}
