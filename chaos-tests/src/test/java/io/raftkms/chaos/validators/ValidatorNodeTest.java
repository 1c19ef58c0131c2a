package io.raftkms.chaos.validators;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Canonical.Position;
import io.raftkms.chaos.judge.CelestiaRequest;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.judge.Observer.ObserverFile;
import io.raftkms.chaos.judge.PrivvalMessage;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import io.raftkms.chaos.validators.Driver.Heights;
import io.raftkms.chaos.validators.Driver.HonestDriver;
import io.raftkms.chaos.validators.Driver.Requests;
import io.raftkms.chaos.validators.ValidatorNode.Answer;
import io.raftkms.chaos.validators.ValidatorNode.LoopKind;
import io.raftkms.signer.simulator.NodeSettings.NodeTimings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class ValidatorNodeTest {
    private static final String CHAIN = "c";
    private static final Duration NO_PINGS = Duration.ofHours(1);
    private static final NodeTimings TIMINGS =
            new NodeTimings(Duration.ofSeconds(5), Duration.ofMillis(300), NO_PINGS, 6, Duration.ofMillis(1));

    private final Requests requests = new Requests(CHAIN);
    private Path directory;
    private Path socket;
    private ObserverFile observer;
    private ValidatorNode node;

    @BeforeEach
    void listen() throws IOException {
        // Not @TempDir: its path can be too long for a unix socket.
        directory = Files.createTempDirectory("rk");
        socket = directory.resolve("node.sock");
        observer = new ObserverFile(directory.resolve("seen"), Clock.systemUTC());
        node = node("node", socket, TIMINGS);
    }

    private ValidatorNode node(String name, Path path, NodeTimings timings) throws IOException {
        return new ValidatorNode(name, UnixDomainSocketAddress.of(path), CHAIN, LoopKind.NEW, timings, observer);
    }

    @AfterEach
    void remove() throws IOException {
        node.close();
        observer.close();
        Files.delete(directory.resolve("seen"));
        Files.delete(directory);
    }

    private FakeSigner signer(Function<PrivvalMessage, Optional<byte[]>> answers) throws IOException {
        return FakeSigner.dial(socket, answers);
    }

    private PrivvalMessage.Asked precommit(long height) {
        return requests.at(new Position(height, 0, Position.PRECOMMIT), requests.block(height, 0, 0), 1);
    }

    private List<Observation> seen() throws IOException, MalformedException {
        return ObservationFiles.read(List.of(directory.resolve("seen")));
    }

    @Test
    void asksForTheKeyAndThenForSignatures() throws Exception {
        try (FakeSigner signer = signer(FakeSigner::signature)) {
            assertThat(node.awaitPublicKey()).isEqualTo(FakeSigner.KEY);
            assertThat(node.ask(precommit(3))).isInstanceOf(Answer.Signed.class);
        }
        assertThat(seen())
                .extracting(Observation::event)
                .containsExactly(
                        Observation.Event.REQUEST,
                        Observation.Event.REQUEST,
                        Observation.Event.SIGNATURE,
                        Observation.Event.SIGNATURE);
        assertThat(seen()).allMatch(line -> line.publicKey().equals(FakeSigner.KEY));
    }

    @Test
    void encryptsOverTcpAndPassesOverWhoeverSaysNoHello() throws Exception {
        InetSocketAddress address = new InetSocketAddress("127.0.0.1", FreePorts.take());
        try (ValidatorNode encrypted = new ValidatorNode("tcp", address, CHAIN, LoopKind.NEW, TIMINGS, observer);
                SocketChannel stranger = SocketChannel.open(address)) {
            stranger.write(ByteBuffer.wrap(new byte[35]));
            try (FakeSigner signer = FakeSigner.dial(address, FakeSigner::signature)) {
                assertThat(encrypted.awaitPublicKey()).isEqualTo(FakeSigner.KEY);
                assertThat(encrypted.ask(precommit(3))).isInstanceOf(Answer.Signed.class);
            }
            assertThat(encrypted.connections()).isEqualTo(1);
            assertThat(encrypted.faults()).isEmpty();
        }
    }

    @Test
    void asksTheNextSignerForTheSameBytesWhenOneEnds() throws Exception {
        try (FakeSigner first = signer(FakeSigner::end);
                FakeSigner second = signer(FakeSigner::signature)) {
            node.awaitPublicKey();
            assertThat(node.ask(precommit(3))).isInstanceOf(Answer.Signed.class);
        }
        assertThat(node.connections()).isEqualTo(2);
        assertThat(seen())
                .filteredOn(line -> line.event() == Observation.Event.REQUEST && line.kind() == Kind.VOTE)
                .extracting(Observation::signBytes)
                .hasSizeGreaterThan(1)
                .containsOnly(HexFormat.of().formatHex(precommit(3).message().signBytes()));
    }

    @Test
    void dropsASignerThatDoesNotAnswer() throws Exception {
        // On a busy machine the node may drop a signer before the vote, so whichever signer is asked first stays
        // silent.
        AtomicBoolean asked = new AtomicBoolean();
        Function<PrivvalMessage, Optional<byte[]>> silentOnce =
                message -> message instanceof PrivvalMessage.Asked && !asked.getAndSet(true)
                        ? FakeSigner.nothing(message)
                        : FakeSigner.signature(message);
        try (FakeSigner first = signer(silentOnce);
                FakeSigner second = signer(silentOnce);
                FakeSigner third = signer(silentOnce)) {
            node.awaitPublicKey();
            assertThat(node.ask(precommit(3)))
                    .isInstanceOfSatisfying(
                            Answer.Signed.class,
                            signed -> assertThat(signed.waited()).isGreaterThanOrEqualTo(TIMINGS.io()));
        }
    }

    @Test
    void takesARefusalForFinal() throws Exception {
        try (FakeSigner signer = signer(FakeSigner::refusal)) {
            node.awaitPublicKey();
            assertThat(node.ask(precommit(3))).isEqualTo(new Answer.Refused("it's a no"));
        }
        assertThat(seen()).extracting(Observation::event).contains(Observation.Event.REFUSAL);
    }

    @Test
    void writesDownWhatItGaveUp() throws Exception {
        NodeTimings hasty = TIMINGS.withAccept(Duration.ofMillis(20)).withAttempts(3);
        Path hastySocket = directory.resolve("hasty.sock");
        try (ValidatorNode givingUp = node("hasty", hastySocket, hasty)) {
            assertThat(givingUp.ask(precommit(3))).isInstanceOf(Answer.Lost.class);
        }
        assertThat(seen())
                .singleElement()
                .satisfies(line -> assertThat(line.event()).isEqualTo(Observation.Event.LOST))
                .satisfies(line -> assertThat(line.at()).isEqualTo(new Position(3, 0, Position.PRECOMMIT)));
    }

    @Test
    void sendsWhatIsNoRequestAndSeesTheConnectionEnd() throws Exception {
        try (FakeSigner signer = signer(FakeSigner::signature)) {
            assertThat(node.endsOn(new byte[] {(byte) 0xff, (byte) 0xff, (byte) 0xff, (byte) 0xff, 1}))
                    .isTrue();
        }
        assertThat(node.faults()).isEmpty();
    }

    @Test
    void keepsASignatureThatNobodyAskedForAsAFault() throws Exception {
        try (FakeSigner signer = signer(FakeSigner::end)) {
            signer.send(FakeSigner.signature(precommit(3)).orElseThrow());
            assertThat(node.endsOn(new byte[] {5})).isFalse();
        }
        assertThat(node.faults()).singleElement().asString().contains("nobody asked for");
    }

    @Test
    void nodeThatGetsNoKeyIsStartedAgain() throws Exception {
        Path hastySocket = directory.resolve("hasty.sock");
        try (ValidatorNode hasty = node("hasty", hastySocket, TIMINGS.withAttempts(1));
                FakeSigner starting = FakeSigner.dial(hastySocket, message -> Optional.empty());
                FakeSigner started = FakeSigner.dial(hastySocket, FakeSigner::signature)) {
            HonestDriver driver = new HonestDriver(hasty, CHAIN, 1000, new Heights(0), true, 0, observer::nowNanos);
            driver.start();
            await().until(() -> driver.tally().signed() > 0 || driver.failure().isPresent());
            driver.stop(5_000);
            assertThat(driver.failure()).isEmpty();
        }
    }

    @Test
    void aPersistentNodeRepeatsAVoteWithANewTimeAndAProposalUnchanged() throws Exception {
        List<PrivvalMessage.Asked> asked = new CopyOnWriteArrayList<>();
        Function<PrivvalMessage, Optional<byte[]>> refusesEachOnce = message -> {
            if (message instanceof PrivvalMessage.Asked request) {
                asked.add(request);
            }
            return asked.size() % 2 == 1 ? FakeSigner.refusal(message) : FakeSigner.signature(message);
        };
        try (FakeSigner signer = signer(refusesEachOnce)) {
            Driver driver = new PersistentDriver(node, CHAIN, 1000, new Heights(0), true, 0, observer::nowNanos);
            driver.start();
            await().until(() -> driver.tally().signed() >= 2);
            driver.stop(5_000);
        }

        assertThat(asked)
                .extracting(request -> request.message().position().step())
                .startsWith(Position.PROPOSAL, Position.PROPOSAL, Position.PREVOTE, Position.PREVOTE);
        assertThat(asked.get(1).message().signBytes())
                .isEqualTo(asked.get(0).message().signBytes());
        assertThat(asked.get(3).message().signBytes())
                .isNotEqualTo(asked.get(2).message().signBytes());
    }

    @Test
    void anHonestNodeFollowsTheChainStepByStep() throws Exception {
        Heights heights = new Heights(0);
        try (FakeSigner signer = signer(FakeSigner::signature)) {
            HonestDriver driver = new HonestDriver(node, CHAIN, 1000, heights, true, 1, observer::nowNanos);
            driver.start();
            await().until(() -> driver.tally().signed() >= 7);
            driver.stop(5_000);
            assertThat(driver.failure()).isEmpty();
        }
        assertThat(seen())
                .filteredOn(line -> line.event() == Observation.Event.REQUEST && line.kind() != Kind.RAW)
                .extracting(Observation::at)
                .startsWith(
                        new Position(1, 0, 1),
                        new Position(1, 0, 2),
                        new Position(1, 0, 3),
                        new Position(1, 0, 3),
                        new Position(2, 0, 1));
        assertThat(heights.highest()).isGreaterThanOrEqualTo(3);
        List<String> rawBytes = seen().stream()
                .filter(line -> line.event() == Observation.Event.SIGNATURE && line.kind() == Kind.RAW)
                .map(Observation::signBytes)
                .toList();
        assertThat(rawBytes).hasSizeGreaterThanOrEqualTo(2).doesNotHaveDuplicates();
        for (String body : rawBytes) {
            assertThat(CelestiaRequest.decode(HexFormat.of().parseHex(body)).chainId())
                    .isEqualTo(CHAIN);
        }
    }

    @Test
    void anHonestNodeAsksForTheKeyWhenItStartsAndAfterEachHeight() throws Exception {
        List<Long> keysBeforeHeight = new CopyOnWriteArrayList<>();
        AtomicLong keys = new AtomicLong();
        try (FakeSigner signer = signer(asked -> {
            if (FakeSigner.isKeyRequest(asked)) {
                keys.incrementAndGet();
            } else if (asked instanceof PrivvalMessage.Asked request
                    && request.message().position().step() == Position.PROPOSAL) {
                keysBeforeHeight.add(keys.get());
            }
            return FakeSigner.signature(asked);
        })) {
            HonestDriver driver = new HonestDriver(node, CHAIN, 1000, new Heights(0), true, 0, observer::nowNanos);
            driver.start();
            await().until(() -> keysBeforeHeight.size() >= 3);
            driver.stop(5_000);
        }
        assertThat(keysBeforeHeight).startsWith(4L, 5L, 6L);
        assertThat(seen())
                .filteredOn(line -> line.event() == Observation.Event.KEY)
                .hasSizeGreaterThanOrEqualTo(2)
                .allMatch(line -> line.kind() == Kind.PUBLIC_KEY);
    }

    @Test
    void goesOnWithItsKeyWhenNobodyNamesOne() throws Exception {
        NodeTimings hasty = TIMINGS.withAccept(Duration.ofMillis(20)).withAttempts(3);
        Path hastySocket = directory.resolve("hasty.sock");
        try (ValidatorNode alone = node("hasty", hastySocket, hasty)) {
            alone.refreshPublicKey();
        }
        assertThat(seen()).singleElement().matches(line -> line.event() == Observation.Event.KEY);
    }
}
