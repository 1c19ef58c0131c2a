package io.raftkms.signer.daemon.chain;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.JailDistance;
import io.raftkms.signer.admin.api.NodeFacts;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.marks.rpc.RpcMethod;
import io.raftkms.signer.marks.rpc.RpcQuestion;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JailWatchTest {
    private static final String CHAIN = "chain-1";
    private static final String ADDRESS = "AB".repeat(20);
    private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

    private final AtomicLong nanos = new AtomicLong();
    private final FakeNode node = new FakeNode(CHAIN, ADDRESS);
    private final JailWatch watch;
    private long height = 20_000;
    private boolean inSet = true;
    private int missedInARow;

    JailWatchTest() throws IOException {
        ChainSettings settings = new ChainSettings(
                CHAIN,
                new KeyFormat.Hex(),
                false,
                Optional.of(TestParts.commits(List.of(node.uri()), false)),
                false,
                false);
        watch = new JailWatch(
                TestParts.readers(() -> List.of(settings)),
                nanos::get,
                Clock.fixed(NOW, ZoneOffset.UTC),
                Runnable::run);
        node.isAt(height);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void predictsTheBlockOfTheJailFromTheChainsOwnCount() {
        hasParameters("950000000000000000");
        hasRecord(Fields.of(6, 31));

        assertThat(after(Duration.ZERO))
                .contains(new JailDistance(ADDRESS, "active", 20_000, 10_000, 500, 31, 20_470L, 470 * 6000L, null));

        misses(3);
        assertThat(after(Duration.ofSeconds(1)))
                .contains(new JailDistance(ADDRESS, "missing", 20_000, 10_000, 500, 31, 20_470L, 467 * 6000L, null));
    }

    @Test
    void validatorIsSparedDuringItsFirstWindow() {
        hasParameters("950000000000000000");
        hasRecord(Fields.of(2, 19_000).concat(Fields.of(6, 600)));

        assertThat(after(Duration.ZERO).map(JailDistance::jailBlock)).contains(29_001L);
    }

    /** The last row has returned to the set with older misses, which leave the window before it ends. */
    @ParameterizedTest
    @CsvSource({"501, 998, true", "500, 998, false", "501, 50000, false"})
    void tooManyMissesInTheFirstWindowMakeTheJailCertain(long missed, long counted, boolean certain) {
        hasParameters("950000000000000000");
        hasRecord(Fields.of(2, 19_000).concat(Fields.of(3, counted)).concat(Fields.of(6, missed)));
        assertThat(after(Duration.ZERO)).isPresent();
        height += 5;

        JailDistance distance = after(Duration.ZERO).orElseThrow();

        assertThat(distance.firstWindow()).isTrue();
        assertThat(distance.certain()).isEqualTo(certain);
        assertThat(distance.jailInMs()).isEqualTo((29_001 - height) * 6000);
    }

    @ParameterizedTest
    @CsvSource({
        "true, 600, 0, 0, false, jailed, false",
        "true, -600, 0, 1, false, jailed, false",
        "true, -600, 9, 0, false, active, false",
        "true, -600, 0, 0, true, jailed, true",
        "true, -600, 9, 0, true, active, true",
        "false, -600, 0, 0, true, jailed, true",
        "false, -600, 9, 0, true, inactive, true"
    })
    void jailIsJudgedApartFromTheSet(
            boolean member,
            long jailSeconds,
            long counted,
            long flag,
            boolean consumer,
            String standing,
            boolean byProvider) {
        hasParameters("950000000000000000");
        inSet = member;
        hasRecord(Fields.of(3, counted).concat(Fields.of(4, Fields.of(1, NOW.getEpochSecond() + jailSeconds))));
        isInStaking(flag);
        if (consumer) {
            node.stores(new RpcQuestion(RpcMethod.CONSUMER_PORT, 0, 0), ByteString.copyFromUtf8("consumer"));
        }

        JailDistance distance = after(Duration.ZERO).orElseThrow();

        assertThat(distance.standing()).isEqualTo(standing);
        assertThat(distance.byProvider()).isEqualTo(byProvider);
    }

    @Test
    void lastCountStaysWhileRpcFails() {
        hasParameters("950000000000000000");
        hasRecord(Fields.of(6, 31));
        JailDistance last = after(Duration.ZERO).orElseThrow();
        nanos.addAndGet(Duration.ofHours(1).toNanos());

        KeyObservation key = new KeyObservation(ADDRESS, null, null, 100, 0, 0, 0, 0, false, 0, 0, 100);
        ChainObservation down = new ChainObservation(
                CHAIN,
                height,
                3_600_000L,
                null,
                null,
                false,
                "refused",
                List.of(key),
                null,
                observation().nodes());

        assertThat(watch.complete(down).slashing()).containsExactly(last);
    }

    private void isInStaking(long jailed) {
        String operator = "CD".repeat(20);
        node.stores(new RpcQuestion(RpcMethod.OPERATOR, 0, 0, ADDRESS), ByteString.fromHex(operator));
        node.stores(
                new RpcQuestion(RpcMethod.STAKING_RECORD, 0, 0, operator),
                Fields.of(3, jailed).concat(Fields.of(4, 2)));
    }

    @Test
    void chainThatAllowsEveryMissHasNoTimeToJail() {
        hasParameters("0");
        hasRecord(Fields.of(6, 9000));

        JailDistance distance = after(Duration.ZERO).orElseThrow();

        assertThat(distance.jailInMs()).isNull();
        assertThat(distance.near()).isFalse();
    }

    @Test
    void readsSeldomUnlessBlocksAreMissed() {
        hasParameters("950000000000000000");
        hasRecord(Fields.of(3, 7));
        assertThat(after(Duration.ZERO)).isPresent();
        assertThat(after(JailWatch.CALM.minusSeconds(1))).isPresent();
        assertThat(node.queried).hasSize(2);

        misses(1);
        hasRecord(Fields.of(6, 1));
        assertThat(after(Duration.ZERO).map(JailDistance::missed)).contains(1L);

        misses(2);
        hasRecord(Fields.of(6, 3));
        assertThat(after(JailWatch.MISSING.minusSeconds(1)).map(JailDistance::missed))
                .contains(1L);
        assertThat(after(Duration.ofSeconds(1)).map(JailDistance::missed)).contains(3L);
    }

    @Test
    void countThatCannotBeRenewedIsNotShown() {
        hasParameters("950000000000000000");
        hasRecord(Fields.of(6, 31));
        assertThat(after(Duration.ZERO)).isPresent();

        node.fail();
        misses(3);
        assertThat(after(JailWatch.PATIENCE)).isEmpty();

        node.recover();
        assertThat(after(JailWatch.MISSING)).isPresent();

        nanos.addAndGet(JailWatch.PATIENCE.toNanos());
        assertThat(watch.complete(observation()).slashing())
                .as("after the member was frozen")
                .isEmpty();
    }

    @Test
    void applicationThatIsStartingIsAskedAgainSoon() {
        hasParameters("950000000000000000");
        hasRecord(Fields.of(6, 31));
        for (int call = 0; call < FakeNode.CALLS_OF_A_READ; call++) {
            node.answersOnce("/abci_query", 200, "{\"result\":{\"response\":{\"code\":26}}}");
        }

        assertThat(after(Duration.ZERO)).isEmpty();
        assertThat(after(JailWatch.MISSING)).isPresent();
    }

    @Test
    void answerOfAStuckNodeOrACacheIsNotShown() {
        hasParameters("950000000000000000");
        hasRecord(Fields.of(6, 31));
        node.isAt(height - 50);

        assertThat(after(Duration.ZERO)).isEmpty();
    }

    @Test
    void chainWithoutSlashingShowsNothingAndIsLeftAlone() {
        assertThat(after(Duration.ZERO)).isEmpty();
        misses(5);
        assertThat(after(JailWatch.CHANGING)).isEmpty();

        assertThat(node.queried).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"abc", "-1000000000000000000", "2000000000000000000"})
    void parametersOfAnotherFormatShowNothing(String least) {
        hasParameters(least);
        hasRecord(Fields.of(6, 31));

        assertThat(after(Duration.ZERO)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "600, 0, 1, jailed, 2027-01-01T00:10:00Z",
        "600, 0,  , jailed, 2027-01-01T00:10:00Z",
        "-600, 0, 1, jailed,",
        "-600, 0, 0, inactive,",
        "-600, 0,  , ,",
        "600, 1, 1, tombstoned,"
    })
    void tellsWhyTheValidatorIsOutsideTheSet(
            long jailSeconds, long tombstoned, Long jailedInStaking, String standing, String until) {
        hasParameters("950000000000000000");
        hasRecord(Fields.of(3, 7));
        assertThat(after(Duration.ZERO)).isPresent();

        inSet = false;
        hasRecord(Fields.of(4, Fields.of(1, NOW.getEpochSecond() + jailSeconds)).concat(Fields.of(5, tombstoned)));
        if (jailedInStaking != null) {
            isInStaking(jailedInStaking);
        }
        assertThat(watch.complete(observation()).slashing()).isEmpty();

        assertThat(after(Duration.ZERO))
                .isEqualTo(Optional.ofNullable(standing)
                        .map(word -> new JailDistance(
                                ADDRESS,
                                word,
                                height,
                                10_000,
                                500,
                                0,
                                null,
                                null,
                                until,
                                false,
                                false,
                                false,
                                jailedInStaking == null)));
    }

    @Test
    void readsOneRecordInARoundWhileVotesWait() {
        List<KeyObservation> keys = Stream.of("AB", "CD", "EF")
                .map(pair -> new KeyObservation(pair.repeat(20), true, 0.1, 100, 0, 0, 0, 0, false, 0, 1, 100))
                .toList();
        List<ChainObservation> chains =
                List.of(new ChainObservation(CHAIN, height, 100L, false, null, false, null, keys, null, null));

        watch.check(chains, true);
        assertThat(node.queried).hasSize(1);
        watch.check(chains, false);
        assertThat(node.queried).hasSize(3);
    }

    private void hasParameters(String minSignedPerWindow) {
        node.stores(
                new RpcQuestion(RpcMethod.SLASHING_PARAMS, 0, 0),
                Fields.of(1, Fields.of(1, 10_000).concat(Fields.of(2, ByteString.copyFromUtf8(minSignedPerWindow)))));
    }

    private void hasRecord(ByteString signingInfo) {
        node.stores(new RpcQuestion(RpcMethod.SIGNING_INFO, 0, 0, ADDRESS), signingInfo);
    }

    private void misses(int blocks) {
        missedInARow += blocks;
        height += blocks;
        node.isAt(height);
    }

    private Optional<JailDistance> after(Duration time) {
        nanos.addAndGet(time.toNanos());
        watch.check(List.of(observation()), false);
        return watch.complete(observation()).slashing().stream().findFirst();
    }

    private ChainObservation observation() {
        int present = missedInARow == 0 ? 100 : 0;
        KeyObservation key =
                new KeyObservation(ADDRESS, inSet, 0.1, 100, missedInARow, 0, missedInARow, 0, false, 0, 1, present);
        NodeFacts nodes = new NodeFacts(null, null, false, false, false, false, 6000, true);
        return new ChainObservation(CHAIN, height, 100L, false, null, false, null, List.of(key), null, nodes);
    }
}
