package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.admin.api.GroupReport;
import io.raftkms.signer.admin.calls.AdminRoute;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.cli.options.MemberPlans;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.operator.cluster.JoinGoal;
import io.raftkms.signer.operator.cluster.RemovalCheck;
import io.raftkms.signer.operator.cluster.ShareFollowUp;
import io.raftkms.signer.operator.connection.MemberConnection;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.JoiningHome;
import io.raftkms.signer.operator.homes.JoiningHome.Missing;
import io.raftkms.signer.operator.homes.JoiningHome.MissingShareFile;
import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.ExistingMembers;
import io.raftkms.signer.operator.init.JoiningMember;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.init.NewClusterReport;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms cluster add}, {@code replace} and {@code remove}: who belongs to a running cluster. */
public final class MembershipCommands {

    private static final String NEW_MEMBER =
            "The new member, as in its invitation: NAME=HOST, or NAME=HOST:RAFT,PEER for other ports.";
    private static final String OLDER_FORMS = "The older way, without an invitation: with --ca and --out, the command"
            + " creates a home for a MEMBER of the form " + MemberArgument.FORM + ", and prints the next steps. For a"
            + " MEMBER of the form " + JoiningMember.FORM + ", it only changes the membership.";

    private MembershipCommands() {}

    /**
     * What {@code cluster add} and {@code cluster replace} share: their three forms. A member that is given without its
     * id is left to {@link JoinRun}, which finishes the job. The two older forms never ask and never wait, because scripts
     * use them: with {@code --ca} and {@code --out}, the command makes a home where the CA is, and with the member's id it
     * only changes the membership.
     */
    abstract static class JoinCommand extends BaseCommand {
        @Option(
                names = "--ca",
                paramLabel = "DIR",
                description = "Use this CA directory from `cluster init` to create the new member's home."
                        + " Never store this directory on a member.")
        private Path authority;

        @Option(
                names = "--out",
                paramLabel = "DIR",
                description =
                        "Create the new member's home in this directory. The directory must be new or" + " empty.")
        private Path out;

        @Option(
                names = "--certificate-days",
                paramLabel = "DAYS",
                defaultValue = "" + CertificateAuthority.LONGEST_DAYS,
                description = "Issue the new member's certificate for this many days. Default: as long as the CA.")
        private int certificateDays;

        @Option(
                names = "--listener",
                description = "Add the member as a listener. A listener only keeps a copy of the log: it does not"
                        + " vote in Raft, hold keys or connect to nodes.")
        protected boolean listener;

        @Mixin
        private JoinOptions joining;

        @Mixin
        private ConfigurationOption config;

        @Mixin
        protected ResultOption result;

        JoinCommand(Environment environment) {
            super(environment);
        }

        /** The argument for the new member; its form depends on the step. */
        abstract String member();

        /** The words of the command line before the new member. */
        abstract Remedy command(String member);

        abstract JoinGoal goal();

        /** The second step, on a member of the cluster. */
        abstract void join(MemberConnection connection, JoiningMember joiner);

        @Override
        public Integer call() {
            require((authority == null) == (out == null), "--ca and --out must be used together");
            try {
                Configuration configuration = config.configuration();
                if (authority == null && !member().contains("#")) {
                    finish(configuration);
                    return ExitCode.OK.code();
                }
                joining.requireAbsent(this);
                if (authority == null) {
                    JoiningMember joiner = JoiningMember.parse(member());
                    try (MemberConnection connection =
                            new MemberConnection(configuration, environment.poller(), err())) {
                        join(connection, joiner);
                    }
                } else {
                    // The new member has to know those that were added after the other one's file was written.
                    makeHome(configuration.withSavedMembers(), MemberArgument.parse(member()));
                }
            } catch (IllegalArgumentException e) {
                throw usage(e.getMessage());
            }
            return ExitCode.OK.code();
        }

