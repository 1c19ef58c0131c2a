package io.raftkms.signer.admin.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.HorcruxHistory.Check;
import io.raftkms.signer.admin.api.HorcruxHistory.Import;
import io.raftkms.signer.admin.api.ShownPosition.OfKey;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class HorcruxHistoryTest {
    private static final Instant NOW = Instant.parse("2027-01-09T12:00:00Z");
    private static final Import SHARD = new Import("/h/c-1_shard.json", "/h", 2, "/m/raftkms.toml");
    private static final ByteString BYTES = ByteString.copyFromUtf8("vote");
    private static final KeyState ENROLLED = KeyState.enrolled(
            new KeyId("c-1", ConsensusPublicKey.ofHex("ab".repeat(32))),
            new Enrolment.Floor(prevote(10), Optional.of(BYTES)));
    private static final KeyState SIGNED = ENROLLED.reserved(new Reservation(prevote(11), BYTES));

    private HorcruxHistory history = HorcruxHistory.NONE;
    private Optional<KeyState> key = Optional.empty();

    @Test
    void keyThatNobodyHasSeenInHorcruxHasNoCosigners() {
        assertThat(history.cosigners(key, NOW)).isEmpty();
    }

    @Test
    void twoOfThreeCosignersMustLeave() {
        imports("a", "b", "c");
        assertThat(cosigners().isBelowThreshold()).isFalse();

        leaves("a");
        leaves("a");
        assertThat(cosigners().isBelowThreshold()).isFalse();
        assertThat(cosigners().howToLeave("c-1").remedies()).containsExactly(leaveOn("b"), leaveOn("c"));

        leaves("c");
        assertThat(cosigners().left()).containsExactly("a", "c");
        assertThat(cosigners().isBelowThreshold()).isTrue();
    }

    @Test
    void oneHomeCountsOnce() {
        checks("a", new Check(true, "home", 2));
        checks("b", new Check(true, "home", 2));

        assertThat(cosigners().left()).containsExactly("a");
    }

    @Test
    void theStrictestConfigurationCounts() {
        checks("a", new Check(true, "a", 1));
        checks("b", new Check(false, "b", 2));

        assertThat(cosigners().isBelowThreshold()).isFalse();
    }

    @Test
    void failedCheckReplacesADeparture() {
        leaves("a");
        checks("a", new Check(false, "a", 2));

        assertThat(cosigners().left()).isEmpty();
    }

    @Test
    void departureExpires() {
        leaves("a");
        Instant end = NOW.plus(HorcruxHistory.CHECK_LIFETIME);

        assertThat(leftAt(NOW.minusSeconds(5))).containsExactly("a");
        assertThat(leftAt(end.minusSeconds(1))).containsExactly("a");
        assertThat(leftAt(end)).isEmpty();
        assertThat(leftAt(NOW.minus(HorcruxHistory.CHECK_LIFETIME))).isEmpty();
    }

    @Test
    void importResetsAllDeparturesAlsoForAMemberThatMissedIt() {
        leaves("a");
        leaves("b");
        HorcruxHistory missed = history;
        imports("a");
        leaves("a");

        assertThat(missed.and(history)).isEqualTo(history.and(missed)).isEqualTo(history);
        assertThat(cosigners().left()).containsExactly("a");
    }

    @Test
    void shardWithoutItsHomeKeepsTheKnownHome() {
        imports("a");
        history = history.with("a", new Import(null, null, 2, "/m/raftkms.toml"), key, NOW);

        assertThat(history.importOf("a")).contains(SHARD);
    }

    @Test
    void horcruxIsOverOnceTheKeyHasSignedHereUntilItIsImportedAgain() {
        imports("a");

        assertThat(history.cosigners(Optional.of(ENROLLED), NOW)).isEmpty();
        key = Optional.of(SIGNED.closed());
        assertThat(history.cosigners(key, NOW)).isEmpty();

        imports("a");
        assertThat(history.cosigners(key, NOW)).isPresent();

        KeyState back = SIGNED.closed().readmitted(new Enrolment.Floor(prevote(20), Optional.of(BYTES)));
        KeyState signedAgain = back.reserved(new Reservation(prevote(21), BYTES));
        assertThat(history.cosigners(Optional.of(back.closed()), NOW)).isPresent();
        assertThat(history.cosigners(Optional.of(signedAgain.closed()), NOW)).isEmpty();
    }

    @Test
    void cosignersMustLeaveAgainAfterATakeoverWasGivenUp() {
        imports("a", "b");
        leaves("a");
        leaves("b");

        key = Optional.of(ENROLLED.closed());

        assertThat(cosigners().left()).isEmpty();
    }

    @Test
    void recordOfVersion040NamesHorcrux() {
        OfKey old = AdminJson.read("""
                {"chain_id": "c-1", "public_key": "ab", "highest": null,
                 "origin": {"horcrux_key": "/h/c-1_shard.json", "nodes": [], "of_several_chains": false}}
                """.getBytes(StandardCharsets.UTF_8), OfKey.class);
        history = old.history().and(HorcruxHistory.ofOrigin("a", old.origin()));

        assertThat(cosigners().isBelowThreshold()).isFalse();
        assertThat(cosigners().howToLeave("c-1").remedies())
                .containsExactly(HorcruxCosigners.leaveCommand("c-1", "/h"));
    }

    @Test
    void historyAndCosignersSurviveJson() {
        key = Optional.of(SIGNED.closed());
        imports("a", "b");
        leaves("a");
        OfKey sent = new OfKey("c-1", "ab", null, null, history);

        assertThat(AdminJson.read(AdminJson.bytes(sent), OfKey.class)).isEqualTo(sent);
        assertThat(AdminJson.read(AdminJson.bytes(cosigners()), HorcruxCosigners.class))
                .isEqualTo(cosigners());
    }

    private void imports(String... members) {
        for (String member : members) {
            history = history.with(member, SHARD, key, NOW);
        }
    }

    private void leaves(String member) {
        checks(member, new Check(true, member, 2));
    }

    private void checks(String member, Check check) {
        history = history.with(member, check, key, NOW);
    }

    private HorcruxCosigners cosigners() {
        return history.cosigners(key, NOW).orElseThrow();
    }

    private List<String> leftAt(Instant time) {
        return history.cosigners(key, time).orElseThrow().left();
    }

    private static Remedy leaveOn(String member) {
        return Remedy.run("chain leave-horcrux")
                .with("c-1", "/h")
                .onMember(member)
                .at("/m/raftkms.toml");
    }

    private static HeightRoundStep prevote(long height) {
        return new HeightRoundStep(height, 0, Step.PREVOTE);
    }
}
