package io.raftkms.consensus.ledger;

import static io.raftkms.consensus.rule.Ask.precommit;
import static io.raftkms.consensus.rule.Ask.proposal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.raftkms.consensus.ledger.wire.EntryRecord;
import io.raftkms.consensus.ledger.wire.KeyRecord;
import io.raftkms.consensus.ledger.wire.NoopRecord;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class CommandCodecTest {
    private static final KeyId KEY = TestKeys.key("chain-a", 1);
    private static final KeyId SECP = TestKeys.key("chain-b", KeyType.SECP256K1);
    private static final KeyId BLS = TestKeys.key("chain-c", KeyType.BLS12_381);
    private static final KeyId ML_DSA = TestKeys.key("chain-c", KeyType.ML_DSA_65);
    private static final Reservation RESERVATION = precommit(7, 2, 'A').on("chain-a");
    private static final Guess GUESS = new Guess(RESERVATION.at(), "a#0123456789abcdef", -3, 5);

    static List<Command> commands() {
        HeightRoundStep floor = new HeightRoundStep(9, 1, Step.NONE);
        return List.of(
                new Command.Noop(),
                new Command.Reserve(KEY, RESERVATION),
                new Command.Reserve(
                        SECP, proposal(Long.MAX_VALUE, Integer.MAX_VALUE, 'B').on("chain-b")),
                new Command.Enrol(KEY, new Enrolment.NewChain(1)),
                new Command.Enrol(KEY, new Enrolment.NewChain(1), true),
                new Command.Enrol(KEY, new Enrolment.NewChain(Long.MAX_VALUE)),
                new Command.Enrol(SECP, new Enrolment.Floor(floor, Optional.empty())),
                new Command.Enrol(SECP, new Enrolment.Floor(HeightRoundStep.endOf(9), Optional.empty())),
                new Command.Enrol(KEY, new Enrolment.Floor(RESERVATION.at(), Optional.of(RESERVATION.signBytes()))),
                new Command.Raise(KEY, new Enrolment.Floor(RESERVATION.at(), Optional.of(RESERVATION.signBytes()))),
                new Command.Raise(SECP, new Enrolment.Floor(floor, Optional.empty())),
                new Command.Lower(KEY, floor, true, "restarted at 9"),
                new Command.Lower(KEY, HeightRoundStep.ZERO, false, "\u20ac".repeat(200)),
                new Command.Seal(SECP),
                new Command.Unseal(KEY, new Enrolment.Floor(floor, Optional.empty()), false),
                new Command.Unseal(
                        KEY, new Enrolment.Floor(RESERVATION.at(), Optional.of(RESERVATION.signBytes())), true),
                new Command.Pause(new KeySelection.One(KEY), new Pause(OptionalLong.empty())),
                new Command.Pause(new KeySelection.Chain("chain-a"), new Pause(OptionalLong.of(7))),
                new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.of(Long.MAX_VALUE))),
                new Command.Resume(new KeySelection.One(SECP)),
                new Command.Resume(new KeySelection.Chain("chain-a")),
                new Command.Resume(new KeySelection.Every()),
                new Command.FinalizeUpgrade(1));
    }

    /** Members of the first release cannot read these. */
    static List<Command> commandsOfVersion2() {
        Enrolment.Floor floor = new Enrolment.Floor(new HeightRoundStep(9, 1, Step.NONE), Optional.empty());
        return List.of(
                new Command.Reserve(BLS, precommit(7, 2, 'A').on("chain-c")),
                new Command.Enrol(ML_DSA, new Enrolment.NewChain(1)),
                new Command.Raise(BLS, floor),
                new Command.Lower(ML_DSA, HeightRoundStep.ZERO, false, "\u20ac".repeat(200)),
                new Command.Seal(ML_DSA),
                new Command.Unseal(BLS, floor, true),
                new Command.Pause(new KeySelection.One(ML_DSA), new Pause(OptionalLong.empty())),
                new Command.Resume(new KeySelection.One(BLS)));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void readsBackWhatItWrote(Command command) throws UnknownEntryException {
        byte[] bytes = CommandCodec.encode(command);

        assertThat(CommandCodec.decode(bytes)).isEqualTo(new Entry(1, command));
        assertThat(CommandCodec.encode(CommandCodec.decode(bytes))).isEqualTo(bytes);
        Entry later = new Entry(2, command);
        assertThat(CommandCodec.decode(CommandCodec.encode(later))).isEqualTo(later);
    }

    static List<Command> commandsOfVersion3() {
        Enrolment.Floor floor = new Enrolment.Floor(HeightRoundStep.endOf(9), Optional.empty());
        return List.of(
                new Command.Reserve(KEY, RESERVATION, -7),
                new Command.Reserve(BLS, precommit(7, 2, 'A').on("chain-c"), 7),
                new Command.Raise(KEY, floor, true),
                new Command.Guess(KEY, GUESS, RESERVATION.signBytes()),
                new Command.Return(ML_DSA, GUESS),
                new Command.Pause(new KeySelection.Every(), new Pause(OptionalLong.of(5), true)),
                new Command.Pause(new KeySelection.One(ML_DSA), new Pause(OptionalLong.empty(), true)));
    }

    @ParameterizedTest
    @MethodSource("commandsOfVersion3")
    void whatConcernsMarksInDoubtAndGuessesNeedsEntriesOfVersion3(Command command) throws Exception {
        byte[] bytes = CommandCodec.encode(command);
        EntryRecord.Builder asVersion2 =
                EntryRecord.parseFrom(bytes).toBuilder().setVersion(2);

        assertThat(CommandCodec.decode(bytes)).isEqualTo(new Entry(3, command));
        assertThatThrownBy(() -> new Entry(2, command))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("3", "2");
        assertUnknown(asVersion2, "entry ");
    }

    @ParameterizedTest
    @MethodSource("commandsOfVersion2")
    void newTypesOfKeysNeedEntriesOfVersion2(Command command) throws Exception {
        byte[] bytes = CommandCodec.encode(command);
        EntryRecord.Builder asVersion1 =
                EntryRecord.parseFrom(bytes).toBuilder().setVersion(1);

        assertThat(CommandCodec.decode(bytes)).isEqualTo(new Entry(2, command));
        assertThat(CommandCodec.encode(CommandCodec.decode(bytes))).isEqualTo(bytes);
        assertThatThrownBy(() -> new Entry(1, command))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("2", "1");
        assertUnknown(asVersion1, "entry ");
    }

    /** Logs of earlier builds hold exactly these bytes. */
    @Test
    void keepsTheEncodingOfVersionOne() {
        assertThat(hex(new Command.Noop())).isEqualTo("08015200");
        assertThat(hex(new Command.Enrol(KEY, new Enrolment.NewChain(5))))
                .isEqualTo("0801" + "6235" + "0a2d0a07636861696e2d6110011a2001" + "00".repeat(31) + "12040a020805");
        assertThat(hex(new Command.Reserve(KEY, new Reservation(RESERVATION.at(), ByteString.copyFromUtf8("x")))))
                .isEqualTo("0801" + "5a3c" + "0a2d0a07636861696e2d6110011a2001" + "00".repeat(31)
                        + "120b0a06080710021803120178");
    }

    @Test
    void holdsTheLargestCommand() throws UnknownEntryException {
        KeyId key = TestKeys.key("\u20ac".repeat(KeyId.MAX_CHAIN_ID_CHARACTERS), 1);
        ByteString most = ByteString.copyFrom(new byte[Reservation.MAX_SIGN_BYTES]);
        Command command =
                new Command.Enrol(key, new Enrolment.Floor(HeightRoundStep.endOf(Long.MAX_VALUE), Optional.of(most)));

        assertThat(CommandCodec.decode(CommandCodec.encode(command)).command()).isEqualTo(command);

        KeyId longest = TestKeys.key("\u20ac".repeat(KeyId.MAX_CHAIN_ID_CHARACTERS), KeyType.ML_DSA_65);
        Command ofLongest = new Command.Enrol(
                longest, new Enrolment.Floor(HeightRoundStep.endOf(Long.MAX_VALUE), Optional.of(most)));
        assertThat(CommandCodec.decode(CommandCodec.encode(ofLongest)).command())
                .isEqualTo(ofLongest);
    }

    @Test
    void refusesAnotherVersion() {
        assertUnknown(noop().setVersion(KnownVersions.newest() + 1), "version " + (KnownVersions.newest() + 1));
        assertUnknown(noop().setVersion(0), "version 0");
        assertUnknown(noop().setVersion(-1), "version 4294967295");
    }

    @Test
    void refusesAnUnknownKind() {
        UnknownFieldSet later = field(99, ByteString.EMPTY);

        assertUnknown(EntryRecord.newBuilder().setVersion(1), "no command");
        assertUnknown(EntryRecord.newBuilder().setVersion(1).setUnknownFields(later), "no command");
    }

    @Test
    void refusesUnknownFieldsAtEveryDepth() throws Exception {
        EntryRecord known = EntryRecord.parseFrom(CommandCodec.encode(new Command.Reserve(KEY, RESERVATION)));
        UnknownFieldSet later = field(99, ByteString.copyFromUtf8("x"));
        EntryRecord.Builder inKey = known.toBuilder();
        inKey.getReserveBuilder().getKeyBuilder().setUnknownFields(later);
        EntryRecord.Builder inPosition = known.toBuilder();
        inPosition.getReserveBuilder().getReservationBuilder().getAtBuilder().setUnknownFields(later);

        assertUnknown(known.toBuilder().setUnknownFields(later), "unknown fields");
        assertUnknown(inKey, "unknown fields");
        assertUnknown(inPosition, "unknown fields");
    }

    @Test
    void refusesImpossibleValues() throws Exception {
        EntryRecord known = EntryRecord.parseFrom(CommandCodec.encode(new Command.Reserve(KEY, RESERVATION)));
        EntryRecord.Builder height = known.toBuilder();
        height.getReserveBuilder().getReservationBuilder().getAtBuilder().setHeight(-1);
        EntryRecord.Builder round = known.toBuilder();
        round.getReserveBuilder().getReservationBuilder().getAtBuilder().setRound(-1);
        EntryRecord.Builder step = known.toBuilder();
        step.getReserveBuilder().getReservationBuilder().getAtBuilder().setStep(4);
        EntryRecord.Builder keyType = known.toBuilder();
        keyType.getReserveBuilder().getKeyBuilder().setKeyType(99);
        EntryRecord.Builder keyLength = known.toBuilder();
        keyLength
                .getReserveBuilder()
                .setKey(KeyRecord.newBuilder().setChainId("a").setKeyType(1));
        EntryRecord.Builder start = EntryRecord.newBuilder().setVersion(1);
        start.getEnrolBuilder().setKey(known.getReserve().getKey());

        assertUnknown(height, "negative");
        assertUnknown(round, "negative");
        assertUnknown(step, "step");
        assertUnknown(keyType, "unknown key type 99");
        assertUnknown(keyLength, "32 bytes");
        assertUnknown(start, "enrollment");
    }

    @Test
    void refusesInvalidLifeCycleCommands() {
        EntryRecord.Builder upgrade = EntryRecord.newBuilder().setVersion(1);
        upgrade.getFinalizeUpgradeBuilder().setVersion(KnownVersions.newest() + 1);
        EntryRecord.Builder noKeys = EntryRecord.newBuilder().setVersion(1);
        noKeys.getPauseBuilder().getPauseBuilder().setFromHeight(3);
        EntryRecord.Builder noChain = EntryRecord.newBuilder().setVersion(1);
        noChain.getResumeBuilder().getKeysBuilder().setChainId("");
        EntryRecord.Builder fromZero = EntryRecord.newBuilder().setVersion(1);
        fromZero.getPauseBuilder().getPauseBuilder().setFromHeight(0);
        fromZero.getPauseBuilder().getKeysBuilder().setChainId("a");
        EntryRecord.Builder noReason = EntryRecord.newBuilder().setVersion(1);
        noReason.getLowerBuilder()
                .setKey(KeyRecord.newBuilder()
                        .setChainId("a")
                        .setKeyType(1)
                        .setPublicKey(ByteString.copyFrom(new byte[32])));

        assertUnknown(upgrade, "not " + (KnownVersions.newest() + 1));
        assertUnknown(noKeys, "selection");
        assertUnknown(noChain, "1-50 characters");
        assertUnknown(fromZero, "pause");
        assertUnknown(noReason, "1-200");
        assertThatThrownBy(() -> new Command.Lower(KEY, HeightRoundStep.ZERO, true, "two\nlines"))
                .hasMessageContaining("line");
        assertThatThrownBy(() -> new Command.Lower(KEY, HeightRoundStep.ZERO, true, "x".repeat(201)))
                .hasMessageContaining("not 201");
    }

    @Test
    void refusesAnotherEncodingOfTheSameCommand() {
        assertUnknown("52000801", "canonical");
        assertUnknown("0881005200", "canonical");
        assertUnknown("080152005200", "canonical");
    }

    @Test
    void refusesEmptyAndOverlongEntries() {
        assertUnknown("", "version 0");
        assertUnknown("00".repeat(CommandCodec.MAX_ENTRY_BYTES + 1), "limit of " + CommandCodec.MAX_ENTRY_BYTES);
        assertUnknown("00".repeat(CommandCodec.MAX_ENTRY_BYTES), "not a command");
        // An unknown field, 2,042 bytes long, after a noop of version 1: members of the first release refuse its
        // length.
        assertUnknown("08015200" + "9a06fa0f" + "00".repeat(2042), "2048");
        assertUnknown("ff", "not a command");
    }

    @Test
    void limitsEntriesWithoutADefinitionTo4096Bytes() {
        assertUnknown(noop().setVersion(4).setUnknownFields(field(99, ByteString.copyFrom(new byte[4089]))), "4096");
    }

    @Test
    void refusesContradictoryStatementsAboutAStateFile() {
        Enrolment.Floor bare = new Enrolment.Floor(RESERVATION.at(), Optional.empty());
        Enrolment.Floor signed = new Enrolment.Floor(RESERVATION.at(), Optional.of(RESERVATION.signBytes()));
        Enrolment newChain = new Enrolment.NewChain(1);

        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Enrol(KEY, signed, false, true));
        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Enrol(KEY, newChain, false, true));
        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Raise(KEY, bare, true, true));
        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Unseal(KEY, bare, true, true));
        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Unseal(KEY, signed, false, true));
    }

    @Test
    void refusesImpossibleConfirmationsAndRotations() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Confirm(KEY, -1, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Confirm(KEY, 0, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> new Command.Rotate(KEY, KEY.publicKey(), false));
    }

    @Test
    void readsBackEveryKeyType() throws UnknownEntryException {
        for (KeyType type : KeyType.values()) {
            Command command = new Command.Seal(TestKeys.key("chain-a", type));

            assertThat(CommandCodec.decode(CommandCodec.encode(command)).command())
                    .isEqualTo(command);
        }
    }

    @Tag("random")
    @Property(tries = 5000)
    void refusesGarbageWithTheOneTypedException(@ForAll @Size(max = 200) byte[] garbage) {
        assertReadWholeOrRefused(garbage);
    }

    @Tag("random")
    @Property(tries = 5000)
    void refusesDamagedEntriesOrDecodesThemCompletely(@ForAll int place, @ForAll byte change, @ForAll int which) {
        List<Command> all = commands();
        byte[] bytes = CommandCodec.encode(all.get(Math.floorMod(which, all.size())));
        bytes[Math.floorMod(place, bytes.length)] ^= change;

        assertReadWholeOrRefused(bytes);
    }

    /** Requires that the bytes are either refused or decoded without losing any content. */
    private static void assertReadWholeOrRefused(byte[] bytes) {
        try {
            assertThat(CommandCodec.encode(CommandCodec.decode(bytes))).isEqualTo(bytes);
        } catch (UnknownEntryException e) {
            assertThat(e.getMessage()).startsWith("entry ");
        }
    }

    private static EntryRecord.Builder noop() {
        return EntryRecord.newBuilder().setNoop(NoopRecord.getDefaultInstance());
    }

    private static UnknownFieldSet field(int number, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        number,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(value)
                                .build())
                .build();
    }

    private static String hex(Command command) {
        return HexFormat.of().formatHex(CommandCodec.encode(command));
    }

    private static void assertUnknown(EntryRecord.Builder entry, String why) {
        assertUnknown(HexFormat.of().formatHex(entry.build().toByteArray()), why);
    }

    private static void assertUnknown(String hex, String why) {
        assertThatThrownBy(() -> CommandCodec.decode(HexFormat.of().parseHex(hex)))
                .isInstanceOf(UnknownEntryException.class)
                .hasMessageContaining(why);
    }
}