        private void finish(Configuration configuration) {
            JoinGoal goal = goal();
            joining.requireValid(goal, this);
            try (MemberConnection connection = new MemberConnection(configuration, environment.poller(), err())) {
                ShareFollowUp shares =
                        new ShareFollowUp(connection, connection.status(), result.asJson() ? err() : out());
                GroupReport report = joining.finish(goal, connection, environment, err());
                String done = goal.name()
                        + goal.old().map(old -> " has replaced " + old).orElse(" was added");
                String already = goal.name() + " is fully set up"
                        + goal.old()
                                .map(old -> ", and no member is named " + old)
                                .orElse("");
                result.print(report, out -> MembershipCommands.print(done, already, report, out));
                goal.old()
                        .ifPresentOrElse(
                                old -> shares.afterRemoving(old, report),
                                () -> shares.afterAdding(goal.name(), report));
            }
        }

        /** Changes the membership, on the leader. */
        final <Q> GroupReport change(MemberConnection connection, AdminRoute<Q, GroupReport> route, Q request) {
            return connection.onLeader(route, request, AdminRoute.GROUP_CHANGE_LIMIT, secondStep(member()));
        }

        /** The command that gives a new member the keys that raftkms.toml does not name; empty if it needs none. */
        final Optional<Remedy> pushStep(MemberConnection connection, JoiningMember joiner) {
            Configuration own = connection.configuration();
            boolean needed = !listener
                    && !joiner.id().isWitness()
                    && (AcceptedDefinitions.read(new DataDirectory(own.dataDirectory())).chains().values().stream()
                                    .anyMatch(chain -> !chain.removed())
                            || KeyInventory.read(own, SecretFile.ofThisProcess()).files().stream()
                                    .anyMatch(file -> !file.isConfigured()));
            String file =
                    own.isKeyless() ? HomeLayout.ANY_CONFIGURATION : own.file().toString();
            return Optional.of(Remedy.run("chain push").at(file)).filter(any -> needed);
        }

        final void sayPushStep(MemberConnection connection, JoiningMember joiner) {
            pushStep(connection, joiner)
                    .ifPresent(push -> say("Now give " + joiner.id().name()
                            + " the keys of the cluster's chains. On a member that has the keys, run: " + push));
        }

        /** The command of the second step, for the configuration file of another member. */
        final Remedy secondStep(String member) {
            return command(member).withIf(listener, "--listener");
        }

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
        record Made(
                String home,
                String member,
                List<String> missingKeys,
                List<String> missingIdentities,
                String next,
                List<String> missingShareFiles,
                String repair) {}

        /**
         * The first step. It runs where the CA's key is; no member has to run there.
         *
         * @param like configuration of an existing member of the cluster
         * @throws IllegalArgumentException if another member uses the same ports; the message says what to write instead
         */
        private void makeHome(Configuration like, MemberArgument argument) {
            require(certificateDays >= 1 && certificateDays <= 36_500, "--certificate-days must be 1 to 36500");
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
            require(!(listener && argument.witness()), "a witness has a Raft vote, so it cannot be a --listener");
            require(
                    !like.isWitness() || listener || argument.witness(),
                    like.file() + " belongs to a witness, and lists no validator nodes or keys. Use -c with the"
                            + " file of a member that has keys");
            Path home = environment.path(out);
            Path ca = environment.path(authority);
            // The places where homes usually are: next to a known home, next to the new one, next to the CA, and here.
            List<Path> directories = Stream.of(
                            like.home().getParent(), home.getParent(), ca.getParent(), environment.directory())
                    .filter(Objects::nonNull)
                    .toList();
            ExistingMembers known = new ExistingMembers(like, directories);
            MemberPlan plan =
                    new MemberPlans(environment.random()).planBeside(known.configured(), known.others(), argument);
            Missing missing = write(like, plan, ca, home);
            String member = plan.id() + "=" + SocketAddressText.bracketed(plan.host()) + ":" + plan.raftPort() + ","
                    + plan.peerPort();
            Made made = new Made(
                    home.toString(),
                    member,
                    missing.keys().stream().map(Path::toString).toList(),
                    listener || argument.witness() ? List.of() : NoiseIdentities.missing(like, home),
                    secondStep(member).at(HomeLayout.ANY_CONFIGURATION).toString(),
                    missing.shareFiles().stream()
                            .map(file -> file.path().toString())
                            .toList(),
                    missing.repair()
                            ? Remedy.run("cluster shares repair")
                                    .with(argument.name())
                                    .at(HomeLayout.ANY_CONFIGURATION)
                                    .toString()
                            : null);
            result.print(made, out -> print(made, missing, argument, like, out));
        }

