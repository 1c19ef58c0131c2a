package io.raftkms.signer.cli.init;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.ExitCode;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.noise.PeerId;
import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.cli.options.MemberPlans;
import io.raftkms.signer.cli.options.NewClusterCommand;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.config.KeyFormat;
import io.raftkms.signer.home.ReusedKey;
import io.raftkms.signer.marks.origin.SignedHeights;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.KnownNetwork;
import io.raftkms.signer.operator.homes.NetworkChoice;
import io.raftkms.signer.operator.homes.NewChain;
import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.operator.homes.NoiseIdentities.Admission;
import io.raftkms.signer.operator.homes.SingleMemberHome;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raftkms init HOME}. */
@Command(
        name = "init",
        description = {
            "Create the home directory of a single member, like `tmkms init`.",
            "If the directory already contains a tmkms.toml or raftkms.toml, the command keeps that file. The"
                    + " command adds a member identity, a data directory and TLS files. Nothing is overwritten. For"
                    + " three or more members, use `raftkms cluster init`."
        },
        exitCodeList = {
            ExitHelp.OK + "the home is complete",
            ExitHelp.WRONG_USAGE,
            ExitHelp.CONFIGURATION + "the configuration in the home has errors",
            ExitHelp.FILE + "a file already exists, or cannot be written",
            ExitHelp.KEY + "the same key is configured as a consensus key and as the identity key for connections",
            ExitHelp.REFUSED + "the home belongs to a member of a cluster"
        })
public final class InitCommand extends BaseCommand {
    private static final String MEMBER_NAME = "a";
    private static final String DATA_LOST =
            "if data/ is on a volume that is not mounted, mount it and start the member. If the"
                    + " data is lost, follow docs/recover.md#a-single-member";

    @Option(
            names = {"-n", "--networks"},
            split = ",",
            paramLabel = "NETWORKS",
            description = "Name the chains to configure in a new home, separated by commas. Choose from: cosmoshub"
                    + " (default), irishub, sentinelhub, osmosis, core.")
    private List<String> networkNames = List.of();

    @Option(
            names = "--chain-id",
            paramLabel = "ID",
            description = "Configure a new home for this chain id. Use this option if --networks does not offer your"
                    + " chain.")
    private String chainId;

    @Option(names = "--network", paramLabel = "NAME", description = NetworkChoice.HELP)
    private String network;

    @Parameters(paramLabel = "HOME", description = "The home directory.")
    private Path given;

    @Mixin
    private ResultOption result;

    InitCommand(Environment environment) {
        super(environment);
    }

    /**
     * What {@code --json} prints.
     *
     * @param peerIds of the home's identity keys, under which a node on {@code noise://} admits the member
     * @param noise what each such node of the configuration needs
     */
    record Result(
            String home,
            String configuration,
            String clusterId,
            String member,
            List<String> written,
            List<String> peerIds,
            List<Admission> noise) {}

