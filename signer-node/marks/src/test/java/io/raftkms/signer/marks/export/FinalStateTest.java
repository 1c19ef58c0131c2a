package io.raftkms.signer.marks.export;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.files.StateFile.PrivValidatorStateFile;
import io.raftkms.protocol.files.StateFile.TmkmsStateFile;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ExitRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FinalStateTest {
    private static final RecordedKey KEY = new RecordedKey(1);
    private static final KeyId ID = new KeyId("chain-1", KEY.publicKey());
    private static final ByteString HASH = ByteString.copyFromUtf8("h".repeat(32));
    private static final BlockId BLOCK = new BlockId(HASH, 1, HASH);
    private static final FinalState CLUSTER = FinalState.of(KeyState.enrolled(ID, new Enrolment.NewChain(1))
            .reserved(new Reservation(at(5), vote("chain-1", 5, BLOCK))));

    @Test
    void everyFormatGetsTheHigherPositionFromEveryFormat() throws Exception {
        for (long height : List.of(4L, 5L, 6L)) {
            PrivValidatorStateFile own = signed(KEY, "chain-1", height, BLOCK);
            for (byte[] given :
                    List.of(own.encode(), own.encodeAmino(), new TmkmsStateFile(at(height), BLOCK).encode())) {
                for (ExportFormat format : List.of(ExportFormat.FILEPV, ExportFormat.AMINO, ExportFormat.TMKMS)) {
                    byte[] written = merged(given).encode(format);
                    StateFile read =
                            format.isNodeFile() ? PrivValidatorStateFile.parse(written) : TmkmsStateFile.parse(written);
                    assertThat(read.at()).isEqualTo(at(Math.max(5, height)));
                }
            }
        }
    }

    @Test
    void aHigherFileKeepsItsLastMessage() {
        byte[] node = signed(KEY, "chain-1", 6, BlockId.NIL).encode();
        byte[] tmkms = new TmkmsStateFile(at(6), BlockId.NIL).encode();

        assertThat(merged(node).encode(ExportFormat.FILEPV)).isEqualTo(node);
        assertThat(merged(node).encode(ExportFormat.TMKMS)).isEqualTo(tmkms);
        assertThat(merged(tmkms).encode(ExportFormat.TMKMS)).isEqualTo(tmkms);
    }

    @Test
    void nothingCanBeRepeatedWhereAnotherSignerMayHaveSignedSomethingElse() throws Exception {
        for (byte[] given : List.of(
                signed(KEY, "chain-1", 5, BlockId.NIL).encode(),
                new TmkmsStateFile(at(5), BlockId.NIL).encode(),
                new PrivValidatorStateFile(at(5), Optional.empty()).encode())) {
            assertThat(merged(given).signBytes()).isEmpty();
            assertThat(StateFile.parse(merged(given).encode(ExportFormat.TMKMS)).at())
                    .isEqualTo(new HeightRoundStep(5, 1, Step.PROPOSAL));
        }
    }

    @Test
    void aFileWithoutABlockIsNoVoteForNil() {
        assertThat(merged(new PrivValidatorStateFile(at(6), Optional.empty()).encodeAmino())
                        .block())
                .isEmpty();
    }

    @Test
    void anUnusedFileChangesNothing() {
        assertThat(merged(new PrivValidatorStateFile(HeightRoundStep.ZERO, Optional.empty()).encode()))
                .isEqualTo(CLUSTER);
    }

    @Test
    void foreignAndDamagedFilesAreRefusedEvenIfTheyAreLower() {
        assertRefused(signed(new RecordedKey(2), "chain-1", 4, BLOCK).encode(), MessageCode.IMPORT_FOREIGN);
        assertRefused(signed(KEY, "chain-2", 4, BLOCK).encode(), MessageCode.IMPORT_FOREIGN);
        assertRefused(new byte[] {'{'}, MessageCode.STATE_FILE_DAMAGED);
    }

    private static void assertRefused(byte[] file, MessageCode code) {
        assertThatThrownBy(() -> merged(file))
                .isInstanceOfSatisfying(
                        CommandException.class,
                        failed -> assertThat(failed.failures().get(0).code()).isEqualTo(code));
    }

    private static FinalState merged(byte[] file) {
        return FinalState.highest(List.of(
                CLUSTER,
                FinalState.read(ID, List.of(new ExitRequest.File("state.json", file)))
                        .get(0)));
    }

    private static PrivValidatorStateFile signed(RecordedKey key, String chain, long height, BlockId block) {
        ByteString bytes = vote(chain, height, block);
        return new PrivValidatorStateFile(
                at(height),
                Optional.of(new PrivValidatorStateFile.Signed(
                        bytes, key.sign(bytes, Duration.ZERO).join())));
    }

    private static ByteString vote(String chain, long height, BlockId block) {
        return SignBytes.vote(
                chain, new Vote(Step.PREVOTE.messageType(), height, 0, block, Instant.EPOCH, ByteString.EMPTY));
    }

    private static HeightRoundStep at(long height) {
        return new HeightRoundStep(height, 0, Step.PREVOTE);
    }
}
