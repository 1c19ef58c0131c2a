package io.raftkms.signer.lab.demo;

import io.raftkms.consensus.cluster.FreePorts;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.OwnProgram;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.operator.host.MemberProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** Gives a running demo cluster its relay and its chain, with the commands that an operator would use. */
final class DemoSetup {
    private static final String RELAY = "val-1";
    /** Three members that start on one busy machine may hold more than one election. Every step can be repeated. */
    private static final int ATTEMPTS = 5;

    private final Path base;
    private final DemoCluster cluster;
    private final Function<List<String>, String> raftkms;

    /** @param raftkms see {@link DemoRun} */
    DemoSetup(Path base, DemoCluster cluster, Function<List<String>, String> raftkms) {
        this.base = base;
        this.cluster = cluster;
        this.raftkms = raftkms;
    }

    /** Creates, admits and starts the relay. The caller stops it. */
    MemberProcess startRelay() throws IOException {
        JsonNode invitation = onLeader(List.of("cluster", "relay", "invite", RELAY));
        Path home = base.resolve("relay");
        List<String> init = new ArrayList<>(List.of("relay", "init", RELAY, "--out", home.toString(), "--json"));
        invitation.get("members").forEach(member -> init.add("--member=" + member.asString("")));
        invitation.get("ca_fingerprints").forEach(ca -> init.add("--ca-fingerprint=" + ca.asString("")));
        String fingerprint = json(raftkms.apply(init)).get("fingerprint").asString("");
        onLeader(List.of("cluster", "relay", "admit", RELAY, "--fingerprint", fingerprint));

        // The default port may belong to a real relay on this host.
        Path file = home.resolve(RelayConfiguration.FILE_NAME);
        String http = "http = \"127.0.0.1:" + FreePorts.take(1).getFirst() + "\"";
        Files.writeString(
                file,
                Files.readString(file)
                        .replaceAll("(?m)^http = .*$", "")
                        .replaceFirst("(?m)^\\[relay]$", "$0\n" + http));
        return cluster.launch("relay", OwnProgram.relay(file));
    }

    /**
     * Adds a new chain, and waits until the relay dials its node.
     *
     * @param port of the node on loopback
     * @param threshold empty for a whole key
     * @return the leader's name
     */
    String addChain(String id, int port, Path key, Optional<Integer> threshold) {
        List<String> add = new ArrayList<>(List.of(
                "chain", "add", id, "--relay", RELAY + ":" + port, "--no-relay-rpc", "--key", key.toString(), "--yes"));
        threshold.ifPresent(needed -> add.add("--threshold=" + needed));
        onLeader(add);
        onLeader(List.of("chain", "take-over", id, "--new-chain", "--no-wait"));
        return cluster.await(
                "the relay did not connect to the node",
                report -> report.chain(id)
                        .filter(chain -> !chain.links().isEmpty())
                        .isPresent());
    }

    private JsonNode onLeader(List<String> command) {
        for (int attempt = 1; ; attempt++) {
            String leader = cluster.await(
                    "not all members became ready",
                    report -> report.health().healthy() && report.answering().size() == DemoCluster.NAMES.size());
            List<String> arguments = new ArrayList<>(command);
            arguments.addAll(List.of("--json", "-c", cluster.home(leader).toString()));
            try {
                return json(raftkms.apply(arguments));
            } catch (IllegalStateException failed) {
                if (attempt == ATTEMPTS) {
                    throw failed;
                }
            }
        }
    }

    private static JsonNode json(String output) {
        return Json.LENIENT.readTree(output);
    }
}
