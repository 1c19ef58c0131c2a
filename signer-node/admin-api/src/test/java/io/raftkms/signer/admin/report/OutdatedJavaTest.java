package io.raftkms.signer.admin.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkms.consensus.message.Verdict;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.RemedyReport;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

class OutdatedJavaTest {
    private static final String SEEN = "what the member has seen";

    @Test
    void namesTheMemberToRestartAndLeavesTheClusterHealthy() throws IOException {
        JsonNode json = new ObjectMapper().readTree(AdminJson.bytes(new SampleCluster(1).report()));
        ((ObjectNode) json.at("/members/1/facts")).put("outdated_java", SEEN);

        ClusterReport report = AdminJson.read(json.toString().getBytes(UTF_8), ClusterReport.class);

        assertThat(report.overview().problems()).singleElement().satisfies(problem -> {
            assertThat(problem.severity()).isEqualTo(Verdict.DEGRADED);
            assertThat(problem.member()).isEqualTo("b");
            assertThat(problem.cause()).isEqualTo(SEEN);
            assertThat(problem.next()).isNotBlank();
            assertThat(problem.remedies())
                    .extracting(RemedyReport::action, RemedyReport::name)
                    .containsExactly(tuple("restart_member", "b"));
        });
        assertThat(report.health().healthy()).isTrue();
    }

    @Test
    void claimsNothingAboutAMemberThatDoesNotReportIt() {
        ClusterReport report = new SampleCluster(1).report();

        assertThat(AdminJson.text(report)).doesNotContain("outdated_java");
        assertThat(report.overview().problems()).isEmpty();
    }
}
