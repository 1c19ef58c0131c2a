package io.raftkms.signer.operator.chain;

import io.raftkms.signer.admin.api.FileChain;
import io.raftkms.signer.config.TmkmsFile.DeviceKey;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A chain that {@code chain add} is to prepare, as the options or the files of the old signer describe it.
 *
 * @param settings those of the old signer, without its nodes
 * @param nodes the addresses that the old signer dials, as they are written
 * @param stateFiles the old signer's, for {@code chain take-over}
 * @param notes what the operator should know, one sentence each
 */
record IncomingChain(
        String id, Key key, FileChain settings, List<String> nodes, List<Path> stateFiles, List<String> notes) {
    /** Where the old signer has the key. */
    sealed interface Key {}

    /** @param read fails with a {@code CommandException}; the caller closes the key */
    record InFile(Supplier<GivenKey> read) implements Key {}

    record InDevice(DeviceKey device) implements Key {}

    record Unknown() implements Key {}

    /** A chain that only the options describe. */
    static IncomingChain named(String id) {
        return new IncomingChain(id, new Unknown(), defaults(id), List.of(), List.of(), List.of());
    }

    static FileChain defaults(String id) {
        return new FileChain(id, 1, List.of(), List.of(), List.of(), false, false, false, false, null, null, null);
    }

    List<ValidatorAddress.Tcp> tcpNodes() {
        return nodes.stream().flatMap(node -> tcp(node).stream()).distinct().toList();
    }

    /** The first node that a definition cannot name, such as a node on a Unix socket. */
    Optional<String> otherNode() {
        return nodes.stream().filter(node -> tcp(node).isEmpty()).findFirst();
    }

    static Optional<ValidatorAddress.Tcp> tcp(String address) {
        return ValidatorAddress.parse(address, Path.of("/"))
                .filter(ValidatorAddress.Tcp.class::isInstance)
                .map(ValidatorAddress.Tcp.class::cast);
    }
}
