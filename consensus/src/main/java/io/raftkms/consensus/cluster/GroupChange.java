package io.raftkms.consensus.cluster;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import java.util.Optional;
import java.util.function.Function;

/** A membership change that adds or removes one member. Changing several members at once is not supported. */
public sealed interface GroupChange {
    /**
     * Adds a member that is already running, with its own home directory and no data. It becomes a voter, or a listener
     * if it is configured as one.
     *
     * @param whyUnfit checks the new member's answer to a status call; returns the reason why it must not be added, or
     *     empty
     */
    record Add(MemberSettings.Member member, Function<byte[], Optional<String>> whyUnfit) implements GroupChange {}

    /** Removes a member permanently: its id can never be used again. */
    record Remove(MemberId member) implements GroupChange {}
}
