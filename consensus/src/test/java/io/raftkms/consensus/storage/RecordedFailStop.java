package io.raftkms.consensus.storage;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.message.MessageCode;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the faults that would end the process. */
public final class RecordedFailStop implements FailStop {
    public record Halt(MessageCode fault, String detail) {}

    private final List<Halt> halts = new CopyOnWriteArrayList<>();

    @Override
    public void halt(MessageCode fault, String detail, Throwable cause) {
        halts.add(new Halt(fault, detail));
    }

    public List<Halt> halts() {
        return halts;
    }

    Halt only() {
        if (halts.size() != 1) {
            throw new AssertionError("one halt expected, not " + halts);
        }
        return halts.get(0);
    }
}
