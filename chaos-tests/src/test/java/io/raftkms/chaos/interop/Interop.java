package io.raftkms.chaos.interop;

import io.raftkms.chaos.cluster.ConsensusKey;
import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.cluster.ProcessCluster;
import io.raftkms.chaos.cluster.ProcessCluster.Place;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import io.raftkms.chaos.interop.Chain.NodeRpc;
import io.raftkms.chaos.interop.NodeHome.NodeRelease;
import io.raftkms.chaos.judge.Canonical.MalformedException;
import io.raftkms.chaos.judge.Checker;
import io.raftkms.chaos.judge.Judgement;
import io.raftkms.chaos.judge.Observation;
import io.raftkms.chaos.judge.Observation.ObservationFiles;
import io.raftkms.chaos.judge.PrivvalMessage.Kind;
import io.raftkms.chaos.judge.RelayRecorder;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs all trials one after the other and prints a table at the end: {@code Interop --nodes CACHE [--dialects]
 * [--key-file] [--only TEXT]}. {@code --dialects} runs one trial of each dialect; {@code --key-file} shows that
 * the nodes work without a signer; {@code Interop --list [--dialects]} prints the nodes. Exit code 0 only if all
 * passed.
 */
public final class Interop {
    private static final Set<String> FLAGS = Set.of("--list", "--key-file", "--dialects");

    private final Path cache;
    private final Path workplace;
    private TrialRun running;

    private Interop(Path cache, Path workplace) {
        this.cache = cache;
        this.workplace = workplace;
    }

    public static void main(String[] arguments) throws IOException {
        Map<String, String> options = new LinkedHashMap<>();
        for (int i = 0; i < arguments.length; i++) {
            boolean flag = FLAGS.contains(arguments[i]);
            options.put(arguments[i], flag ? "" : arguments[++i]);
        }
        if (options.containsKey("--list")) {
            (options.containsKey("--dialects") ? NodeRelease.onePerLine() : NodeRelease.builds())
                    .forEach(System.out::println);
            return;
        }
        Path workplace = Workplace.create();
        Interop interop = new Interop(Path.of(options.get("--nodes")), workplace);
        Runtime.getRuntime().addShutdownHook(new Thread(interop::endRunning, "end-processes"));

        List<Trial> trials = trials(options).stream()
                .filter(trial -> trial.name().contains(options.getOrDefault("--only", "")))
                .toList();
        Map<Trial, TrialResult> results = new LinkedHashMap<>();
        for (Trial trial : trials) {
            results.put(trial, interop.timed(trial));
        }
        print(results);
        long passed = results.values().stream().filter(TrialResult::passed).count();
        boolean good = passed == results.size() && !results.isEmpty();
        if (good) {
            Workplace.remove(workplace);
        } else {
            System.out.println("logs and homes are kept in " + workplace);
        }
        System.out.println("interop: " + passed + " passed, " + (results.size() - passed) + " failed");
        System.exit(good ? 0 : 1);
    }

    private static List<Trial> trials(Map<String, String> options) {
        Program program = Program.find().asInProduction();
        List<Trial> trials = new ArrayList<>();
        Trial.Link link = options.containsKey("--key-file") ? Trial.Link.KEY_FILE : Trial.Link.TCP;
        // Each release with and without vote extensions; the trials with a relay already cover some releases with them.
        List<NodeRelease> relayed = link == Trial.Link.KEY_FILE ? List.of() : NodeRelease.onePerLine();
        if (options.containsKey("--dialects")) {
            return NodeRelease.onePerLine().stream()
                    .map(release ->
                            new Trial(release, link, release.extensions().isPresent(), program))
                    .toList();
        }
        for (NodeRelease release : NodeRelease.all()) {
            trials.add(new Trial(release, link, false, program));
            if (release.extensions().isPresent() && !relayed.contains(release)) {
                trials.add(new Trial(release, link, true, program));
            }
        }
        if (link == Trial.Link.KEY_FILE) {
            return trials;
        }
        for (NodeRelease release : relayed) {
            trials.add(new Trial(release, Trial.Link.RELAY, release.extensions().isPresent(), program));
        }
        trials.add(new Trial(NodeRelease.onePerLine().get(1), Trial.Link.HANDOVER, false, program));
        trials.add(new Trial(NodeRelease.V0_40, Trial.Link.NOISE, true, program));
        trials.add(new Trial(NodeRelease.V0_40, link, true, program, "ml_dsa_65"));
        trials.add(new Trial(NodeRelease.V0_40, link, true, program, "secp256k1eth"));
        trials.add(new Trial(NodeRelease.WITH_BLS, link, true, program, "bls12_381"));
        trials.add(new Trial(NodeRelease.POLYGON, link, false, program));
        trials.add(new Trial(NodeRelease.POLYGON, link, true, program));
        return trials;
    }

