package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.Observations.Condition;
import io.raftkms.signer.admin.api.Observations.Span;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/** The latest conditions of one thing, from regular samples. Time without samples belongs to no condition. Not thread-safe. */
@NullMarked
final class Timeline {
    static final int KEPT = 200;

    private final Deque<Span> spans = new ArrayDeque<>();

    /** Notes that a condition has held for this time. It replaces what was noted about that time before. */
    void note(Condition condition, long fromMs, long toMs) {
        while (!spans.isEmpty() && spans.getLast().fromMs() >= fromMs) {
            spans.removeLast();
        }
        long begin = fromMs;
        if (!spans.isEmpty() && spans.getLast().toMs() >= fromMs) {
            Span last = spans.removeLast();
            if (last.condition().equals(condition)) {
                begin = last.fromMs();
            } else {
                spans.addLast(new Span(last.condition(), last.fromMs(), fromMs));
            }
        }
        spans.addLast(new Span(condition, begin, toMs));
        if (spans.size() > KEPT) {
            spans.removeFirst();
        }
    }

    Optional<Condition> last() {
        return Optional.ofNullable(spans.peekLast()).map(Span::condition);
    }

    List<Span> spans() {
        return List.copyOf(spans);
    }
}
