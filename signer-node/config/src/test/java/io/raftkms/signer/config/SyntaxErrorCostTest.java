package io.raftkms.signer.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** An operator can pass the wrong file as a configuration, such as a log, in which every line is a syntax error. */
class SyntaxErrorCostTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    @Test
    void theCostGrowsLinearlyWithTheNumberOfErrors() {
        // The first run also loads classes.
        allocatedFor(10);

        long few = allocatedFor(1000);
        long many = allocatedFor(8000);

        assertThat(many).isLessThan(12 * few);
    }

    private static long allocatedFor(int errors) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        ConfigurationReading reading = ConfigurationFile.parse("=\n".repeat(errors), Path.of("/raftkms.toml"));
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        assertThat(reading)
                .isInstanceOfSatisfying(
                        ConfigurationReading.Invalid.class,
                        invalid -> assertThat(invalid.problems()).hasSize(errors));
        return allocated;
    }
}
