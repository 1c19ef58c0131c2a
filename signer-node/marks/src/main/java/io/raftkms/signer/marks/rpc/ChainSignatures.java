package io.raftkms.signer.marks.rpc;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.KeyType;
import io.raftkms.protocol.SignatureVerifier;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The signatures of one key on one chain, as a node's commits show them. Only what verifies under the key counts, so a
 * node cannot invent a signature. It can hide them, and prevotes, proposals and votes that came too late are in no
 * commit: to find nothing proves nothing.
 *
 * <p>The exception is a vote of a BLS key in an aggregate. It counts, but is {@linkplain #isOnlyClaimed only the node's
 * claim}. To verify the aggregate would add nothing: the other keys come from the same node, which can choose them so that
 * they cancel this one.
 */
public final class ChainSignatures {
    /** How many blocks are read one by one, at the top and right above the mark. */
    static final int CLOSE = 5;
    /** A search through ten million blocks needs less than a hundred. */
    static final int MOST_READ = 200;
    /** How often a search asks for one commit before the search fails. */
    static final int ATTEMPTS = 3;

    private final KeyId key;
    private final String address;
    private final SignatureVerifier verifier;

    public ChainSignatures(KeyId key) {
        this.key = key;
        this.address = ConsensusAddress.of(key.publicKey()).hex();
        this.verifier = SignatureVerifier.of(key.publicKey());
    }

    /** The address of the key, upper-case hex, as in commits. */
    public String address() {
        return address;
    }

    /** Position of the key's precommit in a commit, if it has a valid or an aggregated one above the mark. */
    public Optional<HeightRoundStep> above(HeightRoundStep mark, Commit commit) {
        return commit.precommitOf(address)
                .flatMap(found -> found.vote(key.chainId())
                        .at()
                        .filter(at -> at.compareTo(mark) > 0)
                        .filter(_ -> isAggregated(found) || verifies(found)));
    }

    /** Whether the commit lists a precommit of the key in an aggregate, so that the node could have invented it. */
    public boolean isOnlyClaimed(Commit commit) {
        return commit.precommitOf(address).filter(this::isOnlyClaimed).isPresent();
    }

    /** The same for the key's precommit from a commit. */
    public boolean isOnlyClaimed(Precommit precommit) {
        return isAggregated(precommit) && !verifies(precommit);
    }

    /** Only BLS signatures can be aggregated, so on other chains a node gains nothing by that flag. */
    private boolean isAggregated(Precommit precommit) {
        return precommit.aggregated() && key.publicKey().type() == KeyType.BLS12_381;
    }

    private boolean verifies(Precommit precommit) {
        return verifier.verifies(precommit.vote(key.chainId()).signBytes(), precommit.signature());
    }

    /** What follows the words "has a signature of ADDRESS" if that {@linkplain #isOnlyClaimed is only claimed}. */
    public static String caveat(boolean onlyClaimed) {
        return onlyClaimed ? " (in an aggregate signature, according to the RPC node)" : "";
    }

    /**
     * What a search found.
     *
     * @param highest the highest position with a signature above the mark; empty if none was found
     * @param onlyClaimed whether that signature {@linkplain #isOnlyClaimed is only the node's claim}
     * @param newest height of the newest block, as the node says; 0 if it did not answer
     * @param trouble why fewer commits were read than there are to read; empty if nothing failed
     */
    public record Search(
            Optional<HeightRoundStep> highest, boolean onlyClaimed, long newest, Optional<String> trouble) {}

    /**
     * Searches a node's commits for signatures above a mark. A node that is catching up is searched too: what the key
     * has signed in an old block, it has signed. Never fails; takes at most the limit and one more call.
     *
     * @param nanoTime a monotonic clock
     */
    public Search search(ChainRpc node, HeightRoundStep mark, Duration limit, LongSupplier nanoTime)
            throws InterruptedException {
        SearchRun reading = new SearchRun(node, mark, nanoTime, nanoTime.getAsLong() + limit.toNanos());
        try {
            reading.run();
            return new Search(reading.highest, reading.onlyClaimed, reading.newest, Optional.empty());
        } catch (IOException e) {
            return new Search(reading.highest, reading.onlyClaimed, reading.newest, Optional.of(e.getMessage()));
        }
    }

