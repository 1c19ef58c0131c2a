package io.raftkms.signer.config;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** The limit that operating systems set for the path of a unix socket. */
public final class SocketPath {
    /** {@code sun_path} has 108 bytes on Linux and 104 on macOS; one of them is the terminating zero. */
    public static final int MAX_BYTES = 103;

    private SocketPath() {}

    /** Whether the path is short enough for a socket. */
    public static boolean fits(Path path) {
        return path.toString().getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES;
    }

    public static String tooLong(Path path) {
        return path + " is " + path.toString().getBytes(StandardCharsets.UTF_8).length
                + " bytes long, but a Unix socket path is limited to " + MAX_BYTES;
    }
}
