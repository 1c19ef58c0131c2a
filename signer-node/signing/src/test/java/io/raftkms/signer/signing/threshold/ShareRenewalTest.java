package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.threshold.ShareHolders.Holder;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Plan;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class ShareRenewalTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d");

    private ShareHolders members;
    private long height;

    /** With 3 of 4, two members on each generation could not sign. */
    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        members = new ShareHolders(directory, 3, 4);
    }

    @AfterEach
    void stop() throws IOException {
        members.close();
    }

    private void assertSigns(String leader) {
        ByteString vote = members.reserved(++height);
        assertThat(members.verifies(vote, members.get(leader).sign(vote))).isTrue();
    }

    private ThresholdKeys.Refreshed refresh(String on) {
        return members.get(on).keys.refresh(members.key).join();
    }

    private ThresholdKeys.Repaired repair(String on) {
        return members.get(on).keys.repair(members.key, "d").join();
    }

    private void assertOneShareEachOfTheKey() throws KeyFaultException {
        List<KeyShare> stored = new ArrayList<>();
        for (String name : NAMES) {
            assertThat(members.get(name).stored()).hasSize(1);
            stored.addAll(members.get(name).stored());
        }
        assertThat(Shares.combine(stored).orElseThrow().seed().orElseThrow()).isEqualTo(members.seed);
    }

    @Test
    void refreshMakesOldSharesUseless() throws Exception {
        assertSigns("a");

        assertThat(refresh("b")).isEqualTo(new ThresholdKeys.Refreshed(2, NAMES));

        assertSigns("a");
        assertOneShareEachOfTheKey();
        assertThat(Shares.combine(List.of(
                        members.dealt.get(0),
                        members.dealt.get(1),
                        members.get("c").stored().get(0))))
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"OFFER", "BEGIN", "PART", "COLLECT", "SETTLE"})
    void refreshThatIsCutOffLosesNothing(Call.QuestionCase step) throws Exception {
        members.network = (from, to, call, deliver) -> call.getQuestionCase() == step && to.compareTo("c") >= 0
                ? CompletableFuture.failedFuture(new IOException("cut"))
                : deliver.get();
        assertThatThrownBy(() -> refresh("a")).hasMessageContaining("does not answer");

        members.network = ShareHolders.SOUND;
        for (String name : NAMES) {
            members.get(name).restart();
        }

        NAMES.forEach(this::assertSigns);
        refresh("d");
        assertOneShareEachOfTheKey();
    }

    @Test
    void memberThatMissedTheLastStepDeletesItsOldShareByItself() throws Exception {
        members.network = (from, to, call, deliver) -> call.hasSettle() && to.equals("d")
                ? CompletableFuture.failedFuture(new IOException("cut"))
                : deliver.get();
        assertThatThrownBy(() -> refresh("a")).hasMessageContaining("d: it does not answer");
        assertThat(members.get("d").keys.status().warnings())
                .singleElement()
                .asString()
                .contains("not finished");

        members.get("d").keys.check();

        Awaitility.await().atMost(ShareHolders.LIMIT).untilAsserted(this::assertOneShareEachOfTheKey);
    }

    @Test
    void wrongPartOfOneMemberDestroysNothing() throws Exception {
        members.network = (from, to, call, deliver) -> deliver.get()
                .thenApply(reply -> call.hasPart() && from.equals("b") && to.equals("d")
                        ? reply.toBuilder()
                                .setValue(ByteString.copyFrom(new byte[96]))
                                .build()
                        : reply);

        assertThatThrownBy(() -> refresh("d")).hasMessageContaining("the old ones stay");

        for (String name : NAMES) {
            assertThat(members.get(name).stored())
                    .extracting(KeyShare::generation)
                    .containsExactly(2L, 1L);
            assertSigns(name);
        }
    }

    @Test
    void refreshLeavesAFileAloneThatTheOperatorHasReplaced() throws Exception {
        Files.write(members.get("c").file(), Files.readAllBytes(members.get("d").file()));

        assertThatThrownBy(() -> refresh("a")).hasMessageContaining("has changed since the member read it");

        assertThat(members.get("a").stored()).hasSize(1);
        assertThat(members.get("c").file())
                .hasSameBinaryContentAs(members.get("d").file());
    }

    @ParameterizedTest(name = "with an old share: {0}")
    @ValueSource(booleans = {false, true})
    void repairNeedsTheConsentOfEveryHelper(boolean old) throws Exception {
        refresh("a");
        members.get("d").restartWith(old ? members.dealt.subList(3, 4) : List.of());

        assertThat(repair("a")).isEqualTo(new ThresholdKeys.Repaired(false, 0, List.of("a"), 2));
        assertThat(repair("a").missing()).isEqualTo(2);
        assertThat(repair("c").missing()).isEqualTo(1);
        assertThat(repair("b")).isEqualTo(new ThresholdKeys.Repaired(true, 4, List.of("a", "b", "c"), 0));

        NAMES.forEach(name -> members.get(name).keys.check());
        Awaitility.await().atMost(ShareHolders.LIMIT).untilAsserted(this::assertOneShareEachOfTheKey);
        assertThat(members.get("d").stored().get(0).generation())
                .as("another than that of the lost share")
                .isEqualTo(3);
        assertThat(repair("a").helpers()).isEmpty();
        members.kill("a");
        assertSigns("d");
    }

    private Plan.Builder planOf(String... holders) {
        Plan.Builder plan =
                Plan.newBuilder().setId(ByteString.copyFromUtf8("theft")).setGeneration(1);
        for (String name : holders) {
            plan.putHolders(members.get(name).id.toString(), NAMES.indexOf(name) + 1);
        }
        return plan;
    }

    private Plan.Builder repairOfD(int index) {
        return planOf("a", "b", "c").setNewcomer(members.get("d").id.toString()).setNewcomerIndex(index);
    }

    private String refusal(String from, String to, Call.Builder call) {
        Reply reply = members.call(from, to, call).join();
        assertThat(reply.getValue()).isEmpty();
        return reply.getRefusal();
    }

    @Test
    void helperNeedsTheWordOfItsOwnOperator() {
        assertThat(refusal("b", "a", Call.newBuilder().setBegin(repairOfD(9))))
                .contains("its operator has not allowed");
        assertThat(refusal("d", "a", Call.newBuilder().setPart(repairOfD(9)))).isNotEmpty();
    }

    /** With 7, 6 and 5 for the three helpers, the parts would add up to the key. */
    @Test
    void helpersGivePartsOnlyForOnePlanThatTheNewcomerHasNotMade() throws Exception {
        members.get("d").restartWith(List.of());
        repair("a");
        repair("b");

        assertThat(refusal("d", "a", Call.newBuilder().setBegin(repairOfD(7))))
                .contains("only from one of its holders");
        assertThat(refusal("c", "a", Call.newBuilder().setBegin(repairOfD(7)))).isEmpty();
        assertThat(refusal("c", "b", Call.newBuilder().setBegin(repairOfD(6)))).isEmpty();
        assertThat(refusal("a", "b", Call.newBuilder().setPart(repairOfD(7)))).contains("another renewal");
        assertThat(refusal("d", "a", Call.newBuilder().setPart(repairOfD(7)))).contains("another renewal");
    }

    @Test
    void memberIsNeverItsOwnHelper() {
        Plan.Builder plan = planOf("a", "b", "c")
                .setNewcomer(members.get("b").id.toString())
                .setNewcomerIndex(1);

        assertThat(refusal("a", "b", Call.newBuilder().setCollect(plan))).contains("only from 3 other members");
    }

    @Test
    void keepsOldSharesWhileNoMoreThanTheThresholdHaveNewOnes() throws Exception {
        members.get("d").restartWith(List.of());
        Plan.Builder plan = planOf("a", "b", "c").setNextGeneration(2);
        for (Call.Builder step :
                List.of(Call.newBuilder().setBegin(plan), Call.newBuilder().setCollect(plan))) {
            NAMES.subList(0, 3)
                    .forEach(name -> assertThat(refusal("a", name, step)).isEmpty());
        }

        assertThat(refusal("a", "b", Call.newBuilder().setSettle(true))).contains("needs more than 3 members");

        assertThat(members.get("b").stored()).hasSize(2);
    }

    @Test
    void refusesAGenerationThatWouldUseUpAllNumbers() {
        Plan.Builder plan = planOf("a", "b", "c", "d").setNextGeneration(Long.MAX_VALUE);

        assertThat(refusal("a", "b", Call.newBuilder().setBegin(plan))).contains("too high");
    }

    @Test
    void newcomerRefusesWhatItsHelpersWouldRefuse() throws Exception {
        Holder d = members.get("d");
        d.restartWith(List.of());
        NAMES.subList(0, 3).forEach(name -> members.get(name).apply(members.reserve(Requests.prevote(5))));
        NAMES.subList(0, 3).forEach(this::repair);
        Command.Reserve hidden = members.reserve(Requests.prevote(4));

        d.apply(hidden);

        assertThatThrownBy(d.sign(hidden.reservation().signBytes())::join)
                .hasMessageContaining("has known other bytes");
    }
}
