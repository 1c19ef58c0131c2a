package io.raftkms.signer.daemon.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.RemoveMemberRequest;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.SampleShares;
import io.raftkms.signer.daemon.TestParts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the leader a decides whether a removal leaves enough shares. The others answer as members of any release do. */
class LeaderSharesTest {
    private static final String ALLOWED = "allowed";

    private final FakeMember member = new FakeMember();
    private volatile MemberFacts own;
    private MemberFacts ownAfterSurvey;
    private final GroupCommands commands = new GroupCommands(
            member,
            TestParts.view(member, "cluster", () -> own, List::of, () -> true, Duration.ofSeconds(1)),
            () -> CompletableFuture.runAsync(() -> own = ownAfterSurvey));

    @Test
    void aLoweredThresholdCountsAtOnce() {
        // From 4 of 5 to 2 of a, b, c and d.
        answer(SampleShares.of(2, "a:refreshed b:refreshed c:refreshed d:refreshed e:old"));
        remembersOldShares("e", 4, "a b c d e");

        assertThat(verdict(commands::checkRemoval, new RemoveMemberRequest("e", null, false)))
                .isEqualTo(ALLOWED);
        assertThat(removal(new RemoveMemberRequest("d", null, false))).isEqualTo(ALLOWED);
    }

    @Test
    void aRaisedThresholdCountsAtOnce() {
        // From 2 of 5 to 3 of a, b, c and d.
        answer(SampleShares.of(3, "a:refreshed b:refreshed c:refreshed d:refreshed e:old"));
        remembersOldShares("e", 2, "a b c d e");

        assertThat(removal(new RemoveMemberRequest("d", null, false))).isEqualTo("SHARES_TOO_FEW");
        assertThat(removal(new RemoveMemberRequest("d", null, true))).isEqualTo(ALLOWED);
    }

    @Test
    void decidesFromWhatItsSurveyFinds() {
        answer(SampleShares.of(2, "a b c d:empty"));
        own = SampleShares.of(2, "a b c d").members().get(0).facts();

        assertThat(removal(new RemoveMemberRequest("c", null, false))).isEqualTo("SHARES_TOO_FEW");
        assertThat(member.statusCalls)
                .extracting(call -> new String(call.request(), StandardCharsets.US_ASCII))
                .containsExactly("surveyed-facts", "surveyed-facts", "surveyed-facts");
    }

    @ParameterizedTest
    @CsvSource({
        "a b c d:empty,      allowed,        allowed",
        "a b c:down d:empty, allowed,        allowed",
        "a b:down c d:empty, SHARES_TOO_FEW, SHARES_TOO_FEW",
        "a b c d:down,       allowed,        GROUP_NO_ANSWER",
        "a b:empty c d,      allowed,        SHARES_TOO_FEW"
    })
    void aNewcomerNeedsEnoughHoldersThatStay(String members, String inAdvance, String atRemoval) {
        answer(SampleShares.of(2, members));
        RemoveMemberRequest request = new RemoveMemberRequest("c", null, false, "d");

        assertThat(verdict(commands::checkRemoval, request)).isEqualTo(inAdvance);
        assertThat(member.changes).isEmpty();
        assertThat(removal(request)).isEqualTo(atRemoval);
    }

    private void answer(ClusterReport report) {
        report.members().stream()
                .skip(3)
                .forEach(one -> member.joins(new MemberId(one.name(), "0".repeat(15) + one.name())));
        member.lead(1);
        report.members().forEach(this::answer);
        own = report.members().get(0).facts();
        ownAfterSurvey = own;
    }

    private void answer(ClusterReport.Member other) {
        // An unreadable answer counts as none.
        member.answerStatus(
                member.group().named(other.name()).orElseThrow().id(),
                other.facts() == null ? new byte[0] : AdminJson.bytes(other.facts()));
    }

    /** A member that a resharing has left out keeps its share, and has not asked the others since. */
    private void remembersOldShares(String name, int threshold, String holders) {
        SampleShares.of(threshold, holders).members().stream()
                .filter(one -> one.name().equals(name))
                .forEach(this::answer);
    }

    private String removal(RemoveMemberRequest request) {
        return verdict(
                asked -> {
                    CompletableFuture<?> removed = commands.remove(asked);
                    await().until(() -> removed.isDone() || !member.changes.isEmpty());
                    member.changes.forEach(change -> change.changed().complete(member.group()));
                    return removed;
                },
                request);
    }

    private static String verdict(
            Function<RemoveMemberRequest, CompletableFuture<?>> call, RemoveMemberRequest request) {
        try {
            call.apply(request).orTimeout(10, TimeUnit.SECONDS).join();
            return ALLOWED;
        } catch (CompletionException failed) {
            return ((CommandException) failed.getCause())
                    .failures()
                    .get(0)
                    .code()
                    .name();
        }
    }
}
