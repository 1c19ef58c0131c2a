package io.raftkms.signer.marks.export;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkms.signer.admin.api.RecoveryFile;
import io.raftkms.signer.marks.origin.HomeOrigin;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A key file that is given by mistake must not appear in the refusal, nor in the stack trace of {@code --verbose}. */
@NullMarked
class KeyAsOtherFileTest {
    private static final String SEED = "ThisIsNoRealKeyButItHasTheFormOfOne01234560=";

    @Test
    void recoveryFileIsNotQuoted() {
        assertRefusedWithoutQuote(() -> RecoveryFile.decode(SEED.getBytes(US_ASCII)));
        assertRefusedWithoutQuote(() -> RecoveryFile.decode(('"' + SEED + '"').getBytes(US_ASCII)));
    }

    @Test
    void secondLineOfABundleIsNotQuoted() {
        assertRefusedWithoutQuote(() -> SignedStatement.openSaved(("{}\n" + SEED).getBytes(US_ASCII), "a bundle"));
    }

    @Test
    void originOfAHomeIsNotQuoted(@TempDir Path home) throws IOException {
        Files.writeString(home.resolve(HomeOrigin.FILE), SEED);

        assertRefusedWithoutQuote(() -> HomeOrigin.in(home));
    }

    private static void assertRefusedWithoutQuote(ThrowingCallable reading) {
        Throwable refusal = catchThrowable(reading);
        assertThat(refusal).isInstanceOfAny(IllegalArgumentException.class, IOException.class);
        StringWriter trace = new StringWriter();
        refusal.printStackTrace(new PrintWriter(trace));
        assertThat(trace.toString()).doesNotContain(SEED.substring(0, 10));
    }
}
