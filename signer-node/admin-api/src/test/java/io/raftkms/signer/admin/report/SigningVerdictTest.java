package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SigningVerdictTest {
    private static final Map<String, ReasonCode> CODES = Map.of(
            "height is too far above the last one", ReasonCode.BEYOND_JUMP_LIMIT,
            "height regression", ReasonCode.HEIGHT_REGRESSION,
            "conflicting data", ReasonCode.CONFLICT,
            "the key gave no signature", ReasonCode.KEY_FAILED);

    private static final String NODE = "tcp://127.0.0.1:26658";
    private static final LedgerReport.Mark FLOOR = new LedgerReport.Mark(9, Integer.MAX_VALUE, "none");
    private static final LedgerReport.Mark SIGNED = new LedgerReport.Mark(123, 0, "precommit");

    @Test
    void namesTheLastPositionOfEachChain() {
        ClusterReport report = ready(
                List.of(link("chain-1", "parked"), link("chain-1", "admitted"), link("chain-2", "admitted")),
                List.of(key("chain-1", SIGNED), key("chain-2", SIGNED)));

        assertThat(report.sentence()).isEqualTo("SIGNING: chain-1 at 123/0/precommit, chain-2 at 123/0/precommit");
    }

    @Test
    void staysShortWithManyChains() {
        List<String> chains =
                IntStream.rangeClosed(1, 5).mapToObj(i -> "chain-" + i).toList();
        ClusterReport report = ready(
                chains.stream().map(chain -> link(chain, "admitted")).toList(),
                chains.stream().map(chain -> key(chain, SIGNED)).toList());

        assertThat(report.sentence()).endsWith("chain-3 at 123/0/precommit and 2 more");
    }

    @Test
    void saysWhyNotAndWhatToDo() {
        ClusterReport report =
                report(false, "no leader", "start the members", null, List.of(), List.of(key("chain-1", SIGNED)));

        assertThat(report.sentence()).isEqualTo("NOT SIGNING: no leader: start the members");
        assertThat(report.health().healthy()).isFalse();
    }

    @Test
    void nothingIsSignedWhileNoNodeAsks() {
        List<KeyReport> keys = List.of(key("chain-1", SIGNED));

        assertThat(ready(List.of(link("chain-1", "dialing")), keys).sentence())
                .startsWith("NOT SIGNING: no node of chain-1 ");
        assertThat(ready(List.of(), keys).sentence())
                .startsWith("NOT SIGNING: no member or relay has a link to a node of chain-1: ");
    }

    @Test
    void refusedJumpInHeightAdvisesNoRaise() {
        LinkFacts refusing = link(
                "chain-1",
                "admitted",
                "5000000/0/prevote",
                refused(4, "height is too far above the last one: asked 5000000/0/prevote, last height 0"));
        ClusterReport report = ready(List.of(refusing), List.of(key("chain-1", FLOOR)));

        assertThat(report.sentence())
                .startsWith("NOT SIGNING: every vote of chain-1 is refused: height is too far above the last one: asked"
                        + " 5000000/0/prevote, last height 0: nothing to do: the jump in height will be confirmed")
                .doesNotContain("state raise");
        assertThat(report.verdict().headline())
                .isEqualTo(
                        "NOT SIGNING: every vote of chain-1 is refused: the node asks for a height far above the mark");
        assertThat(report.assessment().lostVotes()).isPresent();
    }

    /** Whoever lowers the mark then may sign twice. */
    @Test
    void nodeBelowTheMarkIsToCatchUp() {
        LinkFacts refusing = link(
                "chain-1",
                "admitted",
                "7/0/prevote",
                refused(2, "height regression: asked 7/0/prevote, last height 9"));

        assertThat(ready(List.of(refusing), List.of(key("chain-1", FLOOR))).sentence())
                .startsWith(
                        "NOT SIGNING: every vote of chain-1 is refused: height regression: asked 7/0/prevote, last height 9: wait while")
                .doesNotContain("lower", "forget", "never-used");
    }

    @Test
    void refusalsOfOneNodeAreAWarningWhileVotesOfAnotherAreSigned() {
        LinkFacts good = link("chain-1", "admitted", "123/0/precommit", signed(900));
        LinkFacts behind = link("chain-1", "admitted", "7/0/prevote", refused(9, "height regression"));
        ClusterReport report = ready(List.of(behind, good), List.of(key("chain-1", SIGNED)));

        assertThat(report.sentence()).isEqualTo("SIGNING: chain-1 at 123/0/precommit");
        assertThat(report.verdict().warnings()).singleElement().asString().contains("height regression");
        assertThat(report.assessment().lostVotes()).isEmpty();
    }

    @Test
    void votesWithoutAnAnswerAreLost() {
        MemberFacts.Answers silent = new MemberFacts.Answers(60_000L, 0, 1, 2_000L, false, "the key gave no signature");
        ClusterReport report = ready(
                List.of(
                        link("chain-1", "dialing", "124/0/prevote", silent),
                        link("chain-1", "admitted", "124/0/prevote", silent)),
                List.of(key("chain-1", SIGNED)));

        assertThat(report.sentence())
                .startsWith("NOT SIGNING: votes of chain-1 get no answer: the key gave no signature: ");
    }

    @Test
    void oneUnansweredVoteOfAFailoverIsNoCause() {
        ClusterReport report = ready(
                List.of(
                        link(
                                "chain-1",
                                "parked",
                                "124/0/prevote",
                                new MemberFacts.Answers(9L, 0, 1, 800L, false, "gone")),
                        link("chain-1", "admitted", "124/0/prevote", signed(300))),
                List.of(key("chain-1", SIGNED)));

        assertThat(report.verdict().signing()).isTrue();
    }

    @Test
    void lateSignaturesAreAWarning() {
        LinkFacts slow =
                link("chain-1", "admitted", "123/0/precommit", new MemberFacts.Answers(900L, 4, 0, null, false, null));
        ClusterReport report = ready(List.of(slow), List.of(key("chain-1", SIGNED)));

        assertThat(report.verdict().signing()).isTrue();
        assertThat(report.verdict().warnings())
                .singleElement()
                .asString()
                .startsWith(
                        "the last 4 signatures for node tcp://127.0.0.1:26658 of chain-1 took more than a second each");
    }

    /** To start a node that runs does not help. */
    @Test
    void connectedNodeThatAsksNobodyHereRuns() {
        List<KeyReport> keys = List.of(key("chain-1", SIGNED));
        ClusterReport report = ready(List.of(link("chain-1", "parked")), keys);

        assertThat(report.sentence())
                .containsSubsequence("NOT SIGNING: no node of chain-1", "waiting for b,")
                .doesNotContain(": start the node");
        assertThat(report(true, null, null, "a", List.of(member("a", "a", link("chain-1", "parked"))), keys)
                        .sentence())
                .contains("stop any other signer");
    }

    @Test
    void connectedNodeThatAsksForNoVotesIsNotSignedFor() {
        LinkFacts idle = new LinkFactsBuilder("chain-1", NODE, "admitted")
                .sinceSeconds(600)
                .requests(90)
                .answers(new MemberFacts.Answers(null, 0, 0, null, false, null))
                .build();

        assertThat(ready(List.of(idle), List.of(key("chain-1", FLOOR))).sentence())
                .startsWith("NOT SIGNING: the node of chain-1 is connected, but is not requesting votes. ");
    }

    /** Its Raft port is blocked, and its ledger is old; the others answer it and sign. */
    @Test
    void memberThatIsCutOffSaysWhatTheOthersSay() {
        ClusterReport report = report(
                false,
                "no leader is heard here",
                "open the Raft ports",
                null,
                List.of(
                        member("a", "", link("chain-1", "parked")),
                        member("b", "b", link("chain-1", "admitted", "200/0/precommit", signed(700))),
                        member("c", "b", link("chain-1", "parked"))),
                List.of(key("chain-1", SIGNED)));

        assertThat(report.sentence()).isEqualTo("SIGNING: chain-1 at 200/0/precommit");
        assertThat(report.verdict().warnings())
                .singleElement()
                .asString()
                .containsSubsequence("member a ", "leader b", "Raft port", "a:26670");
    }

    /** On the member with the mistake, too, although it is not ready itself. */
    @Test
    void mistypedChainOfOneMemberIsAWarning() {
        List<ClusterReport.Member> members = List.of(
                member("a", "a", link("chain-1", "admitted", "123/0/precommit", signed(700))),
                member("b", "a", link("chain-1", "parked")),
                member("c", "a", link("chian-1", "dialing")));
        List<KeyReport> keys = List.of(key("chain-1", SIGNED));

        for (ClusterReport report : List.of(
                report(true, null, null, "a", members, keys),
                report(false, "RK-1011 …", "add it", "a", members, keys))) {
            assertThat(report.sentence()).isEqualTo("SIGNING: chain-1 at 123/0/precommit");
            assertThat(report.verdict().warnings())
                    .singleElement()
                    .asString()
                    .startsWith("member c: no key is enrolled on chain chian-1");
        }
    }

    @Test
    void pausedKeyIsNotSignedWithThoughItWasAMomentAgo() {
        KeyReport paused = new KeyReportBuilder("chain-1", "ed25519", "aa", "AA")
                .enrolment("new")
                .mark(SIGNED)
                .reservations(1)
                .state("paused")
                .guesses(null)
                .build();

        assertThat(ready(List.of(link("chain-1", "admitted", "123/0/precommit", signed(700))), List.of(paused))
                        .sentence())
                .isEqualTo("NOT SIGNING: key of chain chain-1 is paused: raftkms resume -c FILE --chain-id chain-1");
    }

    /** Otherwise the loss of the one member that has the key would come as a surprise. */
    @Test
    void memberWithoutTheEnrolledKeyIsAWarning() {
        LinkFacts link = link("chain-1", "admitted", "123/0/precommit", signed(700));
        MemberFacts wrong = new MemberFactsBuilder("1")
                .keys(List.of(new MemberFacts.Key("chain-1", "bb", true)))
                .build();
        ClusterReport report = report(
                true,
                null,
                null,
                "a",
                List.of(
                        member("a", "a", link),
                        new ClusterReport.Member("b", "0b", "b:26670", "follower", true, null, null, wrong, false)),
                List.of(key("chain-1", SIGNED)));

        assertThat(report.verdict().signing()).isTrue();
        assertThat(report.verdict().warnings())
                .singleElement()
                .asString()
                .startsWith("member b cannot sign for chain chain-1: it lacks the enrolled key");
    }

    @Test
    void judgesByTheLinksOfARelayUntilItIsSilent() {
        List<LinkFacts> links = List.of(link("chain-1", "admitted", "123/0/precommit", signed(100)));
        RelayReport relay = new RelayReportBuilder("node", "10.0.0.5", "1")
                .heardMs(300)
                .certificateUntil("2030-01-01T00:00:00Z")
                .links(links)
                .warnings(List.of("a warning"))
                .build();

        SigningVerdict heard = withRelays(relay.after(60_000), relay).verdict();
        SigningVerdict silent = withRelays(relay.after(60_000)).verdict();

        assertThat(heard.sentence()).isEqualTo("SIGNING: chain-1 at 123/0/precommit");
        assertThat(heard.warnings()).containsExactly("relay node: a warning");
        assertThat(silent.signing()).isFalse();
        assertThat(silent.cause()).endsWith("relay node at 10.0.0.5 has not been heard from for 60 s");
    }

    @Test
    void keepsOfARelaysReportOnlyPlainTextAboutItsOwnChains() {
        FromRelay said = FromRelay.current(
                "1\u001b[2J",
                List.of(
                        link("chain-1", "admitted", null, new MemberFacts.Answers(null, 0, 9, null, false, null)),
                        link("chain-2", "admitted", null, refused(9, "no"))),
                List.of("first\nREADY"),
                null,
                null);

        FromRelay kept = FromRelay.read(AdminJson.bytes(said), List.of("chain-1"));

        assertThat(kept.version()).isEqualTo("1?[2J");
        assertThat(kept.warnings()).containsExactly("first?READY");
        assertThat(kept.links())
                .singleElement()
                .satisfies(link -> assertThat(link.answers().failures()).isZero());
    }

    /** The node never repeats a refused request, and a halted chain makes no other. */
    @Test
    void oneRefusalIsTheChainsStateButLeavesReadinessAsItIs() {
        MemberFacts.Answers once = new MemberFacts.Answers(900L, 0, 1, 100L, true, "conflicting data");
        ClusterReport report =
                ready(List.of(link("chain-1", "admitted", "123/0/precommit", once)), List.of(key("chain-1", SIGNED)));

        assertThat(report.chains()).extracting(ChainStatus::chainState).containsExactly(ChainState.REFUSED);
        assertThat(report.verdict().signing()).isFalse();
        assertThat(report.assessment().lostVotes()).isEmpty();
    }

    @Test
    void keyWhoseMarkFallsBehindThatOfAnotherKeyOfTheChainDoesNotSign() {
        KeyReport idle = new KeyReportBuilder("chain-1", "ed25519", "bb", "BB")
                .enrolment("new")
                .mark(FLOOR)
                .reservations(1)
                .state("enrolled")
                .guesses(null)
                .build();
        ClusterReport report = ready(List.of(link("chain-1", "admitted")), List.of(key("chain-1", SIGNED), idle));

        assertThat(report.sentence())
                .startsWith("NOT SIGNING: key BB of chain chain-1 has signed nothing above height 9");
    }

    @Test
    void pointsToRecoveryOnlyIfTheMajorityIsSilent() {
        ClusterReport.Member self = drilling("a", false);

        assertThat(NotReady.noLeader("a", List.of(self, absent("b"), absent("c")), true)
                        .next())
                .contains("docs/recover.md#a-lost-majority");
        assertThat(NotReady.noLeader("a", List.of(self, drilling("b", false), absent("c")), true)
                        .next())
                .doesNotContain("docs/recover.md");
    }

    @Test
    void memberThatFailsDuringASiteDrillIsToldApartFromTheSilentOne() {
        List<ClusterReport.Member> members = List.of(drilling("a", true), absent("b"), absent("c"));

        assertThat(NotReady.noLeader("a", members, true).next())
                .containsSubsequence("b failed", "site fra", "20 s", "restart c", "systemctl restart raftkms");
    }

    @Test
    void memberThatWasRestartedDuringASiteDrillIsNotCalledSilent() {
        ClusterReport report =
                report(true, null, null, "a", List.of(drilling("a", true), drilling("c", false)), List.of());

        assertThat(report.verdict().warnings())
                .containsExactly("drill: c of site fra is no longer silent; a restart ends the silence early");
    }

    /** @param knows whether it knows that c is silent for a drill */
    private static ClusterReport.Member drilling(String name, boolean knows) {
        MemberFacts.Drill drill = knows ? new MemberFacts.Drill("fra", List.of("c"), 20) : null;
        MemberPlace place = new MemberPlace(false, 1, 1, List.of(), false, null, null, null, drill, null, false);
        MemberFacts facts = new MemberFactsBuilder("1").place(place).build();
        return new ClusterReport.Member(name, "0" + name, name + ":26670", "follower", true, null, null, facts, false);
    }

    private static ClusterReport.Member absent(String name) {
        return new ClusterReport.Member(name, "0" + name, name + ":26670", "unknown", false, null, null, null, false);
    }

    /** Each member has heard the relay at another time. */
    private static ClusterReport withRelays(RelayReport... heard) {
        List<ClusterReport.Member> members = Stream.of(heard)
                .map(relay -> new MemberFactsBuilder("1")
                        .keys(List.of(new MemberFacts.Key("chain-1", "aa", true)))
                        .follows("a")
                        .relays(List.of(relay))
                        .build())
                .map(facts -> new ClusterReport.Member("a", "0a", "a:26670", "leader", true, null, null, facts, false))
                .toList();
        return report(true, null, null, "a", members, List.of(key("chain-1", SIGNED)));
    }

    @Test
    void isInTheJsonWhichCommandsReadAsBefore() {
        ClusterReport report = ready(List.of(link("chain-1", "admitted")), List.of(key("chain-1", SIGNED)));

        assertThat(AdminJson.text(report)).contains("\"sentence\" : \"SIGNING: chain-1 at 123/0/precommit\"");
        assertThat(AdminJson.read(AdminJson.bytes(report), ClusterReport.class)).isEqualTo(report);
    }

    private static ClusterReport ready(List<LinkFacts> links, List<KeyReport> keys) {
        return report(true, null, null, links, keys);
    }

    private static ClusterReport report(
            boolean ready, String cause, String next, List<LinkFacts> links, List<KeyReport> keys) {
        List<MemberFacts.Key> own = keys.stream()
                .map(key -> new MemberFacts.Key(key.chainId(), key.publicKey(), true))
                .toList();
        MemberFacts facts = new MemberFactsBuilder("1").links(links).keys(own).build();
        List<ClusterReport.Member> members = Stream.of(facts, (MemberFacts) null)
                .map(one -> new ClusterReport.Member(
                        one != null ? "a" : "b", "0a", "a:26670", "leader", one != null, null, null, one, false))
                .toList();
        return new ClusterReport(
                ready,
                cause,
                next,
                "cluster-1",
                "a",
                "a",
                1,
                1,
                1,
                members,
                keys,
                List.of(),
                SampleHealth.of(true, cause, next),
                null);
    }

    private static ClusterReport report(
            boolean ready,
            String cause,
            String next,
            String leader,
            List<ClusterReport.Member> members,
            List<KeyReport> keys) {
        return new ClusterReport(
                ready,
                cause,
                next,
                "cluster-1",
                "a",
                leader,
                1,
                1,
                1,
                members,
                keys,
                List.of(),
                SampleHealth.of(ready || leader != null, cause, next),
                null);
    }

    /**
     * @param follows the leader that it hears; empty for none
     */
    private static ClusterReport.Member member(String name, String follows, LinkFacts link) {
        MemberFacts facts = new MemberFactsBuilder("1")
                .keys(List.of(new MemberFacts.Key(link.chainId(), "aa", true)))
                .build()
                .with(none -> List.of(link), follows, Optional.empty(), null);
        return new ClusterReport.Member(name, "0" + name, name + ":26670", "follower", true, null, null, facts, false);
    }

    /** A link that has signed a moment ago if it is admitted, and else never. */
    private static LinkFacts link(String chainId, String state) {
        return link(
                chainId,
                state,
                null,
                new MemberFacts.Answers(state.equals("admitted") ? 100L : null, 0, 0, null, false, null));
    }

    private static LinkFacts link(String chainId, String state, String asked, MemberFacts.Answers answers) {
        LinkFactsBuilder link = new LinkFactsBuilder(chainId, NODE, state)
                .sinceSeconds(1)
                .requests(1)
                .lastAsked(asked)
                .answers(answers);
        if (answers.failedMs() != null) {
            link.because(CODES.getOrDefault(answers.reason().replaceFirst(":.*", ""), ReasonCode.UNKNOWN));
        }
        return link.build();
    }

    private static MemberFacts.Answers signed(long agoMs) {
        return new MemberFacts.Answers(agoMs, 0, 0, null, false, null);
    }

    private static MemberFacts.Answers refused(int times, String reason) {
        return new MemberFacts.Answers(null, 0, times, 100L, true, reason);
    }

    private static KeyReport key(String chainId, LedgerReport.Mark mark) {
        return new KeyReportBuilder(chainId, "ed25519", "aa", "AA")
                .enrolment("new")
                .mark(mark)
                .reservations(1)
                .state("enrolled")
                .guesses(null)
                .build();
    }
}
