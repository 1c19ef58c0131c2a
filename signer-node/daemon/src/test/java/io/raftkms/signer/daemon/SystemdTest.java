package io.raftkms.signer.daemon;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT_UNALIGNED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkms.signer.home.CFunction;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With a datagram socket of this test in the place of systemd's. */
@EnabledOnOs(OS.LINUX)
class SystemdTest {
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int MSG_DONTWAIT = 0x40;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", "@"})
    void notifiesAtAPathAndAtAnAbstractName(String prefix) throws Exception {
        String socket = prefix + directory.resolve("notify");
        int descriptor = (int)
                CFunction.of("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT).call((int) AF_UNIX, SOCK_DGRAM, 0);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocateFrom(".." + socket.replace('@', '\0'));
            address.set(JAVA_SHORT_UNALIGNED, 0, AF_UNIX);
            CFunction.of("bind", JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT)
                    .call(descriptor, address, (int) address.byteSize() - 1);

            Systemd.Datagram.send(socket, "READY=1");

            MemorySegment received = arena.allocate(64);
            long length = CFunction.of("recv", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT)
                    .call(descriptor, received, received.byteSize(), MSG_DONTWAIT);
            assertThat(received.asSlice(0, length).toArray(JAVA_BYTE))
                    .asString(UTF_8)
                    .isEqualTo("READY=1");
        } finally {
            CFunction.of("close", JAVA_INT, JAVA_INT).call(descriptor);
        }
    }

    @Test
    void namesTheErrorIfTheSocketIsMissing() {
        assertThatIOException()
                .isThrownBy(
                        () -> Systemd.Datagram.send(directory.resolve("missing").toString(), "READY=1"))
                .withMessage("cannot notify systemd: sendto failed with error 2");
    }

    @Test
    void refusesAnAddressThatIsTooLong() {
        assertThatIOException()
                .isThrownBy(() ->
                        Systemd.Datagram.send(directory.resolve("x".repeat(108)).toString(), "READY=1"))
                .withMessageEndingWith("is too long");
    }
}
