package io.raftkms.consensus.hello;

/** The role of a member in the newest membership in this member's log. */
public enum MembershipRole {
    VOTER,
    LISTENER,
    /** No member has this id. */
    ABSENT,
    /** This member has learned that the removal of this id is committed. It knows that even before Raft runs. */
    REMOVED,
    /** The membership is not known here (yet). */
    UNKNOWN;

    /**
     * The role of a member, as far as this member knows now.
     *
     * @param committed whether this member knows that the membership is committed; otherwise its entry may still be
     *     truncated
     */
    public record Found(MembershipRole place, boolean committed) {
        boolean listed() {
            return switch (place) {
                case VOTER, LISTENER -> committed;
                case ABSENT, REMOVED, UNKNOWN -> false;
            };
        }
    }
}
