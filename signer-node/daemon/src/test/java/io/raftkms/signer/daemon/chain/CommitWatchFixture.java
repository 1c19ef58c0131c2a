package io.raftkms.signer.daemon.chain;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.CanonicalMessage.CanonicalVote;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.CommitSettings;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.daemon.TestParts;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.marks.rpc.FakeNode;
import io.raftkms.signer.signing.leader.Requests;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.slf4j.LoggerFactory;

/** A leader with the real ledger, and a node whose blocks the test makes. The key is enrolled above block 99. */
abstract class CommitWatchFixture {
    static final String CHAIN = "chain-1";
    static final long FIRST = FakeNode.FIRST;
    /** The member's clock; the votes of the tests are a minute older. */
    static final Instant MOVED_IN = Requests.TIME.plusSeconds(60);

    final FakeMember member = new FakeMember();

    final AtomicLong nanos = new AtomicLong(7);
    final RecordedKey key = new RecordedKey(1);
    final KeyId keyId = new KeyId(CHAIN, key.publicKey());
    final String address = ConsensusAddress.of(key.publicKey()).hex();
    final SignerMetrics metrics = new SignerMetrics();
    final CommitWatch watch = InlineWatch.of(
            member, TestParts.readers(this::chains), metrics, nanos::get, Clock.fixed(MOVED_IN, ZoneOffset.UTC));
    final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(CommitWatch.class.getPackageName());
    FakeNode node;
    boolean stops;

    @BeforeEach
    void begin() throws IOException {
        logger.setLevel(Level.INFO);
        lines.start();
        logger.addAppender(lines);
        node = new FakeNode(CHAIN, address);
        node.makes(0);
        Enrolment floor = new Enrolment.Floor(HeightRoundStep.endOf(FIRST - 1), Optional.empty());
        member.commit(new Command.Enrol(keyId, floor));
        member.lead(1);
    }

    @AfterEach
    void end() {
        node.close();
        logger.detachAppender(lines);
        logger.setLevel(null);
    }

    List<ChainSettings> chains() {
        CommitSettings commits = TestParts.commits(node.uri(), stops);
        return List.of(new ChainSettings(CHAIN, new KeyFormat.Hex(), false, Optional.of(commits)));
    }

    void lookAt(long newest) {
        node.isAt(newest);
        watch.check();
    }

    /** From the first block to the one before this height, the cluster signs, and the commits contain the votes. */
    void signUntil(long height) {
        for (long one = FIRST; one < height; one++) {
            include(reserve(precommit(one, 0)));
        }
    }

    CanonicalVote reserve(CanonicalVote vote) {
        HeightRoundStep at = vote.at().orElseThrow();
        member.commit(new Command.Reserve(keyId, new Reservation(at, vote.signBytes())));
        return vote;
    }

    /** Another signer with the same key votes for the same block, but a moment later. */
    void includeVoteOfACopy(long height) {
        include(precommit(height, 1));
    }

    void include(CanonicalVote vote) {
        ByteString signed = key.sign(vote.signBytes(), Duration.ofSeconds(1)).join();
        node.signedIn(vote, signed);
    }

    static CanonicalVote precommit(long height, int secondsLater) {
        return new CanonicalVote(
                Step.PRECOMMIT.messageType(),
                height,
                0,
                Requests.BLOCK,
                Requests.TIME.plusSeconds(secondsLater),
                CHAIN);
    }

    HeightRoundStep mark() {
        return member.ledger().key(keyId).orElseThrow().mark();
    }

    static String total(String result, long count) {
        return "raftkms_commits_total{chain=\"chain-1\",result=\"" + result + "\"} " + count;
    }
}
