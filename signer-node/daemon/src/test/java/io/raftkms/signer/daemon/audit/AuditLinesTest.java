package io.raftkms.signer.daemon.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.Entry;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.ledger.Transition;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.AuditSettings;
import io.raftkms.signer.daemon.audit.AuditLog.AuditOwner;
import io.raftkms.signer.home.audit.AuditReader;
import io.raftkms.signer.home.audit.AuditVerification;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Lines about events that have no log entry: signatures for a link, and answers without a commit or without a
 * signature.
 */
class AuditLinesTest {
    private static final KeyId KEY = new KeyId("chain-1", new RecordedKey(1).publicKey());
    private static final String KEY_TEXT =
            "ed25519:" + AuditEvents.hex(KEY.publicKey().bytes());
    private static final String NODE = "tcp://10.0.0.1:26658";
    private static final LinkId LINK = new LinkId("chain-1", NODE);
    private static final Instant ASKED_TIME = Instant.parse("2026-11-22T11:00:00Z");
    private static final Instant STORED_TIME = Instant.parse("2026-11-22T10:59:59Z");
    private static final ByteString SIGNATURE = ByteString.copyFrom(new byte[] {0x51, 0x52});
    private static final ByteString EXTENSION = ByteString.copyFrom(new byte[] {0x61});
    private static final Duration TOOK = Duration.ofMillis(7);

    @TempDir
    private Path home;

    private AuditSettings settings;
    private AuditLog log;

    @BeforeEach
    void begin() {
        settings =
                new AuditSettings(true, home.resolve("audit"), home.resolve("anchor"), 1 << 20, 10, Optional.empty());
        AuditOwner owner = new AuditOwner("cluster-1", "a#0a0a0a0a0a0a0a0a", "test");
        log = AuditLog.listening(
                settings,
                owner,
                Clock.fixed(Instant.parse("2026-11-22T12:00:00Z"), ZoneOffset.UTC),
                () -> Long.MAX_VALUE);
        log.begin();
    }

    @Test
    void signatureForALinkIsRecordedWithAllItsValues() throws Exception {
        Signed signature = new Signed(SIGNATURE, STORED_TIME, Optional.of(EXTENSION));

        log.signed(LINK, KEY, request(Step.PRECOMMIT, 5, 'A'), signature, TOOK);

        assertThat(lines("release")).singleElement().satisfies(line -> {
            assertThat(line.path("chain").asString()).isEqualTo("chain-1");
            assertThat(line.path("key").asString()).isEqualTo(KEY_TEXT);
            assertThat(line.path("validator").asString()).isEqualTo(NODE);
            assertThat(position(line)).isEqualTo("5/0/precommit");
            assertThat(line.path("block").asString()).isEqualTo("41".repeat(32));
            assertThat(line.path("signed_time").asString()).isEqualTo("2026-11-22T10:59:59Z");
            assertThat(line.path("signature").asString()).isEqualTo("5152");
            assertThat(line.path("extension_signature").asString()).isEqualTo("61");
            assertThat(line.path("ms").asLong()).isEqualTo(7);
        });
    }

    @Test
    void voteWithoutAnExtensionHasNoSignatureOfOne() throws Exception {
        Signed signature = new Signed(SIGNATURE, ASKED_TIME, Optional.empty());

        log.signed(LINK, KEY, request(Step.PREVOTE, 5, 'A'), signature, TOOK);

        assertThat(lines("release"))
                .singleElement()
                .satisfies(line -> assertThat(line.has("extension_signature")).isFalse());
    }

    @Test
    void repeatAnsweredFromTheLeadersStateIsRecordedAsLocal() throws Exception {
        LedgerState ledger = reserved(prevote(5, 'A'));

        log.answered(KEY, NODE, prevote(5, 'A'), decided(ledger, prevote(5, 'A')), ledger);

        assertThat(lines("local")).singleElement().satisfies(line -> {
            assertThat(line.path("key").asString()).isEqualTo(KEY_TEXT);
            assertThat(line.path("validator").asString()).isEqualTo(NODE);
            assertThat(position(line)).isEqualTo("5/0/prevote");
            assertThat(line.path("decision").asString()).isEqualTo("reuse");
            assertThat(line.path("block").asString()).isEqualTo("41".repeat(32));
        });
        assertThat(lines("conflict")).isEmpty();
        assertThat(log.alarms().conflicts()).isZero();
    }

