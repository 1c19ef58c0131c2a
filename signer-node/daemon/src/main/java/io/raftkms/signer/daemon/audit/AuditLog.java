package io.raftkms.signer.daemon.audit;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.AppliedObserver.AppliedEntry;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.ledger.LedgerState;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Decision;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.Reservation;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DurableFiles;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.signer.admin.api.Statement;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.config.AuditSettings;
import io.raftkms.signer.daemon.audit.AuditEvents.AuditEvent;
import io.raftkms.signer.home.audit.AuditAnchor;
import io.raftkms.signer.home.audit.AuditHead;
import io.raftkms.signer.signing.budget.SharedCapacity;
import io.raftkms.signer.signing.leader.DecisionListener;
import io.raftkms.signer.signing.leader.SignatureResult.Signed;
import io.raftkms.signer.signing.link.LinkEvents;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.RequestOutcome;
import io.raftkms.signer.signing.reason.Reason;
import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit of a running member. Every call returns at once: it puts an event into a bounded queue. One thread takes
 * the events from the queue, writes them to the chain, and calls fsync each second. When the queue is full or the disk
 * fails, events are lost. That raises an alarm, and a gap record states their number as soon as writing works again.
 * The chains share the queue by the rule of {@link SharedCapacity}, so a flood on one chain costs only its own events.
 *
 * <p>The audit logs of all members grow together, so they must never be what fills the disks. Recording stops a little
 * above {@code floor_free_mb}, and continues when there is space again. Conflicts still raise their alarms meanwhile.
 *
 * <p>The same thread notices files that someone has removed, as {@link AuditWriter} describes: the open file within a
 * second, and older files within ten.
 */
public final class AuditLog implements AppliedObserver, DecisionListener, LinkEvents, AutoCloseable {
    /**
     * The places in the queue. One chain gets half of them, enough for a burst of a thousand votes with all their
     * records. An event takes one place, and more if its signatures are long.
     */
    static final int QUEUE = 16_384;

    private static final int BYTES_PER_PLACE = 512;

    /** Stands for the chain of an event that has none. No chain has this id. */
    private static final String NO_CHAIN = "";

    /** Ends the thread's wait for the next tick. It takes no place in the queue. */
    private static final Queued WAKE_UP = new Queued(NO_CHAIN, 0, (_, _) -> {});

