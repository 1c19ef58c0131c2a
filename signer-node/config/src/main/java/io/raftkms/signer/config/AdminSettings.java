package io.raftkms.signer.config;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Settings of the write side.
 *
 * @param socket path of the unix socket, absolute
 */
public record AdminSettings(Path socket) {
    static final Key<Path> SOCKET = Key.optional(
            "socket",
            ValueTypes.file(),
            Path.of("data/admin.sock"),
            "Path of the Unix socket that `state`, `cluster` and other commands connect to. The socket is created"
                    + " with mode 0600. The full path can be at most " + SocketPath.MAX_BYTES + " bytes long.");

    static final Table TABLE = new Table(
            "[admin]", "The Unix socket on which the member accepts commands from its own host.", List.of(SOCKET));

    static Optional<AdminSettings> read(Section section) {
        section.read(SOCKET)
                .filter(socket -> !SocketPath.fits(socket))
                .ifPresent(socket -> section.problem(
                        SOCKET,
                        MessageCode.SOCKET_PATH_TOO_LONG,
                        SocketPath.tooLong(socket)
                                + "; choose a shorter path, such as [admin] socket = \"/run/raftkms/admin.sock\""));
        return section.ifSound(() -> new AdminSettings(section.value(SOCKET)));
    }
}
