package io.raftkms.signer.config;

import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_AMBIGUOUS_KEY;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_CONFLICT;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_KEY_NOT_SHARED;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_NO_KEY;
import static io.raftkms.consensus.message.MessageCode.CONFIGURATION_UNKNOWN_CHAIN;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.MembersFile;
import io.raftkms.signer.config.ClusterSettings.ClusterMemberTable;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.KeySettings.KeyUse;
import io.raftkms.signer.config.KeySettings.Providers;
import io.raftkms.signer.config.KeySettings.SoftsignSettings;
import io.raftkms.signer.config.KeySettings.ThresholdSettings;
import io.raftkms.signer.config.Section.Entry;
import io.raftkms.signer.config.Section.Key;
import io.raftkms.signer.config.Section.Table;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A valid raftkms.toml or tmkms.toml. All paths are absolute.
 *
 * @param file the configuration file; its directory is the member's home
 * @param cluster empty for a cluster of one
 */
public record Configuration(
        Path file,
        Optional<ClusterSettings> cluster,
        TlsSettings tls,
        HttpSettings http,
        AdminSettings admin,
        LogSettings log,
        AuditSettings audit,
        DiskSettings disk,
        PushedKeySettings pushedKeys,
        List<ChainSettings> chains,
        List<ValidatorSettings> validators,
        List<KeySettings> keys) {
    static final Key<ClusterSettings> CLUSTER = Key.unset(
            "cluster",
            ValueTypes.table(ClusterSettings.TABLE, ClusterSettings::read),
            "a single-member cluster",
            "The cluster.");
    static final Key<TlsSettings> TLS = Key.table("tls", TlsSettings.TABLE, TlsSettings::read);
    static final Key<HttpSettings> HTTP = Key.table("http", HttpSettings.TABLE, HttpSettings::read);
    static final Key<AdminSettings> ADMIN = Key.table("admin", AdminSettings.TABLE, AdminSettings::read);
    static final Key<LogSettings> LOG = Key.table("log", LogSettings.TABLE, LogSettings::read);
    static final Key<AuditSettings> AUDIT = Key.table("audit", AuditSettings.TABLE, AuditSettings::read);
    static final Key<DiskSettings> DISK = Key.table("disk", DiskSettings.TABLE, DiskSettings::read);
    static final Key<PushedKeySettings> PUSHED_KEYS =
            Key.table("pushed_keys", PushedKeySettings.TABLE, PushedKeySettings::read);
    static final Key<List<Entry<ChainSettings>>> CHAIN =
            Key.unset("chain", ValueTypes.tables(ChainSettings.TABLE, ChainSettings::read), "none", "Chains.");
    static final Key<List<Entry<ValidatorSettings>>> VALIDATOR = Key.unset(
            "validator",
            ValueTypes.tables(ValidatorSettings.TABLE, ValidatorSettings::read),
            "none",
            "Validator nodes.");
    static final Key<List<Entry<KeySettings>>> PROVIDERS = Key.table("providers", Providers.TABLE, Providers::read);
    static final Table TABLE = new Table(
            "the file",
            "",
            List.of(CLUSTER, TLS, HTTP, ADMIN, LOG, DISK, AUDIT, CHAIN, VALIDATOR, PROVIDERS, PUSHED_KEYS));

    public Configuration {
        chains = List.copyOf(chains);
        validators = List.copyOf(validators);
        keys = List.copyOf(keys);
    }

    public Path home() {
        return file.getParent();
    }

    /** Where the member keeps the data that it must not lose. */
    public Path dataDirectory() {
        return home().resolve("data");
    }

    public Optional<ChainSettings> chain(String id) {
        return chains.stream().filter(chain -> chain.id().equals(id)).findFirst();
    }

    public List<KeySettings> keysOf(String chainId) {
        return keys.stream().filter(key -> key.chainIds().contains(chainId)).toList();
    }

    public List<SoftsignSettings> keyFiles() {
        return keys.stream()
                .filter(SoftsignSettings.class::isInstance)
                .map(SoftsignSettings.class::cast)
                .toList();
    }

    public List<ThresholdSettings> shareFiles() {
        return keys.stream()
                .filter(ThresholdSettings.class::isInstance)
                .map(ThresholdSettings.class::cast)
                .toList();
    }

    /** Identity keys of connections over TCP; connections over a unix socket have none. */
    public Set<Path> identityFiles() {
        return validators.stream()
                .filter(validator -> validator.address() instanceof ValidatorAddress.Tcp)
                .map(ValidatorSettings::secretKey)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Whether this member is a listener: a copy without vote, keys and links. */
    public boolean isListener() {
        return cluster.map(settings -> settings.self().listener()).orElse(false);
    }

    /** Whether this member is a witness: a voter without keys and links. */
    public boolean isWitness() {
        return cluster.map(settings -> settings.self().id().isWitness()).orElse(false);
    }

    /** Whether this member has neither keys nor links, whatever the file says about them. */
    public boolean isKeyless() {
        return isListener() || isWitness();
    }

    /** The same without what a listener or a witness does not use: chains, validator nodes and keys. */
    public Configuration withoutSigning() {
        return new Configuration(
                file, cluster, tls, http, admin, log, audit, disk, pushedKeys, List.of(), List.of(), List.of());
    }

    /** The same with other chains and validator nodes. */
    public Configuration withChains(List<ChainSettings> others, List<ValidatorSettings> nodes) {
        return new Configuration(file, cluster, tls, http, admin, log, audit, disk, pushedKeys, others, nodes, keys);
    }

    /**
     * The same with the membership that this member saved last, if it did so after somebody has edited the members in
     * the file.
     */
    public Configuration withSavedMembers() {
        Optional<ClusterSettings> newest = cluster.map(settings -> MembersFile.read(
                        new DataDirectory(dataDirectory()),
                        settings.id(),
                        settings.self().id(),
                        settings.members())
                .map(settings::with)
                .orElse(settings));
        return new Configuration(
                file, newest, tls, http, admin, log, audit, disk, pushedKeys, chains, validators, keys);
    }

    public LinkMode links() {
        return cluster.map(ClusterSettings::links).orElse(LinkMode.ALL);
    }

    public MemberSettings.Timeouts timeouts() {
        return cluster.map(ClusterSettings::timeouts).orElse(MemberSettings.Timeouts.LAN);
    }

    public boolean neverLeader() {
        return cluster.map(ClusterSettings::neverLeader).orElse(false);
    }

    /** Whether a JVM warms up after its start by signing with a throw-away key. */
    public boolean warmUp() {
        return cluster.map(ClusterSettings::warmUp).orElse(true);
    }

    /**
     * What the consensus module needs to start this member.
     *
     * @param clusterId cluster id from identity.json, for a cluster of one
     * @param id member id from identity.json, for a cluster of one. With a {@code [cluster]} table, the settings have
     *     the ids of the configuration file, and the start compares them with identity.json
     */
    public MemberSettings memberSettings(String clusterId, MemberId id) {
        MemberSettings.Tls pem = new MemberSettings.Tls(tls.ca(), tls.certificate(), tls.key());
        return cluster.map(settings -> new MemberSettings(
                        settings.id(),
                        settings.self().id(),
                        settings.bindHost(),
                        settings.members(),
                        dataDirectory(),
                        pem,
                        settings.timeouts(),
                        settings.allowEven()))
                .orElseGet(() -> {
                    MemberSettings.Member alone = new MemberSettings.Member(
                            id,
                            "127.0.0.1",
                            ClusterMemberTable.DEFAULT_RAFT_PORT,
                            ClusterMemberTable.DEFAULT_PEER_PORT);
                    return new MemberSettings(
                            clusterId, id, alone.host(), List.of(alone), dataDirectory(), pem, timeouts(), false);
                });
    }

    static Optional<Configuration> read(Section file) {
        file.read(CLUSTER)
                .ifPresent(cluster -> file.read(HTTP).ifPresent(http -> reportOwnPort(file, cluster, http.listen())));
        Consistency consistency = new Consistency(file);
        consistency.check();
        if (file.read(CLUSTER)
                .filter(cluster -> cluster.self().id().isWitness())
                .isPresent()) {
            Stream.of(VALIDATOR, PROVIDERS)
                    .filter(file::has)
                    .forEach(unused -> file.notice(
                            unused,
                            "this member is a witness and uses no keys or links: remove this table, and"
                                    + " shred any key on its host"));
        }
        return file.ifSound(() -> new Configuration(
                file.reading().file(),
                file.read(CLUSTER),
                file.value(TLS),
                file.value(HTTP),
                file.value(ADMIN),
                file.value(LOG),
                file.value(AUDIT),
                file.value(DISK),
                file.value(PUSHED_KEYS),
                consistency.chains.stream().map(Entry::value).toList(),
                consistency.validators(),
                consistency.keys.stream().map(Entry::value).toList()));
    }

    /** Checked here, since a start would blame another process for using the port. */
    private static void reportOwnPort(Section section, ClusterSettings cluster, SocketAddressText http) {
        int port = http.port();
        String purpose = port == cluster.self().raftPort()
                ? "Raft"
                : port == cluster.self().peerPort() ? "peer" : "";
        if (!purpose.isEmpty() && http.overlaps(new SocketAddressText(cluster.bindHost(), port))) {
            section.reading()
                    .problem(
                            section.spot(HTTP),
                            MessageCode.CONFIGURATION_CONFLICT,
                            "[http] listens on " + http + ", but port " + port + " is this member's " + purpose
                                    + " port; choose a different port for [http]");
        }
    }

    /** Checks that look at several tables: chains, validator nodes and keys must fit together. */
    private static final class Consistency {
        private record KeyOnChain(String chainId, String key) {}

        private final List<Entry<ChainSettings>> chains;
        private final List<Entry<ValidatorSettings>> validators;
        private final List<Entry<KeySettings>> keys;
        private final boolean allChains;
        private final boolean allKeys;

        /** If some chains or keys could not be read, none is reported as missing, since it may be one of these. */
        Consistency(Section file) {
            this.chains = file.read(CHAIN).orElse(List.of());
            this.validators = file.read(VALIDATOR).orElse(List.of());
            this.keys = file.read(PROVIDERS).orElse(List.of());
            this.allChains = file.isSound(CHAIN);
            this.allKeys = file.isSound(PROVIDERS);
        }

        void check() {
            reportTwice(chains, ChainSettings.ID, ChainSettings::id, "chain", "");
            reportTwice(
                    validators, ValidatorSettings.ADDR, entry -> entry.address().toString(), "validator node", "");
            reportTwice(
                    keys, KeyUse.NAME, KeySettings::name, "key", "; if it is a different key, set name in its table");
            keys.forEach(key ->
                    key.value().chainIds().forEach(chainId -> knownChain(key.section(), KeyUse.CHAIN_IDS, chainId)));
            Map<KeyOnChain, Spot> used = new HashMap<>();
            for (Entry<ValidatorSettings> validator : validators) {
                if (knownChain(
                        validator.section(),
                        ValidatorSettings.CHAIN_ID,
                        validator.value().chainId())) {
                    key(validator).ifPresent(key -> reportNotShared(validator, key, used));
                }
            }
        }

        /** The validator nodes, with the names of keys instead of paths. */
        List<ValidatorSettings> validators() {
            return validators.stream()
                    .map(validator ->
                            name(validator).map(validator.value()::choosing).orElse(validator.value()))
                    .toList();
        }

        /** The name of the key that a node chooses. A key file can be chosen by any form of its path. */
        private Optional<String> name(Entry<ValidatorSettings> validator) {
            Optional<String> written = validator.value().key();
            if (written.isEmpty()
                    || keys.stream().anyMatch(key -> key.value().name().equals(written.get()))) {
                return written;
            }
            Path path;
            try {
                path = validator
                        .section()
                        .reading()
                        .home()
                        .resolve(written.get())
                        .normalize();
            } catch (InvalidPathException _) {
                return written;
            }
            return Optional.of(keys.stream()
                    .map(Entry::value)
                    .filter(key -> switch (key) {
                        case SoftsignSettings file -> file.path().equals(path);
                        case ThresholdSettings share -> share.path().equals(path);
                        case KeySettings.DeviceSettings _ -> false;
                    })
                    .map(KeySettings::name)
                    .findFirst()
                    .orElse(path.toString()));
        }

        private static <T> void reportTwice(
                List<Entry<T>> entries, Key<?> key, Function<T, String> name, String what, String remedy) {
            Map<String, Spot> seen = new HashMap<>();
            for (Entry<T> entry : entries) {
                Spot first = seen.putIfAbsent(
                        name.apply(entry.value()), entry.section().spot(key));
                if (first != null) {
                    entry.section()
                            .problem(
                                    key,
                                    CONFIGURATION_CONFLICT,
                                    "the same " + what + " is already configured at " + first + remedy);
                }
            }
        }

        private boolean knownChain(Section section, Key<?> key, String chainId) {
            List<String> known =
                    chains.stream().map(chain -> chain.value().id()).toList();
            if (allChains && !known.contains(chainId)) {
                String suggestion = Suggestion.sentence(chainId, known);
                if (suggestion.isEmpty() && key.equals(KeyUse.CHAIN_IDS)) {
                    suggestion = "; if the cluster defines the chain, remove the chain from chain_ids";
                }
                section.problem(
                        key,
                        CONFIGURATION_UNKNOWN_CHAIN,
                        "no [[chain]] has the id " + ValueTypes.quoted(chainId) + suggestion);
            }
            return known.contains(chainId);
        }

        /** The key of a validator node; reports a problem if there is none, or if it is ambiguous. */
        private Optional<String> key(Entry<ValidatorSettings> validator) {
            String chainId = validator.value().chainId();
            List<String> candidates = keys.stream()
                    .map(Entry::value)
                    .filter(key -> key.chainIds().contains(chainId))
                    .map(KeySettings::name)
                    .toList();
            String listed = String.join(", ", candidates);
            Optional<String> named = name(validator);
            if (candidates.isEmpty() && (!allKeys || isInCluster(chainId))) {
                return Optional.empty();
            }
            if (candidates.isEmpty()) {
                validator
                        .section()
                        .problem(
                                ValidatorSettings.CHAIN_ID,
                                CONFIGURATION_NO_KEY,
                                "no key under [providers] lists " + ValueTypes.quoted(chainId) + " in its chain_ids");
            } else if (named.isEmpty() && candidates.size() > 1) {
                validator
                        .section()
                        .problem(
                                ValidatorSettings.KEY,
                                CONFIGURATION_AMBIGUOUS_KEY,
                                "chain " + chainId + " has " + candidates.size()
                                        + " keys; set key to the name of the key that this node uses: " + listed
                                        + ". To rename a key, set name in its table");
            } else if (named.isPresent() && !candidates.contains(named.get())) {
                validator
                        .section()
                        .problem(
                                ValidatorSettings.KEY,
                                CONFIGURATION_NO_KEY,
                                named.get() + " is not a key of chain " + chainId + "; its keys are " + listed);
            } else {
                return Optional.of(named.orElse(candidates.getFirst()));
            }
            return Optional.empty();
        }

        private boolean isInCluster(String chainId) {
            return chains.stream()
                    .filter(chain -> chain.value().id().equals(chainId))
                    .anyMatch(chain -> chain.section().value(ChainSettings.IN_CLUSTER));
        }

        private void reportNotShared(Entry<ValidatorSettings> validator, String key, Map<KeyOnChain, Spot> used) {
            String chainId = validator.value().chainId();
            Spot first = used.putIfAbsent(
                    new KeyOnChain(chainId, key), validator.section().start());
            boolean shared = chains.stream()
                    .map(Entry::value)
                    .anyMatch(chain -> chain.id().equals(chainId) && chain.sharedKey());
            if (first != null && !shared) {
                validator
                        .section()
                        .problem(
                                ValidatorSettings.CHAIN_ID,
                                CONFIGURATION_KEY_NOT_SHARED,
                                "uses the same key as the validator node at " + first + "; if both nodes belong to"
                                        + " the same validator, set shared_key = true in the [[chain]] table of "
                                        + chainId);
            }
        }
    }
}
