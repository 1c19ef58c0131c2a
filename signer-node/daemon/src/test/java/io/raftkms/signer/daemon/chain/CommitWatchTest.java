package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.CommitSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** A leader with the real ledger, and a node whose blocks the test makes. The key is enrolled above block 99. */
@Timeout(60)
@Tag("slow")
class CommitWatchTest {
    private static final String CHAIN = "chain-1";
    private static final long FIRST = FakeNode.FIRST;
    private static final int SETTLING = 3;

    /** The first block for which there can be an alarm. */
    private static final long SETTLED = FIRST + SETTLING;
    /** The member's clock; the votes of the tests are a minute older. */
    private static final Instant MOVED_IN = Requests.TIME.plusSeconds(60);

    private final FakeMember member = new FakeMember();

    private final AtomicLong nanos = new AtomicLong(7);
    private final RecordedKey key = new RecordedKey(1);
    private final KeyId keyId = new KeyId(CHAIN, key.publicKey());
    private final String address = ConsensusAddress.of(key.publicKey()).hex();
    private final SignerMetrics metrics = new SignerMetrics();
    private final CommitWatch watch = InlineWatch.of(
            member, TestParts.readers(this::chains), metrics, nanos::get, Clock.fixed(MOVED_IN, ZoneOffset.UTC));
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(CommitWatch.class.getPackageName());
    private FakeNode node;
    private boolean stops;

    @BeforeEach
    void begin() throws IOException {
        logger.setLevel(Level.INFO);
        lines.start();
        logger.addAppender(lines);
        node = new FakeNode(CHAIN, address);
        node.makes(0);
        Enrolment floor = new Enrolment.Floor(HeightRoundStep.endOf(FIRST - 1), Optional.empty());
        member.commit(new Command.Enrol(keyId, floor));
        member.lead(1);
    }

    @AfterEach
    void end() {
        node.close();
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    @Test
    void anUnusableAddressOfOneChainLeavesTheOthersWatched() {
        ChainSettings odd = new ChainSettings(
                "a-odd",
                new KeyFormat.Hex(),
                false,
                Optional.of(TestParts.commits(List.of(URI.create("ftp://127.0.0.1:1")), false)),
                false,
                false);
        CommitWatch both = InlineWatch.of(
                member,
                TestParts.readers(() -> List.of(odd, chains().get(0))),
                metrics,
                nanos::get,
                Clock.fixed(MOVED_IN, ZoneOffset.UTC));

        both.check();

        assertThat(node.asked).contains("/status");
        assertThat(both.warnings())
                .map(Problem::line)
                .anyMatch(line -> line.contains("chain a-odd: an rpc address cannot be used"));
    }

    @Test
    void votesThatWereSignedHereAreInTime() {
        lookAt(FIRST);
        signUntil(FIRST + 5);
        lookAt(FIRST + 5);

        assertThat(metrics.text()).contains(total("in_time", 5), total("foreign", 0), total("unknown", 0));
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void signatureThatWasNotMadeHereIsAnAlarm() {
        member.commitAtOnce();
        lookAt(FIRST);
        signUntil(SETTLED);
        includeVoteOfACopy(SETTLED);
        includeVoteOfACopy(SETTLED + 1);
        lookAt(SETTLED + 2);

        String sentence = "RK-2515 chain chain-1: the commit of block %d contains a signature from %s that this"
                + " cluster did not create";
        assertThat(watch.warnings())
                .map(Problem::line)
                .containsExactly("ALARM: " + sentence.formatted(SETTLED + 1, address) + ". "
                        + CopiedKeyAlarm.advice(CHAIN, false));
        assertThat(lines.list)
                .singleElement()
                .satisfies(line -> assertThat(line.getLevel()).isEqualTo(Level.ERROR))
                .satisfies(line -> assertThat(line.getFormattedMessage())
                        .startsWith("ALARM: " + sentence.formatted(SETTLED, address)));
        assertThat(metrics.text()).contains(total("in_time", 3), total("foreign", 2));
        assertThat(isPaused()).isFalse();
    }

    @Test
    void foreignSignaturePausesTheKeyIfItShould() {
        member.commitAtOnce();
        stops = true;
        lookAt(FIRST);
        signUntil(SETTLED);
        includeVoteOfACopy(SETTLED);
        lookAt(SETTLED + 1);

        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .startsWith("ALARM: ")
                .contains("this cluster did not create");
        assertThat(isPaused()).isTrue();
    }

    @Test
    void keyThatIsResumedAfterTheAlarmNeverSignsWhereTheCopyHasSigned() {
        member.commitAtOnce();
        stops = true;
        lookAt(FIRST);
        signUntil(SETTLED);
        for (long height = SETTLED; height < SETTLED + 3; height++) {
            includeVoteOfACopy(height);
        }
        lookAt(SETTLED + 3);
        member.commit(new Command.Resume(new KeySelection.Every()));

        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(SETTLED + 2));
        reserve(precommit(SETTLED + 2, 0));
        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(SETTLED + 2));
    }