        /** The file of a member on another host is only a copy here, so the path of the packaged service is assumed. */
        private static String fileOnHost(Configuration member) {
            return SocketAddressText.isLoopback(
                            member.cluster().orElseThrow().self().host())
                    ? member.file().toString()
                    : HomeLayout.PACKAGED_CONFIGURATION;
        }

        private Missing write(Configuration like, MemberPlan plan, Path ca, Path home) {
            try {
                AuthorityDirectory authority = AuthorityDirectory.open(ca, environment.clock(), environment.random());
                String of = authority.authority().clusterId();
                String cluster = like.cluster().orElseThrow().id();
                if (!of.equals(cluster)) {
                    throw new CommandException(
                            MessageCode.CA_UNUSABLE, ca + " is the CA of cluster " + of + ", not of " + cluster);
                }
                return JoiningHome.write(
                        authority, like, plan, listener, Duration.ofDays(certificateDays), environment.random(), home);
            } catch (UnusableMaterialException e) {
                throw new CommandException(MessageCode.CA_UNUSABLE, e.getMessage(), e);
            } catch (IOException e) {
                throw Text.notWritten(home, e);
            }
        }

        private void print(Made made, Missing missing, MemberArgument argument, Configuration like, PrintWriter out) {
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
                            ? "If the previous step recommends a higher threshold, follow that"
                                    + " advice. Otherwise, on"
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

    /** {@code raftkms cluster add}. */
    @Command(
            name = "add",
            description = {
                "Add a new member while signing continues. Run this command on a member, after `join` on the new"
                        + " host.",
                "The command waits for the new member, asks you to compare its host fingerprint, adds it, and sends"
                        + " it the keys. With threshold keys, it also names the holders that must consent to a new"
                        + " share, and waits for them. If the command is interrupted, run it again.",
                OLDER_FORMS
            },
            exitCodeList = {
                ExitHelp.OK + "the change is complete, or was already made",
                ExitHelp.WRONG_USAGE,
                "10-13:the configuration, directory or CA cannot be used, or keys or shares are still missing",
                ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
                ExitHelp.REFUSED + "refused: invalid membership change, or too few voters would be up to date",
                ExitHelp.NO_LEADER
                        + "there was no answer, another change is in progress, or the outcome is unknown:"
                        + " run the command again"
            })
    public static final class ClusterAddCommand extends JoinCommand {
        @Parameters(paramLabel = "MEMBER", description = NEW_MEMBER)
        private String member;

        ClusterAddCommand(Environment environment) {
            super(environment);
        }

        @Override
        String member() {
            return member;
        }

        @Override
        Remedy command(String member) {
            return Remedy.run("cluster add").with(member);
        }

        @Override
        JoinGoal goal() {
            return new JoinGoal(member, Optional.empty(), listener, false);
        }

        @Override
        void join(MemberConnection connection, JoiningMember joiner) {
            ShareFollowUp shares = new ShareFollowUp(connection, connection.status(), result.asJson() ? err() : out());
            GroupReport report = change(connection, AdminRoute.ADD_MEMBER, joiner.request(listener));
            String name = joiner.id().name();
            result.print(
                    report,
                    out -> MembershipCommands.print(name + " was added", name + " is already a member", report, out));
            sayPushStep(connection, joiner);
            if (!listener) {
                shares.afterAdding(name, report);
            }
        }
    }

    /** {@code raftkms cluster replace}. */
    @Command(
            name = "replace",
            description = {
                "Replace a member while signing continues. Run this command on a member, after `join` on the new"
                        + " host.",
                "The command waits for the new member, asks you to compare its host fingerprint, adds it, and sends"
                        + " it the keys. It then moves leadership away from the old member, and removes that member."
                        + " With threshold keys, it finally names the holders that must consent to a new share, and"
                        + " waits for them. If the command is interrupted, run it again.",
                OLDER_FORMS + " The old member must then not be the leader."
            },
            exitCodeList = {
                ExitHelp.OK + "the change is complete, or was already made",
                ExitHelp.WRONG_USAGE,
                "10-13:the configuration, directory or CA cannot be used, too few shares would be left, or keys or"
                        + " shares are still missing",
                ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
                ExitHelp.REFUSED + "refused: invalid membership change, or too few voters would be up to date",
                ExitHelp.NO_LEADER
                        + "there was no answer, another change is in progress, or the outcome is unknown:"
                        + " run the command again"
            })
    public static final class ClusterReplaceCommand extends JoinCommand {
        @Parameters(index = "0", paramLabel = "OLD", description = "The name of the member to replace.")
        private String old;

        @Parameters(index = "1", paramLabel = "MEMBER", description = NEW_MEMBER)
        private String member;

        @Mixin
        private NoSpareOption noSpare;

        ClusterReplaceCommand(Environment environment) {
            super(environment);
        }

        @Override
        String member() {
            return member;
        }

        @Override
        Remedy command(String member) {
            return Remedy.run("cluster replace").with(old, member, noSpare.arguments());
        }

        @Override
        JoinGoal goal() {
            return new JoinGoal(
                    member, Optional.of(old), listener, !noSpare.arguments().isEmpty());
        }

        @Override
        void join(MemberConnection connection, JoiningMember joiner) {
            ClusterReport before = connection.awaitLeader();
            if (old.equals(before.leader())) {
                throw new CommandException(MessageCode.GROUP_LEADER_STAYS, old + " is the leader; nothing was changed");
            }
            requireOneOfBoth(connection, before, joiner);
            if (listener || joiner.id().isWitness()) {
                // The leader checks this too, but only after the new member was added.
                RemovalCheck leader = request -> change(connection, AdminRoute.CHECK_REMOVAL, request);
                leader.require(noSpare.request(old, null), before);
            }
            String name = joiner.id().name();
            GroupReport added = change(connection, AdminRoute.ADD_MEMBER, joiner.request(listener));
            GroupReport removed = removeOld(connection, joiner);
            GroupReport report = removed.after(added);
            result.print(
                    report,
                    out -> MembershipCommands.print(
                            name + " has replaced " + old,
                            name + " is already a member, and no member is named " + old + ": nothing to replace",
                            report,
                            out));
            if (!added.already()) {
                sayPushStep(connection, joiner);
            }
            new ShareFollowUp(connection, before, result.asJson() ? err() : out()).afterRemoving(old, report);
        }

        private GroupReport removeOld(MemberConnection connection, JoiningMember joiner) {
            String successor =
                    listener || joiner.id().isWitness() ? null : joiner.id().name();
            try {
                return change(connection, AdminRoute.REMOVE_MEMBER, noSpare.request(old, successor));
            } catch (CommandException refused) {
                CommandException.Failure first = refused.failures().get(0);
                Optional<Remedy> push = pushStep(connection, joiner);
                if (first.code() != MessageCode.SUCCESSOR_LACKS_KEYS || push.isEmpty()) {
                    throw refused;
                }
                throw new CommandException(
                        first.code(),
                        first.detail(),
                        Advice.of(
                                "Give " + successor
                                        + " the keys, and then repeat this command. For chains in raftkms.toml,"
                                        + " import the keys on the new member. For chains defined in the cluster,"
                                        + " run this on a member that has their keys: ",
                                push.get()));
            }
        }

        /** Without this, a mistyped name would add the new member and remove nobody. */
        private void requireOneOfBoth(MemberConnection connection, ClusterReport now, JoiningMember joiner) {
            boolean either = now.members().stream()
                    .anyMatch(one ->
                            one.name().equals(old) || joiner.id().toString().equals(one.name() + "#" + one.nonce()));
            if (!either) {
                throw new CommandException(
                        MessageCode.GROUP_CHANGE_FAILED,
                        "no member is named " + old + "; nothing was changed",
                        Advice.of(
                                "check the name in " + Remedy.named("cluster status") + ". If " + old
                                        + " was already removed, run: ",
                                Remedy.run("cluster add").with(member).withIf(listener, "--listener")));
            }
        }
    }

    /** {@code raftkms cluster remove}. */
    @Command(
            name = "remove",
            description = {
                "Permanently remove a member from a running cluster.",
                "The removed member exits, and must not be started again. Signing continues."
            },
            exitCodeList = {
                ExitHelp.OK + "the change is complete, or was already made",
                ExitHelp.WRONG_USAGE,
                "10-11:the configuration, CA or directory cannot be used",
                ExitHelp.KEY + "too few shares would be left",
                ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
                ExitHelp.REFUSED + "refused: invalid membership change, or too few voters would be up to date",
                ExitHelp.NO_LEADER
                        + "there was no answer, another change is in progress, or the outcome is unknown:"
                        + " run the command again"
            })
    public static final class ClusterRemoveCommand extends BaseCommand {
        @Parameters(paramLabel = "NAME", description = "The name of the member to remove.")
        private String name;

        @Mixin
        private NoSpareOption noSpare;

        @Mixin
        private ConfigurationOption config;

        @Mixin
        private ResultOption result;

        ClusterRemoveCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            try (MemberConnection connection =
                    new MemberConnection(config.configuration(), environment.poller(), err())) {
                ShareFollowUp shares =
                        new ShareFollowUp(connection, connection.status(), result.asJson() ? err() : out());
                GroupReport report = connection.onLeader(
                        AdminRoute.REMOVE_MEMBER,
                        noSpare.request(name, null),
                        AdminRoute.GROUP_CHANGE_LIMIT,
                        Remedy.run("cluster remove").with(name, noSpare.arguments()));
                result.print(
                        report,
                        out -> print(
                                name + " was removed",
                                "no member is named " + name + ": nothing to remove",
                                report,
                                out));
                shares.afterRemoving(name, report);
            }
            return ExitCode.OK.code();
        }
    }

    /**
     * Prints what a command has changed.
     *
     * @param done what the command did
     * @param already what to say instead if there was nothing left to do
     */
    private static void print(String done, String already, GroupReport report, PrintWriter out) {
        List<String> witnesses = report.witnesses() == null ? List.of() : report.witnesses();
        out.println((report.already() ? already : done + " in " + report.milliseconds() + " ms") + ". Voters: "
                + String.join(", ", report.voters())
                + (witnesses.isEmpty() ? "" : "; witnesses among them: " + String.join(", ", witnesses))
                + (report.listeners().isEmpty() ? "" : "; listeners: " + String.join(", ", report.listeners())));
        if (report.already()) {
            return;
        }
        if (!witnesses.isEmpty() && report.voters().size() - witnesses.size() == 1) {
            out.println(NewClusterReport.ONE_WITH_KEY);
        }
        if (report.voters().size() % 2 == 0) {
            out.println(NewClusterReport.evenNumber(report.voters().size())
                    + " Add or remove a member to reach an odd number.");
        }
        out.println("The members save the new membership, so you do not need to edit raftkms.toml. `cluster"
                + " status` warns if a member cannot save it.");
    }
}
