package io.raftkms.protocol.privval;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A reply echoes the vote's extensions if every node can still read the reply. */
class ExtensionEchoTest {
    private static final int LIMIT = 10_240;
    private static final int EXTENSION = 9;
    private static final int SECOND_EXTENSION = 11;
    private static final Instant TIME = Instant.parse("2026-01-02T03:04:05.123456789Z");

    /** The signatures are those of Ed25519, BLS12-381, ML-DSA-65 and Polygon, which has a second extension. */
    @ParameterizedTest
    @CsvSource({"64, 0", "96, 0", "3309, 0", "65, 193"})
    void echoesUpToExactlyTheLimit(int signatureBytes, int secondBytes) throws Exception {
        PrivvalReply.SignedVote signed = signed(signatureBytes, secondBytes > 0);
        // From this size on, every length prefix has two bytes, so the reply grows exactly as the extension does.
        int largest = 200 + LIMIT - reply(200, secondBytes, signed).length;

        byte[] full = reply(largest, secondBytes, signed);
        assertThat(full).hasSize(LIMIT);
        assertThat(field(full, EXTENSION)).isEqualTo(bytes(largest));
        assertThat(field(full, SECOND_EXTENSION)).isEqualTo(bytes(secondBytes));
        assertThat(ReplyCodec.decode(full)).isEqualTo(signed);

        assertThat(reply(largest + 1, secondBytes, signed)).isEqualTo(reply(0, 0, signed));
    }

    @ParameterizedTest
    @EnumSource
    void everyDialectReadsTheSignaturesWhateverTheSizeOfTheExtension(Dialect dialect) throws Exception {
        PrivvalReply.SignedVote signed = signed(64, false);
        int largest = 200 + LIMIT - reply(200, 0, signed).length;

        for (int size : new int[] {0, 1, largest, largest + 1, LIMIT, 1_048_576}) {
            ByteBuffer framed = ByteBuffer.wrap(Delimited.frame(reply(size, 0, signed)));
            byte[] body =
                    new DelimitedReader(dialect.maxReplyBytes()).read(framed).orElseThrow();

            assertThat(((PrivvalReply.SignedVote) ReplyCodec.decode(body)).readBy(dialect))
                    .isEqualTo(signed.readBy(dialect));
            assertThat(field(body, EXTENSION)).isEqualTo(bytes(size <= largest ? size : 0));
        }
    }

    private static PrivvalReply.SignedVote signed(int size, boolean second) {
        return new PrivvalReply.SignedVote(
                bytes(size), TIME, Optional.of(bytes(size)), second ? Optional.of(bytes(size)) : Optional.empty());
    }

    private static byte[] reply(int extensionBytes, int secondBytes, PrivvalReply.SignedVote signed) {
        BlockId block = new BlockId(bytes(32), 1, bytes(32));
        Vote vote = new Vote(Step.PRECOMMIT.messageType(), 7, 1, block, TIME, bytes(extensionBytes));
        return ReplyCodec.vote(
                secondBytes == 0 ? vote : vote.withSecondExtension(bytes(secondBytes)),
                new Voter(bytes(20), 3),
                signed);
    }

    private static ByteString field(byte[] reply, int number) throws UndecodableMessageException {
        return Fields.bytes(ByteString.copyFrom(reply), 4, 1, number);
    }

    private static ByteString bytes(int size) {
        return ByteString.copyFromUtf8("x".repeat(size));
    }
}
