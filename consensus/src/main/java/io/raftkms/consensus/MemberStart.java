package io.raftkms.consensus;

import org.jspecify.annotations.NullMarked;

/**
 * One process of a member.
 *
 * @param startId the random id that the process has chosen at its start
 */
@NullMarked
public record MemberStart(MemberId member, String startId) {
    /** Stands for the id in the Raft replies of 0.4.0, which do not name their start. */
    public static final String UNNAMED = "";
}
