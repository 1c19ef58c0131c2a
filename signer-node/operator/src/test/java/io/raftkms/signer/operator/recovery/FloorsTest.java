package io.raftkms.signer.operator.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.storage.LogInspection;
import io.raftkms.consensus.storage.StateInspection;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.operator.recovery.RecoverySource.SeenKey;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FloorsTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final KeyId OTHER = new KeyId("chain-2", new RecordedKey(2).publicKey());

    @Test
    void floorIsTheHighestOfAllSourcesAndTheMargin() {
        Floors floors = Floors.of(
                List.of(
                        source("a", seen(KEY, 90, false, false), seen(OTHER, 7, false, false)),
                        source("b", seen(KEY, 120, false, false)),
                        source("c", seen(KEY, 100, false, false))),
                50);

        assertThat(floors.keys()).hasSize(2);
        assertThat(floors.keys().get(0)).satisfies(key -> {
            assertThat(key.key()).isEqualTo(KEY);
            assertThat(key.floor()).isEqualTo(HeightRoundStep.endOf(170));
            assertThat(key.highestFrom()).isEqualTo(Path.of("b"));
        });
        assertThat(floors.keys().get(1).floorHeight()).isEqualTo(57);
    }

    @Test
    void watermarkOfOneSourceCountsForAKeyThatAnotherOneNames() {
        RecoverySource watermark = source("b", List.of(), StateInspection.Mark.nameOf(KEY), 300);

        Floors floors = Floors.of(List.of(source("a", seen(KEY, 90, false, false)), watermark), 10);

        assertThat(floors.keys().get(0).floorHeight()).isEqualTo(310);
        assertThat(floors.keys().get(0).highestFrom()).isEqualTo(Path.of("b"));
        assertThat(floors.unnamed()).isEmpty();
    }

    @Test
    void marksOfUnknownKeysAreNotForgotten() {
        RecoverySource watermark = source("b", List.of(), "00ff", 300);

        assertThat(Floors.of(List.of(source("a", seen(KEY, 1, false, false)), watermark), 1)
                        .unnamed())
                .singleElement()
                .satisfies(mark -> assertThat(mark.at().height()).isEqualTo(300));
        assertThatThrownBy(() -> Floors.of(List.of(watermark), 1))
                .satisfies(failed -> assertCode(failed, MessageCode.RECOVERY_NOTHING_FOUND))
                .hasMessageContainingAll("RK-2557", "1 watermark record");
    }

    @Test
    void sealAndPauseOfAnySourceStay() {
        Floors floors = Floors.of(
                List.of(
                        source("a", seen(KEY, 90, true, false)),
                        source("b", seen(KEY, 120, false, true)),
                        source("c", seen(KEY, 100, false, false))),
                1);

        assertThat(floors.keys().get(0).sealed()).isTrue();
        assertThat(floors.keys().get(0).pausedBefore()).isTrue();
    }

    @Test
    void onlyALaterCommittedEntryLiftsASealOrAPause() {
        RecoverySource stopped = source("a", seen(KEY, 90, true, true));
        for (long committed : new long[] {-1, 1, 2}) {
            RecoverySource later = new RecoverySource(
                    Path.of("b"),
                    RecoverySource.Kind.DATA_DIRECTORY,
                    "cluster-1",
                    "b#0123456789abcdef",
                    "00",
                    "entry 9",
                    List.of(seen(KEY, 120, false, false)),
                    List.of(),
                    List.of(),
                    List.of(),
                    new VoteTimes(),
                    Set.of(),
                    List.of(),
                    9,
                    committed);
            Floors.RecoveredKey key =
                    Floors.lowerBounds(List.of(stopped, later)).keys().get(0);

            assertThat(List.of(key.sealed(), key.pausedBefore())).containsOnly(committed <= stopped.lastIndex());
            assertThat(key.floor()).isEqualTo(HeightRoundStep.endOf(120));
        }
    }

    @Test
    void heightsThatAreNoneAreRefused() {
        List<RecoverySource> highest = List.of(source("a", seen(KEY, Long.MAX_VALUE - 10, false, false)));

        assertThat(Floors.of(highest, 10).keys().get(0).floorHeight()).isEqualTo(Long.MAX_VALUE);
        assertThatThrownBy(() -> Floors.of(highest, 11))
                .satisfies(failed -> assertCode(failed, MessageCode.RECOVERY_FLOOR_OVERFLOW))
                .hasMessageContaining("the key of chain chain-1 is at height ")
                .hasMessageContaining("maximum height");
        for (long margin : new long[] {Long.MIN_VALUE, -1, 0, Floors.MAX_MARGIN + 1, Long.MAX_VALUE}) {
            assertThatIllegalArgumentException().isThrownBy(() -> Floors.of(highest, margin));
        }
    }

    @Test
    void sourceOfAnotherClusterIsRefused() {
        RecoverySource foreign = new RecoverySource(
                Path.of("x"),
                RecoverySource.Kind.BUNDLE,
                "cluster-9",
                "x#0123456789abcdef",
                "00",
                "",
                List.of(seen(KEY, 999, false, false)),
                List.of(),
                List.of(),
                List.of(),
                new VoteTimes(),
                Set.of(),
                List.of(),
                1,
                -1);

        assertThatThrownBy(() -> Floors.of(List.of(source("a", seen(KEY, 1, false, false)), foreign), 1))
                .satisfies(failed -> assertCode(failed, MessageCode.RECOVERY_SOURCE_FOREIGN))
                .hasMessageContaining("x belongs to cluster cluster-9");
    }

    @Test
    void aMissingStateFileCountsUnlessAnIntactSourceIsFurther() {
        RecoverySource lacking = at(10, List.of(), Set.of(KEY));

        assertThat(Floors.lacksStateFile(List.of(lacking, at(10, List.of(), Set.of())), KEY))
                .isTrue();
        assertThat(Floors.lacksStateFile(List.of(lacking, at(20, List.of("a gap"), Set.of())), KEY))
                .isTrue();
        assertThat(Floors.lacksStateFile(List.of(lacking, at(20, List.of(), Set.of(KEY))), KEY))
                .isTrue();
        assertThat(Floors.lacksStateFile(List.of(lacking, at(20, List.of(), Set.of())), KEY))
                .isFalse();
    }

    @Test
    void theDefinitionFollowsASwitchThatTheSourcesShow() {
        String next = new RecordedKey(77).publicKey().hex();
        ChainDefinition pending = new ChainDraft(KEY.chainId(), KEY.publicKey().hex(), null)
                .next(new ChainDefinition.NextKey(next, null))
                .definition();
        ChainDefinition rotated = pending.rotated().orElseThrow();
        RecoverySource before = source("a", seen(KEY, 5, false, false));
        RecoverySource after = source("b", seen(KEY, 9, true, false), seen(rotated.key(), 9, false, false));

        assertThat(Floors.of(List.of(before), 1).inEffect(pending)).isEqualTo(pending);
        assertThat(Floors.of(List.of(before, after), 1).inEffect(pending)).isEqualTo(rotated);
    }

    @Test
    void onlyTheMembersOfTheNewestSourceThatNamesAnyMayHaveSignedDefinitions() {
        MemberId kept = new MemberId("a", "0123456789abcdef");
        MemberId removed = new MemberId("b", "0123456789abcdef");
        RecoverySource older = naming(5, kept, removed);
        RecoverySource newer = naming(9, kept);
        RecoverySource bundle = naming(12);

        assertThat(RecoverySource.newestMembers(List.of(older, newer, bundle))).containsExactly(kept);
        assertThat(RecoverySource.newestMembers(List.of(bundle, newer, older))).containsExactly(kept);
        assertThat(RecoverySource.newestMembers(List.of(bundle))).isEmpty();
    }

    private static RecoverySource naming(long lastIndex, MemberId... members) {
        SocketAddressText port = new SocketAddressText("127.0.0.1", 1);
        return new RecoverySource(
                Path.of("a"),
                RecoverySource.Kind.DATA_DIRECTORY,
                "cluster-1",
                "a#0123456789abcdef",
                "00",
                "entry " + lastIndex,
                List.of(),
                List.of(),
                Stream.of(members)
                        .map(id -> new LogInspection.Known(id, port, port))
                        .toList(),
                List.of(),
                new VoteTimes(),
                Set.of(),
                List.of(),
                lastIndex,
                -1);
    }

    private static RecoverySource at(long height, List<String> damages, Set<KeyId> withoutStateFile) {
        return new RecoverySource(
                Path.of("a"),
                RecoverySource.Kind.DATA_DIRECTORY,
                "cluster-1",
                "a#0123456789abcdef",
                "00",
                "entry 1",
                List.of(seen(KEY, height, false, false)),
                List.of(),
                List.of(),
                damages,
                new VoteTimes(),
                withoutStateFile,
                List.of(),
                1,
                -1);
    }

    private static SeenKey seen(KeyId key, long height, boolean sealed, boolean paused) {
        return new SeenKey(
                key,
                HeightRoundStep.endOf(height),
                sealed,
                paused ? Optional.of(new Pause(OptionalLong.empty())) : Optional.empty());
    }

    private static RecoverySource source(String path, SeenKey... keys) {
        return source(path, List.of(keys), "11", -1);
    }

    private static RecoverySource source(String path, List<SeenKey> keys, String markName, long markHeight) {
        return new RecoverySource(
                Path.of(path),
                RecoverySource.Kind.DATA_DIRECTORY,
                "cluster-1",
                path + "#0123456789abcdef",
                "00",
                "entry 1",
                keys,
                markHeight < 0
                        ? List.of()
                        : List.of(new RecoverySource.UnnamedMark(markName, HeightRoundStep.endOf(markHeight))),
                List.of(),
                List.of(),
                new VoteTimes(),
                Set.of(),
                List.of(),
                1,
                -1);
    }

    private static void assertCode(Throwable failed, MessageCode code) {
        assertThat(((CommandException) failed).failures().get(0).code()).isEqualTo(code);
    }
}