    @Test
    void alarmEndsWhenTheKeyIsResumed() {
        signsWithAlarm();
        includeVoteOfACopy(SETTLED);
        lookAt(SETTLED + 1);
        lookAt(SETTLED + 1);
        assertThat(watch.warnings()).map(Problem::line).anyMatch(line -> line.startsWith("ALARM"));

        member.commit(new Command.Resume(new KeySelection.Every()));
        lookAt(SETTLED + 1);

        assertThat(watch.warnings()).map(Problem::line).noneMatch(line -> line.startsWith("ALARM"));
    }

    @Test
    void alarmWhoseEntriesAreLostIsRepeatedUntilTheMarkIsRaisedAndTheKeyPaused() {
        stops = true;
        lookAt(FIRST);
        signUntil(SETTLED);
        includeVoteOfACopy(SETTLED);
        node.isAt(SETTLED + 1);
        CompletableFuture<Void> look = CompletableFuture.runAsync(watch::check);
        for (int entry = 1; entry <= 2; entry++) {
            int submitted = entry;
            await().until(() -> member.submitted.size() == submitted);
            if (entry == 1) {
                member.commit(member.lastSubmitted());
            } else {
                member.lastSubmitted().lose("no majority");
            }
        }
        assertThat(look).succeedsWithin(Duration.ofSeconds(30));
        assertThat(isPaused()).isFalse();

        member.commitAtOnce();
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
        lookAt(SETTLED + 1);

        assertThat(isPaused()).isTrue();
        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(SETTLED));
    }

    @Test
    void nextLeaderRaisesTheMarkThatTheLastOneCouldNot() {
        member.commitAtOnce();
        member.follow(FakeMember.B, 2);
        signUntil(SETTLED);
        includeVoteOfACopy(SETTLED);
        lookAt(SETTLED + 50);
        assertThat(mark().height()).isLessThan(SETTLED);

        member.lead(3);
        lookAt(SETTLED + 50);

        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(SETTLED));
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void keyThatIsEnrolledTooLowWhileTheLeaderReadsIsRaisedAtTheNextLook() {
        member.commitAtOnce();
        lookAt(FIRST);
        RecordedKey late = new RecordedKey(2);
        KeyId other = new KeyId(CHAIN, late.publicKey());
        try (FakeNode another =
                new FakeNode(CHAIN, ConsensusAddress.of(late.publicKey()).hex())) {
            another.makes(0);
            another.signedIn(
                    height -> height <= 5000,
                    height -> precommit(height, 0),
                    bytes -> late.sign(bytes, Duration.ZERO).join());
            another.isAt(9000);
            node.close();
            node = another;
            Enrolment floor = new Enrolment.Floor(HeightRoundStep.endOf(200), Optional.empty());
            member.commit(new Command.Enrol(other, floor));
            watch.check();
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }

        assertThat(member.ledger().key(other).orElseThrow().mark()).isEqualTo(HeightRoundStep.endOf(5000));
    }

    @Test
    void markThatWasLoweredOnPurposeStaysWhereItIs() {
        member.commitAtOnce();
        signUntil(FIRST + 6);
        member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        member.commit(new Command.Lower(keyId, HeightRoundStep.endOf(FIRST), true, "the chain was restarted"));
        lookAt(FIRST + 6);
        lookAt(FIRST + 6);

        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(FIRST));
    }

    @Test
    void afterALoweringOnlyANewVoteIsAnAlarm() {
        member.commitAtOnce();
        stops = true;
        signUntil(FIRST + 6);
        member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));
        member.commit(new Command.Lower(keyId, HeightRoundStep.endOf(FIRST), true, "the chain was restarted"));
        member.commit(new Command.Resume(new KeySelection.Every()));
        lookAt(FIRST);
        reserve(precommit(FIRST + 1, 100));

        lookAt(FIRST + 6);
        assertThat(isPaused()).as("by its own votes on the abandoned chain").isFalse();
        assertThat(mark().height()).isEqualTo(FIRST + 1);

        include(precommit(FIRST + 6, 120));
        lookAt(FIRST + 7);
        assertThat(isPaused()).isTrue();
        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(FIRST + 6));
    }

    @Test
    void ownVotesThatAreReadAgainAfterARollbackPauseNothing() {
        member.commitAtOnce();
        stops = true;
        lookAt(FIRST);
        signUntil(FIRST + 30);
        lookAt(FIRST + 30);

        for (long height = FIRST; height <= FIRST + 30; height++) {
            lookAt(height);
        }

        assertThat(member.submitted).isEmpty();
    }

    @Test
    void nodeThatShowsARealSignatureUnderAnotherVotePausesNothing() {
        signsWithAlarm();
        ByteString real =
                key.sign(precommit(FIRST, 0).signBytes(), Duration.ofSeconds(1)).join();
        for (long height = SETTLED; height < SETTLED + 8; height++) {
            node.signedIn(precommit(height, 120), real);
        }

        lookAt(SETTLED + 8);

        assertThat(metrics.text()).contains(total("unknown", 8));
        assertThat(member.submitted).isEmpty();
    }

    static Stream<Named<Function<KeyId, List<Command>>>> returns() {
        Command pause = new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty(), true));
        Enrolment.Floor floor = new Enrolment.Floor(HeightRoundStep.endOf(SETTLED), Optional.empty());
        return Stream.of(
                Named.of("resumed after an alarm", id -> List.of(pause, new Command.Resume(new KeySelection.Every()))),
                Named.of(
                        "moved out and back",
                        id -> List.of(new Command.Seal(id), new Command.Unseal(id, floor, false, true))),
                Named.of("imported again", id -> List.of(new Command.Raise(id, floor))),
                Named.of("restored from a copy", id -> List.of(new Command.Distrust(id))));
    }

    @ParameterizedTest
    @MethodSource("returns")
    void keyThatReturnsIsPausedOnlyByAVoteFromAfterItsReturn(Function<KeyId, List<Command>> commands) {
        signsWithAlarm();
        commands.apply(keyId).forEach(member::commit);
        for (long height = SETTLED; height < SETTLED + 8; height++) {
            includeVoteOfACopy(height);
        }

        lookAt(SETTLED + 8);
        assertThat(state().pause()).isEmpty();
        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(SETTLED + 7));

        include(precommit(SETTLED + 8, 120));
        lookAt(SETTLED + 9);
        assertThat(state().pausedForSecondSigner()).isTrue();
    }

    @Test
    void lastVotesOfARotatedKeyPauseNeitherKey() {
        signsWithAlarm();
        include(reserve(precommit(SETTLED, 120)));
        member.commit(new Command.Rotate(keyId, new RecordedKey(2).publicKey(), false));

        lookAt(SETTLED + 5);

        assertThat(member.ledger().keys())
                .hasSize(2)
                .allMatch(one -> one.pause().isEmpty());
    }

    @Test
    void operatorsPausesNeitherHideNorEraseTheCause() {
        signsWithAlarm();
        Command pause = new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty()));
        member.commit(pause);
        includeVoteOfACopy(SETTLED);
        lookAt(SETTLED + 1);
        member.commit(pause);
        assertThat(KeyReport.of(state()).secondSigner()).isTrue();

        member.commit(new Command.Resume(new KeySelection.Every()));
        assertThat(KeyReport.of(state()).secondSigner()).isNull();
    }

    @Test
    void readingContinuesAtTheOldestBlockThatTheNodeHas() {
        lookAt(FIRST);
        node.keepsFrom(5000);

        lookAt(5004);

        assertThat(metrics.text()).contains(total("missing", 4));
    }

    @Test
    void votesFromBeforeTheReadingBeganAreNoAlarm() {
        member.commitAtOnce();
        lookAt(FIRST);
        for (long height = FIRST; height < SETTLED; height++) {
            includeVoteOfACopy(height);
        }
        lookAt(SETTLED);

        assertThat(metrics.text()).contains(total("unknown", SETTLING), total("foreign", 0));
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void lastVotesOfTheStoppedSignerFromALaggingNodeRaiseTheMarkButNoAlarm() {
        member.commitAtOnce();
        stops = true;
        lookAt(FIRST);
        for (long height = FIRST; height < FIRST + 9; height++) {
            includeVoteOfACopy(height);
        }
        lookAt(FIRST + 9);

        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(FIRST + 8));
        assertThat(watch.warnings()).isEmpty();
        assertThat(isPaused()).isFalse();
    }

    @Test
    void voteFromAfterTheMoveInIsAnAlarmBeforeTheClusterHasSigned() {
        member.commitAtOnce();
        stops = true;
        lookAt(FIRST);
        include(precommit(SETTLED, 120));
        lookAt(SETTLED + 1);

        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .startsWith("ALARM: ");
        assertThat(isPaused()).isTrue();
    }

    @Test
    void searchForAKeyThatIsEnrolledLaterIsNotDoneByANodeThatLags() {
        member.commitAtOnce();
        lookAt(FIRST);
        lookAt(FIRST + 10);
        KeyId later = new KeyId(CHAIN, new RecordedKey(2).publicKey());
        member.commit(new Command.Enrol(later, new Enrolment.NewChain(1)));

        lookAt(FIRST + 2);

        assertThat(watch.warnings())
                .map(Problem::line)
                .anyMatch(line -> line.contains("older blocks have not been searched"));
    }

    @Test
    void failedSearchIsRepeatedWhileNewCommitsAreCompared() {
        member.commitAtOnce();
        includeVoteOfACopy(FIRST + 18);
        node.fail("/commit");
        lookAt(FIRST + 20);
        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("chain chain-1: older blocks have not been searched for signatures of " + address);

        node.recover();
        lookAt(FIRST + 21);
        assertThat(metrics.text()).contains(total("missing", 1));
        assertThat(mark()).as("within the pause").isEqualTo(HeightRoundStep.endOf(FIRST - 1));
        assertThat(watch.warnings()).hasSize(1);

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2));
        lookAt(FIRST + 21);
        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(FIRST + 18));
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void commitsThatWereSkippedAfterAnInterruptionAreSearched() {
        member.commitAtOnce();
        lookAt(FIRST);
        includeVoteOfACopy(FIRST + 1);
        for (int look = 0; look <= ChainFollower.MOST_BEHIND / ChainFollower.AT_ONCE; look++) {
            lookAt(FIRST + 150);
        }

        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(FIRST + 1));
    }

    @Test
    void severalCommitsAreRequestedAtOnce() {
        lookAt(FIRST);
        signUntil(FIRST + 6);
        CountDownLatch asked = new CountDownLatch(6);
        node.beforeCommit(block -> {
            asked.countDown();
            await().until(() -> asked.getCount() == 0);
        });

        lookAt(FIRST + 6);

        assertThat(metrics.text()).contains(total("in_time", 6));
    }

    @Test
    void commitWhoseEarlyCallFailsIsStillCompared() {
        lookAt(FIRST);
        signUntil(FIRST + 6);
        AtomicBoolean refused = new AtomicBoolean();
        node.beforeCommit(block -> {
            if (block == FIRST + 2 && !refused.getAndSet(true)) {
                throw new IllegalStateException("closes the connection");
            }
        });

        lookAt(FIRST + 6);

        assertThat(metrics.text()).contains(total("in_time", 6));
    }

    @Test
    void votesThatAreSignedWhileACheckWaitsAreKnownLater() {
        CommitWatch parallel = InlineWatch.withThreads(member, TestParts.readers(this::chains), metrics, nanos::get);
        await().until(() -> {
            parallel.check();
            return !parallel.observations().isEmpty();
        });
        node.hang();
        int before = node.asked.size();
        await().until(() -> {
            parallel.check();
            return node.asked.size() > before;
        });
        for (long height = FIRST; height < FIRST + 60; height++) {
            include(reserve(precommit(height, 0)));
            parallel.check();
        }

        node.isAt(FIRST + 60);
        node.recover();

        await().untilAsserted(() -> {
            parallel.check();
            assertThat(metrics.text()).contains(total("in_time", 60));
        });
    }

    @Test
    void missedVotesDoNotMakeEveryCommitReadTheValidators() {
        for (long height = FIRST; height < FIRST + 20; height++) {
            node.validatorsFrom(height, Map.of(address, 1L, FakeNode.OTHER, height));
        }
        lookAt(FIRST);

        lookAt(FIRST + 20);

        assertThat(metrics.text()).contains(total("missing", 20));
        assertThat(node.asked).containsOnlyOnce("/validators");
    }

    @Test
    void nodeThatPrunesEachBlockJustBeforeItIsReadIsStillWatched() {
        member.commitAtOnce();
        AtomicLong earliest = new AtomicLong(FIRST + 10);
        node.keepsFrom(earliest.get());
        node.beforeCommit(block -> {
            if (block == earliest.get()) {
                node.keepsFrom(earliest.incrementAndGet());
            }
        });
        lookAt(FIRST + 50);
        assertThat(watch.warnings())
                .map(Problem::line)
                .as("the search has ended")
                .isEmpty();

        earliest.set(FIRST + 60);
        node.keepsFrom(earliest.get());
        includeVoteOfACopy(FIRST + 85);
        lookAt(FIRST + 90);
        lookAt(FIRST + 90);

        assertThat(mark()).isEqualTo(HeightRoundStep.endOf(FIRST + 85));
    }

    @Test
    void votesBelowTheFloorAreNoAlarm() {
        member.commitAtOnce();
        lookAt(FIRST);
        signUntil(SETTLED);
        Enrolment.Floor floor = new Enrolment.Floor(HeightRoundStep.endOf(SETTLED + 10), Optional.empty());
        member.commit(new Command.Raise(keyId, floor));
        includeVoteOfACopy(SETTLED + 1);
        lookAt(SETTLED + 2);

        assertThat(metrics.text()).contains(total("foreign", 0));
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void voteThatAnotherMemberSignedIsNoAlarmEvenBeforeItIsAppliedHere() {
        lookAt(FIRST);
        signUntil(SETTLED);
        CanonicalVote vote = precommit(SETTLED, 0);
        include(vote);
        node.isAt(SETTLED + 1);

        CompletableFuture<Void> look = CompletableFuture.runAsync(watch::check);
        await().until(() -> !member.submitted.isEmpty());
        reserve(vote);
        member.commit(member.lastSubmitted());

        assertThat(look).succeedsWithin(Duration.ofSeconds(30));
        assertThat(metrics.text()).contains(total("in_time", SETTLING + 1), total("foreign", 0));
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void sealedKeyBelongsToAnotherSigner() {
        member.commitAtOnce();
        lookAt(FIRST);
        signUntil(SETTLED);
        member.commit(new Command.Seal(keyId));
        includeVoteOfACopy(SETTLED);
        lookAt(SETTLED + 1);

        assertThat(metrics.text()).contains(total("foreign", 0));
        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void signatureThatDoesNotVerifyProvesNothing() {
        member.commitAtOnce();
        lookAt(FIRST);
        signUntil(SETTLED);
        key.signWrongly();
        includeVoteOfACopy(SETTLED);
        lookAt(SETTLED + 1);

        assertThat(metrics.text()).contains(total("unknown", 1), total("foreign", 0));
        assertThat(member.submitted).as("no node makes the leader write").isEmpty();
    }

    @Test
    void votesThatAreMissedInARowAreAWarningUntilOneIsInTime() {
        lookAt(FIRST);
        reserve(precommit(FIRST + 1, 0));
        lookAt(FIRST + 3);

        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("102", address, "chain missed chain-1");
        assertThat(metrics.text()).contains(total("late", 1), total("missing", 2));

        include(reserve(precommit(FIRST + 3, 0)));
        lookAt(FIRST + 4);

        assertThat(watch.warnings()).isEmpty();
        assertThat(lines.list).as("only the record of missed blocks logs them").isEmpty();
    }

    @Test
    void onlyTheLeaderReadsButAFollowerKnowsWhatWasSigned() {
        member.follow(FakeMember.B, 2);
        lookAt(FIRST);
        signUntil(FIRST + 5);
        lookAt(FIRST + 4);
        assertThat(metrics.text()).contains(total("in_time", 0));

        member.lead(3);
        lookAt(FIRST + 4);
        lookAt(FIRST + 5);

        assertThat(metrics.text()).contains(total("in_time", 1));
    }

    @Test
    void nodeThatKeepsFailingIsNamedAndAskedLessOften() {
        node.fail();
        for (int failures = 1; failures < ChainFollower.TOLD_FAILURES; failures++) {
            lookAt(FIRST);
            lookAt(FIRST);
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1L << failures));
        }
        assertThat(watch.warnings()).isEmpty();

        lookAt(FIRST);

        assertThat(watch.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .startsWith("WARNING: chain chain-1: cannot check commits: node 127.0.0.1:")
                .contains("Internal error");
    }

    @Test
    void nodeThatVotesAgainIsReadBeforeTheBackOffEnds() {
        failUntilTheWarning();
        node.recover();
        lookAt(FIRST);
        assertThat(watch.warnings()).hasSize(1);

        include(reserve(precommit(FIRST, 0)));
        lookAt(FIRST + 1);

        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void votesShortenTheBackOffOnlyOnce() {
        failUntilTheWarning();
        include(reserve(precommit(FIRST, 0)));
        lookAt(FIRST + 1);
        node.recover();

        include(reserve(precommit(FIRST + 1, 0)));
        lookAt(FIRST + 2);

        assertThat(watch.warnings()).hasSize(1);
    }

    private void failUntilTheWarning() {
        node.fail();
        for (int failures = 0; failures < ChainFollower.TOLD_FAILURES; failures++) {
            nanos.addAndGet(Duration.ofMinutes(2).toNanos());
            lookAt(FIRST);
        }
    }

    @Test
    void aRelaysAbsentRpcIsAWarningAlsoOnTheUsualPort() {
        CommitWatch usual = failingBehindRelay(RelayNode.USUAL_RPC);
        CommitWatch named = failingBehindRelay(36_657);

        assertThat(usual.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("chain set chain-1", "--relay-rpc PORT")
                .doesNotContain("--no-relay-rpc");
        assertThat(usual.observations().get(0).trouble()).endsWith(AbsentRpc.WHY);
        assertThat(named.warnings())
                .map(Problem::line)
                .singleElement()
                .asString()
                .contains("cannot check commits");
    }

    private CommitWatch failingBehindRelay(int rpcPort) {
        CommitWatch failing = InlineWatch.of(
                member,
                new AbsentRpc().readers(keyId, rpcPort),
                new SignerMetrics(),
                nanos::get,
                Clock.fixed(MOVED_IN, ZoneOffset.UTC));
        for (int i = 0; i < ChainFollower.TOLD_FAILURES; i++) {
            failing.check();
            nanos.addAndGet(Duration.ofMinutes(2).toNanos());
        }
        return failing;
    }

    private void signsWithAlarm() {
        member.commitAtOnce();
        stops = true;
        lookAt(FIRST);
        signUntil(SETTLED);
        member.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        lookAt(SETTLED);
    }

    private KeyState state() {
        return member.ledger().key(keyId).orElseThrow();
    }

    private List<ChainSettings> chains() {
        CommitSettings commits = TestParts.commits(node.uri(), stops);
        return List.of(new ChainSettings(CHAIN, new KeyFormat.Hex(), false, Optional.of(commits)));
    }

    private void lookAt(long newest) {
        node.isAt(newest);
        watch.check();
    }

    /** From the first block to the one before this height, the cluster signs, and the commits contain the votes. */
    private void signUntil(long height) {
        for (long one = FIRST; one < height; one++) {
            include(reserve(precommit(one, 0)));
        }
    }

    private CanonicalVote reserve(CanonicalVote vote) {
        HeightRoundStep at = vote.at().orElseThrow();
        member.commit(new Command.Reserve(keyId, new Reservation(at, vote.signBytes())));
        return vote;
    }

    /** Another signer with the same key votes for the same block, but a moment later. */
    private void includeVoteOfACopy(long height) {
        include(precommit(height, 1));
    }

    private void include(CanonicalVote vote) {
        ByteString signed = key.sign(vote.signBytes(), Duration.ofSeconds(1)).join();
        node.signedIn(vote, signed);
    }

    private static CanonicalVote precommit(long height, int secondsLater) {
        return new CanonicalVote(
                Step.PRECOMMIT.messageType(),
                height,
                0,
                Requests.BLOCK,
                Requests.TIME.plusSeconds(secondsLater),
                CHAIN);
    }

    private HeightRoundStep mark() {
        return member.ledger().key(keyId).orElseThrow().mark();
    }

    private boolean isPaused() {
        return member.ledger()
                .key(keyId)
                .flatMap(state -> state.pause())
                .equals(Optional.of(new Pause(OptionalLong.empty(), /* copiedKey= */ true)));
    }

    private static String total(String result, long count) {
        return "raftkms_commits_total{chain=\"chain-1\",result=\"" + result + "\"} " + count;
    }
}
