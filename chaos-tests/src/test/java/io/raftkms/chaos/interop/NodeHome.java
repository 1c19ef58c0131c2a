package io.raftkms.chaos.interop;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.interop.Interop.Trial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The home of a node that is its chain's only validator, with the kvstore application built in and ports of its own.
 *
 * @param rpcPort on loopback
 */
record NodeHome(Path binary, Path directory, int rpcPort) {
    private static final Duration INIT = Duration.ofSeconds(30);
    private static final String COMMIT_PAUSE = "\"100ms\"";

    /**
     * @param signer value of priv_validator_laddr; empty for the node's own key file
     * @param extensions section of the genesis that switches vote extensions on from the first block; empty for none
     */
    static NodeHome create(
            Trial trial,
            Path binary,
            Path directory,
            String chainId,
            String signer,
            String extensions,
            int rpcPort,
            int p2pPort)
            throws IOException, InterruptedException {
        NodeHome home = new NodeHome(binary, directory, rpcPort);
        if (!trial.keyType().equals(trial.release().ownKeyType())) {
            home.makeKey(trial);
        }
        Path log = directory.resolveSibling("node-init.log");
        try (ChildProcess init =
                ChildProcess.start("init", List.of(binary.toString(), "init", "--home", directory.toString()), log)) {
            if (init.awaitExit(INIT) != 0) {
                throw new IllegalStateException(binary + " init failed:\n" + init.logTail(20));
            }
        }
        home.configure(Map.of(
                "proxy_app", "\"kvstore\"",
                "priv_validator_laddr", "\"" + signer + "\"",
                "rpc.laddr", "\"tcp://127.0.0.1:" + rpcPort + "\"",
                "p2p.laddr", "\"tcp://127.0.0.1:" + p2pPort + "\"",
                "consensus.timeout_commit", COMMIT_PAUSE));
        home.editGenesis(chainId, extensions, trial.keyType());
        return home;
    }

    /** The node would make a key of another type; it keeps one that is there. */
    private void makeKey(Trial trial) throws IOException, InterruptedException {
        Files.createDirectories(keyFile().getParent());
        Files.createDirectories(stateFile().getParent());
        trial.signers()
                .mustRun(
                        INIT,
                        "softsign",
                        "keygen",
                        "--algorithm",
                        trial.keyType(),
                        keyFile().toString());
        Files.writeString(stateFile(), "{\"height\": \"0\", \"round\": 0, \"step\": 0}");
    }

    void configure(Map<String, String> values) throws IOException {
        Path file = directory.resolve("config/config.toml");
        Files.write(file, ConfigurationEdit.apply(Files.readAllLines(file), values));
    }

    private void editGenesis(String chainId, String extensions, String keyType) throws IOException {
        Path file = directory.resolve("config/genesis.json");
        ObjectMapper json = new ObjectMapper();
        ObjectNode genesis = (ObjectNode) json.readTree(file.toFile());
        genesis.put("chain_id", chainId);
        ((ObjectNode) genesis.path("consensus_params").path("validator"))
                .putArray("pub_key_types")
                .add(keyType);
        if (!extensions.isEmpty()) {
            ObjectNode section = (ObjectNode) genesis.path("consensus_params").path(extensions);
            section.put("vote_extensions_enable_height", "1");
        }
        Files.writeString(file, genesis.toPrettyString());
    }

    /**
     * Sets who signs from the next start on: members that dial this address, or, if it is empty, the node's own key
     * file.
     */
    void signBy(String address) throws IOException {
        configure(Map.of("priv_validator_laddr", "\"" + address + "\""));
    }

    /** The id that the node proves on a {@code noise://} address; v0.40 and later. */
    String peerId() throws IOException, InterruptedException {
        Path output = directory.resolveSibling("node-id.log");
        List<String> command = List.of(binary.toString(), "show-node-id", "--libp2p", "--home", directory.toString());
        try (ChildProcess show = ChildProcess.start("show-node-id", command, output)) {
            if (show.awaitExit(INIT) != 0) {
                throw new IllegalStateException(command + " failed:\n" + show.logTail(20));
            }
        }
        return Files.readString(output).strip();
    }

    Path stateFile() {
        return directory.resolve("data/priv_validator_state.json");
    }

