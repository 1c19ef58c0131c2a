package io.raftkms.signer.daemon.rotation;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.NextKey;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Reads from a chain whether one rotation is due. Thread-safe.
///
/// The validator set of the next block:
///
/// | old key | new key | the rotation                                                                          |
/// |---------|---------|---------------------------------------------------------------------------------------|
/// | any     | absent  | is not due                                                                            |
/// | present | present | is not due: anybody can create a validator with a public key that is in a transaction |
/// | absent  | present | is due, if the last commit is of this chain                                           |
final class PendingRotation {
    /** How long an RPC node may need for a block that the validator node already has. */
    private static final Duration LAG = Duration.ofMillis(250);

    private static final long LAG_CHECK_MILLIS = 25;

    /** @param usedElsewhere whether the last commit already has a signature of the new key */
    record Due(boolean usedElsewhere) {}

    private final KeyId old;
    private final KeyId next;
    private final Supplier<Optional<ChainRpc>> reader;
    private final LongSupplier nanoTime;
    private volatile Optional<Problem> obstacle = Optional.empty();
    private volatile Optional<ValidatorSet> lastSet = Optional.empty();

    /** @param reader empty if the chain has no RPC */
    PendingRotation(KeyId old, KeyId next, Supplier<Optional<ChainRpc>> reader, LongSupplier nanoTime) {
        this.old = old;
        this.next = next;
        this.reader = reader;
        this.nanoTime = nanoTime;
    }

    KeyId old() {
        return old;
    }

    KeyId next() {
        return next;
    }

    /**
     * Present if the rotation is due. Blocks.
     *
     * @param reached the height of the old key's mark
     * @param afterBlock whether the validator node has probably just finished that height
     */
    Optional<Due> due(long reached, boolean afterBlock) throws InterruptedException {
        try {
            ChainRpc chain = reader.get().orElseThrow(() -> new IOException("the chain has no rpc address"));
            ValidatorSet set = newestSet(chain, reached, afterBlock ? LAG : Duration.ZERO);
            lastSet = Optional.of(set);
            if (set.contains(address(next)) && set.contains(address(old))) {
                obstacle = problem(
                        "both keys are in the validator set, so another validator may have registered"
                                + " the new public key. The cluster signs only with the old key as long as that key is in"
                                + " the set, so the chain gets no vote for the new key's power",
                        "Look up in a block explorer which validator has the new key");
                return Optional.empty();
            }
            Optional<Due> due = Optional.empty();
            if (set.contains(address(next))) {
                boolean used = chain.commit(set.height() - 1).signers().contains(address(next));
                due = Optional.of(new Due(used));
            }
            obstacle = Optional.empty();
            return due;
        } catch (IOException e) {
            obstacle = problem(
                    "the validator set cannot be read, so the cluster would miss the key change: " + e.getMessage(),
                    "Check the chain's RPC node");
            return Optional.empty();
        }
    }

    /** The set above the reached height if any node has it in time; the chain may still be deciding that height. */
    private ValidatorSet newestSet(ChainRpc chain, long reached, Duration patience)
            throws IOException, InterruptedException {
        long deadline = nanoTime.getAsLong() + patience.toNanos();
        ValidatorSet set = chain.nextValidators(reached);
        while (set.height() == reached) {
            try {
                return chain.nextValidators(reached + 1);
            } catch (IOException _) {
                if (nanoTime.getAsLong() - deadline >= 0) {
                    break;
                }
                TimeUnit.MILLISECONDS.sleep(LAG_CHECK_MILLIS);
            }
        }
        return set;
    }

    /**
     * The definition, adjusted to a cancelled key that the last read has shown in the validator set. Beside the old key,
     * that key belongs to another validator, and must never be followed. In place of the old key, it is expected next.
     */
    ChainDefinition adjust(ChainDefinition chain) {
        ValidatorSet set = lastSet.orElse(null);
        if (set == null || !chain.key().equals(old)) {
            return chain;
        }
        Predicate<NextKey> inSet = key -> set.contains(
                ConsensusAddress.of(ConsensusPublicKey.ofHex(key.publicKey())).hex());
        NextKey found = chain.cancelled().stream().filter(inSet).findFirst().orElse(null);
        if (found == null) {
            return chain;
        }
        if (set.contains(address(old))) {
            return chain.without(found.publicKey());
        }
        return chain.expected().filter(inSet).isPresent() ? chain : chain.cancelling(found);
    }

    void refused(String reason) {
        obstacle = problem(
                "the chain has changed keys, but the ledger refused the rotation: " + reason,
                "Resolve that cause; the cluster repeats the attempt");
    }

    /** What the last read has shown to be in the way. */
    Optional<Problem> warning() {
        return obstacle;
    }

    Optional<Problem> problem(String why, String advice) {
        String cause = "chain " + old.chainId() + ", pending key rotation: " + why;
        return Optional.of(ProblemKind.ROTATION.seen(cause, advice).ofChain(old.chainId()));
    }

    static String address(KeyId key) {
        return ConsensusAddress.of(key.publicKey()).hex();
    }
}
