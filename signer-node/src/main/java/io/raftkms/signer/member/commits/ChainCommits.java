package io.raftkms.signer.member.commits;

import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.common.config.ChainSettings.CommitSettings;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.common.rpc.ChainRpc;
import io.raftkms.signer.common.rpc.Commit;
import io.raftkms.signer.member.commits.CommitWatch.CommitCounts;
import io.raftkms.signer.member.commits.WatchedKey.CommitResult;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the commits of one chain and compares them with the signatures of every key that is enrolled there. Every
 * member remembers what was signed, but only the leader reads commits. A commit whose comparison fails is read again.
 *
 * <p>If a commit has a signature of a key above its mark, the cluster could sign something else there: the key was
 * enrolled too low, or another signer has it. Then the mark is raised, also when it is no alarm yet. Whoever begins to
 * lead searches the older blocks for such signatures, so none is forgotten when a leader is lost before it has raised
 * the mark.
 */
final class ChainCommits {
    /** So that a look ends soon, and other chains have their turn. */
    static final int AT_ONCE = 10;
    /** Older commits are skipped after an interruption. */
    static final int MOST_BEHIND = 100;
    /** A node that restarts fails a few times; nobody needs to know. */
    static final int TOLD_FAILURES = 4;

    /** For the search through older blocks; comparing new ones waits for it. */
    private static final Duration SEARCH = Duration.ofSeconds(5);

    private static final long NOT_BEGUN = -1;
    private static final Logger LOG = LoggerFactory.getLogger(ChainCommits.class);

    private final String chainId;
    private final CommitSettings settings;
    private final LedgerCalls ledger;
    private final CommitCounts counts;
    private final ChainRpc node;
    private final LongSupplier nanoTime;
    private final RetryPause retry;

    private final Map<KeyId, WatchedKey> keys = new TreeMap<>();
    private final Map<KeyId, CopiedKeyAlarm> alarms = new TreeMap<>();
    private long next = NOT_BEGUN;
    private String trouble = "";
    private volatile List<String> warnings = List.of();

    ChainCommits(
            String chainId, CommitSettings settings, LedgerCalls ledger, CommitCounts counts, LongSupplier nanoTime) {
        this.chainId = chainId;
        this.settings = settings;
        this.ledger = ledger;
        this.counts = counts;
        this.node = new ChainRpc(chainId, settings.addresses());
        this.nanoTime = nanoTime;
        this.retry = new RetryPause(nanoTime);

        counts.show(chainId);
    }

    CommitSettings settings() {
        return settings;
    }

    /** Lines for the status, each with its severity; none if nothing is wrong. Any thread may ask. */
    List<String> warnings() {
        return warnings;
    }

    /**
     * Compares the commits that are new since the last check.
     *
     * @param leads whether this member is the leader
     */
    void check(boolean leads) throws InterruptedException {
        remember(ledger.applied());
        if (!leads) {
            next = NOT_BEGUN;
            trouble = "";
            retry.reset();
            keys.values().forEach(WatchedKey::startRow);
        } else if (retry.isOver()) {
            try {
                read();
                worked();
            } catch (IOException e) {
                failed(e);
            }
        }
        warnings = describe();
    }

    private void remember(LedgerState state) {
        List<KeyState> enrolled = state.keys().stream()
                .filter(key -> key.key().chainId().equals(chainId) && !key.sealed())
                .toList();
        List<KeyId> ids = enrolled.stream().map(KeyState::key).toList();
        keys.keySet().retainAll(ids);
        alarms.keySet().retainAll(ids);
        for (KeyState key : enrolled) {
            keys.computeIfAbsent(key.key(), WatchedKey::new).remember(key);
        }
    }

    private void read() throws IOException, InterruptedException {
        long newest = node.current().height();
        boolean restarted = newest < next - MOST_BEHIND;
        if (next == NOT_BEGUN || restarted) {
            next = Math.max(1, newest);
            keys.values().forEach(WatchedKey::startRow);
        }
        for (WatchedKey key : List.copyOf(keys.values())) {
            if (!key.isSearched()) {
                search(key);
            }
        }
        next = Math.max(next, newest - MOST_BEHIND);
        // The commit of the newest block may still grow.
        long end = Math.min(newest, next + AT_ONCE);
        while (next < end) {
            Commit commit = node.commit(next);
            if (!commit.isFinal()) {
                return;
            }
            compare(next, commit);
            next++;
        }
    }

    private void search(WatchedKey key) throws IOException, InterruptedException {
        Optional<HeightRoundStep> found =
                key.signatures().search(node, key.mark(), SEARCH, nanoTime).highest();
        if (found.filter(key::provesMarkTooLow).isPresent()) {
            // Another member may have signed it as a leader that this one does not know of yet.
            remember(ledger.complete());
            if (key.provesMarkTooLow(found.get())) {
                raise(key, found.get().height());
            }
        }
        key.searched();
    }

