package io.raftkms.signer.operator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class CompilerChoiceTest {
    @Test
    void knowsEveryChoiceOfTheLauncher() throws IOException {
        String launcher = Files.readString(Path.of("../../deploy/build/dist/jvm"));

        assertThat(Pattern.compile("(?m) compiler=([a-z-]+)$")
                        .matcher(launcher)
                        .results()
                        .map(word -> List.of("-Xmx256m", "-Draftkms.compiler=" + word.group(1), "start"))
                        .map(arguments -> CompilerChoice.in(arguments).orElseThrow()))
                .containsExactlyInAnyOrder(CompilerChoice.values());
    }

    @Test
    void claimsNothingAboutAProcessWithoutALauncher() {
        assertThat(CompilerChoice.in(List.of("-Xmx256m", "start"))).isEmpty();
    }
}
