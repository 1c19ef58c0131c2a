package io.raftkms.signer.marks.rpc;

import io.raftkms.signer.admin.api.RelayPort;
import io.raftkms.signer.marks.rpc.RelayMessages.Answer;
import io.raftkms.signer.marks.rpc.RelayMessages.Asked;
import io.raftkms.signer.marks.rpc.RelayMessages.Call;
import io.raftkms.signer.marks.rpc.RelayMessages.Fetch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A member's questions for the nodes behind relays. Each copy of a relay has a mailbox here, and keeps a {@linkplain
 * RelayMessages fetch} open, so a question leaves at once. It goes to every copy, and the first answer of a node counts.
 *
 * <p>Thread-safe. No method waits, and answers are parsed on other threads: the threads of the peer port also carry
 * signatures.
 */
public final class RelayQuestions implements RelayedRpc {
    /** For the copies of one relay; beyond it, the oldest mailbox is closed. */
    static final int MOST_MAILBOXES = 8;

    /** A relay fetches again at once. One that has not for this long is gone. */
    private static final Duration GONE = RelayMessages.HOLD.multipliedBy(2);

    private static final byte[] NOTHING = new byte[0];

    private final LongSupplier nanoTime;
    private final Map<String, List<Mailbox>> byRelay = new HashMap<>();
    private long lastId;

    /**
     * A relay that calls.
     *
     * @param fingerprint of its key; two keys of one name never share a mailbox
     * @param mayRead whether it may speak for a chain now
     */
    public record Caller(String name, String fingerprint, Predicate<String> mayRead) {}

    /** @param nanoTime a monotonic clock */
    public RelayQuestions(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    @Override
    public synchronized CompletableFuture<RpcReply> ask(
            RelayPort node, String chainId, RpcQuestion question, Duration limit) {
        List<Mailbox> copies = open(node.relay()).stream()
                .filter(box -> box.caller.mayRead().test(chainId))
                // A relay drops all questions of a fetch if it does not know one of them.
                .filter(box -> question.method().ordinal() < box.methods)
                .toList();
        if (copies.isEmpty()) {
            return CompletableFuture.failedFuture(new IOException(
                    "the relay is not connected to this member, is not admitted, or runs a release that cannot"
                            + " forward RPC queries"));
        }
        Asked asked = new Asked(++lastId, chainId, node.port(), question);
        CompletableFuture<RpcReply> first = new CompletableFuture<>();
        AtomicInteger left = new AtomicInteger(copies.size());
        for (Mailbox box : copies) {
            CompletableFuture<RpcReply> unused = box.post(asked)
                    .orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS)
                    .whenCompleteAsync(
                            (reply, failure) -> {
                                forget(box, asked);
                                if (failure == null) {
                                    first.complete(reply);
                                } else if (left.decrementAndGet() == 0) {
                                    first.completeExceptionally(
                                            failure instanceof IOException
                                                    ? failure
                                                    : new IOException(RpcFailure.reason(failure, limit), failure));
                                }
                            },
                            NodeHttp.THREADS);
        }
        return first;
    }

    /**
     * Answers a call of a relay. A call that cannot be read gets an empty reply.
     *
     * @return must be cancelled if the relay stops waiting; its open questions then fail
     */
    public CompletableFuture<byte[]> answer(Caller caller, byte[] request) {
        Call call;
        try {
            call = RelayMessages.readCall(request);
        } catch (IllegalArgumentException _) {
            return CompletableFuture.completedFuture(NOTHING);
        }
        return switch (call) {
            case Answer answer -> {
                take(caller, answer);
                yield CompletableFuture.completedFuture(NOTHING);
            }
            case Fetch fetch -> fetch(caller, fetch);
        };
    }

