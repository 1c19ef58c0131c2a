package io.raftkms.chaos.year;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.FreePorts;
import io.raftkms.chaos.cluster.Program;
import io.raftkms.chaos.cluster.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Recovers a cluster with two Cosmos SDK chains, of which one halts without our validator: {@code LostMajority --simd
 * PROGRAM [--block-ms N]}. The running chain has a threshold key, which returns from its backup. The key of the other comes
 * from the survivor. Exit code 0 only if both vote in time, without a jail and without evidence.
 */
public final class LostMajority {
    private static final int BLOCKS = 5;
    private static final Duration ALLOWANCE = Duration.ofSeconds(15);

    private final RecoveredCluster cluster;
    private final SdkChain running;
    private final SdkChain halting;
    private final Path directory;
    private final Duration blockTime;

    private LostMajority(Path simd, Path directory, Duration blockTime) throws IOException {
        this.cluster = new RecoveredCluster(Program.find(), directory);
        this.running =
                new SdkChain(simd, Files.createDirectory(directory.resolve("running")), "running-1", "127.0.0.1");
        this.halting =
                new SdkChain(simd, Files.createDirectory(directory.resolve("halting")), "halting-1", "127.0.0.1");
        this.directory = directory;
        this.blockTime = blockTime;
    }

    public static void main(String[] arguments) throws IOException {
        Map<String, String> options = Year.options(List.of("--simd", "--block-ms"), arguments);
        Path directory = Workplace.create();
        // The chain jails after 30 missed blocks, and the whole recovery has to fit into them.
        Duration blockTime = Duration.ofMillis(Long.parseLong(options.getOrDefault("--block-ms", "2000")));
        LostMajority run = new LostMajority(Path.of(options.get("--simd")), directory, blockTime);
        Runtime.getRuntime().addShutdownHook(new Thread(run::end, "end-processes"));
        try {
            run.prepare();
            run.recover();
        } catch (Exception | AssertionError failed) {
            failed.printStackTrace(System.out);
            run.running.ours().dump(System.out);
            run.halting.ours().dump(System.out);
            run.cluster.dump(System.out);
            System.out.println("logs and homes are kept in " + directory + "\nyear: 0 passed, 1 failed");
            System.exit(1);
        }
        run.end();
        Workplace.remove(directory);
        System.out.println("year: 1 passed, 0 failed");
        System.exit(0);
    }

    private void prepare() throws IOException, InterruptedException {
        cluster.create();
        launch(running, Files.createDirectory(backups()).resolve("key.json"), "--threshold", "2");
        launch(halting, directory.resolve("without-backup.json"));
        halting.delegate(2 * SdkChain.OUR_POWER);
        Waiting.until("more than a third of the power", halting::power, power -> power > 2 * SdkChain.OUR_POWER);
    }

    private void launch(SdkChain chain, Path key, String... options) throws IOException, InterruptedException {
        chain.create(blockTime);
        Files.move(chain.ours().keyFile(), key);
        int port = FreePorts.take();
        cluster.addNewChain(chain.id(), key, port, String.valueOf(chain.ours().rpcPort()), options);
        chain.ours().signBy("tcp://127.0.0.1:" + port);
        chain.start();
        chain.firstSigned(chain.awaitOurNode());
    }

    private void recover() throws IOException, InterruptedException {
        cluster.loseMajority();
        cluster.recover(backups());
        long halted = halting.height();
        assertThat(cluster.bringBack()).isEqualTo(Map.of(running.id(), "resumed", halting.id(), "resumed"));
        votesInTime(running, running.height(), System.nanoTime());

        cluster.awaitAdvice(halting.id(), "state recover", "--chain-waits");
        assertThat(halting.height()).as("the height of the halted chain").isEqualTo(halted);
        cluster.bringBack(
                "--chain-id",
                halting.id(),
                "--chain-waits",
                "--height",
                halting.id() + "=" + halted,
                "--rpc",
                halting.other().rpc());
        long lastCommand = System.nanoTime();
        halting.ours().restart();
        votesInTime(halting, halted, lastCommand);

        for (SdkChain chain : List.of(running, halting)) {
            chain.awaitHeight(chain.height() + BLOCKS);
            SdkChain.Standing standing = chain.standing();
            assertThat(standing.evidence()).as("evidence on %s", chain.id()).isEmpty();
            assertThat(standing.jailedUntil())
                    .as("the end of a jail on %s", chain.id())
                    .isEqualTo(Instant.EPOCH);
        }
    }

    private void votesInTime(SdkChain chain, long above, long lastCommand) throws IOException, InterruptedException {
        long first = chain.firstSigned(above);
        Duration taken = Duration.ofNanos(System.nanoTime() - lastCommand);
        System.out.printf(
                "year: %s: a commit has our vote at height %d, %d blocks and %d ms after the last command%n",
                chain.id(), first, first - above, taken.toMillis());
        assertThat(taken)
                .as("the time until %s votes", chain.id())
                .isLessThan(blockTime.multipliedBy(BLOCKS).plus(ALLOWANCE));
    }

    private Path backups() {
        return directory.resolve("backups");
    }

    private void end() {
        running.close();
        halting.close();
        cluster.close();
    }
}
