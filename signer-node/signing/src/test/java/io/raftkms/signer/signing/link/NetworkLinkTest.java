package io.raftkms.signer.signing.link;

import static io.raftkms.signer.signing.leader.Requests.CHAIN;
import static io.raftkms.signer.signing.leader.Requests.precommit;
import static io.raftkms.signer.signing.leader.Requests.prevote;
import static io.raftkms.signer.signing.leader.Requests.proposal;
import static io.raftkms.signer.signing.leader.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.Delimited;
import io.raftkms.protocol.privval.DelimitedReader;
import io.raftkms.protocol.privval.Fields;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.secretconnection.NodeId;
import io.raftkms.signer.signing.leader.Requests;
import io.raftkms.signer.signing.leader.SignatureResult;
import io.raftkms.signer.signing.leader.SignatureService;
import io.raftkms.signer.signing.link.LinkEvents.CloseReason;
import io.raftkms.signer.signing.link.RequestHandler.ConnectionOwner;
import io.raftkms.signer.signing.link.ValidatorLinks.LinkCollaborators;
import io.raftkms.signer.signing.reason.Reason;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bytes between a link and the node of each network, with the right setting and with a wrong one. */
class NetworkLinkTest {
    private static final ByteString ADDRESS = ByteString.copyFromUtf8("twenty bytes of name");
    private static final ByteString SIGNATURE = ByteString.copyFromUtf8("signature");

    static List<Network> networks() {
        return Network.all();
    }

    @ParameterizedTest
    @MethodSource("networks")
    void passesOnWhatTheNodeAskedAndAnswersInItsForm(Network network) throws Exception {
        Connection link = new Connection(network.needsSetting() ? network : Network.stock(), network);
        List<PrivvalRequest> asked = new ArrayList<>(network.node().extras(CHAIN, 10));
        asked.add(network.node().asks(request(proposal(10))));
        asked.add(network.node().asks(request(prevote(10))));
        asked.add(network.node().asks(request(precommit(10, ByteString.EMPTY))));

        for (PrivvalRequest request : asked) {
            assertThat(link.ask(network, request)).isNotInstanceOf(PrivvalReply.Error.class);
        }

        assertThat(link.ask(network, new PrivvalRequest.Ping())).isInstanceOf(PrivvalReply.Pong.class);
        assertThat(link.passedOn).isEqualTo(asked);
        assertThat(link.shown).isEmpty();
    }

    /** Members and relays have the same links, and the cluster returns only signatures to a link. */
    @ParameterizedTest
    @MethodSource("networks")
    void echoesOnlyExtensionsThatFitIntoTheReply(Network network) throws Exception {
        Connection link = new Connection(network.needsSetting() ? network : Network.stock(), network);
        ByteString small = ByteString.copyFromUtf8("p".repeat(9_000));
        PrivvalRequest.SignVote asked = (PrivvalRequest.SignVote) network.node().asks(request(precommit(10, small)));

        assertThat(link.ask(network, asked)).isInstanceOf(PrivvalReply.SignedVote.class);
        assertThat(Fields.bytes(link.lastReply, 4, 1, 9)).isEqualTo(small);
        assertThat(Fields.bytes(link.lastReply, 4, 1, 11))
                .isEqualTo(asked.vote().secondExtension().orElse(ByteString.EMPTY));

        assertThat(link.ask(network, network.node().asks(request(precommit(11, small.concat(small))))))
                .isInstanceOf(PrivvalReply.SignedVote.class);
        assertThat(Fields.bytes(link.lastReply, 4, 1, 9)).isEmpty();
        assertThat(Fields.bytes(link.lastReply, 4, 1, 11)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"berachain", "polygon"})
    void voteInAnotherFormIsRefusedWithoutTheSetting(String name) throws Exception {
        Network network = Network.named(name).orElseThrow();
        Connection link = new Connection(Network.stock(), network);

        assertNames(link.ask(network, network.node().asks(request(prevote(10)))), network);
        assertThat(link.passedOn).isEmpty();
        assertThat(link.shown).contains(network);
    }

    @ParameterizedTest
    @ValueSource(strings = {"berachain", "polygon"})
    void voteOfUpstreamIsRefusedWithTheSettingOfAFork(String name) throws Exception {
        Connection link = new Connection(Network.named(name).orElseThrow(), Network.stock());

        assertNames(link.ask(Network.stock(), request(prevote(10))), Network.stock());
        assertThat(link.passedOn).isEmpty();
        assertThat(link.shown).contains(Network.stock());
    }

    @ParameterizedTest
    @ValueSource(strings = {"celestia", "greenfield"})
    void votesGoOnWithoutTheSettingAndDoNotHideThatItIsMissing(String name) throws Exception {
        Network network = Network.named(name).orElseThrow();
        Connection link = new Connection(Network.stock(), network);

        assertNames(link.ask(network, network.node().extras(CHAIN, 10).get(0)), network);

        assertThat(link.ask(network, request(prevote(10)))).isInstanceOf(PrivvalReply.SignedVote.class);
        assertThat(link.ask(network, new PrivvalRequest.Ping())).isInstanceOf(PrivvalReply.Pong.class);
        assertThat(link.shown).contains(network);
    }

