package io.raftkms.consensus.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(30)
class HostNamesTest {
    private static final InetAddress OLD = address(1);
    private static final InetAddress NEW = address(2);
    private static final Duration EVER = Duration.ofDays(1);

    private final Map<String, InetAddress> known = new ConcurrentHashMap<>();
    private final AtomicInteger lookUps = new AtomicInteger();
    private final ExecutorService blocking = Executors.newCachedThreadPool();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(HostNames.class);
    private volatile CountDownLatch nameServer = new CountDownLatch(0);

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void close() {
        logger.detachAppender(lines);
        blocking.shutdownNow();
    }

    @Test
    void looksUpEachTime() {
        HostNames names = new HostNames(this::lookUp, EVER);
        known.put("node", OLD);
        assertThat(addresses(names, "node").join()).containsExactly(OLD);

        known.put("node", NEW);

        assertThat(addresses(names, "node").join()).containsExactly(NEW);
    }

    @Test
    void lastAddressServesWhileTheNameIsNotFound() {
        HostNames names = new HostNames(this::lookUp, EVER);
        known.put("node", OLD);
        addresses(names, "node").join();

        known.clear();
        assertThat(addresses(names, "node").join()).containsExactly(OLD);
        assertThat(addresses(names, "node").join()).containsExactly(OLD);
        assertThat(lines.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly(
                        "cannot resolve host name node (not found); using its last known addresses [" + OLD + "]");

        known.put("node", NEW);
        assertThat(addresses(names, "node").join()).containsExactly(NEW);
    }

    @Test
    void usesTheLastAddressUntilANameServerAnswersAgain() {
        HostNames names = new HostNames(this::lookUp, Duration.ofMillis(20));
        known.put("node", OLD);
        await().until(() -> addresses(names, "node")
                .handle((found, failure) -> failure == null)
                .join());
        nameServer = new CountDownLatch(1);

        known.put("node", NEW);
        assertThat(addresses(names, "node").join()).containsExactly(OLD);

        nameServer.countDown();
        await().until(() -> addresses(names, "node").join().equals(List.of(NEW)));
    }

    @Test
    void aSlowLookUpDoesNotDelayOthers() {
        HostNames names = new HostNames(this::lookUp, EVER);
        nameServer = new CountDownLatch(1);
        known.put("silent", OLD);
        CompletableFuture<List<InetAddress>> silent = addresses(names, "silent");
        CompletableFuture<List<InetAddress>> again = addresses(names, "silent");
        await().until(() -> lookUps.get() == 1);
        CountDownLatch held = nameServer;
        nameServer = new CountDownLatch(0);
        known.put("node", NEW);

        assertThat(addresses(names, "node").join()).containsExactly(NEW);
        assertThat(silent).isNotDone();

        held.countDown();
        assertThat(silent.join()).containsExactly(OLD);
        assertThat(again.join()).containsExactly(OLD);
        assertThat(lookUps).as("one for each name").hasValue(2);
    }

    @Test
    void addressAsTextWaitsForNoThread() {
        HostNames names = new HostNames(this::lookUp, EVER);
        known.put("127.0.0.1", OLD);
        addresses(names, "127.0.0.1").join();

        assertThat(names.addresses("127.0.0.1", neverRun -> {})).isCompletedWithValue(List.of(OLD));
    }

    @Test
    void failsForANameThatNeverHadAnAddress() {
        HostNames names = new HostNames(this::lookUp, EVER);

        assertThat(addresses(names, "nowhere"))
                .failsWithin(Duration.ofSeconds(20))
                .withThrowableThat()
                .withCauseInstanceOf(UnknownHostException.class);
    }

    private CompletableFuture<List<InetAddress>> addresses(HostNames names, String host) {
        return names.addresses(host, blocking);
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        lookUps.incrementAndGet();
        try {
            nameServer.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        InetAddress found = known.get(host);
        if (found == null) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {found};
    }

    private static InetAddress address(int last) {
        try {
            return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}
