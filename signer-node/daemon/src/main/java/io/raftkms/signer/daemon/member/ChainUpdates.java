package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.definitions.Definitions;
import io.raftkms.signer.daemon.definitions.RemovedChains;
import io.raftkms.signer.daemon.metrics.SignerMetrics;
import io.raftkms.signer.devices.KeyRing;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.ValidatorLinks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the chains of a running member, one change at a time: after a new definition, a pushed key, an enrolment or a
 * seal, and for a reload. The order lets every request find a key: links that are removed or changed end after their
 * outstanding answer, then keys and plan are replaced, then new links start. Other links are not touched.
 */
final class ChainUpdates implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ChainUpdates.class);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final long LINKS_END_SECONDS = 8;

    /** The links that an exchange has ended and begun; a changed link is in both. */
    record Exchanged(Set<LinkId> gone, List<LinkSettings> fresh) {}

    private final KeyParts loaded;
    private final MemberKeys keys;
    private final ClusterMember member;
    private final Definitions definitions;
    private final ValidatorLinks links;
    private final SignerMetrics metrics;
    private final ScheduledExecutorService ticks;
    private boolean closed;
    private Set<String> yielded = Set.of();
    /** The key files and passphrase files that existed when a missing key was last tried. */
    private Set<Path> keyFiles = Set.of();

    /** Starts {@link #check}, which only a member with a defined chain needs. Null before the start and after its use. */
    private Runnable startCheck;

    ChainUpdates(KeyParts loaded, MemberParts parts, SignerMetrics metrics) {
        this.loaded = loaded;
        this.keys = loaded.keys();
        this.member = parts.cluster().member();
        this.definitions = parts.cluster().definitions();
        this.links = parts.links().links();
        this.metrics = metrics;
        this.ticks = parts.cluster().ticks();
    }

    /** Call it after the links have started. It takes a thread of its own, because a change waits for files and links. */
    void start(OpenParts open) {
        open.add(this);
        ScheduledExecutorService thread = open.addScheduler("chains");
        synchronized (this) {
            startCheck =
                    () -> PeriodicCheck.start(thread, CHECK_INTERVAL, "the check for prepared chains", this::check);
        }
        definitions.onChange(() -> update(false));
        loaded.pushed().onStored(() -> update(true));
        keys.current().facts().forEach(ChainUpdates::logFault);
        update(true);
    }

    /** Runs a reload, during which nothing else changes the chains. */
    synchronized <T> T exclusively(Supplier<T> reload) {
        try {
            T result = reload.get();
            check();
            return result;
        } finally {
            wipeUnusedSecrets();
        }
    }

    private synchronized void check() {
        LoadedChains now = keys.current();
        Stream<KeyId> defined = Stream.concat(now.definedKeys().values().stream(), now.nextKeys().values().stream())
                .map(LoadedChains.DefinedKey::id);
        if (!takenOver(defined).equals(now.dialled())
                || !yielding(definitions.accepted().chains()).equals(yielded)) {
            update(false);
        }
        // A member starts without a pushed key whose file or passphrase is on a volume that is mounted late.
        if (now.definedKeys().values().stream().anyMatch(key -> key.key().isEmpty())) {
            Set<Path> present = keys.inventory().inventory().files().stream()
                    .flatMap(file -> Stream.concat(Stream.of(file.path()), file.passphraseFile().stream()))
                    .filter(Files::exists)
                    .collect(Collectors.toSet());
            if (!present.equals(keyFiles)) {
                keyFiles = present;
                update(true);
            }
        }
    }

    /** The removed chains for which the file applies again. */
    private Set<String> yielding(SortedMap<String, ChainDefinition> defined) {
        KeyRing ring = keys.current().file().ring();
        return defined.values().stream()
                .filter(chain -> chain.removed() && member.caughtUp())
                .filter(chain -> RemovedChains.yieldsToFile(
                        chain,
                        ring.keysOf(chain.id()).stream()
                                .map(key -> new KeyId(chain.id(), key.publicKey()))
                                .toList(),
                        member.ledger()))
                .map(ChainDefinition::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** None while the ledger is incomplete: it could lack a seal, and a link would compete with the chain's new signer. */
    private Set<String> takenOver(Stream<KeyId> defined) {
        if (!member.caughtUp()) {
            return Set.of();
        }
        LedgerState ledger = member.ledger();
        return defined.filter(key -> DefinedChain.isTakenOver(ledger, key))
                .map(KeyId::chainId)
                .collect(Collectors.toUnmodifiableSet());
    }

    private synchronized void update(boolean pushed) {
        if (closed) {
            return;
        }
        LoadedChains before = keys.current();
        SortedMap<String, ChainDefinition> defined =
                new TreeMap<>(definitions.accepted().chains());
        yielded = yielding(defined);
        defined.keySet().removeAll(yielded);
        definitions.accepted().yieldToFile(yielded);
        Set<String> dialled = takenOver(defined.values().stream()
                .filter(chain -> !chain.removed())
                .flatMap(chain -> Stream.concat(Stream.of(chain), chain.rotated().stream()))
                .map(ChainDefinition::key));
        LoadedChains next = loaded.loader().changed(before, defined, dialled, pushed, loaded.withoutPrompt());
        Set<VerifiedKey> opened = new HashSet<>(keys.prepare(next));
        // A reload opens the keys of a hidden chain, but does not test them.
        next.byId().forEach((id, key) -> {
            if (yielded.contains(id.chainId()) && !before.byId().containsKey(id)) {
                opened.add(key);
            }
        });
        Exchanged exchanged = exchange(next);
        // The status counts a key as usable only after a test, and the enrolment may follow at once.
        opened.forEach(key -> key.check(LoadedChains.SELF_TEST));
        wipeUnusedSecrets();

        exchanged.gone().forEach(link -> LOG.info("removed link {}", link));
        exchanged.fresh().forEach(link -> LOG.info("new link {}", link.id()));
        Set<DefinedChain> told = Set.copyOf(before.facts());
        next.facts().stream().filter(chain -> !told.contains(chain)).forEach(ChainUpdates::logFault);
    }

    private static void logFault(DefinedChain chain) {
        if (chain.fault() != null) {
            LOG.warn("chain {}: {}", chain.chainId(), chain.fault());
        }
    }

    synchronized Exchanged exchange(LoadedChains next) {
        LinkPlan before = keys.current().plan();
        Set<LinkId> gone = before.differing(next.plan());
        List<LinkSettings> fresh = next.plan().only(next.plan().differing(before));
        awaitEnd(gone);
        keys.replace(next, ticks);
        if (startCheck != null && !definitions.accepted().chains().isEmpty()) {
            startCheck.run();
            startCheck = null;
        }
        links.begin(fresh);
        metrics.removedChains(next.facts().stream()
                .filter(DefinedChain::removed)
                .map(DefinedChain::chainId)
                .collect(Collectors.toUnmodifiableSet()));
        return new Exchanged(gone, fresh);
    }

    /**
     * Every link ends in time because of its own limits. This limit only guards against a defect that would block all
     * changes for ever.
     */
    private void awaitEnd(Set<LinkId> gone) {
        try {
            links.end(gone).get(LINKS_END_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("a link did not close in time: {}", PlainCause.of(e));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void wipeUnusedSecrets() {
        loaded.unlocked()
                .keepOnly(keys.current().openKeys().stream()
                        .filter(key -> key.share().isEmpty())
                        .map(VerifiedKey::publicKey)
                        .collect(Collectors.toSet()));
    }

    @Override
    public synchronized void close() {
        closed = true;
    }
}
