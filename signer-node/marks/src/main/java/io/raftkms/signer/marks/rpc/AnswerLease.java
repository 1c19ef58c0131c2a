package io.raftkms.signer.marks.rpc;

/** The room of one answer in an {@link AnswerMemory}. Thread-safe. */
public final class AnswerLease implements AutoCloseable {
    /** Why an answer is dropped if there is no room. */
    public static final String FULL = "too many large responses are under way";

    private final AnswerMemory memory;
    private final String source;
    private int size;
    private boolean closed;

    AnswerLease(AnswerMemory memory, String source) {
        this.memory = memory;
        this.source = source;
    }

    /** Returns false if there is no room for so many bytes, or the lease is closed. */
    public synchronized boolean resize(int bytes) {
        if (closed || !memory.change(source, bytes - size)) {
            return false;
        }
        size = bytes;
        return true;
    }

    @Override
    public synchronized void close() {
        resize(0);
        closed = true;
    }
}
