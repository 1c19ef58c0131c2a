package io.raftkms.consensus.cluster;

/** Why a change of the membership failed, for callers that react differently to each cause. */
public enum GroupChangeFailure {
    /** Only a leader that is ready can change the membership. */
    NOT_LEADER,
    /** Another change is in progress, or happened since the caller read the membership. */
    CONFLICT,
    /**
     * The change is impossible, for example because the new member already exists or the member to remove does
     * not.
     */
    NO_SUCH_CHANGE,
    QUORUM,
    /** After the change the cluster would have too few voters to survive the loss of one. */
    TOO_FEW,
    /** The status of the member to be added shows that it must not be added. */
    UNFIT,
    LEADS,
    /** A member that is needed for the change does not answer or did not catch up. */
    NO_ANSWER,
    /** It is unknown whether the change was committed: read the current membership. */
    UNKNOWN
}
