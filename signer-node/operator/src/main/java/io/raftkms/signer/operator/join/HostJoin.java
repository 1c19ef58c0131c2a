package io.raftkms.signer.operator.join;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberSettings.Member;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.peer.WelcomeCalls;
import io.raftkms.consensus.ratis.PortBinding;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.consensus.tls.InvitedTls;
import io.raftkms.signer.admin.api.Welcome;
import io.raftkms.signer.admin.calls.Poller;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.home.keys.HostKeyFile;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.homes.HomeInPlace;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.Invitation;
import io.raftkms.signer.operator.homes.InvitedHome;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.RootCommand;
import io.raftkms.signer.operator.init.MemberArgument;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Creates a member's home from an invitation, and starts its service. It runs as the home's owner, and may be repeated. */
@NullMarked
public final class HostJoin {
    private static final Duration ANSWER = Duration.ofSeconds(10);

    private static final String EVERY_ADDRESS = "0.0.0.0";

    private final Invitation invitation;
    private final Path home;
    private final Environment environment;
    private final PrintWriter err;
    private final List<String> warnings = new ArrayList<>();
    private Optional<Member> predecessor = Optional.empty();
    private Optional<String> unchecked = Optional.empty();

    public HostJoin(Invitation invitation, Path home, Environment environment, PrintWriter err) {
        this.invitation = invitation;
        this.home = home;
        this.environment = environment;
        this.err = err;
    }

    /**
     * @param start from {@link MemberService#prepareStart}; null without a service
     * @param joined is told before the home counts as finished, so that an interrupted command reports again
     */
    public void run(Optional<MemberService> service, @Nullable RootCommand start, BiConsumer<JoinReport, Member> joined)
            throws IOException {
        try (HomeInPlace place = HomeInPlace.open(home)) {
            Configuration configuration = create(place, service.isPresent());
            JoinReport report = JoinReport.of(
                    configuration,
                    invitation.forFirstMember(),
                    service.isPresent(),
                    hostFingerprint(home),
                    predecessor,
                    warnings);
            warnings.forEach(warning -> err.println("warning: " + warning));
            unchecked.ifPresent(why -> err.println("note: " + why));
            err.flush();
            service.ifPresent(unit -> unit.start(start, environment.poller(), "member", () -> answers(configuration)));
            joined.accept(report, configuration.cluster().orElseThrow().self());
            place.finish();
        }
    }

    /** Creates the home, or completes that of an interrupted attempt. */
    private Configuration create(HomeInPlace place, boolean starts) throws IOException {
        boolean resumed = place.wasInterrupted();
        if (!resumed) {
            write(place.draft(), starts);
        }
        place.publish();
        Configuration configuration = configuration(home);
        if (resumed) {
            requireSameMember(configuration);
            warnings.add("an earlier attempt has already created this home, so the command continued with it");
        }
        return configuration;
    }

    /** Writes the whole home into the draft, and checks that the member could start with it. */
    private void write(Path draft, boolean starts) throws IOException {
        InvitedHome made = new InvitedHome(invitation, draft);
        InvitedTls tls;
        try {
            tls = made.unpack(environment.clock());
        } catch (MemberFaultException e) {
            throw new CommandException(
                    e.fault(),
                    "the invitation's certificate cannot be used: "
                            + String.valueOf(e.getMessage()).replace(draft + "/", ""),
                    "check the clocks of this host and of the machine with the CA, and create a new invitation.");
        }
        ClusterSurvey survey = ask(tls);
        Optional<Member> answered = Optional.empty();
        if (invitation.forFirstMember()) {
            survey.requireUnused(invitation.id());
        } else {
            ClusterSurvey.Found found = survey.forNewMember(invitation.self());
            made.configure(found.members(), found.like(), found.welcome(), found.revoked());
            predecessor = found.predecessor();
            answered = Optional.of(found.like());
            if (!invitation.listener() && !invitation.id().isWitness()) {
                found.ownSettings().forEach(table -> warnings.add(notCopied(table)));
            }
        }
        ClusterSettings cluster = configuration(draft).cluster().orElseThrow();
        checkPorts(cluster, starts, answered);
        List<Member> others = cluster.members().stream()
                .filter(other -> !other.equals(cluster.self()))
                .toList();
        warnings.addAll(survey.warningsAbout(others));
        unchecked = survey.whyUnchecked(others);
        hostFingerprint(draft);
    }

