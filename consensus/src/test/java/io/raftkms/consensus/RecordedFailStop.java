package io.raftkms.consensus;

import io.raftkms.consensus.message.MessageCode;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the faults that would end the process. */
public final class RecordedFailStop implements FailStop {
    private final List<MessageCode> faults = new CopyOnWriteArrayList<>();
    private final List<String> details = new CopyOnWriteArrayList<>();

    @Override
    public void halt(MessageCode fault, String detail, Throwable cause) {
        details.add(detail);
        faults.add(fault);
    }

    /** The text for operators of each fault. */
    public List<String> details() {
        return details;
    }

    public List<MessageCode> faults() {
        return faults;
    }
}
