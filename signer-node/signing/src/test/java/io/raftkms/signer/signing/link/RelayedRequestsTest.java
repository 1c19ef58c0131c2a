package io.raftkms.signer.signing.link;

import static io.raftkms.signer.signing.leader.Requests.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayIdentity.RelayCaller;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.ForwardCodec;
import io.raftkms.signer.signing.leader.LeaderRequest;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.leader.RotationState;
import io.raftkms.signer.signing.leader.SignatureResult;
import io.raftkms.signer.signing.leader.SignatureResult.Refused;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.leader.SignatureService;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkSettings.RelayCopy;
import io.raftkms.signer.signing.reason.Reason;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What a member does with the request of a relay before the cluster sees it, and what it reports afterwards. */
class RelayedRequestsTest implements SignatureService, LinkEvents, RelayRights {
    private static final ConsensusPublicKey KEY = ConsensusPublicKey.ofHex("11".repeat(32));
    private static final Signed SIGNED =
            new Signed(ByteString.copyFromUtf8("signature"), Requests.TIME, Optional.empty());

    private final CompletableFuture<SignatureResult> decision = new CompletableFuture<>();
    private final List<String> told = new ArrayList<>();
    private final List<LinkId> links = new ArrayList<>();
    private long nanos;
    private String revoked = "stolen";
    private final RelayedRequests requests =
            new RelayedRequests(this, this, new KeyId(CHAIN, KEY)::equals, List.of(this), () -> nanos);

    @Test
    void passesOnTheConnectionAndHowLongTheNodeHasWaited() throws Exception {
        CompletableFuture<byte[]> reply = ask("node", CHAIN, KEY);
        decision.complete(SIGNED);

        assertThat(ForwardCodec.decodeResult(reply.get())).isEqualTo(SIGNED);
        assertThat(told).containsExactly("asked by relay:node on 7, 1000 ms ago", "released", "SIGNED after 1000 ms");
    }

    @Override
    public Optional<String> whyBarred(RelayIdentity relay) {
        return Optional.of("relay " + revoked + " is revoked")
                .filter(text -> relay.name().equals(revoked));
    }

    @Override
    public boolean mayAsk(RelayIdentity relay, String chainId) {
        return relay.chains().contains(chainId);
    }

    @Test
    void relayThatIsRevokedWhileItsRequestIsHeldGetsNoSignature() throws Exception {
        CompletableFuture<byte[]> reply = ask("node", CHAIN, KEY);
        revoked = "node";
        decision.complete(SIGNED);

        assertThat(ForwardCodec.decodeResult(reply.get())).isInstanceOf(SignatureResult.Refused.class);
        assertThat(told).doesNotContain("released");
    }

    @Test
    void signatureThatTheRelayNoLongerAwaitsIsAuditedButNotCountedAsSent() {
        ask("node", CHAIN, KEY).cancel(false);
        decision.complete(SIGNED);

        assertThat(told).endsWith("released", "DROPPED after 1000 ms");
    }

    @Test
    void reportsAnUnansweredRequestOnlyIfTheRelayWaitedToTheEnd() {
        ask("node", CHAIN, KEY).cancel(false);
        CompletableFuture<byte[]> lost = ask("node", CHAIN, KEY);
        nanos += Duration.ofSeconds(3).toNanos();
        lost.cancel(false);
        told.clear();

        decision.complete(new SignatureResult.Unanswered(ReasonCode.TOO_LATE.because()));

        assertThat(told).containsExactly("SILENT after 4000 ms");
    }

    @Test
    void stoppingMemberFinishesItsRequestsAndTurnsNewOnesAwayAtOnce() throws Exception {
        CompletableFuture<byte[]> outstanding = ask("node", CHAIN, KEY);
        CompletableFuture<Void> stopped = requests.stop();
        CompletableFuture<byte[]> later = ask("node", CHAIN, KEY);

        assertThat(later).isDone();
        assertThat(ForwardCodec.decodeResult(later.get())).isInstanceOf(SignatureResult.Unanswered.class);
        assertThat(stopped).isNotDone();
        decision.complete(SIGNED);
        assertThat(ForwardCodec.decodeResult(outstanding.get())).isEqualTo(SIGNED);
        assertThat(stopped).isCompleted();
    }

