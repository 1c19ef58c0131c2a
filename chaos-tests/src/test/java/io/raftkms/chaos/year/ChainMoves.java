package io.raftkms.chaos.year;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.ChildProcess;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.Printed;
import io.raftkms.chaos.year.CommandFault.Middle;
import io.raftkms.chaos.year.TestChain.Precommit;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;

/**
 * An operator adds two chains to a cluster that signs for a first one, and removes one, with the same fault during each
 * command. What a command prints for the next step is used as it is printed.
 */
final class ChainMoves implements HostedRun {
    /** The blocks that a take-over may cost beyond a restart of the node. */
    private static final int COST = 4;

    private static final String RELAY = "node-host";
    private static final Middle SENDING_KEYS = Middle.afterPrinting("certificate (SHA-256)");
    private static final Middle ASKING = Middle.afterPrinting("Type \"stopped\"");

    private final HostedMembers members;
    private final CommandFault fault;
    private final Path directory;
    private final Duration blockTime;
    private final SdkChain first;
    private final SdkChain second;
    private final SdkChain third;
    /** For each chain that the cluster signs for, the lowest height that is not checked yet. */
    private final Map<SdkChain, Long> unchecked = new LinkedHashMap<>();
    /** Missed blocks do not end a run, so that it shows all of them. */
    private final SoftAssertions blocks = new SoftAssertions();

    ChainMoves(HostedMembers members, CommandFault fault, Path simd, Path directory, Duration blockTime)
            throws IOException {
        this.members = members;
        this.fault = fault;
        this.directory = directory;
        this.blockTime = blockTime;
        this.first = chain(simd, "first-1", HostedMembers.NODE_HOST);
        this.second = chain(simd, "second-1", HostedMembers.NODE_HOST);
        // Only the relay reaches this RPC.
        this.third = chain(simd, "third-1", "127.0.0.1");
    }

    private SdkChain chain(Path simd, String id, String rpcHost) throws IOException {
        return new SdkChain(simd, Files.createDirectory(directory.resolve(id)), id, rpcHost);
    }

    @Override
    public void play() throws IOException, InterruptedException, ExecutionException {
        prepare();

        String direct = add(
                second,
                false,
                "--validator",
                HostedMembers.freeAddress(),
                "--rpc",
                second.other().rpc());
        takeOver(second, direct, ASKING);

        admitRelay();
        // A repeated take-over begins after our node has stopped, so the relay reads the other node.
        String rpcPort = String.valueOf(third.other().rpcPort());
        String relayed = add(third, true, "--relay", RELAY, "--relay-rpc", rpcPort, "--threshold", "2");
        takeOver(third, relayed, Middle.afterPrinting("enrolled: "));

        remove(second);

        for (SdkChain chain : chains()) {
            assertThat(chain.standing().evidence())
                    .as("evidence on %s", chain.id())
                    .isEmpty();
        }
        blocks.assertAll();
    }

    /** The cluster signs for the first chain, and the nodes of the other two sign with their own keys. */
    private void prepare() throws IOException, InterruptedException {
        for (SdkChain chain : chains()) {
            chain.create(blockTime);
        }
        String address = HostedMembers.freeAddress();
        members.create(first, address);
        first.ours().signBy(address);
        for (SdkChain chain : chains()) {
            chain.start();
        }
        second.firstSigned(second.awaitOurNode());
        third.firstSigned(third.awaitOurNode());
        awaitSigning(first);
        unchecked.put(first, first.firstSigned(first.awaitOurNode()));
    }