    /** Gives the node a key and the state that belongs to it, as an operator does. */
    void putKey(Path key, Path state) throws IOException {
        Files.copy(key, keyFile(), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(state, stateFile(), StandardCopyOption.REPLACE_EXISTING);
    }

    Path keyFile() {
        return directory.resolve("config/priv_validator_key.json");
    }

    /**
     * Takes key and state away from the node, as an operator does. The node then makes a new key, which signs nothing.
     */
    ConsensusKey takeKey(Path target) throws IOException {
        Files.move(keyFile(), target);
        Files.delete(stateFile());
        return ConsensusKey.read(target);
    }

    Path socket() {
        return directory.resolveSibling("node.sock");
    }

    /** Starts the node. Deletes the socket of an earlier start first, because the node would not listen on it. */
    ChildProcess start(Path log) throws IOException {
        Files.deleteIfExists(socket());
        return ChildProcess.start("node", List.of(binary.toString(), "start", "--home", directory.toString()), log);
    }

    /** Changes values in the lines of a node's config.toml, by section. A key that is not there is an error. */
    static final class ConfigurationEdit {
        private ConfigurationEdit() {}

        /** @param values from "section.key" (or "key" before the first section) to the new value, quotes included */
        static List<String> apply(List<String> lines, Map<String, String> values) {
            TreeSet<String> missing = new TreeSet<>(values.keySet());
            List<String> edited = new ArrayList<>();
            String section = "";
            for (String line : lines) {
                if (line.startsWith("[")) {
                    section = line.replaceAll("[\\[\\]]", "").strip() + ".";
                }
                int equals = line.indexOf(" = ");
                String key = equals > 0 ? section + line.substring(0, equals) : "";
                if (values.containsKey(key)) {
                    missing.remove(key);
                    edited.add(line.substring(0, equals) + " = " + values.get(key));
                } else {
                    edited.add(line);
                }
            }
            if (!missing.isEmpty()) {
                throw new IllegalArgumentException("config.toml has no " + missing);
            }
            return edited;
        }
    }

    /**
     * A release of a validator node.
     *
     * @param line the dialect it speaks
     * @param program name of its binary
     * @param version as tagged
     * @param tag with which it was built, empty for a build as it is released
     * @param extensions where its genesis switches vote extensions on, empty if it has none
     */
    public record NodeRelease(Line line, String program, String version, String tag, Optional<String> extensions) {
        static final NodeRelease V0_40 = new NodeRelease(Line.V0_38, "cometbft", "v0.40.1", "", Optional.of("abci"));

        /** A node for validators with BLS12-381 keys; such a build needs a C compiler. */
        static final NodeRelease WITH_BLS =
                new NodeRelease(Line.V1, "cometbft", "v1.0.1", "bls12381", Optional.of("feature"));

        /** Polygon's fork, with the application in {@code chaos-tests/polygon-node}. */
        static final NodeRelease POLYGON =
                new NodeRelease(Line.POLYGON, "polygon", "v0.3.8-polygon", "", Optional.of("abci"));

        public enum Line {
            V0_34,
            V0_38,
            V1,
            POLYGON
        }

        /** The type of the key that the node makes for itself, as its genesis file names it. */
        String ownKeyType() {
            return line == Line.POLYGON ? "secp256k1" : Trial.ED25519;
        }

        /** The options of {@code cluster init} that the signers of this node need. */
        List<String> signerOptions() {
            return line == Line.POLYGON ? List.of("--network", "polygon") : ConsensusKey.sharing();
        }

        public static List<NodeRelease> all() {
            return List.of(
                    new NodeRelease(Line.V0_34, "tendermint", "v0.34.24", "", Optional.empty()),
                    new NodeRelease(Line.V0_34, "cometbft", "v0.37.18", "", Optional.empty()),
                    new NodeRelease(Line.V0_38, "cometbft", "v0.38.26", "", Optional.of("abci")),
                    new NodeRelease(Line.V0_38, "cometbft", "v0.39.4", "", Optional.of("abci")),
                    V0_40,
                    new NodeRelease(Line.V1, "cometbft", "v1.0.1", "", Optional.of("feature")));
        }

        /** What {@code .ci/nodes} builds for all trials; a missing binary fails them. */
        static List<NodeRelease> builds() {
            return Stream.concat(all().stream(), Stream.of(WITH_BLS, POLYGON)).toList();
        }

        public static List<NodeRelease> onePerLine() {
            return all().stream()
                    .filter(release -> List.of("v0.34.24", "v0.38.26", "v1.0.1").contains(release.version()))
                    .toList();
        }

        public Path binary(Path cache) {
            Path binary = cache.resolve(toString().replace(' ', '-')).resolve(program);
            if (!Files.isExecutable(binary)) {
                throw new IllegalStateException(binary + " is missing; chaos-tests/suites/interop builds it");
            }
            return binary;
        }

        @Override
        public String toString() {
            return (program + " " + version + " " + tag).strip();
        }
    }
}
