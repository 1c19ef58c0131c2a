package io.raftkms.signer.service.chain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.CommitSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.service.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A leader with the real ledger, and a node at block 500 whose commits have signatures of the key up to block 480. */
@Timeout(60)
class MarkCheckTest {
    private static final String CHAIN = "chain-1";
    private static final long LAST = 480;
    private static final Command RESUME = new Command.Resume(new KeySelection.Every());

    private final FakeMember member = new FakeMember();
    private final RecordedKey key = new RecordedKey(1);
    private final KeyId keyId = new KeyId(CHAIN, key.publicKey());
    private final MarkCheck check = new MarkCheck(member, ChainReaders.of(this::chains), Runnable::run, () -> 7);

    @AutoClose
    private FakeNode node;

    @BeforeEach
    void begin() throws IOException {
        node = new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex());
        node.makes(0);
        node.isAt(500);
        node.signedIn(height -> height <= LAST, MarkCheckTest::precommit, this::sign);
        member.lead(1);
        member.commitAtOnce();
    }

    @Test
    void markBelowASignatureIsRefusedWithTheHeightAndTheNextStep() {
        assertThatThrownBy(() -> check.require(enrolment(300)).join()).satisfies(failed -> {
            Failure failure = failure(failed);
            assertThat(failure.code()).isEqualTo(MessageCode.MARK_BELOW_SIGNATURE);
            assertThat(failure.detail()).contains("block 480 on chain chain-1", "above height 300");
            assertThat(failure.toDo().orElseThrow())
                    .contains("import the state file")
                    .endsWith("raftkms state init --chain-id chain-1 --height 500");
        });
        assertThat(member.submitted).isEmpty();
    }

    @Test
    void markOfTheLastSignatureIsEnough() {
        HeightRoundStep exact = new HeightRoundStep(LAST, 0, Step.PRECOMMIT);

        assertThat(check.require(new Command.Enrol(keyId, new Enrolment.Floor(exact, Optional.empty())))
                        .join())
                .isEmpty();
        HeightRoundStep before = new HeightRoundStep(LAST, 0, Step.PREVOTE);
        assertRefused(check.require(new Command.Enrol(keyId, new Enrolment.Floor(before, Optional.empty()))));
    }

    @Test
    void chainIsNotNewForAKeyThatHasSigned() {
        assertRefused(check.require(new Command.Enrol(keyId, new Enrolment.NewChain(900))));
        KeyId other = new KeyId(CHAIN, new RecordedKey(2).publicKey());
        assertThat(check.require(new Command.Enrol(other, new Enrolment.NewChain(1)))
                        .join())
                .isEmpty();
    }

    @Test
    void repeatedCommandPassesOnceTheClusterHasSignedOn() {
        enrol(100);
        sign(LAST);

        assertThat(check.require(new Command.Enrol(keyId, new Enrolment.NewChain(900)))
                        .join())
                .isEmpty();
        assertThat(check.require(enrolment(100)).join()).isEmpty();
    }

    /** The chain is read while the key signs here: the newest commit is above the mark that the check began with. */
    @Test
    void signatureThatWasMadeHereMeanwhileRefusesNothing() {
        enrol(LAST - 1);
        MarkCheck late = new MarkCheck(
                member,
                ChainReaders.of(this::chains),
                task -> {
                    node.signedIn(
                            height -> {
                                if (height == LAST) {
                                    sign(LAST);
                                }
                                return height <= LAST;
                            },
                            MarkCheckTest::precommit,
                            this::sign);
                    task.run();
                },
                () -> 7);

        assertThat(late.require(RESUME).join()).isEmpty();
    }

    @Test
    void pausedKeyIsNotResumedBelowASignatureUntilItsMarkIsRaised() {
        enrol(300);
        member.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.empty())));

        assertThatThrownBy(() -> check.require(RESUME).join())
                .satisfies(failed -> assertThat(failure(failed).toDo().orElseThrow())
                        .contains("raftkms state raise --chain-id chain-1 --height 500"));
        assertThat(check.require(new Command.Resume(new KeySelection.Chain("chain-2")))
                        .join())
                .isEmpty();

        member.commit(new Command.Raise(keyId, floor(510)));
        assertThat(check.require(RESUME).join()).isEmpty();
    }

    @Test
    void raiseThatIsTooLowIsRefusedAndOneToTheSignatureIsNot() {
        enrol(300);

        assertRefused(check.require(new Command.Raise(keyId, floor(LAST - 1))));
        assertThat(check.require(new Command.Raise(keyId, floor(LAST))).join()).isEmpty();
    }

    /** The key of a lost cluster signs nothing until it is resumed, and only then the operator can raise its mark. */
    @Test
    void keyThatIsEnrolledAsPausedIsComparedWhenItIsResumed() {
        Command recovery = new Command.Enrol(keyId, floor(300), true);
        assertThat(check.require(recovery).join()).isEmpty();

        member.commit(recovery);
        assertRefused(check.require(RESUME));
    }

    @Test
    void sealedKeyIsLeftOutOfAResumeButComparedWhenItReturns() {
        enrol(300);
        member.commit(new Command.Seal(keyId));

        assertThat(check.require(RESUME).join()).isEmpty();
        assertRefused(check.require(new Command.Unseal(keyId, floor(301), false)));
        assertThat(check.require(new Command.Unseal(keyId, floor(LAST), false)).join())
                .isEmpty();
    }

    @Test
    void nodeThatCannotBeReadRefusesNothingAndIsNamed() {
        node.close();

        assertThat(check.require(enrolment(300)).join())
                .hasValueSatisfying(note -> assertThat(note)
                        .startsWith("could not check for signatures from ")
                        .contains("on chain chain-1: node 127.0.0.1:"));
    }

    @Test
    void leaderThatLostItsMajorityGivesNoAnswerAboutAKeyThatSignsHere() {
        enrol(300);
        FakeMember alone = new FakeMember();
        alone.commit(new Command.Enrol(keyId, floor(300)));
        MarkCheck lost = new MarkCheck(
                alone,
                ChainReaders.of(this::chains),
                task -> {
                    CompletableFuture<Void> run = CompletableFuture.runAsync(task);
                    await().until(() -> !alone.submitted.isEmpty());
                    alone.lastSubmitted().lose("no majority");
                    run.join();
                },
                () -> 7);

        assertThatThrownBy(() -> lost.require(RESUME).join())
                .satisfies(failed -> assertThat(failure(failed).code()).isEqualTo(MessageCode.NO_LEADER));
    }

    @Test
    void chainWithoutRpcIsNotRead() {
        MarkCheck without = new MarkCheck(member, ChainReaders.of(List::of), Runnable::run, () -> 7);

        assertThat(without.require(enrolment(1))).isCompletedWithValue(Optional.empty());
        assertThat(node.read).isEmpty();
    }

    private List<ChainSettings> chains() {
        return List.of(new ChainSettings(
                CHAIN, new KeyFormat.Hex(), false, Optional.of(new CommitSettings(node.uri(), false))));
    }

    private void enrol(long height) {
        member.commit(enrolment(height));
    }

    private Command enrolment(long height) {
        return new Command.Enrol(keyId, floor(height));
    }

    private static Enrolment.Floor floor(long height) {
        return new Enrolment.Floor(HeightRoundStep.endOf(height), Optional.empty());
    }

    /** The cluster signs the precommit that the chain has. */
    private void sign(long height) {
        CanonicalVote vote = precommit(height);
        member.commit(new Command.Reserve(keyId, new Reservation(vote.at().orElseThrow(), vote.signBytes())));
    }

    private ByteString sign(ByteString bytes) {
        return key.sign(bytes, Duration.ofSeconds(1)).join();
    }

    private static CanonicalVote precommit(long height) {
        return new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, CHAIN);
    }

    private static void assertRefused(CompletableFuture<?> answer) {
        assertThatThrownBy(answer::join)
                .satisfies(failed -> assertThat(failure(failed).code()).isEqualTo(MessageCode.MARK_BELOW_SIGNATURE));
    }

    private static Failure failure(Throwable failed) {
        assertThat(failed).isInstanceOf(CompletionException.class);
        return ((CommandException) failed.getCause()).failures().get(0);
    }
}
