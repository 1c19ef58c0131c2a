package io.raftkms.signer.operator.init;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.protocol.noise.PeerId;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationLocation;
import io.raftkms.signer.home.HomePath;
import io.raftkms.signer.home.ReusedKey;
import io.raftkms.signer.marks.origin.SignedHeights;
import io.raftkms.signer.operator.config.ConfigurationCheck;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.NewChain;
import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.operator.homes.NoiseIdentities.Admission;
import io.raftkms.signer.operator.homes.SingleMemberHome;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The new home of a cluster of one.
 *
 * @param newConfiguration false if the home had a configuration, which was kept
 * @param signedBefore whether an earlier member has signed in this home
 */
@NullMarked
public record SingleMember(Report report, boolean newConfiguration, boolean signedBefore) {
    private static final String MEMBER_NAME = "a";
    private static final String DATA_LOST =
            "if data/ is on a volume that is not mounted, mount it and start the member. If the"
                    + " data is lost, follow docs/recover.md#a-single-member";

    /**
     * What {@code --json} prints.
     *
     * @param peerIds of the home's identity keys, under which a node on {@code noise://} admits the member
     * @param noise what each such node of the configuration needs
     */
    public record Report(
            String home,
            String configuration,
            String clusterId,
            String member,
            List<String> written,
            List<String> peerIds,
            List<Admission> noise) {}

    /**
     * Completes a home, and overwrites nothing.
     *
     * @param chains for a home without a configuration
     * @param checkKept may refuse the configuration that the home has, before anything is written
     */
    public static SingleMember create(
            Environment environment, Path home, List<NewChain> chains, Consumer<Configuration> checkKept) {
        HomePath.requireUsable(home);
        Path identity = home.resolve(HomeLayout.DATA).resolve("identity.json");
        if (Files.exists(identity)) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS, identity + " already exists: the home was initialized before.");
        }
        Optional<Configuration> existing = ConfigurationLocation.inHome(home)
                .map(environment::path)
                .map(file -> ConfigurationCheck.valid(file, ConfigurationFile.read(file))
                        .configuration());
        existing.ifPresent(SingleMember::requireNoCluster);
        existing.ifPresent(checkKept);
        List.of(HomeLayout.CA, HomeLayout.CERTIFICATE, HomeLayout.CERTIFICATE_KEY)
                .forEach(file -> requireNeverAMember(home.resolve(file)));
        requireOwnData(home);
        byte[] suffix = new byte[4];
        environment.random().nextBytes(suffix);
        String clusterId = ClusterSettings.PREFIX_OF_ONE + HexFormat.of().formatHex(suffix);
        MemberId id = MemberPlans.newId(MEMBER_NAME, environment.random());
        Configuration configuration = existing.orElseGet(() -> ConfigurationCheck.valid(
                        home.resolve(HomeLayout.CONFIGURATION),
                        SingleMemberHome.configuration(home, clusterId, id, chains))
                .configuration());
        requireOwnIdentities(configuration);
        SingleMemberHome writer = new SingleMemberHome(environment.clock(), environment.random());
        List<Path> written;
        try {
            written = existing.isPresent()
                    ? writer.addMembership(home, clusterId, id)
                    : writer.writeNew(home, clusterId, id, chains);
        } catch (FileAlreadyExistsException e) {
            throw new CommandException(MessageCode.FILE_EXISTS, e.getMessage() + " already exists.", e);
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN, "writing " + home + " failed: " + Text.reason(e), e);
        }

        Path file = existing.map(Configuration::file).orElse(home.resolve(HomeLayout.CONFIGURATION));
        Report report = new Report(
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
        return new SingleMember(report, existing.isEmpty(), hasSigned(home));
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

    /** A node's data directory is reset, and replaced with snapshots. Either would erase what the key has signed. */
    private static void requireOwnData(Path home) {
        Path data = home.resolve(HomeLayout.DATA);
        requireNeverAMember(new DataDirectory(data).raft());
        boolean ofNode = Stream.iterate(data, Objects::nonNull, Path::getParent)
                .anyMatch(path -> path.endsWith("data") && Files.exists(path.resolveSibling("config/genesis.json")));
        // A new volume can have lost+found and hidden files.
        String[] others = data.toFile().list((_, name) -> !name.startsWith(".") && !name.equals("lost+found"));
        if (ofNode || (others != null && others.length > 0)) {
            throw new CommandException(
                    MessageCode.FILE_EXISTS,
                    data + (ofNode ? " is part of a node's home" : " already has other files")
                            + ", but a member needs a data directory of its own.",
                    "Choose a new directory outside the node's home. To use a tmkms.toml, first copy it there, and make"
                            + " the paths in the copy absolute.");
        }
    }

    /** Checked for a new home, too: it may contain key files already. */
    private static void requireOwnIdentities(Configuration configuration) {
        SecretFile secrets = SecretFile.ofThisProcess();
        List<Failure> reused = ReusedKey.in(configuration, secrets, new SoftsignKeyFile(secrets)).stream()
                .map(ReusedKey::failure)
                .toList();
        if (!reused.isEmpty()) {
            throw new CommandException(reused);
        }
    }

    /** A file that cannot be read counts, too. */
    private static boolean hasSigned(Path home) {
        try {
            return !SignedHeights.in(home).keys().isEmpty();
        } catch (IOException _) {
            return true;
        }
    }
}
