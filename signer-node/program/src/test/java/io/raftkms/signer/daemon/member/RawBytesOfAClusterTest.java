package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.protocol.Ed25519Verifier;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.SignBytes;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three real members sign the compact blocks of a Celestia node, until the key is sealed. */
@Tag("long")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class RawBytesOfAClusterTest {
    private static final int BLOCKS = 5;
    private static final int BLOCK_BYTES = 20_000;

    @Test
    void nodeGetsSignaturesFromAnyMemberWhileTheKeyMaySign(@TempDir Path directory) throws Exception {
        try (TestValidators validators = new TestValidators(directory, 1);
                TestMembers members = new TestMembers(directory, 3, validators.addresses())) {
            for (String name : members.names()) {
                Path file = members.configuration(name).file();
                String allowed = Files.readString(file).replace("[[chain]]", "[[chain]]\nraw_bytes = true");
                Files.writeString(file, allowed);
            }
            members.start(members.names());
            members.enrol();
            validators.start();
            SimulatedValidator node = validators.nodes().get(0);
            PrivvalRequest.SignRawBytes asked =
                    new PrivvalRequest.SignRawBytes(TestMembers.CHAIN, compactBlock(), "compactBlock");
            ByteString signBytes = SignBytes.celestiaRawBytes(TestMembers.CHAIN, asked.rawBytes(), asked.uniqueId());
            Ed25519Verifier verifier = new Ed25519Verifier(members.key().publicKey());

            for (int i = 0; i < BLOCKS; i++) {
                assertThat(answer(node, asked))
                        .isInstanceOfSatisfying(
                                PrivvalReply.RawBytes.class,
                                signed -> assertThat(verifier.verifies(signBytes, signed.signature()))
                                        .isTrue());
            }

            members.member(members.leader())
                    .member()
                    .submit(new Command.Seal(members.key()))
                    .get(30, TimeUnit.SECONDS);
            assertThat(answer(node, asked))
                    .isInstanceOfSatisfying(
                            PrivvalReply.Error.class,
                            refusal -> assertThat(refusal.description()).contains("sealed"));
        }
    }

    /** A real node asks again, too, when an election ends its connection. */
    private static PrivvalReply answer(SimulatedValidator node, PrivvalRequest request) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> node.ask(request), Objects::nonNull);
    }

    /** One field of bytes behind the length of the message. */
    private static ByteString compactBlock() {
        byte[] message = new byte[BLOCK_BYTES + 4];
        Arrays.fill(message, (byte) 1);
        message[0] = 0x0a;
        message[1] = (byte) (BLOCK_BYTES & 0x7f | 0x80);
        message[2] = (byte) (BLOCK_BYTES >> 7 & 0x7f | 0x80);
        message[3] = (byte) (BLOCK_BYTES >> 14);
        int size = message.length;
        byte[] prefix = {(byte) (size & 0x7f | 0x80), (byte) (size >> 7 & 0x7f | 0x80), (byte) (size >> 14)};
        return ByteString.copyFrom(prefix).concat(ByteString.copyFrom(message));
    }
}
