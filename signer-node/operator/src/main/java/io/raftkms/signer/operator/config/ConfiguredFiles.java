package io.raftkms.signer.operator.config;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.Identity;
import io.raftkms.consensus.tls.MemberTls;
import io.raftkms.protocol.Bls12381;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.SecretSeed;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.admin.report.Quorum;
import io.raftkms.signer.config.ClusterSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.config.TlsSettings;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.devices.KeyRing;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.devices.StrayKeyFile;
import io.raftkms.signer.home.HomePath;
import io.raftkms.signer.home.ReusedKey;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.SecondShareFile;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.marks.origin.SignedHeights;
import io.raftkms.signer.operator.homes.HomeLayout;
import io.raftkms.signer.operator.homes.NoiseIdentities;
import io.raftkms.signer.operator.text.Text;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyCondition;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks the files that a configuration names, as a start does, without starting anything: each must exist, be private,
 * readable and whole, and hold the right thing.
 */
public final class ConfiguredFiles {
    private static final Duration DEVICE_LIMIT = Duration.ofSeconds(10);

    private final Configuration configuration;
    private final Clock clock;
    private final SecretFile secrets = new SecretFile(ProcessGroups.ofThisProcess());
    private final KeyStores stores;
    private final List<Failure> faults = new ArrayList<>();
    private final List<Problem> warnings = new ArrayList<>();
    private final List<String> shares = new ArrayList<>();
    private final Map<ConsensusPublicKey, String> wholeKeys = new LinkedHashMap<>();
    private final Set<ConsensusPublicKey> sharedKeys = new HashSet<>();
    /** Whether a key file is encrypted, and only a start can get its passphrase. */
    private boolean locked;

    /**
     * What was found in the files.
     *
     * @param faults everything that a start would refuse, each with a remedy; keys come first
     * @param warnings what a start accepts, or may accept
     * @param shares a sentence for each threshold key: this member's share, and how many members may fail
     */
    public record Findings(List<Failure> faults, List<Problem> warnings, List<String> shares) {
        public Findings {
            faults = List.copyOf(faults);
            warnings = List.copyOf(warnings);
            shares = List.copyOf(shares);
        }

        /** The same findings, with a warning for each of these faults. */
        public Findings warningOf(List<Failure> tolerated) {
            List<Problem> all = new ArrayList<>(warnings);
            tolerated.forEach(fault -> all.add(fault.problem().with(fault.adviceOrGeneral())));
            return new Findings(faults, all, shares);
        }
    }

    /** @param clock to check whether certificates are valid now */
    public ConfiguredFiles(Configuration configuration, Clock clock) {
        this.configuration = configuration;
        this.clock = clock;
        this.stores = KeyStores.forCommands(secrets, configuration.dataDirectory());
    }

    /**
     * Opens the stored keys that no table names. A start does not need them, so {@link #check} leaves them out.
     */
    public List<Failure> storedKeyFaults() {
        KeyInventory inventory = KeyInventory.read(configuration, secrets);
        List<Failure> found = new ArrayList<>(inventory.unlisted().stream().toList());
        for (StoredKey file : inventory.files()) {
            if (!file.isConfigured()) {
                KeyInventory.trouble(file).or(() -> decryptionFault(file)).ifPresent(found::add);
            }
        }
        return found;
    }

    private Optional<Failure> decryptionFault(StoredKey file) {
        try {
            // Without a passphrase file, the service may have a credential that this process cannot see.
            if (file.encrypted() && file.passphraseFile().isPresent()) {
                stores.open(file.settings()).close();
            }
            return Optional.empty();
        } catch (KeyFaultException e) {
            return Optional.of(e.failure());
        }
    }

    /** Reads every file once, and wipes the keys after that. */
    public Findings check() {
        try {
            HomePath.requireUsable(configuration.home());
        } catch (CommandException unusable) {
            faults.addAll(unusable.failures());
        }
        configuration.keys().forEach(this::readConsensusKey);
        refuseWholeKeysBesideShares();
        SecondShareFile.in(configuration, secrets).forEach(second -> faults.add(second.failure()));
        if (faults.isEmpty() && !locked) {
            chooseKeys();
        }
        StrayKeyFile.in(configuration, secrets).forEach(this::warn);
        ReusedKey.in(configuration, secrets, stores.files()).forEach(key -> faults.add(key.failure()));
        List<String> read = configuration.keys().stream().map(KeySettings::name).toList();
        configuration.identityFiles().stream()
                .filter(identity -> !read.contains(identity.toString()))
                .forEach(this::readIdentity);
        // A member of a larger cluster can be checked before its data volume is there.
        boolean alone = configuration
                .cluster()
                .map(cluster -> cluster.members().size() == 1
                        && Files.exists(configuration.tls().certificate()))
                .orElse(true);
        if (alone && Files.notExists(configuration.dataDirectory().resolve("identity.json"))) {
            // `init` also makes the TLS files, so their absence is not reported as a second fault.
            faults.add(withoutIdentity());
        } else {
            readTls();
        }
        return new Findings(faults, warnings, shares);
    }

