package io.raftkms.signer.home.audit;

import io.raftkms.signer.home.audit.AuditLine.AuditFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/// Reads a whole chain and finds every line that does not belong there.
///
/// | Change                                             | What reveals it                                   |
/// |----------------------------------------------------|---------------------------------------------------|
/// | a changed byte                                     | the line's own hash                               |
/// | a line changed together with its hash              | the next line, which names the former hash        |
/// | lines removed, added or swapped                    | numbers, and the hash of the line before          |
/// | a file cut off or removed, except for the last one | the next file's first line (1)                    |
/// | a torn line                                        | allowed if the next opening line describes it (2) |
/// | an empty file                                      | a gap if it is the newest file and its name fits  |
/// | the end cut off, or rewritten from some line on    | only a head that was kept elsewhere (3)           |
///
/// 1. The oldest file may be missing if a later line says that retention removed it.
/// 2. The description must fit byte for byte. Without a description, the torn line must be the beginning of the next
///    line, and the log must end there or be opened again: the write of the description can fail too.
/// 3. A member that finds this continues after that head, or records it in a gap line.
public final class AuditVerification {
    static final int MAX_FINDINGS = 50;

    private final Path directory;
    private final List<AuditHead> heads;
    private final List<AuditFinding> findings = new ArrayList<>();
    private final List<AuditFinding> gaps = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** The torn lines since the last complete line. */
    private final List<Fragment> torn = new ArrayList<>();

    private AuditLine last;
    private boolean startRetired;
    private AuditHead start = AuditHead.NONE;
    private AuditFinding startFinding;
    private String member = "";
    private long expected = -1;
    private boolean unread;
    private long lines;
    private long firstSeq;
    private String file = "";
    private long number;
    private int matchedHeads;

    /** The log index that the chain covered when it last recorded a loss. The lost lines may have covered more. */
    private long uptoAtLoss = Long.MIN_VALUE;

    @SuppressWarnings("ArrayRecordComponent") // never compared or shared
    private record Fragment(AuditFile file, long line, byte[] bytes) {
        /** Whether a failed write of the line after this one explains the fragment. */
        boolean follows(AuditHead before) {
            return AuditLine.canBegin(before, bytes) && (line > 1 || file.firstSeq() == before.seq() + 1);
        }

        AuditFinding at(String what) {
            return new AuditFinding(file.name(), line, what);
        }
    }

    private AuditVerification(Path directory, List<AuditHead> heads) {
        this.directory = directory;
        this.heads = heads;
    }

    /**
     * Checks all files of a directory.
     *
     * @param heads heads that were kept elsewhere: the chain must contain each of them
     */
    public static AuditVerdict of(Path directory, List<AuditHead> heads) throws IOException {
        return new AuditVerification(directory, heads).run();
    }

    private AuditVerdict run() throws IOException {
        List<AuditFile> files = AuditFile.in(directory);
        for (AuditFile next : files) {
            read(next);
            boolean justCreated = next.equals(files.getLast()) && next.firstSeq() == head().seq() + 1;
            if (number == 0 && !justCreated) {
                found("the file is empty");
            } else if (number == 0) {
                gap("the file is empty: its first write failed, as after a crash or a full disk, or it was emptied");
            }
        }
        end(files);
        return new AuditVerdict(
                findings.isEmpty(),
                directory.toString(),
                files.size(),
                lines,
                firstSeq,
                head().toString(),
                last == null ? -1 : last.upto(),
                findings,
                gaps,
                notes);
    }

    private AuditHead head() {
        return last == null ? AuditHead.NONE : last.head();
    }

    private void read(AuditFile next) throws IOException {
        file = next.name();
        number = 0;
        next.forEachLine(line -> {
            number = line.number();
            if (line.complete()) {
                read(next, line.bytes());
            } else {
                torn.add(new Fragment(next, number, line.bytes()));
            }
        });
    }

    private void read(AuditFile source, byte[] bytes) {
        AuditLine line;
        try {
            line = AuditLine.parse(bytes);
        } catch (AuditFormatException e) {
            found("the line was changed: " + e.getMessage());
            expected = expected < 0 ? -1 : expected + 1;
            unread = true;
            return;
        }
        if (number == 1) {
            begin(source, line);
        }
        follow(line);
        unread = false;
        expected = line.head().seq() + 1;
        last = line;
        lines++;
        interpret(line);
    }

