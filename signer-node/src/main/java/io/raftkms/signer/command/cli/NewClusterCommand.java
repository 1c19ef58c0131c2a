package io.raftkms.signer.command.cli;

import io.raftkms.signer.common.config.ValidatorSettings;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileFormatException.FileKind;
import io.raftkms.protocol.files.KeyFiles.ImportedKey;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.signer.command.cli.MemberArgument.MemberPlans;
import io.raftkms.signer.command.cli.ThresholdOptions.SharedKey;
import io.raftkms.signer.command.home.ClusterHomes;
import io.raftkms.signer.command.home.ClusterHomes.ClusterPlan;
import io.raftkms.signer.command.home.ClusterHomes.MemberPlan;
import io.raftkms.signer.command.home.HostScripts;
import io.raftkms.signer.command.home.NoiseIdentities;
import io.raftkms.signer.command.home.NoiseIdentities.Admission;
import io.raftkms.signer.common.config.SocketAddressText;
import io.raftkms.signer.common.config.ValidatorSettings.ValidatorAddress;
import io.raftkms.signer.common.key.KeyFaultException;
import io.raftkms.signer.common.message.CommandException;
import io.raftkms.signer.common.message.CommandException.Failure;
import io.raftkms.signer.common.message.ExitCode;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.common.origin.HomeOrigin;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import io.raftkms.signer.common.config.RelayConfiguration;
import io.raftkms.signer.command.home.RelayHome.RelayPlan;
import java.util.stream.Collectors;

/** The options of commands that make a cluster, and the homes that follow from them. */
abstract class NewClusterCommand extends BaseCommand {
    /** For an operator whose other voters are all witnesses. */
    static final String ONE_WITH_KEY = "Only one member has the key: if it fails, nothing is signed until it is back.";

    private static final int MAX_MEMBERS = 9;

    @Option(names = "--chain-id", required = true, paramLabel = "ID", description = "The chain to sign on.")
    private String chainId;

    @Option(
            names = "--member",
            required = true,
            paramLabel = MemberArgument.FORM,
            description =
                    "A member, its advertised host, and its ports: RAFT is 26670, PEER is RAFT+1 unless given. BIND"
                            + " is the address to bind to where it differs from HOST. SITE names its data center, for drills. A witness votes, but gets no key and no link.")
    private List<String> members;

    @Option(
            names = "--validator",
            required = true,
            paramLabel = "ADDRESS",
            description = "A validator node's priv_validator_laddr, as the members reach it: " + ValidatorAddress.FORM
                    + ". If repeated, the nodes belong to one validator with one key.")
    private List<String> validators;

