package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.ReceivingKey;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Offer;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Plan;
import io.raftkms.signer.signing.threshold.wire.ShareWire.PublicShare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reshare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Terms;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member c of a key with 2 of 3 shares does not follow the protocol. Member d has no share. */
@Timeout(120)
class ResharingIntruderTest {
    private ShareHolders members;
    private ShareOperator operator;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        members = new ShareHolders(directory, 2, 3);
        members.add("d");
        operator = new ShareOperator(members);
    }

    @AfterEach
    void stop() throws IOException {
        members.close();
    }

    private String id(String name) {
        return members.get(name).id.toString();
    }

    private PublicShare shareOf(String name) {
        KeyShare share = members.dealt.get(name.charAt(0) - 'a');
        return PublicShare.newBuilder()
                .setIndex(share.index())
                .setPoint(share.publicShare())
                .build();
    }

    private Terms.Builder refresh() {
        Terms.Builder terms = Terms.newBuilder().setBase(1).setThreshold(2);
        List.of("a", "b", "c").forEach(name -> terms.putHolders(id(name), shareOf(name)));
        return terms;
    }

    private Terms.Builder repair() {
        Reply ofD = members.call("c", "d", Call.newBuilder().setOffer(Offer.getDefaultInstance()))
                .join();
        return refresh().putNewcomers(id("d"), ofD.getHolding().getReceivingKey());
    }

    private Plan plan(Terms.Builder terms, long generation) {
        return Plan.newBuilder()
                .setTerms(terms)
                .setGeneration(generation)
                .putNewcomerIndices(id("d"), 4)
                .build();
    }

    private Reply ask(String to, Reshare.Step step, Plan plan) {
        Reshare.Builder call =
                Plans.step(step, plan).putDealers(id("a"), shareOf("a")).putDealers(id("c"), shareOf("c"));
        return members.call("c", to, Call.newBuilder().setReshare(call)).join();
    }

    private boolean getsAPart(Terms.Builder terms) {
        ask("a", Reshare.Step.PREPARE, plan(terms, 2));
        return !ask("a", Reshare.Step.PART, plan(terms, 2)).getValue().isEmpty();
    }

    @Test
    void withoutConsentAHolderDealsOnlyForAPlainRefresh() {
        assertThat(getsAPart(refresh())).isTrue();

        assertThat(getsAPart(repair())).isFalse();
        assertThat(getsAPart(refresh().setThreshold(3))).isFalse();
        assertThat(getsAPart(refresh().removeHolders(id("b")))).isFalse();
        assertThat(getsAPart(refresh().addAbsent(id("d")))).isFalse();
    }

    /** The owner of the CA's key can call under any member's name. */
    @Test
    void consentNamesEveryReceiverWithItsKey() {
        ByteString intruders = ReceivingKey.draw(new SecureRandom()).point();
        operator.repair("d", "a");

        assertThat(getsAPart(repair())).isTrue();
        assertThat(getsAPart(repair().putNewcomers(id("d"), intruders))).isFalse();
        assertThat(getsAPart(repair().putHolders(
                                id("b"),
                                shareOf("b").toBuilder().setPoint(intruders).build())))
                .isFalse();
        assertThat(getsAPart(repair().removeHolders(id("b")))).isFalse();
    }

    @Test
    void dealerGivesPartsOnlyForThePlanThatItHasPrepared() {
        ask("a", Reshare.Step.PREPARE, plan(refresh(), 2));

        assertThat(ask("a", Reshare.Step.PART, plan(refresh(), 3)).getRefusal()).contains("different resharing");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 256})
    void refusesAnIndexThatIsTakenOrWouldGiveTheKey(int index) {
        operator.repair("d", "a");
        Plan plan =
                plan(repair(), 2).toBuilder().putNewcomerIndices(id("d"), index).build();

        assertThat(ask("a", Reshare.Step.PREPARE, plan).getRefusal()).contains("plan is invalid");
    }

    @Test
    void refusesAGenerationThatWouldUseUpAllNumbers() {
        assertThat(ask("a", Reshare.Step.PREPARE, plan(refresh(), Long.MAX_VALUE))
                        .getRefusal())
                .contains("too high");
    }

    @Test
    void dealerOfAWrongPartIsNamedAndNothingIsStored() throws Exception {
        members.network = (from, to, call, deliver) -> deliver.get()
                .thenApply(
                        reply -> call.getReshare().getStep() == Reshare.Step.PART && from.equals("b") && to.equals("c")
                                ? reply.toBuilder()
                                        .setCommitments(1, reply.getCommitments(0))
                                        .build()
                                : reply);

        assertThatThrownBy(() -> operator.refresh("c")).hasMessageContaining("b: dealer c sent an invalid part");

        assertThat(operator.generations("a")).containsExactly(1L);
    }

    private void storeOnlyOnA(long generation) {
        storeOnlyOnA(plan(refresh(), generation));
    }

    private void storeOnlyOnA(Plan plan) {
        ask("c", Reshare.Step.PREPARE, plan);
        for (Reshare.Step step : List.of(Reshare.Step.PREPARE, Reshare.Step.COLLECT, Reshare.Step.STORE)) {
            assertThat(ask("a", step, plan).getRefusal()).isEmpty();
        }
    }

    @Test
    void keepsTheOldShareWhileNoMoreThanTheThresholdHaveANewOne() throws Exception {
        storeOnlyOnA(2);
        Plan plan = plan(refresh(), 2);
        ask("c", Reshare.Step.COLLECT, plan);
        ask("c", Reshare.Step.STORE, plan);
        members.remove("b");

        ask("a", Reshare.Step.FINISH, plan);

        assertThat(operator.generations("c")).containsExactly(2L, 1L);
        assertThat(operator.generations("a")).containsExactly(2L, 1L);
    }

    @Test
    void abandonedAttemptsAreDropped() throws Exception {
        LongStream.rangeClosed(2, 6).forEach(this::storeOnlyOnA);

        assertThat(operator.generations("a")).containsExactly(6L, 5L, 1L);
    }

    @Test
    void highestNumberOnOneMemberBlocksNoLaterRefresh() throws Exception {
        long highest = Plans.highestGeneration(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));
        storeOnlyOnA(highest);

        members.clockAhead = Duration.ofSeconds(1);

        assertThat(operator.refresh("b").generation()).isEqualTo(highest + 1);
    }

    @Test
    void memberThatOnlyClaimsAShareIsNoHolder() throws IOException {
        Holding ofB = members.call("d", "b", Call.newBuilder().setOffer(Offer.getDefaultInstance()))
                .join()
                .getHolding();
        members.network = (from, to, call, deliver) -> deliver.get()
                .thenApply(reply ->
                        to.equals("d") ? reply.toBuilder().setHolding(ofB).build() : reply);

        Terms.Builder claimed = refresh().removeHolders(id("b")).putHolders(id("d"), shareOf("b"));
        members.remove("b");

        assertThat(getsAPart(claimed)).isFalse();
    }

    @Test
    void memberThatWasLeftOutCannotClaimItsWayBackIn() throws Exception {
        List<String> holders = List.of("a", "b", "d");
        members.network = (from, to, call, deliver) -> deliver.get().thenApply(reply -> {
            List<KeyShare> ofD = members.get("d").own.share().orElseThrow().shares();
            return to.equals("c") && !ofD.isEmpty()
                    ? reply.toBuilder()
                            .setHolding(reply.getHolding().toBuilder()
                                    .setIndex(4)
                                    .putPublicShares(2, ofD.get(0).publicShare()))
                            .build()
                    : reply;
        });
        operator.untilDone(holders, on -> operator.reshare(2, holders, on));

        members.remove("c");

        assertThat(members.get("a").keys.status().facts().get(0).formerHolders())
                .isEmpty();
    }

    @Test
    void holderCannotSetANewcomersRecordFarAhead() {
        members.network = (from, to, call, deliver) -> deliver.get()
                .thenApply(reply -> to.equals("c") && reply.getFloorsCount() > 0
                        ? reply.toBuilder()
                                .setFloors(0, reply.getFloors(0).toBuilder().setHeight(1L << 62))
                                .build()
                        : reply);
        assertThatThrownBy(() -> operator.untilDone(List.of("a", "b"), on -> operator.repair("d", on)))
                .hasMessageContaining("d: c has recorded height");

        members.kill("c");
        operator.untilDone(List.of("a", "b"), on -> operator.repair("d", on));

        ByteString vote = members.reserved(1);
        assertThat(members.verifies(vote, members.get("d").sign(vote))).isTrue();
    }

    @Test
    void oneConsentDoesNotLetAnIntruderFillTheFile() {
        Terms.Builder terms = repair();
        operator.repair("d", "a");
        members.network = (from, to, call, deliver) ->
                (to.equals("c") && call.hasOffer()) || (from.equals("c") && call.hasReshare())
                        ? CompletableFuture.failedFuture(new IOException("no answer"))
                        : deliver.get();
        assertThatThrownBy(() -> operator.repair("d", "c")).hasMessageContaining("is unreachable");

        LongStream.rangeClosed(2, Resharing.MOST_GENERATIONS)
                .forEach(generation -> storeOnlyOnA(plan(terms, generation)));

        assertThat(ask("a", Reshare.Step.PREPARE, plan(terms, Resharing.MOST_GENERATIONS + 1))
                        .getRefusal())
                .contains("too many generations");
    }

    @Test
    void removedMemberThatHidItsShareCountsAsAFormerHolder() throws IOException {
        members.network = (from, to, call, deliver) -> deliver.get()
                .thenApply(reply ->
                        to.equals("c") ? reply.toBuilder().clearHolding().build() : reply);
        operator.check(List.of("a"));

        members.remove("c");

        assertThat(members.get("a").keys.status().facts().get(0).formerHolders())
                .containsExactly("c");
    }
}