    @Test
    void signEndsWhenAnotherNodeTakesThePlace() throws Exception {
        Connection link = new Connection(Network.stock(), Network.stock());
        Network greenfield = Network.named("greenfield").orElseThrow();
        Network berachain = Network.named("berachain").orElseThrow();

        link.ask(greenfield, new PrivvalRequest.Ping());
        assertThat(link.shown).contains(greenfield);
        link.ask(Network.stock(), new PrivvalRequest.Ping());
        assertThat(link.shown).isEmpty();

        link.ask(berachain, berachain.node().asks(request(prevote(10))));
        link.ask(berachain, request(proposal(11)));
        assertThat(link.shown).contains(berachain);
        link.ask(Network.stock(), request(prevote(11)));
        assertThat(link.shown).isEmpty();
    }

    @Test
    void nodeOfAnotherChainShowsNothingAboutThisOne() throws Exception {
        Network celestia = Network.ofRawBytes();
        Connection link = new Connection(Network.stock(), celestia);

        assertThat(link.ask(celestia, celestia.node().extras("other", 10).get(0)))
                .isInstanceOf(PrivvalReply.Error.class);
        assertThat(link.shown).isEmpty();
    }

    private static void assertNames(PrivvalReply reply, Network network) {
        assertThat(reply)
                .isInstanceOfSatisfying(
                        PrivvalReply.Error.class,
                        error -> assertThat(error.description()).contains(network.setting()));
    }

    /** One connection, with a cluster behind it that signs everything. */
    private static final class Connection implements SignatureService, ConnectionOwner {
        private final List<PrivvalRequest> passedOn = new ArrayList<>();
        private final ConsensusPublicKey key;
        private final LinkSettings settings;
        private ByteString lastReply = ByteString.EMPTY;
        private final EmbeddedChannel channel;
        private Optional<Network> shown = Optional.empty();

        Connection(Network setting, Network ofKey) {
            // No network depends on BLS, and Ed25519 is faster.
            KeyType type = ofKey.node().keyType();
            key = SecretSeed.random(type == KeyType.BLS12_381 ? KeyType.ED25519 : type, new SecureRandom())
                    .publicKey();
            settings = new LinkSettings(
                    "validator",
                    new ValidatorAddress.Unix(Path.of("/nowhere")),
                    CHAIN,
                    OptionalLong.empty(),
                    Optional.empty(),
                    LinkMode.ALL,
                    setting);
            LinkCollaborators member = new LinkCollaborators(
                    LinkTimings.standard(Duration.ofMillis(1_500)),
                    this,
                    new SettableLeader(),
                    List.of(),
                    Clock.systemUTC(),
                    (host, blocking) -> CompletableFuture.completedFuture(List.of()),
                    chain -> true,
                    chain -> false);
            RequestHandler handler = new RequestHandler(settings, member, this);
            channel = new EmbeddedChannel(handler.codec(), handler);
            channel.freezeTime();
        }

        /** Fails where a node of the network would reject the reply. */
        PrivvalReply ask(Network as, PrivvalRequest request) throws Exception {
            channel.writeInbound(
                    Unpooled.wrappedBuffer(Delimited.frame(as.node().encode(request, ADDRESS))));
            channel.runPendingTasks();
            ByteBuffer framed = ByteBuffer.wrap(HandshakeHandler.readAndRelease(channel.<ByteBuf>readOutbound()));
            byte[] body = new DelimitedReader(10_240).read(framed).orElseThrow();
            lastReply = ByteString.copyFrom(body);
            return as.node().decode(request, ADDRESS, body);
        }

        @Override
        public Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
            return Optional.of(key);
        }

        @Override
        public CompletableFuture<SignatureResult> sign(
                String validator, long connection, ConsensusPublicKey by, PrivvalRequest request, long receivedNanos) {
            passedOn.add(request);
            return CompletableFuture.completedFuture(new SignatureResult.Signed(
                    SIGNATURE,
                    request instanceof PrivvalRequest.SignVote sign
                            ? sign.vote().timestamp()
                            : Requests.TIME,
                    Optional.empty()));
        }

        @Override
        public void showed(PrivvalRequest message, Optional<ConsensusPublicKey> used) {
            shown = ShownNetwork.after(shown, settings, message, used);
        }

        @Override
        public void progressed(RequestHandler connection, LinkState state, Optional<NodeId> peer) {}

        @Override
        public void received(PrivvalRequest request) {}

        @Override
        public void answered(
                RequestHandler connection,
                PrivvalRequest request,
                RequestOutcome outcome,
                Optional<Reason> why,
                Duration took) {}

        @Override
        public void ended(RequestHandler connection, CloseReason ending, Reason reason) {}
    }
}
