package io.raftkms.signer.marks.rpc;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * The calls for one question to one address. The next call may reach another node behind a load balancer, and another
 * {@link Spelling} passes a cache. All calls share one time limit, and a later call never spoils an earlier answer.
 *
 * <p>No further call is made if the server limits its callers, if half of the time is over, or if the plain question gets
 * no response, is refused, or fails for the status.
 */
final class Inquiry<T> {
    /** For a question whose answer may be kept by a cache. */
    static final List<Spelling> PLAIN_FIRST =
            List.of(Spelling.PLAIN, Spelling.UNIQUE, Spelling.PADDED, Spelling.PADDED);

    /** For an answer that changes, and does not show whether it is old. */
    static final List<Spelling> UNIQUE_FIRST =
            List.of(Spelling.UNIQUE, Spelling.PADDED, Spelling.PLAIN, Spelling.UNIQUE);

    static final List<Spelling> ONCE = List.of(Spelling.PLAIN);

    static final int TOO_MANY_REQUESTS = 429;
    private static final int CLIENT_ERRORS = 4;

    /** One call of an address. */
    interface Way {
        /** Completes within the limit. Fails with an {@link IOException} if there is no response. */
        CompletableFuture<RpcReply> call(RpcQuestion question, Spelling spelling, Duration limit);
    }

    private final Way way;
    private final RpcQuestion question;
    private final List<Spelling> spellings;
    private final NodeAnswer.Reading<T> reading;
    private final Predicate<List<T>> enough;
    private final List<T> answers = new ArrayList<>();
    private IOException failure;

    /**
     * @param spellings one for each call that may be made
     * @param enough whether these answers, of which there is at least one, need no further call
     */
    Inquiry(
            Way way,
            RpcQuestion question,
            List<Spelling> spellings,
            NodeAnswer.Reading<T> reading,
            Predicate<List<T>> enough) {
        this.way = way;
        this.question = question;
        this.spellings = spellings;
        this.reading = reading;
        this.enough = enough;
    }

    /** Completes with at least one answer, or fails with the {@link IOException} of the plain call, if that was made. */
    CompletableFuture<List<T>> within(Duration limit) {
        return call(0, limit, limit, System.nanoTime());
    }

    private CompletableFuture<List<T>> call(int number, Duration left, Duration limit, long beganNanos) {
        Spelling spelling = spellings.get(number);
        return way.call(question, spelling, left)
                .handle((reply, failed) -> failed == null ? take(spelling, reply) : takeSilence(spelling, failed))
                .thenCompose(again -> {
                    Duration rest = limit.minusNanos(System.nanoTime() - beganNanos);
                    if (again && number + 1 < spellings.size() && rest.compareTo(limit.dividedBy(2)) > 0) {
                        return call(number + 1, rest, limit, beganNanos);
                    }
                    return answers.isEmpty()
                            ? CompletableFuture.failedFuture(failure)
                            : CompletableFuture.completedFuture(answers);
                });
    }

    /** Returns whether another call may help. */
    private boolean take(Spelling spelling, RpcReply reply) {
        try {
            answers.add(NodeAnswer.read(question.path(), reply, reading));
            return !enough.test(answers);
        } catch (IOException e) {
            boolean plain = spelling == Spelling.PLAIN;
            if (failure == null || plain) {
                failure = e;
            }
            if (plain && question.equals(RpcQuestion.STATUS)) {
                return false;
            }
            return reply.status() != TOO_MANY_REQUESTS && !(plain && reply.status() / 100 == CLIENT_ERRORS);
        }
    }

    /** A firewall may close the connection when it sees an unusual URL. */
    private boolean takeSilence(Spelling spelling, Throwable failed) {
        Throwable cause = failed instanceof IOException ? failed : failed.getCause();
        if (!(cause instanceof IOException silent)) {
            throw new IllegalStateException("cannot call a node", failed);
        }
        if (failure == null || spelling == Spelling.PLAIN) {
            failure = silent;
        }
        return spelling != Spelling.PLAIN;
    }
}
