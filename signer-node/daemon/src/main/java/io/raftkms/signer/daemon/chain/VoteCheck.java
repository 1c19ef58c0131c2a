package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.daemon.chain.WatchedKey.CommitResult;
import io.raftkms.signer.daemon.chain.WatchedKey.Comparison;
import io.raftkms.signer.marks.confirm.VoteFinding;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.ChainSignatures;
import io.raftkms.signer.marks.rpc.Commit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the votes that a {@link ChainFollower} has read with what the cluster signed, and makes all of that follower's
 * ledger entries. Not thread-safe.
 *
 * <p>If a commit has a signature of a key above its mark, the cluster could sign something else there: the key was
 * enrolled too low, or another signer has it. Then the mark is raised, also when it is no alarm yet. Whoever begins to
 * lead searches the {@link OlderBlocks} for such signatures, so none is forgotten when a leader is lost before it has
 * raised the mark.
 */
@NullMarked
final class VoteCheck {
    private static final Logger LOG = LoggerFactory.getLogger(VoteCheck.class);

    private final RpcSources settings;
    private final LedgerNotes notes;
    private final BlockHistory history;
    private final ChainFollower.Shared shared;
    private final boolean trusted;
    private final Map<KeyId, WatchedKey> keys = new TreeMap<>();
    private final Map<KeyId, CopiedKeyAlarm> alarms = new TreeMap<>();
    private final Map<KeyId, OlderBlocks> searches = new TreeMap<>();

    private final Set<Long> foreignAt = new HashSet<>();
    private boolean lowered;

    /** @param trusted false for a stand-in, whose findings are only warnings */
    VoteCheck(
            RpcSources settings,
            LedgerNotes notes,
            BlockHistory history,
            ChainFollower.Shared shared,
            boolean trusted) {
        this.settings = settings;
        this.notes = notes;
        this.history = history;
        this.shared = shared;
        this.trusted = trusted;
    }

    /** The keys that are enrolled and not sealed. */
    List<WatchedKey> keys() {
        return List.copyOf(keys.values());
    }

    List<String> addresses() {
        return keys.values().stream().map(WatchedKey::address).toList();
    }

    long signedHeight() {
        return keys.values().stream().mapToLong(WatchedKey::signedHeight).max().orElse(0);
    }

    void remember() {
        notes.take().forEach(this::remember);
    }

    private void remember(List<KeyState> all) {
        if (trusted) {
            history.follow(all);
        }
        List<KeyState> enrolled = all.stream().filter(key -> !key.sealed()).toList();
        List<KeyId> ids = enrolled.stream().map(KeyState::key).toList();
        keys.keySet().retainAll(ids);
        alarms.keySet().retainAll(ids);
        searches.keySet().retainAll(ids);
        for (KeyState key : enrolled) {
            WatchedKey watched = keys.computeIfAbsent(key.key(), id -> new WatchedKey(id, shared.clock()));
            lowered |= watched.isLoweredIn(key);
            watched.remember(key);
        }
    }

    /** Whether a mark was lowered since the last call. */
    boolean takeLowering() {
        boolean taken = lowered;
        lowered = false;
        return taken;
    }

    /** @param next the lowest height that is yet to be compared */
    Map<WatchedKey, CommitResult> judge(Commit commit, long next) throws IOException, InterruptedException {
        // Its votes were signed before it was read, so the ledger is read after it.
        remember();
        Map<WatchedKey, CommitResult> results = new LinkedHashMap<>();
        for (WatchedKey key : keys()) {
            Comparison found = key.compare(next, commit);
            if (found.finding() != VoteFinding.NOTHING) {
                found = prepareToAct(key, commit.height())
                        ? key.compare(next, commit)
                        : new Comparison(CommitResult.UNKNOWN);
                act(key, found.finding(), commit.height());
            }
            results.put(key, found.result());
        }
        return results;
    }

