package io.raftkms.consensus;

/**
 * Applies a {@link Silence} to one connection. During a silence the connection drops all bytes in both directions and
 * neither connects nor closes, so the other side has to wait for its own timeout. After the first dropped byte, the
 * connection drops all later bytes too, and is closed when the silence ends.
 *
 * <p>This class does not depend on Netty, because Ratis bundles a second copy of Netty. Each copy has a handler that
 * delegates to this class. Call it only from the connection's thread.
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

    /** Defers a connect or close until there is no silence. The step may run on any thread and must not block. */
    public void whenPlugged(Runnable step) {
        silence.afterwards(step);
    }
}
