package io.raftkms.signer.daemon.member;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Secp256k1;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.noise.PeerId;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.KeySettings;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.daemon.member.LoadedChains.DefinedKey;
import io.raftkms.signer.daemon.member.LoadedChains.OfFile;
import io.raftkms.signer.devices.KeyRing;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.devices.WaitingForDevices;
import io.raftkms.signer.home.ReusedKey;
import io.raftkms.signer.home.definitions.DefinedChains;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.home.keys.PushedKeys;
import io.raftkms.signer.home.keys.SecondShareFile;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens the keys and plans the links of a member's chains. A fault in a chain of the file fails the start or the
/// reload. A fault in a chain that the cluster defines never does: it becomes the status of that chain. Not
/// thread-safe.
///
/// The key of a defined chain, and that of its pending rotation: the first row that applies:
///
/// | if                                                   | key                                                       |
/// |------------------------------------------------------|-----------------------------------------------------------|
/// | neither the definition nor a file has changed        | as before                                                 |
/// | an earlier chain has the key                         | the same object, so that a key is never open in two forms |
/// | a provider of the file has the public key, unless    | that key                                                  |
/// |   only a pushed file has the defined form            |                                                           |
/// | the pushed file is open already, and has not changed | the open key                                              |
/// | the pushed file can be opened                        | its key                                                   |
/// | a file or device has failed, and the key is still    | the open key, until the member stops                      |
/// |   open                                               |                                                           |
/// | otherwise                                            | none                                                      |
final class ChainLoader {
    private static final Logger LOG = LoggerFactory.getLogger(ChainLoader.class);

    private final boolean keyless;
    private final SecretFile secrets;
    private final SecureRandom random;
    private final IdentityKey identityInMemory;
    /** For each pushed key, the state of its file when it was opened. */
    private final Map<VerifiedKey, List<Object>> stamps = new WeakHashMap<>();

    /**
     * @param keyless whether the running member is a listener or a witness; these have neither keys nor links, whatever
     *     the file and the definitions say
     */
    ChainLoader(boolean keyless, SecretFile secrets, SecureRandom random) {
        this.keyless = keyless;
        this.secrets = secrets;
        this.random = random;
        this.identityInMemory = IdentityKey.generate(random);
    }

    /**
     * For a start. No defined chain is dialled yet: only the ledger knows which of them are prepared.
     *
     * @throws KeyFaultException if a key that a chain of the file needs cannot be used; nothing is left open then
     */
    LoadedChains first(Configuration file, SortedMap<String, ChainDefinition> definitions, KeyStores stores)
            throws KeyFaultException {
        WaitingForDevices waiting =
                definitions.isEmpty() ? WaitingForDevices.OTHER_KEYS : WaitingForDevices.OTHER_CHAINS;
        return new Assembly(read(file, definitions.keySet(), stores, waiting), Optional.empty(), true, stores)
                .of(definitions, Set.of());
    }

    /** @throws KeyFaultException as {@link #first} */
    LoadedChains reloaded(LoadedChains before, Configuration file, KeyStores stores) throws KeyFaultException {
        return new Assembly(
                        read(file, before.definitions().keySet(), stores, WaitingForDevices.NOBODY),
                        Optional.of(before),
                        true,
                        stores)
                .of(before.definitions(), before.dialled());
    }

    /**
     * Keeps the file and its providers as they are.
     *
     * @param pushed whether a key was pushed since
     */
    LoadedChains changed(
            LoadedChains before,
            SortedMap<String, ChainDefinition> definitions,
            Set<String> dialled,
            boolean pushed,
            KeyStores stores) {
        return new Assembly(before.file(), Optional.of(before), pushed, stores).of(definitions, dialled);
    }

    private OfFile read(Configuration file, Set<String> defined, KeyStores stores, WaitingForDevices waiting)
            throws KeyFaultException {
        if (keyless && !(file.keys().isEmpty() && file.validators().isEmpty())) {
            LOG.warn(
                    "this member is a {} without keys or links: ignoring [[validator]] and [providers]",
                    file.isWitness() ? "witness" : "listener");
        }
        Configuration used = keyless ? file.withoutSigning() : file;
        KeyRing ring = KeyRing.load(used.keys(), stores, key -> defined.containsAll(key.chainIds()), waiting);
        try {
            // A node without a key belongs to a chain with in_cluster, whose definition may not have arrived yet.
            List<ValidatorSettings> own = used.validators().stream()
                    .filter(node -> !defined.contains(node.chainId())
                            && !ring.keysOf(node.chainId()).isEmpty())
                    .toList();
            List<SecondShareFile> secondShares = SecondShareFile.in(used, secrets);
            secondShares.forEach(second -> LOG.warn("{}", second.failure().problem()));
            return new OfFile(
                    used,
                    ring,
                    LinkPlan.of(used.withChains(used.chains(), own), ring),
                    Set.copyOf(defined),
                    ReusedKey.in(used, secrets, stores.files()),
                    secondShares,
                    new LinkIdentities(secrets, used.home(), identityInMemory, random));
        } catch (KeyFaultException | RuntimeException failed) {
            ring.close();
            throw failed;
        }
    }

