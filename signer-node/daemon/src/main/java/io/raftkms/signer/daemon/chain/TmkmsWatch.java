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
import io.raftkms.signer.home.definitions.DefinitionStatement;
import io.raftkms.signer.io.Json;
import io.raftkms.signer.signing.reason.PositionText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * Pauses a key if tmkms signs with it after the takeover. A single member dials the same port as tmkms did, so a tmkms
 * that starts again can take the node back. Its state file shows that even without RPC. Not thread-safe.
 *
 * <p>Only a changed position counts, because an old file can stay above a mark that was lowered. The positions are
 * stored, because tmkms can be the first to start after a reboot. A file can also appear late, with its volume. Its first
 * position counts only if it is above the position at which the key was taken over.
 */
@NullMarked
public final class TmkmsWatch {
    private static final Logger LOG = LoggerFactory.getLogger(TmkmsWatch.class);
    /** Stands for the position of a file that was missing or empty, followed by the mark at that time. */
    private static final String NONE_AT = "none at ";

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
            Json.LENIENT.readTree(record.toFile()).forEachEntry((file, at) -> seen.put(file, at.asString("")));
        } catch (JacksonException _) {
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
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void check(String chainId, Path file) throws IOException, InterruptedException {
        // A defined chain signs with one key. Its other key waits for a rotation, and tmkms never had it.
        boolean defined = member.ledger().definitions().containsKey(DefinitionStatement.nameOfChain(chainId));
        List<KeyId> own = keys.get().stream()
                .filter(key -> key.chainId().equals(chainId))
                .filter(key -> !defined || member.ledger().key(key).isPresent())
                .toList();
        if (own.isEmpty() || !own.stream().allMatch(this::isTakenOver)) {
            seen.remove(file.toString());
            return;
        }
        Optional<HeightRoundStep> at = positionIn(file);
        String before = seen.get(file.toString());
        if (at.isEmpty() || at.get().toString().equals(before)) {
            return;
        }
        List<KeyState> states =
                own.stream().flatMap(key -> member.ledger().key(key).stream()).toList();
        if (at.get().height() == 0) {
            HeightRoundStep mark =
                    Collections.min(states.stream().map(KeyState::mark).toList());
            seen.putIfAbsent(file.toString(), NONE_AT + mark);
            return;
        }
        if (before == null || states.stream().allMatch(key -> predatesTakeover(key, before, at.get()))) {
            seen.put(file.toString(), at.get().toString());
            return;
        }
        // A restored copy goes backward. Tmkms does so only on a chain that was reset.
        boolean restored = PositionText.read(before)
                .filter(last -> last.compareTo(at.get()) > 0)
                .isPresent();
        if (restored && states.stream().allMatch(key -> key.lowering().isEmpty())) {
            return;
        }
        for (KeyId key : own) {
            stop(key, file, at.get());
        }
        seen.put(file.toString(), at.get().toString());
    }

    /**
     * A file that moves from one position to another shows a running tmkms even below the enrolled position, unless it
     * has become the very file that was imported. A key that has returned was taken over above its enrolled position.
     */
    private static boolean predatesTakeover(KeyState key, String before, HeightRoundStep at) {
        HeightRoundStep enrolled = key.enrolment().mark();
        if (before.startsWith(NONE_AT)) {
            HeightRoundStep mark =
                    PositionText.read(before.substring(NONE_AT.length())).orElse(enrolled);
            return at.compareTo(enrolled) <= 0 || at.compareTo(mark) <= 0;
        }
        // Release 0.4.0 stored height 0 for a missing file.
        return PositionText.read(before)
                .filter(last -> last.height() > 0)
                .map(last -> at.equals(enrolled) && last.compareTo(at) < 0)
                .orElseGet(() -> at.compareTo(enrolled) <= 0);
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
            return Optional.of(HeightRoundStep.ZERO).filter(_ -> Files.notExists(file));
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(StateFile.parse(in.readNBytes(FileKind.STATE.maxBytes() + 1))
                    .at());
        } catch (IOException | FileFormatException _) {
            return Optional.empty();
        }
    }
}
