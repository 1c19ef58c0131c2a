package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.UpgradeFloor;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.PrivValidatorKeyFile;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.daemon.relay.RelayProcess;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.homes.RelayHome;
import io.raftkms.signer.operator.homes.RelayHome.RelayPlan;
import io.raftkms.signer.simulator.ChainDriver;
import io.raftkms.signer.simulator.ChainReport;
import io.raftkms.signer.simulator.ConformanceList;
import io.raftkms.signer.simulator.ConformanceList.Result;
import io.raftkms.signer.simulator.ConformanceVerdict;
import io.raftkms.signer.simulator.NodeSettings;
import io.raftkms.signer.simulator.ObservationCheck;
import io.raftkms.signer.simulator.ObservationFile;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * One real member signs for a chain of every network. Each chain has two simulated nodes: the member dials one, and a real
 * relay dials the other.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class SimulatedNetworksTest {
    /** Polygon's simulated node asks for a checkpoint at the first of these heights, and for a placeholder at the second. */
    private static final long DIRECT_HEIGHT = 10;

    private static final long RELAYED_HEIGHT = 11;

    private final SecureRandom random = new SecureRandom();
    private final List<SimulatedValidator> nodes = new ArrayList<>();

    @TempDir
    private Path directory;

    private record Chain(KeyId key, SimulatedValidator direct, SimulatedValidator relayed) {}

    @AfterEach
    void closeNodes() throws IOException {
        for (SimulatedValidator node : nodes) {
            node.close();
        }
    }

    @Test
    @SuppressWarnings("try") // the relay only has to run
    void memberSignsForEveryNetworkDirectlyAndThroughARelay() throws Exception {
        Path observations = directory.resolve("observations.jsonl");
        try (ObservationFile observer = new ObservationFile(observations);
                TestMembers members = new TestMembers(directory, 1, List.of())) {
            List<Chain> chains = new ArrayList<>();
            for (Network network : Network.all()) {
                chains.add(configure(network, observer));
            }
            members.start(members.names());
            members.awaitEqualLedgers();
            for (Chain chain : chains) {
                members.commit(new Command.Enrol(chain.key(), new Enrolment.NewChain(DIRECT_HEIGHT)));
            }

            try (RelayProcess relay = relay(members, chains)) {
                for (Chain chain : chains) {
                    signsAndRefuses(chain.key(), chain.direct(), DIRECT_HEIGHT);
                    signsAndRefuses(chain.key(), chain.relayed(), RELAYED_HEIGHT);
                    passesTheNetworksOwnChecks(chain.direct());
                }
            }
        }
        assertThat(ObservationCheck.of(observations).violations()).isEmpty();
    }

    /** The node verifies each signature, and reads each reply as the network's real node does. */
    private static void signsAndRefuses(KeyId key, SimulatedValidator node, long height) throws Exception {
        // A node that finds no signer exits; it is started again, as systemd would do.
        assertThat(StatusScene.soon()
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(node::start, Objects::nonNull))
                .isEqualTo(key.publicKey());

        ChainReport report = new ChainDriver(node, ChainDriver.Pace.backToBack(), ByteString.EMPTY, Clock.systemUTC())
                .run(height, 1, done -> {});

        assertThat(report.lost()).as(node.name()).isEmpty();
        assertThat(report.signed()).as(node.name()).isEqualTo(3);
        // At the next height, the mark is no reason to refuse a vote.
        for (PrivvalRequest forbidden : node.network().node().forbidden(node.chainId(), height + 1)) {
            assertThat(node.ask(forbidden)).as(node.name()).isInstanceOf(PrivvalReply.Error.class);
        }
        assertThat(node.ping()).as(node.name()).isTrue();
    }

    /** The checks of {@code raftkms conformance} that upstream's nodes do not have. */
    private static void passesTheNetworksOwnChecks(SimulatedValidator node) throws Exception {
        List<String> own = new ArrayList<>(ConformanceList.names(node.network()));
        own.removeAll(ConformanceList.names());
        if (own.isEmpty() || isSlow(node.network())) {
            return;
        }
        List<Result> results = new ConformanceList(List.of(node), ConformanceList.Limits.standard(), RELAYED_HEIGHT + 1)
                .run(own::contains, result -> {});

        assertThat(results)
                .as(node.name())
                .hasSameSizeAs(own)
                .allMatch(result -> result.verdict() == ConformanceVerdict.PASSED);
    }

    /** Adds a chain to the member's file. Upstream's chain gets a secp256k1eth key. */
    private Chain configure(Network network, ObservationFile observer) throws IOException {
        String id = network.name() + "-1";
        KeyType type = network.equals(Network.stock())
                ? KeyType.SECP256K1_ETH
                : network.node().keyType();
        PrivValidatorKeyFile key = new PrivValidatorKeyFile(SecretSeed.random(type, random));
        Path keyFile = Files.createFile(
                directory.resolve(id + ".json"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(keyFile, key.encode());
        Chain chain = new Chain(
                new KeyId(id, key.publicKey()),
                node(network, id, "direct", observer),
                node(network, id, "relayed", observer));
        String tables = """

                [[chain]]
                id = "%1$s"
                key_format = { type = "hex" }
                %2$s

                [[providers.softsign]]
                chain_ids = ["%1$s"]
                key_format = "json"
                path = "%3$s"

                [[validator]]
                chain_id = "%1$s"
                addr = "%4$s"
                """.formatted(
                        id,
                        network.needsSetting() ? "network = \"" + network.name() + "\"" : "",
                        keyFile,
                        address(chain.direct()));
        Files.writeString(directory.resolve("cluster/a/raftkms.toml"), tables, StandardOpenOption.APPEND);
        return chain;
    }

    /** The node listens at once, so that no link has to dial twice. */
    private SimulatedValidator node(Network network, String chainId, String route, ObservationFile observer)
            throws IOException {
        UnixDomainSocketAddress socket = UnixDomainSocketAddress.of(directory.resolve(nodes.size() + ".sock"));
        NodeSettings settings = NodeSettings.defaults(network.name() + ", " + route, socket, chainId)
                .withNetwork(network)
                .withExtensions(!isSlow(network));
        SimulatedValidator node = new SimulatedValidator(settings, observer, random, Clock.systemUTC());
        nodes.add(node);
        node.listen(Duration.ZERO);
        return node;
    }

    /** A simulated node verifies BLS signatures in plain Java, so such a chain asks for as few as possible. */
    private static boolean isSlow(Network network) {
        return network.node().keyType() == KeyType.BLS12_381;
    }

    private static String address(SimulatedValidator node) {
        return "unix://" + node.address();
    }

    /** The relay's file names no network. */
    private RelayProcess relay(TestMembers members, List<Chain> chains) throws Exception {
        int port = members.configuration("a").cluster().orElseThrow().self().peerPort();
        RelayPlan plan = new RelayPlan(
                "node",
                List.of(new SocketAddressText("127.0.0.1", port)),
                chains.stream()
                        .map(chain -> new RelayHome.Node(chain.key().chainId(), address(chain.relayed())))
                        .toList(),
                Duration.ofDays(1));
        Path file = directory.resolve("relay/relay.toml");
        RelayHome.write(
                AuthorityDirectory.open(directory.resolve("cluster/ca"), Clock.systemUTC(), random),
                plan,
                random,
                file.getParent());
        Files.writeString(file, Files.readString(file).replace("[relay]\n", "[relay]\nhttp = \"127.0.0.1:0\"\n"));
        return RelayProcess.start(
                ((ConfigurationReading.OfRelay) ConfigurationFile.readRelay(file)).configuration(),
                UpgradeFloor.VERSION,
                Clock.systemUTC(),
                random);
    }
}
