package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.rule.Guess;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.SignedGuesses;
import io.raftkms.signer.signing.leader.GuessRecord;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes {@link SignedGuesses} on a thread of its own, which exists only while the member guesses. */
final class GuessFile implements GuessRecord, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GuessFile.class);

    private final RepeatedFailures failures = new RepeatedFailures();
    private final SignedGuesses file;
    private final ThreadPoolExecutor writer = new ThreadPoolExecutor(
            1, 1, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(), DaemonThreads.named("guess-record"));

    GuessFile(DataDirectory directory) {
        file = new SignedGuesses(directory);
        writer.allowCoreThreadTimeOut(true);
    }

    @Override
    public void making(KeyId key, Guess guess) {
        CompletableFuture<Void> unused = write(() -> file.making(key, guess));
    }

    @Override
    public CompletableFuture<Void> signing(KeyId key, Guess guess) {
        return write(() -> file.signing(key, guess));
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

    private interface Write {
        void run() throws IOException;
    }

    private CompletableFuture<Void> write(Write write) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        write.run();
                        if (failures.end(this)) {
                            LOG.info("the record of guesses can be written again");
                        }
                    } catch (IOException e) {
                        if (failures.isNew(this, String.valueOf(e.getMessage()))) {
                            LOG.error(
                                    "the record of guesses cannot be written; votes wait for the log instead: {}",
                                    e.getMessage());
                        }
                        throw new CompletionException(e);
                    }
                },
                writer);
    }

    @Override
    public void close() throws IOException {
        writer.shutdown();
        file.close();
    }
}
