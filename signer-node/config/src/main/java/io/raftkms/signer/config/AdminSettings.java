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
            "Unix socket for `state`, `cluster` and other commands; created with mode 0600. The whole path has at most "
                    + SocketPath.MAX_BYTES + " bytes.");

    static final Table TABLE =
            new Table("[admin]", "Accepts commands from this machine over a unix socket.", List.of(SOCKET));

    static Optional<AdminSettings> read(Section section) {
        section.read(SOCKET)
                .filter(socket -> !SocketPath.fits(socket))
                .ifPresent(socket -> section.problem(
                        SOCKET,
                        MessageCode.SOCKET_PATH_TOO_LONG,
                        SocketPath.tooLong(socket)
                                + "; choose a shorter one, as in [admin] socket = \"/run/raftkms/admin.sock\""));
        return section.ifSound(() -> new AdminSettings(section.value(SOCKET)));
    }
}
