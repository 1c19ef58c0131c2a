package io.raftkms.signer.fuzz;

/** Makes calls that may end with a result, or with the one exception that their contract names as a refusal. */
public final class Refusal {
    private Refusal() {}

    /** A call that accepts any bytes. */
    @FunctionalInterface
    public interface Call {
        Object run() throws Exception;
    }

    /** Ignores the refusal; any other exception is a finding. */
    public static void orResult(Class<? extends Exception> refusal, Call call) throws Exception {
        try {
            call.run();
        } catch (Exception e) {
            if (!refusal.isInstance(e)) {
                throw e;
            }
        }
    }
}
