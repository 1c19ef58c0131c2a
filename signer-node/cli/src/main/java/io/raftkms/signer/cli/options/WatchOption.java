package io.raftkms.signer.cli.options;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.RpcAddresses;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.marks.evidence.BlockWatch;
import io.raftkms.signer.marks.evidence.WatchProgress;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code --watch-blocks} and {@code --rpc}: watch the chain for another signer of the key before the key signs here.
 * With {@code --rpc} alone, commands only read the chain.
 */
public final class WatchOption {
    private static final int MOST = 1000;
    private static final Duration BETWEEN = Duration.ofMillis(500);
    /** How long to wait for one block. Chains make a block in one to ten seconds; failed rounds take longer. */
    private static final Duration FOR_ONE = Duration.ofSeconds(30);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(
            names = "--watch-blocks",
            paramLabel = "N",
            description = "Check for another signer first: watch N new blocks, and stop if the key has signed any of"
                    + " them. Requires --rpc.")
    private Integer blocks;

    @Option(
            names = "--rpc",
            paramLabel = "URL",
            description = "Compare the key's high-water mark with the chain. Give a node's RPC address, such as"
                    + " http://HOST:26657. Repeat the option to add fallback nodes.")
    private List<URI> rpc = List.of();

    @Mixin
    private RpcCaOption ca;

    private Poller poller = Poller.SYSTEM;

    /** Reads the file of {@code --rpc-ca}. A command calls this first. */
    public void check(BaseCommand caller) {
        poller = caller.environment.poller();
        ca.readFor(caller, rpc);
    }

    public RpcAddresses addresses() {
        return new RpcAddresses(rpc, ca.authorities());
    }

    /** Whether the operator asked for a watch. */
    public boolean watches() {
        if (blocks != null && rpc.isEmpty()) {
            throw usage("--watch-blocks needs --rpc");
        }
        if (blocks != null && (blocks < 1 || blocks > MOST)) {
            throw usage("--watch-blocks must be 1 to " + MOST + ", not " + blocks);
        }
        return blocks != null;
    }

    private ParameterException usage(String what) {
        return new ParameterException(command.commandLine(), what);
    }

    /** Watches the chain if the options ask for it; fails with {@link CommandException}. */
    public void watch(String chainId, ConsensusPublicKey key) {
        if (!watches()) {
            return;
        }
        String address = ConsensusAddress.of(key).hex();
        Lines err = new Lines(command.commandLine().getErr());
        err.say("watching " + blocks + " blocks of chain " + chainId + " for signatures by " + address);
        new BlockWatch(nodes(), chainId, BETWEEN, poller.nanoTime())
                .watch(address, blocks, FOR_ONE.multipliedBy(blocks + 2L), err);
    }

    /**
     * The highest block that a node of {@code --rpc} has; empty without nodes.
     *
     * @throws CommandException {@code WATCH_NOT_DONE} if none of them answers for this chain
     */
    public OptionalLong newest(String chainId) {
        OptionalLong newest = OptionalLong.empty();
        List<String> failed = new ArrayList<>();
        for (NodeRpc node : nodes()) {
            try {
                newest = OptionalLong.of(Math.max(newest.orElse(0), node.newest(chainId)));
            } catch (IOException e) {
                failed.add(node + ": " + e.getMessage());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                failed.add(node + ": interrupted");
            }
        }
        if (newest.isEmpty() && !failed.isEmpty()) {
            throw new CommandException(
                    MessageCode.WATCH_NOT_DONE, "no node reported the chain's height: " + String.join("; ", failed));
        }
        return newest;
    }

    private record Lines(PrintWriter err) implements WatchProgress {
        @Override
        public void noSignature(long height) {
            say("block " + height + ": none");
        }

        @Override
        public void trouble(String line) {
            say("node " + line);
        }

        private void say(String line) {
            err.println(line);
            err.flush();
        }
    }

    /** The same options as the words of a command. */
    public List<Object> words() {
        List<Object> words = new ArrayList<>(watches() ? List.of("--watch-blocks", blocks) : List.of());
        rpc.forEach(url -> words.addAll(List.of("--rpc", url)));
        words.addAll(ca.words());
        return words;
    }

    /** The arguments that name only the first node. */
    public String firstNodeArguments() {
        return " --rpc " + Text.shellWord(rpc.getFirst()) + ca.arguments();
    }

    private List<NodeRpc> nodes() {
        try {
            return rpc.stream()
                    .map(address -> new NodeRpc(address, ca.authorities(), NodeRpc.CALL))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw usage("--rpc: " + e.getMessage());
        }
    }
}