    @Option(
            names = "--relay",
            paramLabel = "NAME",
            description = "Also make the home of a relay of this name, for the validator node's host. Then only the"
                    + " relay dials --validator, usually tcp://127.0.0.1:26658.")
    private String relay;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description =
                    "Key to import into every home but those of witnesses: priv_validator_key.json, or a softsign key file of tmkms.")
    private Path key;

    @Mixin
    private ThresholdOptions threshold;

    @Option(
            names = "--allow-even",
            description = "Allow an even number of members. Two tolerate no more failures than one, and four no more"
                    + " than three.")
    private boolean allowEven;

    @Option(
            names = "--out",
            required = true,
            paramLabel = "DIR",
            description = "Output directory; must be new or empty.")
    private Path out;

    @Option(
            names = "--ca-days",
            paramLabel = "DAYS",
            defaultValue = "3650",
            description = "Validity of the CA: ${DEFAULT-VALUE} days.")
    private int caDays;

    @Option(
            names = "--certificate-days",
            paramLabel = "DAYS",
            defaultValue = "730",
            description = "Validity of the members' certificates: ${DEFAULT-VALUE} days.")
    private int certificateDays;

    @Mixin
    protected ResultOption result;

    NewClusterCommand(Environment environment) {
        super(environment);
    }

    /** {@code raftkms cluster init}. */
    @Command(
            name = "init",
            description = {
                "Create a new cluster: a complete home for each member, and the CA with its key.",
                "Nothing is overwritten: the directory must be absent or empty."
            },
            exitCodeList = {
                ExitHelp.OK + "the directory is complete",
                ExitHelp.WRONG_USAGE,
                ExitHelp.CONFIGURATION + "an even number of members without --allow-even",
                ExitHelp.FILE + "the directory is not empty or cannot be written, or the key file cannot be read",
                ExitHelp.KEY + "the key file is damaged or of an unsupported type"
            })
    static final class ClusterInitCommand extends NewClusterCommand {
        ClusterInitCommand(Environment environment) {
            super(environment);
        }

        @Override
        public Integer call() {
            NewClusterReport report = write(plan(), Optional.empty());
            result.print(report.json(), report::print);
            return ExitCode.OK.code();
        }
    }

    /** The cluster that the options describe, with a new cluster id; fails if they contradict each other. */
    final ClusterPlan plan() {
        requireChainId(this, chainId);
        requireValidators(this, validators);
        require(members.size() <= MAX_MEMBERS, "a cluster has at most " + MAX_MEMBERS + " members");
        require(
                certificateDays >= 1 && certificateDays <= caDays && caDays <= 36_500,
                "--certificate-days is at least 1 and at most --ca-days, and that at most 36500");
        if (members.size() % 2 == 0 && !allowEven) {
            throw new CommandException(MessageCode.EVEN_CLUSTER, evenNumber(members.size()));
        }
        if (relay != null) {
            require(
                    RelayIdentity.NAME.matcher(relay).matches(),
                    "--relay is 1-32 lower-case letters, digits and hyphens");
            NewClusterCommand.requireNoNoise(this, validators);
            require(members.size() > 1, "--relay needs a cluster of several members");
            require(
                    members.stream().noneMatch(member -> member.startsWith(ClusterHomes.RELAY_DIRECTORY + "=")),
                    "with --relay, no member can have the name " + ClusterHomes.RELAY_DIRECTORY);
        }
        byte[] suffix = new byte[4];
        environment.random().nextBytes(suffix);
        ClusterPlan plan = new ClusterPlan(
                chainId + "-" + HexFormat.of().formatHex(suffix),
                chainId,
                MemberPlans.of(members, this),
                validators,
                allowEven && members.size() % 2 == 0,
                Duration.ofDays(caDays),
                Duration.ofDays(certificateDays),
                Optional.ofNullable(relay));
        threshold.check(this, plan, key != null);
        return plan;
    }

    static void requireChainId(BaseCommand command, String chainId) {
        command.require(
                chainId.matches("[A-Za-z0-9_.-]{1,50}"),
                "--chain-id is 1-50 letters, digits, hyphens, underscores and dots");
    }

    static void requireValidators(BaseCommand command, List<String> validators) {
        for (String validator : validators) {
            command.require(
                    ValidatorAddress.parse(validator, Path.of("/")).isPresent(),
                    "--validator " + validator + " " + ValidatorSettings.addressRefusal(validator));
            command.require(
                    !validator.startsWith("unix://") || validator.startsWith("unix:///"),
                    "--validator " + validator + " needs an absolute path: unix:///path");
        }
        command.require(
                validators.stream().distinct().count() == validators.size(), "the same --validator is given twice");
    }

    static void requireNoNoise(BaseCommand command, List<String> validators) {
        command.require(
                validators.stream().noneMatch(address -> address.startsWith(ValidatorAddress.NOISE)),
                "a relay runs on the node's host and needs no noise://; let the node listen on tcp://127.0.0.1:26658, or on unix://");
    }

    /** Prints what to do with the new home of a relay. */
    static void printRelayHome(PrintWriter out, RelayPlan plan, Path home) {
        out.println("Relay " + plan.name() + " for the host of the validator node: it dials "
                + plan.members().stream().map(SocketAddressText::toString).collect(Collectors.joining(", "))
                + ", which must be open to that host");
        out.println("  copy    scp -rp " + Text.shellWord(home) + " NODE:raftkms-relay");
        out.println("  start   there: chmod -R go= raftkms-relay && raftkms relay -c raftkms-relay/"
                + RelayConfiguration.FILE_NAME);
        out.println("          docs/relay.md has the steps for a service");
    }

    /** A sentence for an operator who is about to have an even number of members. */
    static String evenNumber(int members) {
        return members == 2
                ? "2 members tolerate no more failures than 1: if either stops, nothing is signed until it is back."
                : members + " members tolerate no more failures than " + (members - 1) + ": " + (members / 2 - 1) + ".";
    }

    /** Where the homes are written. */
    final Path directory() {
        return environment.path(out);
    }

    /**
     * Writes all homes, or nothing.
     *
     * @param origin where the keys come from, if the cluster takes them over from another one
     */
    final NewClusterReport write(ClusterPlan plan, Optional<HomeOrigin> origin) {
        try (SecretSeed seed = key == null ? null : consensusKey(environment.path(key))) {
            ClusterHomes homes = new ClusterHomes(environment.clock(), environment.random());
            Optional<SecretSeed> given = Optional.ofNullable(seed);
            Optional<SharedKey> shared = threshold.sharedKey(plan, key != null);
            String fingerprint = shared.isPresent()
                    ? homes.writeWithShares(
                            plan, threshold.files(plan, given, environment.random()), origin, directory())
                    : homes.write(plan, given, origin, directory());
            HostScripts.write(plan, fingerprint, directory());
            return new NewClusterReport(plan, directory(), fingerprint, key != null, shared);
        } catch (IOException e) {
            throw Text.notWritten(directory(), e);
        }
    }

    /** Reads a consensus key in any form that {@link ImportedKey} accepts. */
    static SecretSeed consensusKey(Path file) {
        byte[] content = {};
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(FileKind.CONSENSUS_KEY.maxBytes() + 1);
            return ImportedKey.parse(content, false);
        } catch (FileFormatException e) {
            throw new CommandException(List.of(KeyFaultException.of(file, e).failure()));
        } catch (IOException e) {
            throw Text.notRead(file, e);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }

    /**
     * What a new cluster needs: for each host what to copy, verify and shred, then how to move the validator there.
     *
     * @param fingerprint of the CA's certificate
     * @param keyImported whether every home has its consensus key, or its share
     * @param shared present for a threshold key
     */
    record NewClusterReport(
            ClusterPlan plan, Path directory, String fingerprint, boolean keyImported, Optional<SharedKey> shared) {
        /** What {@code --json} prints. */
        record Json(
                String clusterId,
                String directory,
                String caFingerprint,
                List<Member> members,
                List<Admission> noise) {}

        /** A member of {@link Json}. */
        record Member(
                String name,
                String nonce,
                String home,
                String host,
                int raftPort,
                int peerPort,
                String httpListen,
                String site,
                boolean witness) {}

        Json json() {
            List<Member> members = plan.members().stream()
                    .map(member -> new Member(
                            member.id().name(),
                            member.id().nonce(),
                            home(member).toString(),
                            member.host(),
                            member.raftPort(),
                            member.peerPort(),
                            "127.0.0.1:" + member.httpPort(),
                            member.site().orElse(null),
                            member.id().isWitness()))
                    .toList();
            return new Json(
                    plan.clusterId(),
                    directory.toString(),
                    fingerprint,
                    members,
                    NoiseIdentities.admissions(plan, directory));
        }

        void print(PrintWriter out) {
            printHomes(out);
            if (plan.members().stream().allMatch(member -> SocketAddressText.isLoopback(member.host()))) {
                out.println("All members at once, in the foreground: raftkms cluster run " + Text.shellWord(directory));
            } else if (HostScripts.fit(plan) && (shared.isEmpty() || keyImported)) {
                // The script starts the members, which would come before their shares and before Horcrux has stopped.
                out.println("All hosts at once, instead of copy, verify and start: "
                        + Text.shellWord(directory.resolve(HostScripts.INSTALL))
                        + (plan.relay().isPresent() ? " --relay NODE-HOST" : "") + " PACKAGE");
            }
            printMovingIn(out);
        }

        /** Prints everything except how to move the validator. */
        void printHomes(PrintWriter out) {
            out.println("Cluster " + plan.clusterId() + " with "
                    + Text.counted(plan.members().size(), "member") + " is in " + directory + ".");
            if (plan.members().size() == 1) {
                out.println("One member works, but if it fails, the validator stops. Three or more members tolerate a"
                        + " failure.");
            } else if (plan.members().size() % 2 == 0) {
                out.println(evenNumber(plan.members().size()));
            }
            long withKeys = plan.members().stream()
                    .filter(member -> !member.id().isWitness())
                    .count();
            if (withKeys == 1 && plan.members().size() > 1) {
                out.println(ONE_WITH_KEY);
            }
            shared.ifPresent(key -> key.print(plan, out));
            plan.members().forEach(member -> printMember(out, member));
            plan.relayPlan().ifPresent(relay -> {
                out.println();
                NewClusterCommand.printRelayHome(out, relay, directory.resolve(ClusterHomes.RELAY_DIRECTORY));
            });
            Path ca = directory.resolve(ClusterHomes.CA_DIRECTORY);
            out.println();
            out.println("The CA key, " + ca.resolve("ca.key") + ", can create new members: keep " + ca
                    + " offline, never on a member.");
            NoiseIdentities.admissions(plan, directory)
                    .forEach(node -> out.println(System.lineSeparator() + node.text()));
        }

        private void printMember(PrintWriter out, MemberPlan member) {
            String home = Text.shellWord(home(member));
            String target = "raftkms-" + member.id().name();
            String role = member.id().isWitness() ? "Witness " : "Member ";
            out.println();
            if (SocketAddressText.isLoopback(member.host())) {
                out.println(role + member.id().name() + " on this machine: ports " + member.raftPort() + " and "
                        + member.peerPort() + " on loopback; its home " + home + " stays where it is");
                return;
            }
            out.println(role + member.id().name() + " on " + member.host() + ": ports " + member.raftPort()
                    + " and " + member.peerPort() + " open to the other members only"
                    + (plan.relay().isPresent() && !member.id().isWitness()
                            ? ", and " + member.peerPort() + " to the relay"
                            : ""));
            out.println("  copy    scp -rp " + home + " "
                    + Text.shellWord(SocketAddressText.bracketed(member.host()) + ":" + target));
            out.println("  verify  there: chmod -R go= " + target + " && openssl x509 -in " + target
                    + "/tls/ca.pem -noout -fingerprint -sha256");
            out.println("          must print " + fingerprint);
            out.println("          raftkms config check " + target + "/raftkms.toml");
            out.println("  shred   here, once it runs there: find " + home + " -type f -exec shred -u {} + && rm -r "
                    + home);
        }

        private void printMovingIn(PrintWriter out) {
            String chain = Text.shellWord(plan.chainId());
            out.println();
            if (shared.isPresent() && !keyImported) {
                out.println("To move the validator to this cluster, follow docs/threshold.md: \"Come from Horcrux\", or"
                        + " \"Make the shares\".");
                return;
            }
            out.println("To move the validator to this cluster:");
            int step = 1;
            out.println("  " + step++ + ". Stop the validator node, and keep it stopped.");
            out.println("  " + step++
                    + ". Copy its priv_validator_key.json and priv_validator_state.json to this machine.");
            out.println(
                    "     If another signer, such as tmkms, signs for it, copy that signer's key and state file. The"
                            + " node's own are outdated.");
            if (!keyImported) {
                out.println(
                        "  " + step++ + ". Import the key into each home before you copy it: raftkms softsign import"
                                + " priv_validator_key.json HOME/" + plan.keyPath());
                if (plan.members().stream().anyMatch(member -> member.id().isWitness())) {
                    out.println("     A witness gets no key.");
                }
            }
            out.println("  " + step++ + ". Copy the homes as above, and start the members: raftkms start -c"
                    + " HOME/raftkms.toml");
            out.println("  " + step++ + ". On any member"
                    + (plan.members().stream().anyMatch(member -> member.id().isWitness()) ? " with the key" : "")
                    + ": raftkms state import -c HOME/raftkms.toml --chain-id " + chain + " priv_validator_state.json");
            out.println("     If the key has never signed: raftkms state init -c HOME/raftkms.toml --chain-id " + chain
                    + " --new-chain");
            out.println("  " + step++ + ". raftkms cluster status -c HOME/raftkms.toml says READY.");
            out.println("  " + step++
                    + ". Remove both the key and the state file from the node. In its config.toml, set"
                    + " priv_validator_laddr so that "
                    + (plan.relay().isPresent() ? "the relay reaches" : "the members reach") + " it at "
                    + String.join(", ", plan.validators())
                    + (NoiseIdentities.admissions(plan, directory).isEmpty()
                            ? "."
                            : ". For noise://, take the line above: it has the members' peer id, not the node's."));
            out.println(
                    "  " + step + (plan.relay().isPresent() ? ". Start the relay, then the node." : ". Start the node.")
                            + " It exits if no signer connects within 3 s: let its service unit restart it.");
        }

        private Path home(MemberPlan member) {
            return directory.resolve(member.id().name());
        }
    }
}
