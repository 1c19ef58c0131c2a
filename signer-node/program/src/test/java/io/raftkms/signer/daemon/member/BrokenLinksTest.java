package io.raftkms.signer.daemon.member;

import static io.raftkms.signer.daemon.member.StatusScene.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.program.Program;
import io.raftkms.signer.program.TestEnvironment;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members, of which c is behind a firewall. Each fault is cured as the status of a advises. */
@Tag("slow")
@Timeout(300)
class BrokenLinksTest {
    private static final Pattern ALLOW = Pattern.compile("allow TCP from [a-z ]+ to ports (\\d+) and (\\d+) ");

    @TempDir
    private Path directory;

    @Test
    void statusLeadsToTheCureOfEachFault() throws Exception {
        try (Firewall firewall = new Firewall();
                TestMembers members = cluster("new")) {
            members.start(members.names());
            ruleIsMissingAtTheFirstStart(members, firewall);
            linkDropsLargePackets(members, firewall);
            hostRunsAnEarlierCluster(members, firewall);
        }
    }

    private void ruleIsMissingAtTheFirstStart(TestMembers members, Firewall firewall) throws Exception {
        ProblemReport problem = awaitProblemWithoutStart(members, ConnectionStage.REFUSED);
        assertThat(doctor(members)).containsPattern("PASS +member b").containsPattern("FAIL +member c");

        Matcher ports = ALLOW.matcher(problem.next());
        assertThat(ports.find()).as(problem.next()).isTrue();
        firewall.open(Integer.parseInt(ports.group(1)));
        firewall.open(Integer.parseInt(ports.group(2)));
        awaitCure(members);
    }

    private void linkDropsLargePackets(TestMembers members, Firewall firewall) {
        firewall.passAtMost(200);
        assertThat(awaitProblemWithoutStart(members, ConnectionStage.LARGE_PACKETS_LOST)
                        .next())
                .contains("MTU");

        // The handshake fits now, but a full packet does not.
        firewall.passAtMost(5000);
        soon().until(() -> ((RatisClusterMember) members.member("a").member())
                        .probe()
                        .run("a", MemberPort.raftOf(c(members)), Duration.ofMillis(500))
                        .stage()
                == ConnectionStage.LARGE_PACKETS_LOST);

        firewall.passAtMost(Integer.MAX_VALUE);
        awaitCure(members);
    }

    private void hostRunsAnEarlierCluster(TestMembers members, Firewall firewall) throws Exception {
        try (TestMembers earlier = cluster("earlier")) {
            earlier.start(List.of("c"));
            firewall.redirect(Map.of(
                    c(members).peerPort(), c(earlier).peerPort(),
                    c(members).raftPort(), c(earlier).peerPort()));
            // Both clusters have the same id here.
            assertThat(awaitProblemWithoutStart(members, ConnectionStage.OTHER_CA)
                            .next())
                    .contains("earlier cluster, stop its member");
        }
        firewall.redirect(Map.of());
        awaitCure(members);
    }

    private TestMembers cluster(String name) throws Exception {
        Path parent = Files.createDirectory(directory.resolve(name));
        TestMembers members = new TestMembers(parent, 3, List.of("unix://" + parent.resolve("node")));
        for (String member : members.names()) {
            Path file = members.configuration(member).file();
            String text = Files.readString(file).replace("profile = \"lan\"", "profile = \"continent\"");
            Files.writeString(
                    file,
                    member.equals("c")
                            ? text.replaceAll("(?m)^bind = .*\n", "")
                                    .replace("[cluster]\n", "[cluster]\nbind = \"" + Firewall.BEHIND + "\"\n")
                            : text);
        }
        return members;
    }

    private static MemberSettings.Member c(TestMembers members) {
        return members.configuration("c").cluster().orElseThrow().self();
    }

    /** Waits for a problem that names the peer port of c, and advises no start of a member. */
    private static ProblemReport awaitProblemWithoutStart(TestMembers members, ConnectionStage stage) {
        String port = MemberPort.peerOf(c(members)).toString();
        return soon().until(
                        () -> {
                            ClusterReport report = report(members);
                            return report.overview().problems().stream()
                                    .filter(problem -> hasSeen(report, stage)
                                            && problem.cause().contains(port))
                                    .filter(problem -> !problem.next().matches(".*\\b(re)?start\\b.*"))
                                    .toList();
                        },
                        found -> !found.isEmpty())
                .get(0);
    }

    private static boolean hasSeen(ClusterReport report, ConnectionStage stage) {
        return report.answering().stream()
                .flatMap(member -> member.facts().reach().troubles().stream())
                .flatMap(trouble -> trouble.ports().stream())
                .allMatch(port -> stage.name().equalsIgnoreCase(port.stage()) || port.raft());
    }

    /** The chain is not enrolled, and the certificates of {@link TestMembers} last only a day. */
    private static void awaitCure(TestMembers members) {
        soon().untilAsserted(() -> {
            ClusterReport report = report(members);
            assertThat(report.health().healthy()).isTrue();
            assertThat(report.overview().problems())
                    .allMatch(problem -> problem.chainId() != null
                            || problem.cause().startsWith(MessageCode.CERTIFICATE_ENDS_SOON.code()));
        });
    }

    private static ClusterReport report(TestMembers members) {
        try (AdminClient client =
                new AdminClient(members.configuration("a").admin().socket())) {
            return client.get("/api/status", ClusterReport.class);
        }
    }

    private String doctor(TestMembers members) {
        StringWriter out = new StringWriter();
        String[] arguments = {"doctor", "-c", members.configuration("a").file().toString()};
        Program.commandLine(TestEnvironment.of(Clock.systemUTC(), new SecureRandom(), Map.of(), directory), arguments)
                .setOut(new PrintWriter(out))
                .execute(arguments);
        return out.toString();
    }
}
