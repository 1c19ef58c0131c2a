package io.raftkms.signer.daemon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.peer.MemberReply;
import io.raftkms.consensus.peer.RelayChannel;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.admin.report.FromRelay;
import io.raftkms.signer.admin.report.RelayChain;
import io.raftkms.signer.admin.report.RelayKey;
import io.raftkms.signer.admin.report.ToRelay;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.NetworkSetting;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.relay.RelayNodes;
import io.raftkms.signer.home.relay.SavedKeys;
import io.raftkms.signer.home.relay.SavedMembers;
import io.raftkms.signer.signing.leader.RelayTarget;
import io.raftkms.signer.signing.reason.Reason;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a relay learns from the members' answers. */
class KnownMembersTest {
    private static final String NODE = "tcp://127.0.0.1:26658";
    private static final RelayKey KEY = new RelayKey("chain-1", "11".repeat(32), true, null, null, null);
    private static final RelayKey OTHER = new RelayKey("chain-1", "22".repeat(32), true, null, null, null);
    private static final String NONCE = "0123456789abcdef";
    private static final List<String> THREE = List.of("a:1", "b:1", "c:1");

    @TempDir
    private Path home;

    private final ManualScheduler timer = new ManualScheduler();
    private final AtomicLong now = new AtomicLong();
    private final Map<String, Channel> channels = new TreeMap<>();
    private final List<List<RelayChain>> learnt = new ArrayList<>();
    private final List<CompletableFuture<ConnectionStage>> probes = new ArrayList<>();
    private RelayConfiguration configuration;
    private KnownMembers members;

    @Test
    void learnsOfAllMembersFromOneAndKnowsThemAtItsNextStart() throws IOException {
        start("", "a:1");
        answer("a", 1, said(true, 7, THREE, KEY));
        assertThat(channels).containsOnlyKeys("a", "b", "c");

        answer("b", 1, said(false, 9, List.of("a:1", "b:1", "d:1"), KEY));
        answer("a", 1, said(true, 7, THREE, KEY));
        assertThat(channels).containsOnlyKeys("a", "b", "c", "d");

        answer("a", 1, said(true, 9, List.of("a:1", "b:1", "d:1"), KEY));
        assertThat(channels).containsOnlyKeys("a", "b", "d");

        members.close();
        start("", "gone:1");
        assertThat(channels).containsOnlyKeys("a", "b", "d", "gone");
        assertThat(members.majority()).isEqualTo(2);
    }

    @Test
    void hasItsLastKeyAtOnceUntilTheLeaderNamesAnotherOrNone() throws IOException {
        start("", "a:1");
        assertThat(members.publicKey("chain-1", NODE)).isEmpty();
        answer("a", 1, said(true, 7, THREE, KEY));

        members.close();
        start("", "a:1");
        assertThat(members.publicKey("chain-1", NODE)).contains(KEY.id().publicKey());
        answer("a", 1, said(true, 7, THREE, OTHER));
        assertThat(members.publicKey("chain-1", NODE)).contains(OTHER.id().publicKey());

        members.close();
        start("", "a:1");
        assertThat(members.publicKey("chain-1", NODE)).contains(OTHER.id().publicKey());
        answer("a", 1, said(true, 7, THREE));
        assertThat(members.publicKey("chain-1", NODE)).isEmpty();
    }

    @Test
    void nodeWaitsForTheLeaderAfterARotationThatTheRelayAndAFollowerMissed() throws IOException {
        restartWithSavedKey();
        CompletableFuture<Optional<ConsensusPublicKey>> shown = shownKey();

        channels.get("c").asked.completeExceptionally(new ConnectException("Connection refused"));
        answer("b", 1, defining(false, KEY));
        assertThat(shown).isNotDone();
        answer("a", 1, defining(true, OTHER));

        assertThat(shown).isCompletedWithValue(Optional.of(OTHER.id().publicKey()));
    }

    @Test
    void nodeGetsTheSavedKeyIfNoMemberAnswersInTime() throws IOException {
        restartWithSavedKey();
        channels.get("a").asked.completeExceptionally(new ConnectException("Connection refused"));
        members.limitKeyCheck(Duration.ZERO);

        assertThat(shownKey().join()).contains(KEY.id().publicKey());
    }

