package io.raftkms.signer.marks.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Searches a chain of a million blocks for the last signature of a key. */
@Timeout(60)
@Tag("slow")
class ChainSignaturesTest {
    private static final String CHAIN = "chain-1";
    private static final long NEWEST = 1_000_000;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final RecordedKey key = new RecordedKey(1);
    private final ChainSignatures signatures = new ChainSignatures(new KeyId(CHAIN, key.publicKey()));
    private final AtomicLong nanos = new AtomicLong(7);

    @AutoClose
    private FakeNode node;

    @BeforeEach
    void serve() throws IOException {
        node = new FakeNode(CHAIN, ConsensusAddress.of(key.publicKey()).hex());
        node.isAt(NEWEST);
        node.makes(0);
    }

    @Test
    void signerThatIsInUseIsFoundInTheNewestBlock() throws Exception {
        signs(height -> true);

        assertThat(search(800_000)).isEqualTo(new ChainSignatures.Search(at(NEWEST), false, NEWEST, Optional.empty()));
        assertThat(node.read).containsExactly(NEWEST);
    }

    @Test
    void lastSignatureIsFoundHoweverLongAgoTheSignerStopped() throws Exception {
        for (long stopped : new long[] {NEWEST - 1, NEWEST - 15, NEWEST - 7000, 800_012, 800_003}) {
            signs(height -> height <= stopped);
            node.read.clear();

            assertThat(search(800_000).highest()).isEqualTo(at(stopped));
            assertThat(node.read).hasSizeLessThan(100);
        }
    }

    @Test
    void blocksThatTheValidatorMissedDoNotHideTheOthers() throws Exception {
        signs(height -> height <= 912_346 && height % 7 != 0);

        assertThat(search(800_000).highest()).isEqualTo(at(912_346));
    }

    @Test
    void signaturesUpToTheMarkAreNoneAboveIt() throws Exception {
        signs(height -> height <= 912_345);

        assertThat(search(912_345))
                .isEqualTo(new ChainSignatures.Search(Optional.empty(), false, NEWEST, Optional.empty()));
        HeightRoundStep justBefore = new HeightRoundStep(912_345, 0, Step.PREVOTE);
        assertThat(signatures
                        .search(TestRpc.chain(CHAIN, List.of(node.uri())), justBefore, LIMIT, nanos::get)
                        .highest())
                .isEqualTo(at(912_345));
        assertThat(search(NEWEST + 5).highest()).isEmpty();
    }

    @Test
    void signatureThatDoesNotVerifyIsNone() throws Exception {
        key.signWrongly();
        signs(height -> true);

        assertThat(search(800_000).highest()).isEmpty();
    }

    @Test
    void prunedBlocksAreNotAskedFor() throws Exception {
        node.keepsFrom(NEWEST - 1000);
        signs(height -> height < NEWEST - 500);

        assertThat(search(5)).isEqualTo(new ChainSignatures.Search(at(NEWEST - 501), false, NEWEST, Optional.empty()));
    }

    @Test
    void nodeThatIsCatchingUpShowsWhatItHasAndProvesNothingElse() throws Exception {
        node.catchingUp(true);
        assertThat(search(800_000).trouble())
                .hasValueSatisfying(why -> assertThat(why).contains("block 1000000", "catching up"));

        signs(height -> true);
        assertThat(search(800_000).highest()).isEqualTo(at(NEWEST));
    }

    @Test
    void nodeOfAnotherChainOrThatFailsOrIsAwayIsNamed() throws Exception {
        node.network("chain-2");
        assertThat(search(1).trouble())
                .hasValueSatisfying(why -> assertThat(why).contains("node 127.0.0.1:", "on chain \"chain-2\""));
        node.network(CHAIN);
        for (int attempt = 0; attempt < ChainSignatures.ATTEMPTS * Inquiry.PLAIN_FIRST.size(); attempt++) {
            node.answersOnce("/commit", 502, "<html>Bad Gateway</html>");
        }
        assertThat(search(1).trouble())
                .hasValueSatisfying(why -> assertThat(why).contains("/commit?height=1000000 returned status 502"));
        node.close();
        assertThat(search(1).trouble()).isPresent();
    }

    @Test
    void singleFailedReadsAreRepeated() throws Exception {
        signs(height -> true);
        node.answersOnce("/commit", 500, FakeNode.notYet(NEWEST));
        node.answersOnce("/commit", 502, "<html>Bad Gateway</html>");

        assertThat(search(1)).isEqualTo(new ChainSignatures.Search(at(NEWEST), false, NEWEST, Optional.empty()));
    }

    @Test
    void searchEndsWhenItsTimeIsOverAndKeepsWhatItFound() throws Exception {
        signs(height -> {
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
            return height <= 800_020;
        });

        ChainSignatures.Search found = search(800_000);

        assertThat(found.trouble())
                .hasValueSatisfying(why -> assertThat(why).contains("commits could be read in time"));
        assertThat(found.highest()).isPresent();
        assertThat(node.read).hasSizeLessThan(40);
    }

    @Test
    void heightThatNoChainHasDoesNotConfuseTheSearch() throws Exception {
        node.isAt(Long.MAX_VALUE);

        assertThat(search(5).highest()).isEmpty();
        assertThat(node.read).hasSizeLessThanOrEqualTo(ChainSignatures.MOST_READ);
    }

    private ChainSignatures.Search search(long mark) throws InterruptedException {
        return signatures.search(
                TestRpc.chain(CHAIN, List.of(node.uri())), HeightRoundStep.endOf(mark), LIMIT, nanos::get);
    }

    private void signs(LongPredicate blocks) {
        node.signedIn(blocks, ChainSignaturesTest::precommit, this::sign);
    }

    private ByteString sign(ByteString bytes) {
        return key.sign(bytes, LIMIT).join();
    }

    private static Optional<HeightRoundStep> at(long height) {
        return Optional.of(new HeightRoundStep(height, 0, Step.PRECOMMIT));
    }

    private static CanonicalVote precommit(long height) {
        return new CanonicalVote(Step.PRECOMMIT.messageType(), height, 0, Requests.BLOCK, Requests.TIME, CHAIN);
    }
}