    @Test
    void conflictThatTheLeaderAnswersFromItsStateIsALocalLineWithBothPayloadsBehindIt() throws Exception {
        LedgerState ledger = reserved(prevote(5, 'A'));

        log.answered(KEY, NODE, prevote(5, 'B'), decided(ledger, prevote(5, 'B')), ledger);

        assertThat(lines("local")).singleElement().satisfies(line -> {
            assertThat(line.path("decision").asString()).isEqualTo("refuse");
            assertThat(line.path("reason").asString()).isEqualTo("conflict");
            assertThat(line.path("last").asString()).isEqualTo("5/0/prevote");
        });
        assertThat(lines("conflict")).singleElement().satisfies(line -> {
            assertThat(line.path("validator").asString()).isEqualTo(NODE);
            assertThat(line.has("index")).isFalse();
            assertThat(line.at("/asked/sign_bytes").asString())
                    .isEqualTo(AuditEvents.hex(prevote(5, 'B').signBytes()));
            assertThat(line.at("/reserved/sign_bytes").asString())
                    .isEqualTo(AuditEvents.hex(prevote(5, 'A').signBytes()));
        });
        assertThat(log.alarms().conflicts()).isEqualTo(1);
    }

    @Test
    void proposalOfTheSameBlockIsAConflictOnlyIfItIsAnAlarm() throws Exception {
        LedgerState ledger = reserved(proposal('A', 0));

        for (Reservation asked : List.of(proposal('A', 1), proposal('B', 2), proposal('A', 3))) {
            log.answered(KEY, NODE, asked, decided(ledger, asked), ledger);
        }
        log.contradicted(KEY, NODE, proposal('B', 2), ledger);
        log.contradicted(KEY, NODE, proposal('A', 3), ledger);

        assertThat(lines("local")).hasSize(3);
        assertThat(lines("conflict"))
                .map(line -> line.at("/asked/sign_bytes").asString())
                .containsExactly(
                        AuditEvents.hex(proposal('B', 2).signBytes()),
                        AuditEvents.hex(proposal('A', 3).signBytes()));
        assertThat(log.alarms().conflicts()).isEqualTo(2);
    }

    private static Reservation proposal(char block, long second) {
        ByteString hash = ByteString.copyFromUtf8(String.valueOf(block).repeat(32));
        SignBytes.Proposal proposal =
                new SignBytes.Proposal(5, 0, -1, new BlockId(hash, 1, hash), Instant.ofEpochSecond(second));
        return new Reservation(new HeightRoundStep(5, 0, Step.PROPOSAL), SignBytes.proposal(KEY.chainId(), proposal));
    }

    @Test
    void unsignedRequestIsRecordedWithItsReason() throws Exception {
        PrivvalRequest request = request(Step.PREVOTE, 5, 'A');

        log.answered(LINK, request, RequestOutcome.REFUSED, Optional.of(ReasonCode.CONFLICT.because()), TOOK);
        log.answered(LINK, request, RequestOutcome.SILENT, Optional.of(ReasonCode.NO_LEADER.because("is heard")), TOOK);
        log.answered(LINK, request, RequestOutcome.DROPPED, Optional.empty(), TOOK);
        log.answered(LINK, request, RequestOutcome.SIGNED, Optional.empty(), TOOK);
        log.answered(LINK, new PrivvalRequest.PubKey("chain-1"), RequestOutcome.PUBLIC_KEY, Optional.empty(), TOOK);
        log.answered(LINK, new PrivvalRequest.Ping(), RequestOutcome.PONG, Optional.empty(), TOOK);

        List<JsonNode> lines = lines("answer");
        assertThat(lines)
                .extracting(line -> line.path("outcome").asString() + ": "
                        + line.path("detail").asString())
                .containsExactly(
                        "refused: " + ReasonCode.CONFLICT.because().sentence(),
                        "silent: no leader is heard",
                        "dropped: ");
        assertThat(lines)
                .allMatch(line -> line.path("chain").asString().equals("chain-1")
                        && line.path("validator").asString().equals(NODE)
                        && position(line).equals("5/0/prevote")
                        && line.path("ms").asLong() == 7);
    }

    @Test
    void checkpointIsRecordedInFullAndLongRawBytesByTheirHash() throws Exception {
        ByteString checkpoint = ByteString.fromHex("01" + "00".repeat(191) + "ff");
        ByteString block = ByteString.copyFrom(new byte[1000]);

        log.decidedRawBytes(
                KEY, NODE, new PrivvalRequest.SignRawBytes("chain-1", checkpoint, "checkpoint"), Optional.empty());
        log.decidedRawBytes(
                KEY, NODE, new PrivvalRequest.SignRawBytes("chain-1", block, "compactBlock"), Optional.empty());

        assertThat(lines("local"))
                .allMatch(line -> line.has("sha256"))
                .extracting(line -> line.path("raw_bytes").asString())
                .containsExactly(AuditEvents.hex(checkpoint), "");
    }

