package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.LogLevel;
import io.raftkms.signer.config.LogSettings;
import io.raftkms.signer.config.ReloadRules;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.daemon.admin.SiteDrills;
import io.raftkms.signer.daemon.notify.Notifier;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.home.ReusedKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.ValidatorLinks;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies changed files while the member runs. First it reads and tests everything: the configuration, a signature with
 * each key, connection keys, TLS files. If there is one fault, nothing changes. Then {@link ChainUpdates} makes the
 * changes. The chains that the cluster defines stay. The double-sign rule and the ledger are not affected.
 */
final class MemberReload {
    private static final Logger LOG = LoggerFactory.getLogger(MemberReload.class);

    private final Configuration started;
    private final SecretFile secrets;
    private final ChainLoader loader;
    private final ChainUpdates updates;
    private final KeyStores stores;
    private final MemberKeys keys;
    private final ValidatorLinks links;
    private final MemberCertificates certificates;
    private final SiteDrills drills;
    private final Notifier notifier;
    private final Consumer<LogSettings> logLevel;
    private LogLevel level;

    /**
     * @param started the configuration with which the member started
     * @param logLevel applies a new log level
     */
    MemberReload(
            Configuration started,
            KeyParts loaded,
            MemberParts parts,
            ChainUpdates updates,
            Consumer<LogSettings> logLevel) {
        this.started = started;
        this.secrets = loaded.secrets();
        this.loader = loaded.loader();
        this.updates = updates;
        this.stores = loaded.withoutPrompt();
        this.level = started.log().level();
        this.keys = loaded.keys();
        this.links = parts.links().links();
        this.certificates = parts.cluster().member().certificates();
        this.drills = parts.links().drills();
        this.notifier = parts.notifier();
        this.logLevel = logLevel;
    }

    /** @throws CommandException with every reason why the new files cannot be used; nothing has changed then */
    ReloadReport reload() {
        return updates.exclusively(() -> apply(configuration()));
    }

    private Configuration configuration() {
        return ConfigurationFile.read(started.file())
                .requireMember(problems -> refused(Problem.failures(started.file(), problems)))
                .configuration();
    }

    private ReloadReport apply(Configuration next) {
        List<Failure> faults = new ArrayList<>();
        List<String> changed = new ArrayList<>();
        Optional<LoadedChains> loaded = loaded(next, faults, changed);
        Optional<Runnable> tls = tls(faults);
        Optional<Runnable> targets = targets(faults);
        if (!faults.isEmpty()) {
            loaded.ifPresent(keys::discard);
            throw refused(faults);
        }
        exchange(loaded.orElseThrow(), changed);
        tls.ifPresent(exchange -> {
            exchange.run();
            changed.add("TLS: certificate " + certificates.own().serial() + ", valid until "
                    + certificates.own().until());
        });
        targets.ifPresent(exchange -> {
            exchange.run();
            List<String> names = notifier.targetNames();
            changed.add("targets of messages: " + (names.isEmpty() ? "none" : String.join(", ", names)));
        });
        if (drills.useSite(next.cluster())) {
            changed.add(drills.site() == null ? "no site" : "site " + drills.site());
        }
        if (next.log().level() != level) {
            level = next.log().level();
            logLevel.accept(next.log());
            changed.add("log level " + level);
        }
        List<String> needsRestart = ReloadRules.needingRestart(started, next).stream()
                .map(name -> MessageCode.NEEDS_RESTART + " " + name)
                .toList();
        LOG.info("reloaded: {}", changed.isEmpty() ? "nothing has changed" : String.join("; ", changed));
        needsRestart.forEach(setting -> LOG.warn("{} has changed, but takes effect only after a restart", setting));
        return new ReloadReport(List.copyOf(changed), needsRestart);
    }

    private Optional<LoadedChains> loaded(Configuration next, List<Failure> faults, List<String> changed) {
        try {
            LoadedChains loaded = loader.reloaded(keys.current(), next, stores);
            keys.prepare(loaded);
            refuseNewlyFailing(loaded, faults, changed);
            refuseNewlyReused(loaded.file().reused(), faults);
            loaded.file().secondShares().stream()
                    .filter(second -> !keys.current().file().secondShares().contains(second))
                    .forEach(second -> faults.add(second.failure()));
            return Optional.of(loaded);
        } catch (KeyFaultException e) {
            faults.add(e.failure());
            return Optional.empty();
        }
    }

    /**
     * Refuses a key that fails its self-test: it would cost this member its leadership. One that does not sign now
     * either is kept, since a device that is away must not block every other change, such as a new certificate.
     */
    private void refuseNewlyFailing(LoadedChains next, List<Failure> faults, List<String> changed) {
        Map<KeyId, String> failed = next.selfTest();
        Set<KeyId> before =
                failed.isEmpty() ? Set.of() : keys.current().selfTest().keySet();
        failed.forEach((key, cause) -> {
            if (before.contains(key)) {
                changed.add("the key of chain " + key.chainId() + ", which still does not sign: " + cause);
            } else if (mayWait(key, next)) {
                changed.add("the key of chain " + key.chainId() + ", which does not sign yet: " + cause);
            } else {
                faults.add(Failure.of(
                        MessageCode.KEY_UNUSABLE, "the key of chain " + key.chainId() + " does not sign: " + cause));
            }
        });
    }

