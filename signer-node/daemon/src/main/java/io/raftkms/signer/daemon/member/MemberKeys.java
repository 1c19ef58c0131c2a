package io.raftkms.signer.daemon.member;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.daemon.leadership.KeyWatch;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.devices.StrayKeyFile;
import io.raftkms.signer.home.definitions.ResolvedChain;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.keys.Cosigning;
import io.raftkms.signer.signing.keys.KeyCondition;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.leader.ChainOptions;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.threshold.OwnKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys with which a member signs, its {@link OpenInventory} and the plan of its links, which are always replaced
 * together. A caller gets either the old set or the new one, never a mixture. A signature that has begun ends with the
 * key that it began with, since an old key is wiped only when no caller can still wait for it.
 */
public final class MemberKeys implements OwnKeys, ChainOptions, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberKeys.class);

    /** Longer than any request can wait. */
    private static final Duration LONGEST_REQUEST = Duration.ofSeconds(10);

    private final Set<VerifiedKey> open = new HashSet<>();
    private final PhaseTimes times;
    private final SecretFile secrets;
    private final KeyStores stores;

    /** Lets one thread at a time read the inventory and publish it. No signature waits for this lock. */
    private final Object reading = new Object();

    private volatile OpenInventory held;
    private boolean saves;
    private Cosigning cosigning = Cosigning.NONE;

    /**
     * @param times receives how long the keys take
     * @param stores opens shares, and asks nobody for a passphrase
     */
    MemberKeys(LoadedChains first, PhaseTimes times, SecretFile secrets, KeyStores stores) {
        this.secrets = secrets;
        this.stores = stores;
        this.times = times;
        prepare(first);
        held = OpenInventory.read(first, List.of(), secrets, stores);
    }

    /** Reads the inventory again. Call it only after the member has locked {@code data/}. */
    void takeInventory() {
        changeFiles(() -> null);
    }

    /** Runs a change of key files, during which the inventory is not read, and reads it afterward. */
    <T> T changeFiles(Supplier<T> change) {
        synchronized (reading) {
            saves = true;
            try {
                return change.get();
            } finally {
                publish(current());
            }
        }
    }

    private void publish(LoadedChains chains) {
        synchronized (reading) {
            OpenInventory before = held;
            held = OpenInventory.read(chains, before.shareFiles(), secrets, stores);
            held.warnings().stream()
                    .filter(warning -> !before.warnings().contains(warning))
                    .forEach(warning -> LOG.warn("{}", warning));
            try {
                if (saves) {
                    held.inventory().save();
                }
            } catch (IOException e) {
                LOG.warn("the list of key files cannot be saved: {}", PlainCause.of(e));
            }
        }
    }

    /** As of the last reading. */
    OpenInventory inventory() {
        return held;
    }

    /** Shares are read before the member has joined its cluster. From now on they sign, also those that come later. */
    synchronized void cosignWith(Cosigning otherMembers) {
        cosigning = otherMembers;
        open.forEach(key -> key.cosignWith(otherMembers));
    }

    /**
     * Lets the new keys of a change sign, so that they can be tested. {@link #replace} or {@link #discard} must follow.
     *
     * @return the new keys
     */
    synchronized List<VerifiedKey> prepare(LoadedChains next) {
        List<VerifiedKey> opened =
                next.openKeys().stream().filter(key -> !open.contains(key)).toList();
        for (VerifiedKey key : opened) {
            open.add(key);
            key.cosignWith(cosigning);
            key.measuredBy(times);
        }
        return opened;
    }

    /** @param scheduler wipes the keys that are no longer used, later */
    void replace(LoadedChains next, ScheduledExecutorService scheduler) {
        Set<VerifiedKey> unused = current().openKeys();
        unused.removeAll(next.openKeys());
        publish(next);
        if (!unused.isEmpty()) {
            scheduler.schedule(() -> wipe(unused), LONGEST_REQUEST.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Wipes the new keys of a change that was refused. */
    void discard(LoadedChains refused) {
        Set<VerifiedKey> unused = refused.openKeys();
        unused.removeAll(current().openKeys());
        wipe(unused);
    }

    private synchronized void wipe(Set<VerifiedKey> unused) {
        for (VerifiedKey key : unused) {
            if (open.remove(key)) {
                key.close();
            }
        }
    }

    LoadedChains current() {
        return held.chains();
    }

    List<LinkSettings> links() {
        return current().plan().settings();
    }

    ShownKeys.Offer offer() {
        return current().offer();
    }

    /** The definitions that these keys and links follow, by chain id; also removed ones. */
    SortedMap<String, ChainDefinition> definitions() {
        return current().definitions();
    }

    /** The chain as this member uses it now. Neither the file nor the cluster needs to have it. */
    public ResolvedChain resolve(String chainId) {
        LoadedChains now = current();
        return ResolvedChain.in(
                now.configuration(),
                chainId,
                Optional.ofNullable(now.definitions().get(chainId)),
                now.byId().keySet());
    }

    /** The keys that this member has, also those of prepared chains. */
    List<KeyId> ids() {
        return current().ids();
    }

    /** By chain id, the definitions that have a pending or cancelled rotation. */
    Map<String, ChainDefinition> rotating() {
        LoadedChains now = current();
        return now.nextKeys().keySet().stream().collect(Collectors.toMap(id -> id, now.definitions()::get));
    }

    List<ChainSettings> chains() {
        return current().chains();
    }

    Optional<VerifiedKey> find(KeyId key) {
        return Optional.ofNullable(current().byId().get(key));
    }

    @Override
    public Map<KeyId, VerifiedKey> byId() {
        return current().byId();
    }

    @Override
    public Optional<VerifiedKey> withPublicKey(ByteString publicKey) {
        OpenInventory now = held;
        VerifiedKey used = now.chains().byPublicKey().get(publicKey);
        return Optional.ofNullable(used == null ? now.unusedShares().get(publicKey) : used);
    }

    @Override
    public boolean isConverting(ByteString publicKey) {
        return held.unusedForms().stream()
                .anyMatch(form ->
                        form.isShare() && form.inUse().publicKey().bytes().equals(publicKey));
    }

    @Override
    public List<ShareKeyFile> shareFiles() {
        return held.shareFiles();
    }

    @Override
    public Network network(String chainId) {
        ChainSettings chain = current().chainsById().get(chainId);
        return chain == null ? Network.stock() : chain.network();
    }

    /** Whether votes on a chain may be reserved before they are asked for. */
    @Override
    public boolean guessesVotes(String chainId) {
        ChainSettings chain = current().chainsById().get(chainId);
        return chain != null && chain.guessVotes();
    }

    List<MemberFacts.Key> facts() {
        return current().byId().entrySet().stream()
                .map(entry -> MemberFacts.Key.of(entry.getKey(), usable(entry.getValue())))
                .toList();
    }

    /** One sentence for each key whose token is about to expire. */
    List<String> expiries() {
        return current().file().ring().keys().stream()
                .flatMap(key -> key.expiry().stream())
                .toList();
    }

    /** One problem for each provider that could not be opened, and for each key that does not sign now. */
    List<Problem> warnings() {
        LoadedChains now = current();
        List<Problem> all = new ArrayList<>();
        now.file().ring().unopened().forEach(fault -> all.add(fault.failure().problem()));
        all.addAll(held.warnings());
        expiries()
                .forEach(expiry -> all.add(ProblemKind.TOKEN_EXPIRES.seen(
                        expiry,
                        "Write a new token to that file. The member reads it within two minutes, without a restart")));
        now.file().secondShares().forEach(second -> all.add(second.failure().problem()));
        now.byId().forEach((id, key) -> KeyWatch.trouble(id, key, Duration.ZERO).ifPresent(all::add));
        now.nextKeys()
                .forEach((chainId, next) -> next.fault()
                        .ifPresent(fault -> all.add(ProblemKind.ROTATION.seen(
                                "chain " + chainId + ", the key of the pending rotation: " + fault.cause(),
                                fault.advice()))));
        return all;
    }

    /** The files in the home that undo a threshold key. Reads from the disk. */
    List<StrayKeyFile> strayFiles() {
        OpenInventory now = held;
        Set<ConsensusPublicKey> shared = new HashSet<>();
        now.shareFiles().forEach(share -> shared.add(share.publicKey()));
        Set<Path> inUse = new HashSet<>();
        now.inventory().keys().stream()
                .filter(file -> file.isShare()
                        || file.publicKey().filter(shared::contains).isEmpty())
                .forEach(file -> inUse.add(file.path()));
        // These have a warning of their own.
        now.unusedForms().forEach(form -> form.files().forEach(file -> inUse.add(file.path())));
        return StrayKeyFile.in(now.chains().configuration(), secrets, shared, inUse);
    }

    public static boolean usable(VerifiedKey health) {
        VerifiedKey.Report report = health.report();
        return report.condition() == KeyCondition.USABLE && report.badSignatures() == 0;
    }

    @Override
    public synchronized void close() {
        open.forEach(VerifiedKey::close);
        open.clear();
    }
}
