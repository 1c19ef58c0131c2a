package io.raftkms.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class TerminalTest {
    static final class Piped {
        private Piped() {}

        public static void main(String[] args) {
            System.out.print(Terminal.isPresent());
        }
    }

    @Test
    void pipeIsNoTerminal() throws Exception {
        Process piped = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Piped.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();

        assertThat(new String(piped.getInputStream().readAllBytes(), UTF_8)).isEqualTo("false");
        assertThat(piped.waitFor()).isZero();
    }
}
