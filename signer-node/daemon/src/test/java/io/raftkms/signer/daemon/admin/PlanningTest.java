package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.Claim;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.api.SignerFile;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.Holders;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.plan.Facts;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.plan.Intent;
import io.raftkms.signer.marks.plan.LinkedNodes;
import io.raftkms.signer.marks.plan.Planned;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader with the real ledger, and a node at block 500 whose commits have signatures of the key up to block 480. */
@Timeout(60)
class PlanningTest {
    private static final String CHAIN = "chain-1";
    private static final long LAST = 480;
    private static final Claim RESUME = new Claim.Resumption();

    private final FakeMember member = new FakeMember();
    private final RecordedKey key = new RecordedKey(1);
    private final KeyId keyId = new KeyId(CHAIN, key.publicKey());

    @AutoClose
    private FakeNode node;

    @BeforeEach
    void begin() throws IOException {
        node = new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex());
        node.makes(0);
        node.isAt(500);
        node.signedIn(height -> height <= LAST, PlanningTest::precommit, this::sign);
        member.lead(1);
        member.commitAtOnce();
    }

    @Test
    void markOfTheLastSignatureIsEnough() {
        Planned planned =
                plan(firstMark(new HeightRoundStep(LAST, 0, Step.PRECOMMIT))).join();
        // The key may have prevoted since, so it is enrolled without trust.
        assertThat(((Gate.Cleared) planned.plan()).commands())
                .hasExactlyElementsOfTypes(Command.Enrol.class, Command.Resume.class);
        assertThat(planned.unchecked()).isEmpty();
        assertThat(planned.result().orElseThrow().note()).isNotBlank();
        assertRefused(plan(firstMark(new HeightRoundStep(LAST, 0, Step.PREVOTE))));
        assertThat(member.submitted).isEmpty();
    }

    @Test
    void chainIsNotNewForAKeyThatHasSigned() {
        assertRefused(plan(new Claim.FirstMark(new Enrolment.NewChain(900))));
    }

    @Test
    void repeatedCommandPassesOnceTheClusterHasSignedOn() {
        enrol(100);
        sign(LAST);

        assertPasses(new Claim.FirstMark(floor(100)));
    }

    /** The chain is read while the key signs here: the newest commit is above the mark that the plan began with. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void signatureThatWasMadeHereMeanwhileRefusesNothing(boolean follows) {
        enrol(LAST - 1);
        if (follows) {
            member.follow(FakeMember.B, 2);
        }
        node.signedIn(
                height -> {
                    if (height == LAST) {
                        sign(LAST);
                    }
                    return height <= LAST;
                },
                PlanningTest::precommit,
                this::sign);

        assertPasses(RESUME);
    }

    @Test
    void pausedKeyIsNotResumedBelowASignatureUntilItsMarkIsRaised() {
        member.commit(new Command.Enrol(keyId, floor(300), true));

        assertThatThrownBy(() -> plan(RESUME).join())
                .satisfies(failed -> assertThat(failure(failed).advice().remedies())
                        .containsExactly(
                                Remedy.stopOtherSigner(CHAIN),
                                Remedy.run("state raise").chain(CHAIN).with("--height", 500)));

        member.commit(new Command.Raise(keyId, floor(500)));
        assertPasses(RESUME);
    }

    @Test
    void sealedKeyIsLeftOutOfAResumeButComparedWhenItReturns() {
        enrol(300);
        member.commit(new Command.Seal(keyId));

        assertPasses(RESUME);
        assertRefused(plan(file(301)));
        assertPasses(file(LAST));
    }

    @Test
    void nodeThatCannotBeReadRefusesNothingAndIsNamed() {
        node.close();

        assertThat(plan(file(300)).join().unchecked().orElseThrow()).contains("node 127.0.0.1:");
    }

    @Test
    void leaderThatLostItsMajorityGivesNoAnswerAboutAKeyThatSignsHere() {
        FakeMember alone = new FakeMember();
        alone.lead(1);
        alone.commit(enrolment(300));

        CompletableFuture<Planned> answer = plan(alone, RESUME);
        await().until(() -> !alone.reads.isEmpty());
        alone.reads.forEach(read -> read.complete(Optional.of("no majority")));

        assertThatThrownBy(answer::join)
                .satisfies(failed -> assertThat(failure(failed).code()).isEqualTo(MessageCode.NO_LEADER));
    }

    private void assertPasses(Claim claim) {
        assertThat(plan(claim).join().unchecked()).isEmpty();
    }

    private CompletableFuture<Planned> plan(Claim claim) {
        return plan(member, claim);
    }

    private CompletableFuture<Planned> plan(FakeMember on, Claim claim) {
        Planning planning = new Planning(
                on,
                () -> FirstMarks.ANY,
                TestParts.readers(this::chains),
                task -> new Thread(task).start(),
                Clock.systemUTC());
        Facts facts = planning.facts(
                keyId, RpcAddresses.NONE, () -> Holders.READY, () -> LinkedNodes.of(List.of()), Optional.empty());
        return planning.plan(Intent.of(keyId, claim, Statement.OLD_SIGNER_STOPPED), facts)
                .thenApply(planned -> {
                    planned.unattended().requireCleared();
                    return planned;
                });
    }

    private static Claim firstMark(HeightRoundStep at) {
        return new Claim.FirstMark(new Enrolment.Floor(at, Optional.empty()));
    }

    private static Claim file(long height) {
        byte[] content = ("{\"height\":\"" + height + "\",\"round\":0,\"step\":3}").getBytes(StandardCharsets.UTF_8);
        return new Claim.FromFiles(List.of(new SignerFile("", content)), false);
    }

    private List<ChainSettings> chains() {
        return List.of(new ChainSettings(
                CHAIN, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(node.uri(), false))));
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
