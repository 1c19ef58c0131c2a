package io.raftkms.signer.cli.chain;

import io.raftkms.signer.service.api.FileChain;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/**
 * A chain that {@code chain add} is to prepare, as the options or the files of the old signer describe it.
 *
 * @param key reads its key; it fails with a {@code CommandException}, and the caller closes the key
 * @param settings those of the old signer
 * @param sockets the old signer's nodes on unix sockets, which a definition cannot name
 * @param stateFiles the old signer's, for {@code chain take-over}
 * @param notes what the operator should know, one sentence each
 */
record IncomingChain(
        String id,
        Supplier<GivenKey> key,
        FileChain settings,
        List<String> sockets,
        List<Path> stateFiles,
        List<String> notes) {

    /** The settings of a chain of which only the nodes are known. */
    static FileChain withNodes(String id, List<String> nodes) {
        return new FileChain(
                id, 1, nodes, List.of(), List.of(), nodes.size() > 1, false, false, false, null, null, null);
    }
}