    @Test
    void nodeDoesNotGetASavedKeyThatMembersWithoutALeaderDispute() throws IOException {
        restartWithSavedKey();
        answer("b", 1, new ToRelay("any", null, false, false, false, 7, THREE, List.of(OTHER), null, false));
        members.limitKeyCheck(Duration.ZERO);

        assertThat(shownKey().join()).isEmpty();
    }

    private void restartWithSavedKey() throws IOException {
        start("", "a:1");
        answer("a", 1, said(true, 7, THREE, KEY));
        members.close();
        start("key = \"" + ConsensusAddress.of(KEY.id().publicKey()).hex() + "\"\n", "a:1");
    }

    private CompletableFuture<Optional<ConsensusPublicKey>> shownKey() {
        return members.keysChecked().thenApply(checked -> members.publicKey("chain-1", NODE));
    }

    private static ToRelay defining(boolean leads, RelayKey key) {
        RelayChain chain = new RelayChain("chain-1", key.publicKey(), List.of(26658), null, true, null, List.of());
        return new ToRelay("any", null, leads, true, true, 7, THREE, List.of(key), List.of(chain), false);
    }

    @Test
    void leavesItsNodeToOtherSignersIfItIsRefusedOrReachesNoMember() throws IOException {
        start("", "a:1");
        answer("a", 1, said(true, 7, THREE, KEY));

        members.close();
        start("", "a:1");
        answer("a", 1, ToRelay.refusing("a", "revoked"));
        assertThat(members.publicKey("chain-1", NODE)).isEmpty();

        members.close();
        start("", "a:1");
        assertThat(members.publicKey("chain-1", NODE)).isPresent();
        now.addAndGet(RecalledKeys.LIMIT.toNanos());
        channels.get("a").asked.completeExceptionally(new ConnectException("Connection refused"));
        assertThat(members.publicKey("chain-1", NODE)).isEmpty();

        answer("a", 1, said(true, 7, THREE, KEY));
        assertThat(members.publicKey("chain-1", NODE)).isPresent();
    }

    @Test
    void givesABusyLeaderOneMoreQuestionWhileItRepliesToRequests() throws IOException {
        start("", "a:1");
        answer("a", 1, said(true, 7, THREE, KEY));
        answer("b", 1, said(false, 7, THREE, KEY));

        timeOut("a", true);
        assertThat(order()).startsWith("a");
        assertThat(probes).isEmpty();
        timeOut("a", true);
        assertThat(order()).startsWith("b");

        answer("a", 1, said(true, 7, THREE, KEY));
        assertThat(order()).startsWith("a");
        timeOut("a", false);
        assertThat(order()).startsWith("b");
    }

    private void timeOut(String member, boolean signsMeanwhile) {
        timer.tick();
        // A reply from before the member froze does not count.
        assertThat(order()).contains(member);
        now.addAndGet(TimeUnit.SECONDS.toNanos(5));
        if (signsMeanwhile) {
            assertThat(order()).contains(member);
        }
        channels.get(member).asked.completeExceptionally(new IOException("no answer in time"));
    }

    @Test
    void followsAReplacementWithoutAWarningAboutTheMemberInItsFile() throws IOException {
        List<String> next = List.of("a:1", "b:1", "d:1");
        start("", "a:1", "b:1", "c:1");
        channels.get("c").asked.completeExceptionally(new ConnectException("Connection refused"));
        answer("a", 1, said(true, 7, THREE, KEY));
        assertThat(members.warnings()).hasSize(1);

        answer("a", 1, said(true, 9, next, KEY));
        answer("b", 1, said(false, 9, next, KEY));
        channels.get("c").asked.completeExceptionally(new ConnectException("Connection refused"));

        assertThat(members.warnings()).isEmpty();
        assertThat(members.majority()).isEqualTo(2);
    }