    /**
     * @param split whether the key is split, which needs every member
     * @return the node's priv_validator_laddr
     */
    private String add(SdkChain chain, boolean split, String... options) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("chain", "add", chain.id(), "--yes"));
        words.addAll(List.of("--key", chain.ours().keyFile().toString()));
        words.addAll(List.of(options));
        Member asked = fault.prepare(members);
        ChildProcess command = fault.attempt(members, asked, words, SENDING_KEYS);
        if (split && fault == CommandFault.MEMBER_DOWN) {
            assertThat(command.exitCode().orElseThrow())
                    .as("exit code of a split without every member")
                    .isNotZero();
            assertThat(members.chains(asked)).doesNotContainKey(chain.id());
        } else if (fault != CommandFault.LEADER_KILLED) {
            HostedMembers.outputOf(command);
        }
        report(command);
        if (fault != CommandFault.NONE) {
            // The member that was down gets its key only from a repeated command.
            members.startAll();
            command = members.startOn(asked, words);
        }
        String address = Printed.find("priv_validator_laddr = \"(.*)\"", HostedMembers.outputOf(command));
        for (Member member : members.all()) {
            Waiting.until(
                    chain.id() + " prepared, with its key on every member, as " + member.name() + " sees it",
                    () -> members.chains(member).get(chain.id()),
                    line -> line != null
                            && line.path("state").asString().equals("prepared")
                            && line.path("with_key").size() == members.all().size());
        }
        checkCommits("add " + chain.id());
        return address;
    }

    private void admitRelay() throws IOException, InterruptedException {
        List<String> admit = members.startRelay(RELAY);
        run(fault.prepare(members), admit, ChainMoves::hasSocket);
        members.startAll();
        checkCommits("admit the relay");
    }

    /** Follows the manual: the node, which is the old signer, runs until the command asks whether it is stopped. */
    private void takeOver(SdkChain chain, String address, Middle middle)
            throws IOException, InterruptedException, ExecutionException {
        ChainNode node = chain.ours();
        long before = chain.height();
        node.restart();
        long restart =
                missed(chain, before, chain.firstSigned(chain.awaitOurNode())).size();

        Member asked = fault.prepare(members);
        Member leader = members.leader();
        List<String> words = new ArrayList<>(List.of("chain", "take-over", chain.id(), "--yes", "--wait", "90"));
        ChildProcess command = members.startAtTerminal(asked, words);
        Waiting.until("the question of " + command.name(), () -> ASKING.isReached(command));
        long stopped = chain.height();
        node.stop();
        Files.move(node.keyFile(), savedKey(chain));
        node.signBy(address);
        command.type("stopped");
        FutureTask<Long> back = new FutureTask<>(() -> {
            node.start();
            return chain.awaitOurNode();
        });
        new Thread(back, "start-node").start();
        words.add("--old-signer-stopped");
        complete(fault.finish(command, leader, middle), asked, words);
        long signed = chain.firstSigned(back.get());
        long missed = missed(chain, stopped, signed).size();
        System.out.printf(
                "  %s missed %d blocks in the take-over, and %d in a restart with its own key%n",
                chain.id(), missed, restart);
        blocks.assertThat(missed - restart)
                .as("blocks that the take-over of %s missed beyond a restart", chain.id())
                .isLessThanOrEqualTo(COST);
        unchecked.put(chain, signed);
        members.startAll();
        awaitSigning(chain);
        checkCommits("take over " + chain.id());
    }

    /** Afterwards the node signs with its own key again, from the final state. */
    private void remove(SdkChain chain) throws IOException, InterruptedException {
        unchecked.remove(chain);
        Path state = directory.resolve("final-state.json");
        run(
                fault.prepare(members),
                List.of("chain", "remove", chain.id(), "--yes", "--out", state.toString()),
                command -> Files.exists(state));
        members.startAll();
        for (Member member : members.all()) {
            Waiting.until(
                    "chain list and metrics of " + member.name() + " without " + chain.id(),
                    () -> !members.chains(member).containsKey(chain.id())
                            && !members.metrics(member).contains(chain.id()));
        }
        ChainNode node = chain.ours();
        node.stop();
        node.signBy("");
        Files.copy(state, node.stateFile(), StandardCopyOption.REPLACE_EXISTING);
        Files.move(savedKey(chain), node.keyFile(), StandardCopyOption.REPLACE_EXISTING);
        node.start();
        chain.firstSigned(chain.awaitOurNode());
        checkCommits("remove " + chain.id());
    }

    /** Runs a command that needs only a majority. */
    private void run(Member asked, List<String> words, Middle middle) throws IOException, InterruptedException {
        complete(fault.attempt(members, asked, words, middle), asked, words);
    }

    /** Only a killed leader may have interrupted the command, and one repetition with these words completes it. */
    private void complete(ChildProcess command, Member asked, List<String> words)
            throws IOException, InterruptedException {
        report(command);
        boolean interrupted =
                fault == CommandFault.LEADER_KILLED && command.exitCode().orElseThrow() != 0;
        HostedMembers.outputOf(interrupted ? members.startOn(asked, words) : command);
    }

    private void report(ChildProcess command) {
        System.out.printf(
                "  %s: exit code %d%n", command.name(), command.exitCode().orElseThrow());
        System.out.print(command.logTail(20).indent(6));
    }

    /** Checks that no chain of the cluster has missed a block since the last check. */
    private void checkCommits(String stage) throws IOException, InterruptedException {
        for (Map.Entry<SdkChain, Long> from : unchecked.entrySet()) {
            SdkChain chain = from.getKey();
            long end = chain.height() + 1;
            List<Long> missed = missed(chain, from.getValue(), end);
            System.out.printf(
                    "  %s: %s missed %d of %d blocks%n", stage, chain.id(), missed.size(), end - from.getValue());
            blocks.assertThat(missed)
                    .as("%s: blocks that %s missed", stage, chain.id())
                    .isEmpty();
            from.setValue(end);
        }
    }

    /** The heights from {@code from} to before {@code end} whose commits lack our precommit. */
    private static List<Long> missed(SdkChain chain, long from, long end) throws IOException, InterruptedException {
        List<Long> missed = new ArrayList<>();
        for (long height = from; height < end; height++) {
            Precommit precommit = chain.precommit(height);
            if (precommit == Precommit.ABSENT || precommit == Precommit.NOT_IN_SET) {
                missed.add(height);
            }
        }
        return missed;
    }

    private void awaitSigning(SdkChain chain) {
        Waiting.until(
                "state signing of " + chain.id(),
                () -> members.chains(members.leader()).get(chain.id()),
                line -> line.path("state").asString().equals("signing"));
    }

    /** Whether the command has begun to talk to its member. */
    private static boolean hasSocket(ChildProcess command) {
        try (Stream<Path> files = Files.list(Path.of("/proc/" + command.pid() + "/fd"))) {
            for (Path file : files.toList()) {
                if (Files.readSymbolicLink(file).toString().startsWith("socket:")) {
                    return true;
                }
            }
            return false;
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    private Path savedKey(SdkChain chain) {
        return directory.resolve(chain.id() + "-key.json");
    }

    private List<SdkChain> chains() {
        return List.of(first, second, third);
    }

    @Override
    public void dump(PrintStream out) {
        chains().forEach(chain -> chain.ours().dump(out));
        members.dump(out);
    }

    @Override
    public void close() {
        chains().forEach(SdkChain::close);
        members.close();
    }
}