    private static Problem notLoaded(KeyFaultException fault) {
        Failure failure = fault.failure();
        return ProblemKind.CHAIN_NOT_LOADED.seen(failure.problem().cause(), failure.adviceOrGeneral());
    }

    /** Builds one {@link LoadedChains}. */
    private final class Assembly {
        private final OfFile file;
        private final Optional<LoadedChains> before;
        private final boolean filesChanged;
        private final KeyStores stores;

        private final Map<KeyId, VerifiedKey> byId = new LinkedHashMap<>();
        private final Map<ByteString, VerifiedKey> byPublicKey = new HashMap<>();
        private final Map<String, DefinedKey> definedKeys = new HashMap<>();
        private final Map<String, DefinedKey> nextKeys = new HashMap<>();
        private final List<LinkSettings> links = new ArrayList<>();
        private final Map<LinkId, ConsensusPublicKey> linkKeys = new HashMap<>();

        Assembly(OfFile file, Optional<LoadedChains> before, boolean filesChanged, KeyStores stores) {
            this.file = file;
            this.before = before;
            this.filesChanged = filesChanged;
            this.stores = stores;
        }

        LoadedChains of(SortedMap<String, ChainDefinition> definitions, Set<String> dialled) {
            Configuration merged =
                    keyless ? file.configuration() : DefinedChains.addTo(file.configuration(), definitions);
            Set<String> converted = convertedKeys(definitions);
            Map<String, ChainSettings> chains = new HashMap<>();
            for (ChainSettings chain : merged.chains()) {
                chains.put(chain.id(), chain);
                if (definitions.containsKey(chain.id())) {
                    addKeys(definitions.get(chain.id()), converted);
                } else {
                    file.ring().keysOf(chain.id()).forEach(key -> add(chain.id(), key));
                    if (file.defined().contains(chain.id())) {
                        addReturnedLinks(chain);
                    }
                }
            }
            file.plan().settings().stream()
                    .filter(link -> !definitions.containsKey(link.chainId()))
                    .forEach(link -> add(link, file.plan().keys().get(link.id())));
            Map<String, List<ValidatorSettings>> nodes =
                    merged.validators().stream().collect(Collectors.groupingBy(ValidatorSettings::chainId));
            List<DefinedChain> facts = new ArrayList<>();
            for (ChainDefinition chain : definitions.values()) {
                facts.add(
                        definedKeys.containsKey(chain.id())
                                ? addLinks(
                                        chain, nodes.getOrDefault(chain.id(), List.of()), dialled.contains(chain.id()))
                                : DefinedChain.of(chain, List.of(), null));
            }
            return new LoadedChains(
                    file,
                    Collections.unmodifiableSortedMap(definitions),
                    definedKeys,
                    nextKeys,
                    dialled,
                    merged,
                    chains,
                    Collections.unmodifiableMap(byId),
                    byPublicKey,
                    new ShownKeys.Offer(plan(), byId.keySet()),
                    List.copyOf(facts));
        }

        /** The links of a chain whose removed definition has yielded since the file was read. */
        private void addReturnedLinks(ChainSettings chain) {
            if (file.ring().keysOf(chain.id()).isEmpty()) {
                return;
            }
            Configuration own = file.configuration();
            try {
                LinkPlan plan = LinkPlan.of(
                        own.withChains(
                                List.of(chain),
                                ResolvedChain.of(own, chain.id(), Optional.empty())
                                        .nodes()),
                        file.ring());
                plan.settings().forEach(link -> add(link, plan.keys().get(link.id())));
            } catch (KeyFaultException e) {
                LOG.warn("chain {}: {}", chain.id(), notLoaded(e));
            }
        }

