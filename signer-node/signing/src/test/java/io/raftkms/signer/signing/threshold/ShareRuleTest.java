package io.raftkms.signer.signing.threshold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.KeySelection;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.threshold.ShareHolders.Holder;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Subject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member a leads and lies; b must still give no share that could become a double signature. */
@Timeout(120)
class ShareRuleTest {
    private static final ByteString EXTENSION = ByteString.copyFromUtf8("prices");
    private static final ByteString RAW =
            SignBytes.celestiaRawBytes(Requests.CHAIN, Requests.compactBlock().rawBytes(), "compactBlock");

    private ShareHolders members;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        members = new ShareHolders(directory, 2, 3);
    }

    @AfterEach
    void stop() throws IOException {
        members.close();
    }

    private Reply ask(ByteString bytes) {
        return members.askB(ShareRule.subjectOf(bytes), members.commitmentOfB());
    }

    private void assertGiven(ByteString bytes) {
        Reply reply = ask(bytes);
        assertThat(reply.getRefusal()).isEmpty();
        assertThat(reply.getValue()).hasSize(32);
    }

    private static void assertRefused(Reply reply, String why) {
        assertThat(reply.getRefusal()).contains(why);
        assertThat(reply.getValue()).isEmpty();
    }

    private static Vote nil(long height, Step step) {
        return new Vote(step.messageType(), height, 0, BlockId.NIL, Requests.TIME, ByteString.EMPTY);
    }

    private static ByteString bytes(Vote vote) {
        return SignBytes.vote(Requests.CHAIN, vote);
    }

    private static ByteString extension(long height) {
        return SignBytes.extension(Requests.CHAIN, height, 0, EXTENSION);
    }

    @Test
    void givesAShareOnlyForWhatItsOwnLedgerHas() {
        members.get("a").apply(members.reserve(Requests.prevote(1)));
        assertRefused(ask(bytes(Requests.prevote(1))), "has not reserved");

        members.get("b").apply(members.reserve(Requests.prevote(1)));

        assertGiven(bytes(Requests.prevote(1)));
        assertRefused(ask(bytes(nil(1, Step.PREVOTE))), "has not reserved");
    }

    @Test
    void takesNoVoteFromTheCall() {
        Subject smuggled = Subject.newBuilder().setText(members.reserved(1)).build();

        assertRefused(members.askB(smuggled, members.commitmentOfB()), "neither a vote extension");
        assertRefused(ask(ByteString.copyFromUtf8("anything else")), "neither a vote extension");
    }

    @Test
    void givesNoShareForAGuessUnlessAskedEarly() {
        members.reserved(1);
        Reservation next = members.reserve(Requests.prevote(2)).reservation();
        members.commit(new Command.FinalizeUpgrade(KnownVersions.newest()));
        members.commit(new Command.Guess(members.key, new Guess(next.at(), "a", 1, 1), next.signBytes()));
        assertThat(members.get("b")
                        .member
                        .ledger()
                        .key(members.key)
                        .orElseThrow()
                        .guesses())
                .hasSize(1);

        assertRefused(ask(next.signBytes()), "has not reserved");
    }

    @Test
    void givesAShareForAnExtensionOnlyBesideAPrecommitForABlock() {
        members.reserved(1);
        assertRefused(ask(extension(1)), "needs a precommit");
        members.commit(members.reserve(nil(1, Step.PRECOMMIT)));
        assertRefused(ask(extension(1)), "needs a precommit");

        members.commit(members.reserve(Requests.precommit(2, EXTENSION)));

        assertGiven(extension(2));
        assertRefused(ask(extension(3)), "needs a precommit");
        members.commit(new Command.Seal(members.key));
        assertRefused(ask(extension(2)), "sealed");
    }

    @Test
    void givesNoShareForAnExtensionAtAPausedHeight() {
        members.commit(members.reserve(Requests.precommit(1, EXTENSION)));
        members.commit(members.reserve(Requests.precommit(2, EXTENSION)));

        members.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.of(2))));
        assertGiven(extension(1));
        assertRefused(ask(extension(2)), "paused");

        members.commit(new Command.Resume(new KeySelection.Every()));
        assertGiven(extension(2));
    }

    @Test
    void limitsTheDifferentExtensionsOfAPrecommit() {
        IntFunction<ByteString> numbered =
                number -> SignBytes.extension(Requests.CHAIN, 1, 0, ByteString.copyFromUtf8("price " + number));
        members.commit(members.reserve(Requests.precommit(1, EXTENSION)));
        for (int i = 0; i < ExtensionLimit.MOST; i++) {
            assertGiven(numbered.apply(i));
        }

        assertRefused(ask(extension(1)), "other extensions");
        assertGiven(numbered.apply(0));

        members.clockAhead = ExtensionLimit.INTERVAL;
        assertGiven(extension(1));
        assertRefused(ask(numbered.apply(ExtensionLimit.MOST)), "other extensions");
        members.commit(members.reserve(Requests.precommit(2, EXTENSION)));
        assertGiven(extension(2));
    }

    @Test
    void givesAShareForRawBytesOnlyWhileItsOwnSettingsAndLedgerAllowThem() {
        assertGiven(RAW);
        assertRefused(ask(RAW.concat(EXTENSION)), "neither a vote extension");
        assertRefused(
                ask(SignBytes.celestiaRawBytes("other", Requests.compactBlock().rawBytes(), "compactBlock")),
                "neither a vote extension");
        assertRefused(ask(SignBytes.celestiaRawBytes(Requests.CHAIN, EXTENSION, "id")), "neither a vote extension");

        members.get("b").setting = Network.stock();
        assertRefused(ask(RAW), "raw_bytes");
        members.get("b").setting = Network.ofRawBytes();
        members.commit(new Command.Seal(members.key));
        assertRefused(ask(RAW), "sealed");
    }

    @Test
    void givesAShareForRawBytesUntilAPlannedPauseBegins() {
        members.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.of(1_000))));
        assertGiven(RAW);

        members.commit(new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.of(1))));
        assertRefused(ask(RAW), "paused");
    }

    @Test
    void givesAShareForARevealOnlyNearItsOwnMark() {
        Network greenfield = Network.named("greenfield").orElseThrow();
        ByteString reveal = greenfield.signBytes(
                greenfield.node().extras(Requests.CHAIN, 20).get(0));
        assertRefused(ask(reveal), "network = \"greenfield\"");

        members.get("b").setting = greenfield;
        members.reserved(9);
        assertRefused(ask(reveal), "far above its mark");
        members.reserved(10);
        assertGiven(reveal);
        assertRefused(ask(RAW), "raw_bytes");
    }

    @Test
    void givesNoShareBeforeItsLedgerIsCompleteAgain() {
        ByteString vote = members.reserved(1);
        members.get("b").member.startWith(members.key);

        assertRefused(ask(vote), "replaying its log");
    }

    @ParameterizedTest(name = "after {0} more heights")
    @ValueSource(ints = {0, GivenShares.CAPACITY})
    void believesALoweringOnlyFromItsOwnOperator(int more) throws Exception {
        Holder b = members.get("b");
        for (int height = 5; height <= 5 + more; height++) {
            assertGiven(members.reserved(height));
        }
        ByteString other = members.reservedAgain(5);

        assertRefused(ask(other), "recorded different bytes");
        b.restart();
        assertRefused(ask(other), "recorded different bytes");
        assertThat(b.keys.status().warnings()).singleElement().asString().contains("RK-1225", "only if you lowered");

        assertThatThrownBy(() -> b.keys.acceptLowering(members.key.chainId(), HeightRoundStep.endOf(5))
                        .join())
                .hasMessageContaining("most recent lowering");
        assertRefused(ask(other), "recorded different bytes");
        assertThat(b.keys.acceptLowering(members.key.chainId(), HeightRoundStep.endOf(4))
                        .join())
                .containsExactly(members.key);

        assertGiven(other);
        assertThat(b.keys.status().warnings()).isEmpty();
    }

    @Test
    void givesNoShareThatItCannotRecord() throws IOException {
        Files.writeString(members.get("b").home.resolve("given-shares"), "a file in the place of the directory");

        assertRefused(ask(members.reserved(1)), "cannot record");
    }

    @Test
    void selfTestFailsWhileTheRecordCannotBeWritten() throws IOException {
        Holder b = members.get("b");
        Path obstacle = Files.writeString(b.home.resolve("given-shares"), "a file in the place of the directory");
        assertThat(b.own.selfTest(ShareHolders.LIMIT).join().cause()).contains("cannot record");

        Files.delete(obstacle);

        assertThat(b.own.selfTest(ShareHolders.LIMIT).join().cause()).isEmpty();
    }

    @Test
    void refusesOldPositionsAtWhichOthersHaveSigned() {
        members.reserved(5);
        assertGiven(members.reserved(6));

        assertRefused(ask(members.reservedAgain(5)), "recorded different bytes");
    }

    @Test
    void keepsItsRecordThroughAPowerFailureThatTearsTheFirstCopy() throws Exception {
        assertRefusesAfterDamage(record -> new byte[100]);
    }

    /** The offsets are those of the floor's height, its step, the count, and the first position's step. */
    @ParameterizedTest
    @ValueSource(ints = {16, 28, 29, 42})
    void usesTheSecondCopyIfTheFirstHasAMatchingChecksumAndAnImpossibleValue(int offset) throws Exception {
        assertRefusesAfterDamage(record -> withImpossibleValue(record, offset));
    }

    @Test
    void anImpossibleCountDoesNotHideTheRecordedHashes() throws Exception {
        assertGiven(restartWithDamage(record -> withImpossibleValue(record, 29)));
    }

    private static byte[] withImpossibleValue(byte[] record, int offset) {
        byte[] copy = Arrays.copyOfRange(record, 0, record.length - GivenShares.SECOND_COPY);
        copy[offset] = (byte) 0xff;
        CRC32 crc = new CRC32();
        crc.update(copy, Long.BYTES, copy.length - Long.BYTES);
        return ByteBuffer.wrap(copy).putLong(0, crc.getValue()).array();
    }

    /** No request may come before the lowering, because it would rebuild a lost record from the ledger. */
    private void assertRefusesAfterDamage(UnaryOperator<byte[]> damage) throws Exception {
        restartWithDamage(damage);

        assertRefused(ask(members.reservedAgain(5)), "recorded different bytes");
        assertGiven(members.reserved(6));
    }

    /**
     * Signs at height 5, damages the record and restarts the member. Returns the signed bytes.
     *
     * @param damage returns the bytes that overwrite the start of the file
     */
    private ByteString restartWithDamage(UnaryOperator<byte[]> damage) throws Exception {
        Holder b = members.get("b");
        ByteString first = members.reserved(5);
        assertGiven(first);
        Path record;
        try (Stream<Path> files = Files.list(b.home.resolve("given-shares"))) {
            record = files.findFirst().orElseThrow();
        }
        Awaitility.await().atMost(ShareHolders.LIMIT).until(() -> {
            b.keys.check();
            return Files.size(record) > GivenShares.SECOND_COPY;
        });
        Files.write(record, damage.apply(Files.readAllBytes(record)), StandardOpenOption.WRITE);
        b.restart();
        return first;
    }
}