    private static final Duration CLOSE = Duration.ofSeconds(3);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);
    private static final long CHECKPOINT = TimeUnit.SECONDS.toNanos(10);

    private static final long OLDER_FILES = TimeUnit.SECONDS.toNanos(10);

    /** A watermark is longer than its header once it has a mark. */
    private static final long EMPTY_WATERMARK_BYTES = 256;

    /** An event that wakes the thread belongs to a signature that is on its way, and writing it would slow that down. */
    private static final long LINGER_MILLIS = 10;

    /** Recording stops this far above the floor, which leaves room for Raft's files. It resumes twice as far above. */
    static final long MARGIN_BYTES = 32L << 20;

    static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private final AuditSettings settings;
    private final AuditOwner owner;
    private final Clock clock;
    private final long known;
    private final boolean hadMarks;
    private final LongSupplier aboveFloor;
    private final BlockingQueue<Queued> queue = new LinkedBlockingQueue<>();
    private final SharedCapacity places;
    private final AtomicLong dropped = new AtomicLong();
    private final AuditAlarms alarms = new AuditAlarms();
    private final Thread thread = DaemonThreads.named("audit").newThread(this::run);

    private volatile boolean ending;
    private volatile boolean lacksSpace;
    private volatile boolean unwritable;
    private volatile Optional<AuditLoss> loss = Optional.empty();
    private volatile AuditHead forced = AuditHead.NONE;
    // The rest belongs to the thread.
    private AuditWriter writer;
    private boolean opened;
    private long written;
    private long unreported;
    private long checkpointAt = System.nanoTime();
    private long olderFilesAt = System.nanoTime();
    private long tickAt = System.nanoTime();
    private long hourAt = System.nanoTime();

    /**
     * The owner of a chain, as every opening line names it.
     *
     * @param member name#nonce
     * @param version of the program that writes the chain
     */
    public record AuditOwner(String clusterId, String member, String version) {}

    private record Queued(String chainId, int places, AuditEvent event) {}

    /** @param known entries up to this index are already in the chain */
    AuditLog(AuditSettings settings, AuditOwner owner, Clock clock, LongSupplier aboveFloor, long known, int capacity) {
        this.aboveFloor = aboveFloor;
        this.settings = settings;
        this.owner = owner;
        this.clock = clock;
        this.known = known;
        DataDirectory data =
                new DataDirectory(settings.directory().toAbsolutePath().getParent());
        this.hadMarks = data.watermark().toFile().length() > EMPTY_WATERMARK_BYTES;
        this.places = new SharedCapacity(capacity);
    }

    /**
     * Collects events but writes nothing yet: another process may still own the directory.
     *
     * @param aboveFloor the free bytes for the directory, less {@code floor_free_mb}
     */
    public static AuditLog listening(AuditSettings settings, AuditOwner owner, Clock clock, LongSupplier aboveFloor) {
        return new AuditLog(settings, owner, clock, aboveFloor, AuditTail.lastIndex(settings.directory()), QUEUE);
    }

    /** Starts writing, once this process owns the data directory. If writing fails, alarms report it later. */
    public void begin() {
        thread.start();
    }

    public AuditAlarms alarms() {
        return alarms;
    }

    /** Present while nothing is recorded, and for a while after a loss. Never touches the disk. */
    public Optional<Problem> warning() {
        if (lacksSpace) {
            return Optional.of(MessageCode.DISK_SPACE_LOW.seen(
                    "the audit log has stopped recording, because its disk is almost full; signing is unaffected"));
        }
        if (unwritable) {
            return Optional.of(ProblemKind.AUDIT_FAILING.seen(
                    "the audit log cannot be written; signing is unaffected",
                    "check the free space, and that the member's user owns " + settings.directory()
                            + " and its files"));
        }
        return loss.flatMap(found -> found.warning(clock.instant()));
    }

    /** The last line that is durable. */
    public AuditHead head() {
        return forced;
    }

    public int waiting() {
        return queue.size();
    }

    private void record(AuditEvent event) {
        record(NO_CHAIN, event);
    }

    private void record(String chainId, AuditEvent event) {
        record(new Queued(chainId, 1, event));
    }

    private void record(Queued event) {
        if (places.take(event.chainId(), event.places())) {
            queue.add(event);
        } else {
            alarms.overflow(dropped.getAndIncrement() == 0);
        }
    }

    @Override
    public void applied(AppliedEntry entry) {
        if (entry.index() > known) {
            record(
                    entry.entry().command() instanceof Command.OnKey on
                            ? on.key().chainId()
                            : NO_CHAIN,
                    AuditEvents.applied(entry));
        }
    }

    @Override
    public void passed(long term, long index) {
        if (index > known) {
            record((chain, _) -> chain.noteLogIndex(index));
        }
    }

    @Override
    public void restored(long term, long index) {
        record(AuditEvents.restored(index));
    }

    @Override
    public void answered(KeyId key, String validator, Reservation asked, Decision decision, LedgerState ledger) {
        record(key.chainId(), AuditEvents.answeredLocally(key, validator, asked, decision, ledger));
    }

    @Override
    public void contradicted(KeyId key, String validator, Reservation asked, LedgerState ledger) {
        AuditEvents.Conflict conflict = AuditEvents.conflict(key, validator, asked, ledger);
        record(key.chainId(), (chain, written) -> {
            alarms.contradiction(conflict);
            conflict.writeAsAlarm(chain, written);
        });
    }

    @Override
    public void decidedRawBytes(
            KeyId key, String validator, PrivvalRequest.SignRawBytes asked, Optional<Reason> refusal) {
        record(key.chainId(), AuditEvents.decidedRawBytes(key, validator, asked, refusal));
    }

    /**
     * An operator's command came through another member and is about to be carried out; if it changes the ledger, its
     * entry follows.
     *
     * @param path of the command's route
     */
    public void forwarded(MemberId from, String path) {
        record(AuditEvents.forwarded(from.name(), path));
    }

    /** A key is about to get a mark that rests on these statements. The entry follows, unless its submission fails. */
    public void statements(KeyId key, List<Statement> made) {
        record(AuditEvents.statements(key, made));
    }

    /** A key is about to be allowed to sign on the operator's word. The entry follows, unless its submission fails. */
    public void override(KeyId key, String detail) {
        record(AuditEvents.override(key, detail));
    }

    /** Records a consent, a step of a resharing, or another change to this member's shares. */
    public void shares(String action, ConsensusPublicKey key, String detail) {
        record(AuditEvents.shares(action, key, detail));
    }

    /** Records that this member has sent, stored or refused a pushed key. */
    public void keyPushed(String action, MemberId other, ConsensusPublicKey key, String detail) {
        record(AuditEvents.keyPushed(action, other.name(), key, detail));
    }

    @Override
    public void signed(LinkId link, KeyId key, PrivvalRequest request, Signed signature, Duration took) {
        int bytes = signature.signature().size()
                + signature.extensionSignature().map(ByteString::size).orElse(0)
                + signature.secondExtensionSignature().map(ByteString::size).orElse(0);
        record(new Queued(
                key.chainId(), 1 + bytes / BYTES_PER_PLACE, AuditEvents.released(key, link, request, signature, took)));
    }

    /** Signatures are recorded by {@link #signed}, with their bytes; public keys and pongs decide nothing. */
    @Override
    public void answered(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
        switch (outcome) {
            case REFUSED, SILENT, DROPPED ->
                record(link.chainId(), AuditEvents.unsigned(link, request, outcome, why, took));
            case SIGNED, PUBLIC_KEY, PONG -> {}
        }
    }

    /** Writes the waiting events, for at most three seconds. */
    @Override
    public void close() throws InterruptedException {
        ending = true;
        queue.add(WAKE_UP);
        thread.join(CLOSE.toMillis());
        if (thread.isAlive()) {
            LOG.warn("audit: {} events were not written before shutdown", queue.size());
        }
    }

    /** No other thread touches the files. Only an error of the virtual machine itself ends this one, and the process. */
    private void run() {
        // The first step opens the log and checks it for a loss, even if the member is already stopping.
        do {
            try {
                step();
            } catch (IOException e) {
                broken(e);
            } catch (VirtualMachineError ill) {
                throw ill;
            } catch (RuntimeException | Error defect) {
                alarms.failed("an event could not be written", defect);
                unreported++;
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                break;
            }
        } while (!ending || (writer != null && !queue.isEmpty()));
        finish();
    }

    private void step() throws IOException, InterruptedException {
        if (writer == null && !reopen()) {
            return;
        }
        followSpace();
        AuditEvent event = next();
        writeGapRecord();
        if (event != null) {
            written += writer.isStopped() ? 0 : 1;
            event.write(writer, _ -> alarms.conflict());
        }
        if (System.nanoTime() - tickAt >= SECOND) {
            tick();
        }
    }

    private void measureSpace() {
        boolean before = lacksSpace;
        lacksSpace = aboveFloor.getAsLong() < (before ? 2 * MARGIN_BYTES : MARGIN_BYTES);
        if (lacksSpace && !before) {
            LOG.warn("audit: {}", warning().orElseThrow());
        } else if (before && !lacksSpace) {
            LOG.info("audit: the disk has space again, so recording continues");
        }
    }

    private void followSpace() throws IOException {
        if (!lacksSpace) {
            writer.resume();
        } else if (!writer.isStopped()) {
            writeGapRecord();
            writer.stop();
        }
    }

    /** The next event; null if none comes before the next tick. */
    private AuditEvent next() throws InterruptedException {
        Queued event = queue.poll();
        if (event == null && !ending) {
            event = queue.poll(Math.max(0, SECOND - (System.nanoTime() - tickAt)), TimeUnit.NANOSECONDS);
            if (event != null) {
                TimeUnit.MILLISECONDS.sleep(LINGER_MILLIS);
            }
        }
        if (event == null || event.equals(WAKE_UP)) {
            return null;
        }
        places.release(event.chainId(), event.places());
        return event.event();
    }

    /** Called once a second until it succeeds. */
    private boolean reopen() throws InterruptedException {
        try {
            AuditMemory memory = opened ? AuditMemory.of(forced) : AuditMemory.fromAnchor(settings.anchor(), hadMarks);
            writer = AuditWriter.open(
                    settings, owner, clock, opened ? "write_error" : "start", memory, FileDescriptor::sync);
            opened = true;
            forced = writer.forced();
            reportLoss();
            unwritable = false;
            anchor(true);
            LOG.info("audit: head {} in {}", forced, settings.directory());
            measureSpace();
            return true;
        } catch (IOException e) {
            alarms.failed("cannot open the audit log in " + settings.directory(), e);
            unwritable = opened || Files.exists(settings.anchor());
            if (!ending) {
                TimeUnit.NANOSECONDS.sleep(SECOND);
            }
            return false;
        }
    }

    /** Records how many events were lost since the last line, on this thread or because the queue was full. */
    private void writeGapRecord() throws IOException {
        long full = dropped.getAndSet(0);
        if (full > 0) {
            alarms.overflowed(full);
        }
        long skipped = writer.takeSkipped();
        alarms.skipped(skipped);
        unreported += full + skipped;
        if (unreported > 0 && !writer.isStopped()) {
            writer.append("gap", AuditEvents.fields().put("why", "lost").put("events", unreported));
            written++;
            unreported = 0;
        }
    }

    private void tick() throws IOException {
        tickAt = System.nanoTime();
        // First, because a directory that is gone has no free space, and a deleted file takes space while it is open.
        writer.checkOpenFile();
        if (tickAt - olderFilesAt >= OLDER_FILES) {
            olderFilesAt = tickAt;
            writer.checkOlderFiles();
        }
        measureSpace();
        if (writer.needsCheckpoint() && tickAt - checkpointAt >= CHECKPOINT) {
            checkpointAt = tickAt;
            writer.append("checkpoint", AuditEvents.fields());
        }
        save();
        if (tickAt - hourAt >= HOUR) {
            hourAt = tickAt;
            LOG.info("audit: head {}", forced);
            writer.retireByAge();
        }
    }

    private void save() throws IOException {
        AuditHead before = forced;
        writer.force();
        written = 0;
        forced = writer.forced();
        reportLoss();
        // Without new lines, the anchor is written only if someone has deleted or changed it.
        if (!forced.equals(before)
                || !AuditMemory.fromAnchor(settings.anchor(), hadMarks).head().equals(forced)) {
            anchor(false);
        }
    }

    private void reportLoss() {
        Optional<AuditLoss> newest = writer.loss();
        if (newest.isPresent() && !newest.equals(loss)) {
            newest.get()
                    .warning(clock.instant())
                    .ifPresent(warning -> alarms.removed(newest.get().lines(), warning));
            loss = newest;
        }
    }

    /**
     * The anchor may be on another disk, so its failure does not affect the chain.
     *
     * @param durable only at an opening and at the end, so that running adds no fsync to the disk of the Raft log
     */
    private void anchor(boolean durable) {
        try {
            AuditAnchor.write(settings.anchor(), writer.forced());
            if (durable) {
                DurableFiles.force(settings.anchor());
                DurableFiles.forceDirectory(settings.anchor().toAbsolutePath().getParent());
            } else {
                alarms.recovered();
            }
        } catch (IOException e) {
            alarms.failed("cannot write the anchor " + settings.anchor(), e);
        }
    }

    /** Lines since the last fsync may or may not be on the disk: the gap record states how many are missing at most. */
    private void broken(IOException failure) {
        alarms.failed("cannot write the audit log in " + settings.directory(), failure);
        if (writer != null) {
            writer.abandon();
            forced = writer.forced();
            alarms.lost(written, "a write failed");
            unreported += written;
            written = 0;
            writer = null;
        }
        tickAt = System.nanoTime();
    }

    private void finish() {
        if (writer == null) {
            return;
        }
        try {
            writer.checkOlderFiles();
            writer.resume();
            writeGapRecord();
            writer.append("closed", AuditEvents.fields());
            save();
            anchor(true);
            writer.close();
        } catch (IOException e) {
            alarms.failed("cannot close the audit log", e);
        }
    }
}