        private LinkPlan plan() {
            Map<String, ConsensusPublicKey> next = new HashMap<>();
            nextKeys.forEach((chainId, key) -> next.put(chainId, key.id().publicKey()));
            return new LinkPlan(List.copyOf(links), Map.copyOf(linkKeys), Map.copyOf(next));
        }

        /** The keys, in hex, that a definition has turned into shares or back. Their other chains must follow. */
        private Set<String> convertedKeys(Map<String, ChainDefinition> definitions) {
            return definitions.values().stream()
                    .filter(chain -> before.map(old -> old.definitions().get(chain.id()))
                            .filter(old -> (old.threshold() == null) != (chain.threshold() == null))
                            .isPresent())
                    .map(ChainDefinition::publicKey)
                    .collect(Collectors.toSet());
        }

        private void addKeys(ChainDefinition chain, Set<String> converted) {
            Optional<LoadedChains> unchanged = before.filter(old -> !filesChanged
                    && !converted.contains(chain.publicKey())
                    && chain.equals(old.definitions().get(chain.id())));
            add(
                    definedKeys,
                    unchanged.map(old -> old.definedKeys().get(chain.id())).orElseGet(() -> keyOf(chain)));
            chain.rotated()
                    .ifPresent(after -> add(
                            nextKeys,
                            unchanged.map(old -> old.nextKeys().get(chain.id())).orElseGet(() -> keyOf(after))));
        }

        private void add(Map<String, DefinedKey> byChain, DefinedKey defined) {
            byChain.put(defined.id().chainId(), defined);
            defined.key().ifPresent(key -> add(defined.id().chainId(), key));
        }

        private void add(String chainId, VerifiedKey key) {
            byId.put(new KeyId(chainId, key.publicKey()), key);
            byPublicKey.put(key.publicKey().bytes(), key);
        }

        private void add(LinkSettings link, ConsensusPublicKey key) {
            links.add(link);
            linkKeys.put(link.id(), key);
        }

        private DefinedKey keyOf(ChainDefinition chain) {
            KeyId id = chain.key();
            Optional<VerifiedKey> known = among(byId, id)
                    .or(() -> file.ring()
                            .withPublicKey(id.publicKey())
                            .filter(own -> own.share().isPresent() == (chain.threshold() != null)
                                    || PushedKeys.settingsOf(file.configuration(), secrets, chain)
                                            .isEmpty()));
            if (known.isPresent()) {
                return new DefinedKey(id, known, Optional.empty());
            }
            Optional<VerifiedKey> open = before.flatMap(old -> among(old.byId(), id));
            try {
                Optional<KeySettings> pushed = PushedKeys.settingsOf(file.configuration(), secrets, chain);
                if (pushed.isPresent()) {
                    return new DefinedKey(id, Optional.of(open(pushed.get(), id, open)), Optional.empty());
                }
                // A provider that the operator has deleted takes its key along.
                Optional<VerifiedKey> kept = open.filter(key ->
                        stamps.containsKey(key) || !file.ring().unopened().isEmpty());
                return new DefinedKey(
                        id,
                        kept,
                        kept.map(_ -> ProblemKind.CHAIN_NOT_LOADED.seen(
                                        "the key is only in memory and will be lost on restart"))
                                .or(() -> withOtherType(id.publicKey())));
            } catch (KeyFaultException e) {
                return new DefinedKey(id, open, Optional.of(notLoaded(e)));
            }
        }

        /** On any chain. Keys of two types can have the same bytes, so the type counts too. */
        private static Optional<VerifiedKey> among(Map<KeyId, VerifiedKey> keys, KeyId id) {
            return keys.values().stream()
                    .filter(key -> key.publicKey().equals(id.publicKey()))
                    .findFirst();
        }

        /** A device knows only the curve of a key, so its table can name the wrong type. */
        private Optional<Problem> withOtherType(ConsensusPublicKey wanted) {
            return file.ring().keys().stream()
                    .map(VerifiedKey::publicKey)
                    .filter(own -> wanted.type().onSecp256k1() && own.type().onSecp256k1())
                    .filter(own -> Secp256k1.ofPoint(wanted.type(), own.bytes().toByteArray())
                            .equals(Optional.of(wanted)))
                    .findFirst()
                    .map(own -> ProblemKind.CHAIN_NOT_LOADED.seen(
                            "this member loaded the chain's key as type "
                                    + own.type().wireName(),
                            "For a device, set algorithm = \"" + wanted.type().wireName()
                                    + "\" in its table under [providers], and reload"));
        }

