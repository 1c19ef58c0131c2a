package io.raftkms.signer.operator.cluster;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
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
import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.ExistingMembers;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.init.MemberPlans;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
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
}
