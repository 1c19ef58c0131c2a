package io.raftkms.signer.daemon;

import static java.lang.foreign.MemoryLayout.PathElement.groupElement;
import static java.lang.foreign.MemoryLayout.sequenceLayout;
import static java.lang.foreign.MemoryLayout.structLayout;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.raftkms.signer.home.CFunction;
import io.raftkms.signer.home.CFunctionException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the notifications of sd_notify(3). Java has no Unix datagram sockets, so this class calls the C library. */
@NullMarked
public final class Systemd {
    /** The variable with the address for notifications. Only a unit that accepts notifications sets it. */
    public static final String SOCKET = "NOTIFY_SOCKET";

    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);

    private Systemd() {}

    /** Lets {@code systemctl start} return. Call this when the process answers on its socket. */
    public static void ready() {
        try {
            notifyUnit("READY=1");
        } catch (IOException e) {
            LOG.warn("systemd will keep showing this unit as activating: {}", e.getMessage());
        }
    }

    /** Makes another process the main process of the unit, so that the unit stays active when this process exits. */
    public static void mainProcess(long pid) throws IOException {
        notifyUnit("MAINPID=" + pid);
    }

    private static void notifyUnit(String state) throws IOException {
        String socket = System.getenv(SOCKET);
        if (socket != null) {
            Datagram.send(socket, state);
        }
    }

    /** A class of its own, so that a process outside systemd does not set up its layouts. */
    static final class Datagram {
        private static final short AF_UNIX = 1;
        private static final int SOCK_DGRAM = 2;

        private static final StructLayout SOCKADDR_UN = structLayout(
                JAVA_SHORT.withName("sun_family"),
                sequenceLayout(108, JAVA_BYTE).withName("sun_path"));

        private static final CFunction NEW_SOCKET = CFunction.of("socket", JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT);
        private static final CFunction SENDTO =
                CFunction.of("sendto", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT, ADDRESS, JAVA_INT);
        private static final CFunction CLOSE = CFunction.of("close", JAVA_INT, JAVA_INT);

        private Datagram() {}

        /** @param socket a path, or a name in the abstract namespace after a leading {@code @} */
        static void send(String socket, String text) throws IOException {
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment address = address(socket, arena);
                MemorySegment message = arena.allocateFrom(JAVA_BYTE, text.getBytes(StandardCharsets.UTF_8));
                int descriptor = (int) NEW_SOCKET.call((int) AF_UNIX, SOCK_DGRAM, 0);
                try {
                    SENDTO.call(descriptor, message, message.byteSize(), 0, address, (int) address.byteSize());
                } finally {
                    CLOSE.call(descriptor);
                }
            } catch (CFunctionException | LinkageError e) {
                throw new IOException("cannot notify systemd: " + e.getMessage(), e);
            }
        }

        /** Ends with the name, because further zeros would be a part of an abstract name. */
        private static MemorySegment address(String socket, Arena arena) throws IOException {
            byte[] path = socket.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
            long pathAt = SOCKADDR_UN.byteOffset(groupElement("sun_path"));
            if (pathAt + path.length > SOCKADDR_UN.byteSize()) {
                throw new IOException("cannot notify systemd: the address in " + SOCKET + " is too long");
            }
            MemorySegment address = arena.allocate(SOCKADDR_UN);
            address.set(JAVA_SHORT, SOCKADDR_UN.byteOffset(groupElement("sun_family")), AF_UNIX);
            MemorySegment.copy(path, 0, address, JAVA_BYTE, pathAt, path.length);
            return address.asSlice(0, pathAt + path.length);
        }
    }
}