    @Override
    public Integer call() {
        List<NewChain> chains = chains();
        Path home = environment.path(given);
        Path identity = home.resolve(HomeLayout.DATA).resolve("identity.json");
        if (Files.exists(identity)) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS, identity + " already exists: the home was initialized before.");
        }
        Optional<Configuration> existing =
                ConfigurationLocation.inHome(home).map(file -> ConfigurationOption.read(environment, file));
        existing.ifPresent(InitCommand::requireNoCluster);
        existing.ifPresent(kept -> require(
                chainId == null,
                "--chain-id and --network apply only to a new home; edit " + kept.file() + " instead"));
        List.of(HomeLayout.CA, HomeLayout.CERTIFICATE, HomeLayout.CERTIFICATE_KEY)
                .forEach(file -> requireNeverAMember(home.resolve(file)));
        byte[] suffix = new byte[4];
        environment.random().nextBytes(suffix);
        String clusterId = ClusterSettings.PREFIX_OF_ONE + HexFormat.of().formatHex(suffix);
        MemberId id = MemberPlans.newId(MEMBER_NAME, environment.random());
        Configuration configuration = existing.orElseGet(() -> ConfigurationOption.valid(
                        home.resolve(HomeLayout.CONFIGURATION),
                        SingleMemberHome.configuration(home, clusterId, id, chains))
                .configuration());
        requireOwnIdentities(configuration);
        List<Path> written = write(home, clusterId, id, chains, existing.isPresent());
        Path file = existing.map(Configuration::file).orElse(home.resolve(HomeLayout.CONFIGURATION));
        Result made = new Result(
                home.toString(),
                file.toString(),
                clusterId,
                id.name(),
                written.stream().map(Path::toString).toList(),
                configuration.identityFiles().stream()
                        .flatMap(key -> NoiseIdentities.peerId(key).stream())
                        .map(PeerId::toString)
                        .toList(),
                NoiseIdentities.admissions(configuration));
        boolean signed = hasSigned(home);
        result.print(made, out -> {
            chains.forEach(chain -> chain.network().notes().forEach(out::println));
            print(made, existing.isEmpty(), signed, out);
        });
        return ExitCode.OK.code();
    }

    private List<NewChain> chains() {
        if (chainId != null) {
            require(networkNames.isEmpty(), "give either -n or --chain-id");
            NewClusterCommand.requireChainId(this, chainId);
            try {
                return List.of(new NewChain(
                        chainId,
                        new KeyFormat.Hex(),
                        NetworkChoice.of(NetworkChoice.option(network), chainId, Optional.empty())));
            } catch (IllegalArgumentException e) {
                throw usage(e.getMessage());
            }
        }
        require(network == null, "--network needs --chain-id");
        if (networkNames.isEmpty()) {
            return List.of(KnownNetwork.COSMOSHUB.chain());
        }
        return networkNames.stream()
                .map(name -> KnownNetwork.named(name)
                        .orElseThrow(() -> usage("-n: unknown network " + name + "; the known networks are "
                                + String.join(", ", KnownNetwork.names()) + Text.meant(name, KnownNetwork.names())
                                + (Network.named(name).isPresent() ? "; for any other chain, give --chain-id" : ""))))
                .distinct()
                .map(KnownNetwork::chain)
                .toList();
    }

    private static void requireNoCluster(Configuration configuration) {
        configuration.cluster().ifPresent(cluster -> {
            String detail = configuration.file() + " belongs to member "
                    + cluster.self().id().name() + " of cluster " + cluster.id() + ".";
            throw cluster.members().size() == 1
                    ? new CommandException(MessageCode.HOME_OF_A_MEMBER, detail, DATA_LOST)
                    : new CommandException(MessageCode.HOME_OF_A_MEMBER, detail);
        });
    }

    /** The home has no identity. If it has a member's certificate, it had one. */
    private static void requireNeverAMember(Path file) {
        if (Files.exists(file)) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS,
                    file + " already exists, but the member's identity file is missing. This member lost its data.",
                    DATA_LOST);
        }
    }

    /** Checked for a new home, too: it may contain key files already. */
    private static void requireOwnIdentities(Configuration configuration) {
        SecretFile secrets = new SecretFile(ProcessGroups.ofThisProcess());
        List<Failure> reused = ReusedKey.in(configuration, secrets, new SoftsignKeyFile(secrets)).stream()
                .map(ReusedKey::failure)
                .toList();
        if (!reused.isEmpty()) {
            throw new CommandException(reused);
        }
    }

    private List<Path> write(Path home, String clusterId, MemberId id, List<NewChain> chains, boolean configured) {
        SingleMemberHome writer = new SingleMemberHome(environment.clock(), environment.random());
        try {
            return configured
                    ? writer.addMembership(home, clusterId, id)
                    : writer.writeNew(home, clusterId, id, chains);
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(MessageCode.FILE_EXISTS, e.getMessage() + " already exists.", e);
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN, "writing " + home + " failed: " + Text.reason(e), e);
        }
    }

    /** A file that cannot be read counts, too. */
    private static boolean hasSigned(Path home) {
        try {
            return !SignedHeights.in(home).keys().isEmpty();
        } catch (IOException e) {
            return true;
        }
    }

    private static void print(Result made, boolean newConfiguration, boolean signed, PrintWriter out) {
        Path file = Path.of(made.configuration());
        made.written().forEach(path -> out.println("Written: " + path));
        if (!newConfiguration) {
            out.println("Kept:    " + file);
        }
        if (made.noise().isEmpty()) {
            made.peerIds().forEach(id -> out.println("Peer id: " + id + " (only a node on noise:// needs it)"));
        }
        made.noise().forEach(admission -> out.println(admission.text()));
        out.println("Next:");
        if (newConfiguration) {
            out.println("  edit " + file + ": set addr in each [[validator]] table");
            out.println("  import the key: "
                    + Remedy.local("softsign import")
                            .with("priv_validator_key.json", file.resolveSibling("secrets/CHAIN-ID-consensus.key")));
        }
        out.println("  " + Remedy.local("config check").with(file));
        out.println("  " + Remedy.run("start").at(file));
        out.println(
                signed
                        ? "  A member has signed in this home before. Never import an old state"
                                + " file. Once the member is running, `" + Remedy.named("status")
                                + "` shows the"
                                + " command that enrolls the key"
                        : "  then enroll the key: see `" + Remedy.named("state import --help") + "` and `"
                                + Remedy.named("state init --help") + "`");
    }
}
