package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.RelayChannel;
import io.raftkms.signer.marks.rpc.AnswerLease;
import io.raftkms.signer.marks.rpc.AnswerMemory;
import io.raftkms.signer.marks.rpc.RelayMessages;
import io.raftkms.signer.marks.rpc.RelayMessages.Asked;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the members' questions for the nodes on this host, and sends the answers. It has a connection of its own to each
 * member and a thread of its own, so that no signature ever waits behind a long answer.
 */
final class MemberQuestions implements AutoCloseable {
    /** The least time from one fetch to the next, unless the first one brought questions. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private static final Duration FETCH = RelayMessages.HOLD.plusSeconds(3);
    private static final Duration ANSWER = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(MemberQuestions.class);

    private final NodeReads nodes;
    private final Function<SocketAddressText, RelayChannel> dial;
    private final ScheduledExecutorService timer;
    private final LongSupplier random;
    private final Map<SocketAddressText, Mailbox> mailboxes = new HashMap<>();
    /** For answers that a member has not taken yet. */
    private final AnswerMemory unsent = new AnswerMemory();

    private boolean closed;

    /**
     * @param dial opens a connection to a peer port
     * @param timer is used for nothing else; shut down here
     */
    MemberQuestions(
            NodeReads nodes,
            Function<SocketAddressText, RelayChannel> dial,
            ScheduledExecutorService timer,
            LongSupplier random) {
        this.nodes = nodes;
        this.dial = dial;
        this.timer = timer;
        this.random = random;
    }

    /** Sets the members whose questions are fetched. Returns at once. */
    void fetchFrom(Set<SocketAddressText> members) {
        timer.execute(() -> connect(members));
    }

    private synchronized void connect(Set<SocketAddressText> members) {
        if (closed) {
            return;
        }
        for (SocketAddressText address : List.copyOf(mailboxes.keySet())) {
            if (!members.contains(address)) {
                mailboxes.remove(address).close();
            }
        }
        for (SocketAddressText address : members) {
            if (!mailboxes.containsKey(address)) {
                Mailbox box = new Mailbox(address);
                mailboxes.put(address, box);
                box.fetch();
            }
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        mailboxes.values().forEach(Mailbox::close);
        timer.shutdownNow();
    }

    /** This relay's mailbox on one member. */
    private final class Mailbox {
        private final SocketAddressText address;
        private final RelayChannel channel;
        private final long number = random.getAsLong();
        private volatile boolean ended;

        Mailbox(SocketAddressText address) {
            this.address = address;
            this.channel = dial.apply(address);
        }

        void fetch() {
            if (ended) {
                return;
            }
            long began = System.nanoTime();
            CompletableFuture<List<Asked>> unused = channel.status(RelayMessages.fetch(number), FETCH)
                    .thenApply(reply -> RelayMessages.readQuestions(reply.bytes()))
                    .whenComplete((questions, failure) -> {
                        if (failure != null) {
                            // The relay's status call reports a member that does not answer.
                            LOG.debug("cannot fetch RPC queries from the member at {}", address, failure);
                        }
                        if (failure == null && !questions.isEmpty()) {
                            fetch();
                            questions.forEach(this::answer);
                        } else {
                            long left = PAUSE.toNanos() - (System.nanoTime() - began);
                            Future<?> unusedNext = timer.schedule(this::fetch, left, TimeUnit.NANOSECONDS);
                        }
                    });
        }

        /** An answer that is lost is a question that times out on the member. */
        private void answer(Asked asked) {
            AnswerLease room = unsent.lease(asked.chainId());
            CompletableFuture<?> unused = nodes.answer(asked, timer)
                    .handle((reply, failure) -> failure == null && room.resize(reply.body().length)
                            ? RelayMessages.answer(number, asked.id(), reply)
                            : RelayMessages.failure(
                                    number,
                                    asked.id(),
                                    failure == null ? new IOException(AnswerLease.FULL) : why(failure)))
                    .thenCompose(answer -> channel.status(answer, ANSWER))
                    .whenComplete((_, _) -> room.close());
        }

        private IOException why(Throwable failure) {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            if (cause instanceof IOException told) {
                return told;
            }
            LOG.error("an RPC query to a node failed", cause);
            return new IOException("internal error; the relay's log has the details");
        }

        void close() {
            ended = true;
            channel.close();
        }
    }
}
