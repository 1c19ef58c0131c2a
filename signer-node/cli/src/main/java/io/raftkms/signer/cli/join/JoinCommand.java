package io.raftkms.signer.cli.join;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings.Member;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.HostPort;
import io.raftkms.consensus.peer.WelcomeCalls;
import io.raftkms.consensus.ratis.PortBinding;
import io.raftkms.consensus.tls.InvitedTls;
import io.raftkms.signer.admin.api.Welcome;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.sudo.Account;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.ConfigurationReading;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.home.keys.HostKeyFile;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.homes.FirstMembers;
import io.raftkms.signer.operator.homes.HomeInPlace;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.Invitation;
import io.raftkms.signer.operator.homes.InvitationText;
import io.raftkms.signer.operator.homes.InvitedHome;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.RootCommand;
import io.raftkms.signer.operator.join.ClusterSurvey;
import io.raftkms.signer.operator.join.MemberService;
import io.raftkms.signer.operator.text.Text;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms join}. Root reads the operator's files and starts the service; the home's owner does the rest. */
@Command(
        name = "join",
        description = {
            "Make this host a member: create its home from the output of `cluster invite`, and start the service.",
            "The command never overwrites a home. If it fails or is interrupted, run it again. If no systemd service"
                    + " uses the home, the command prints how to start the member."
        },
        exitCodeList = {
            ExitHelp.OK + "the home was created",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the member's configuration would have errors",
            ExitHelp.FILE + "the directory is not empty or cannot be written, or a file cannot be read",
            ExitHelp.KEY + "--keys names the key files of another member",
            ExitHelp.TLS + "the invitation is incomplete, damaged or expired",
            ExitHelp.ENVIRONMENT + "this host does not have the member's address, or a port is in use",
            ExitHelp.WRONG_PLACE + "the service did not start, or the members run an older release",
            ExitHelp.STATE + "the invitation was already used",
            ExitHelp.REFUSED + "another member has this name or address",
            ExitHelp.NO_LEADER + "no majority of the members answered"
        })