    private ClusterSurvey ask(InvitedTls tls) {
        List<SocketAddressText> contacts = invitation.contacts().stream()
                .flatMap(contact -> SocketAddressText.split(contact).stream())
                .toList();
        try (WelcomeCalls calls = new WelcomeCalls(tls, ANSWER)) {
            Poller.Wait wait = environment.poller().start(ANSWER);
            ClusterSurvey survey = ClusterSurvey.of(contacts, calls::ask);
            while (!invitation.forFirstMember() && survey.isUnsettled() && wait.again()) {
                survey = ClusterSurvey.of(contacts, calls::ask);
            }
            return survey;
        }
    }

    private String notCopied(String table) {
        return table.equals(Welcome.CHAINS)
                ? "other members define chains in their raftkms.toml, and this member cannot sign for those chains."
                        + " Before you add this member, move the chains into the cluster with `"
                        + Remedy.named("chain adopt") + "`"
                : "other members have " + table + " in their raftkms.toml. These settings can contain secrets, so they"
                        + " were not copied. Before you add this member, put them into "
                        + home.resolve(HomeLayout.CONFIGURATION) + ", and restart this member";
    }

    /**
     * Finds an invitation that went to the wrong host. A home that is not started here may be meant for a container.
     *
     * @param answered a current member; empty for a first member
     */
    private void checkPorts(ClusterSettings cluster, boolean starts, Optional<Member> answered) {
        Member self = cluster.self();
        try {
            new PortBinding("Raft", cluster.bindHost(), self.raftPort()).requireFree(false);
            new PortBinding("peer", cluster.bindHost(), self.peerPort()).requireFree(false);
        } catch (MemberFaultException e) {
            String ports = "port " + self.raftPort() + " or " + self.peerPort();
            boolean inUse = e.fault() == MessageCode.PORT_IN_USE;
            boolean elsewhere = !inUse && !SocketAddressText.isEveryAddress(cluster.bindHost());
            String detail = inUse
                    ? "another process uses " + ports + " on " + cluster.bindHost()
                    : "member " + self.id().name() + " cannot listen on " + cluster.bindHost() + ", " + ports
                            + (elsewhere ? ". That is probably not an address of this host" : "");
            if (!starts) {
                warnings.add(detail
                        + (elsewhere
                                ? ". Behind NAT, set bind = \"" + EVERY_ADDRESS + "\" under [cluster] in "
                                        + home.resolve(HomeLayout.CONFIGURATION)
                                : ""));
                return;
            }
            throw new CommandException(e.fault(), detail, elsewhere ? behindNat(answered) : otherPorts(inUse));
        }
    }

    private Advice behindNat(Optional<Member> answered) {
        Remedy invite = Remedy.local("cluster invite")
                .with(MemberArgument.of(invitation.plan(), Optional.of(EVERY_ADDRESS)), "--ca", Placeholder.DIR)
                .withIf(answered.isPresent() && invitation.listener(), "--listener")
                .with(answered.map(member -> List.of("--via", SocketAddressText.join(member.host(), member.peerPort())))
                        .orElse(List.of()));
        return Advice.of(
                "check that this is the right host. If it is behind NAT, forward both ports to it. Then join with the"
                        + " output of this command, where DIR is the CA's directory: ",
                invite);
    }

    /** The other first members have this member's ports in their files, so an invitation cannot change them. */
    private Advice otherPorts(boolean inUse) {
        return Advice.of(
                inUse ? "stop that process. Or " : "",
                invitation.forFirstMember()
                        ? "create the cluster again with `" + Remedy.named("cluster init") + "`, and"
                        : "create a new invitation, and",
                " give the member free ports above 1023.");
    }

    /** Reads the configuration in a directory, as the member will read it in its home. */
    private Configuration configuration(Path directory) throws IOException {
        Path file = home.resolve(HomeLayout.CONFIGURATION);
        String text = SavedFile.text(directory.resolve(HomeLayout.CONFIGURATION));
        Configuration configuration = ConfigurationFile.parse(text, file)
                .requireMember(problems -> new CommandException(Problem.failures(file, problems)))
                .configuration();
        if (configuration.cluster().isEmpty()) {
            throw new CommandException(MessageCode.NO_CLUSTER_TABLE, file + " has no [cluster] table");
        }
        return configuration;
    }

    /** A repeated pipe brings a new invitation with a new id, so the id may differ. */
    private void requireSameMember(Configuration existing) {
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
    private Optional<String> hostFingerprint(Path directory) throws IOException {
        return invitation.id().isWitness()
                ? Optional.empty()
                : Optional.of(HostKeyFile.beside(directory.resolve(HomeLayout.CERTIFICATE_KEY), environment.random())
                        .open()
                        .fingerprint());
    }

    private boolean answers(Configuration configuration) {
        try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err)) {
            connection.members(List.of());
            return true;
        } catch (CommandException _) {
            return false;
        }
    }

    /** The failure for a directory that is in use. */
    public static CommandException occupied(Path home) {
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
