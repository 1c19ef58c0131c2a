package io.raftkms.signer.cli.cluster;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.cli.connection.ConfigurationOption;
import io.raftkms.signer.cli.connection.MemberConnection;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.Environment;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.console.Text;
import io.raftkms.signer.cli.home.AuthorityDirectory;
import io.raftkms.signer.cli.home.ClusterHomes.MemberPlan;
import io.raftkms.signer.cli.home.JoiningHome;
import io.raftkms.signer.cli.home.JoiningHome.Missing;
import io.raftkms.signer.cli.home.JoiningHome.MissingShareFile;
import io.raftkms.signer.cli.home.NoiseIdentities;
import io.raftkms.signer.cli.home.UnusableMaterialException;
import io.raftkms.signer.cli.init.ExistingMembers;
import io.raftkms.signer.cli.init.JoiningMember;
import io.raftkms.signer.cli.init.MemberArgument;
import io.raftkms.signer.cli.init.MemberPlans;
import io.raftkms.signer.cli.init.NewClusterCommand;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.service.admin.GroupCommands;
import io.raftkms.signer.service.admin.SpareShares;
import io.raftkms.signer.service.api.GroupReport;
import io.raftkms.signer.service.calls.AdminRoute;
import io.raftkms.signer.service.definitions.AcceptedDefinitions;
import io.raftkms.signer.service.report.ClusterReport;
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
final class MembershipCommands {
    private MembershipCommands() {}

    /**
     * What {@code cluster add} and {@code cluster replace} share: their two steps. With {@code --ca} and {@code --out}, the
     * command makes a home, where the CA is. Without them, it changes the membership, on any member. The steps are
     * separate for two reasons. The CA's key must never be on a member. And a new member must run with its keys before it
     * gets a vote, since it may have to lead at once.
     */
    abstract static class JoinCommand extends BaseCommand {
        @Option(
                names = "--ca",
                paramLabel = "DIR",
                description =
                        "To create the home: the ca directory of `cluster init`, which is never stored on a member.")
        private Path authority;

        @Option(
                names = "--out",
                paramLabel = "DIR",
                description = "To create the home: its directory, which must be new or empty.")
        private Path out;

        @Option(
                names = "--certificate-days",
                paramLabel = "DAYS",
                defaultValue = "730",
                description = "Validity of the new member's certificate: ${DEFAULT-VALUE} days.")
        private int certificateDays;

        @Option(
                names = "--listener",
                description = "The member is a listener: it replicates the log, but has no vote, no keys and no links.")
        protected boolean listener;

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
        abstract String commandWords();

        /** The second step, on a member of the cluster. */
        abstract void join(MemberConnection connection, JoiningMember joiner);

