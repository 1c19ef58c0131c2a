package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.api.KeyReportBuilder;
import io.raftkms.signer.admin.api.LedgerReport;
import io.raftkms.signer.admin.api.RemedyReport;
import io.raftkms.signer.signing.link.LastAnswers;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.LinkStatus;
import io.raftkms.signer.signing.link.UnsignedRequests;
import io.raftkms.signer.signing.link.ValidatorAddress;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Members a and b have one chain. Member a leads, is asked, and has signed the node's last vote. */
class NetworkStatusTest {
    private static final String UNCOMPRESSED_KEY = "04" + "11".repeat(64);

    private String chain = "chain-1";
    private String publicKey = "11".repeat(32);
    private String prefix;
    private boolean defined;
    private String keyState = "enrolled";
    private final Map<String, String> settings = new HashMap<>();
    private final Set<String> withoutChain = new HashSet<>();
    private List<ChainFacts.Recovered> recovered = List.of();
    private boolean enrolled = true;
    private final Map<String, LinkFacts> links = new HashMap<>();
    private List<RelayReport> relays = List.of();
    private List<ChainObservation> observed = List.of();

    @Test
    void knownChainIdNamesTheSettingUntilEveryMemberHasIt() {
        chain = "mocha-4";

        assertThat(line().chainState()).isEqualTo(ChainState.NETWORK_MISMATCH);
        assertThat(line().next())
                .startsWith("set network = \"celestia\" in the chain's [[chain]] table on members a, b")
                .contains("cometbft instead")
                .endsWith("raftkms reload -c /a/raftkms.toml");
        assertThat(report().assessment().unready()).isPresent();
        assertThat(report().verdict().signing()).isFalse();
        assertThat(report().verdict().warnings()).isEmpty();

        settings.put("a", "celestia");
        assertThat(line().signs()).isTrue();
        assertThat(report().verdict().warnings())
                .singleElement()
                .asString()
                .startsWith("chain mocha-4 needs network = \"celestia\" on member b")
                .endsWith("raftkms reload -c /b/raftkms.toml");

        settings.put("b", "celestia");
        assertSigns();
        assertThat(line().network()).isEqualTo("celestia");
    }

    @Test
    void namingUpstreamOverrulesTheChainIdButNotTheKey() {
        chain = "mocha-4";
        set("cometbft");
        assertSigns();

        publicKey = UNCOMPRESSED_KEY;
        links.put("a", link("dialing", null, null, null));
        assertThat(line().cause()).contains("network = \"polygon\"", "its key", "no node of mocha-4");
        assertThat(report().assessment().lostVotes()).isPresent();
    }

    @Test
    void mismatchUnderWhichVotesAreSignedIsNotReadyButLosesNoVote() {
        chain = "celestia";
        links.put("a", link("admitted", 500L, null, "celestia"));

        assertThat(line().chainState()).isEqualTo(ChainState.NETWORK_MISMATCH);
        assertThat(report().assessment().unready()).isPresent();
        assertThat(report().assessment().lostVotes()).isEmpty();
        assertThat(report().health().healthy()).isTrue();
    }

    @Test
    void requestsOnAParkedLinkCountWhileVotesAreSigned() {
        defined = true;
        links.put("b", link("parked", 600_000L, null, "greenfield"));

        assertThat(line().next()).endsWith(": raftkms chain set chain-1 -c /a/raftkms.toml --network greenfield");
        assertThat(line().canSign()).isTrue();
    }

    @Test
    void oneRefusedVoteShowsAWrongSettingUntilAnotherNodeIsSignedFor() {
        set("berachain");
        links.put("a", link("parked", null, null, null));
        links.put("b", link("dialing", null, ReasonCode.WRONG_NETWORK, "cometbft"));

        assertThat(line().headline()).isEqualTo("chain chain-1 needs network = \"cometbft\"");
        assertThat(line().reason()).isEqualTo("wrong_network");
        assertThat(line().next()).contains("restart the node");
        assertThat(report().assessment().lostVotes()).isPresent();

        links.remove("a");
        assertSigns();
    }

    @Test
    void otherRefusalsAndAPauseComeFirstAndLeaveAWarning() {
        chain = "mocha-4";
        links.put("a", link("admitted", null, ReasonCode.UNCONFIRMED, null));
        assertThat(line().chainState()).isEqualTo(ChainState.MARK_UNCONFIRMED);
        assertThat(report().verdict().warnings()).singleElement().asString().contains("network = \"celestia\"");

        keyState = "paused";
        assertThat(line().chainState()).isEqualTo(ChainState.PAUSED);
        assertThat(report().verdict().warnings()).singleElement().asString().contains("network = \"celestia\"");

        keyState = KeyReport.SEALED;
        assertThat(report().verdict().warnings()).isEmpty();
    }

