package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.KeyDeletionReport;
import io.raftkms.signer.admin.api.KeyDeletionRequest;
import io.raftkms.signer.admin.api.KeyEncryptionReport;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ConfigurationFile;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.daemon.admin.KeyCommands;
import io.raftkms.signer.daemon.admin.RouteGroup;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.keys.KeyDeletion;
import io.raftkms.signer.daemon.keys.KeyEncryption;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes and encrypts the keys that this member stores. Only its own socket leads here.
 *
 * <p>A change of files takes these locks, in the order in which a push takes them: the pushed keys, the chains, the
 * inventory, and each open share file. So no push, reload, new chain or resharing runs on this member meanwhile. No
 * signature needs any of these locks.
 */
final class StoredKeyCommands {
    private static final Logger LOG = LoggerFactory.getLogger(StoredKeyCommands.class);
    private static final Duration TEST = Duration.ofSeconds(10);

    private final KeyParts loaded;
    private final MemberKeys keys;
    private final ClusterParts cluster;
    private final ChainUpdates updates;
    private final Runnable reload;
    private final SecureRandom random;
    private final CurrentChains current;

    private StoredKeyCommands(
            KeyParts loaded, ClusterParts cluster, ChainUpdates updates, Runnable reload, SecureRandom random) {
        this.loaded = loaded;
        this.keys = loaded.keys();
        this.cluster = cluster;
        this.updates = updates;
        this.reload = reload;
        this.random = random;
        this.current = new CurrentChains(cluster.member(), cluster.definitions());
    }

    /** @return all routes about keys, also those of {@link KeyPushParts} */
    static RouteGroup serve(
            Startup startup, KeyParts loaded, MemberParts parts, ChainUpdates updates, Runnable reload) {
        StoredKeyCommands commands = new StoredKeyCommands(loaded, parts.cluster(), updates, reload, startup.random());
        parts.cluster().calls().serve(PeerCalls.READ_INDEX, commands.current::readIndex);
        RouteGroup push = KeyPushParts.serve(startup, loaded, parts);
        RouteGroup stored = KeyCommands.ofStoredKeys(
                commands::delete, commands::encrypt, parts.links().blocking());
        return router -> {
            push.addTo(router);
            stored.addTo(router);
        };
    }

    private KeyDeletionReport delete(KeyDeletionRequest request) {
        String address = request.address();
        if (address == null || !address.matches("[0-9A-F]{40}") || !(request.backupExists() || request.dryRun())) {
            throw new CommandException(
                    MessageCode.USAGE, "a deletion needs the key's address, and the statement that a backup exists");
        }
        // A chain that is added later waits for the locks, and then finds that this member lacks the key.
        current.await();
        Optional<VerifiedKey> tested = unusedForm(address).map(StoredKeyCommands::testedKey);
        return withoutOtherChanges(
                () -> withFilesLocked(List.of(), () -> deleteNow(address, tested, request.dryRun())));
    }

    /** Reads the files again. */
    private Optional<UnusedForm> unusedForm(String address) {
        return UnusedForm.in(keys.current(), KeyInventory.read(running(), loaded.secrets())).stream()
                .filter(form -> form.address().equals(address) && !form.files().isEmpty())
                .findFirst();
    }

    /** Another member can plant a share that only seems to fit, so only a verified signature counts. */
    private static VerifiedKey testedKey(UnusedForm form) {
        VerifiedKey key = form.inUse();
        Optional<String> fault = form.isShare()
                ? key.selfTest(TEST).thenApply(_ -> key.trouble(Duration.ZERO)).join()
                : key.signTestMessage(TEST)
                        .handle((_, failure) -> Optional.ofNullable(failure).map(PlainCause::of))
                        .join();
        if (fault.isPresent()) {
            throw new CommandException(
                    MessageCode.KEY_DELETION_REFUSED,
                    "nothing was deleted, because this member cannot sign with "
                            + (form.isShare() ? "the whole key " : "its share of key ") + form.address() + ": "
                            + fault.get(),
                    Advice.of("Fix the cause, and run the command again. See: ", Remedy.run("status")));
        }
        return key;
    }