    private void begin(AuditFile source, AuditLine line) {
        if (line.head().seq() != source.firstSeq()) {
            found("it has number " + line.head().seq() + ", but the file name says " + source.firstSeq());
        }
        JsonNode description = line.fields().path("torn");
        boolean describesTornLine = line.kind().equals("opened") && description.isObject();
        boolean matchesFragment =
                describesTornLine && torn.removeIf(one -> describes(description, TornLine.of(one.file(), one.bytes())));
        boolean reopened = line.kind().equals("opened")
                && !line.fields().path("why").asString("").equals("rotation");
        judgeTorn(new AuditHead(Math.max(0, line.head().seq() - 1), line.prev()), reopened);
        // Before the first line, retention may have removed the file.
        if (describesTornLine && !matchesFragment && last != null) {
            found("it reports a partly written line in "
                    + description.path("file").asString("") + ", but that line is missing or was changed");
        }
    }

    /**
     * Judges the torn lines that nothing describes.
     *
     * @param interrupted whether the writing can have been interrupted here
     */
    private void judgeTorn(AuditHead before, boolean interrupted) {
        for (Fragment fragment : torn) {
            if (!interrupted || !fragment.follows(before)) {
                findings(fragment.at("the file ends in the middle of this line"));
            } else if (gaps.size() < MAX_FINDINGS) {
                gaps.add(fragment.at("this line was not written completely, as after a crash or a full disk"));
            }
        }
        torn.clear();
    }

    private static boolean describes(JsonNode description, TornLine found) {
        return description.path("file").asString("").equals(found.file())
                && description.path("bytes").asInt(0) == found.bytes()
                && description.path("sha256").asString("").equals(found.sha256());
    }

    private void follow(AuditLine line) {
        long seq = line.head().seq();
        if (expected < 0) {
            first(line);
        } else if (seq > expected) {
            found("lines " + expected + " to " + (seq - 1) + " are missing before it");
        } else if (seq < expected) {
            found("it has number " + seq + " instead of " + expected + ": lines were added, repeated or swapped");
        } else if (!unread && !line.prev().equals(last.head().hash())) {
            found("it does not follow the line before it: that line was replaced and given a new hash");
        }
    }

    private void first(AuditLine line) {
        firstSeq = line.head().seq();
        start = new AuditHead(Math.max(0, firstSeq - 1), line.prev());
        if (firstSeq == 1 && !start.equals(AuditHead.NONE)) {
            found("the first line refers to a line before it");
        }
        startFinding = new AuditFinding(
                file,
                number,
                "the audit log begins with number " + firstSeq
                        + ", but has no record that the member deleted the earlier lines");
    }

    /** Evaluates lines that describe the chain itself. */
    private void interpret(AuditLine line) {
        JsonNode fields = line.fields();
        switch (line.kind()) {
            case "opened" -> {
                String author = fields.path("member").asString("");
                if (!member.isEmpty() && !member.equals(author)) {
                    found("it belongs to member " + author + ", but the previous lines belong to " + member);
                }
                member = author;
                if (fields.has("damage")) {
                    gap("the member itself found damage: "
                            + fields.path("damage").asString(""));
                }
                if (fields.has("anchor")) {
                    openedWithoutAnchor(line, fields.path("anchor").asString(""));
                }
            }
            case "retired" -> {
                // It need not be the last such line: a crash can come between the line and the deletion.
                startRetired |= fields.path("last_seq").asLong(-1) == start.seq()
                        && fields.path("last_hash").asString("").equals(start.hash());
            }
            case "gap" -> recordedGap(line);
            default -> {}
        }
        for (AuditHead head : heads) {
            if (head.seq() == line.head().seq()) {
                matchedHeads++;
                if (!head.equals(line.head())) {
                    found("it does not match the saved head " + head + ": the audit log was rewritten up to this line");
                }
            }
        }
    }

    private void openedWithoutAnchor(AuditLine line, String fault) {
        if (fault.equals(AuditAnchor.EMPTY)) {
            notes.add("at " + line.time() + " the anchor was empty, as after a power failure, so the member could"
                    + " not compare the audit log with it");
            return;
        }
        uptoAtLoss = line.upto();
        gap(
                line.head().seq() == 1
                        ? "the member had run before, but found neither an audit log nor an anchor: they were"
                                + " removed, or the audit log was turned off"
                        : "the anchor was " + fault + ", so lines before this one may have been removed");
    }