    private void raise(WatchedKey key, long height) throws IOException, InterruptedException {
        if (!keys.containsKey(key.key())) {
            return;
        }
        ledger.raise(key.key(), height);
        LOG.warn(
                "chain {}: the commit of block {} has a signature of {} above the high-water mark {}: raised the mark to"
                        + " the end of this height",
                chainId,
                height,
                key.address(),
                key.mark().asMark());
    }

    private void compare(long height, Commit commit) throws IOException, InterruptedException {
        // Its votes were signed before it was read, so the ledger is read after it.
        remember(ledger.applied());
        Map<WatchedKey, CommitResult> results = new LinkedHashMap<>();
        for (WatchedKey key : List.copyOf(keys.values())) {
            results.put(key, certain(key, height, commit));
        }
        for (Map.Entry<WatchedKey, CommitResult> one : results.entrySet()) {
            if (one.getValue() == CommitResult.FOREIGN) {
                alarm(one.getKey()).raise(height);
            } else if (one.getKey().provesMarkTooLow(commit)) {
                raise(one.getKey(), height);
            }
        }
        results.forEach((key, result) -> {
            key.missed().add(height, result);
            counts.add(chainId, result);
        });
    }

    /**
     * Another member may have signed the vote as a leader that this one does not know of yet, or the key may have been
     * sealed for another signer. So before an alarm, or before a mark is raised, the ledger has to be complete.
     */
    private CommitResult certain(WatchedKey key, long height, Commit commit) throws IOException, InterruptedException {
        CommitResult first = key.compare(height, commit);
        if (first != CommitResult.FOREIGN && !key.provesMarkTooLow(commit)) {
            return first;
        }
        remember(ledger.complete());
        return keys.containsKey(key.key()) ? key.compare(height, commit) : CommitResult.UNKNOWN;
    }

    private CopiedKeyAlarm alarm(WatchedKey key) {
        return alarms.computeIfAbsent(
                key.key(), id -> new CopiedKeyAlarm(key, settings.stopOnForeignSignature(), ledger));
    }

    private void worked() {
        trouble = "";
        if (retry.failures() >= TOLD_FAILURES) {
            LOG.info("chain {}: commits are compared again", chainId);
        }
        retry.reset();
    }

    private void failed(IOException e) {
        retry.failed();
        if (retry.failures() >= TOLD_FAILURES) {
            trouble = "chain " + chainId + ": commits cannot be compared, " + e.getMessage();
        }
        if (retry.failures() == TOLD_FAILURES) {
            LOG.warn("{}; trying again", trouble);
        }
    }

    private List<String> describe() {
        List<String> lines = new ArrayList<>();
        alarms.values().forEach(alarm -> lines.add("ALARM: " + alarm.sentence()));
        keys.values().forEach(key -> key.missed().warning().ifPresent(text -> lines.add("WARNING: " + text)));
        if (!trouble.isEmpty()) {
            lines.add("WARNING: " + trouble);
        }
        return List.copyOf(lines);
    }

    /**
     * The alarm about one key that another signer uses: one line in the log when it begins, and the same sentence for the
     * status for as long as this member runs. Each signature raises the mark, so that the cluster never signs at that
     * height, not even after an operator has resumed the key.
     */
    static final class CopiedKeyAlarm {
        /** After so many blocks without such a signature, the next one is told again. */
        private static final long QUIET_BLOCKS = 100;

        private static final Logger LOG = LoggerFactory.getLogger(CopiedKeyAlarm.class);

        private final WatchedKey key;
        private final boolean stops;
        private final LedgerCalls ledger;
        private String sentence = "";
        private long last;

        CopiedKeyAlarm(WatchedKey key, boolean stops, LedgerCalls ledger) {
            this.key = key;
            this.stops = stops;
            this.ledger = ledger;
        }

        /**
         * Reports a signature that certainly was not made here.
         *
         * @param height the block whose commit contains it
         * @throws IOException if it is not certain that the mark is raised, and that the key is paused if it should be;
         *     then the caller has to report the signature again
         */
        void raise(long height) throws IOException, InterruptedException {
            boolean begins = sentence.isEmpty() || height - last > QUIET_BLOCKS;
            last = height;
            sentence = MessageCode.COPIED_KEY + " chain " + key.key().chainId() + ": the commit of block " + height
                    + " has a signature of " + key.address() + " that this cluster did not make";
            if (begins) {
                LOG.error("ALARM: {}. {}", sentence, MessageCode.COPIED_KEY.toDo());
            }
            try {
                if (HeightRoundStep.endOf(height).compareTo(key.mark()) > 0) {
                    ledger.raise(key.key(), height);
                }
            } finally {
                pause();
            }
        }

        private void pause() throws IOException, InterruptedException {
            if (stops && !key.isPaused()) {
                ledger.pause(key.key());
                LOG.warn(
                        "chain {}: key {} is paused on all members, because stop_on_foreign_signature is true",
                        key.key().chainId(),
                        key.address());
            }
        }

        /** The newest such signature, with its message code. */
        String sentence() {
            return sentence;
        }
    }
}
