package io.raftkms.consensus.peer;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.Ticks;
import io.raftkms.consensus.storage.TrustFile;
import io.raftkms.consensus.tls.MemberTrust;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link MemberTrust} of a member or a relay up to date, by asking all members what they know. It has its own
 * thread, so that no signature and no other check waits for its verifications or its file.
 */
public final class TrustExchange implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(2);
    private static final Duration ANSWER = Duration.ofSeconds(2);
    private static final Logger LOG = LoggerFactory.getLogger(TrustExchange.class);

    private final RepeatedFailures failures = new RepeatedFailures();
    private final MemberTrust trust;
    private final Function<Duration, List<CompletableFuture<MemberReply>>> askAll;
    private final Predicate<MemberId> isVoter;
    private final ScheduledExecutorService thread;
    private boolean closed;

    /**
     * @param name the name of the thread
     * @param askAll asks every member for its report, with the given deadline
     * @param isVoter whether a member's word counts for a removal
     */
    public TrustExchange(
            String name,
            MemberTrust trust,
            Function<Duration, List<CompletableFuture<MemberReply>>> askAll,
            Predicate<MemberId> isVoter) {
        this.trust = trust;
        this.askAll = askAll;
        this.isVoter = isVoter;
        this.thread = DaemonThreads.timer(name);
    }

    public void start() {
        Ticks.repeat(thread, PERIOD, PERIOD, this::exchange);
    }

    private void exchange() {
        try {
            Map<MemberId, TrustFile> reports = new HashMap<>();
            for (CompletableFuture<MemberReply> answer : askAll.apply(ANSWER)) {
                try {
                    MemberReply reply = answer.get();
                    reports.put(reply.member(), TrustFile.read(reply.bytes()));
                } catch (ExecutionException | IOException e) {
                    LOG.trace("a member has sent no usable report", e);
                }
            }
            update(reports);
            failures.end(this);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            if (failures.isNew(this, e.toString())) {
                LOG.warn("cannot learn of removed members and renewed certificates; trying again", e);
            }
        }
    }

    private synchronized void update(Map<MemberId, TrustFile> reports) {
        if (!closed) {
            Set<MemberId> voters = reports.keySet().stream().filter(isVoter).collect(Collectors.toSet());
            trust.update(reports, voters);
        }
    }

    /** Waits for a write that is under way, so that the file does not change after the directory is released. */
    @Override
    public synchronized void close() {
        closed = true;
        thread.shutdownNow();
    }
}
