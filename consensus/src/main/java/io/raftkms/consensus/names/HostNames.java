package io.raftkms.consensus.names;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves host names, with a new lookup for each request. If a lookup fails or takes too long, the last known
 * addresses are returned. A slow lookup does not delay lookups of other names. Thread-safe.
 *
 * <p>Lookups go through Java to the operating system, because only the operating system knows everything that an
 * operator may have configured (hosts file, search domains, name services other than DNS).
 */
public final class HostNames {
    private static final Logger LOG = LoggerFactory.getLogger(HostNames.class);

    /**
     * After this time the last known addresses are used. The system itself waits at least 5 s for a name server that
     * does not answer.
     */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** Resolves one name; may block. */
    @FunctionalInterface
    public interface Resolver {
        /**
         * Returns at least one address.
         *
         * @throws UnknownHostException if the name has no address, or no name server answers
         */
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    private final Resolver source;
    private final Duration patience;
    private final Map<String, CompletableFuture<List<InetAddress>>> underWay = new ConcurrentHashMap<>();
    private final Map<String, List<InetAddress>> last = new ConcurrentHashMap<>();
    private final Set<String> failing = ConcurrentHashMap.newKeySet();

    /**
     * @param patience how long to wait for a lookup before the last known addresses of the name are used, if there are
     *     any
     */
    public HostNames(Resolver source, Duration patience) {
        this.source = source;
        this.patience = patience;
    }

    /** Resolves names through the operating system; see {@link JavaNameCache}. */
    public static HostNames ofTheSystem() {
        return new HostNames(InetAddress::getAllByName, PATIENCE);
    }

    /**
     * Starts a lookup, or joins a running lookup of the same name.
     *
     * @param host a name, or an address as text
     * @param blocking runs the lookup, which may block
     * @return at least one address; {@link UnknownHostException} if the name has never resolved
     */
    public CompletableFuture<List<InetAddress>> addresses(String host, Executor blocking) {
        List<InetAddress> known = last.get(host);
        // An address as text cannot change, so it must not wait for a thread on a busy host.
        if (known != null && (host.contains(":") || host.equals(known.getFirst().getHostAddress()))) {
            return CompletableFuture.completedFuture(known);
        }
        CompletableFuture<List<InetAddress>> fresh = lookUp(host, blocking).copy();
        if (known == null) {
            return fresh;
        }
        Duration wait = failing.contains(host) ? patience.dividedBy(10) : patience;
        return fresh.orTimeout(wait.toMillis(), TimeUnit.MILLISECONDS).exceptionally(failure -> {
            if (failing.add(host)) {
                LOG.warn(
                        "cannot resolve host name {} ({}); using its last known addresses {}",
                        host,
                        failure instanceof TimeoutException ? "no answer yet" : "not found",
                        known);
            }
            return known;
        });
    }

    private CompletableFuture<List<InetAddress>> lookUp(String host, Executor blocking) {
        CompletableFuture<List<InetAddress>> answer = new CompletableFuture<>();
        CompletableFuture<List<InetAddress>> earlier = underWay.putIfAbsent(host, answer);
        if (earlier != null) {
            return earlier;
        }
        try {
            blocking.execute(() -> lookUp(host, answer));
        } catch (RejectedExecutionException closing) {
            underWay.remove(host);
            answer.completeExceptionally(closing);
        }
        return answer;
    }

    private void lookUp(String host, CompletableFuture<List<InetAddress>> answer) {
        try {
            List<InetAddress> found = List.of(source.addresses(host));
            last.put(host, found);
            if (failing.remove(host)) {
                LOG.info("host name {} resolves again: {}", host, found);
            }
            underWay.remove(host);
            answer.complete(found);
        } catch (UnknownHostException | RuntimeException failure) {
            underWay.remove(host);
            answer.completeExceptionally(failure);
        }
    }
}