        private VerifiedKey open(KeySettings pushed, KeyId id, Optional<VerifiedKey> open) throws KeyFaultException {
            List<Object> stamp = stamp(Path.of(pushed.name()));
            if (open.filter(key -> stamp.equals(stamps.get(key)) && key.report().badSignatures() == 0)
                    .isPresent()) {
                return open.get();
            }
            ConsensusKey opened = stores.open(pushed);
            ConsensusPublicKey found = opened.publicKey();
            if (!found.equals(id.publicKey())) {
                opened.close();
                throw new KeyFaultException(
                        MessageCode.KEY_DAMAGED,
                        pushed.name() + " contains the key with address " + ConsensusAddress.of(found) + ", not "
                                + ConsensusAddress.of(id.publicKey()),
                        "Move the file away, and push the key again.");
            }
            VerifiedKey key = new VerifiedKey(opened, found);
            stamps.put(key, stamp);
            return key;
        }

        /**
         * Checks the links of a prepared chain too, so that a fault shows before the old signer is stopped. A member
         * without the key dials like any other, since it passes requests on to the leader.
         */
        private DefinedChain addLinks(ChainDefinition chain, List<ValidatorSettings> nodes, boolean dial) {
            DefinedKey key = definedKeys.get(chain.id());
            List<Problem> faults = new ArrayList<>(key.fault().stream().toList());
            String noiseIdentity = null;
            for (ValidatorSettings node : nodes) {
                try {
                    Optional<IdentityKey> identity = switch (node.address()) {
                        case ValidatorAddress.Tcp _ -> Optional.of(identity(node));
                        case ValidatorAddress.Unix _ -> {
                            requireFitting(node, key.id(), chain.sharedKey() || nodes.size() == 1);
                            yield Optional.empty();
                        }
                    };
                    if (node.address().isNoise()) {
                        noiseIdentity = PeerId.of(identity.orElseThrow()).toString();
                    }
                    if (dial) {
                        add(
                                node.link(
                                        identity,
                                        file.configuration().links(),
                                        chain.namedNetwork().orElseGet(Network::stock)),
                                key.id().publicKey());
                    }
                } catch (KeyFaultException e) {
                    faults.add(notLoaded(e).after("not connecting to " + node.address() + ": "));
                }
            }
            return DefinedChain.of(chain, faults, noiseIdentity);
        }

        /** As in a reload, a key that the file already uses for both purposes only causes a warning. */
        private IdentityKey identity(ValidatorSettings node) throws KeyFaultException {
            IdentityKey identity = file.identities().of(node);
            if (byPublicKey.containsKey(ByteString.copyFrom(identity.publicKey()))
                    && file.reused().stream().noneMatch(key -> key.identity().equals(node.secretKey()))) {
                throw new KeyFaultException(
                        MessageCode.KEY_REUSED,
                        node.secretKey() + " holds a consensus key; connections need a separate identity key",
                        "Move the file away, and reload this member.");
            }
            return identity;
        }

        /** A node that the file adds must pass the checks that it would have to pass in a chain of the file. */
        private void requireFitting(ValidatorSettings node, KeyId key, boolean mayShare) throws KeyFaultException {
            KeyRing ring = file.ring();
            if (!ring.keysOf(key.chainId()).isEmpty()) {
                VerifiedKey named = node.key().isPresent()
                        ? ring.named(key.chainId(), node.key().get())
                        : ring.only(key.chainId());
                if (!named.publicKey().equals(key.publicKey())) {
                    throw new KeyFaultException(
                            MessageCode.CONFIGURATION_CONFLICT,
                            "raftkms.toml and the cluster's definition specify different keys for this node");
                }
            }
            if (!mayShare) {
                throw new KeyFaultException(
                        MessageCode.CONFIGURATION_KEY_NOT_SHARED,
                        "raftkms.toml adds a second node with the same key, but the definition does not set"
                                + " shared_key");
            }
        }
    }

    /** Differs after the file was replaced or written. */
    private static List<Object> stamp(Path file) throws KeyFaultException {
        try {
            BasicFileAttributes seen = Files.readAttributes(file, BasicFileAttributes.class);
            return Arrays.asList(file, seen.fileKey(), seen.lastModifiedTime(), seen.size());
        } catch (IOException _) {
            throw new KeyFaultException(MessageCode.KEY_MISSING, file + " cannot be read");
        }
    }
}
