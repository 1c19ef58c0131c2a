package io.raftkms.signer.signing.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkms.consensus.names.HostNames;
import io.raftkms.signer.signing.link.Dialer.Transport;
import io.raftkms.signer.simulator.AcceptGeneration;
import io.raftkms.signer.simulator.SimulatedValidator;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Validator nodes that are configured by host name. Nothing listens on 127.0.0.2. */
@Timeout(30)
class ValidatorHostsTest {
    private static final InetAddress NOBODY = address("127.0.0.2");
    private static final InetAddress HERE = address("127.0.0.1");

    @AutoClose
    private final LinkFixture fixture = new LinkFixture();

    private SimulatedValidator node;

    @BeforeEach
    void start() throws Exception {
        node = fixture.node(AcceptGeneration.REARMING);
    }

    @Test
    void aNodeThatMovedIsDialledAtItsNewAddress() throws Exception {
        List<InetAddress> addresses = Collections.synchronizedList(new ArrayList<>(List.of(NOBODY)));
        fixture.hosts = (host, blocking) -> CompletableFuture.completedFuture(List.copyOf(addresses));
        ValidatorLinks links = member(List.of(named("node.example")));
        await().until(() -> links.status().get(0).lastError().isPresent());

        addresses.set(0, HERE);

        awaitConnection(links, 0);
        assertThat(node.start()).isEqualTo(fixture.signatures.key());
    }

    /** Name servers change the order of addresses to distribute the load. */
    @Test
    void aDeadAddressIsPassedOverInWhateverOrderTheyCome() throws Exception {
        List<InetAddress> addresses = new ArrayList<>(List.of(HERE, NOBODY));
        fixture.hosts = (host, blocking) -> {
            Collections.reverse(addresses);
            return CompletableFuture.completedFuture(List.copyOf(addresses));
        };
        ValidatorLinks links = member(List.of(named("node.example")));

        awaitConnection(links, 0);
        assertThat(node.start()).isEqualTo(fixture.signatures.key());
    }

    /** There are more names than event loops. */
    @Test
    void namesWithoutAnAnswerHoldUpNoOtherLink() throws Exception {
        CountDownLatch nameServer = new CountDownLatch(1);
        HostNames names = new HostNames(host -> find(host, nameServer), Duration.ofDays(1));
        fixture.hosts = names::addresses;
        List<LinkSettings> links = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            links.add(named("silent-" + i + ".example"));
        }
        links.add(named("node.example"));
        ValidatorLinks member = member(links);

        awaitConnection(member, 8);
        assertThat(node.start()).isEqualTo(fixture.signatures.key());
        nameServer.countDown();
    }

    private static InetAddress[] find(String host, CountDownLatch nameServer) throws UnknownHostException {
        if (host.startsWith("silent")) {
            try {
                nameServer.await();
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {HERE};
    }

    /** A starting node waits only 3 s for its signer, which is short on a busy machine. */
    private static void awaitConnection(ValidatorLinks links, int number) {
        await().atMost(Duration.ofSeconds(25))
                .until(() -> links.status().get(number).state() == LinkState.PARKED);
    }

    private ValidatorLinks member(List<LinkSettings> links) {
        return fixture.member(Transport.available(), fixture.signatures, links);
    }

    private LinkSettings named(String host) {
        int port = ((InetSocketAddress) node.address()).getPort();
        return fixture.link(host, new ValidatorAddress.Tcp(Optional.empty(), host, port), LinkMode.ALL);
    }

    private static InetAddress address(String literal) {
        try {
            return InetAddress.getByName(literal);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}
