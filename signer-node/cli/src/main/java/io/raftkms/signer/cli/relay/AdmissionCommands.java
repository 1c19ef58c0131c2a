package io.raftkms.signer.cli.relay;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.AdmitReport;
import io.raftkms.signer.admin.api.AdmitRequest;
import io.raftkms.signer.admin.api.RelaysReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.options.ChangingCommand;
import io.raftkms.signer.cli.options.MemberCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.chain.ChainClient;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.host.Environment;
import java.io.PrintWriter;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands on a member for a relay that makes its own key. */
final class AdmissionCommands {
    private AdmissionCommands() {}

    /** What {@code invite --json} prints. */
    record Invitation(String name, List<String> members, List<String> caFingerprints, String command) {}

    /** {@code raftkms cluster relay invite}. */
    @Command(
            name = "invite",
            description = {
                "Print an invitation for a relay. Run this command on any member, and pipe its output to `raftkms join`"
                        + " on the host of a validator node.",
                "The invitation is a `relay init` command. If you run that command yourself, it creates the relay but"
                        + " does not start it.",
                "`invite` changes nothing, and its output contains no secret."
            },
            exitCodeList = {
                ExitHelp.OK + "printed",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.NOT_RUNNING
            })
    static final class RelayInviteCommand extends MemberCommand<Invitation> {
        @Parameters(paramLabel = "NAME", description = "The relay's name: 1-32 lower-case letters, digits and hyphens.")
        private String name;

        RelayInviteCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected void check(Configuration configuration) {
            requireSeveralMembers(configuration);
        }

        @Override
        protected Invitation ask(MemberConnection connection) {
            String relay = RelayCommands.nameOf(this, name);
            RelaysReport cluster = connection.get(AdminRoute.RELAYS);
            return new Invitation(relay, cluster.members(), cluster.caFingerprints(), cluster.initCommand(relay));
        }

        @Override
        protected void print(Invitation invitation, PrintWriter out) {
            out.println("Allow the node's host to connect to the member addresses below. On that host, pipe or paste"
                    + " this output into `" + Remedy.named("join") + "` as root, or run the command yourself:");
            out.println("  " + invitation.command());
        }
    }

    /** {@code raftkms cluster relay admit}. */
    @Command(
            name = "admit",
            description = {
                "Admit a relay to the cluster by its name and key. Run this command on any member"
                        + " except a witness or a listener.",
                "An admitted relay can request signatures for every chain that is configured to use"
                        + " that relay. Use only a fingerprint that you have read on the relay's own host. Both"
                        + " `raftkms join` and `raftkms config check` print the fingerprint there."
            },
            exitCodeList = {
                ExitHelp.OK + "the relay is admitted",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION,
                ExitHelp.NOT_RUNNING,
                ExitHelp.REFUSED
                        + "the relay is revoked or was admitted with a different key, or this member cannot admit"
                        + " relays",
                ExitHelp.NO_LEADER_IN_TIME
            })
    static final class RelayAdmitCommand extends ChangingCommand<AdmitReport> {
        @Parameters(paramLabel = "NAME", description = "The relay's name.")
        private String name;

        @Option(
                names = "--fingerprint",
                required = true,
                paramLabel = "SHA256",
                description = "Admit the relay key with this fingerprint.")
        private String fingerprint;

        @Option(
                names = "--replace",
                description = "If a relay with this name is already admitted, accept the new"
                        + " key instead of the relay's old key.")
        private boolean replace;

        RelayAdmitCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected void check(Configuration configuration) {
            requireSeveralMembers(configuration);
        }

        @Override
        protected AdmitReport run(ChainClient cluster) {
            return cluster.admit(new AdmitRequest(
                    RelayCommands.nameOf(this, name),
                    RelayCommands.fingerprint(this, "--fingerprint", fingerprint),
                    replace,
                    dryRun()));
        }

        @Override
        protected void print(AdmitReport report, PrintWriter out) {
            String state = !report.changed() ? "was already" : report.dryRun() ? "would be" : "is";
            out.println("relay " + report.name() + " " + state + " admitted with key " + report.fingerprint());
            out.println(
                    report.chains().isEmpty()
                            ? "No chain uses this relay yet. Next, run `" + Remedy.named("chain add")
                                    + "` with --relay "
                                    + report.name() + ", or `" + Remedy.named("cluster relay standby")
                                    + "` for a standby node."
                            : "Its chains: " + String.join(", ", report.chains()));
        }
    }

    private static void requireSeveralMembers(Configuration configuration) {
        if (configuration.cluster().isEmpty()) {
            throw new CommandException(
                    MessageCode.CONFIGURATION_CONFLICT,
                    configuration.file()
                            + " belongs to a single member, but a relay needs a cluster of several members",
                    "Let this member connect to the node directly, or move to three members: see docs/replace-tmkms.md.");
        }
    }
}
