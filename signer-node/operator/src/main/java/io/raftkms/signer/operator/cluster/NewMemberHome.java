package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.HttpModel;
import io.raftkms.signer.operator.homes.JoiningHome;
import io.raftkms.signer.operator.homes.JoiningHome.Missing;
import io.raftkms.signer.operator.homes.JoiningHome.MissingShareFile;
import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.ExistingMembers;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.init.MemberPlans;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The first step of adding a member without an invitation. It runs where the CA's key is; no member has to run there. */
@NullMarked
public final class NewMemberHome {
    /**
     * What {@code --json} prints.
     *
     * @param home path of the new member's home
     * @param member the member as the argument for the second command
     * @param missingKeys consensus keys that must be imported before the member starts
     * @param missingIdentities identity keys for noise:// that must be copied from a member before it starts
     * @param next the command to run on a member of the cluster
     * @param missingShareFiles share files without a share that must be made before it starts
     * @param repair for a threshold key: the command that gives it a share once it is added; else null
     */
    public record Made(
            String home,
            String member,
            List<String> missingKeys,
            List<String> missingIdentities,
            String next,
            List<String> missingShareFiles,
            @Nullable String repair) {}

    public record Created(Made made, Missing missing) {}

    private final JoinGoal goal;
    private final MemberArgument argument;
    private final boolean listener;
    private final Configuration like;
    private final Environment environment;

    /**
     * @param like configuration of an existing member of the cluster
     * @throws IllegalArgumentException if the new member's address is malformed
     */
    public NewMemberHome(JoinGoal goal, Configuration like, Environment environment) {
        this.goal = goal;
        // The new member has to know those that were added after the other one's file was written.
        this.like = like.withSavedMembers();
        this.argument = goal.address();
        this.listener = goal.listener();
        this.environment = environment;
    }

    /** @throws IllegalArgumentException if the new member's role or ports do not fit; the message says what to write instead */
    public Created create(Path authority, Path out, Duration validity) {
        ClusterSettings cluster = like.cluster()
                .orElseThrow(() -> new CommandException(
                        MessageCode.NO_CLUSTER_TABLE,
                        like.file() + " has no [cluster] table, so there is no cluster to join"));
        if (cluster.members().stream().anyMatch(one -> one.id().name().equals(argument.name()))) {
            throw new CommandException(
                    MessageCode.GROUP_CHANGE_FAILED,
                    "a member named " + argument.name()
                            + " is already configured: give the new member a different name");
        }
        if (listener && argument.witness()) {
            throw new IllegalArgumentException("a witness has a Raft vote, so it cannot be a --listener");
        }
        if (like.isWitness() && !listener && !argument.witness()) {
            throw new IllegalArgumentException(
                    like.file() + " belongs to a witness, and lists no validator nodes or keys. Use -c with the"
                            + " file of a member that has keys");
        }
        Path home = environment.path(out);
        Path ca = environment.path(authority);
        // The places where homes usually are: next to a known home, next to the new one, next to the CA, and here.
        List<Path> directories = Stream.of(
                        like.home().getParent(), home.getParent(), ca.getParent(), environment.directory())
                .filter(Objects::nonNull)
                .toList();
        ExistingMembers known = new ExistingMembers(like, directories);
        MemberPlan planned =
                new MemberPlans(environment.random()).planBeside(known.configured(), known.others(), argument);
        List<String> hosts = Stream.concat(cluster.members().stream().map(one -> one.host()), Stream.of(planned.host()))
                .toList();
        MemberPlan plan = HttpModel.like(like).passTo(planned, hosts);
        Missing missing = write(plan, ca, home, validity);
        String member = plan.id() + "=" + SocketAddressText.bracketed(plan.host()) + ":" + plan.raftPort() + ","
                + plan.peerPort();
        Made made = new Made(
                home.toString(),
                member,
                missing.keys().stream().map(Path::toString).toList(),
                listener || argument.witness() ? List.of() : NoiseIdentities.missing(like, home),
                goal.secondStep(member).at(HomeLayout.ANY_CONFIGURATION).toString(),
                missing.shareFiles().stream()
                        .map(file -> file.path().toString())
                        .toList(),
                missing.repair()
                        ? Remedy.run("cluster shares repair")
                                .with(argument.name())
                                .at(HomeLayout.ANY_CONFIGURATION)
                                .toString()
                        : null);
        return new Created(made, missing);
    }

    private Missing write(MemberPlan plan, Path ca, Path home, Duration validity) {
        try {
            AuthorityDirectory authority = AuthorityDirectory.open(ca, environment.clock(), environment.random());
            String of = authority.authority().clusterId();
            String cluster = like.cluster().orElseThrow().id();
            if (!of.equals(cluster)) {
                throw new CommandException(
                        MessageCode.CA_UNUSABLE, ca + " is the CA of cluster " + of + ", not of " + cluster);
            }
            return JoiningHome.write(authority, like, plan, listener, validity, environment.random(), home);
        } catch (UnusableMaterialException e) {
            throw new CommandException(MessageCode.CA_UNUSABLE, e.getMessage(), e);
        } catch (IOException e) {
            throw Text.notWritten(home, e);
        }
    }

