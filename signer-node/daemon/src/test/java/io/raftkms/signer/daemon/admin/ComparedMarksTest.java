package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.EnrolRequest;
import io.raftkms.signer.admin.api.ImportRequest;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.api.RaiseRequest;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Commands on a leader whose chain has signatures of the key up to block 90, and is at block 100. */
@Timeout(60)
class ComparedMarksTest {
    private static final String CHAIN = "chain-1";

    private final FakeMember member = new FakeMember();
    private final RecordedKey key = new RecordedKey(1);
    private final LedgerCommands commands = new LedgerCommands(
            member,
            TestLedger.view(member, List::of),
            () -> List.of(new KeyId(CHAIN, key.publicKey())),
            new Planning(
                    member, () -> FirstMarks.ANY, TestParts.readers(this::chains), Runnable::run, Clock.systemUTC()),
            (id, word) -> {});

    @AutoClose
    private FakeNode node;

    @BeforeEach
    void begin() throws IOException {
        node = new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex());
        node.makes(0);
        node.signedIn(height -> height <= 90, ComparedMarksTest::precommit, this::sign);
        member.lead(1);
        member.commitAtOnce();
    }

    @Test
    void whatWouldLetTheKeySignTwiceIsRefusedBeforeTheLedgerIsAsked() {
        assertRefused(commands.enrol(new EnrolRequest(CHAIN, null, 1L, null, null, null)));
        assertRefused(commands.enrol(new EnrolRequest(CHAIN, null, null, 50L, null, null)));
        assertRefused(commands.importState(file(false)));
        assertThat(member.submitted).isEmpty();
        member.submit(new Command.FinalizeUpgrade(KnownVersions.newest())).join();

        assertThat(commands.enrol(new EnrolRequest(CHAIN, null, null, 90L, null, null))
                        .join()
                        .note())
                .doesNotContain("could not check");
        // No commit shows a prevote, so only the chain's next blocks open the heights above a typed mark.
        assertThat(member.ledger().keys().get(0).doubt().orElseThrow().trust()).isEqualTo(MarkTrust.NONE);
    }

    @Test
    void keyThatIsEnrolledTooLowIsNeitherRaisedTooLittleNorResumed() {
        node.network("chain-2");
        assertThat(commands.enrol(new EnrolRequest(CHAIN, null, null, 50L, null, null))
                        .join()
                        .note())
                .contains("could not check for signatures from ", "on chain \"chain-2\"");
        assertThat(commands.resume(new ResumeRequest(CHAIN, null)).join().note())
                .contains("could not check");
        node.network(CHAIN);

        assertRefused(commands.resume(new ResumeRequest(null, null)));
        assertRefused(commands.raise(new RaiseRequest(CHAIN, null, 89L, null, null, false)));
        assertRefused(commands.importState(file(true)));
        assertThat(commands.pause(new PauseRequest(CHAIN, null, null)).join().note())
                .isNull();

        commands.raise(new RaiseRequest(CHAIN, null, 90L, null, null, false)).join();
        assertThat(commands.resume(new ResumeRequest(CHAIN, null)).join().note())
                .isNull();
    }

    private static ImportRequest file(boolean raise) {
        byte[] state = "{\"height\":\"60\",\"round\":0,\"step\":3}".getBytes(StandardCharsets.UTF_8);
        return new ImportRequest(CHAIN, null, state, false, raise, false);
    }

    private static void assertRefused(CompletableFuture<?> answer) {
        assertThatThrownBy(answer::join).hasMessageContaining("RK-2516 the commit of block 90 on chain chain-1");
    }

    private List<ChainSettings> chains() {
        return List.of(new ChainSettings(
                CHAIN, new KeyFormat.Hex(), false, Optional.of(TestParts.commits(node.uri(), false))));
    }

    private ByteString sign(ByteString bytes) {
        return key.sign(bytes, Duration.ofSeconds(1)).join();
    }

    private static CanonicalVote precommit(long height) {
        return new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, CHAIN);
    }
}
