package io.raftkms.consensus;

/**
 * What a {@link Silence} does to one connection. During a silence the connection loses all bytes in both directions,
 * and neither connects nor closes, so the other side has to wait for its own deadline. A connection that has lost a
 * byte carries none again, and is closed when the silence ends.
 *
 * <p>This class knows no Netty, because Ratis brings its own copy: a handler for each copy asks it. Only the
 * connection's thread may call it.
 */
public final class Cable {
    private final Silence silence;
    private final Runnable close;
    private boolean broken;

    /** @param close closes the connection; any thread may run it, and it must not block */
    public Cable(Silence silence, Runnable close) {
        this.silence = silence;
        this.close = close;
    }

    /** Whether the bytes that are being read or written now must be dropped. */
    public boolean loses() {
        if (!broken && silence.isOn()) {
            broken = true;
            silence.afterwards(close);
        }
        return broken;
    }

    /**
     * Connects or closes as soon as the other side may notice it. Any thread may run the step, and it must not block.
     */
    public void whenPlugged(Runnable step) {
        silence.afterwards(step);
    }
}