    /** The file of a member on another host is only a copy here, so the path of the packaged service is assumed. */
    private static String fileOnHost(Configuration member) {
        return SocketAddressText.isLoopback(
                        member.cluster().orElseThrow().self().host())
                ? member.file().toString()
                : HomeLayout.PACKAGED_CONFIGURATION;
    }

    /** Prints what is left to do. */
    public void print(Created created, PrintWriter out) {
        Made made = created.made();
        Missing missing = created.missing();
        String home = Text.shellWord(Path.of(made.home()));
        boolean local = SocketAddressText.isLoopback(argument.host());
        Path homeOnHost = Path.of(local ? made.home() : "raftkms-" + argument.name());
        int step = 1;
        out.println("The home of " + made.member() + " is in " + made.home()
                + ". The running cluster is unchanged. Complete the steps below. If a member's home is in a"
                + " different place, adjust the path after -c.");
        for (String key : made.missingKeys()) {
            out.println("  " + step++ + ". Give the new member the consensus key: "
                    + Remedy.local("softsign import")
                            .with(
                                    "priv_validator_key.json",
                                    Path.of(made.home()).resolve(key)));
        }
        for (MissingShareFile file : missing.shareFiles()) {
            out.println("  " + step++ + ". " + emptyShareStep(file, Path.of(made.home())));
        }
        for (String key : made.missingIdentities()) {
            out.println("  " + step++ + ". Copy " + key
                    + " from an existing member to the same path on the new member. A node on"
                    + " noise:// accepts only this identity key.");
        }
        if (!local) {
            boolean signs = !listener && !argument.witness();
            out.println("  " + step++ + ". Copy the home: scp -rp " + home + " "
                    + Text.shellWord(SocketAddressText.bracketed(argument.host()) + ":" + homeOnHost)
                    + "\n     On the new host, open ports " + argument.raftPort() + " and " + argument.peerPort()
                    + " to the other members only"
                    + (signs ? ", and " + argument.peerPort() + " to every relay." : "."));
        }
        if (!listener
                && !argument.witness()
                && like.pushedKeys().passphraseFile().isPresent()) {
            out.println("  " + step++ + ". On the new host, create the file that passphrase_file under"
                    + " [pushed_keys] names, with mode 0600. Write a passphrase into the file. The member uses"
                    + " this passphrase to encrypt the keys that it receives.");
        }
        out.println("  " + step++ + ". Start the new member on its host: "
                + Remedy.run("start").at(homeOnHost.resolve(HomeLayout.CONFIGURATION)));
        String next = made.next().replace(HomeLayout.ANY_CONFIGURATION, Text.shellWord(fileOnHost(like)));
        if (made.repair() == null) {
            out.println("  " + step + ". On a member of the cluster: " + next);
            return;
        }
        // A member gets a share only once it belongs to the cluster, and replaces another only once it has one.
        String add = Remedy.run("cluster add")
                .with(made.member())
                .at(fileOnHost(like))
                .toString();
        out.println("  " + step++ + ". On a member of the cluster: " + add);
        out.println("  " + step++
                + ". The new member has no key share yet. Never copy another member's share to it. "
                + (add.equals(next)
                        ? "If the previous step recommends a higher threshold, follow that" + " advice. Otherwise, on"
                        : "On")
                + " as many other members as the threshold requires, run: "
                + Remedy.run("cluster shares repair").with(argument.name()).at(fileOnHost(like)));
        if (!add.equals(next)) {
            out.println("  " + step + ". On a member of the cluster: " + next);
        }
    }

    private static String emptyShareStep(MissingShareFile file, Path home) {
        Remedy create = file.like()
                .map(like -> Remedy.local("softsign empty-share")
                        .with(
                                "--threshold",
                                like.threshold(),
                                "--public-key",
                                like.publicKey().hex())
                        .withIf(like.salt().isPresent(), "--encrypt"))
                .orElse(Remedy.local("softsign empty-share")
                        .with("--threshold", Placeholder.NUMBER, "--public-key", Placeholder.PUBLIC_KEY));
        return "Create the new member's share file" + (file.path().isAbsolute() ? ", on its host" : "")
                + ": " + create.with(home.resolve(file.path()))
                + (file.like().isPresent()
                        ? ""
                        : ". On another member, "
                                + Remedy.local("softsign show").with(file.path())
                                + " prints both values. Add --encrypt if the shares are encrypted.");
    }
}
