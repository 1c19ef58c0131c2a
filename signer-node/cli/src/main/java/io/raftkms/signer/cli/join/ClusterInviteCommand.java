package io.raftkms.signer.cli.join;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.Invitation;
import io.raftkms.signer.operator.homes.InvitationText;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.join.Invitee;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster invite}. It runs where the CA is, and contacts nobody. */
@Command(
        name = "invite",
        description = {
            "Print an invitation, with which a host becomes a member. Pipe it to `raftkms join` on that host.",
            "The invitation is a secret: it contains the member's TLS key. It contains no consensus key, and it"
                    + " works only once. This command does not change the running cluster."
        },
        exitCodeList = {
            ExitHelp.OK + "the invitation was printed",
            ExitHelp.WRONG_USAGE,
            ExitHelp.FILE + "a file in the CA directory cannot be read",
            ExitHelp.TLS + "the CA cannot be used"
        })
public final class ClusterInviteCommand extends BaseCommand {
    @Parameters(
            paramLabel = "MEMBER",
            description =
                    "For a first member of a new cluster, give its name. For a new member of a running cluster,"
                            + " give " + MemberArgument.FORM
                            + ", as in `cluster init --member`. Give a first member in that form to change its listen= or http=.")
    private String member;

    @Option(
            names = "--ca",
            required = true,
            paramLabel = "DIR",
            description = "Use the cluster's CA in this directory.")
    private Path authority;

    @Option(
            names = "--listener",
            description = "Invite a listener. A listener only keeps a copy of the log: it does not vote in Raft, hold"
                    + " keys or connect to nodes.")
    private boolean listener;

    @Option(
            names = "--via",
            paramLabel = "HOST[:PEER]",
            description = "Let the new host ask this current member for the other members. You can repeat this option."
                    + " Default: all members that the CA directory knows.")
    private List<String> via = List.of();

    @Option(
            names = "--certificate-days",
            paramLabel = "DAYS",
            defaultValue = "" + CertificateAuthority.LONGEST_DAYS,
            description = "Issue the member's certificate for this many days. Default: as long as the CA is valid.")
    private int certificateDays;

    ClusterInviteCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        require(
                certificateDays >= 1 && certificateDays <= CertificateAuthority.LONGEST_DAYS,
                "--certificate-days must be 1 to " + CertificateAuthority.LONGEST_DAYS);
        Path ca = environment.path(authority);
        try (Invitation invitation = new Invitee(member, listener, via)
                .invite(ca, Duration.ofDays(certificateDays), environment, this::say)) {
            out().print(InvitationText.of(invitation));
            out().flush();
        } catch (UnusableMaterialException e) {
            throw new CommandException(MessageCode.CA_UNUSABLE, e.getMessage(), e);
        } catch (IOException e) {
            throw new CommandException(MessageCode.FILE_UNREADABLE, ca + " cannot be used: " + Text.reason(e), e);
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
        return ExitCode.OK.code();
    }
}
