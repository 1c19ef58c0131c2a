package io.raftkms.signer.cli.join;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.Terminal;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.sudo.Account;
import io.raftkms.signer.config.RelayConfiguration;
import io.raftkms.signer.home.HomePath;
import io.raftkms.signer.operator.homes.FirstMembers;
import io.raftkms.signer.operator.homes.HomeInPlace;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.Invitation;
import io.raftkms.signer.operator.homes.InvitationText;
import io.raftkms.signer.operator.homes.InvitedHome;
import io.raftkms.signer.operator.homes.RelayInvitation;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.RootCommand;
import io.raftkms.signer.operator.join.HostJoin;
import io.raftkms.signer.operator.join.MemberService;
import io.raftkms.signer.operator.join.RelayJoin;
import io.raftkms.signer.operator.text.Text;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms join}. Root reads the operator's files and starts the service; the home's owner does the rest. */
@Command(
        name = "join",
        description = {
            "Make this host a member or a relay: create its home from the output of `cluster invite` or `cluster relay"
                    + " invite`, and start the service.",
            "The command never overwrites a home, and never restarts a running service. If it fails or is interrupted,"
                    + " run it again. If no systemd service uses the home, the command prints the start command.",
            "For a relay that is not admitted yet, the command also prints the `cluster relay admit` command, which you run on a member."
        },
        exitCodeList = {
            ExitHelp.OK + "the home was created, or the invited relay already has it",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the member's configuration would have errors",
            ExitHelp.FILE + "the directory is not empty or cannot be written, or a file cannot be read",
            ExitHelp.KEY + "--keys names the key files of another member",
            ExitHelp.TLS
                    + "the invitation is incomplete, damaged or expired, a member refuses its certificate, or no member can be reached and verified",
            ExitHelp.ENVIRONMENT + "this host does not have the member's address, or a port is in use",
            ExitHelp.WRONG_PLACE + "the service did not start",
            ExitHelp.STATE + "the invitation was already used",
            ExitHelp.REFUSED + "another member has this name or address",
            ExitHelp.NO_LEADER + "no majority of the members answered"
        })
public final class JoinCommand extends BaseCommand {
    private static final String SERVICE_USER = "raftkms";

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "Read the invitation from this file. Default: standard input.")
    private Path file;

    @Option(
            names = "--home",
            paramLabel = "DIR",
            description = "Create the home in this directory, which must be new or empty. Default: "
                    + Environment.PACKAGED_HOME + ", or " + Environment.PACKAGED_HOME + "-relay for a relay.")
    private Path directory;

    @Option(
            names = "--keys",
            paramLabel = "DIR",
            description = "After a recovery, copy this member's key files from the directory that `cluster recover"
                    + " --invite` created for it.")
    private Path keys;

    @Mixin
    private ResultOption result;

    JoinCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() throws MemberFaultException {
        require(directory != null || environment.packagedHome().isPresent(), "Missing required option: '--home=DIR'");
        InvitationText input = read();
        Optional<RelayInvitation> relay = input.forRelay();
        Optional<Path> packaged = relay.isPresent() ? environment.packagedRelayHome() : environment.packagedHome();
        Path home = directory == null ? packaged.orElseThrow() : environment.path(directory);
        Optional<MemberService> service = MemberService.of(
                home.resolve(relay.isPresent() ? RelayConfiguration.FILE_NAME : HomeLayout.CONFIGURATION));
        boolean ofService = MemberService.isRoot() && packaged.equals(Optional.of(home));
        try (RootCommand start = service.isPresent() ? service.get().prepareStart() : null) {
            if (relay.isPresent()) {
                require(keys == null, "omit --keys: a relay has no consensus key");
                becomeOwner(home, ofService && !RelayJoin.isHome(home));
                RelayJoin.Report report = new RelayJoin(relay.get(), home, environment).run(service, start);
                report.warnings().forEach(warning -> err().println("warning: " + warning));
                err().flush();
                result.print(report, report::print);
            } else {
                try (Invitation invitation = input.forMember()) {
                    HomePath.requireUsable(home);
                    addKeys(invitation);
                    becomeOwner(home, ofService);
                    new HostJoin(invitation, home, environment, err())
                            .run(
                                    service,
                                    start,
                                    (report, self) -> result.print(report, out -> report.print(out, self)));
                }
            }
        } catch (FileAlreadyExistsException _) {
            throw HostJoin.occupied(home);
        } catch (AccessDeniedException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN,
                    "cannot create the home in " + home + ": " + Text.reason(e),
                    "run this command with sudo, or name another directory with --home.");
        } catch (IOException e) {
            throw Text.notWritten(home, e);
        }
        return ExitCode.OK.code();
    }

    /** The home's owner could place links there, which root must not follow. */
    private static void becomeOwner(Path home, boolean forService) throws IOException {
        if (forService) {
            HomeInPlace.giveTo(SERVICE_USER, home);
        }
        Account.becomeOwnerOf(home);
    }

    private InvitationText read() {
        try {
            if (file == null || file.toString().equals("-")) {
                if (Terminal.isPresent()) {
                    say("Paste the invitation:");
                }
                return InvitationText.read(System.in, "standard input");
            }
            try (InputStream in = new BufferedInputStream(Files.newInputStream(environment.path(file)))) {
                return InvitationText.read(in, environment.path(file).toString());
            }
        } catch (IOException e) {
            throw Text.notRead(file == null ? Path.of("/dev/stdin") : environment.path(file), e);
        }
    }

    private void addKeys(Invitation invitation) {
        String name = invitation.id().name();
        if (invitation.keyFiles().isEmpty()) {
            require(keys == null, "omit --keys: no recovery has made key files for " + name);
            return;
        }
        require(
                keys != null,
                "the recovery has made key files for " + name + ", which no invitation contains. Copy the directory "
                        + FirstMembers.keyDirectory(name) + " to this host, and name it with --keys");
        InvitedHome.addKeys(invitation, environment.path(keys));
    }
}
