package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.Silence;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.ServedCall;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.admin.report.SampleHealth;
import io.raftkms.signer.admin.report.SampleShares;
import io.raftkms.signer.admin.report.SiteLoss;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.calls.PeerCalls.DrillReply;
import io.raftkms.signer.daemon.calls.PeerCalls.DrillStep;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** When member a, which has no site, takes part in a drill; and which sites may be taken away. */
class SiteDrillsTest {
    private static final KeyReport KEY = new KeyReportBuilder("chain-1", "ed25519", "aa", "AA")
            .enrolment("")
            .state("enrolled")
            .guesses(null)
            .mark(new LedgerReport.Mark(7, 0, "precommit"))
            .build();

    private final FakeMember member = new FakeMember();
    private final AtomicLong nanos = new AtomicLong();
    private final List<String> audit = new ArrayList<>();
    private final SiteDrills drills = new SiteDrills(
            member,
            new Silence(),
            (from, path) -> audit.add(from.name() + " " + path),
            new ManualScheduler(),
            nanos::get);

    @Test
    void drillIsReportedAndAuditedOnceItBeginsAndEndsByItself() {
        assertThat(ask(FakeMember.B, step("1", false, 30, "c")).agreed()).isTrue();
        assertThat(drills.running()).isNull();

        assertThat(ask(FakeMember.B, step("1", true, 30, "c")).agreed()).isTrue();
        assertThat(drills.running().members()).containsExactly("c");
        assertThat(audit).containsExactly("b /v1/drill/site?site=fra&seconds=30");

        nanos.addAndGet(Duration.ofSeconds(31).toNanos());
        assertThat(drills.running()).isNull();
    }

    @Test
    void secondDrillIsRefusedFromTheFirstQuestionToTheEndOfTheFirst() {
        ask(FakeMember.B, step("1", false, 30, "c"));
        assertThat(ask(FakeMember.C, step("2", false, 30, "b")).refusal()).contains("another drill");

        ask(FakeMember.B, step("1", true, 30, "c"));
        nanos.addAndGet(Duration.ofSeconds(29).toNanos());
        assertThat(ask(FakeMember.C, step("2", false, 30, "b")).refusal()).contains("another drill");
        assertThat(ask(FakeMember.B, step("1", true, 30, "c")).agreed())
                .as("no extension")
                .isFalse();

        nanos.addAndGet(Duration.ofSeconds(2).toNanos());
        assertThat(ask(FakeMember.C, step("2", false, 30, "b")).agreed()).isTrue();
    }

    @Test
    void memberChecksForItselfWhoAsksForWhat() {
        member.joins(FakeMember.WITNESS);

        assertThat(ask(FakeMember.WITNESS, step("1", false, 30, "c")).refusal()).contains("not a voter with keys");
        assertThat(ask(FakeMember.B, step("1", false, 601, "c")).refusal()).contains("5 to 600 s");
        assertThat(ask(FakeMember.B, step("1", false, 30, "c", "w")).refusal()).contains("majority");
        assertThat(ask(FakeMember.B, step("1", false, 30, "a")).refusal()).contains("its site");
        assertThat(ask(FakeMember.B, step("1", false, 30, "z")).refusal()).contains("members of this cluster");
        assertThat(ask(FakeMember.B, step("1", true, 30, "c")).refusal()).contains("not reserved");
        assertThat(audit).isEmpty();
    }

    @Test
    void siteMayGoIfAMajorityWithTheKeyRemains() {
        ClusterReport report = report(one("a", "fra", true), one("b", "ams", true), one("w", "lon", false));

        assertThat(SiteLoss.membersToTakeAway(report, "fra")).containsExactly("a");
        assertThat(report.verdict().warnings()).isEmpty();
        assertThatThrownBy(() -> SiteLoss.membersToTakeAway(report, "rom"))
                .hasMessageContaining("site rom; the known sites are a: fra, b: ams, w: lon");
    }

    @Test
    void siteWithTheOnlyKeyThatWorksStaysAndTheStatusWarns() {
        ClusterReport report = report(one("a", "fra", true), one("b", "ams", false), one("w", "lon", true));

        assertThatThrownBy(() -> SiteLoss.membersToTakeAway(report, "fra"))
                .hasMessageContaining("needs a member with its key (available: a)");
        assertThat(report.assessment().problems())
                .filteredOn(problem -> problem.code().equals("no_spare"))
                .map(ProblemReport::cause)
                .singleElement()
                .asString()
                .startsWith("only member a still has the key");
    }

    @Test
    void siteStaysIfTooFewSharesWouldRemain() {
        ClusterReport report = SampleShares.of(2, "a:fra b w:witness");

        assertThatThrownBy(() -> SiteLoss.membersToTakeAway(report, "fra"))
                .hasMessageContaining("needs 2 matching shares");
        assertThat(SiteLoss.membersToTakeAway(SampleShares.of(2, "a:fra b c"), "fra"))
                .containsExactly("a");
    }

    private static DrillStep step(String drill, boolean begin, long seconds, String... members) {
        return new DrillStep(drill, "fra", List.of(members), seconds, begin);
    }

    private DrillReply ask(MemberId caller, DrillStep step) {
        byte[] request = ("drill " + AdminJson.text(step)).getBytes(StandardCharsets.UTF_8);
        return AdminJson.read(
                ServedCall.answer(member, PeerCalls.DRILL, drills, caller, request)
                        .join(),
                DrillReply.class);
    }

    private static ClusterReport report(ClusterReport.Member... members) {
        return new ClusterReport(
                true,
                null,
                null,
                "c",
                "a",
                "a",
                1,
                1,
                1,
                List.of(members),
                List.of(KEY),
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }

    private static ClusterReport.Member one(String name, String site, boolean signs) {
        MemberPlace place = new MemberPlace(false, 1, 1, List.of(), false, null, null, site, null, null, false);
        List<MemberFacts.Key> keys = List.of(new MemberFacts.Key(KEY.chainId(), KEY.publicKey(), signs));
        String nonce = (name.equals("w") ? FakeMember.WITNESS : FakeMember.B).nonce();
        return new ClusterReport.Member(
                name,
                nonce,
                name,
                "follower",
                true,
                null,
                null,
                new MemberFactsBuilder("1").keys(keys).place(place).build(),
                false);
    }
}