        @Override
        public Integer call() {
            require((authority == null) == (out == null), "--ca and --out go together");
            try {
                Configuration configuration = config.configuration();
                if (authority == null) {
                    JoiningMember joiner = JoiningMember.parse(member());
                    try (MemberConnection connection = new MemberConnection(configuration, err())) {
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

        /** Changes the membership, on the leader. */
        final <Q> GroupReport change(MemberConnection connection, AdminRoute<Q, GroupReport> route, Q request) {
            return connection.onLeader(route, request, GroupCommands.LIMIT, file -> secondStep(member(), file));
        }

        /** The command that gives a new member the keys of defined chains; empty if it needs none. */
        final Optional<String> pushStep(MemberConnection connection, JoiningMember joiner) {
            Configuration own = connection.configuration();
            boolean needed = !listener
                    && !joiner.id().isWitness()
                    && AcceptedDefinitions.read(new DataDirectory(own.dataDirectory())).chains().values().stream()
                            .anyMatch(chain -> !chain.removed());
            String file = own.isKeyless() ? "HOME/raftkms.toml" : Text.shellWord(own.file());
            return Optional.of("raftkms chain push -c " + file).filter(any -> needed);
        }

        final void sayPushStep(MemberConnection connection, JoiningMember joiner) {
            pushStep(connection, joiner)
                    .ifPresent(push -> say("Now give " + joiner.id().name()
                            + " the keys of the cluster's chains. On a member that has them, run: " + push));
        }

        /** The command of the second step, for the configuration file of another member. */
        final String secondStep(String member, String file) {
            return "raftkms cluster " + commandWords() + " " + Text.shellWord(member) + (listener ? " --listener" : "")
                    + " -c " + file;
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
            require(certificateDays >= 1 && certificateDays <= 36_500, "--certificate-days is 1 to 36500");
            ClusterSettings cluster = like.cluster()
                    .orElseThrow(() -> new CommandException(
                            MessageCode.NO_CLUSTER_TABLE, like.file() + " has no [cluster] to join"));
            if (cluster.members().stream().anyMatch(one -> one.id().name().equals(argument.name()))) {
                throw new CommandException(
                        MessageCode.GROUP_CHANGE_FAILED,
                        "a member named " + argument.name() + " is already configured: give the new one another name");
            }
            require(!(listener && argument.witness()), "a witness votes, so it cannot be a --listener");
            require(
                    !like.isWitness() || listener || argument.witness(),
                    like.file()
                            + " is of a witness and names no validator nodes or keys: give -c the file of a member with keys");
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
                    secondStep(member, "HOME/raftkms.toml"),
                    missing.shareFiles().stream()
                            .map(file -> file.path().toString())
                            .toList(),
                    missing.repair()
                            ? "raftkms cluster shares repair " + argument.name() + " -c HOME/raftkms.toml"
                            : null);
            result.print(made, out -> print(made, missing, argument, like, out));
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
            int step = 1;
            out.println(
                    "The home of " + made.member() + " is in " + made.home() + ". The running cluster is unchanged.");
            for (String key : made.missingKeys()) {
                out.println(
                        "  " + step++ + ". Give it the consensus key: raftkms softsign import priv_validator_key.json "
                                + Text.shellWord(Path.of(made.home()).resolve(key)));
            }
            for (MissingShareFile file : missing.shareFiles()) {
                out.println("  " + step++ + ". " + emptyShareStep(file, Path.of(made.home())));
            }
            for (String key : made.missingIdentities()) {
                out.println(
                        "  " + step++ + ". Copy " + key
                                + " of a member to the same place for the new one: a node on noise:// admits only this identity key.");
            }
            if (!SocketAddressText.isLoopback(argument.host())) {
                boolean signs = !listener && !argument.witness();
                out.println("  " + step++ + ". Copy it: scp -rp " + home + " "
                        + Text.shellWord(SocketAddressText.bracketed(argument.host()) + ":raftkms-" + argument.name())
                        + "; open its ports " + argument.raftPort() + " and " + argument.peerPort()
                        + " to the other members only"
                        + (signs ? ", and " + argument.peerPort() + " to every relay." : "."));
            }
            if (!listener
                    && !argument.witness()
                    && like.pushedKeys().passphraseFile().isPresent()) {
                out.println(
                        "  " + step++ + ". Write a passphrase for its pushed keys into the file that passphrase_file"
                                + " under [pushed_keys] names, with mode 600.");
            }
            out.println(
                    "  " + step++ + ". Start it there: raftkms start -c HOME/raftkms.toml. It then waits to be added.");
            if (made.repair() == null) {
                out.println("  " + step + ". On a member of the cluster: " + made.next());
                return;
            }
            // A member gets a share only once it belongs to the cluster, and replaces another only once it has one.
            String add = "raftkms cluster add " + Text.shellWord(made.member()) + " -c HOME/raftkms.toml";
            out.println("  " + step++ + ". On a member of the cluster: " + add);
            out.println("  " + step++
                    + ". It has no share yet, and must never get a copy of another member's. "
                    + (add.equals(made.next())
                            ? "If the last step advises a higher threshold, follow it. Otherwise, on"
                            : "On")
                    + " as many other"
                    + " members as the threshold: " + made.repair());
            if (!add.equals(made.next())) {
                out.println("  " + step + ". On a member of the cluster: " + made.next());
            }
        }

        private static String emptyShareStep(MissingShareFile file, Path home) {
            String options = file.like()
                    .map(like -> "--threshold " + like.threshold() + " --public-key "
                            + like.publicKey().hex() + (like.salt().isPresent() ? " --encrypt" : ""))
                    .orElse("--threshold T --public-key HEX");
            return "Make its share file" + (file.path().isAbsolute() ? ", on its host" : "")
                    + ": raftkms softsign empty-share " + options + " " + Text.shellWord(home.resolve(file.path()))
                    + (file.like().isPresent()
                            ? ""
                            : ". On another member, raftkms softsign show " + Text.shellWord(file.path())
                                    + " prints T and HEX. Add --encrypt if the shares are encrypted.");
        }
    }

    /** {@code raftkms cluster add}. */
    @Command(
            name = "add",
            description = {
                "Add a new member to a running cluster, in two steps.",
                "First, with --ca and --out, on the machine with the CA: create its home; MEMBER is "
                        + MemberArgument.FORM + ". It prints what to copy, and the second command.",
                "Then, without them, on any member, once the new one is running: add it; MEMBER is "
                        + JoiningMember.FORM + "."
            },
            exitCodeList = {
                ExitHelp.OK + "done, or already done",
                ExitHelp.WRONG_USAGE,
                "10-13:configuration, directory or CA cannot be used",
                ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
                ExitHelp.REFUSED + "refused: invalid membership change, or too few voters would be up to date",
                ExitHelp.NO_LEADER + "no answer, another change in progress, or outcome unknown: run it again"
            })
    static final class ClusterAddCommand extends JoinCommand {
        @Parameters(paramLabel = "MEMBER", description = "The new member.")
        private String member;

        ClusterAddCommand(Environment environment) {
            super(environment);
        }

        @Override
        String member() {
            return member;
        }

        @Override
        String commandWords() {
            return "add";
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
                "Replace a member while signing continues: add the new one, wait until it is up to date and can sign with"
                        + " every key, then remove the old one. In two steps, like `cluster add`.",
                "First, with --ca and --out, on the machine with the CA: create the new member's home; MEMBER is "
                        + MemberArgument.FORM + ".",
                "Then, without them, on another member; the old one must not lead. MEMBER is " + JoiningMember.FORM
                        + "."
            },
            exitCodeList = {
                ExitHelp.OK + "done, or already done",
                ExitHelp.WRONG_USAGE,
                "10-13:configuration, directory or CA cannot be used, or too few shares would be left",
                ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
                ExitHelp.REFUSED + "refused: invalid membership change, or too few voters would be up to date",
                ExitHelp.NO_LEADER + "no answer, another change in progress, or outcome unknown: run it again"
            })
    static final class ClusterReplaceCommand extends JoinCommand {
        @Parameters(index = "0", paramLabel = "OLD", description = "Name of the member to replace.")
        private String old;

        @Parameters(index = "1", paramLabel = "MEMBER", description = "The new member.")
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
        String commandWords() {
            return "replace" + noSpare.argument() + " " + Text.shellWord(old);
        }

        @Override
        void join(MemberConnection connection, JoiningMember joiner) {
            ClusterReport before = connection.awaitLeader();
            if (old.equals(before.leader())) {
                throw new CommandException(MessageCode.GROUP_LEADER_STAYS, old + " leads; nothing was changed");
            }
            requireOneOfBoth(before, joiner);
            if (listener || joiner.id().isWitness()) {
                // The leader checks this too, but only after the new member was added.
                SpareShares.require(before, noSpare.request(old, null));
            }
            String name = joiner.id().name();
            GroupReport added = change(connection, AdminRoute.ADD_MEMBER, joiner.request(listener));
            GroupReport removed = removeOld(connection, joiner);
            GroupReport report = removed.after(added);
            result.print(
                    report,
                    out -> MembershipCommands.print(
                            name + " has replaced " + old,
                            name + " is a member, and none is named " + old + ": nothing to replace",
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
                Optional<String> push = pushStep(connection, joiner);
                if (first.code() != MessageCode.SUCCESSOR_LACKS_KEYS || push.isEmpty()) {
                    throw refused;
                }
                throw new CommandException(
                        first.code(),
                        first.detail(),
                        "Give " + successor + " the keys, and then repeat this command. Import the keys of chains in"
                                + " raftkms.toml there. For the cluster's chains, run on a member that has their keys: "
                                + push.get());
            }
        }

        /** Without this, a mistyped name would add the new member and remove nobody. */
        private void requireOneOfBoth(ClusterReport now, JoiningMember joiner) {
            boolean either = now.members().stream()
                    .anyMatch(one ->
                            one.name().equals(old) || joiner.id().toString().equals(one.name() + "#" + one.nonce()));
            if (!either) {
                throw new CommandException(
                        MessageCode.GROUP_CHANGE_FAILED,
                        "no member is named " + old + "; nothing was changed",
                        "check the name in raftkms cluster status. If " + old + " was removed before: "
                                + "raftkms cluster add " + Text.shellWord(member) + (listener ? " --listener" : "")
                                + " -c FILE");
            }
        }
    }

    /** {@code raftkms cluster remove}. */
    @Command(
            name = "remove",
            description = {
                "Remove a member from a running cluster for good.",
                "The removed member stops by itself and must not be started again; signing continues."
            },
            exitCodeList = {
                ExitHelp.OK + "done, or already done",
                ExitHelp.WRONG_USAGE,
                "10-11:configuration, CA or directory cannot be used",
                ExitHelp.KEY + "too few shares would be left",
                ExitHelp.NOT_RUNNING_OR_OLD_LEADER,
                ExitHelp.REFUSED + "refused: invalid membership change, or too few voters would be up to date",
                ExitHelp.NO_LEADER + "no answer, another change in progress, or outcome unknown: run it again"
            })
    static final class ClusterRemoveCommand extends BaseCommand {
        @Parameters(paramLabel = "NAME", description = "The member.")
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
            try (MemberConnection connection = new MemberConnection(config.configuration(), err())) {
                ShareFollowUp shares =
                        new ShareFollowUp(connection, connection.status(), result.asJson() ? err() : out());
                GroupReport report = connection.onLeader(
                        AdminRoute.REMOVE_MEMBER,
                        noSpare.request(name, null),
                        GroupCommands.LIMIT,
                        file -> "raftkms cluster remove " + Text.shellWord(name) + noSpare.argument() + " -c " + file);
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
        out.println((report.already() ? already : done + ", after " + report.milliseconds() + " ms") + ". Voters: "
                + String.join(", ", report.voters())
                + (witnesses.isEmpty() ? "" : "; witnesses among them: " + String.join(", ", witnesses))
                + (report.listeners().isEmpty() ? "" : "; listeners: " + String.join(", ", report.listeners())));
        if (report.already()) {
            return;
        }
        if (!witnesses.isEmpty() && report.voters().size() - witnesses.size() == 1) {
            out.println(NewClusterCommand.ONE_WITH_KEY);
        }
        if (report.voters().size() % 2 == 0) {
            out.println(NewClusterCommand.evenNumber(report.voters().size()) + " Continue to an odd number.");
        }
        out.println("The members save this for their next start; raftkms.toml can stay as it is. If one cannot, cluster"
                + " status says so.");
    }
}
