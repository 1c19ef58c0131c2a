package io.raftkms.consensus.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/** Receives the file calls of this process from the fault library; {@code steps.c} describes the exchange. */
@NullMarked
final class DiskSteps {
    /** A call that is about to change a file. */
    record Call(String name, Path file) {}

    /** Decides the calls below one directory. */
    interface Disk {
        /** @param perform runs the call, or fails it with an error number, and returns when the call has ended */
        void step(Call call, IntConsumer perform) throws IOException, InterruptedException;
    }

    final Map<Path, Disk> disks = new ConcurrentHashMap<>();

    DiskSteps(Path socket) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(socket));
        ExecutorService threads = Executors.newCachedThreadPool();
        threads.execute(() -> {
            try (server) {
                while (true) {
                    SocketChannel caller = server.accept();
                    threads.execute(() -> answer(caller));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void answer(SocketChannel caller) {
        try {
            ByteBuffer line = ByteBuffer.allocate(1024);
            caller.read(line);
            String[] words = new String(line.array(), 0, line.position() - 1, UTF_8).split(" ", 2);
            Call call = new Call(words[0], Path.of(words[1]));
            disks.entrySet().stream()
                    .filter(disk -> call.file().startsWith(disk.getKey()))
                    .map(Map.Entry::getValue)
                    .findAny()
                    .orElse((any, perform) -> perform.accept(0))
                    .step(call, error -> perform(caller, error));
            caller.close();
        } catch (IOException | InterruptedException | RuntimeException e) {
            e.printStackTrace(System.out);
            Runtime.getRuntime().halt(2);
        }
    }

    private static void perform(SocketChannel caller, int error) {
        try {
            caller.write(ByteBuffer.wrap(new byte[] {(byte) error}));
            caller.read(ByteBuffer.allocate(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
