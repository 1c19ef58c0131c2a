package io.raftkms.signer.admin.calls;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** What both ends of the admin socket need. */
@NullMarked
public final class AdminTransport {

    private AdminTransport() {}

    /**
     * Checks that a process listens, without waiting for it to accept: a stopped process never accepts, but it still
     * exists.
     *
     * @throws IOException if no process listens
     */
    public static void requireListener(Path socket) throws IOException {
        connect(socket).close();
    }

    /** Returns a non-blocking channel. A Unix socket connects or fails at once. */
    static SocketChannel connect(Path socket) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.configureBlocking(false);
            channel.connect(UnixDomainSocketAddress.of(socket));
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Vert.x as small as the admin side needs it: one event loop, no file cache on disk. */
    public static Vertx vertx() {
        return Vertx.vertx(new VertxOptions()
                .setPreferNativeTransport(true)
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setFileSystemOptions(
                        new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false)));
    }
}
