package io.raftkms.signer.devices;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.PlainCause;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.Sha256;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.signing.keys.ConsensusKey;
import io.raftkms.signer.signing.keys.ConsensusKey.KeyTraits;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A consensus key in a device. It has a thread of its own, so a device that hangs delays nothing but its own key. After
 * a failure the session is opened again, once for each signature: devices forget sessions.
 */
public final class DeviceConsensusKey implements ConsensusKey {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceConsensusKey.class);
    private static final Duration START = Duration.ofSeconds(15);
    /** How many deadlines a start waits if the public key is known: the key can be opened later, too. */
    private static final int PATIENCE_WITH_KNOWN = 5;
    /** Devices end their calls much earlier, but nobody can end a call of a PKCS#11 module. */
    private static final Duration STUCK = Duration.ofSeconds(10);
    /** Devices end their calls themselves at the deadline, and say more than that it has passed. */
    private static final Duration TIME_TO_EXPLAIN = Duration.ofMillis(100);
    /** Signatures that are returned again: more than the ledger's reservations and their extensions, on a few chains. */
    private static final int REMEMBERED = 256;

    private final String name;
    private final KeyDevice device;
    private final ConsensusPublicKey publicKey;
    private final KeyThread thread;
    /** First signatures, by the SHA-256 of what they sign; the oldest first. Used on the thread of the key only. */
    private final Map<String, ByteString> first = new LinkedHashMap<>();
    /** What the device said at its last failure; empty after a signature. */
    private volatile String trouble = "";
    /** Used on the thread of the key only. */
    private boolean open;

    private DeviceConsensusKey(
            String name, KeyDevice device, ConsensusPublicKey publicKey, KeyThread thread, boolean open) {
        this.name = name;
        this.device = device;
        this.publicKey = publicKey;
        this.thread = thread;
        this.open = open;
    }

    /**
     * Opens the device. If it does not answer now and the public key is known, it is tried again later, because a
     * member without its key still helps the others to commit.
     *
     * @param name of the key, for messages and notes
     * @param device belongs to this key from now on, which closes it
     * @param expected the public key that the device must have
     * @param notes have the public key that the device had before; it may have another one now
     * @throws KeyFaultException if the device has another key than expected, or if it does not answer and nobody knows
     *     its public key
     */
    public static DeviceConsensusKey open(
            String name, KeyDevice device, Optional<ConsensusPublicKey> expected, DeviceNotes notes)
            throws KeyFaultException {
        return open(name, device, expected, notes, new KeyThread("key-" + name, System::nanoTime));
    }

    static DeviceConsensusKey open(
            String name, KeyDevice device, Optional<ConsensusPublicKey> expected, DeviceNotes notes, KeyThread thread)
            throws KeyFaultException {
        return new Opening(name, device, expected, notes, thread).finish(new CompletableFuture<>());
    }

    /** Begins to {@link #open(String, KeyDevice, Optional, DeviceNotes) open} the device, and returns at once. */
    static Opening begin(String name, KeyDevice device, Optional<ConsensusPublicKey> expected, DeviceNotes notes) {
        return new Opening(name, device, expected, notes, new KeyThread("key-" + name, System::nanoTime));
    }

    /** A device that is being opened on its own thread. {@link #finish} or {@link #abandon} must follow. */
    static final class Opening {
        private final String name;
        private final KeyDevice device;
        private final Optional<ConsensusPublicKey> expected;
        private final Optional<ConsensusPublicKey> known;
        private final DeviceNotes notes;
        private final KeyThread thread;
        private final Duration limit;
        private final CompletableFuture<ConsensusPublicKey> answer;

        private Opening(
                String name,
                KeyDevice device,
                Optional<ConsensusPublicKey> expected,
                DeviceNotes notes,
                KeyThread thread) {
            this.name = name;
            this.device = device;
            this.expected = expected;
            this.known = expected.or(() -> notes.publicKey(name, device.type()));
            this.notes = notes;
            this.thread = thread;
            this.limit = known.isPresent() ? device.traits().deadline().multipliedBy(PATIENCE_WITH_KNOWN) : START;
            this.answer = thread.run(device::open, limit);
        }

        /** Runs the action when the device has reported its public key. */
        void whenOpen(Runnable action) {
            CompletableFuture<Void> unused = answer.thenRun(action);
        }

        /** @param impatient ends the wait early if the public key is known */
        DeviceConsensusKey finish(CompletableFuture<?> impatient) throws KeyFaultException {
            ConsensusPublicKey found;
            try {
                (known.isPresent() ? CompletableFuture.anyOf(answer, impatient) : answer).join();
                if (!answer.isDone()) {
                    LOG.warn(
                            "key {} cannot sign yet: the device has not answered, and other keys do not wait for it",
                            name);
                    // If the device holds another key now, a reload or the next start takes that key.
                    CompletableFuture<Void> unused = answer.thenAccept(this::noteIfExpected);
                    return new DeviceConsensusKey(name, device, known.orElseThrow(), thread, false);
                }
                found = answer.join();
            } catch (CompletionException e) {
                String reason = e.getCause() instanceof TimeoutException
                        ? "the device did not answer within " + limit.toSeconds() + " s"
                        : String.valueOf(e.getCause().getMessage());
                if (known.isEmpty()) {
                    abandon();
                    throw new KeyFaultException(MessageCode.KEY_DEVICE_FAILED, "key " + name + ": " + reason);
                }
                LOG.error("key {} cannot sign yet: {}", name, reason);
                return new DeviceConsensusKey(name, device, known.get(), thread, false);
            }
            if (!noteIfExpected(found)) {
                abandon();
                throw new KeyFaultException(
                        MessageCode.KEY_DEVICE_FAILED, otherKey(name, found, expected.orElseThrow()));
            }
            return new DeviceConsensusKey(name, device, found, thread, true);
        }

        private boolean noteIfExpected(ConsensusPublicKey found) {
            boolean fits = expected.map(found::equals).orElse(true);
            if (fits) {
                notes.keepPublicKey(name, found);
            }
            return fits;
        }

        void abandon() {
            end(thread, device);
        }
    }

    private static String otherKey(String name, ConsensusPublicKey found, ConsensusPublicKey expected) {
        return "the device holds a different key under the name " + name + ": that key's address is "
                + ConsensusAddress.of(found) + ", not " + ConsensusAddress.of(expected) + ". Put the correct key"
                + " in the device. If the device already holds the correct key, fix the key's settings in"
                + " raftkms.toml and run " + Remedy.named("reload");
    }

    @Override
    public ConsensusPublicKey publicKey() {
        return publicKey;
    }

    @Override
    public KeyTraits traits() {
        return device.traits();
    }

    @Override
    public Optional<String> expiry() {
        return device.expiry();
    }

    @Override
    public CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline) {
        return run(() -> signOrRetry(bytes), deadline);
    }

    /**
     * A device with random nonces gives another signature each time, and a node that sees two signatures of one vote
     * logs an error. So the first valid signature is returned again. The device still signs each time, and a wrong
     * signature goes to the caller: an old signature must not hide that the device has stopped working.
     */
    @Override
    public CompletableFuture<ByteString> sign(ByteString bytes, Duration deadline, Predicate<ByteString> verifies) {
        if (device.traits().deterministic()) {
            return sign(bytes, deadline);
        }
        return run(
                () -> {
                    ByteString signature = signOrRetry(bytes);
                    return verifies.test(signature) ? firstOf(bytes, signature) : signature;
                },
                deadline);
    }

    private ByteString firstOf(ByteString bytes, ByteString signature) {
        ByteString kept = first.computeIfAbsent(Sha256.hex(bytes.toByteArray()), _ -> signature);
        if (first.size() > REMEMBERED) {
            first.remove(first.keySet().iterator().next());
        }
        return kept;
    }

    /** Tries again if the device has forgotten the session, which it says soon. */
    private ByteString signOrRetry(ByteString bytes) throws KeyUnusableException {
        long begun = System.nanoTime();
        boolean hadSession = open;
        try {
            return signNow(bytes);
        } catch (KeyUnusableException e) {
            boolean soon =
                    System.nanoTime() - begun < device.traits().deadline().toNanos() / 2;
            boolean tooLong = bytes.size() > device.traits().largestMessage();
            if (!hadSession || !soon || tooLong) {
                throw e;
            }
        }
        return signNow(bytes);
    }

    @Override
    public CompletableFuture<Void> checkReachable(Duration deadline) {
        return run(
                () -> {
                    openAgain();
                    return null;
                },
                deadline);
    }

    private <T> CompletableFuture<T> run(Callable<T> call, Duration deadline) {
        Duration longest = device.traits().deadline().plus(TIME_TO_EXPLAIN);
        Callable<T> noted = () -> {
            try {
                return call.call();
            } catch (KeyUnusableException e) {
                trouble = e.getMessage();
                throw e;
            }
        };
        CompletableFuture<T> answered = new CompletableFuture<>();
        thread.run(noted, deadline.compareTo(longest) < 0 ? deadline : longest).whenComplete((answer, failure) -> {
            if (failure == null) {
                answered.complete(answer);
            } else {
                answered.completeExceptionally(
                        failure instanceof TimeoutException ? new TimeoutException(late()) : failure);
            }
        });
        return answered;
    }

    private String late() {
        String last = trouble;
        String said = last.isEmpty()
                ? device.traits().place() + " did not sign with key " + name
                        + " in time: check that the device works and is reachable from this host"
                : last;
        return thread.busy().compareTo(STUCK) < 0
                ? said
                : said + ". A call to the device has been stuck for more than " + STUCK.toSeconds()
                        + " s. When the device works again, restart this member";
    }

    private ByteString signNow(ByteString bytes) throws KeyUnusableException {
        if (!open) {
            openAgain();
        }
        // Until the device has signed.
        open = false;
        ByteString signature = device.sign(bytes);
        open = true;
        trouble = "";
        return signature;
    }

    private void openAgain() throws KeyUnusableException {
        open = false;
        ConsensusPublicKey found = device.open();
        if (!found.equals(publicKey)) {
            throw new KeyUnusableException(otherKey(name, found, publicKey));
        }
        open = true;
    }

    @Override
    public void close() {
        end(thread, device);
    }

    /** The device is closed on the thread that uses it, after the signature that may be under way. */
    private static void end(KeyThread thread, KeyDevice device) {
        thread.closeAfter(device::close);
    }

    @Override
    public String toString() {
        return "DeviceConsensusKey[" + name + ", " + ConsensusAddress.of(publicKey) + "]";
    }

    /** The one thread of a key, with a short queue: a slow key store delays its own key and nothing else. */
    static final class KeyThread {
        /** A validator node asks for one signature at a time; many at once mean that something is wrong. */
        private static final int QUEUE = 64;

        private final ThreadPoolExecutor executor;
        private final LongSupplier nanoTime;
        /** When the work began that is under way. */
        private volatile Optional<Long> begun = Optional.empty();

        /** @param nanoTime as {@link System#nanoTime} */
        KeyThread(String name, LongSupplier nanoTime) {
            this.nanoTime = nanoTime;
            this.executor = new ThreadPoolExecutor(
                    1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(QUEUE), DaemonThreads.named(name));
        }

        /** How long the work has taken that is under way; zero if there is none. */
        Duration busy() {
            return begun.map(since -> Duration.ofNanos(nanoTime.getAsLong() - since))
                    .orElse(Duration.ZERO);
        }

        private <T> Callable<T> timed(Callable<T> work) {
            return () -> {
                begun = Optional.of(nanoTime.getAsLong());
                try {
                    return work.call();
                } finally {
                    begun = Optional.empty();
                }
            };
        }

        /** Runs the work; failures as {@link ConsensusKey#sign} says. */
        <T> CompletableFuture<T> run(Callable<T> work, Duration deadline) {
            Task<T> task = new Task<>(timed(work));
            if (deadline.isNegative() || deadline.isZero()) {
                task.result.completeExceptionally(new TimeoutException("no time was left to sign"));
                return task.result;
            }
            task.result.orTimeout(deadline.toNanos(), TimeUnit.NANOSECONDS);
            try {
                executor.execute(task);
            } catch (RejectedExecutionException _) {
                task.fail(
                        executor.isShutdown()
                                ? "the key is closed"
                                : QUEUE + " signing requests are already queued for this key");
            }
            // A device that hangs would fill the queue with requests that nobody waits for.
            task.result.whenComplete((_, _) -> executor.remove(task));
            return task.result;
        }

        /** Ends the thread after this last step, which follows the work that is under way. What waits fails. */
        void closeAfter(Runnable last) {
            List<Runnable> waiting = new ArrayList<>();
            executor.getQueue().drainTo(waiting);
            for (Runnable task : waiting) {
                ((Task<?>) task).fail("the key was closed");
            }
            Task<Void> end = new Task<>(() -> {
                last.run();
                return null;
            });
            try {
                executor.execute(end);
            } catch (RejectedExecutionException _) {
                // Closed before.
            }
            executor.shutdown();
        }

        private record Task<T>(Callable<T> work, CompletableFuture<T> result) implements Runnable {
            Task(Callable<T> work) {
                this(work, new CompletableFuture<>());
            }

            /** Whoever asked is gone after the deadline, so there is nobody to sign for. */
            @Override
            public void run() {
                if (result.isDone()) {
                    return;
                }
                try {
                    result.complete(work.call());
                } catch (KeyUnusableException e) {
                    result.completeExceptionally(e);
                } catch (Exception e) {
                    result.completeExceptionally(new KeyUnusableException("signing failed: " + PlainCause.of(e), e));
                } catch (Error e) {
                    result.completeExceptionally(new KeyUnusableException("signing failed: " + PlainCause.of(e), e));
                    throw e;
                }
            }

            void fail(String why) {
                result.completeExceptionally(new KeyUnusableException(why));
            }
        }
    }
}
