package io.raftkms.signer.lab.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.signer.lab.bench.BenchCommand.BenchRun;
import io.raftkms.signer.lab.bench.BenchCommand.Progress;
import io.raftkms.signer.signing.leader.SignatureResult;
import io.raftkms.signer.signing.link.LinkFixture;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.reason.ReasonCode;
import io.raftkms.signer.simulator.BenchReport;
import io.raftkms.signer.simulator.DifferentSignatures;
import io.raftkms.signer.simulator.FirstSignature;
import io.raftkms.signer.simulator.Load;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.Observer;
import io.raftkms.signer.simulator.OneNodeLoad;
import io.raftkms.signer.simulator.RawBytesLoad;
import io.raftkms.signer.simulator.SharedKeyLoad;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Tag("slow")
class BenchRunTest {
    private static final String CHAIN = "test-chain";
    private static final int HEIGHTS = 40;
    private static final BenchReport.Asked ASKED = new BenchReport.Asked(CHAIN, 1, HEIGHTS, 0, 0);

    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void aSignalPrintsOnceWhatWasMeasured() throws Exception {
        Path json = directory.resolve("bench.json");
        BenchRun run = new BenchRun(load(), new PrintWriter(out), new PrintWriter(err), json);

        run.stop();
        run.stop();

        assertThat(out.toString()).containsOnlyOnce("STOPPED EARLY by a signal, after 0 of 120 requests");
        assertThat(out.toString()).contains("0 signed").doesNotContain("NaN");
        JsonNode report = new ObjectMapper().readTree(json.toFile());
        assertThat(report.get("stopped").asBoolean()).isTrue();
        assertThat(report.get("throughput_per_second").asDouble()).isZero();
        assertThat(err.toString()).isEmpty();
    }

    @Test
    void aReportThatCannotBeWrittenIsAFailure() {
        BenchRun run =
                new BenchRun(load(), new PrintWriter(out), new PrintWriter(err), directory.resolve("none/bench.json"));

        run.stop();

        assertThat(out.toString()).contains("STOPPED EARLY");
        assertThat(err.toString()).startsWith("RK-1104 ");
    }

    /**
     * The signal ends the run. Both the run and the thread of the signal may then report, and they must report the
     * same.
     */
    @Test
    void aStoppedRunReportsThatItWasStopped() throws Exception {
        try (LinkFixture fixture = new LinkFixture()) {
            FirstSignature first = new FirstSignature(Observer.none());
            SimulatedValidator node = signedFor(fixture, first);

            int code = runAndStopAtTheSecondHeight(new OneNodeLoad(node, first, ASKED, Clock.systemUTC()));

            assertThat(code).isZero();
            assertThat(out.toString()).containsOnlyOnce("STOPPED EARLY by a signal, after 6 of 120 requests");
        }
    }

    @Test
    void aStoppedRunOfSeveralNodesReportsThatItWasStopped() throws Exception {
        DifferentSignatures watch = new DifferentSignatures(Observer.none());
        try (LinkFixture fixture = new LinkFixture();
                SharedKeyLoad load = new SharedKeyLoad(
                        List.of(signedFor(fixture, watch), signedFor(fixture, watch)),
                        watch,
                        ASKED,
                        true,
                        Clock.systemUTC())) {
            int code = runAndStopAtTheSecondHeight(load);

            assertThat(code).isZero();
            assertThat(out.toString()).containsOnlyOnce("STOPPED EARLY by a signal, after 2 of 40 heights");
        }
    }

    @Test
    void progressSaysThatRequestsAreRefused() throws Exception {
        try (LinkFixture fixture = new LinkFixture()) {
            fixture.signatures.answerBy(result -> CompletableFuture.completedFuture(
                    new SignatureResult.Refused(ReasonCode.HEIGHT_REGRESSION.because())));
            FirstSignature first = new FirstSignature(Observer.none());
            Load load = new OneNodeLoad(signedFor(fixture, first), first, ASKED, Clock.systemUTC());

            load.run(new Progress(1, HEIGHTS, load::trouble, new PrintWriter(out)));

            assertThat(out.toString())
                    .contains("height 40: 40 of 40; 120 requests NOT signed, the last one at 40/0/precommit: refused: ")
                    .contains("regression");
        }
    }

    @Test
    void aCompleteRunIsNotReportedAsStopped() throws Exception {
        try (LinkFixture fixture = new LinkFixture()) {
            FirstSignature first = new FirstSignature(Observer.none());
            Load load = new OneNodeLoad(signedFor(fixture, first), first, ASKED, Clock.systemUTC());
            BenchRun run = new BenchRun(load, new PrintWriter(out), new PrintWriter(err), null);

            assertThat(run.run(height -> {})).isZero();
            run.stop();

            assertThat(out.toString()).contains("120 signed").doesNotContain("STOPPED");
        }
    }

    @Test
    void rawBytesAreMeasuredWithoutVotes() throws Exception {
        try (LinkFixture fixture = new LinkFixture()) {
            SimulatedValidator node = fixture.node(LinkFixture.tcp("bench"));
            fixture.memberWithRawBytes(node);
            node.start();
            BenchRun run = new BenchRun(
                    new RawBytesLoad(node, ASKED, 20_000), new PrintWriter(out), new PrintWriter(err), null);

            assertThat(run.run(height -> {})).isZero();

            assertThat(out.toString()).contains("raw bytes", "40 of 40 signed, refused 0, invalid 0, lost 0");
        }
    }

    @Test
    void refusedRawBytesAreCounted() throws Exception {
        try (LinkFixture fixture = new LinkFixture()) {
            SimulatedValidator node = signedFor(fixture, Observer.none());
            BenchRun run = new BenchRun(
                    new RawBytesLoad(node, ASKED, 20_000), new PrintWriter(out), new PrintWriter(err), null);

            assertThat(run.run(height -> {})).isEqualTo(ExitCode.REFUSED.code());

            assertThat(out.toString()).contains("0 of 40 signed, refused 40", "raw_bytes = true");
        }
    }

    private int runAndStopAtTheSecondHeight(Load load) throws InterruptedException {
        return new BenchRun(load, new PrintWriter(out), new PrintWriter(err), null).run(height -> {
            if (height == 2) {
                load.stop();
            }
        });
    }

    /** A node that a signer has connected to and given its key. */
    private static SimulatedValidator signedFor(LinkFixture fixture, Observer observer) throws Exception {
        SimulatedValidator node = fixture.node(LinkFixture.tcp("bench"), observer);
        fixture.member(LinkMode.ALL, node);
        node.start();
        return node;
    }

    private static Load load() {
        NodeSettings node =
                NodeSettings.defaults("bench", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), CHAIN);
        SimulatedValidator validator =
                new SimulatedValidator(node, Observer.none(), new SecureRandom(), Clock.systemUTC());
        return new OneNodeLoad(validator, new FirstSignature(Observer.none()), ASKED, Clock.systemUTC());
    }
}
