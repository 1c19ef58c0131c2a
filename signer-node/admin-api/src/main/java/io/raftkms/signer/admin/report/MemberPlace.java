package io.raftkms.signer.admin.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.raftkms.signer.admin.report.MemberFacts.Drill;
import io.raftkms.signer.admin.report.MemberFacts.Guessed;
import io.raftkms.signer.signing.threshold.ShareStatus.ShareFacts;
import java.util.List;

/**
 * The member's place in the cluster.
 *
 * @param drained whether it stays out of elections until it is undrained
 * @param entryVersion newest version of log entries that its program knows
 * @param drift where its raftkms.toml differs from the membership in the log, one sentence for each difference;
 *     empty if the member has saved the membership for its next start
 * @param neverLeader whether its configuration keeps it from leading
 * @param whyLeader on the leader, a sentence on why this member leads; null on the others
 * @param guesses what became of the votes that it has guessed since its start; null if there are none
 * @param site null if it has none
 * @param drill the site drill that runs now; null if none does
 * @param shares its threshold keys; null if the member does not report them
 * @param thawed whether its process has just continued after it was frozen, so that a silence of the others may be its own
 */
public record MemberPlace(
        boolean drained,
        long appliedIndex,
        int entryVersion,
        List<String> drift,
        boolean neverLeader,
        String whyLeader,
        List<Guessed> guesses,
        String site,
        Drill drill,
        List<ShareFacts> shares,
        @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean thawed) {}