    private TrialResult timed(Trial trial) throws IOException {
        long began = System.nanoTime();
        System.out.print("interop: " + trial.name() + " … ");
        System.out.flush();
        TrialResult result = result(trial);
        System.out.printf(
                Locale.ROOT,
                "%s (%.0f s)%n",
                result.passed() ? "ok" : "FAILED",
                Duration.ofNanos(System.nanoTime() - began).toMillis() / 1e3);
        result.faults().forEach(fault -> System.out.println("  " + fault.replace("\n", "\n  ")));
        return result;
    }

    private TrialResult result(Trial trial) throws IOException {
        Path directory = Files.createDirectory(workplace.resolve(trial.name()));
        try {
            start(new TrialRun(trial, directory, trial.release().binary(cache), System.out));
            return running.run();
        } catch (Exception failed) {
            return TrialResult.failed(failed.toString());
        } finally {
            endRunning();
        }
    }

    private synchronized void start(TrialRun run) {
        running = run;
    }

    private void endRunning() {
        TrialRun run;
        synchronized (this) {
            run = running;
            running = null;
        }
        if (run != null) {
            try {
                run.close();
            } catch (Exception failed) {
                System.out.println("a process of the trial could not be ended: " + failed);
            }
        }
    }

    private static void print(Map<Trial, TrialResult> results) {
        String format = "%-34s %-6s %7s %9s %6s %12s %15s %9s%n";
        System.out.println();
        System.out.printf(
                Locale.ROOT,
                format,
                "trial",
                "result",
                "blocks",
                "killed at",
                "ours",
                "rounds above",
                "longest pause",
                "recorded");
        results.forEach((trial, result) -> System.out.printf(
                Locale.ROOT,
                format,
                trial.name(),
                result.passed() ? "ok" : "FAILED",
                result.blocks(),
                result.killedAt() == 0 ? "-" : result.killedAt(),
                result.ours(),
                result.highRounds().isEmpty() ? "none" : result.highRounds(),
                result.longest().toMillis() + " ms",
                result.recorded() == 0 ? "-" : result.recorded()));
        System.out.println();
    }

    /**
     * One row of the table: a node, and where its signatures come from.
     *
     * @param extensions whether vote extensions are on from the first block
     * @param signers the program that members run
     * @param keyType of the validator's key, as genesis files name it
     */
    record Trial(NodeRelease release, Link link, boolean extensions, Program signers, String keyType) {
        static final String ED25519 = "ed25519";

        Trial(NodeRelease release, Link link, boolean extensions, Program signers) {
            this(release, link, extensions, signers, release.ownKeyType());
        }

        enum Link {
            /** The node's own key file: shows that the node itself works. */
            KEY_FILE,
            /**
             * The node's own key file, then three members that continue from its state, then the key file again with their
             * export.
             */
            HANDOVER,
            /** Three members over Secret Connection. */
            TCP,
            /** Three members with one identity over Noise; the member that is killed is the one with the link. */
            NOISE,
            /** Three members over unix sockets, through a recording relay. */
            RELAY
        }

