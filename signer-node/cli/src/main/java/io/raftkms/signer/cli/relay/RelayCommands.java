package io.raftkms.signer.cli.relay;

import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.signer.admin.api.RevokeReport;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.cli.options.NewClusterCommand;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.chain.CommandRun;
import io.raftkms.signer.operator.chain.NodeHosts;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.RelayHome;
import io.raftkms.signer.operator.homes.RelayHome.Node;
import io.raftkms.signer.operator.homes.RelayHome.RelayPlan;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.NewClusterReport;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of relays: {@code relay} runs one, and {@code cluster relay …} makes and revokes them. */
final class RelayCommands {
    private static final int PEER_PORT = 26671;
    private static final int MAX_DAYS = 36_500;

    private RelayCommands() {}

    /** {@code raftkms cluster relay add}. */
    @Command(
            name = "add",
            description = {
                "Create a relay's home directory, and issue a certificate for the relay. Run this command on the"
                        + " machine with the CA key.",
                "With its certificate, the relay can request signatures for its chains. It cannot"
                        + " administer the cluster.",
                "To create a relay without the CA key, use `raftkms cluster relay invite`."
            },
            exitCodeList = {
                ExitHelp.OK + "the home is complete",
                ExitHelp.WRONG_USAGE,
                ExitHelp.FILE + "the directory is not empty or cannot be written",
                ExitHelp.TLS + "the CA directory cannot be used"
            })
    static final class RelayAddCommand extends BaseCommand {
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
                names = "--chain-id",
                required = true,
                paramLabel = "ID",
                description = "Serve this chain. For several chains, give one --chain-id for each"
                        + " --validator, in the same order.")
        private List<String> chains;

        @Option(
                names = "--validator",
                required = true,
                paramLabel = "ADDRESS",
                description = "Connect to this priv_validator_laddr of a node, such as"
                        + " tcp://127.0.0.1:26658 or unix:///path. May be repeated.")
        private List<String> validators;

        @Option(
                names = "--ca",
                required = true,
                paramLabel = "DIR",
                description = "Use the CA in this directory (ca.pem and ca.key).")
        private Path ca;

        @Option(
                names = "--out",
                required = true,
                paramLabel = "DIR",
                description = "Write to this directory, which must be new or empty.")
        private Path out;

        @Option(
                names = "--days",
                paramLabel = "DAYS",
                defaultValue = "" + CertificateAuthority.LONGEST_DAYS,
                description = "Issue the certificate for this many days. The certificate never expires later than"
                        + " the CA."
                        + " Default: ${DEFAULT-VALUE}.")
        private int days;

        @Mixin
        private ResultOption result;

        /** What {@code --json} prints. */
        record Result(String name, String directory, List<String> chains) {}

        RelayAddCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            String relay = nameOf(this, name);
            chains.forEach(chain -> NewClusterCommand.requireChainId(this, chain));
            NewClusterCommand.requireValidators(this, validators);
            NewClusterCommand.requireNoNoise(this, validators);
            require(
                    chains.size() == 1 || chains.size() == validators.size(),
                    "give one --chain-id, or one for each --validator");
            require(days >= 1 && days <= MAX_DAYS, "--days must be 1 to " + MAX_DAYS);
            List<Node> nodes = IntStream.range(0, validators.size())
                    .mapToObj(i -> new Node(chains.get(chains.size() == 1 ? 0 : i), validators.get(i)))
                    .toList();
            RelayPlan plan = new RelayPlan(
                    relay,
                    members.stream()
                            .map(member -> peerPort(this, member))
                            .distinct()
                            .toList(),
                    nodes,
                    Duration.ofDays(days));
            Path home = environment.path(out);
            try {
                RelayHome.write(AuthorityDirectory.openNamed(environment, ca), plan, environment.random(), home);
            } catch (IOException e) {
                throw Text.notWritten(home, e);
            }
            result.print(
                    new Result(relay, home.toString(), plan.chains()),
                    text -> NewClusterReport.printRelayHome(text, plan, home));
            return ExitCode.OK.code();
        }
    }

    static SocketAddressText peerPort(BaseCommand command, String member) {
        return SocketAddressText.parse(member)
                .or(() -> SocketAddressText.parse(member + ":" + PEER_PORT))
                .filter(address -> address.port() > 0)
                .orElseThrow(() -> command.usage("--member " + member
                        + " must have the form HOST[:PEER], such as 10.0.0.11 or [fd00::11]:26671"));
    }

    /** Takes a SHA-256 fingerprint with or without colons, and returns it in lower-case hex. */
    static String fingerprint(BaseCommand command, String option, String given) {
        String hex = given.strip().replace(":", "").toLowerCase(Locale.ROOT);
        command.require(hex.matches("[0-9a-f]{64}"), option + " must be a SHA-256 fingerprint: 64 hex digits");
        return hex;
    }

    /** Takes the name also as {@code cluster status} shows it, {@code relay:NAME}. */
    static String nameOf(BaseCommand command, String given) {
        String prefix = RelayIdentity.commonName("");
        String name = given.startsWith(prefix) ? given.substring(prefix.length()) : given;
        command.require(
                RelayIdentity.NAME.matcher(name).matches(), "NAME must be 1-32 lower-case letters, digits and hyphens");
        return name;
    }

    /** {@code raftkms cluster relay revoke}. */
    @Command(
            name = "revoke",
            description = {
                "Permanently revoke a relay. All members then refuse every certificate with that relay's name. Run"
                        + " this command on any member.",
                "Nodes that use a revoked relay get no signatures. To sign for those nodes again, set"
                        + " up a relay with a different name."
            },
            exitCodeList = {
                ExitHelp.OK + "the relay is revoked on all reachable members; the other members revoke it when"
                        + " they return",
                ExitHelp.USAGE + "invalid options or arguments, or the relay is unknown (not admitted, and not seen"
                        + " recently)",
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.FILE + "the list of revoked relays cannot be written",
                ExitHelp.NOT_RUNNING
            })
    static final class RelayRevokeCommand extends MemberCommand<RevokeReport> {
        @Parameters(paramLabel = "NAME", description = "The relay's name, as `cluster status` shows it.")
        private String name;

        @Option(
                names = "--unheard",
                description = "Revoke the relay even if the cluster does not recognize its name. Without this"
                        + " option, an unknown name is treated as a typing mistake. A name is known if the relay is"
                        + " admitted, or has connected in the last few minutes.")
        private boolean unheard;

        RelayRevokeCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected RevokeReport ask(MemberConnection connection) {
            CommandRun run = new CommandRun(environment, new ChainClient(connection, false), err(), this::usage);
            return NodeHosts.revoke(run, nameOf(this, name), unheard);
        }

        @Override
        protected void print(RevokeReport report, PrintWriter out) {
            out.println("relay " + report.name() + " is revoked on " + String.join(", ", report.stored()));
            if (!report.missing().isEmpty()) {
                out.println("not yet revoked on " + String.join(", ", report.missing())
                        + ": these members keep serving the relay until they are reachable again");
            }
        }
    }
}
