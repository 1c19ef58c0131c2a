package io.raftkms.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class QuietRunTest {
    /** Maven does not run static nested classes. */
    static class Sample {
        @Test
        void passes() {
            System.err.println("provoked warning");
        }

        @Test
        void fails() {
            System.err.println("provoked warning");
            throw new AssertionError("wrong height");
        }
    }

    @Test
    void classThatPassesPrintsNothing() {
        assertThat(run("passes")).isEmpty();
    }

    @Test
    void failureShowsTheLogAndTheStack() {
        assertThat(run("fails")).containsSubsequence("FAILED", "provoked warning", "wrong height", "Sample.fails");
    }

    private static String run(String method) {
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, UTF_8));
        try {
            LauncherFactory.create(LauncherConfig.builder()
                            .enableTestExecutionListenerAutoRegistration(false)
                            .build())
                    .execute(
                            LauncherDiscoveryRequestBuilder.request()
                                    .selectors(selectMethod(Sample.class, method))
                                    .build(),
                            new QuietRun(true));
        } finally {
            System.setOut(before);
        }
        return printed.toString(UTF_8);
    }
}