    @Test
    void namesOfUnknownNetworksChangeNothing() {
        chain = "mocha-4";
        set("future");
        links.put("a", link("admitted", 500L, null, "; reboot"));

        assertSigns();
    }

    @Test
    void refusedRawBytesAdviseCelestiaOnlyIfNothingShowsTheNetwork() {
        defined = true;
        UnsignedRequests refused = new UnsignedRequests(
                ReasonCode.RAW_BYTES_OFF.word(), "no", "raw_bytes", true, 1, 5_000, null, null, false, null);

        links.put("a", linkWith("admitted", 500L, new LinkReasons(null, null, null, refused, "greenfield"), null));
        assertThat(line().next()).endsWith("--network greenfield");
        assertThat(report().verdict().warnings()).isEmpty();

        links.put("a", linkWith("admitted", 500L, new LinkReasons(null, null, null, refused, null), null));
        assertThat(report().verdict().warnings()).singleElement().asString().endsWith("--network celestia");
    }

    @Test
    void haltAfterAChangeOfTheNetworkAdvisesARestartOrTheRightNetwork() {
        defined = true;
        observe(9L, 0, false, 0);
        set("berachain");
        links.put("a", linkWith("admitted", null, LinkReasons.NONE, 20_000L));
        assertThat(line().chainState()).isEqualTo(ChainState.HALTED);
        assertThat(line().next()).startsWith("restart the node");

        set("greenfield");
        links.put("a", linkWith("admitted", null, new LinkReasons(null, null, null, null, "berachain"), 20_000L));
        assertThat(line().next()).contains("restart the node").endsWith("--network berachain");
    }

    @Test
    void relayPassesOnARefusalFromBeforeAChangeOfTheNetwork() {
        LinkStatus link = new LinkStatus(
                new LinkId(chain, "node"),
                new ValidatorAddress.Tcp(Optional.empty(), "127.0.0.1", 26658),
                LinkMode.ALL,
                LinkState.ADMITTED,
                Instant.EPOCH,
                Optional.empty(),
                0,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                LastAnswers.NONE,
                Optional.of(Instant.EPOCH));
        FromRelay said = FromRelay.current(
                "0.4.0", LinkFacts.of(List.of(link), Instant.ofEpochSecond(20)), List.of(), null, null);

        assertThat(FromRelay.read(AdminJson.bytes(said), List.of(chain)).links())
                .extracting(LinkFacts::resolvedMs)
                .containsExactly(20_000L);
    }

    @Test
    void uncountedVotesAreNoOrdinaryHalt() {
        observe(1L, 0, true, 0);
        assertMissing("the chain does not count them, and the chain is halted at height 1");

        observe(1L, 0, false, 0);
        assertThat(line().chainState()).isEqualTo(ChainState.HALTED);
    }

    @Test
    void threeLostVotesOrProposalsInARowAreTheState() {
        observe(null, 3, false, 0);
        assertMissing("the last 3 blocks");

        observe(null, 0, false, 3);
        assertMissing("the last 3 proposals");

        observe(null, 2, false, 2);
        assertSigns();
    }

    @Test
    void refusedProposalIsNoWarningIfTheMarkWasConfirmedSince() {
        assertThat(warningsAfterRefusedProposal(ReasonCode.CONFLICT))
                .singleElement()
                .asString()
                .contains("proposal");
        assertThat(warningsAfterRefusedProposal(ReasonCode.UNCONFIRMED)).isEmpty();
    }

    private List<String> warningsAfterRefusedProposal(ReasonCode reason) {
        UnsignedRequests last = new UnsignedRequests(
                reason.word(), "no", "proposal", true, 1, 5_000, "8/0/proposal", null, false, null);
        links.put("a", linkWith("admitted", 500L, new LinkReasons(null, null, last, null, null), null));
        return report().verdict().warnings();
    }

    @Test
    void addressIsInBech32OnlyWithAKnownPrefix() {
        assertThat(line().addresses())
                .containsExactly(new ChainStatus.Address(address().hex(), null));

        chain = "cosmoshub-4";
        assertThat(line().bech32Addresses()).containsExactly(address().bech32("cosmosvalcons"));

        prefix = "myvalcons";
        assertThat(AdminJson.read(AdminJson.bytes(line()), ChainStatus.class).bech32Addresses())
                .containsExactly(address().bech32("myvalcons"));
    }

