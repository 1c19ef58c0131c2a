package io.raftkms.chaos.year;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Printed;
import io.raftkms.chaos.cluster.Program;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A validator node and its relay, which fail together. All such hosts share loopback, so each has ports of its own. */
final class NodeHost implements AutoCloseable {
    private final int signerPort = FreePorts.take();
    private final int httpPort = FreePorts.take();
    private final Program program;
    private final String name;
    private final Path home;
    private final ChainNode node;
    private volatile ChildProcess relay;

    /** @param name the relay's name */
    NodeHost(Program program, Path directory, String name, ChainNode node) {
        this.program = program;
        this.name = name;
        this.home = directory.resolve(name);
        this.node = node;
        node.signBy("tcp://127.0.0.1:" + signerPort);
    }

    /** Invites, creates and admits the relay, with the commands that are printed for it. */
    void admit(Member member) throws IOException, InterruptedException {
        List<String> init =
                new ArrayList<>(Printed.command("relay init ", member.command("cluster", "relay", "invite", name)));
        init.addAll(List.of("--out", home.toString()));
        String created = program.mustRun(Waiting.LIMIT, init.toArray(String[]::new));
        member.command(Printed.command("cluster relay admit ", created).toArray(String[]::new));
        Signers.replace(configuration(), "[relay]\n", "[relay]\nhttp = \"127.0.0.1:" + httpPort + "\"\n");
    }

    String name() {
        return name;
    }

    ChainNode node() {
        return node;
    }

    int httpPort() {
        return httpPort;
    }

    /** The option of {@code chain add} that names this node. */
    String option() {
        return "--relay=" + name + ":" + signerPort + ",rpc=" + node.rpcPort();
    }

    void start() throws IOException {
        relay = ChildProcess.start(
                name, program.serving("relay", "-c", configuration().toString()), home.resolveSibling(name + ".log"));
        node.start();
    }

    void kill() throws InterruptedException {
        relay.kill9();
        node.process().kill9();
    }

    private Path configuration() {
        return home.resolve("relay.toml");
    }

    void dump(PrintStream out) {
        node.dump(out);
        if (relay != null) {
            out.println("---- relay " + name + ", end of " + relay.log() + "\n" + relay.logTail(20));
        }
    }

    @Override
    public void close() {
        node.stop();
        if (relay != null) {
            relay.close();
        }
    }
}
