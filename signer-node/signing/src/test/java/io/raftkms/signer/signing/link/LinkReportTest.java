package io.raftkms.signer.signing.link;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.link.Link.LinkReport;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LinkReportTest {
    private static final PrivvalRequest VOTE = Requests.request(Requests.precommit(1, ByteString.EMPTY));

    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(Link.class);
    private final LinkReport report = report(LinkMode.ALL);

    private static LinkReport report(LinkMode mode) {
        return new LinkReport(new LinkSettings(
                "validator",
                new ValidatorAddress.Unix(Path.of("/nowhere")),
                Requests.CHAIN,
                OptionalLong.empty(),
                Optional.empty(),
                mode,
                Network.stock()));
    }

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void leave() {
        logger.detachAppender(lines);
    }

    @Test
    void complainsOnceUntilSomethingChanges() {
        for (int i = 0; i < 3; i++) {
            report.dialFailed(LinkReport.describe(new ConnectException("Connection refused")));
        }
        for (int i = 0; i < 3; i++) {
            report.dialFailed(
                    LinkReport.describe(new CompletionException(new UnknownHostException("validator.example.com"))));
        }
        report.progressed(LinkState.ADMITTED, Optional.empty());
        report.dialFailed(
                LinkReport.describe(new CompletionException(new UnknownHostException("validator.example.com"))));
        assertThat(warnings())
                .hasSize(3)
                .allMatch(line -> line.startsWith("[test-chain@validator] cannot connect to unix:///nowhere: "));
        assertThat(warnings().get(1)).contains("unknown host validator.example.com");
    }

    @Test
    void namesBothCausesOfASlowTakeoverOnce() {
        report.leader(true, Requests.TIME.minusSeconds(100));
        takeover(report, Duration.ofSeconds(4));
        report.received(VOTE, Requests.TIME.plusSeconds(9));
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("4000 ms", "stopped responding", "parked connection", "links = \"leader\"");
    }

    @Test
    void whereOnlyTheLeaderDialsNoParkedConnectionIsBlamed() {
        LinkReport ofTheLeader = report(LinkMode.LEADER);
        ofTheLeader.leader(true, Requests.TIME.minusSeconds(100));
        takeover(ofTheLeader, Duration.ofSeconds(5));
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("stopped responding")
                .doesNotContain("links =");
    }

    @Test
    void timeWithoutALeaderIsNotBlamedOnLinks() {
        report.leader(true, Requests.TIME.minusSeconds(100));
        report.leader(false, Requests.TIME.plusSeconds(1));
        takeover(report, Duration.ofSeconds(5));
        report.leader(true, Requests.TIME.plusSeconds(8));
        takeover(report, Duration.ofSeconds(9));
        assertThat(warnings()).isEmpty();
    }

    @Test
    void timeBeforeThisMemberRanIsNotBlamedOnLinks() {
        report.leader(false, Requests.TIME.plusSeconds(6));
        report.leader(true, Requests.TIME.plusSeconds(7));
        takeover(report, Duration.ofSeconds(8));
        assertThat(warnings()).isEmpty();
    }

    @Test
    void saysNothingOfAFastTakeoverOrOfANodeThatCatchesUp() {
        report.leader(true, Requests.TIME.minusSeconds(100));
        takeover(report, Duration.ofSeconds(2));
        takeover(report, Duration.ofHours(1));
        assertThat(warnings()).isEmpty();
    }

    private static void takeover(LinkReport of, Duration afterTheVote) {
        of.progressed(LinkState.ADMITTED, Optional.empty());
        of.received(VOTE, Requests.TIME.plus(afterTheVote));
    }

    private List<String> warnings() {
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
