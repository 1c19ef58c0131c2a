package io.raftkms.signer.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HexFormat;

/** The cost that one input may cause: one second, and four mebibytes for each reader unless the decoder allows more. */
final class Bounds {
    private static final Duration TIME = Duration.ofSeconds(1);
    private static final long BYTES = 4L << 20;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private Bounds() {}

    /** If an input exceeds a limit, decodes it once more, since the first time may include loading classes. */
    static void check(Decoder decoder, byte[] input) {
        if (!within(decoder, input)) {
            assertThat(within(decoder, input))
                    .as("%s costs too much for %s", decoder, HexFormat.of().formatHex(input))
                    .isTrue();
        }
    }

    private static boolean within(Decoder decoder, byte[] input) {
        long allowed = decoder.readings() * (BYTES + (long) decoder.bytesPerByte() * input.length);
        long bytes = THREADS.getCurrentThreadAllocatedBytes();
        long nanos = System.nanoTime();
        try {
            decoder.decoding().decode(input);
        } catch (Exception | StackOverflowError defect) {
            throw new AssertionError(decoder + " fails on " + HexFormat.of().formatHex(input) + ": " + defect, defect);
        }
        return System.nanoTime() - nanos <= TIME.toNanos()
                && THREADS.getCurrentThreadAllocatedBytes() - bytes <= allowed;
    }
}
