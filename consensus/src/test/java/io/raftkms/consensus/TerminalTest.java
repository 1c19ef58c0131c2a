package io.raftkms.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class TerminalTest {
    /** Has the method that a console has since Java 22. */
    public record NewConsole(boolean isTerminal) {}

    static final class Piped {
        private Piped() {}

        public static void main(String[] args) {
            System.out.print(Terminal.isPresent());
        }
    }

    @Test
    void consoleOfJava22IsAskedWhetherItIsATerminal() {
        assertThat(Terminal.isTerminal(NewConsole.class, new NewConsole(false))).isFalse();
        assertThat(Terminal.isTerminal(NewConsole.class, new NewConsole(true))).isTrue();
    }

    @Test
    void consoleWithoutThatMethodIsATerminal() {
        assertThat(Terminal.isTerminal(Object.class, new Object())).isTrue();
    }

    /** To try another Java, give its directory with {@code -Draftkms.test.java}. */
    @Test
    void pipeIsNoTerminal() throws Exception {
        String java = System.getProperty("raftkms.test.java", System.getProperty("java.home"));
        Process piped = new ProcessBuilder(
                        Path.of(java, "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Piped.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();

        assertThat(new String(piped.getInputStream().readAllBytes(), UTF_8)).isEqualTo("false");
        assertThat(piped.waitFor()).isZero();
    }
}
