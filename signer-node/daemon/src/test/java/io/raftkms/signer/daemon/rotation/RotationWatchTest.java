package io.raftkms.signer.daemon.rotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Doubt;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.TestRpc;
import io.raftkms.signer.signing.leader.RotationState;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member with a real ledger reads a simulated node, whose validator set changes at block 201. */
@Timeout(120)
class RotationWatchTest {
    private static final String CHAIN = "chain-1";
    private static final long CHANGE = 201;
    private static final ChainDefinition DEFINITION = new ChainDraft(CHAIN, "11".repeat(32), null)
            .next(new ChainDefinition.NextKey("22".repeat(32), null))
            .definition();
    private static final KeyId OLD = DEFINITION.key();
    private static final KeyId NEW = DEFINITION.rotated().orElseThrow().key();
    private static final ChainDefinition CANCELLED = DEFINITION.cancelling(DEFINITION.next());
    private static final ChainDefinition.NextKey LATER = new ChainDefinition.NextKey("33".repeat(32), null);
    /** Another rotation was begun after the cancellation. */
    private static final ChainDefinition REPLACED =
            new ChainDraft(CANCELLED).next(LATER).definition();

    private final FakeMember member = new FakeMember();
    private final List<String> redefined = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, ChainDefinition> rotating = new ConcurrentHashMap<>(Map.of(CHAIN, DEFINITION));
    private final List<URI> addresses = new ArrayList<>();
    /** The result of the last change of the definition. */
    private volatile ChainDefinition defined = DEFINITION;

    private FakeNode node;
    /** Runs its tasks on the caller's thread, so no read is ever late. */
    private RotationWatch watch;

    @BeforeEach
    void signWithTheOldKey() throws IOException {
        node = new FakeNode(CHAIN, PendingRotation.address(NEW));
        node.makes(0);
        node.isAt(CHANGE - 2);
        node.validators(set(OLD));
        node.validatorsFrom(CHANGE, set(NEW));
        addresses.add(node.uri());
        member.lead(1);
        member.commitAtOnce();
        member.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        member.commit(new Command.Enrol(OLD, new Enrolment.Floor(HeightRoundStep.endOf(100), Optional.empty())));
        member.commit(new Command.Confirm(OLD, state(OLD).awaitsConfirmation().orElseThrow(), CHANGE - 2));
        watch = watchOn(Runnable::run);
    }

    @AfterEach
    void stop() {
        node.close();
        threads.shutdownNow();
    }

    @Test
    void rotatesWhenTheNextBlockNeedsTheNewKeyAndNotBefore() {
        assertThat(follow()).isEqualTo(RotationState.NOT_DUE);
        assertThat(member.submitted).isEmpty();

        node.isAt(CHANGE - 1);
        assertThat(follow()).isEqualTo(RotationState.DONE);

        assertThat(state(OLD).sealed()).isTrue();
        assertThat(state(NEW).doubt()).isEmpty();
        assertThat(member.submitted).hasSize(1);
        assertThat(redefined).containsExactly(CHAIN);
        assertThat(watch.warnings()).isEmpty();
        rotating.clear();
        assertThat(follow()).as("for a relay that asks late").isEqualTo(RotationState.DONE);
    }

    @Test
    void followsTheChainToACancelledKeyAtTheSameBlock() {
        rotating.put(CHAIN, CANCELLED);
        assertThat(watch.nextKey(CHAIN)).contains(NEW.publicKey());
        assertThat(follow()).isEqualTo(RotationState.NOT_DUE);

        node.isAt(CHANGE - 1);

        assertThat(follow()).isEqualTo(RotationState.DONE);
        assertThat(state(NEW).doubt()).isEmpty();
        assertThat(defined.keys()).containsExactly(NEW);
    }

    @Test
    void followsTheChainToAnEarlierCancelledKeyAndKeepsTheLaterOne() {
        rotating.put(CHAIN, REPLACED);
        watch.check();
        assertThat(redefined).isEmpty();

        node.isAt(CHANGE);
        watch.check();
        rotating.put(CHAIN, defined);

        assertThat(follow()).isEqualTo(RotationState.DONE);
        assertThat(defined.key()).isEqualTo(NEW);
        assertThat(defined.expected()).contains(LATER);
    }

