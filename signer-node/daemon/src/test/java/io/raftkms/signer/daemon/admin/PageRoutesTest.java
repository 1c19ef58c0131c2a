package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.LiveReport;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RequestOutcome;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class PageRoutesTest {
    private static final Pattern REFERENCE = Pattern.compile("(?:src|href)=\"([^\"]+)\"|from '\\./([^']+)'");

    @TempDir
    private Path directory;

    private AdminFixture admin;
    private int port;

    @BeforeEach
    void open() {
        admin = new AdminFixture(directory);
        port = admin.server.listenHttp("127.0.0.1", 0);
    }

    @AfterEach
    void close() throws Exception {
        admin.close();
    }

    static Stream<PageRoutes.PageFile> files() {
        return PageRoutes.FILES.stream();
    }

    @ParameterizedTest
    @MethodSource("files")
    void everyFileComesWithItsTypeAndStrictHeaders(PageRoutes.PageFile file) throws Exception {
        RawHttp answer = RawHttp.over(port, "GET", file.path(), "");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.text())
                .contains(
                        "content-type: " + file.contentType() + "\r\n",
                        "content-security-policy: default-src 'none'; script-src 'self';",
                        "x-content-type-options: nosniff\r\n",
                        "referrer-policy: no-referrer\r\n")
                .endsWith("\r\n\r\n" + new String(file.content(), StandardCharsets.ISO_8859_1));
    }

    @ParameterizedTest
    @MethodSource("files")
    void headTellsTheLengthAndSendsNoContent(PageRoutes.PageFile file) throws Exception {
        RawHttp answer = RawHttp.over(port, "HEAD", file.path(), "");

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.text())
                .contains("content-length: " + file.content().length + "\r\n")
                .endsWith("\r\n\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"POST", "PUT", "DELETE"})
    void nothingButGetAndHeadIsTaken(String method) throws Exception {
        for (String path : List.of("/", "/page/page.js", "/api/live")) {
            assertThat(RawHttp.over(port, method, path, "{}").status()).as(path).isEqualTo(405);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/page", "/page/", "/page/nothing.js", "/index.html", "/page/../../raftkms.toml"})
    void otherPathsAreUnknown(String path) throws Exception {
        assertThat(RawHttp.over(port, "GET", path, "").status()).isEqualTo(404);
    }

    @Test
    void thePageNeedsNothingFromElsewhere() {
        List<String> served = files().map(PageRoutes.PageFile::path).toList();
        List<String> needed = files().filter(file -> !file.path().contains("uplot"))
                .flatMap(file -> REFERENCE
                        .matcher(new String(file.content(), StandardCharsets.UTF_8))
                        .results()
                        .map(PageRoutesTest::path))
                .toList();

        assertThat(needed).contains("/page/uplot.js", "/page/dom.js");
        assertThat(served).containsAll(needed);
    }

    private static String path(MatchResult reference) {
        return reference.group(1) == null ? "/page/" + reference.group(2) : "/" + reference.group(1);
    }

    @Test
    void aFollowerAsksForTheLeadersBlocksOnlyWhenSomebodyLooks() {
        admin.server.listenSocket(admin.socket);
        admin.member.commit(new Command.Enrol(AdminFixture.KEY, new Enrolment.NewChain(1)));
        admin.member.follow(FakeMember.B, 3);
        BlockStrip strip = new BlockStrip("chain-1", 4, ".PnX", 20);

        try (AdminClient client = admin.client()) {
            client.get(AdminRoute.STATUS);
            assertThat(admin.member.statusCalls)
                    .isNotEmpty()
                    .noneMatch(call -> new String(call.request(), StandardCharsets.US_ASCII).equals("minutes"));

            admin.member.answerStatus(
                    FakeMember.B,
                    AdminJson.bytes(new LiveReport.Member("b", List.of(), List.of(), List.of(), List.of(strip))));
            LiveReport report = client.get(AdminRoute.LIVE);

            assertThat(report.blocks()).containsExactly(strip);
            assertThat(report.members()).allMatch(member -> member.blocks().isEmpty());
        }
    }

    @Test
    void liveReportTellsRequestsAndLeaders() {
        admin.server.listenSocket(admin.socket);
        admin.member.follow(FakeMember.B, 3);
        Proposal proposal = new Proposal(1, 0, -1, BlockId.NIL, Instant.EPOCH);
        admin.answers.answered(
                new LinkId("chain-1", "node"),
                new PrivvalRequest.SignProposal("chain-1", proposal),
                RequestOutcome.SIGNED,
                Optional.empty(),
                Duration.ofMillis(3));

        LiveReport report;
        try (AdminClient client = admin.client()) {
            report = client.get("/api/live", LiveReport.class);
        }

        LiveReport.Member own = report.members().get(0);
        assertThat(own.chains()).containsExactly(new LiveReport.Chain("chain-1", 1, 0, 0, 0));
        assertThat(own.requests().stream().mapToLong(Long::longValue).sum()).isEqualTo(1);
        assertThat(own.slowestMs()).contains(3.0).hasSameSizeAs(own.requests());
        // One answers like an older program, the other one with nonsense.
        assertThat(report.members().subList(1, 3))
                .containsExactly(LiveReport.Member.silent("b"), LiveReport.Member.silent("c"));
        assertThat(report.leaders()).extracting(LiveReport.LeaderChange::leader).containsExactly("b");
    }
}