    /** @param tested the form that signs, if the member also stores the other form */
    private KeyDeletionReport deleteNow(String address, Optional<VerifiedKey> tested, boolean dryRun) {
        Optional<UnusedForm> unused = unusedForm(address).filter(form -> tested.equals(Optional.of(form.inUse())));
        if (unused.isEmpty()) {
            requireUnused(address);
        }
        KeyDeletion deletion = unused.isPresent()
                ? KeyDeletion.ofUnusedForm(address, unused.get().isShare(), running(), onDisk(), loaded.secrets())
                : KeyDeletion.of(address, running(), onDisk(), loaded.secrets());
        Optional<ConsensusPublicKey> key = deletion.publicKey().or(() -> formerKey(address));
        if (!deletion.isKnown() && key.isEmpty()) {
            throw new CommandException(
                    MessageCode.KEY_MISSING,
                    "this member stores no key with address " + address,
                    Advice.of("Look up the address: ", Remedy.run("cluster status")));
        }
        KeyDeletionReport report = deletion.report(dryRun);
        if (!dryRun) {
            deletion.carryOut();
            String files = report.deleted().isEmpty() ? "no file" : String.join(", ", report.deleted());
            LOG.info("key {}: deleted {}", address, files);
            key.ifPresent(known -> audit("deleted", known, files + "; the operator has stated that a backup exists"));
        }
        return report;
    }

    private void requireUnused(String address) {
        Stream<KeyId> defined = definedKeys(chain -> !chain.removed());
        // The ledger also knows the chains in the files of other members.
        Stream<KeyId> unsealed = cluster.member().ledger().keys().stream()
                .filter(state -> !state.sealed())
                .map(KeyState::key);
        Stream.of(defined, keys.ids().stream(), unsealed)
                .flatMap(ids -> ids)
                .filter(id -> isOf(id, address))
                .findFirst()
                .ifPresent(id -> {
                    throw new CommandException(
                            MessageCode.KEY_DELETION_REFUSED,
                            "chain " + id.chainId() + " still uses key " + address,
                            Advice.of(
                                    "If you are cleaning up after a conversion, keep the chain: the status warns while a"
                                            + " member has the old form. To delete the key altogether, first remove the"
                                            + " chain, or cancel its rotation to this key with --cancel --forget."
                                            + " For a chain in raftkms.toml,"
                                            + " also delete its tables and reload. See: ",
                                    Remedy.local("chain remove").with("--help").asOptional()));
                });
    }

    private Stream<KeyId> definedKeys(Predicate<ChainDefinition> wanted) {
        return cluster.definitions().accepted().chains().values().stream()
                .filter(wanted)
                .flatMap(chain -> chain.keys().stream());
    }

    /** A member that never had the key of a former chain can delete it too, so that no push brings it. */
    private Optional<ConsensusPublicKey> formerKey(String address) {
        return Stream.concat(
                        definedKeys(_ -> true),
                        cluster.member().ledger().keys().stream().map(KeyState::key))
                .filter(id -> isOf(id, address))
                .map(KeyId::publicKey)
                .findFirst();
    }

    private static boolean isOf(KeyId id, String address) {
        return ConsensusAddress.of(id.publicKey()).hex().equals(address);
    }

    /**
     * The first reload reads the passphrase settings, and shows that the member would start. The second opens the new
     * files; until then, a resharing refuses to write to them.
     */
    private KeyEncryptionReport encrypt() {
        return withoutOtherChanges(() -> {
            List<ShareKeyFile> before = keys.shareFiles();
            reload.run();
            KeyEncryptionReport report = withFilesLocked(
                    before, () -> new KeyEncryption(running(), loaded.secrets(), random).run(this::recordEncrypted));
            if (!report.encrypted().isEmpty()) {
                reload.run();
            }
            return report;
        });
    }

    private void recordEncrypted(StoredKey file) {
        LOG.info("encrypted {}", file.path());
        file.publicKey().ifPresent(key -> audit("encrypted", key, file.path().toString()));
    }

    private void audit(String action, ConsensusPublicKey key, String detail) {
        cluster.audit().ifPresent(log -> log.keyPushed(action, cluster.member().self(), key, detail));
    }

    private <T> T withoutOtherChanges(Supplier<T> change) {
        synchronized (loaded.pushed()) {
            return updates.exclusively(change);
        }
    }

    /** @param earlier share files that a reload has replaced, and that a step of a resharing may still have */
    private <T> T withFilesLocked(List<ShareKeyFile> earlier, Supplier<T> change) {
        return keys.changeFiles(() -> holding(
                Stream.concat(earlier.stream(), keys.shareFiles().stream()).iterator(), change));
    }

    private static <T> T holding(Iterator<ShareKeyFile> files, Supplier<T> change) {
        if (!files.hasNext()) {
            return change.get();
        }
        synchronized (files.next()) {
            return holding(files, change);
        }
    }

    private Configuration running() {
        return keys.current().file().configuration();
    }

    private Configuration onDisk() {
        Path file = running().file();
        return ConfigurationFile.read(file)
                .requireMember(problems -> new CommandException(Problem.failures(file, problems)))
                .configuration();
    }
}
