package io.raftkms.consensus.cluster;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import java.util.Optional;
import java.util.function.Function;

/** A change of membership by one member. Changes of several members at once do not exist. */
public sealed interface GroupChange {
    /**
     * Adds a member that is already running, with its own home directory and no data. It becomes a voter, or a listener
     * if it is configured as one.
     *
     * @param whyUnfit checks the new member's answer to a status call; returns the reason why it must not be added, or
     *     empty
     */
    record Add(MemberSettings.Member member, Function<byte[], Optional<String>> whyUnfit) implements GroupChange {
        public Add(MemberSettings.Member member) {
            this(member, answer -> Optional.empty());
        }
    }

    /** Removes a member permanently: its id can never be used again. */
    record Remove(MemberId member) implements GroupChange {}

    /** The membership was not changed, or it is unknown whether it was. The message states why. */
    public static final class GroupChangeException extends Exception {
        private static final long serialVersionUID = 1L;

        /** The kind of failure, for callers that react differently to each. */
        public enum Reason {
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

        private final Reason reason;

        public GroupChangeException(Reason reason, String message, Throwable cause) {
            super(message, cause);
            this.reason = reason;
        }

        public Reason reason() {
            return reason;
        }
    }
}