    void judge(Witnesses.Sighting sighting, BooleanSupplier isMisfit) throws IOException, InterruptedException {
        remember();
        WatchedKey key = keys.get(sighting.key());
        long height = sighting.vote().at().height();
        if (key != null
                && key.judge(sighting) != VoteFinding.NOTHING
                && !isMisfit.getAsBoolean()
                && prepareToAct(key, height)) {
            act(key, key.judge(sighting), height);
        }
    }

    boolean isSearchDue() {
        return trusted
                && (searches.size() != keys.size() || searches.values().stream().anyMatch(OlderBlocks::isDue));
    }

    void searchAgain() {
        searches.clear();
    }

    /** @param behind describes a node whose newest block is too old */
    void searchBelow(long next, ChainRpc node, LongFunction<String> behind) throws IOException, InterruptedException {
        for (WatchedKey key : keys()) {
            OlderBlocks older = searches.computeIfAbsent(key.key(), _ -> new OlderBlocks(key, next, shared.nanoTime()));
            if (older.isDue()) {
                ChainSignatures.Search search = older.search(node);
                long height = search.highest().map(HeightRoundStep::height).orElse(0L);
                if (key.judge(search) != VoteFinding.NOTHING && prepareToAct(key, height)) {
                    act(key, key.judge(search), height);
                }
                older.conclude(search, behind);
            }
        }
    }

    /**
     * Another member may have signed the vote as a leader that this one does not know of yet, or the key may have been
     * sealed for another signer. So the ledger is completed, and the caller has to judge the vote again.
     *
     * @return false if no entry may follow from the vote
     */
    private boolean prepareToAct(WatchedKey key, long height) throws IOException, InterruptedException {
        if (!trusted) {
            // The trusted follower hears these nodes as witnesses, but acts only on votes that prove themselves.
            key.noteClaim(height, "That node is the validator's own, and the chain's rpc cannot be asked");
            return false;
        }
        shared.ledger().complete();
        remember();
        return keys.containsKey(key.key());
    }

    private void act(WatchedKey key, VoteFinding finding, long height) throws IOException, InterruptedException {
        switch (finding) {
            case SECOND_SIGNER -> alarm(key, height);
            case ABOVE_MARK -> raise(key, height);
            case UNPROVEN ->
                key.noteClaim(
                        height,
                        "The commit's aggregate signature does not prove that the vote exists, so the key is not paused");
            case NOTHING -> {}
        }
    }

    private void alarm(WatchedKey key, long height) throws IOException, InterruptedException {
        alarms.computeIfAbsent(
                        key.key(), _ -> new CopiedKeyAlarm(key, settings.stopOnForeignSignature(), shared.ledger()))
                .raise(height);
        // Several nodes may show the same vote.
        if (foreignAt.add(height)) {
            shared.counts().apply(settings.chainId(), CommitResult.FOREIGN).increment();
        }
        foreignAt.removeIf(one -> Math.abs(one - height) > 2 * ChainFollower.MOST_BEHIND);
    }

    private void raise(WatchedKey key, long height) throws IOException, InterruptedException {
        shared.ledger().raise(key.key(), height);
        LOG.warn(
                "chain {}: the commit of block {} contains a signature from {} above the high-water mark {}, so"
                        + " raftkms raised the mark to the end of that block's height",
                settings.chainId(),
                height,
                key.address(),
                key.mark().asMark());
    }

    /** @param replaced whether a stand-in reports on the cluster's own votes */
    List<Problem> warnings(boolean replaced) {
        List<Problem> found = new ArrayList<>();
        alarms.values().forEach(alarm -> alarm.warning().ifPresent(found::add));
        if (!replaced) {
            keys.values().forEach(key -> key.warnings().forEach(found::add));
        }
        keys.values().forEach(key -> key.claim().ifPresent(found::add));
        searches.values().forEach(older -> older.warning().ifPresent(found::add));
        return found;
    }
}
