package io.raftkms.consensus.cluster;

import io.raftkms.consensus.ledger.Command;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Raises the log to the oldest version that this program writes. A leader is not ready before that, so no code outside the
 * ledger needs to know earlier versions. A new cluster migrates too, because an empty ledger has version 1.
 *
 * <p>The other members are not asked: every release that may run beside this one reads that version.
 */
@NullMarked
final class LogMigration implements Runnable {
    private final int target;
    private final IntSupplier version;
    private final BooleanSupplier leads;
    private final Function<Command, CompletableFuture<Submission>> submit;
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);

    /**
     * @param version of the applied ledger
     * @param leads whether this member is the leader, and has applied the entries of all earlier terms
     */
    LogMigration(
            int target,
            IntSupplier version,
            BooleanSupplier leads,
            Function<Command, CompletableFuture<Submission>> submit) {
        this.target = target;
        this.version = version;
        this.leads = leads;
        this.submit = submit;
    }

    boolean isDue() {
        return version.getAsInt() < target;
    }

    /** Call this regularly, from one thread. An attempt with an unknown outcome is repeated, which the ledger ignores. */
    @Override
    public void run() {
        if (isDue() && attempt.isDone() && leads.getAsBoolean()) {
            attempt = submit.apply(new Command.FinalizeUpgrade(target));
        }
    }
}
