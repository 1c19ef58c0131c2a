package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.GuessChange;
import io.raftkms.consensus.storage.SignedGuesses;
import io.raftkms.signer.signing.leader.GuessRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes {@link SignedGuesses} on a thread of its own, which exists only while the member guesses. All changes that
 * arrive during a write share the next fsync, as the entries of the Raft log do. A vote therefore waits for the current
 * write and its own, however many chains there are.
 */
final class GuessFile implements GuessRecord, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GuessFile.class);

    private final RepeatedFailures failures = new RepeatedFailures();
    private final SignedGuesses file;
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            1, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), DaemonThreads.named("guess-record"));

    private final BlockingQueue<Pending> pending = new LinkedBlockingQueue<>();

    private record Pending(GuessChange change, CompletableFuture<Void> durable) {}

    /** @param file is closed together with this object */
    GuessFile(SignedGuesses file) {
        this.file = file;
        writer.allowCoreThreadTimeOut(true);
    }

    @Override
    public void making(KeyId key, Guess guess) {
        CompletableFuture<Void> unused = write(new GuessChange.Making(key, guess));
    }

    @Override
    public CompletableFuture<Void> signing(KeyId key, Guess guess) {
        return write(new GuessChange.Signing(key, guess));
    }

    /** See {@link SignedGuesses#provesUnsigned}. */
    boolean provesUnsigned(KeyId key, Guess guess) {
        return file.provesUnsigned(key, guess);
    }

    /** See {@link SignedGuesses#provesUnused}. */
    @Override
    public boolean provesUnused(KeyId key, Guess guess) {
        return file.provesUnused(key, guess);
    }

    private CompletableFuture<Void> write(GuessChange change) {
        CompletableFuture<Void> durable = new CompletableFuture<>();
        pending.add(new Pending(change, durable));
        writer.execute(this::writePending);
        return durable;
    }

    private void writePending() {
        List<Pending> batch = new ArrayList<>();
        if (pending.drainTo(batch) == 0) {
            return;
        }
        try {
            file.record(batch.stream().map(Pending::change).toList());
        } catch (IOException | RuntimeException e) {
            if (failures.isNew(this, String.valueOf(e.getMessage()))) {
                LOG.error(
                        "the record of guesses cannot be written; votes wait for the log instead: {}", e.getMessage());
            }
            batch.forEach(failed -> failed.durable().completeExceptionally(e));
            return;
        }
        if (failures.end(this)) {
            LOG.info("the record of guesses can be written again");
        }
        batch.forEach(written -> written.durable().complete(null));
    }

    @Override
    public void close() throws IOException {
        writer.shutdown();
        file.close();
    }
}