        String name() {
            return release.version()
                    + "-" + link.name().toLowerCase(Locale.ROOT).replace('_', '-')
                    + (extensions ? "-ext" : "")
                    + (keyType.equals(release.ownKeyType()) ? "" : "-" + keyType)
                    + "-" + signers.runtime();
        }
    }

    /**
     * What a trial showed.
     *
     * @param blocks height of the last block that was looked at
     * @param killedAt height at which the leader was killed; 0 without a kill
     * @param highRounds heights that needed more than round 0
     * @param ours commits signed by our key
     * @param longest time between two blocks
     * @param recorded signatures that the relay saw, extensions included; 0 without one
     * @param faults what is wrong; empty if the trial passed
     */
    record TrialResult(
            long blocks,
            long killedAt,
            List<Long> highRounds,
            int ours,
            Duration longest,
            int recorded,
            List<String> faults) {
        static TrialResult failed(String fault) {
            return new TrialResult(0, 0, List.of(), 0, Duration.ZERO, 0, List.of(fault));
        }

        boolean passed() {
            return faults.isEmpty();
        }
    }

    /** Runs one trial in a directory of its own: thirty blocks, with the leader killed after the tenth. */
    static final class TrialRun implements AutoCloseable {
        private static final String CHAIN_ID = "raftkms-interop";
        private static final int KILL_AFTER = 10;
        private static final int BLOCKS = 30;
        private static final Duration GOES_ON = Duration.ofSeconds(30);
        private static final Duration MINUTE = Duration.ofSeconds(60);

        private final Trial trial;
        private final Path directory;
        private final Path binary;
        private final PrintStream failures;
        private final List<AutoCloseable> open = new ArrayList<>();

        /**
         * @param directory empty
         * @param failures where the members' output is printed if something fails
         */
        TrialRun(Trial trial, Path directory, Path binary, PrintStream failures) {
            this.trial = trial;
            this.directory = directory;
            this.binary = binary;
            this.failures = failures;
        }

        TrialResult run() throws IOException, InterruptedException, MalformedException {
            int port = FreePorts.take();
            int rpcPort = FreePorts.take();
            NodeHome home = NodeHome.create(
                    trial,
                    binary,
                    directory.resolve("node"),
                    CHAIN_ID,
                    switch (trial.link()) {
                        case KEY_FILE, HANDOVER, NOISE -> "";
                        case TCP -> "tcp://127.0.0.1:" + port;
                        case RELAY -> "unix://" + directory.resolve("node.sock");
                    },
                    trial.extensions() ? trial.release().extensions().orElseThrow() : "",
                    rpcPort,
                    FreePorts.take());
            NodeRpc rpc = new NodeRpc(rpcPort, CHAIN_ID);
            Chain chain = opened(new Chain(home, rpc, directory.resolve("node.log")));
            return switch (trial.link()) {
                case KEY_FILE -> alone(home, chain);
                case HANDOVER -> handedOver(home, chain, "tcp://127.0.0.1:" + port);
                case TCP -> withCluster(home, chain, "tcp://127.0.0.1:" + port);
                case NOISE -> withCluster(home, chain, "noise://" + home.peerId() + "@127.0.0.1:" + port);
                case RELAY -> throughRelay(home, chain);
            };
        }

        private TrialResult alone(NodeHome home, Chain chain)
                throws IOException, InterruptedException, MalformedException {
            chain.start();
            chain.awaitHeight(KILL_AFTER, MINUTE);
            return chain.audit(ConsensusKey.read(home.keyFile()).publicKey(), KILL_AFTER - 1, 0);
        }

        private TrialResult handedOver(NodeHome home, Chain chain, String address)
                throws IOException, InterruptedException, MalformedException {
            Handover handover = new Handover(home, chain, directory, CHAIN_ID);
            handover.startAlone();
            ConsensusKey key = handover.copyKey();
            ProcessCluster cluster =
                    opened(ProcessCluster.create(trial.signers(), directory, CHAIN_ID, List.of(address), key.file()));
            try {
                cluster.start();
                handover.refusedWhileTheNodeSigns(cluster);
                handover.stopAndTakeKey();
                handover.throughMembers(cluster, address);
                handover.alone(key);
                return handover.judge(key);
            } catch (RuntimeException failed) {
                cluster.dump(failures);
                throw failed;
            }
        }