    private synchronized void take(Caller caller, Answer answer) {
        find(caller, answer.mailbox())
                .map(box -> box.questions.get(answer.id()))
                .ifPresent(open -> {
                    // The relay may have been revoked since it got the question.
                    Optional<IOException> failure =
                            caller.mayRead().test(open.asked().chainId())
                                    ? answer.failure(open.asked().chainId())
                                    : Optional.of(new IOException("the relay is no longer authorized for this chain"));
                    failure.ifPresentOrElse(
                            open.reply()::completeExceptionally,
                            () -> open.reply().complete(answer.reply()));
                });
    }

    private synchronized CompletableFuture<byte[]> fetch(Caller caller, Fetch call) {
        Mailbox box = find(caller, call.mailbox()).orElseGet(() -> add(new Mailbox(caller, call)));
        CompletableFuture<byte[]> fetch = new CompletableFuture<byte[]>()
                .completeOnTimeout(NOTHING, RelayMessages.HOLD.toNanos(), TimeUnit.NANOSECONDS);
        box.fetch.complete(NOTHING);
        box.fetch = fetch;
        box.fetchedNanos = nanoTime.getAsLong();
        box.deliver();
        CompletableFuture<byte[]> unused = fetch.whenComplete((_, cancelled) -> {
            if (cancelled != null) {
                close(box);
            }
        });
        return fetch;
    }

    private Optional<Mailbox> find(Caller caller, long number) {
        return open(caller.name()).stream()
                .filter(box -> box.number == number && box.caller.fingerprint().equals(caller.fingerprint()))
                .findFirst();
    }

    private Mailbox add(Mailbox box) {
        List<Mailbox> copies = byRelay.computeIfAbsent(box.caller.name(), _ -> new ArrayList<>());
        copies.add(box);
        if (copies.size() > MOST_MAILBOXES) {
            close(copies.getFirst());
        }
        return box;
    }

    /** The mailboxes of a relay, after those of copies that are gone were closed. */
    private List<Mailbox> open(String relay) {
        List<Mailbox> copies = byRelay.getOrDefault(relay, List.of());
        long now = nanoTime.getAsLong();
        copies.stream()
                .filter(box -> box.fetch.isDone() && now - box.fetchedNanos > GONE.toNanos())
                .toList()
                .forEach(this::close);
        return copies;
    }

    private synchronized void close(Mailbox box) {
        byRelay.get(box.caller.name()).remove(box);
        box.fetch.complete(NOTHING);
        box.questions
                .values()
                .forEach(open ->
                        open.reply().completeExceptionally(new IOException("the relay's connection was closed")));
    }

    private synchronized void forget(Mailbox box, Asked asked) {
        box.questions.remove(asked.id());
        box.unsent.remove(asked);
    }

    private record Open(Asked asked, CompletableFuture<RpcReply> reply) {}

    /** The questions for one copy of a relay. Changes under the lock of the enclosing object. */
    private static final class Mailbox {
        private final Caller caller;
        private final long number;
        private final int methods;
        private final Map<Long, Open> questions = new HashMap<>();
        private final List<Asked> unsent = new ArrayList<>();
        private CompletableFuture<byte[]> fetch = CompletableFuture.completedFuture(NOTHING);
        private long fetchedNanos;

        Mailbox(Caller caller, Fetch first) {
            this.caller = caller;
            this.number = first.mailbox();
            this.methods = first.methods();
        }

        CompletableFuture<RpcReply> post(Asked asked) {
            if (unsent.size() == RelayMessages.MOST_QUESTIONS) {
                return CompletableFuture.failedFuture(new IOException("the relay is not fetching its RPC queries"));
            }
            Open open = new Open(asked, new CompletableFuture<>());
            questions.put(asked.id(), open);
            unsent.add(asked);
            deliver();
            return open.reply();
        }

        void deliver() {
            if (!unsent.isEmpty() && !fetch.isDone()) {
                List<Asked> leaving = List.copyOf(unsent);
                unsent.clear();
                if (!fetch.complete(RelayMessages.questions(leaving))) {
                    unsent.addAll(leaving);
                }
            }
        }
    }
}