public final class JoinCommand extends BaseCommand {
    private static final Duration ANSWER = Duration.ofSeconds(10);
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
                    + Environment.PACKAGED_HOME + ".")
    private Path directory;

    @Option(
            names = "--keys",
            paramLabel = "DIR",
            description = "After a recovery, copy this member's key files from the directory that `cluster recover"
                    + " --invite` created for it.")
    private Path keys;

    @Mixin
    private ResultOption result;

    private final List<String> warnings = new ArrayList<>();
    private Optional<Member> predecessor = Optional.empty();

    JoinCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        Path home = Optional.ofNullable(environment.path(directory))
                .or(environment::packagedHome)
                .orElseThrow(() -> usage("Missing required option: '--home=DIR'"));
        Optional<MemberService> service = MemberService.of(home.resolve(HomeLayout.CONFIGURATION));
        try (Invitation invitation = read();
                RootCommand start = service.isPresent() ? service.get().prepareStart() : null) {
            addKeys(invitation);
            if (MemberService.isRoot() && environment.packagedHome().equals(Optional.of(home))) {
                HomeInPlace.giveTo(SERVICE_USER, home);
            }
            // The home's owner could place links there, which root must not follow.
            Account.becomeOwnerOf(home);
            try (HomeInPlace place = HomeInPlace.open(home)) {
                Configuration configuration = create(invitation, place, home, service.isPresent());
                JoinReport report = JoinReport.of(
                        configuration,
                        invitation.forFirstMember(),
                        service.isPresent(),
                        hostFingerprint(invitation, home),
                        predecessor,
                        warnings);
                warnings.forEach(warning -> say("warning: " + warning));
                service.ifPresent(unit -> unit.start(start, () -> answers(configuration)));
                result.print(
                        report,
                        out -> report.print(
                                out, configuration.cluster().orElseThrow().self()));
                place.finish();
            }
        } catch (FileAlreadyExistsException e) {
            throw occupied(home);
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

    private Invitation read() {
        try {
            if (file == null || file.toString().equals("-")) {
                if (System.console() != null) {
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

    /** Creates the home, or completes that of an interrupted attempt. */
    private Configuration create(Invitation invitation, HomeInPlace place, Path home, boolean starts)
            throws IOException {
        boolean resumed = place.wasInterrupted();
        if (!resumed) {
            write(invitation, place.draft(), home, starts);
        }
        place.publish();
        Configuration configuration = configuration(home, home);
        if (resumed) {
            requireSameMember(invitation, configuration);
            warnings.add("an earlier attempt has already created this home, so the command continued with it");
        }
        return configuration;
    }

    /** Writes the whole home into the draft, and checks that the member could start with it. */
    private void write(Invitation invitation, Path draft, Path home, boolean starts) throws IOException {
        InvitedHome made = new InvitedHome(invitation, draft);
        InvitedTls tls;
        try {
            tls = made.unpack(environment.clock());
        } catch (MemberFaultException e) {
            throw new CommandException(
                    e.fault(),
                    "the invitation's certificate cannot be used: "
                            + e.getMessage().replace(draft + "/", ""),
                    "check the clocks of this host and of the machine with the CA, and create a new invitation.");
        }
        ClusterSurvey survey = ask(invitation, tls);
        if (invitation.forFirstMember()) {
            survey.requireUnused(invitation.id());
        } else {
            ClusterSurvey.Found found = survey.forNewMember(invitation.self());
            made.configure(found.members(), found.like(), found.welcome(), found.revoked());
            predecessor = found.predecessor();
            if (!invitation.listener() && !invitation.id().isWitness()) {
                found.ownSettings().forEach(table -> warnings.add(notCopied(table, home)));
            }
        }
        checkPorts(configuration(draft, home).cluster().orElseThrow(), starts);
        hostFingerprint(invitation, draft);
    }

    private static ClusterSurvey ask(Invitation invitation, InvitedTls tls) {
        List<HostPort> contacts = invitation.contacts().stream()
                .flatMap(contact -> HostPort.parse(contact).stream())
                .toList();
        try (WelcomeCalls calls = new WelcomeCalls(tls, ANSWER)) {
            long deadline = System.nanoTime() + ANSWER.toNanos();
            ClusterSurvey survey = ClusterSurvey.of(contacts, calls::ask);
            while (!invitation.forFirstMember() && survey.isUnsettled() && System.nanoTime() - deadline < 0) {
                MemberConnection.pause();
                survey = ClusterSurvey.of(contacts, calls::ask);
            }
            return survey;
        }
    }

    private static String notCopied(String table, Path home) {
        return table.equals(Welcome.CHAINS)
                ? "other members define chains in their raftkms.toml, and this member cannot sign for those chains."
                        + " Before you add this member, move the chains into the cluster with `"
                        + Remedy.named("chain adopt") + "`"
                : "other members have " + table + " in their raftkms.toml. These settings can contain secrets, so they"
                        + " were not copied. Before you add this member, put them into "
                        + home.resolve(HomeLayout.CONFIGURATION) + ", and restart this member";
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

    /** Finds an invitation that went to the wrong host. A home that is not started here may be meant for a container. */
    private void checkPorts(ClusterSettings cluster, boolean starts) {
        Member self = cluster.self();
        try {
            new PortBinding("Raft", cluster.bindHost(), self.raftPort()).requireFree(false);
            new PortBinding("peer", cluster.bindHost(), self.peerPort()).requireFree(false);
        } catch (MemberFaultException e) {
            boolean inUse = e.fault() == MessageCode.PORT_IN_USE;
            String detail = inUse
                    ? "another process uses port " + self.raftPort() + " or " + self.peerPort() + " on "
                            + cluster.bindHost()
                    : "member " + self.id().name() + " listens on " + cluster.bindHost()
                            + ", which is not an address of this host";
            if (starts) {
                throw new CommandException(
                        e.fault(),
                        detail,
                        inUse
                                ? "stop that process, or give the member other ports."
                                : "check that this is the right host. Behind NAT, append ,listen=0.0.0.0 to the"
                                        + " member's address.");
            }
            warnings.add(detail);
        }
    }

    /** Reads the configuration in a directory, as the member will read it in its home. */
    private static Configuration configuration(Path directory, Path home) throws IOException {
        Path file = home.resolve(HomeLayout.CONFIGURATION);
        String text = Files.readString(directory.resolve(HomeLayout.CONFIGURATION), StandardCharsets.UTF_8);
        ConfigurationReading reading = ConfigurationFile.parse(text, file);
        if (reading instanceof ConfigurationReading.Invalid invalid) {
            throw new CommandException(Problem.failures(file, invalid.problems()));
        }
        Configuration configuration = ((ConfigurationReading.Valid) reading).configuration();
        if (configuration.cluster().isEmpty()) {
            throw new CommandException(MessageCode.NO_CLUSTER_TABLE, file + " has no [cluster] table");
        }
        return configuration;
    }

    /** A repeated pipe brings a new invitation with a new id, so the id may differ. */
    private static void requireSameMember(Invitation invitation, Configuration existing) {
        ClusterSettings cluster = existing.cluster().orElseThrow();
        Member self = cluster.self();
        Member wanted = invitation.self();
        if (!cluster.id().equals(invitation.clusterId())
                || !self.id().name().equals(wanted.id().name())
                || self.id().isWitness() != wanted.id().isWitness()
                || !self.equals(new Member(
                        self.id(), wanted.host(), wanted.raftPort(), wanted.peerPort(), wanted.listener()))) {
            throw occupied(existing.home());
        }
    }

    /** Creates the host key if it is missing. A witness gets no keys, so it needs none. */
    private Optional<String> hostFingerprint(Invitation invitation, Path home) throws IOException {
        return invitation.id().isWitness()
                ? Optional.empty()
                : Optional.of(HostKeyFile.beside(home.resolve(HomeLayout.CERTIFICATE_KEY), environment.random())
                        .open()
                        .fingerprint());
    }

    private boolean answers(Configuration configuration) {
        try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err())) {
            connection.members(List.of());
            return true;
        } catch (CommandException notYet) {
            return false;
        }
    }

    private static CommandException occupied(Path home) {
        return ConfigurationLocation.inHome(home)
                .map(file -> new CommandException(
                        MessageCode.FILE_EXISTS,
                        home + " is already the home of a member. Nothing was changed",
                        "if this host has already joined, `"
                                + Remedy.run("cluster cert show").at(file)
                                + "` prints its host fingerprint. To replace the member on this host, stop it and"
                                + " rename its home first."))
                .orElseGet(() -> new CommandException(
                        MessageCode.FILE_EXISTS,
                        home + " exists and is not an empty directory",
                        "move its contents away, or name another directory with --home."));
    }
}