    @Test
    void aCompletedRotationEndsTheCancelledOnes() {
        KeyId later = REPLACED.rotated().orElseThrow().key();
        rotating.put(CHAIN, REPLACED);
        node.validatorsFrom(CHANGE, set(later));
        node.isAt(CHANGE - 1);

        assertThat(watch.follow(later)).isCompletedWithValue(RotationState.DONE);

        assertThat(defined.keys()).containsExactly(later);
    }

    @Test
    void theDefinitionFollowsASwitchToACancelledKeyThatHasOvertakenANewRotation() {
        rotating.put(CHAIN, REPLACED);
        member.commit(new Command.Rotate(OLD, NEW.publicKey(), false));

        watch.check();

        assertThat(defined.key()).isEqualTo(NEW);
    }

    @Test
    void dropsACancelledKeyThatAnotherValidatorUses() {
        rotating.put(CHAIN, CANCELLED);
        node.validators(Map.of(PendingRotation.address(OLD), 5L, PendingRotation.address(NEW), 1L));

        watch.check();

        assertThat(defined.keys()).containsExactly(OLD);
        assertThat(member.submitted).isEmpty();
    }

    @Test
    void aCancelledRotationDoesNotWarnAboutRpc() {
        rotating.put(CHAIN, CANCELLED);
        node.fail();

        assertThat(follow()).isEqualTo(RotationState.NOT_DUE);

        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void waitsAMomentForAnRpcNodeThatLacksTheLastBlock() {
        member.commit(new Command.Raise(OLD, new Enrolment.Floor(HeightRoundStep.endOf(CHANGE - 1), Optional.empty())));
        node.isAt(CHANGE - 1);
        node.answersOnce("/validators", 200, """
                {"result":{"block_height":"%d","total":"1","validators":[{"address":"%s","voting_power":"1"}]}}
                """.formatted(CHANGE - 1, PendingRotation.address(OLD)));

        assertThat(watchWithStoppedClock().follow(NEW)).isCompletedWithValue(RotationState.DONE);
    }

    @Test
    void aNodeThatIsStuckNeitherHidesTheChangeNorGoesUnnoticed() throws IOException {
        try (FakeNode stuck = new FakeNode(CHAIN, PendingRotation.address(NEW))) {
            stuck.validators(set(OLD));
            addresses.set(0, stuck.uri());
            assertThat(follow()).isEqualTo(RotationState.NOT_DUE);
            assertThat(watch.warnings()).singleElement().asString().contains("the validator has reached");

            stuck.isAt(state(OLD).mark().height() - 1);
            node.isAt(CHANGE - 1);
            addresses.add(node.uri());

            assertThat(follow()).isEqualTo(RotationState.DONE);
        }
    }

    @Test
    void keepsTheOldKeyIfAnotherValidatorHasRegisteredTheNewOne() {
        node.validators(Map.of(PendingRotation.address(OLD), 5L, PendingRotation.address(NEW), 1L));

        assertThat(follow()).isEqualTo(RotationState.NOT_DUE);

        assertThat(member.submitted).isEmpty();
        assertThat(watch.warnings()).singleElement().asString().contains("both keys are in the validator set");
    }

    @Test
    void believesNoNodeOfAnotherChain() {
        node.isAt(CHANGE);
        node.network("chain-2");

        assertThat(follow()).isEqualTo(RotationState.NOT_DUE);

        assertThat(member.submitted).isEmpty();
        assertThat(watch.warnings()).singleElement().asString().contains("chain-2");
    }

    @Test
    void aNewKeyThatHasSignedElsewhereNeedsAConfirmation() {
        node.isAt(CHANGE + 5);
        node.signedIn(CHANGE + 5);

        assertThat(follow()).isEqualTo(RotationState.DONE);

        assertThat(state(NEW).doubt()).map(Doubt::trust).contains(MarkTrust.NONE);
    }

    @Test
    void theLeaderCompletesARotationThatWasMissedAtItsSecondRead() {
        node.isAt(CHANGE);
        node.fail();
        assertThat(follow()).isEqualTo(RotationState.NOT_DUE);
        assertThat(watch.warnings()).hasSize(1);

        node.recover();
        watch.check();
        assertThat(member.submitted).isEmpty();
        assertThat(watch.warnings()).isEmpty();
        watch.check();

        assertThat(member.ledger().hasRotated(OLD, NEW.publicKey())).isTrue();
        assertThat(redefined).containsExactly(CHAIN);
    }

    @Test
    void aNewLeaderReplacesTheDefinitionThatTheLastOneLeft() {
        member.commit(new Command.Rotate(OLD, NEW.publicKey(), false));

        watch.check();

        assertThat(redefined).containsExactly(CHAIN);
        assertThat(node.asked).isEmpty();
    }

    @Test
    void withoutALeaderTheNodeMustAskAgain() {
        node.isAt(CHANGE - 1);
        member.loseLeader(2);
        assertThat(follow()).isEqualTo(RotationState.DUE);

        member.lead(3);
        assertThat(follow()).isEqualTo(RotationState.DONE);
    }

    @Test
    void aFollowerAsksTheLeaderAndAnswersOnlyOnceItHasTheEntry() {
        node.isAt(CHANGE - 1);
        member.follow(FakeMember.B, 2);
        member.answerStatus(FakeMember.B, AdminJson.bytes(new PeerCalls.AppendReply(true, null)));
        RotationWatch patient = watchWithStoppedClock();

        CompletableFuture<RotationState> state =
                CompletableFuture.supplyAsync(() -> patient.follow(NEW).join(), threads);
        await().atMost(Duration.ofMinutes(1)).until(() -> !member.statusCalls.isEmpty());
        assertThat(state).isNotDone();
        member.commit(new Command.Rotate(OLD, NEW.publicKey(), false));

        assertThat(state.join()).isEqualTo(RotationState.DONE);
        assertThat(member.statusCalls).hasSize(1);
    }

    @Test
    void aRotationThatTheLedgerRefusesDoesNotHoldTheNode() {
        member.commit(new Command.Enrol(NEW, new Enrolment.NewChain(1)));
        member.commit(new Command.Seal(NEW));
        node.isAt(CHANGE - 1);

        assertThat(follow()).isEqualTo(RotationState.NOT_DUE);

        assertThat(watch.warnings()).singleElement().asString().contains("the new key is sealed");
    }

    @Test
    void aValidatorThatAnotherSignerHasIsNotRotated() {
        member.commit(new Command.Seal(OLD));
        node.isAt(CHANGE);

        assertThat(follow()).isEqualTo(RotationState.NOT_DUE);
        watch.check();

        assertThat(node.asked).isEmpty();
    }

    @Test
    void theNodeWaitsOnlyOnceForRpcThatHangsAndAgainWhenItIsFast() {
        RotationWatch threaded = watchOn(threads);
        node.hang();
        assertThat(threaded.follow(NEW).join()).isEqualTo(RotationState.NOT_DUE);

        assertThat(threaded.follow(NEW)).isCompletedWithValue(RotationState.NOT_DUE);
        assertThat(threaded.warnings()).singleElement().asString().contains("RPC is slow");

        node.recover();
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            threaded.check();
            return threaded.warnings().isEmpty();
        });
    }

    private RotationState follow() {
        return watch.follow(NEW).join();
    }

    private RotationWatch watchOn(Executor executor) {
        return watch(executor, System::nanoTime);
    }

    private RotationWatch watchWithStoppedClock() {
        return watch(Runnable::run, () -> 0);
    }

    private RotationWatch watch(Executor executor, LongSupplier nanoTime) {
        return new RotationWatch(
                member,
                () -> rotating,
                chainId -> Optional.of(TestRpc.chain(chainId, addresses, Duration.ofMinutes(1))),
                new RotationEntries(member, nanoTime),
                (chainId, change) -> {
                    redefined.add(chainId);
                    defined = change.apply(rotating.get(chainId));
                },
                executor,
                nanoTime);
    }

    private KeyState state(KeyId key) {
        return member.ledger().key(key).orElseThrow();
    }

    private static Map<String, Long> set(KeyId own) {
        return Map.of(PendingRotation.address(own), 1L, FakeNode.OTHER, 9L);
    }
}
