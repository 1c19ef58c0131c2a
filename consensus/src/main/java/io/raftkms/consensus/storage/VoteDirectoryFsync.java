package io.raftkms.consensus.storage;

import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.storage.CheckedJson.DamagedFileException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes Raft votes durable by fsyncing the directory of the vote file. Ratis fsyncs the content of the vote file and
 * renames it into place, but a rename is durable only after an fsync of the directory. Otherwise the older file could
 * reappear after a power failure, and the member could vote twice in one term. The durable file also gets a second name
 * (a hard link), so that it survives a failed write by Ratis ({@link VoteNames}).
 *
 * <p>A vote may be sent only if the file with the second name contains it, and that name never goes back to an older
 * vote. Ratis holds a lock while it writes votes, except for a candidate's vote for itself. That write can therefore
 * follow the write of a vote that was cast later (decision 0009).
 *
 * <p>{@code DurableVoteRpc} calls this class before it sends a vote. The state machine calls it from
 * {@code notifyLeaderChanged}, which Ratis invokes after writing the new term and before accepting the first entry of
 * that term. The term in the vote file is therefore never older than the log, which the start checks verify. This also
 * covers a single-member cluster, which requests no votes.
 *
 * <p>A durable vote is not fsynced again. One election calls this class five times in a row, and on a busy disk each
 * fsync takes a tenth of a second.
 */
public final class VoteDirectoryFsync {
    private static final VoteFile NO_VOTE = new VoteFile(0, "");
    private static final Written NOTHING = new Written(NO_VOTE, null, FileTime.fromMillis(0));

    /** {@link DurableFiles#forceDirectory}; tests replace it to count the calls. */
    @FunctionalInterface
    public interface DirectoryFsync {
        void force(Path directory) throws IOException;
    }

    /**
     * Identifies one vote file that Ratis has written, not only its content, because Ratis may write the same vote
     * twice.
     */
    private record Written(VoteFile vote, Object key, FileTime at) {}

    private final RaftFiles files;
    private final FailStop failStop;
    private final BooleanSupplier otherElectionWrites;
    private final DirectoryFsync directories;
    private final VoteNames names;
    private final String self;
    private boolean begun;
    private boolean parentsForced;
    /** The durable file with the second name; null before the first fsync and while the next one is in progress. */
    private volatile Written forced;

    /**
     * @param current {@code raft/GROUP-UUID/current}; Ratis creates it, so it need not exist yet
     * @param self this member, whose votes the file contains
     * @param otherElectionWrites whether an election on this member, other than the calling thread's election, may be
     *     writing its vote
     */
    public VoteDirectoryFsync(Path current, MemberId self, FailStop failStop, BooleanSupplier otherElectionWrites) {
        this(current, self, failStop, otherElectionWrites, DurableFiles::forceDirectory, DurableFiles::link);
    }

    public VoteDirectoryFsync(
            Path current,
            MemberId self,
            FailStop failStop,
            BooleanSupplier otherElectionWrites,
            DirectoryFsync directories,
            VoteNames.Links links) {
        this.files = new RaftFiles(current.toAbsolutePath());
        this.self = self.toString();
        this.failStop = failStop;
        this.otherElectionWrites = otherElectionWrites;
        this.directories = directories;
        this.names = new VoteNames(files, links);
    }

    /**
     * Makes the vote file that Ratis has written durable, including the directories above it, which Ratis creates
     * without an fsync. If that fails, the process exits; if {@link FailStop} returns (in tests), throws
     * {@link IllegalStateException}.
     */
    public void force() {
        forcedTerm();
    }

    /**
     * Like {@link #force}, but also requires that the vote file has this term. Ratis tries to write a new term only
     * once, and if that fails, it continues with the new term in memory. An election of this member can also explain a
     * missing term: it raises the term in memory before it writes its vote, and an older election can overwrite a newer
     * term. In those cases, this method writes the term under the second name. That is safe: no vote was sent in that
     * term, because the file never contained one.
     */
    public void forceTerm(long term) {
        // Must be asked before the file is read: an election that has stopped writing has put its vote there.
        boolean electing = otherElectionWrites.getAsBoolean();
        VoteFile counted = forcedVote();
        if (counted.term() >= term) {
            return;
        }
        if (!electing && !counted.votedFor().equals(self)) {
            throw DiskFault.halt(
                    failStop,
                    files.voteFile(),
                    new IOException("it has term " + counted.term() + ", but Raft is in term " + term));
        }
        try {
            promise(new VoteFile(term, ""));
        } catch (IOException | DamagedFileException e) {
            throw DiskFault.halt(failStop, files.forcedVoteFile(), e);
        }
    }

    /**
     * True if this Raft vote may be sent: it is the newest promise of this member, it is durable, and no earlier
     * election can still replace it with an older vote. Later elections only write newer votes.
     */
    public boolean forceVote(long term, String votedFor) {
        return !otherElectionWrites.getAsBoolean() && forcedVote().equals(new VoteFile(term, votedFor));
    }

