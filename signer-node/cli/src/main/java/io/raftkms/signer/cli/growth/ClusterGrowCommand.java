package io.raftkms.signer.cli.growth;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.KeyReport;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.cli.options.NewClusterCommand;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.operator.growth.ClusterGrowth;
import io.raftkms.signer.operator.growth.Growth;
import io.raftkms.signer.operator.growth.Handover;
import io.raftkms.signer.operator.growth.HandoverKeys;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.host.TerminalQuestion;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.init.NewClusterReport;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code raftkms cluster grow}: decision 0057. */
@Command(
        name = "grow",
        description = {
            "Grow a single member into a cluster of three or more.",
            "Run this command on the member's host. The command creates the home directories of a new"
                    + " cluster with the same keys, chains and validator nodes. Then it seals every key on the old"
                    + " member, exports the state for the new cluster, and prints the remaining steps.",
            "`chain add --from` and a takeover replace a single member with fewer missed blocks. See"
                    + " docs/replace-tmkms.md.",
            "Nothing is signed from the seal until the new cluster has imported the state, so copy the homes first,"
                    + " with --prepare. If your validator has a third of the voting power or more, stop its node for"
                    + " that time, because a node never repeats a refused request. The new members connect to the"
                    + " node directly, so they must reach its signer port.",
            "To run a new member as a service, move its home to /var/lib/raftkms, and run `systemctl enable --now"
                    + " raftkms`. When the new cluster signs, store the ca directory offline.",
            "If the command is interrupted, you can safely run it again with the same arguments."
                    + " The new cluster can sign with a key only after the old member has sealed that key."
        },
        exitCodeList = {
            ExitHelp.OK + "the home directories were created, and every key was sealed (except with --prepare)",
            ExitHelp.WRONG_USAGE,
            ExitHelp.BAD_CONFIGURATION,
            ExitHelp.FILE + "a file exists or cannot be written",
            ExitHelp.KEY + "a key cannot sign now",
            ExitHelp.NOT_RUNNING,
            ExitHelp.REFUSED + "the command was refused, or sealing was not confirmed",
            ExitHelp.NO_LEADER + "no leader within 10 s, or the outcome is unknown; run the command again"
        })
public final class ClusterGrowCommand extends BaseCommand {
    private static final int MIN_MEMBERS = 3;
    private static final int MAX_MEMBERS = 9;
    private static final Pattern OTHER_ADDRESS = Pattern.compile("(.+)=((?:tcp|unix)://.+)");

    @Option(
            names = "--member",
            required = true,
            paramLabel = MemberArgument.FORM,
            description = "Add this member to the new cluster, as in `cluster init`. Specify 3, 5, 7 or 9 members.")
    private List<String> members;

    @Option(
            names = "--validator",
            paramLabel = "OLD=NEW",
            description = "Change a validator node's address for the new cluster. OLD is the address in the old"
                    + " member's configuration. NEW is the address that the new members will use.")
    private List<String> validators = List.of();

    @Option(
            names = "--out",
            required = true,
            paramLabel = "DIR",
            description = "Create the home directories in this directory. If you run the command again, use the same"
                    + " directory.")
    private Path out;

    @Option(
            names = "--prepare",
            description = "Only create the new home directories. The existing member keeps signing while you copy"
                    + " the directories to the new members' hosts. Afterwards, run the command again without"
                    + " --prepare.")
    private boolean prepare;

    @Option(
            names = "--never-used-elsewhere",
            description = "Allow keys that are already sealed to move to the new cluster. With this option, you"
                    + " confirm that no other signer has ever used those keys.")
    private boolean neverUsedElsewhere;

    @Option(names = "--yes", description = "Seal the keys without asking for confirmation.")
    private boolean yes;

    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    ClusterGrowCommand(Environment environment) {
        super(environment);
    }

    @Override
    public Integer call() {
        require(
                members.size() >= MIN_MEMBERS && members.size() <= MAX_MEMBERS && members.size() % 2 == 1,
                "--member must be given 3, 5, 7 or 9 times, not " + members.size());
        List<MemberPlan> plans = NewClusterCommand.memberPlans(this, members, false);
        Configuration configuration = config.configuration();
        if (!configuration.shareFiles().isEmpty()) {
            throw new CommandException(
                    MessageCode.GROWTH_REFUSED,
                    configuration.file() + " configures a key share, and a share is never copied to other members",
                    "To add members to this cluster, use `" + Remedy.named("cluster add") + "`.");
        }
        Path directory = environment.path(out);
        ClusterGrowth.Request request =
                new ClusterGrowth.Request(directory, plans, newAddresses(), prepare, neverUsedElsewhere);
        ClusterGrowth.Grown grown = new ClusterGrowth(environment, configuration, request).run(this::confirm, err());
        GrowReport report = new GrowReport(grown.growth(), directory, grown.sealed());
        result.print(report.json(), report::print);
        return ExitCode.OK.code();
    }