    private void readConsensusKey(KeySettings settings) {
        switch (settings) {
            case SoftsignSettings file -> readWholeKey(file);
            case ThresholdSettings share -> readShare(share);
            case KeySettings.DeviceSettings device -> signOnce(device);
        }
    }

    private void readWholeKey(SoftsignSettings file) {
        try (SecretSeed seed = stores.read(file)) {
            wholeKeys.put(seed.publicKey(), file.name());
            if (seed.publicKey().type() == KeyType.BLS12_381) {
                Bls12381.slownessWarning()
                        .ifPresent(text -> warnings.add(
                                ProblemKind.CONFIGURATION.seen(text, "see docs/reference/networks.md#bls-keys")));
            }
        } catch (KeyFaultException e) {
            if (e.fault() == MessageCode.KEY_MISSING) {
                faults.add(Failure.of(
                        e.fault(),
                        "the consensus key of " + chainsOf(file.chainIds()) + ", " + file.path() + ", does not exist",
                        Advice.of(Remedy.local("softsign import").with("priv_validator_key.json", file.path()))));
            } else if (e.fault() == MessageCode.KEY_PASSPHRASE_MISSING
                    && file.passphraseFile().isEmpty()) {
                warnLocked(file.path(), "softsign");
            } else {
                faults.add(e.failure());
            }
        }
    }

    private void readShare(ThresholdSettings share) {
        try {
            ShareFile file = secrets.read(share.path(), FileKind.KEY_SHARE, ShareFile::parse);
            sharedKeys.add(file.publicKey());
            describe(share, file);
            stores.read(share);
        } catch (KeyFaultException e) {
            if (e.fault() == MessageCode.KEY_MISSING) {
                faults.add(Failure.of(
                        e.fault(),
                        "this member's share of the key of " + chainsOf(share.chainIds()) + ", " + share.path()
                                + ", does not exist",
                        Advice.of(
                                "run ",
                                Remedy.local("softsign import").with(Placeholder.KEY_FILE, share.path()),
                                ", where KEY_FILE is this member's own share file or Horcrux shard. If that"
                                        + " file is lost, run " + Remedy.named("softsign empty-share") + ", then "
                                        + Remedy.named("cluster shares repair"))));
            } else if (e.fault() == MessageCode.KEY_PASSPHRASE_MISSING
                    && share.passphraseFile().isEmpty()) {
                warnLocked(share.path(), "threshold");
            } else {
                faults.add(e.failure());
            }
        }
    }

    /** Counts the members that this home knows, as if each had its share; only a running cluster can tell that. */
    private void describe(ThresholdSettings settings, ShareFile file) {
        List<MemberId> voters = configuration.withSavedMembers().cluster().stream()
                .flatMap(cluster -> cluster.members().stream())
                .filter(member -> !member.listener())
                .map(MemberSettings.Member::id)
                .toList();
        int holders =
                (int) Math.max(1, voters.stream().filter(id -> !id.isWitness()).count());
        String key = "key " + ConsensusAddress.of(file.publicKey()) + " of " + chainsOf(settings.chainIds());
        if (holders < file.threshold()) {
            warnings.add(ProblemKind.CONFIGURATION.seen(
                    key + " needs " + file.threshold() + " shares to sign, but the cluster has only "
                            + Text.counted(holders, "member") + " with keys",
                    "add members, or split the key again with a lower threshold"));
        } else {
            shares.add(key + ": " + (file.index() == 0 ? "no share yet" : "share " + file.index()) + ", "
                    + new Quorum(file.threshold(), holders, voters.size()));
        }
        if (file.index() == 0) {
            String self = configuration
                    .cluster()
                    .map(cluster -> cluster.self().id().name())
                    .orElse("NAME");
            warnings.add(ProblemKind.CONFIGURATION.seen(
                    settings.path() + " has no share yet, so this member cannot take part in signing",
                    "on as many other members as the threshold requires, run: "
                            + Remedy.local("cluster shares repair").with(self)
                            + ". If this host has a Horcrux shard, run instead: "
                            + Remedy.local("softsign import").with("SHARD", settings.path())));
        }
    }

    private void refuseWholeKeysBesideShares() {
        wholeKeys.forEach((key, name) -> {
            if (sharedKeys.contains(key)) {
                faults.add(Failure.of(
                        MessageCode.CONFIGURATION_CONFLICT,
                        name + " contains the whole key " + ConsensusAddress.of(key)
                                + ", but this member also has a share of that key",
                        "list all chains of the key under [[providers.threshold]], and then remove the table that"
                                + " configures the whole key, and the whole key itself"));
            }
        });
    }

    private void warn(StrayKeyFile stray) {
        warnings.add(ProblemKind.STRAY_KEY.seen(
                stray.cause() + ": " + StrayKeyFile.ADVICE,
                "wait until the cluster signs on every chain that uses this key. If you want a backup of the key,"
                        + " store the backup offline. Then run: shred -u " + Text.shellWord(stray.file())));
    }