    /**
     * Called when this member has been elected. Terminates the process unless the vote file contains this member's vote
     * for itself in that term. If it contained a vote for another member, this member would have voted twice.
     */
    public void forceOwnVote(long term, String self) {
        VoteFile written = forcedVote();
        if (!written.equals(new VoteFile(term, self))) {
            throw DiskFault.halt(
                    failStop,
                    files.voteFile(),
                    new IOException("it has term " + written.term() + " and a Raft vote for '" + written.votedFor()
                            + "', but this member is the leader in term " + term));
        }
    }

    /**
     * Makes the vote file durable and returns its term; 0 before the first vote. Terminates the process if that fails.
     */
    public long forcedTerm() {
        return forcedVote().term();
    }

    /**
     * Returns this member's newest promise: its latest durable term and Raft vote. If Ratis has written a newer vote,
     * this method makes it durable, and it becomes the promise.
     */
    private VoteFile forcedVote() {
        try {
            Optional<VoteFile> covering = covering(written(files.voteFile()));
            return covering.isPresent() ? covering.get() : forceWritten();
        } catch (IOException | DamagedFileException e) {
            throw DiskFault.halt(failStop, files.voteFile(), e);
        }
    }

    /**
     * The newest promise, if it equals or supersedes the vote in the file: Ratis may replace a newer vote with an older
     * one.
     */
    private Optional<VoteFile> covering(Written written) {
        Written last = forced;
        boolean covers = last != null
                && written != NOTHING
                && (written.equals(last) || last.vote().exceeds(written.vote()));
        return covers ? Optional.of(last.vote()) : Optional.empty();
    }

    /**
     * Makes the written vote durable. Synchronized, because it replaces the second name. A thread that waited for the
     * same vote then finds it already durable.
     */
    private synchronized VoteFile forceWritten() throws IOException, DamagedFileException {
        if (!begun) {
            begun = true;
            // The start checks have already made this file durable.
            forced = names.lastPromisedVote().isPresent() ? written(files.forcedVoteFile()) : null;
        }
        Optional<VoteFile> covering = covering(written(files.voteFile()));
        if (covering.isPresent()) {
            return covering.get();
        }
        // From here on use the new link, because Ratis may replace the file under its first name at any time.
        Optional<Path> held = names.linkTemporarily();
        Written written = held.isPresent() ? written(held.get()) : NOTHING;
        covering = covering(written);
        if (covering.isPresent()) {
            return covering.get();
        }
        forced = null;
        if (held.isPresent()) {
            names.renameLink(held.get());
        }
        directories.force(files.current());
        forceParents();
        forced = written;
        return written.vote();
    }

    /** Writes this vote to a new file under the second name, unless a newer term was already promised. */
    private synchronized void promise(VoteFile vote) throws IOException, DamagedFileException {
        if (forcedVote().term() < vote.term()) {
            forced = null;
            DurableFiles.replace(files.forcedVoteFile(), vote.encode());
            forced = written(files.forcedVoteFile());
        }
    }

    /**
     * Reads the attributes first. If the file is replaced in between, they match no file, and the next call does
     * another fsync.
     */
    private static Written written(Path file) throws IOException, DamagedFileException {
        try {
            BasicFileAttributes of = Files.readAttributes(file, BasicFileAttributes.class);
            return new Written(VoteFile.read(file), of.fileKey(), of.lastModifiedTime());
        } catch (NoSuchFileException _) {
            return NOTHING;
        }
    }

    private void forceParents() throws IOException {
        if (!parentsForced) {
            directories.force(files.groupDirectory());
            directories.force(files.groupDirectory().getParent());
            parentsForced = true;
        }
    }

    /**
     * Ratis's Raft vote file, {@code raft-meta}. It is a properties file without a checksum, so only its syntax can be
     * checked.
     *
     * @param term the newest term that this member has seen
     * @param votedFor the member that it voted for in that term, as name#nonce; empty if it has not voted
     */
    public record VoteFile(long term, String votedFor) {
        private static final String END_OF_ID = "(?:(?:[\\w=.-]*\\\\)?#[0-9a-f]{16}|[0-9a-f]{0,16})\n";
        private static final String END_OF_TERM = "(?:(?:term|erm|rm|m)?=)?\\d+\n";

        /** The four lines that Ratis writes, followed by the end of a longer vote. The JDK decides the fields' order. */
        private static final Pattern OVERLAID =
                Pattern.compile("(#\n#.*\n.*\n.*\n)(?:" + END_OF_ID + "(?:term=\\d+\n)?|" + END_OF_TERM + ")");

        /** @throws DamagedFileException if the file does not have the form that Ratis writes */
        public static VoteFile read(Path file) throws IOException, DamagedFileException {
            return decode(lastWrite(file));
        }

