package io.raftkms.signer.marks.rpc;

import java.io.IOException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets large answers take turns, so that together they use one core and one parsed tree at most, however many nodes send
 * them. The answers of a usual chain are small, and never wait.
 */
final class LargeAnswers {
    /** A commit of 500 validators is smaller. */
    static final int BYTES = 128 * 1024;

    static final int VALUES = 3000;

    /** One for the process, like the cores and the heap that it protects. */
    private static final Lock TURN = new ReentrantLock(true);

    private LargeAnswers() {}

    /** Work that waits for nothing. */
    interface Work<T> {
        T run() throws IOException;
    }

    static <T> T inTurnIf(boolean large, Work<T> work) throws IOException {
        if (!large) {
            return work.run();
        }
        TURN.lock();
        try {
            return work.run();
        } finally {
            TURN.unlock();
        }
    }
}
