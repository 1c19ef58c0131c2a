package io.raftkms.signer.daemon;

import com.sun.jna.Library;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends the notifications of sd_notify(3). Java has no Unix datagram sockets, so this class calls the C library. */
@NullMarked
public final class Systemd {
    /** The variable with the address for notifications. Only a unit that accepts notifications sets it. */
    public static final String SOCKET = "NOTIFY_SOCKET";

    private static final Logger LOG = LoggerFactory.getLogger(Systemd.class);
    private static final short AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int RTLD_NOW = 2;

    private Systemd() {}

    /** Lets {@code systemctl start} return. Call this when the process answers on its socket. */
    public static void ready() {
        try {
            send("READY=1");
        } catch (IOException e) {
            LOG.warn("systemd will keep showing this unit as activating: {}", e.getMessage());
        }
    }

    /** Makes another process the main process of the unit, so that the unit stays active when this process exits. */
    public static void mainProcess(long pid) throws IOException {
        send("MAINPID=" + pid);
    }

    private static void send(String state) throws IOException {
        String socket = System.getenv(SOCKET);
        if (socket == null) {
            return;
        }
        // A leading @ stands for the abstract namespace.
        byte[] path = socket.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
        byte[] text = state.getBytes(StandardCharsets.UTF_8);
        try (Memory address = new Memory((long) Short.BYTES + path.length);
                Memory message = new Memory(text.length)) {
            address.setShort(0, AF_UNIX);
            address.write(Short.BYTES, path, 0, path.length);
            message.write(0, text, 0, text.length);
            int descriptor = call("socket", (int) AF_UNIX, SOCK_DGRAM, 0);
            try {
                call("sendto", descriptor, message, message.size(), 0, address, (int) address.size());
            } finally {
                call("close", descriptor);
            }
        } catch (LinkageError e) {
            // Before systemd 246, this program's notification can get lost, so it is only the second choice.
            if (new ProcessBuilder("systemd-notify", state)
                            .start()
                            .onExit()
                            .join()
                            .exitValue()
                    != 0) {
                throw new IOException("cannot notify systemd, because a helper library cannot be loaded: " + e, e);
            }
        }
    }

    private static int call(String function, Object... arguments) throws IOException {
        int result = NativeLibrary.getInstance("libc.so.6", Map.of(Library.OPTION_OPEN_FLAGS, RTLD_NOW))
                .getFunction(function)
                .invokeInt(arguments);
        if (result < 0) {
            throw new IOException("cannot notify systemd: " + function + " failed with error " + Native.getLastError());
        }
        return result;
    }
}