        private TrialResult withCluster(NodeHome home, Chain chain, String address)
                throws IOException, InterruptedException, MalformedException {
            ConsensusKey key = home.takeKey(directory.resolve("priv_validator_key.json"));
            ProcessCluster cluster = opened(ProcessCluster.create(
                    trial.signers(),
                    directory,
                    CHAIN_ID,
                    List.of(address),
                    key.file(),
                    Place.onLoopback(),
                    trial.release().signerOptions()));
            try {
                boolean noise = trial.link() == Trial.Link.NOISE;
                if (noise) {
                    home.signBy(listenAddress(cluster.members().get(0)));
                }
                cluster.start();
                cluster.enrolNewChain();
                chain.start();
                chain.awaitHeight(KILL_AFTER, MINUTE);
                Member killed = noise ? cluster.awaitLinkHolder(GOES_ON) : cluster.awaitLeader();
                long killedAt = chain.height() + 1;
                killed.process().kill9();
                chain.awaitHeight(killedAt + 3, GOES_ON);
                killed.start();
                chain.awaitHeight(Math.max(BLOCKS, killedAt + 15) + 1, MINUTE);
                cluster.awaitReady(ProcessCluster.READY);
                return chain.audit(key.publicKey(), chain.height() - 1, killedAt);
            } catch (RuntimeException failed) {
                cluster.dump(failures);
                throw failed;
            }
        }

        /** The priv_validator_laddr that admits a member over Noise, as {@code config check} tells it to an operator. */
        private String listenAddress(Member member) throws IOException, InterruptedException {
            String said = trial.signers()
                    .mustRun(MINUTE, "config", "check", member.configuration().toString());
            Matcher line = Pattern.compile("priv_validator_laddr = \"(.+)\"").matcher(said);
            if (!line.find()) {
                throw new IllegalStateException("config check names no priv_validator_laddr:\n" + said);
            }
            return line.group(1);
        }

        private TrialResult throughRelay(NodeHome home, Chain chain)
                throws IOException, InterruptedException, MalformedException {
            Path listen = directory.resolve("relay.sock");
            Path observations = directory.resolve("observations.jsonl");
            RelayRecorder relay =
                    opened(RelayRecorder.start("node", listen, home.socket(), observations, Clock.systemUTC()));
            TrialResult result = withCluster(home, chain, "unix://" + listen);
            chain.close();
            relay.close();

            List<Observation> seen = ObservationFiles.read(List.of(observations));
            String publicKey = ConsensusKey.read(directory.resolve("priv_validator_key.json"))
                    .publicKey();
            Judgement judgement = new Checker(Set.of(publicKey)).judge(seen);
            Files.writeString(directory.resolve("judgement.json"), judgement.json());
            List<String> faults = new ArrayList<>(result.faults());
            relay.faults().forEach(fault -> faults.add("relay: " + fault));
            faults.addAll(judgement.faultsOfHonestNodes());
            List<Observation> signatures = seen.stream()
                    .filter(line -> line.event() == Observation.Event.SIGNATURE)
                    .toList();
            if (trial.extensions() && signatures.stream().noneMatch(line -> line.kind() == Kind.EXTENSION)) {
                faults.add("no extension was signed");
            }
            return new TrialResult(
                    result.blocks(),
                    result.killedAt(),
                    result.highRounds(),
                    result.ours(),
                    result.longest(),
                    signatures.size(),
                    faults);
        }

        private <T extends AutoCloseable> T opened(T resource) {
            open.add(resource);
            return resource;
        }

        /** Ends every process of the trial, the node first. */
        @Override
        public void close() throws Exception {
            for (AutoCloseable resource : open) {
                resource.close();
            }
            open.clear();
        }
    }
}
