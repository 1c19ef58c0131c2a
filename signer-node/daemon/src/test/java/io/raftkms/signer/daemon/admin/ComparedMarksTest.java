package io.raftkms.signer.daemon.admin;

import static io.raftkms.signer.daemon.admin.TestPlans.importing;
import static io.raftkms.signer.daemon.admin.TestPlans.init;
import static io.raftkms.signer.daemon.admin.TestPlans.newChain;
import static io.raftkms.signer.daemon.admin.TestPlans.raise;
import static io.raftkms.signer.daemon.admin.TestPlans.stateFile;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.PauseRequest;
import io.raftkms.signer.admin.api.ResumeRequest;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.marks.origin.FirstMarks;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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

    private TestPlans plans;

    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        plans = TestPlans.of(member, commands, directory);
        node = new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex());
        node.makes(0);
        node.signedIn(height -> height <= 90, ComparedMarksTest::precommit, this::sign);
        member.lead(1);
        member.commitAtOnce();
    }

    @Test
    void whatWouldLetTheKeySignTwiceIsRefusedBeforeTheLedgerIsAsked() {
        assertRefused(() -> plans.submit(newChain(1)));
        assertRefused(() -> plans.submit(init(HeightRoundStep.endOf(50))));
        assertRefused(() -> plans.submit(importing(stateFile(60), false)));
        assertThat(member.submitted).isEmpty();
        member.submit(new Command.FinalizeUpgrade(KnownVersions.newest())).join();

        assertThat(plans.submit(init(HeightRoundStep.endOf(90))).note()).doesNotContain("could not check");
        // No commit shows a prevote, so only the chain's next blocks open the heights above a typed mark.
        assertThat(member.ledger().keys().get(0).doubt().orElseThrow().trust()).isEqualTo(MarkTrust.NONE);
    }

    @Test
    void keyThatIsEnrolledTooLowIsNeitherRaisedTooLittleNorResumed() {
        node.network("chain-2");
        assertThat(plans.submit(init(HeightRoundStep.endOf(50))).note())
                .contains("could not check for signatures from ", "on chain \"chain-2\"");
        assertThat(commands.resume(new ResumeRequest(CHAIN, null)).join().note())
                .contains("could not check");
        node.network(CHAIN);

        assertRefused(() -> commands.resume(new ResumeRequest(null, null)).join());
        assertRefused(() -> plans.submit(raise(89)));
        assertRefused(() -> plans.submit(importing(stateFile(60), true)));
        assertThat(commands.pause(new PauseRequest(CHAIN, null, null)).join().note())
                .isNull();

        plans.submit(raise(90));
        assertThat(commands.resume(new ResumeRequest(CHAIN, null)).join().note())
                .isNull();
    }

    private static void assertRefused(ThrowingCallable command) {
        assertThatThrownBy(command).hasMessageContaining("RK-2516 the commit of block 90 on chain chain-1");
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
