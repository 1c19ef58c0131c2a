package io.raftkms.signer.daemon.audit;

import io.raftkms.signer.home.audit.AuditAnchor;
import io.raftkms.signer.home.audit.AuditHead;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * What a member knows about its chain without the chain's files. Each opening compares the files with it.
 *
 * @param head a line that was durable; {@link AuditHead#NONE} if none is known
 * @param anchorFault why the anchor gave no head: {@code missing}, {@code damaged} or {@code empty}
 * @param hadMarks whether the member had a mark before this start, and so should have lines
 */
@NullMarked
record AuditMemory(AuditHead head, Optional<String> anchorFault, boolean hadMarks) {
    private static final String MISSING = "missing";

    static AuditMemory of(AuditHead head) {
        return new AuditMemory(head, Optional.empty(), false);
    }

    static AuditMemory fromAnchor(Path anchor, boolean hadMarks) {
        String fault;
        try {
            Optional<AuditHead> head = AuditAnchor.read(anchor);
            if (head.isPresent()) {
                return of(head.get());
            }
            fault = Files.exists(anchor) ? AuditAnchor.EMPTY : MISSING;
        } catch (IOException | IllegalArgumentException _) {
            fault = "damaged";
        }
        return new AuditMemory(AuditHead.NONE, Optional.of(fault), hadMarks);
    }

    /**
     * The anchor's fault, if there should be an anchor. The anchor is durable before the chain covers its first log
     * entry.
     */
    Optional<String> anchorFaultBeside(AuditTail tail) {
        if (tail.upto() >= 0) {
            return anchorFault;
        }
        // A power failure can empty the anchor, but it cannot also take the first line.
        return hadMarks && tail.head().equals(AuditHead.NONE) ? Optional.of(MISSING) : Optional.empty();
    }
}
