package io.raftkms.signer.program;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Gives a command in this process its standard input. */
public final class PipedInput {
    private PipedInput() {}

    public static <T> T with(String text, Supplier<T> command) {
        return with(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), command);
    }

    public static synchronized <T> T with(InputStream input, Supplier<T> command) {
        InputStream before = System.in;
        System.setIn(input);
        try {
            return command.get();
        } finally {
            System.setIn(before);
        }
    }
}
