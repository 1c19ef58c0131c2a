package io.raftkms.signer.command.cli;

import io.raftkms.signer.member.admin.AdminApi.LedgerReport;
import io.raftkms.signer.member.admin.AdminApi.PauseReport;
import io.raftkms.signer.member.admin.AdminApi.PauseRequest;
import io.raftkms.signer.member.admin.AdminApi.ResumeRequest;
import io.raftkms.signer.member.admin.AdminRoute;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code raftkms pause} and {@code resume}. */
final class PauseCommands {
    private PauseCommands() {}

    /** Works on one key, on all keys of a chain, or on all keys. */
    abstract static class KeysCommand extends MemberCommand<PauseReport> {
        @Option(
                names = {"--chain-id", "--chain"},
                paramLabel = "ID",
                description = "The chain; default: every enrolled key.")
        protected String chainId;

        @Option(names = "--public-key", paramLabel = "HEX", description = "One key of the chain; default: all of them.")
        protected String publicKey;

        KeysCommand(Environment environment) {
            super(environment);
        }

        /** The same options as command line arguments, to run the command on another member. */
        final String arguments() {
            return (chainId == null ? "" : " --chain-id " + Text.shellWord(chainId))
                    + (publicKey == null ? "" : " --public-key " + Text.shellWord(publicKey));
        }

        @Override
        protected void print(PauseReport report, PrintWriter out) {
            for (LedgerReport.Key key : report.keys()) {
                String from = key.pausedFrom() == null ? "" : " from height " + key.pausedFrom() + " on";
                out.println("chain " + key.chainId() + ", key " + key.address() + ": " + key.state() + from);
            }
            if (report.note() != null) {
                out.println("note: " + report.note());
            }
        }
    }

    /** {@code raftkms pause}. */
    @Command(
            name = "pause",
            description = {
                "Stop keys from signing on all members until they are resumed: an emergency stop or, with --at-height, a"
                        + " planned halt.",
                "A pause never weakens an earlier one."
            },
            exitCodeList = {
                ExitHelp.OK + "the keys are paused",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
                ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
                ExitHelp.REFUSED + "no enrolled key matches",
                ExitHelp.NO_LEADER_IN_TIME
            })
    static final class PauseCommand extends KeysCommand {
        @Option(
                names = "--at-height",
                paramLabel = "H",
                description = "First height that is not signed; default: stop at once.")
        private Long atHeight;

        PauseCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected PauseReport ask(MemberConnection connection) {
            return connection.onLeader(
                    AdminRoute.PAUSE,
                    new PauseRequest(chainId, publicKey, atHeight),
                    file -> "raftkms pause -c " + file + arguments()
                            + (atHeight == null ? "" : " --at-height " + atHeight));
        }
    }

    /** {@code raftkms resume}. */
    @Command(
            name = "resume",
            description = {"Let paused keys sign again, on all members.", "Sealed keys stay sealed."},
            exitCodeList = {
                ExitHelp.OK + "the keys are no longer paused",
                ExitHelp.WRONG_USAGE,
                ExitHelp.BAD_CONFIGURATION_OR_CHAIN,
                ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
                ExitHelp.REFUSED + "no enrolled key matches",
                ExitHelp.NO_LEADER_IN_TIME
            })
    static final class ResumeCommand extends KeysCommand {
        ResumeCommand(Environment environment) {
            super(environment);
        }

        @Override
        protected PauseReport ask(MemberConnection connection) {
            return connection.onLeader(
                    AdminRoute.RESUME,
                    new ResumeRequest(chainId, publicKey),
                    file -> "raftkms resume -c " + file + arguments());
        }
    }
}