    /**
     * Whether a new key may be taken although it does not sign. A share signs only after other members have taken
     * theirs, so one member must be the first. A defined chain never fails a reload, unless the reload would take a
     * working key from it.
     */
    private boolean mayWait(KeyId key, LoadedChains next) {
        boolean replacesNone = keys.ids().stream()
                .filter(old -> old.chainId().equals(key.chainId()))
                .allMatch(old -> !old.equals(key) && next.byId().containsKey(old));
        return replacesNone
                && (next.byId().get(key).share().isPresent()
                        || next.definitions().containsKey(key.chainId()));
    }

    /**
     * Refuses a key that is newly used for two purposes. One that the member uses like this already only causes a
     * warning, since refusing it would block every other change.
     */
    private void refuseNewlyReused(List<ReusedKey> next, List<Failure> faults) {
        List<Optional<ConsensusPublicKey>> before = keys.current().file().reused().stream()
                .map(ReusedKey::publicKey)
                .toList();
        for (ReusedKey key : next) {
            if (before.contains(key.publicKey())) {
                key.warn();
            } else {
                faults.add(key.failure());
            }
        }
    }

    private Optional<Runnable> targets(List<Failure> faults) {
        try {
            return notifier.prepareReload();
        } catch (CommandException e) {
            faults.addAll(e.failures());
            return Optional.empty();
        }
    }

    private Optional<Runnable> tls(List<Failure> faults) {
        try {
            secrets.requirePrivate(started.tls().key());
            return certificates.prepareReload();
        } catch (KeyFaultException e) {
            faults.add(e.failure());
            return Optional.empty();
        } catch (MemberFaultException e) {
            faults.add(Failure.of(e.fault(), e.getMessage()));
            return Optional.empty();
        }
    }

    private void exchange(LoadedChains next, List<String> changed) {
        LoadedChains before = keys.current();
        ChainUpdates.Exchanged exchanged = updates.exchange(next);
        Set<LinkId> gone = exchanged.gone();
        List<LinkSettings> fresh = exchanged.fresh();

        Set<LinkId> ended = new LinkedHashSet<>(gone);
        for (LinkSettings link : fresh) {
            changed.add((ended.remove(link.id()) ? "changed link " : "new link ") + link.id());
        }
        ended.forEach(link -> changed.add("removed link " + link));
        warnOfMissingKeys(gone, fresh, changed);
        if (!before.byId().keySet().equals(next.byId().keySet())) {
            changed.add("keys: " + next.ids().size() + " in total");
        }
        Map<String, ChainSettings> chains = before.chainsById();
        next.chains().stream()
                .filter(chain -> !chain.commits()
                        .equals(Optional.ofNullable(chains.get(chain.id())).flatMap(ChainSettings::commits)))
                .forEach(chain -> changed.add("rpc of chain " + chain.id()));
        for (ChainSettings chain : next.chains()) {
            ChainSettings old =
                    chains.getOrDefault(chain.id(), new ChainSettings(chain.id(), chain.keyFormat(), false));
            if (!chain.namedNetwork().equals(old.namedNetwork())) {
                changed.add("network of chain " + chain.id());
            }
            if (chain.guessVotes() != old.guessVotes()) {
                changed.add("guess_votes of chain " + chain.id());
            }
            if (!chain.namedPrefix().equals(old.namedPrefix())) {
                changed.add("address_prefix of chain " + chain.id());
            }
        }
        reportOverruled(before.file().configuration(), next, changed);
    }

    /** Otherwise an edit that has no effect would look like a reload that has failed. */
    private static void reportOverruled(Configuration before, LoadedChains next, List<String> changed) {
        Configuration file = next.file().configuration();
        Stream.concat(
                        file.chains().stream()
                                .filter(chain -> !before.chains().contains(chain))
                                .map(ChainSettings::id),
                        file.validators().stream()
                                .filter(node -> !before.validators().contains(node))
                                .map(ValidatorSettings::chainId))
                .distinct()
                .filter(next.definitions()::containsKey)
                .forEach(id -> changed.add("the tables of chain " + id + ": the cluster defines this chain, so these"
                        + " tables can add only Unix sockets, identity keys, and rpc addresses with a path. Use"
                        + " " + Remedy.named("chain set") + " for other settings"));
        next.file()
                .ring()
                .unopened()
                .forEach(fault ->
                        changed.add("key not loaded: " + fault.failure().problem()));
    }

    /** A mistyped chain id looks like a new chain. The links that ended show which one was meant. */
    private void warnOfMissingKeys(Set<LinkId> gone, List<LinkSettings> fresh, List<String> changed) {
        for (LinkSettings link : fresh) {
            if (links.isEnrolled(link.chainId())) {
                continue;
            }
            String before = gone.stream()
                    .filter(old -> old.validator().equals(link.name()) && links.isEnrolled(old.chainId()))
                    .findFirst()
                    .map(old -> ". This node was previously on chain " + old.chainId()
                            + ". If the new chain id is mistyped, correct it and reload again")
                    .orElse("");
            String warning = "chain " + link.chainId() + ", on which the key is not enrolled: nothing is signed for "
                    + link.name() + before;
            LOG.warn("{}", warning);
            changed.add(warning);
        }
    }

    private static CommandException refused(List<Failure> faults) {
        List<Failure> all = new ArrayList<>(faults);
        all.add(Failure.of(
                MessageCode.RELOAD_REFUSED, "nothing has changed; the member keeps its previous configuration"));
        return new CommandException(all);
    }
}