    @Test
    void countsAnAddressOnceWhileTheOldAndTheNewMemberHaveIt() throws IOException {
        start("", "a:1");
        answer("a", 1, said(true, 8, List.of("a:1", "b:1", "c:1", "c:1"), KEY));
        channels.get("c").member = new MemberId("d", NONCE);
        answer("c", 1, said(false, 9, THREE, KEY));

        assertThat(members.majority()).isEqualTo(2);
        assertThat(members.answeringCount()).isEqualTo(2);
        assertThat(members.warnings()).isEmpty();
    }

    @Test
    void oneMemberCannotHideTheOthersEvenUnderTwoAddresses() throws IOException {
        start("", "a:1");
        answer("a", 1, said(true, 7, THREE, KEY));
        answer("b", 1, said(false, 7, THREE, KEY));
        answer("c", 1, said(false, 7, THREE, KEY));

        ToRelay lie = said(true, Long.MAX_VALUE, List.of("a:1", "x:1"), KEY);
        answer("a", 1, lie);
        channels.get("x").member = channels.get("a").member;
        answer("x", 1, lie);
        assertThat(channels).containsKeys("b", "c");

        members.close();
        start("", "a:1");
        answer("a", 1, lie);
        assertThat(channels).containsKeys("b", "c");
    }

    @Test
    void forgetsALongSilentMemberIfOnlyOneVoterWithKeysIsLeft() throws IOException {
        start("", "a:1");
        answer("a", 1, said(true, 7, List.of("a:1", "b:1"), KEY));
        answer("a", 1, said(true, 9, List.of("a:1"), KEY));
        assertThat(channels).containsOnlyKeys("a", "b");

        answer("a", VoterAddresses.ABANDONED.toMillis(), said(true, 9, List.of("a:1"), KEY));
        assertThat(channels).containsOnlyKeys("a");
    }

    @Test
    void damagedListOfMembersCostsOnlyThatList() throws IOException {
        Files.writeString(home.resolve("members.json"), "{\"members\": [nul");

        start("", "a:1");

        assertThat(channels).containsOnlyKeys("a");
    }

    @Test
    void asksTheLeaderFirstThenByDistanceAndSilentMembersLast() throws IOException {
        start("", "a:1", "b:1", "c:1");
        channels.get("a").asked.completeExceptionally(new ConnectException("Connection refused"));
        answer("b", 1, said(false, 1, THREE, KEY));
        answer("c", 1, said(true, 1, THREE, KEY));

        assertThat(order()).containsExactly("c", "b", "a");
        assertThat(notReady()).isEmpty();
        assertThat(members.warnings())
                .map(Problem::toString)
                .containsExactly("no answer from the member at a:1 (connection refused)");

        members.overtaken(members.inOrder(KEY.id()).get(0));
        assertThat(order()).containsExactly("b", "c", "a");
    }

    @Test
    void probesAFailingMemberAtIntervalsAndForgetsTheDiagnosisWhenItAnswers() throws IOException {
        start("", "a:1");
        fail("a");
        fail("a");
        assertThat(members.states().get(0).stage()).isNull();
        probes.get(0).complete(ConnectionStage.SILENT);
        fail("a");
        assertThat(probes).hasSize(1);
        assertThat(members.states().get(0).stage()).isEqualTo("SILENT");
        assertThat(members.warnings())
                .map(Problem::toString)
                .containsExactly(members.states().get(0).problem());

        now.addAndGet(MemberTrouble.PROBE_PAUSE.toNanos());
        fail("a");
        probes.get(1).complete(ConnectionStage.CONNECTED);
        assertThat(members.states().get(0).stage()).isEqualTo("NOT_READY");

        now.addAndGet(MemberTrouble.PROBE_PAUSE.toNanos());
        fail("a");
        answer("a", 1, said(true, 1, List.of("a:1"), KEY));
        probes.get(2).complete(ConnectionStage.REFUSED);
        assertThat(members.states()).containsExactly(new RelayState.Member("a:1", "a", "CONNECTED", null, null));
    }

