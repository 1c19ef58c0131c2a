package io.raftkms.signer.service.member;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.devices.KeyRing;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.service.leadership.KeyWatch;
import io.raftkms.signer.service.report.MemberFacts;
import io.raftkms.signer.signing.PhaseTimes;
import io.raftkms.signer.signing.keys.Cosigning;
import io.raftkms.signer.signing.keys.KeyCondition;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.leader.ChainOptions;
import io.raftkms.signer.signing.threshold.OwnKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keys with which a member signs and the plan of its links, which are always replaced together. A caller gets
 * either the old set or the new one, never a mixture. A signature that has begun ends with the key that it began with,
 * since an old set is wiped only when no caller can still wait for it.
 */
public final class MemberKeys implements OwnKeys, ChainOptions, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberKeys.class);
    private static final Duration SELF_TEST = Duration.ofSeconds(2);
    /** Longer than any request can wait. */
    private static final Duration LONGEST_REQUEST = Duration.ofSeconds(10);

    /**
     * What was loaded from one configuration.
     *
     * @param byId each key on each of its chains; one that signs on several chains is the same object on all of them
     * @param reused consensus keys that are also the identity of links
     * @param configuration without keys and links on a listener or witness
     */
    record Loaded(
            KeyRing ring,
            Map<KeyId, VerifiedKey> byId,
            LinkPlan plan,
            List<ReusedKey> reused,
            Configuration configuration)
            implements AutoCloseable {
        /**
         * @param keyless whether the running member is a listener or a witness; these have neither keys nor links,
         *     whatever the file says
         * @param stores opens the consensus keys
         * @throws KeyFaultException if a key cannot be used; nothing is left open then
         */
        static Loaded of(Configuration configuration, boolean keyless, SecretFile secrets, KeyStores stores)
                throws KeyFaultException {
            if (keyless
                    && !(configuration.keys().isEmpty()
                            && configuration.validators().isEmpty())) {
                LOG.warn(
                        "this member is a {} without keys or links: ignoring [[validator]] and [providers]",
                        configuration.isWitness() ? "witness" : "listener");
            }
            Configuration used = keyless ? configuration.withoutSigning() : configuration;
            KeyRing ring = KeyRing.load(used.keys(), stores);
            try {
                Map<KeyId, VerifiedKey> byId = new LinkedHashMap<>();
                for (ChainSettings chain : used.chains()) {
                    for (VerifiedKey key : ring.keysOf(chain.id())) {
                        byId.put(new KeyId(chain.id(), key.publicKey()), key);
                    }
                }
                return new Loaded(
                        ring,
                        Collections.unmodifiableMap(byId),
                        LinkPlan.of(used, ring),
                        ReusedKey.in(used, secrets, stores.files()),
                        used);
            } catch (KeyFaultException | RuntimeException failed) {
                ring.close();
                throw failed;
            }
        }

        List<ChainSettings> chains() {
            return configuration.chains();
        }

        List<KeyId> ids() {
            return List.copyOf(byId.keySet());
        }

        ShownKeys.Offer offer() {
            return new ShownKeys.Offer(plan, byId.keySet());
        }

        /** Lets every key sign a meaningless text, all at the same time; returns the causes of those that failed. */
        Map<KeyId, String> selfTest() {
            Map<VerifiedKey, CompletableFuture<VerifiedKey.Report>> tests = new LinkedHashMap<>();
            byId.values().forEach(one -> tests.computeIfAbsent(one, key -> key.selfTest(SELF_TEST)));
            Map<KeyId, String> failed = new LinkedHashMap<>();
            byId.forEach((key, one) -> {
                VerifiedKey.Report report = tests.get(one).join();
                if (report.condition() != KeyCondition.USABLE) {
                    failed.put(key, report.cause());
                }
            });
            return failed;
        }

        @Override
        public void close() {
            ring.close();
        }
    }

    private final List<Loaded> open = new ArrayList<>();
    private final PhaseTimes times;
    private volatile Loaded current;
    private volatile Cosigning cosigning = Cosigning.NONE;

    /** @param times receives how long the keys take */
    MemberKeys(Loaded first, PhaseTimes times) {
        this.times = times;
        use(first);
    }

    /** Shares are read before the member has joined its cluster. From now on they sign, also those of a later reload. */
    void cosignWith(Cosigning otherMembers) {
        cosigning = otherMembers;
        current.ring().keys().forEach(key -> key.cosignWith(otherMembers));
    }

    /**
     * Opens the keys of a changed configuration. They can sign at once, so that they can be tested before {@link #replace}.
     *
     * @throws KeyFaultException as {@link Loaded#of}
     */
    Loaded loadNext(Configuration next, boolean keyless, SecretFile secrets, KeyStores stores)
            throws KeyFaultException {
        Loaded loaded = Loaded.of(next, keyless, secrets, stores);
        loaded.ring().keys().forEach(key -> key.cosignWith(cosigning));
        return loaded;
    }

    private synchronized void use(Loaded next) {
        next.ring().keys().forEach(key -> key.measuredBy(times));
        open.add(next);
        current = next;
    }

    /** @param scheduler wipes the previous keys later */
    void replace(Loaded next, ScheduledExecutorService scheduler) {
        Loaded before = current;
        use(next);
        scheduler.schedule(() -> wipe(before), LONGEST_REQUEST.toMillis(), TimeUnit.MILLISECONDS);
    }

    private synchronized void wipe(Loaded replaced) {
        if (open.remove(replaced)) {
            replaced.close();
        }
    }

    Loaded current() {
        return current;
    }

    List<KeyId> ids() {
        return current.ids();
    }

    List<ChainSettings> chains() {
        return current.chains();
    }

    Optional<VerifiedKey> find(KeyId key) {
        return Optional.ofNullable(current.byId().get(key));
    }

    @Override
    public Map<KeyId, VerifiedKey> byId() {
        return current.byId();
    }

    @Override
    public boolean allowsRawBytes(String chainId) {
        return chains().stream()
                .anyMatch(chain -> chain.rawBytes() && chain.id().equals(chainId));
    }

    /** Whether votes on a chain may be reserved before they are asked for. Nobody gives a share for a guess. */
    @Override
    public boolean guessesVotes(String chainId) {
        return chains().stream()
                        .anyMatch(chain -> chain.guessVotes() && chain.id().equals(chainId))
                && current.ring().keysOf(chainId).stream()
                        .allMatch(key -> key.share().isEmpty());
    }

    List<MemberFacts.Key> facts() {
        return current.byId().entrySet().stream()
                .map(entry -> MemberFacts.Key.of(entry.getKey(), usable(entry.getValue())))
                .toList();
    }

    /** One sentence for each key that does not sign now. */
    List<String> warnings() {
        return current.byId().entrySet().stream()
                .flatMap(entry -> KeyWatch.trouble(entry.getKey(), entry.getValue(), Duration.ZERO).stream())
                .toList();
    }

    public static boolean usable(VerifiedKey health) {
        VerifiedKey.Report report = health.report();
        return report.condition() == KeyCondition.USABLE && report.badSignatures() == 0;
    }

    @Override
    public synchronized void close() {
        open.forEach(Loaded::close);
    }
}