    @Test
    void stoppingMemberDoesNotWaitForARequestThatTheRelayHasCanceled() {
        CompletableFuture<byte[]> outstanding = ask("node", CHAIN, KEY);
        CompletableFuture<Void> stopped = requests.stop();
        outstanding.cancel(false);

        assertThat(stopped).isCompleted();
    }

    @Test
    void saysWhichCopyOfTheRelayAsked() {
        ask("node", CHAIN, KEY);
        decision.complete(SIGNED);

        assertThat(links)
                .containsExactly(new LinkId(
                        CHAIN, "relay:node", Optional.of(new RelayCopy("10.0.0.5", "val-1:26679", "any text"))));
    }

    @Test
    void refusesWithoutAskingTheCluster() throws Exception {
        assertRefused(ask("stolen", CHAIN, KEY), ReasonCode.RELAY_REVOKED.because("relay stolen is revoked"));
        assertRefused(ask("node", "other-chain", KEY), ReasonCode.RELAY_LACKS_CHAIN.because("node", CHAIN));
        assertRefused(
                ask("node", CHAIN, ConsensusPublicKey.ofHex("22".repeat(32))),
                ReasonCode.KEY_NOT_CONFIGURED.because("this key", CHAIN));
        byte[] garbage = requests.sign(relay("node", CHAIN), new byte[] {1, 2}, HoldLimits.HOLD)
                .get();

        assertThat(ForwardCodec.decodeResult(garbage)).isInstanceOf(SignatureResult.Unanswered.class);
        assertThat(told).isEmpty();
    }

    @Test
    void onlyARelayOfTheChainMayAskWhereItsRotationIs() throws Exception {
        byte[] question = ForwardCodec.encodeRotationQuestion(new KeyId(CHAIN, KEY));

        assertThat(ForwardCodec.decodeRotation(requests.sign(relay("node", CHAIN), question, HoldLimits.HOLD)
                        .get()))
                .contains(RotationState.NOT_DUE);
        assertRefused(
                requests.sign(relay("node", "other-chain"), question, HoldLimits.HOLD),
                ReasonCode.RELAY_LACKS_CHAIN.because("node", CHAIN));
        assertRefused(
                requests.sign(relay("stolen", CHAIN), question, HoldLimits.HOLD),
                ReasonCode.RELAY_REVOKED.because("relay stolen is revoked"));
    }

    private static void assertRefused(CompletableFuture<byte[]> reply, Reason reason) throws Exception {
        assertThat(ForwardCodec.decodeResult(reply.get())).isEqualTo(Refused.byMember(reason));
    }

    private CompletableFuture<byte[]> ask(String name, String allowed, ConsensusPublicKey key) {
        LeaderRequest request = LeaderRequest.of(key, "any text", 7, Requests.request(Requests.prevote(5)));
        return requests.sign(
                relay(name, allowed), ForwardCodec.encode(request, "val-1:26679"), HoldLimits.HOLD.minusSeconds(1));
    }

    private static RelayCaller relay(String name, String chain) {
        return new RelayCaller(new RelayIdentity(name, List.of(chain), Instant.MAX, "", false), "10.0.0.5");
    }

    @Override
    public CompletableFuture<SignatureResult> sign(
            String validator, long connection, ConsensusPublicKey key, PrivvalRequest request, long receivedNanos) {
        told.add("asked by " + validator + " on " + connection + ", " + TimeUnit.NANOSECONDS.toMillis(-receivedNanos)
                + " ms ago");
        return decision;
    }

    @Override
    public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return Optional.empty();
    }

    @Override
    public void signed(LinkId link, KeyId key, PrivvalRequest request, Signed signature, Duration took) {
        told.add("released");
        links.add(link);
    }

    @Override
    public void answered(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
        told.add(outcome + " after " + took.toMillis() + " ms");
    }
}
