package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.FileKind;
import io.raftkms.protocol.files.StateFile;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.signing.reason.PositionText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses a key if tmkms signs with it after the takeover. A single member dials the same port as tmkms did, so a tmkms
 * that starts again can take the node back. Its state file shows that even without RPC. Not thread-safe.
 *
 * <p>Only a changed position counts, because an old file can stay above a mark that was lowered. The positions are
 * stored, because tmkms can be the first to start after a reboot.
 */
@NullMarked
public final class TmkmsWatch {
    private static final Logger LOG = LoggerFactory.getLogger(TmkmsWatch.class);

    private final ClusterMember member;
    private final Path home;
    private final Path record;
    private final Supplier<List<ChainSettings>> chains;
    private final Supplier<List<KeyId>> keys;
    /** By state file, its last position since the takeover. */
    private final Map<String, String> seen = new HashMap<>();

    private final RepeatedFailures failures = new RepeatedFailures();

    private Map<String, String> stored;

    public TmkmsWatch(
            ClusterMember member,
            Path home,
            DataDirectory data,
            Supplier<List<ChainSettings>> chains,
            Supplier<List<KeyId>> keys) {
        this.member = member;
        this.home = home;
        this.record = data.root().resolve("tmkms-positions.json");
        this.chains = chains;
        this.keys = keys;
        try {
            Json.LENIENT.readTree(record.toFile()).forEachEntry((file, at) -> seen.put(file, at.asText()));
        } catch (IOException missingOrDamaged) {
            // The first check notes the present positions.
        }
        this.stored = Map.copyOf(seen);
    }

    /** Reads each chain's state file once. Blocks while a key is being paused. */
    public void check() {
        try {
            // Before that, the ledger may be incomplete.
            if (member.leadership().ready()) {
                for (ChainSettings chain : chains.get()) {
                    check(chain.id(), home.resolve(chain.tmkmsFile()));
                }
            }
            if (!seen.equals(stored)) {
                DurableFiles.replace(record, Json.LENIENT.writeValueAsBytes(seen));
                stored = Map.copyOf(seen);
            }
            failures.end(record);
        } catch (IOException e) {
            if (failures.isNew(record, PlainCause.of(e))) {
                LOG.warn("the check for tmkms failed: {}", PlainCause.of(e));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void check(String chainId, Path file) throws IOException, InterruptedException {
        List<KeyId> own =
                keys.get().stream().filter(key -> key.chainId().equals(chainId)).toList();
        if (own.isEmpty() || !own.stream().allMatch(this::isTakenOver)) {
            seen.remove(file.toString());
            return;
        }
        Optional<HeightRoundStep> at = positionIn(file);
        String before = seen.get(file.toString());
        if (at.isEmpty()
                || (before != null
                        && (at.get().height() == 0 || before.equals(at.get().toString())))) {
            return;
        }
        // A restored copy goes backward. Tmkms does so only on a chain that was reset.
        boolean restored = Optional.ofNullable(before)
                .flatMap(PositionText::read)
                .filter(last -> last.compareTo(at.get()) > 0)
                .isPresent();
        if (restored
                && own.stream()
                        .allMatch(key -> member.ledger()
                                .key(key)
                                .flatMap(KeyState::lowering)
                                .isEmpty())) {
            return;
        }
        if (before != null) {
            for (KeyId key : own) {
                stop(key, file, at.get());
            }
        }
        seen.put(file.toString(), at.get().toString());
    }

    /** Tmkms may sign while a key is not enrolled, is sealed, or was imported as paused and has not been resumed. */
    private boolean isTakenOver(KeyId key) {
        return member.ledger()
                .key(key)
                .filter(state -> !state.sealed())
                .filter(state ->
                        !state.paused() || state.pausedForSecondSigner() || WatchedKey.signedHeightOf(state) > 0)
                .isPresent();
    }

    private void stop(KeyId key, Path file, HeightRoundStep at) throws IOException, InterruptedException {
        LedgerCalls ledger = new LedgerCalls(member);
        if (member.ledger().key(key).filter(KeyState::pausedForSecondSigner).isEmpty()) {
            ledger.pause(key);
            String cause = "chain " + key.chainId() + ": tmkms has written " + at + " to " + file
                    + " after the takeover, so the key is paused";
            LOG.error(
                    "{}",
                    MessageCode.COPIED_KEY
                            .seen(cause, CopiedKeyAlarm.advice(key.chainId(), true))
                            .line());
        }
        ledger.raise(key, at.height());
    }

    /** Height 0 for a missing file; empty if the file cannot be read now. */
    private static Optional<HeightRoundStep> positionIn(Path file) {
        if (!Files.isRegularFile(file)) {
            return Optional.of(HeightRoundStep.ZERO).filter(none -> Files.notExists(file));
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(StateFile.parse(in.readNBytes(FileKind.STATE.maxBytes() + 1))
                    .at());
        } catch (IOException | FileFormatException unreadable) {
            return Optional.empty();
        }
    }
}