    /** There is no passphrase_file, and no systemd credential that this process sees. */
    private void warnLocked(Path file, String provider) {
        locked = true;
        warnings.add(ProblemKind.CONFIGURATION.seen(
                file + " is encrypted, and no passphrase was found. There is no passphrase_file, and no"
                        + " systemd credential " + file.getFileName()
                        + ".pass here. On a terminal, `" + Remedy.named("start")
                        + "` asks for the passphrase. As a service, the"
                        + " member exits with " + MessageCode.KEY_PASSPHRASE_MISSING,
                "set passphrase_file in [[providers." + provider
                        + "]], or give the service the credential. This check cannot see the credentials of"
                        + " the service"));
    }

    /** Lets a key in a device sign a meaningless text: a device that has a key need not let this member use it. */
    private void signOnce(KeySettings settings) {
        try (ConsensusKey key = stores.open(settings)) {
            wholeKeys.put(key.publicKey(), settings.name());
            VerifiedKey health = new VerifiedKey(key, key.publicKey());
            VerifiedKey.Report report = health.selfTest(DEVICE_LIMIT).join();
            if (report.condition() != KeyCondition.USABLE) {
                faults.add(Failure.of(
                        MessageCode.KEY_UNUSABLE, "key " + settings.name() + " cannot sign: " + report.cause()));
            }
        } catch (KeyFaultException e) {
            faults.add(e.failure());
        }
    }

    /** A provider need not name a chain: a definition finds its key by the public key. */
    private static String chainsOf(List<String> chainIds) {
        return chainIds.isEmpty() ? "a defined chain" : String.join(", ", chainIds);
    }

    /** Checks that there is exactly one key for every validator node. */
    private void chooseKeys() {
        try (KeyRing ring = KeyRing.load(configuration.keys(), stores)) {
            for (ValidatorSettings validator : configuration.validators()) {
                if (configuration.keysOf(validator.chainId()).isEmpty()) {
                    continue; // The cluster defines the chain, and its key was pushed.
                }
                if (validator.key().isPresent()) {
                    ring.named(validator.chainId(), validator.key().get());
                } else {
                    ring.only(validator.chainId());
                }
            }
        } catch (KeyFaultException e) {
            faults.add(e.failure());
        }
    }

    private void readIdentity(Path file) {
        try {
            IdentityKeyFile identities = new IdentityKeyFile(secrets);
            (NoiseIdentities.files(configuration).contains(file) ? identities.readShared(file) : identities.read(file))
                    .destroy();
        } catch (KeyFaultException e) {
            faults.add(e.failure());
        }
    }

    /** Whether the home has never belonged to a member, like a directory of tmkms before {@code init}. */
    public boolean awaitsInit() {
        boolean linksToMissingVolume =
                Files.isSymbolicLink(configuration.dataDirectory()) && Files.notExists(configuration.dataDirectory());
        return configuration.cluster().isEmpty()
                && !linksToMissingVolume
                && Files.notExists(configuration.dataDirectory().resolve("identity.json"))
                && Files.notExists(new DataDirectory(configuration.dataDirectory()).raft())
                && Files.notExists(configuration.home().resolve(SignedHeights.FILE))
                && Files.notExists(configuration.home().resolve(HomeLayout.CERTIFICATE));
    }

    /** The fault of a single member's home that has no identity file. */
    public Failure withoutIdentity() {
        return awaitsInit()
                ? Failure.of(
                        MessageCode.IDENTITY_MISSING,
                        configuration.home() + " has no identity yet, which is normal for a tmkms home",
                        Advice.of(Remedy.local("init").with(configuration.home())))
                : Failure.of(
                        MessageCode.IDENTITY_MISSING,
                        configuration.dataDirectory() + " has no identity file, but this home has belonged to a member",
                        "if data/ is on a volume that is not mounted, mount it. Otherwise follow"
                                + " docs/recover.md#a-single-member");
    }

    private void readTls() {
        TlsSettings tls = configuration.tls();
        List<Path> missing = Stream.of(tls.ca(), tls.certificate(), tls.key())
                .filter(Files::notExists)
                .toList();
        if (!missing.isEmpty()) {
            missing.forEach(file ->
                    faults.add(Failure.of(MessageCode.TLS_MISSING, file + ", which is set in [tls], does not exist")));
            return;
        }
        try {
            secrets.requirePrivate(tls.key());
            MemberSettings settings = settings();
            String host = settings.members().stream()
                    .filter(member -> member.id().equals(settings.self()))
                    .map(MemberSettings.Member::host)
                    .findFirst()
                    .orElseThrow();
            MemberTls.load(settings, host, clock, (_, _) -> {});
        } catch (KeyFaultException e) {
            faults.add(e.failure());
        } catch (MemberFaultException e) {
            faults.add(Failure.of(e.fault(), e.getMessage()));
        }
    }

    private MemberSettings settings() throws MemberFaultException {
        if (configuration.cluster().isPresent()) {
            ClusterSettings cluster = configuration.cluster().get();
            return configuration.memberSettings(cluster.id(), cluster.self().id());
        }
        Identity identity = Identity.read(new DataDirectory(configuration.dataDirectory()));
        return configuration.memberSettings(identity.clusterId(), identity.member());
    }
}