        /**
         * The content of the file, without the rest of a longer vote that a shorter vote has overwritten. Earlier
         * releases let two threads write the file at once. The overwritten vote is not needed: it is either an older
         * vote of this member for itself, or it was not sent because an election was still writing.
         */
        static byte[] lastWrite(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            try {
                decode(bytes);
                return bytes;
            } catch (DamagedFileException _) {
                Matcher overlaid = OVERLAID.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
                return overlaid.matches() ? Arrays.copyOf(bytes, overlaid.end(1)) : bytes;
            }
        }

        /** Encodes the vote in the form that Ratis reads. */
        byte[] encode() {
            return ("term=" + term + "\nvotedFor=" + votedFor.replace("#", "\\#") + "\n")
                    .getBytes(StandardCharsets.UTF_8);
        }

        /**
         * True if this vote supersedes the other: it has a later term, or the same term and a vote that the other does
         * not contain.
         */
        boolean exceeds(VoteFile other) {
            return term > other.term || (term == other.term && !votedFor.isEmpty() && !votedFor.equals(other.votedFor));
        }

        static VoteFile decode(byte[] bytes) throws IOException, DamagedFileException {
            Properties properties = new Properties();
            try {
                properties.load(new StringReader(new String(bytes, StandardCharsets.UTF_8)));
            } catch (IllegalArgumentException e) {
                throw new DamagedFileException("it is not a properties file", e);
            }
            if (!properties.stringPropertyNames().equals(Set.of("term", "votedFor"))) {
                throw new DamagedFileException("it must contain exactly the fields term and votedFor");
            }
            String term = properties.getProperty("term");
            if (!term.matches("\\d{1,18}")) {
                throw new DamagedFileException("invalid term: " + term);
            }
            String votedFor = properties.getProperty("votedFor");
            if (!votedFor.isEmpty()) {
                try {
                    MemberId.parse(votedFor);
                } catch (IllegalArgumentException e) {
                    throw new DamagedFileException("invalid member id in votedFor: " + votedFor, e);
                }
            }
            return new VoteFile(Long.parseLong(term), votedFor);
        }
    }

    /**
     * The two names of the Raft vote file. Ratis replaces the file under the first name. The second name is a hard
     * link, unknown to Ratis, to the last durable version. It is needed because a failed write by Ratis leaves an empty
     * file under the first name (decision 0009).
     */
    public static final class VoteNames {
        /** Creates a hard link to a file; tests replace it to simulate concurrent writes. */
        @FunctionalInterface
        public interface Links {
            /**
             * @return a temporary link to the same file
             * @throws NoSuchFileException if the file does not exist or was just being replaced
             */
            Path link(Path file, Path name) throws IOException;
        }

        private final RaftFiles files;
        private final Links links;

        VoteNames(RaftFiles files, Links links) {
            this.files = files;
            this.links = links;
        }

        /**
         * Chooses the file that contains this member's promise. This is the last durable version if Ratis's own file is
         * empty or older, and Ratis's own file in all other cases, even if it is damaged or missing. Ratis's file may
         * contain a newer vote that was never durable; that vote promised nothing, but using it does no harm.
         */
        static Path selected(RaftFiles files) throws IOException {
            Optional<VoteFile> forced = whole(files.forcedVoteFile());
            if (forced.isEmpty() || !Files.exists(files.voteFile())) {
                return files.voteFile();
            }
            boolean counts = Files.size(files.voteFile()) == 0
                    || whole(files.voteFile()).filter(forced.get()::exceeds).isPresent();
            return counts ? files.forcedVoteFile() : files.voteFile();
        }

        private static Optional<VoteFile> whole(Path file) throws IOException {
            try {
                return Optional.of(VoteFile.read(file));
            } catch (NoSuchFileException | DamagedFileException _) {
                return Optional.empty();
            }
        }

        /** The vote in the file with the second name; empty if that file is missing or damaged. */
        Optional<VoteFile> lastPromisedVote() throws IOException {
            return whole(files.forcedVoteFile());
        }

        /**
         * Creates a temporary link to the vote file, which keeps pointing to this version even if Ratis replaces the
         * file.
         *
         * @return empty before the first vote
         */
        Optional<Path> linkTemporarily() throws IOException {
            while (true) {
                try {
                    return Optional.of(links.link(files.voteFile(), files.forcedVoteFile()));
                } catch (NoSuchFileException _) {
                    // Linux also reports this if the file was replaced while it was being linked.
                    if (!Files.exists(files.voteFile())) {
                        return Optional.empty();
                    }
                } catch (FileSystemException e) {
                    throw e.getReason() == null || e.getClass() != FileSystemException.class
                            ? e
                            : none(e.getReason(), e);
                } catch (UnsupportedOperationException e) {
                    throw none("not supported", e);
                }
            }
        }

        private static IOException none(String reason, Exception cause) {
            return new IOException(reason + ": cannot create a hard link to the Raft vote file", cause);
        }

        /** Turns the temporary link into the second name. Does not fsync the directory. */
        void renameLink(Path held) throws IOException {
            DurableFiles.putLink(held, files.forcedVoteFile());
        }
    }
}