    @Test
    void signatureOverRawBytesIsRecordedByTheLeaderAndAtTheLink() throws Exception {
        PrivvalRequest.SignRawBytes asked =
                new PrivvalRequest.SignRawBytes("chain-1", ByteString.copyFromUtf8("abc"), "compactBlock");

        log.decidedRawBytes(KEY, NODE, asked, Optional.empty());
        log.decidedRawBytes(KEY, NODE, asked, Optional.of(ReasonCode.SEALED.because("chain-1")));
        log.signed(LINK, KEY, asked, new Signed(SIGNATURE, Instant.EPOCH, Optional.empty()), TOOK);
        log.answered(LINK, asked, RequestOutcome.REFUSED, Optional.of(ReasonCode.SEALED.because("chain-1")), TOOK);

        List<JsonNode> local = lines("local");
        assertThat(local)
                .extracting(line -> line.path("decision").asString() + ":"
                        + line.path("reason").asString())
                .containsExactly(
                        "sign:",
                        "refuse:" + ReasonCode.SEALED.because("chain-1").sentence());
        assertThat(lines("release")).singleElement().satisfies(line -> {
            assertThat(line.path("signature").asString()).isEqualTo("5152");
            assertThat(line.has("signed_time")).isFalse();
        });
        assertThat(lines("answer")).hasSize(1);
        assertThat(List.of(
                        local.get(0),
                        local.get(1),
                        lines("release").get(0),
                        lines("answer").get(0)))
                .allSatisfy(line -> {
                    assertThat(line.path("chain").asString()).isEqualTo("chain-1");
                    assertThat(line.path("validator").asString()).isEqualTo(NODE);
                    assertThat(line.path("unique_id").asString()).isEqualTo("compactBlock");
                    assertThat(line.path("bytes").asInt()).isEqualTo(3);
                    assertThat(line.path("sha256").asString())
                            .isEqualTo("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
                });
        assertThat(AuditVerification.of(settings.directory(), List.of()).intact())
                .isTrue();
    }

    @Test
    void commandThatCameThroughAnotherMemberIsRecordedWithItsName() throws Exception {
        log.forwarded(new MemberId("b", "0b0b0b0b0b0b0b0b"), "/v1/pause");

        assertThat(lines("forwarded")).singleElement().satisfies(line -> {
            assertThat(line.path("from").asString()).isEqualTo("b");
            assertThat(line.path("command").asString()).isEqualTo("/v1/pause");
        });
    }

    private static LedgerState reserved(Reservation reservation) {
        LedgerState enrolled = apply(LedgerState.EMPTY, new Command.Enrol(KEY, new Enrolment.NewChain(1)), 1)
                .next();
        return apply(enrolled, new Command.Reserve(KEY, reservation), 2).next();
    }

    private static Decision decided(LedgerState ledger, Reservation asked) {
        Answer answer = apply(ledger, new Command.Reserve(KEY, asked), 3).answer();
        return ((Answer.Decided) answer).decision();
    }

    private static Transition apply(LedgerState ledger, Command command, long index) {
        return ledger.apply(new Entry(1, command), index);
    }

    private static Vote vote(Step step, long height, char block) {
        byte[] hash = new byte[32];
        Arrays.fill(hash, (byte) block);
        BlockId id = new BlockId(ByteString.copyFrom(hash), 1, ByteString.copyFrom(hash));
        return new Vote(step.messageType(), height, 0, id, ASKED_TIME, ByteString.EMPTY);
    }

    private static PrivvalRequest request(Step step, long height, char block) {
        return new PrivvalRequest.SignVote("chain-1", vote(step, height, block), false);
    }

    private static Reservation prevote(long height, char block) {
        return new Reservation(
                new HeightRoundStep(height, 0, Step.PREVOTE),
                SignBytes.vote("chain-1", vote(Step.PREVOTE, height, block)));
    }

    private static String position(JsonNode line) {
        return line.path("height").asString() + "/" + line.path("round").asString() + "/"
                + line.path("step").asString();
    }

    /** Closes the log, which writes everything that was recorded, and returns the lines of a kind. */
    private List<JsonNode> lines(String kind) throws IOException, InterruptedException {
        log.close();
        List<JsonNode> lines = new ArrayList<>();
        AuditReader.read(settings.directory(), line -> {
            if (line.kind().equals(kind)) {
                lines.add(line.fields());
            }
        });
        return lines;
    }
}
