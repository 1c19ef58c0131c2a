package io.raftkms.signer.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaWatchTest {
    private static final String FIRST = "17.0.15+6-Debian-1deb12u1";
    private static final String REVISED = "17.0.15+6-Debian-1deb12u2";

    @TempDir
    Path home;

    @Test
    void namesBothVersionsAfterAnUpdateUntilItIsRolledBack() throws IOException {
        install(FIRST);
        JavaWatch watch = new JavaWatch(home);
        assertThat(seenBy(watch)).isEmpty();

        install(REVISED);
        assertThat(seenBy(watch).orElseThrow()).containsSubsequence(FIRST, home.toString(), REVISED);
        assertThat(seenBy(new JavaWatch(home))).as("after a restart").isEmpty();

        install(FIRST);
        assertThat(seenBy(watch)).isEmpty();
    }

    @Test
    void noticesARemoval() throws IOException {
        install(FIRST);
        JavaWatch watch = new JavaWatch(home);

        Files.delete(home.resolve("release"));

        assertThat(seenBy(watch).orElseThrow()).containsSubsequence(FIRST, home.toString());
    }

    @Test
    void usesThePlainVersionOfAnOlderJava() throws IOException {
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"17.0.2\"\n");
        JavaWatch watch = new JavaWatch(home);

        install(FIRST);

        assertThat(seenBy(watch).orElseThrow()).containsSubsequence("17.0.2", FIRST);
    }

    @Test
    void claimsNothingWithoutTwoVersionsToCompare() throws IOException {
        JavaWatch withoutFile = new JavaWatch(home);
        assertThat(seenBy(withoutFile)).isEmpty();
        install(FIRST);
        assertThat(seenBy(withoutFile)).isEmpty();

        JavaWatch watch = new JavaWatch(home);
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\\uZZ");
        assertThat(seenBy(watch)).isEmpty();
    }

    private void install(String version) throws IOException {
        Files.writeString(
                home.resolve("release"), "JAVA_RUNTIME_VERSION=\"" + version + "\"\nJAVA_VERSION=\"17.0.15\"\n");
    }

    private static Optional<String> seenBy(JavaWatch watch) {
        watch.check();
        return watch.outdated();
    }
}