    /** Removed lines leave a hole, which is the finding. Rewritten lines leave only this record. */
    private void recordedGap(AuditLine line) {
        JsonNode fields = line.fields();
        if (AuditLine.recordsRemoval(line.kind(), line.fields())) {
            uptoAtLoss = line.upto();
        }
        if (fields.path("why").asString("").equals("rewritten")) {
            found("at " + line.time() + " the member found that the audit log does not match its saved head "
                    + fields.path("head").asString("") + ": the audit log was rewritten or replaced");
        } else {
            gap(missing(line));
        }
    }

    private String missing(AuditLine line) {
        JsonNode gap = line.fields();
        return switch (gap.path("why").asString("")) {
            case "removed" ->
                "at " + line.time() + " the member found that a file was deleted, renamed or changed; the head was "
                        + gap.path("head").asString("");
            case "snapshot" ->
                "log entries " + gap.path("from_index").asLong(0) + " to "
                        + gap.path("to_index").asLong(0)
                        + (gap.path("from_index").asLong(0) == uptoAtLoss + 1
                                ? " are not recorded; removed lines may have had them"
                                : " were received as a snapshot, without their decisions");
            case "low_space" -> "the member stopped recording here, because its disk was almost full";
            default -> "up to " + gap.path("events").asLong(0) + " events before it were lost";
        };
    }

    private void end(List<AuditFile> files) {
        if (files.isEmpty()) {
            findings(new AuditFinding(directory.toString(), 0, "there is no audit file"));
            return;
        }
        AuditHead end = head();
        judgeTorn(end, true);
        if (start.seq() > 0 && !startRetired) {
            findings(startFinding);
        }
        for (AuditHead head : heads) {
            if (head.seq() > end.seq()) {
                findings(new AuditFinding(
                        file,
                        number,
                        "the audit log ends with number " + end.seq() + ", but the saved head has number " + head.seq()
                                + ": the last " + (head.seq() - end.seq()) + " lines are missing"));
            } else if (head.seq() < firstSeq) {
                notes.add("the head " + head + " is older than the first line and cannot be compared");
            }
        }
        if (matchedHeads == 0) {
            notes.add("no saved head matches a line of this audit log, so this check cannot detect whether the"
                    + " last lines were removed or rewritten");
        }
    }

    private void found(String what) {
        findings(new AuditFinding(file, number, what));
    }

    private void findings(AuditFinding finding) {
        if (findings.size() < MAX_FINDINGS) {
            findings.add(finding);
        }
    }

    private void gap(String what) {
        if (gaps.size() < MAX_FINDINGS) {
            gaps.add(new AuditFinding(file, number, what));
        }
    }

    /**
     * The result of checking a chain.
     *
     * @param intact whether the check found nothing wrong
     * @param lines number of lines that could be read
     * @param firstSeq number of the first line
     * @param head the last line, as {@code SEQ:HASH}
     * @param upto the highest log index that the chain covers
     * @param findings at most {@value AuditVerification#MAX_FINDINGS}
     * @param gaps what is missing according to the chain itself
     * @param notes what this check could not verify
     */
    public record AuditVerdict(
            boolean intact,
            String directory,
            int files,
            long lines,
            long firstSeq,
            String head,
            long upto,
            List<AuditFinding> findings,
            List<AuditFinding> gaps,
            List<String> notes) {
        public AuditVerdict {
            findings = List.copyOf(findings);
            gaps = List.copyOf(gaps);
            notes = List.copyOf(notes);
        }

        /** The same verdict for a chain whose end nothing vouches for: not intact, even without a finding. */
        public AuditVerdict withUnverifiedEnd() {
            return new AuditVerdict(false, directory, files, lines, firstSeq, head, upto, findings, gaps, notes);
        }
    }

    /**
     * Something that never appears in a chain as the audit writes it.
     *
     * @param file name of the file
     * @param line number of the line, from 1; 0 for the file as a whole
     * @param what what was found there
     */
    public record AuditFinding(String file, long line, String what) {
        /** As {@code audit-….jsonl line 7: …}. */
        @Override
        public String toString() {
            return file + (line > 0 ? " line " + line : "") + ": " + what;
        }
    }
}