    @Test
    void chainOfALostClusterIsDownAndNotPrepared() {
        defined = true;
        enrolled = false;
        assertThat(report().summary().total()).isZero();

        recovered = List.of(new ChainFacts.Recovered(chain, address().hex()));
        withoutChain.add("b");

        assertThat(line().chainState()).isEqualTo(ChainState.NOT_ENROLLED);
        assertThat(report().summary().total()).isOne();
        assertThat(line().remedies())
                .extracting(RemedyReport::command)
                .containsExactly(List.of("chain", "push"), List.of("state", "recover"));
    }

    @Test
    void definedChainWithASealedKeyHasMovedOut() {
        defined = true;
        keyState = KeyReport.SEALED;

        assertThat(line().chainState()).isEqualTo(ChainState.MOVED_OUT);
        assertThat(line().remedies()).isNotEmpty().allMatch(RemedyReport::optional);
        assertThat(report().assessment().unready()).isEmpty();
    }

    private void assertSigns() {
        assertThat(report().sentence()).startsWith("SIGNING");
        assertThat(report().assessment().unready()).isEmpty();
        assertThat(report().verdict().warnings()).isEmpty();
    }

    private void assertMissing(String cause) {
        assertThat(line().chainState()).isEqualTo(ChainState.MISSING_FROM_COMMITS);
        assertThat(report().sentence()).startsWith("NOT SIGNING").contains(cause, "docs/reference/networks.md");
    }

    private void set(String network) {
        settings.putAll(Map.of("a", network, "b", network));
    }

    private void observe(Long haltedAt, int votesLost, boolean notCounted, int proposalsLost) {
        KeyObservation key = new KeyObservation(
                address().hex(),
                true,
                0.5,
                9,
                votesLost,
                votesLost,
                votesLost,
                votesLost,
                notCounted,
                proposalsLost,
                1,
                0);
        observed =
                List.of(new ChainObservation(chain, 9L, 100L, haltedAt != null, haltedAt, false, null, List.of(key)));
    }

    private ConsensusAddress address() {
        return ConsensusAddress.of(ConsensusPublicKey.ofHex(publicKey));
    }

    /** @param refusal of one vote, five seconds ago */
    private LinkFacts link(String state, Long signedMs, ReasonCode refusal, String shown) {
        UnsignedRequests last = refusal == null
                ? null
                : new UnsignedRequests(refusal.word(), "no", "vote", true, 1, 5_000, "9/0/prevote", null, false, null);
        return linkWith(state, signedMs, new LinkReasons(null, last, null, null, shown), null);
    }

    private LinkFacts linkWith(String state, Long signedMs, LinkReasons reasons, Long resolvedMs) {
        return new LinkFacts(
                chain,
                "tcp://10.0.0.5:26658",
                state,
                5,
                9,
                "9/0/prevote",
                null,
                null,
                new MemberFacts.Answers(signedMs, 0, 0, null, false, null),
                reasons,
                resolvedMs);
    }

    private ChainStatus line() {
        return report().chain(chain).orElseThrow();
    }

    private ClusterReport report() {
        LedgerReport.Mark mark = new LedgerReport.Mark(9, 0, "prevote");
        KeyReport key = new KeyReportBuilder(
                        chain, "ed25519", publicKey, address().hex())
                .enrolment("new chain")
                .mark(mark)
                .reservations(3)
                .state(keyState)
                .guesses(null)
                .build();
        List<ClusterReport.Member> members =
                Stream.of("a", "b").map(this::member).toList();
        List<KeyReport> keys = enrolled ? List.of(key) : List.of();
        return new ClusterReport(
                true,
                null,
                null,
                "cluster-1",
                "a",
                "a",
                3,
                57,
                57,
                members,
                keys,
                List.of(),
                SampleHealth.HEALTHY,
                null);
    }

    private ClusterReport.Member member(String name) {
        boolean leads = name.equals("a");
        boolean has = !withoutChain.contains(name);
        ChainFacts chains = new ChainFacts(
                true,
                observed,
                List.of(),
                List.of(),
                defined && has
                        ? List.of(new DefinedChain(
                                chain, false, null, null, address().hex(), null, null, null, null))
                        : List.of(),
                List.of(new ChainFacts.Traits(chain, settings.get(name), prefix)),
                recovered,
                null,
                null);
        LinkFacts usual = leads ? link("admitted", 500L, null, null) : link("parked", null, null, null);
        MemberFacts facts = new MemberFactsBuilder("0.4.0")
                .links(has ? List.of(links.getOrDefault(name, usual)) : List.of())
                .keys(has ? List.of(new MemberFacts.Key(chain, publicKey, true)) : List.of())
                .follows("a")
                .relays(relays)
                .configuration("/" + name + "/raftkms.toml")
                .chains(chains)
                .build();
        return new ClusterReport.Member(
                name, "0" + name, "10.0.0.1:26670", leads ? "leader" : "follower", true, 7L, null, facts, false);
    }
}