    /** Maps old addresses of validator nodes to new ones, both in the form of the configuration. */
    private Map<String, String> newAddresses() {
        Map<String, String> addresses = new LinkedHashMap<>();
        for (String text : validators) {
            Matcher matcher = OTHER_ADDRESS.matcher(text);
            require(
                    matcher.matches() && !text.contains("\""),
                    "--validator " + text + " must have the form OLD=NEW, where NEW is " + ValidatorAddress.FORM);
            require(
                    ValidatorAddress.parse(matcher.group(2), Path.of("/")).isPresent(),
                    "--validator: " + matcher.group(2) + " " + ValidatorSettings.addressRefusal(matcher.group(2)));
            addresses.put(matcher.group(1), matcher.group(2));
        }
        return addresses;
    }

    private void confirm(ClusterReport old, List<KeyReport> keys) {
        say("Member " + old.self() + " of cluster " + old.clusterId() + " signs with:");
        keys.forEach(key -> say("  " + key.chainId() + "  " + key.address() + "  last at " + Text.mark(key.mark())
                + (key.state().equals("sealed") ? ", sealed" : "")));
        say("This command:");
        say("  1. creates the new members' home directories with these keys in " + environment.path(out)
                + ", unless they already exist;");
        say("  2. seals each key, so that member " + old.self() + " can no longer sign with it;");
        say("  3. exports the state for the new cluster to the same directory.");
        say("Signing stops at step 2, and resumes when the new cluster has imported the state.");
        if (!yes) {
            new TerminalQuestion(MessageCode.EXPORT_NOT_CONFIRMED, "--yes")
                    .require(old.clusterId(), "Type the old cluster's id to continue: ", "the cluster's id");
        }
    }

    /**
     * What is done, and what is left to do, host by host.
     *
     * @param directory where the homes are
     * @param sealed empty as long as the old member still signs
     */
    private record GrowReport(Growth growth, Path directory, Optional<HandoverKeys> sealed) {
        /**
         * What {@code --json} prints.
         *
         * @param keys null until the keys are sealed
         * @param next command lines for the new cluster's leader, in this order; null until the keys are sealed
         */
        record Json(
                NewClusterReport.Json homes, List<String> keysElsewhere, List<Handover.Key> keys, List<String> next) {}

        private NewClusterReport homes() {
            return new NewClusterReport(growth.plan(), directory, growth.caFingerprint(), true, Optional.empty());
        }

        Json json() {
            return new Json(
                    homes().json(),
                    growth.keysElsewhere(),
                    sealed.map(HandoverKeys::keys).orElse(null),
                    sealed.map(keys -> lines(keys, Path.of(HomeLayout.ANY_CONFIGURATION)))
                            .orElse(null));
        }

        void print(PrintWriter out) {
            homes().printHomes(out);
            growth.keysElsewhere()
                    .forEach(
                            path -> out.println("Also copy this key file to the same path on every new host: " + path));
            out.println();
            String name = growth.fromMember().substring(0, growth.fromMember().indexOf('#'));
            if (sealed.isEmpty()) {
                out.println("Member " + name
                        + " keeps signing. Copy the home directories as shown above, but do not start any"
                        + " new member yet. Then run the same command without --prepare to seal the keys"
                        + " and see the next steps.");
                return;
            }
            sealed.get()
                    .keys()
                    .forEach(key -> out.println("Sealed: chain " + key.chainId() + ", key " + key.publicKey() + " at "
                            + Text.mark(key.mark())));
            out.println("Member " + name
                    + " no longer signs. Nothing is signed until the new cluster has imported the state. Remaining"
                    + " steps:");
            out.println("  1. Stop the old member on this host, so that it releases the validator node's connection."
                    + " Never start it again: systemctl disable --now raftkms");
            MemberPlan first = homes().firstWithKeys();
            Path file = homes().configuration(first);
            NewClusterReport.printSteps(out, 2, List.of(homes().startStep()));
            out.println(
                    "  3. Copy " + Text.shellWord(directory.resolve("state")) + " into your working directory on the"
                            + " host of member " + first.id().name() + ". Never give it to another signer.");
            out.println("  4. Import the state on that host, within one day:");
            lines(sealed.get(), file).forEach(line -> out.println("       " + line));
            if (sealed.get().chains() != null) {
                out.println("     The first import also defines the old cluster's chains. You must admit the"
                        + " relays again.");
            }
            out.println("  5. Check that the status says OK: "
                    + Remedy.run("status").at(file));
            out.println("  6. Shred the old member's home directory and " + Text.shellWord(directory)
                    + " on this host. Keep the new ca directory, every home directory that a new member uses, and"
                    + " every key file that a new raftkms.toml refers to.");
            out.println("To run the members as services, see `" + Remedy.named("cluster grow --help") + "`.");
        }

        /** The import commands, in the order of the keys in the ledger. */
        private static List<String> lines(HandoverKeys all, Path configuration) {
            List<String> chains = all.keys().stream().map(Handover.Key::chainId).toList();
            return all.keys().stream()
                    .map(key -> {
                        boolean one = Collections.frequency(chains, key.chainId()) == 1;
                        Remedy enrol = (key.file() == null ? Remedy.run("state init") : Remedy.run("state import"))
                                .at(configuration)
                                .chain(key.chainId())
                                .withIf(!one, "--public-key", key.publicKey());
                        return (key.file() == null
                                        ? enrol.with("--new-chain")
                                        : enrol.with("--old-signer-stopped", key.file()))
                                .toString();
                    })
                    .toList();
        }
    }
}
