package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.simulator.SimulatedValidator;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members, one of which has a mistyped chain id after a reload. */
@Tag("long")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class MistypedChainTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String MISTYPED = "tset-chain";

    @TempDir
    private Path directory;

    @Test
    void theOthersSignAndEveryMemberSaysSo() throws Exception {
        try (TestValidators validators = new TestValidators(directory, 1);
                TestMembers members = new TestMembers(directory, 3, validators.addresses())) {
            members.start(members.names());
            // A busy machine may elect another leader meanwhile.
            await().atMost(PATIENCE).untilAsserted(members::enrol);
            Path file = members.configuration("c").file();
            Files.writeString(
                    file, Files.readString(file).replace('"' + TestMembers.CHAIN + '"', '"' + MISTYPED + '"'));

            assertThat(members.member("c").reload().changed())
                    .anySatisfy(change -> assertThat(change)
                            .startsWith("chain tset-chain, on which the key is not enrolled")
                            .contains("previously on chain test-chain"));
            validators.start();

            SimulatedValidator node = validators.nodes().get(0);
            for (int height = 1; height <= 3; height++) {
                Vote vote =
                        new Vote(Step.PREVOTE.messageType(), height, 0, BlockId.NIL, Instant.EPOCH, ByteString.EMPTY);
                assertThat(node.signVote(vote)).isInstanceOf(SigningOutcome.Signed.class);
            }
            for (String name : members.names()) {
                await().atMost(PATIENCE).untilAsserted(() -> {
                    ClusterReport status = status(members, name);
                    assertThat(status.sentence()).as(name).startsWith("SIGNING: test-chain at 3/0/prevote");
                    assertThat(status.verdict().warnings())
                            .as(name)
                            .anyMatch(text -> text.startsWith("member c: no key is enrolled on chain tset-chain"));
                });
            }
            assertThat(status(members, "c").cause()).contains("is enrolled on chain test-chain");
        }
    }

    private static ClusterReport status(TestMembers members, String name) {
        try (AdminClient client =
                new AdminClient(members.configuration(name).admin().socket())) {
            return client.get("/api/status", ClusterReport.class);
        }
    }
}
