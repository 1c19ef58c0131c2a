package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.marks.rpc.FakeNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What a signature in a commit causes if this cluster did not create it: a raised mark, an alarm, a pause. */
@Timeout(60)
@Tag("slow")
class ForeignSignatureTest extends CommitWatchFixture {
    private static final int SETTLING = 3;

    /** The first block for which there can be an alarm. */
    private static final long SETTLED = FIRST + SETTLING;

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

    private boolean isPaused() {
        return member.ledger()
                .key(keyId)
                .flatMap(state -> state.pause())
                .equals(Optional.of(new Pause(OptionalLong.empty(), /* copiedKey= */ true)));
    }
}
