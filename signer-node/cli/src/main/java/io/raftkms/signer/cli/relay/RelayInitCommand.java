package io.raftkms.signer.cli.relay;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.relay.RelaySetup;
import io.raftkms.signer.operator.relay.RelaySetup.Result;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms relay init}. */
@Command(
        name = "init",
        description = {
            "Create a relay's home directory and key. Run this command on the host of a validator"
                    + " node. You do not need the CA key.",
            "`raftkms cluster relay invite NAME` on a member prints this command with all values. Pipe that output to"
                    + " `raftkms join` instead to create the home and start the relay in one step. Both commands print"
                    + " the next step: a `cluster relay admit` command, which allows the relay to connect.",
            "If the home already exists, the command updates only the CA certificates. The"
                    + " relay's key and relay.toml stay unchanged."
        },
        exitCodeList = {
            ExitHelp.OK + "the home is complete",
            ExitHelp.WRONG_USAGE,
            ExitHelp.FILE + "the directory contains other files, or cannot be written",
            ExitHelp.TLS + "no member presented a CA certificate with this fingerprint"
        })
public final class RelayInitCommand extends BaseCommand {
    /** The package creates it, and raftkms-relay.service expects the home there. */
    private static final Path PACKAGED_HOME = Path.of("/var/lib/raftkms-relay");

    private static final int MOST_MEMBERS = 32;

    @Parameters(paramLabel = "NAME", description = "The relay's name: 1-32 lower-case letters, digits and hyphens.")
    private String name;

    @Option(
            names = "--member",
            required = true,
            paramLabel = "HOST[:PEER]",
            description = "Configure the relay to connect to this member. PEER is the member's peer port"
                    + " (default: 26671). Repeat for each member except witnesses.")
    private List<String> members;

    @Option(
            names = "--ca-fingerprint",
            required = true,
            paramLabel = "SHA256",
            description = "Trust only the CA certificate with this fingerprint. If the cluster currently has"
                    + " two CAs, give this option once for each CA.")
    private List<String> fingerprints;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Create the home in this directory. Default: /var/lib/raftkms-relay if it exists,"
                    + " otherwise raftkms-relay in the current directory.")
    private Path out;

    @Option(
            names = "--dry-run",
            description = "Check the CA fingerprint and the output directory, but write" + " nothing.")
    private boolean dryRun;

    @Option(
            names = "--move",
            description = "Move the existing home to a recovered cluster. The relay keeps its key, settings and"
                    + " ports. A running relay follows without a restart.")
    private boolean move;

    @Option(
            names = "--tls",
            paramLabel = "DIR",
            description = "With --move, for a relay whose certificate the old CA issued: take the new certificate"
                    + " from this output of `cluster relay add`.")
    private Path issued;

    @Mixin
    private ResultOption result;

    RelayInitCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws MemberFaultException {
        String relay = RelayCommands.nameOf(this, name);
        List<SocketAddressText> peers = members.stream()
                .map(member -> RelayCommands.peerPort(this, member))
                .distinct()
                .toList();
        require(peers.size() <= MOST_MEMBERS, "give at most " + MOST_MEMBERS + " members");
        Set<String> pins = fingerprints.stream()
                .map(given -> HexFormat.of().parseHex(RelayCommands.fingerprint(this, "--ca-fingerprint", given)))
                .map(HexFormat.ofDelimiter(":").withUpperCase()::formatHex)
                .collect(Collectors.toSet());
        Path home = environment.path(
                out != null ? out : Files.isDirectory(PACKAGED_HOME) ? PACKAGED_HOME : Path.of("raftkms-relay"));
        require(move || issued == null, "--tls needs --move");
        require(!move || Files.isDirectory(home), home + " does not exist; give the relay's home with --out");
        RelaySetup setup = new RelaySetup(home, relay, peers, RelaySetup.fetch(peers, pins), dryRun);
        try {
            if (move) {
                Result moved = setup.move(Optional.ofNullable(environment.path(issued)), environment.random());
                result.print(moved, text -> printMove(moved, setup.pinned().clusterId(), text));
            } else {
                Result made = setup.init(environment.random());
                result.print(made, text -> print(made, home, text));
            }
        } catch (IOException e) {
            throw Text.notWritten(home, e);
        }
        return ExitCode.OK.code();
    }

    private static void printMove(Result moved, String clusterId, PrintWriter out) {
        out.println(
                "Relay " + moved.name() + (moved.caChanged() && moved.dryRun() ? " would move to" : " now belongs to")
                        + " cluster " + clusterId + ".");
        if (!moved.dryRun()) {
            out.println("A running relay follows by itself.");
            out.println("If the recovery did not list this relay's key, and a chain of the cluster names the relay,"
                    + " run on a member: " + moved.admit());
        }
    }

    private static void print(Result made, Path home, PrintWriter out) {
        if (made.dryRun()) {
            out.println("The members' CA has this fingerprint. Dry run: " + home
                    + (made.created()
                            ? " would be created."
                            : made.caChanged() ? " would get different CA certificates." : " would not change."));
            return;
        }
        out.println(
                made.created()
                        ? "Created the home of relay " + made.name() + " in " + home + "."
                        : "Relay " + made.name() + " keeps its key in " + home + "."
                                + (made.caChanged()
                                        ? " Its CA certificates have changed. To apply them, run "
                                                + Remedy.named("reload") + "."
                                        : ""));
        out.println("To admit the relay, run on a member:");
        out.println("  " + made.admit());
        out.println("To start the relay, run on this host:");
        out.println(
                home.equals(PACKAGED_HOME)
                        ? "  sudo systemctl enable --now raftkms-relay"
                        : "  " + Remedy.local("relay").at(home.resolve(RelayConfiguration.FILE_NAME)));
    }
}