    @Test
    void warnsOfARefusalOnlyAfterItsAdmission() throws IOException {
        Logger logger = (Logger) KnownMembers.LOG;
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(lines);
        try {
            start("", "a:1");
            answer("a", 1, ToRelay.refusing("a", "no"));
            answer("a", 1, said(true, 1, List.of("a:1"), KEY));
            assertThat(lines.list).isEmpty();

            answer("a", 1, ToRelay.refusing("a", "no"));
            assertThat(lines.list).hasSize(1);
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
    }

    @Test
    void advisesAdmissionOnlyWhileNoMemberAcceptsTheRelay() throws IOException {
        start("", "a:1", "b:1", "c:1");
        answer("a", 1, ToRelay.refusing("a", "no"));
        assertThat(members.states().get(0).stage()).isEqualTo("CERTIFICATE_REFUSED");
        assertThat(members.states().get(0).next()).contains("cluster relay admit r --fingerprint abab");

        answer("b", 1, said(true, 1, THREE, KEY));
        assertThat(members.states().get(0).next()).doesNotContain("cluster relay admit");
    }

    private void fail(String member) {
        timer.tick();
        channels.get(member).asked.completeExceptionally(new IOException("away"));
    }

    @Test
    void tellsMembersOfASilentMemberOnlyAfterItHasHadTimeToConnect() throws IOException {
        start("", "a:1", "b:1", "c:1");
        channels.get("a").asked.completeExceptionally(new ConnectException("Connection refused"));
        now.addAndGet(KnownMembers.SETTLE.toNanos());
        assertThat(members.warningsForMembers()).isEmpty();

        answer("b", 1, said(true, 1, THREE, KEY));
        assertThat(members.warningsForMembers()).isEmpty();
        assertThat(members.warnings()).hasSize(1);

        now.addAndGet(KnownMembers.SETTLE.toNanos());
        assertThat(members.warningsForMembers()).isEqualTo(members.warnings()).hasSize(1);
    }

    @Test
    void prefersAMuchNearerMemberOnlyIfThatMayLead() throws IOException {
        start("", "a:1", "b:1", "c:1");
        for (int i = 0; i < 3; i++) {
            answer("a", 1, said(false, 1, THREE, KEY));
            answer("b", 40, said(true, 1, THREE, KEY));
        }
        assertThat(order()).startsWith("a", "b");

        answer("a", 1, new ToRelay("a", null, false, true, false, 1, THREE, List.of(KEY), null, false));
        assertThat(order()).startsWith("b", "a");
    }

    @Test
    void keepsALeaderThatIsSlowForSomeMinutesButNotOneThatStaysFarAway() throws IOException {
        start("", "a:1", "b:1", "c:1");
        answer("a", 1, said(false, 1, THREE, KEY));
        answer("b", 1, said(true, 1, THREE, KEY));

        for (int second = 0; second < 300; second++) {
            answer("b", 40, said(true, 1, THREE, KEY));
        }
        assertThat(order()).startsWith("b", "a");

        for (int second = 300; second < MemberContact.ROUND_TRIPS; second++) {
            answer("b", 40, said(true, 1, THREE, KEY));
        }
        assertThat(order()).startsWith("a", "b");
    }

    @Test
    void forgetsTheDistanceWhenAnotherMemberTakesOverTheAddress() throws IOException {
        start("", "a:1", "b:1", "c:1");
        for (int i = 0; i < 3; i++) {
            answer("a", 1, said(false, 1, THREE, KEY));
            answer("b", 40, said(true, 1, THREE, KEY));
        }

        channels.get("a").member = new MemberId("d", "000000000000000d");
        answer("a", 80, said(false, 1, THREE, KEY));

        assertThat(order()).startsWith("b", "a");
    }

    @Test
    void showsTheEnrolledKeyAndKeepsItWhileNoMemberAnswers() throws IOException {
        start("", "a:1", "b:1", "c:1");
        assertThat(members.publicKey("chain-1", NODE)).isEmpty();
        answer("b", 1, said(false, 1, THREE, KEY));
        answer(
                "a",
                1,
                said(
                        true,
                        1,
                        THREE,
                        new RelayKey("chain-1", OTHER.publicKey(), false, "not enrolled", "not_enrolled", null)));
        timer.tick();
        channels.values().forEach(channel -> channel.asked.completeExceptionally(new IOException("away")));

        assertThat(members.publicKey("chain-1", NODE)).contains(KEY.id().publicKey());
        assertThat(notReady()).contains("no member answers: a:1 (away); b:1 (away); c:1 (away) [members_unreachable]");
    }

    @Test
    void showsNoneOfSeveralKeysUnlessOneIsNamed() throws IOException {
        start("", "a:1");
        answer("a", 1, said(true, 1, THREE, KEY, OTHER));
        assertThat(members.publicKey("chain-1", NODE)).isEmpty();
        assertThat(notReady()).contains("chain chain-1 has 2 keys [several_keys]");
        assertThat(members.warnings())
                .singleElement()
                .asString()
                .startsWith("chain chain-1 has 2 keys")
                .contains("relay.toml");

        String address = ConsensusAddress.of(OTHER.id().publicKey()).hex().toLowerCase(Locale.ROOT);
        start("key = \"" + address + "\"", "a:1");
        answer("a", 1, said(true, 1, THREE, KEY, OTHER));
        assertThat(members.publicKey("chain-1", NODE)).contains(OTHER.id().publicKey());
    }

    @Test
    void isNotReadyWhenRevokedOrPaused() throws IOException {
        start("", "a:1");
        answer("a", 1, ToRelay.refusing("a", "relay r is revoked"));
        assertThat(notReady()).contains("no member answers: a:1 (relay r is revoked) [members_unreachable]");

        answer(
                "a",
                1,
                said(true, 1, THREE, new RelayKey("chain-1", KEY.publicKey(), true, "it is paused", "paused", null)));
        assertThat(notReady()).contains("it is paused [paused]");
        assertThat(members.whyNoCluster()).isEmpty();
    }

    @Test
    void saysWhatANewChainIdNeedsWhenTheMembersNoLongerHaveItsChain() throws IOException {
        start("", "a:1");
        answer("a", 1, said(true, 1, THREE));

        assertThat(notReady()).contains("no member that answers has a key on chain chain-1 [key_not_configured]");
        assertThat(members.warnings()).singleElement().asString().contains("relay.toml", "cluster cert renew");
    }

    @Test
    void takesItsChainsFromTheLeaderOrElseFromAllMembersThatAnswer() throws IOException {
        List<RelayChain> one =
                List.of(new RelayChain("chain-1", KEY.publicKey(), List.of(1), null, true, null, List.of()));
        start("", "a:1", "b:1", "c:1");
        answer("a", 1, withChains(true, one));
        answer("b", 1, withChains(false, List.of()));
        answer("c", 1, withChains(false, null));
        assertThat(learnt).containsExactly(one);

        answer("a", 1, withChains(false, one));
        answer("b", 1, withChains(false, List.of()));
        assertThat(learnt).containsExactly(one);

        answer("a", 1, withChains(false, List.of()));
        assertThat(learnt).containsExactly(one, List.of());
    }

    @Test
    void oneFollowerCanAddAChainButOnlyAMajorityCanChangeOrRemoveIt() throws IOException {
        List<RelayChain> one =
                List.of(new RelayChain("chain-1", KEY.publicKey(), List.of(1), null, true, null, List.of()));
        List<RelayChain> moved =
                List.of(new RelayChain("chain-1", KEY.publicKey(), List.of(2), null, true, null, List.of()));
        start("", "a:1", "b:1", "c:1");
        answer("b", 1, withChains(false, one));
        answer("b", 1, withChains(false, moved));
        answer("b", 1, withChains(false, List.of()));
        assertThat(learnt).containsExactly(one);

        answer("c", 1, withChains(false, List.of()));
        assertThat(learnt).containsExactly(one, List.of());
    }

    @Test
    void refusesAnAnswerWithAPortThatIsNone() throws IOException {
        start("", "a:1");
        answer(
                "a",
                1,
                withChains(
                        true,
                        List.of(new RelayChain("chain-1", KEY.publicKey(), List.of(0), null, true, null, List.of()))));

        assertThat(learnt).isEmpty();
        assertThat(members.answeringCount()).isZero();
    }

    @Test
    void showsNoKeyUntilTheLinksHaveTheNetworkThatTheLeaderNames() throws IOException {
        List<Map<String, Network>> wanted = new ArrayList<>();
        start("", "a:1", "b:1", "c:1");
        members.onNetworkChange(wanted::add);

        answer("a", 1, said(true, 1, THREE, on("cometbft")));
        answer("b", 1, said(false, 1, THREE, on("berachain")));
        assertThat(wanted).isEmpty();
        assertThat(members.publicKey("chain-1", NODE)).isPresent();

        answer("a", 1, said(true, 1, THREE, on("berachain")));
        assertThat(wanted).containsExactly(Map.of("chain-1", NetworkSetting.named("berachain")));
        assertThat(members.publicKey("chain-1", NODE)).isEmpty();

        members.linked(wanted.get(0));
        assertThat(members.publicKey("chain-1", NODE)).isPresent();
    }

    private static RelayKey on(String network) {
        return new RelayKey("chain-1", KEY.publicKey(), true, null, null, network);
    }

    private static ToRelay withChains(boolean leads, List<RelayChain> chains) {
        return new ToRelay("any", null, leads, true, true, 1, THREE, List.of(KEY), chains, false);
    }

    private Optional<String> notReady() {
        return new RelayReadiness(
                        () -> new RelayNodes(configuration.validators(), Map.of(), List.of()), members, List::of)
                .whyNotReady()
                .map(Reason::toString);
    }

    private void start(String more, String... configured) throws IOException {
        Path file = Files.writeString(
                home.resolve("relay.toml"),
                "[relay]\nmembers = [\"%s\"]\n[[validator]]\nchain_id = \"chain-1\"\naddr = \"%s\"\n%s"
                        .formatted(String.join("\", \"", configured), NODE, more));
        configuration = ((ConfigurationReading.OfRelay) ConfigurationFile.readRelay(file)).configuration();
        members = new KnownMembers(
                configuration,
                new RelayIdentity("r", List.of(), Instant.MAX, "ab".repeat(32), true),
                new SavedMembers(home.resolve("members.json"), Runnable::run),
                new RecalledKeys(new SavedKeys(home.resolve("public-keys.json"), Runnable::run), List.of()),
                address -> channels.compute(address.host(), (host, before) -> new Channel(host)),
                (from, to) -> {
                    CompletableFuture<ConnectionStage> stage = new CompletableFuture<>();
                    probes.add(stage);
                    return stage.thenApply(seen -> new ConnectionDiagnosis(from, to, seen, ""));
                },
                timer,
                now::get);
        members.serve(configuration.validators());
        members.onNetworkChange(members::linked);
        members.start(
                from -> FromRelay.current("1", List.of(), List.of(), null, null), () -> {}, List.of(), learnt::add);
        timer.tick();
    }

    private static ToRelay said(boolean leads, long membership, List<String> voters, RelayKey... keys) {
        return new ToRelay("any", null, leads, true, true, membership, voters, List.of(keys), null, false);
    }

    /** Lets a member answer its next question, so many milliseconds after it. */
    private void answer(String member, long millis, ToRelay said) {
        timer.tick();
        Channel channel = channels.get(member);
        now.set(channel.askedNanos + TimeUnit.MILLISECONDS.toNanos(millis));
        channel.asked.complete(AdminJson.bytes(said));
    }

    private List<String> order() {
        List<String> names = new ArrayList<>();
        for (RelayTarget member : members.inOrder(KEY.id())) {
            names.add(new String(member.sign(new byte[0], Duration.ZERO).join(), StandardCharsets.UTF_8));
        }
        return names;
    }

    /** Answers a request for a signature with its own name. */
    private final class Channel implements RelayChannel {
        private final String host;
        private CompletableFuture<byte[]> asked;
        private long askedNanos;
        private MemberId member;

        Channel(String host) {
            this.host = host;
            this.member = new MemberId(host, NONCE);
        }

        @Override
        public CompletableFuture<byte[]> sign(byte[] request, Duration deadline) {
            return CompletableFuture.completedFuture(host.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public CompletableFuture<MemberReply> status(byte[] request, Duration deadline) {
            askedNanos = now.get();
            asked = new CompletableFuture<>();
            return asked.thenApply(bytes -> new MemberReply(member, bytes));
        }

        @Override
        public CompletableFuture<MemberReply> trust(Duration deadline) {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {
            channels.remove(host, this);
        }
    }
}
