package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayIdentity.RelayCaller;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.FromRelay;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.LinkFactsBuilder;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.RelayKey;
import io.raftkms.signer.admin.report.RelayReport;
import io.raftkms.signer.admin.report.ToRelay;
import io.raftkms.signer.config.NetworkSetting;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** What a member tells relays, and what it remembers of them. */
class RelayCallsTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final KeyId ALLOWED = new KeyId("chain-1", new RecordedKey(1).publicKey());

    private final Set<String> revoked = new HashSet<>();
    private final Map<String, Network> networks = new HashMap<>();
    private final AtomicLong nanos = new AtomicLong();
    private final RelayCalls calls = new RelayCalls(
            new FakeMember(),
            Duration.ofSeconds(1),
            new RelayGrants(
                    name -> Optional.of("revoked").filter(text -> revoked.contains(name)),
                    AcceptedDefinitions.read(new DataDirectory(Path.of("no-such-directory")))),
            () -> List.of(ALLOWED, new KeyId("chain-2", ALLOWED.publicKey())),
            chain -> networks.getOrDefault(chain, Network.stock()),
            () -> true,
            page -> {},
            Clock.fixed(NOW, ZoneOffset.UTC),
            nanos::get);

    @Test
    void onlyANewRelayAwaitsAdmissionAndOnlyForAWhile() {
        RelayIdentity fresh = new RelayIdentity("new", List.of(), Instant.MAX, "ab".repeat(32), true);
        RelayIdentity barred = new RelayIdentity("old", List.of(), Instant.MAX, "cd".repeat(32), true);
        revoked.add("old");

        assertThat(calls.awaitsAdmission(fresh)).isTrue();
        assertThat(calls.awaitsAdmission(barred)).isFalse();

        nanos.addAndGet(Duration.ofMinutes(15).toNanos());
        assertThat(calls.awaitsAdmission(fresh)).isFalse();
    }

    @Test
    void namesTheMembersAndOnlyTheKeysOfTheRelaysChains() {
        ToRelay said = call("node", "10.0.0.5", 365, List.of());

        assertThat(said.voters()).containsExactly("a:26671", "b:26671", "c:26671");
        assertThat(said.keys())
                .containsExactly(new RelayKey(
                        "chain-1",
                        ALLOWED.publicKey().hex(),
                        false,
                        "key is not enrolled on chain chain-1",
                        "not_enrolled",
                        "cometbft"));
    }

    @Test
    void warnsOfACertificateThatEndsAndForgetsARevokedRelay() {
        call("node", "10.0.0.5", 10, List.of());
        assertThat(calls.relays().get(0).warnings()).singleElement().asString().startsWith("RK-1704 ");

        revoked.add("node");

        assertThat(call("node", "10.0.0.5", 10, List.of())).isEqualTo(ToRelay.refusing("a", "revoked"));
        assertThat(calls.relays()).isEmpty();
    }

    @Test
    void copiesOfOneRelayCanNeitherFillTheMembersFactsNorPushOutAnotherRelay() {
        call("honest", "10.0.0.5", 365, List.of());
        for (int copy = 0; copy < 50; copy++) {
            call("stolen", "10.0.1." + copy, 365, Collections.nCopies(100, "x".repeat(500)));
        }

        assertThat(AdminJson.bytes(calls.relays()).length).isLessThan(300_000);
        assertThat(calls.relays()).extracting(RelayReport::address).contains("10.0.0.5", "10.0.1.49");
    }

    @Test
    void keepsTheReportOfARelayOnWhichTwoHundredChainsAreRefused() {
        String why =
                "the chain has not confirmed the high-water mark yet: asked 20000001/0/prevote, last height 20000000";
        LinkFacts link = new LinkFactsBuilder("chain-1", "tcp://127.0.0.1:26658", "admitted")
                .sinceSeconds(9)
                .requests(9)
                .lastAsked("20000001/0/prevote")
                .roundTripMs(0.1)
                .answers(new MemberFacts.Answers(null, 0, 2, 5L, true, why))
                .because(ReasonCode.UNCONFIRMED)
                .build();
        RelayIdentity identity =
                new RelayIdentity("node", List.of("chain-1", "chain-2"), NOW.plus(Duration.ofDays(365)), "", false);

        calls.answer(
                new RelayCaller(identity, "10.0.0.5"),
                AdminJson.bytes(FromRelay.current("1", Collections.nCopies(200, link), List.of(), "val-1:26679", 1)));

        assertThat(calls.relays()).singleElement().satisfies(relay -> {
            assertThat(relay.links()).hasSize(200);
            assertThat(relay.links().get(0).reasons().last().reasonCode()).isEqualTo(ReasonCode.UNCONFIRMED);
            assertThat(relay.host()).isEqualTo("val-1");
            assertThat(relay.chains()).containsExactly("chain-1", "chain-2");
        });
    }

    @Test
    void newProcessOfAnUpdateGetsItsKeysButIsShownOnlyWhenItHasTakenOver() {
        RelayCaller caller = new RelayCaller(
                new RelayIdentity("node", List.of("chain-1"), NOW.plus(Duration.ofDays(365)), "", false), "10.0.0.5");
        FromRelay next = FromRelay.current("2", List.of(), List.of(), "val-1:26679", 2);
        calls.answer(caller, AdminJson.bytes(FromRelay.current("1", List.of(), List.of(), "val-1:26679", 1)));

        assertThat(calls.answer(caller, AdminJson.bytes(next.withWaiting(true))).keys())
                .hasSize(1);
        assertThat(calls.relays()).extracting(RelayReport::version).containsExactly("1");

        calls.answer(caller, AdminJson.bytes(next));
        assertThat(calls.relays()).extracting(RelayReport::version).containsExactly("2");
    }

    @Test
    void relayBelowTheFloorIsRefusedAndOneAtTheFloorGetsItsKeysWithTheirNetworks() {
        networks.put("chain-1", NetworkSetting.named("berachain"));
        networks.put("chain-2", Network.ofRawBytes());
        RelayCaller caller = new RelayCaller(
                new RelayIdentity("node", List.of("chain-1", "chain-2"), NOW.plus(Duration.ofDays(365)), "", false),
                "10.0.0.5");
        FromRelay below = FromRelay.current("0.3.0", List.of(), List.of(), null, null);
        FromRelay atFloor = FromRelay.current("0.3.1-SNAPSHOT", List.of(), List.of(), null, null);

        ToRelay refused = calls.answer(caller, AdminJson.bytes(below));
        assertThat(refused.refusal()).isEqualTo(UpgradeFloor.refusal("relay node"));
        assertThat(refused.keys()).isEmpty();

        assertThat(calls.answer(caller, AdminJson.bytes(atFloor)).keys())
                .extracting(RelayKey::network)
                .containsExactly("berachain", "celestia");
    }

    private ToRelay call(String name, String address, int daysLeft, List<String> warnings) {
        RelayIdentity identity =
                new RelayIdentity(name, List.of("chain-1"), NOW.plus(Duration.ofDays(daysLeft)), "", false);
        return calls.answer(
                new RelayCaller(identity, address),
                AdminJson.bytes(FromRelay.current("1", List.of(), warnings, null, null)));
    }
}