    /**
     * One search. A signer that is in use has signed the newest blocks. One that was used until yesterday has signed
     * right above an older mark, and further down from the top, where the search looks at distances that double. Then
     * it closes in on the last signature.
     */
    private final class SearchRun {
        private final ChainRpc node;
        private final HeightRoundStep mark;
        private final LongSupplier nanoTime;
        private final long deadline;
        private Optional<HeightRoundStep> highest = Optional.empty();
        private boolean onlyClaimed;
        private long newest;
        private long earliest;
        private int read;
        /** A block whose commit may hide a signature of the key; 0 if there is none. */
        private long illegible;

        SearchRun(ChainRpc node, HeightRoundStep mark, LongSupplier nanoTime, long deadline) {
            this.node = node;
            this.mark = mark;
            this.nanoTime = nanoTime;
            this.deadline = deadline;
        }

        void run() throws IOException, InterruptedException {
            NodeStatus status = node.status();
            newest = status.height();
            long first = Math.max(Math.max(1, mark.height()), status.earliest());
            long top = Math.max(first, newest - CLOSE + 1);
            for (long height = newest; height >= top; height--) {
                if (isSignedIn(height)) {
                    return;
                }
            }
            long signed = 0;
            for (long height = first; height < Math.min(first + CLOSE, top); height++) {
                signed = isSignedIn(height) ? height : signed;
            }
            long notSigned = top;
            for (long down = 2 * CLOSE; down < newest - first - CLOSE && signed < newest - down; down *= 2) {
                if (isSignedAround(newest - down)) {
                    signed = newest - down;
                } else {
                    notSigned = newest - down;
                }
            }
            while (signed > 0 && notSigned - signed > 1) {
                long between = signed + (notSigned - signed) / 2;
                if (isSignedAround(between)) {
                    signed = between;
                } else {
                    notSigned = between;
                }
            }
            if (highest.isEmpty() && illegible > 0) {
                throw new IOException(
                        "node " + node + ": the commit of block " + illegible + " has an unreadable vote");
            }
            if (highest.isEmpty() && status.catchingUp()) {
                throw new IOException("node " + node + ": " + status.unfinishedSync());
            }
        }

        /** A good validator misses a block now and then, but seldom two. */
        private boolean isSignedAround(long height) throws IOException, InterruptedException {
            return isSignedIn(height) || isSignedIn(height - 1);
        }

        private boolean isSignedIn(long height) throws IOException, InterruptedException {
            if (read == MOST_READ || nanoTime.getAsLong() - deadline > 0) {
                throw new IOException("node " + node + ": only " + read + " commits could be read in time");
            }
            Optional<Commit> kept = commit(height);
            if (kept.isEmpty()) {
                return false;
            }
            Commit commit = kept.get();
            Optional<HeightRoundStep> found = above(mark, commit);
            read++;
            if (!commit.namesItsSigners()
                    || (commit.signers().contains(address)
                            && commit.precommitOf(address).isEmpty())) {
                illegible = height;
            }
            if (found.isPresent() && (highest.isEmpty() || found.get().compareTo(highest.get()) > 0)) {
                highest = found;
                onlyClaimed = isOnlyClaimed(commit);
            }
            return found.isPresent();
        }

        /**
         * Behind a load balancer, the next call reaches another node, which may have the block.
         *
         * @return empty if the node has pruned the block since the search began
         */
        private Optional<Commit> commit(long height) throws IOException, InterruptedException {
            for (int attempt = 1; height >= earliest; attempt++) {
                try {
                    return Optional.of(node.commit(height));
                } catch (IOException e) {
                    if (nanoTime.getAsLong() - deadline > 0) {
                        throw e;
                    }
                    if (attempt == ATTEMPTS) {
                        // A node that has none of the blocks in question proves nothing.
                        earliest = node.earliestAbove(height).stream()
                                .filter(oldest -> oldest <= newest)
                                .findFirst()
                                .orElseThrow(() -> e);
                    }
                }
            }
            return Optional.empty();
        }
    }
}
