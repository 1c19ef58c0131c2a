package io.raftkms.signer.lab.bench;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.ClusterCommand;
import io.raftkms.signer.cli.chain.ChainCommand;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.CommandGroup;
import io.raftkms.signer.cli.console.CommandTree;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.relay.RelayInitCommand;
import io.raftkms.signer.config.SocketPath;
import io.raftkms.signer.home.HomePath;
import io.raftkms.signer.lab.bench.BenchCommand.Progress;
import io.raftkms.signer.lab.demo.DemoReport;
import io.raftkms.signer.lab.demo.DemoRun;
import io.raftkms.signer.operator.homes.NewFiles;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkms demo}. */
@Command(
        name = "demo",
        description = {
            "Demonstrate a failover on this machine.",
            "The demo starts three members and a relay, which sign for a simulated validator node. Halfway"
                    + " through, it kills the leader with SIGKILL.",
            "The demo reports the signing latency, and how long the failover interrupted signing. It checks that"
                    + " nothing was signed twice. It uses throw-away keys and free ports."
        },
        exitCodeList = {
            ExitHelp.OK + "everything was signed exactly once, despite the failover",
            ExitHelp.WRONG_USAGE,
            "10, 11:the demo directory cannot be used",
            ExitHelp.REFUSED + "a vote was lost, or something was signed twice",
            ExitHelp.NO_LEADER + "no leader was elected in time"
        })
public final class DemoCommand extends BaseCommand {
    private static final long MIN_HEIGHTS = 10;
    private static final long MAX_HEIGHTS = 1_000_000;

    @Option(
            names = "--heights",
            paramLabel = "N",
            description = "Sign this many heights, with three signatures each (default: 60).")
    private long heights = 60;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description =
                    "Keep the home directories, logs and recorded signatures in this directory, which must be new or empty.")
    private Path keep;

    @Option(
            names = "--threshold",
            paramLabel = "T",
            description = "Give each member a key share instead of the whole key. T must be 2.")
    private Integer threshold;

    @Mixin
    private ResultOption result;

    DemoCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(
                heights >= MIN_HEIGHTS && heights <= MAX_HEIGHTS,
                "--heights must be from " + MIN_HEIGHTS + " to " + MAX_HEIGHTS + ", not " + heights);
        require(
                threshold == null || threshold == 2,
                "--threshold must be 2, because the demo kills one of the three members");
        PrintWriter err = err();
        LocalHomes homes = new LocalHomes(environment, Optional.ofNullable(threshold));
        Path base = homes.directory(keep);
        try {
            DemoRun run = new DemoRun(base, heights, Optional.ofNullable(threshold), homes::run, environment, err);
            DemoReport report = run.run(new Progress(1, heights, Optional::empty, err));
            result.print(report, out -> print(report, base, out));
            if (keep == null && report.held()) {
                NewFiles.deleteTree(base);
            }
            return report.held() ? ExitCode.OK.code() : ExitCode.REFUSED.code();
        } catch (IOException | RuntimeException failed) {
            err.println("home directories, logs and recorded signatures were kept in " + base);
            throw failed;
        }
    }

    private void print(DemoReport report, Path base, PrintWriter out) {
        out.println();
        report.print(out);
        out.println();
        out.println(report.held() ? "PASSED: everything was signed exactly once." : "FAILED: see above.");
        if (keep != null || !report.held()) {
            out.println("Home directories, logs and recorded signatures: " + base);
        }
        out.println();
        out.println("To set up a cluster for your own validator, see docs/start.md.");
    }

    /** The directory for a cluster that a command runs on this machine itself. */
    static final class LocalHomes {
        private final Environment environment;
        private final Optional<Integer> threshold;

        /** @param threshold present if the members get shares instead of the key */
        LocalHomes(Environment environment, Optional<Integer> threshold) {
            this.environment = environment;
            this.threshold = threshold;
        }

        /**
         * Returns an empty directory.
         *
         * @param keep the directory that the operator chose; null for a temporary one
         */
        Path directory(Path keep) {
            if (keep != null) {
                HomePath.requireUsable(environment.path(keep));
            }
            try {
                Path base = keep == null
                        ? Files.createTempDirectory("raftkms-demo")
                        : Files.createDirectories(environment.path(keep));
                try (Stream<Path> entries = Files.list(base)) {
                    if (entries.findAny().isPresent()) {
                        throw new CommandException(MessageCode.FILE_EXISTS, base + " is not empty");
                    }
                }
                Path socket = base.resolve("cluster/a/data/admin.sock");
                if (!SocketPath.fits(socket)) {
                    throw new CommandException(
                            MessageCode.SOCKET_PATH_TOO_LONG,
                            SocketPath.tooLong(socket),
                            "Pass a shorter path to --keep.");
                }
                return base;
            } catch (IOException e) {
                throw new CommandException(
                        MessageCode.FILE_NOT_WRITTEN, "cannot create the demo directory: " + Text.reason(e), e);
            }
        }

        /** Makes the cluster with the same command that an operator would use. */
        void initCluster(List<String> arguments) {
            run(Stream.concat(arguments.stream(), threshold.map(t -> "--threshold=" + t).stream())
                    .toList());
        }

        /**
         * Runs a command in this process, and returns its standard output.
         *
         * @throws IllegalStateException if the command fails
         */
        String run(List<String> command) {
            String[] arguments = command.toArray(String[]::new);
            StringWriter out = new StringWriter();
            StringWriter err = new StringWriter();
            int code = new CommandTree(List.of(ClusterCommand.class, ChainCommand.class, RelaySetup.class))
                    .commandLine(environment, arguments)
                    .setOut(new PrintWriter(out))
                    .setErr(new PrintWriter(err))
                    .execute(arguments);
            if (code != ExitCode.OK.code()) {
                throw new IllegalStateException(
                        String.join(" ", command) + " exited with code " + code + ": " + err + out);
            }
            return out.toString();
        }
    }

    /** {@code raftkms relay init}. The demo's relay itself runs as another process. */
    @Command(name = "relay", subcommands = RelayInitCommand.class)
    static final class RelaySetup extends CommandGroup {}
}
