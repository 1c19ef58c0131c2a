package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Problem;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.threshold.ShareHolders.Holder;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reshare;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Resharing among members that follow the protocol. With 3 of 4, two members on each generation could not sign. */
@Timeout(120)
@Tag("slow")
class ResharingTest {
    private static final List<String> NAMES = List.of("a", "b", "c", "d");
    private static final List<String> ABC = NAMES.subList(0, 3);

    private ShareHolders members;
    private ShareOperator operator;
    private long height;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        members = new ShareHolders(directory, 3, 4);
        operator = new ShareOperator(members);
    }

    @AfterEach
    void stop() throws IOException {
        members.close();
    }

    private void assertSigns(String leader) {
        ByteString vote = members.reserved(++height);
        assertThat(members.verifies(vote, members.get(leader).sign(vote))).isTrue();
    }

    private void assertOneShareEachOfTheKey() throws KeyFaultException {
        assertThat(Shares.combine(operator.oneShareEach()).orElseThrow().seed().orElseThrow())
                .isEqualTo(members.seed);
    }

    private Reshared repair(String newcomer) {
        return operator.untilDone(ABC, on -> operator.repair(newcomer, on));
    }

    private List<String> warnings(String name) {
        return members.get(name).keys.status().warnings().stream()
                .map(Problem::toString)
                .toList();
    }

    private void cut(Reshare.Step step, String... names) {
        members.network = (from, to, call, deliver) ->
                call.getReshare().getStep() == step && List.of(names).contains(to)
                        ? CompletableFuture.failedFuture(new IOException("cut"))
                        : deliver.get();
    }

    @Test
    void refreshMakesOldSharesUseless() throws Exception {
        assertSigns("a");

        Reshared done = operator.refresh("b");

        assertThat(done.generation()).isEqualTo(2);
        assertThat(done.holders()).containsOnlyKeys(NAMES);
        assertSigns("a");
        assertOneShareEachOfTheKey();
        assertThat(operator.giveTheKey(List.of(
                        members.dealt.get(0),
                        members.dealt.get(1),
                        members.get("c").stored().get(0))))
                .isFalse();
        assertThat(members.get("b").audit).containsExactly("dealt", "stored", "deleted");
    }

    @ParameterizedTest
    @EnumSource(names = {"PREPARE", "COLLECT", "PART", "STORE", "FINISH"})
    void refreshThatIsCutOffLosesNothingAndEndsByItself(Reshare.Step step) throws Exception {
        cut(step, "c", "d");
        assertThatThrownBy(() -> operator.refresh("a")).hasMessageContaining("RK-1223");
        members.network = ShareHolders.SOUND;
        for (String name : NAMES) {
            members.get(name).restart();
        }

        NAMES.forEach(this::assertSigns);
        operator.waitAWhile(NAMES);

        assertOneShareEachOfTheKey();
    }

    @Test
    void memberThatMissedTheLastStepDeletesItsOldShareByItself() throws Exception {
        cut(Reshare.Step.FINISH, "d");
        assertThatThrownBy(() -> operator.refresh("a")).hasMessageContaining("not deleted");
        assertThat(warnings("d")).singleElement().asString().startsWith("RK-1223");

        operator.check(List.of("d"));

        assertOneShareEachOfTheKey();
        assertThat(warnings("d")).isEmpty();
    }

    @Test
    void refreshLeavesAFileAloneThatTheOperatorHasReplaced() throws Exception {
        Files.write(members.get("c").file(), Files.readAllBytes(members.get("d").file()));

        assertThatThrownBy(() -> operator.refresh("a")).hasMessageContaining("has changed since the member read it");

        assertThat(members.get("a").stored()).hasSize(1);
        assertThat(members.get("c").file())
                .hasSameBinaryContentAs(members.get("d").file());
    }

    @ParameterizedTest
    @ValueSource(strings = {"nothing", "an old share", "a copy"})
    void repairNeedsTheConsentOfEveryDealer(String dHas) throws Exception {
        operator.refresh("a");
        members.get("d")
                .restartWith(
                        switch (dHas) {
                            case "an old share" -> members.dealt.subList(3, 4);
                            case "a copy" -> members.get("b").stored();
                            default -> List.of();
                        });

        assertThat(operator.repair("d", "a").dealers()).containsExactly("a");
        assertThat(operator.repair("d", "a").missing()).isEqualTo(2);
        assertThat(operator.repair("d", "c").missing()).isEqualTo(1);
        assertThat(operator.repair("d", "b"))
                .isEqualTo(new Reshared(
                        0,
                        3,
                        3,
                        Map.of("a", 1, "b", 2, "c", 3, "d", 4),
                        List.of(members.get("d").id + " at d:26671"),
                        ABC,
                        List.of(),
                        true));

        assertOneShareEachOfTheKey();
        assertThat(operator.repair("d", "a").dealers()).isEmpty();
        members.kill("a");
        assertSigns("d");
    }

    @Test
    void consentExpires() throws Exception {
        members.get("d").restartWith(List.of());
        operator.repair("d", "a");

        members.pass(Resharing.CONSENT);

        assertThat(operator.repair("d", "b").dealers()).containsExactly("b");
    }

    @Test
    void thresholdChangesAndTheMembersSignAtEveryStep() throws Exception {
        members.add("e");
        List<String> all = members.names();
        cut(Reshare.Step.STORE, "d", "e");
        assertThatThrownBy(() -> operator.untilDone(ABC, on -> operator.reshare(4, all, on)))
                .hasMessageContaining("is unreachable");
        members.get("a").restart();
        assertThat(members.get("a").stored()).extracting(KeyShare::threshold).containsExactly(4, 3);
        NAMES.forEach(this::assertSigns);
        members.network = ShareHolders.SOUND;

        operator.untilDone(ABC, on -> operator.reshare(4, all, on));

        assertOneShareEachOfTheKey();
        assertThat(operator.giveTheKey(operator.oneShareEach().subList(0, 3))).isFalse();
        assertThat(members.get("a").file()).content().contains("\"version\": 1", "\"threshold\": 4");
        assertThat(operator.reshare(4, all, "d").dealers()).isEmpty();
        all.forEach(this::assertSigns);
    }

    @Test
    void memberThatIsLeftOutSeesThatAfterOneSurvey() throws Exception {
        operator.untilDone(List.of("a", "d", "b"), on -> operator.reshare(2, ABC, on));
        ThresholdKeys leftOut = members.get("d").keys;
        assertThat(leftOut.status().facts().get(0).fitting()).isEqualTo(NAMES);

        leftOut.survey().join();

        assertThat(leftOut.status().facts().get(0).fitting()).containsExactly("d");
    }

    @Test
    void memberThatIsLeftOutMayDealAndGetsNoShare() throws Exception {
        operator.untilDone(List.of("a", "d", "b"), on -> operator.reshare(2, ABC, on));
        operator.waitAWhile(NAMES);
        assertThat(operator.generations("d")).containsExactly(1L);

        members.remove("d");

        assertOneShareEachOfTheKey();
        assertThat(warnings("a")).isEmpty();
    }

    @Test
    void receiverThatCannotWriteStopsTheRepairBeforeAnythingIsDealt() throws Exception {
        members.get("d").restartWith(List.of());
        operator.fillDisk("d");

        ABC.forEach(on -> assertThatThrownBy(() -> operator.repair("d", on))
                .hasMessageContaining("d: ")
                .hasMessageContaining("cannot be replaced"));

        assertThat(members.get("c").audit).containsExactly("consented", "failed");
        operator.freeDisk("d");
        assertThat(repair("d").generation()).isEqualTo(2);
    }

    @Test
    void failedAttemptsDoNotPileUp() throws Exception {
        cut(Reshare.Step.STORE, "d");
        for (int i = 0; i < 5; i++) {
            assertThatThrownBy(() -> operator.refresh("a")).hasMessageContaining("d: it is unreachable");
        }
        assertThat(operator.generations("b")).containsExactly(6L, 1L);

        members.network = ShareHolders.SOUND;
        operator.refresh("a");

        assertOneShareEachOfTheKey();
    }

    @Test
    void repairsFromFilesThatAnOlderVersionHasFilled() throws Exception {
        List<List<KeyShare>> splits = Stream.generate(() -> Shares.split(members.seed, 3, 3, new SecureRandom()))
                .limit(32)
                .toList();
        for (int i = 0; i < 3; i++) {
            List<KeyShare> file = new ArrayList<>();
            for (List<KeyShare> split : splits) {
                file.add(KeyShare.of(
                        members.key.publicKey(),
                        3,
                        i + 1,
                        32 - file.size(),
                        split.get(i).value()));
            }
            members.get(NAMES.get(i)).restartWith(file);
        }
        members.get("d").restartWith(List.of());

        repair("d");

        assertOneShareEachOfTheKey();
    }

    @Test
    void holderThatMissedARepairGetsItsShareWhenItIsBack() throws Exception {
        members.add("e");
        members.kill("d");
        assertThat(repair("e").absent()).containsExactly("d");
        operator.waitAWhile(ABC);
        assertThat(operator.generations("a")).containsExactly(2L, 1L);

        members.network = ShareHolders.SOUND;
        members.get("a").restart();
        operator.waitAWhile(members.names());

        assertOneShareEachOfTheKey();
    }

    @Test
    void newcomerDealsForHoldersThatHaveOnlyAGenerationFromBeforeItsTime() throws Exception {
        members.add("e");
        cut(Reshare.Step.STORE, "b", "d");
        assertThatThrownBy(() -> repair("e")).hasMessageContaining("is unreachable");

        members.network = ShareHolders.SOUND;
        operator.waitAWhile(members.names());

        assertOneShareEachOfTheKey();
    }

    @Test
    void repeatedRepairNamesTheHolderThatMissedItWhileAnotherIsDead() throws Exception {
        members.add("e");
        members.network = (from, to, call, deliver) ->
                to.equals("d") || (to.equals("b") && call.getReshare().getStep() == Reshare.Step.STORE)
                        ? CompletableFuture.failedFuture(new IOException("cut"))
                        : deliver.get();
        assertThatThrownBy(() -> repair("e")).hasMessageContaining("b: it is unreachable");
        members.kill("d");

        assertThatThrownBy(() -> repair("e")).hasMessageEndingWith("shares repair b -c FILE");
        operator.untilDone(List.of("a", "c", "e"), on -> operator.repair("b", on));

        members.remove("d");
        operator.check(members.names());
        assertOneShareEachOfTheKey();
    }

    @Test
    void periodicChecksDoNotDisturbARunningRepair() throws Exception {
        members.add("e");
        cut(Reshare.Step.STORE, "b", "c", "d");
        assertThatThrownBy(() -> operator.refresh("a")).hasMessageContaining("is unreachable");
        members.network = (from, to, call, deliver) -> {
            boolean midway = to.equals("e")
                    && Set.of(Reshare.Step.COLLECT, Reshare.Step.STORE)
                            .contains(call.getReshare().getStep());
            if (midway) {
                operator.check(NAMES);
                members.pass(Duration.ofSeconds(6));
                operator.check(NAMES);
            }
            return deliver.get();
        };
        operator.repair("e", "b");
        operator.waitAWhile(NAMES);

        assertThat(operator.repair("e", "a").missing()).isEqualTo(1);
        assertThat(operator.repair("e", "c").settled()).isTrue();

        assertOneShareEachOfTheKey();
    }

    @Test
    void shareOfARemovedMemberBecomesUselessAndTheStatusWarnsUntilThen() throws Exception {
        members.add("e");
        repair("e");
        KeyShare removed = members.remove("d").stored().get(0);
        members.get("a").restart();
        members.kill("e");
        operator.waitAWhile(ABC);
        assertThat(warnings("a"))
                .singleElement()
                .asString()
                .startsWith("RK-1227")
                .contains("when e is");

        members.network = ShareHolders.SOUND;
        operator.waitAWhile(members.names());

        List<KeyShare> present = operator.oneShareEach();
        assertThat(operator.giveTheKey(List.of(removed, present.get(0), present.get(1))))
                .isFalse();
        assertOneShareEachOfTheKey();
        assertThat(warnings("a")).isEmpty();
    }

    @Test
    void consentWaitsUntilTheNoncesOfARemovedHolderHaveExpired() throws Exception {
        members.add("e");
        long lastHeard = System.nanoTime();
        operator.check(NAMES);
        members.remove("d");
        Duration passed = ReshareCoordinator.DEPARTURE.minusSeconds(3);
        members.pass(passed);

        operator.repair("e", "a");

        assertThat(passed.plusNanos(System.nanoTime() - lastHeard))
                .isGreaterThanOrEqualTo(ReshareCoordinator.DEPARTURE);
        assertThat(repair("e").holders()).containsOnlyKeys("a", "b", "c", "e");
        assertSigns("a");
    }

    @Test
    void runningHolderIsNotExchangedForANewcomer() throws Exception {
        members.add("e");

        assertThatThrownBy(() -> operator.reshare(3, List.of("a", "b", "c", "e"), "a"))
                .hasMessageContaining("cluster replace");

        assertThat(members.get("a").audit).doesNotContain("consented");
    }

    @Test
    void holdersRememberWhoGotAShare() throws Exception {
        members.add("e");
        members.add("f");
        operator.check(members.names());
        repair("e");
        members.remove("d");
        operator.waitAWhile(members.names());

        assertThat(operator.generations("a")).containsExactly(3L);
        assertThat(members.get("a").keys.status().facts().get(0).recipients())
                .containsExactlyInAnyOrder("b", "c", "d", "e");
    }

    @Test
    void onlyAsManyHoldersAsTheThresholdNeedConsentForNewShares() throws Exception {
        operator.check(NAMES);
        members.remove("d");
        operator.waitAWhile(ABC);
        assertThatThrownBy(() -> operator.refresh("a")).hasMessageContaining("needs more than 3 members");
        assertThat(warnings("a"))
                .singleElement()
                .asString()
                .endsWith("reshare -c FILE --threshold 3 --holders a,b,c --allow-no-spare");

        assertThat(operator.untilDone(ABC, on -> operator.reshare(3, ABC, on)).generation())
                .isEqualTo(2);

        assertOneShareEachOfTheKey();
        assertThat(warnings("a")).isEmpty();
    }

    @Test
    void newcomerThatReplaysALoweredMarkNeedsNoConsentToTheLowering() throws Exception {
        Holder d = members.get("d");
        d.restartWith(List.of());
        members.reserved(1);
        members.reserved(5000);
        operator.check(NAMES);
        assertThat(d.keys.status().unacceptedLowerings()).isEmpty();
        ByteString afterReset = members.reservedAgain(2);
        for (String holder : ABC) {
            members.get(holder)
                    .keys
                    .acceptLowering(members.key.chainId(), HeightRoundStep.endOf(1))
                    .join();
        }

        repair("d");

        assertThat(d.keys.status().unacceptedLowerings()).isEmpty();
        assertThat(members.verifies(afterReset, d.sign(afterReset))).isTrue();
    }

    @Test
    void memberThatHasLostItsShareKeepsItsRecordUpToDate() throws Exception {
        Holder d = members.get("d");
        assertSigns("d");
        d.restartWith(List.of());
        members.reserved(5000);
        operator.check(NAMES);

        members.reservedAgain(2);

        assertThat(d.keys.status().unacceptedLowerings()).containsExactly(members.key.chainId());
    }

    @Test
    void newcomerRefusesWhatTheHoldersWouldRefuseWhateverItsLedgerSays() throws Exception {
        Holder d = members.get("d");
        d.restartWith(List.of());
        ByteString known = members.reserved(3);
        ABC.forEach(name -> members.get(name).apply(members.reserve(Requests.prevote(6))));
        Command.Reserve before = members.reserve(Requests.prevote(4));
        Command.Reserve after = members.reserve(Requests.prevote(5));
        d.apply(before);
        operator.check(NAMES);

        repair("d");

        assertThat(members.verifies(known, d.sign(known))).isTrue();
        d.apply(after);
        for (Command.Reserve hidden : List.of(before, after)) {
            assertThatThrownBy(d.sign(hidden.reservation().signBytes())::join)
                    .hasMessageContaining("recorded different bytes");
        }
    }
}
