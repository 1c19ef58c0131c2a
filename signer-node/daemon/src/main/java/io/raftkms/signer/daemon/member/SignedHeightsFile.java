package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.Submission;
import io.raftkms.consensus.ledger.Answer;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.MarkTrust;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.RestoreMark;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.marks.origin.SignedHeights;
import io.raftkms.signer.signing.leader.SignedHeightsRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@link SignedHeights} beside the configuration of a single member. In a larger cluster, the other members know
 * a member that has lost its data.
 *
 * <p>A backup of the whole home restores that file too. The member notices in two ways that it runs from a copy: {@link
 * RestoreMark} finds a restore that kept the times of the files, and the inode and time of {@code identity.json} show one
 * that did not. The member cannot know how old the copy is, so it believes its marks only once the chain has confirmed
 * them. A snapshot of a disk keeps inodes and times, and goes unnoticed.
 */
final class SignedHeightsFile implements SignedHeightsRecord {
    private static final Logger LOG = LoggerFactory.getLogger(SignedHeightsFile.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final ClusterMember member;
    private final Path home;
    private final Optional<String> original;
    private final RestoreMark restored;
    /** True from a start on a copy until the ledger has no mark left that it believes. */
    private volatile boolean copy;
    /** The ledger does not show these keys for long: a fast chain confirms a mark between two checks. */
    private final Set<KeyId> distrusted = ConcurrentHashMap.newKeySet();

    private volatile Optional<SignedHeights> written;
    private volatile Problem failure;

    /** @param home directory of the configuration */
    SignedHeightsFile(ClusterMember member, Path home) {
        this.member = member;
        this.home = home;
        this.written = read(home);
        DataDirectory data = new DataDirectory(home.resolve("data"));
        this.original = originalOf(data.identity());
        this.restored = new RestoreMark(data);
        Optional<String> recorded = written.map(SignedHeights::original);
        this.copy = restored.isSet() || (recorded.isPresent() && original.isPresent() && !recorded.equals(original));
    }

    /** The identity is written once, when the home is made. A new owner or mode changes neither of the two values. */
    private static Optional<String> originalOf(Path identity) {
        try {
            return Optional.of(Files.getAttribute(identity, "unix:ino") + " "
                    + Files.getLastModifiedTime(identity).to(TimeUnit.MICROSECONDS));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * Whether the home is a copy, and the ledger would still sign above the key's mark. It does that for some unconfirmed
     * marks too, such as that of a new chain.
     */
    private boolean isBelievedFromACopy(KeyState state) {
        if (!copy || distrusted.contains(state.key()) || state.sealed()) {
            return false;
        }
        return state.doubt().map(doubt -> doubt.trust() != MarkTrust.NONE).orElse(true);
    }

    private static Optional<SignedHeights> read(Path home) {
        try {
            return Optional.of(SignedHeights.in(home));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * Whether {@code data/} may be an older copy, and the ledger does not know yet. Until it does, the key signs nothing, and
     * its mark must not be handed to anybody.
     */
    @Override
    public boolean isAheadOfLedger(KeyId key) {
        Optional<KeyState> state = member.ledger().key(key);
        return beyond(state).isPresent()
                || state.filter(this::isBelievedFromACopy).isPresent();
    }

    /** Whether the key's mark is from a copy of the home, and has not been confirmed since. */
    boolean isRestored(KeyId key) {
        boolean fromCopy = copy;
        List<KeyState> state = member.ledger().key(key).stream().toList();
        return written.map(
                        file -> !file.withRestored(state, fromCopy).restored().isEmpty())
                .orElse(fromCopy);
    }

    private OptionalLong beyond(Optional<KeyState> state) {
        return state.isPresent() && written.isPresent() ? written.get().beyond(state.get()) : OptionalLong.empty();
    }

    /** What operators must know: without the file, a loss of {@code data/} would go unnoticed. */
    Optional<Problem> warning() {
        return Optional.ofNullable(failure);
    }

    void start(ScheduledExecutorService scheduler) {
        PeriodicCheck.start(scheduler, CHECK_INTERVAL, "recording the signed heights", this::check);
    }

    private void raise(KeyState state) {
        OptionalLong height = beyond(Optional.of(state));
        if (!member.leadership().ready()) {
            return;
        }
        if (height.isEmpty()) {
            doubtIfCopied(state);
            return;
        }
        LOG.error(
                "ALARM: data/ is older than {}: the key of chain {} may have signed up to height {}. Its mark is"
                        + " raised to that height",
                SignedHeights.FILE,
                state.key().chainId(),
                height.getAsLong());
        member.submit(new Command.Raise(
                state.key(), new Enrolment.Floor(HeightRoundStep.endOf(height.getAsLong()), Optional.empty())));
    }

    private void doubtIfCopied(KeyState state) {
        if (!isBelievedFromACopy(state)) {
            return;
        }
        LOG.warn(
                "this home was copied or restored, so the key of chain {} may have signed above its mark {}."
                        + " Signing resumes once the chain's current height is confirmed",
                state.key().chainId(),
                state.mark());
        CompletableFuture<Void> unused = member.submit(new Command.Distrust(state.key()))
                .thenAccept(outcome -> {
                    if (outcome instanceof Submission.Applied applied
                            && !(applied.answer() instanceof Answer.Refused)) {
                        distrusted.add(state.key());
                    }
                });
    }

    /** Writes the file if the keys have got further than it says. The thread that stops the member calls it, too. */
    synchronized void check() {
        try {
            // Until then the ledger is that of the past, and would take back what the file says.
            if (!member.caughtUp()) {
                return;
            }
            for (KeyState state : member.ledger().keys()) {
                raise(state);
            }
            // Only a ready leader has applied its whole log.
            boolean complete = member.leadership().ready();
            List<KeyState> keys = member.ledger().keys();
            // A copy becomes the original only when the ledger itself remembers the doubt.
            boolean staysCopy = copy && !(complete && keys.stream().noneMatch(this::isBelievedFromACopy));
            SignedHeights before = written.isPresent() ? written.get() : SignedHeights.in(home);
            written = Optional.of(before);
            SignedHeights next = before.with(keys).orElse(before);
            if (complete) {
                next = next.withRestored(keys, copy);
            }
            if (!staysCopy
                    && original.isPresent()
                    && !(keys.isEmpty() && next.keys().isEmpty())) {
                next = next.withOriginal(original.get());
            }
            if (!next.equals(before)) {
                next.write(home);
            }
            written = Optional.of(next);
            if (copy && !staysCopy) {
                copy = false;
                restored.clear();
            }
            failure = null;
        } catch (IOException e) {
            Problem now = ProblemKind.DISK.seen(
                    "cannot update " + SignedHeights.FILE + " in " + home + ": " + e.getMessage()
                            + ". If data/ is lost, this member will have no record of the heights that it has signed",
                    "Check the free space and the permissions of that directory");
            if (!now.equals(failure)) {
                LOG.warn("{}", now);
            }
            failure = now;
        }
    }
}
