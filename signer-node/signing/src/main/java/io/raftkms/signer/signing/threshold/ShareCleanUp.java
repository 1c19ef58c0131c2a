package io.raftkms.signer.signing.threshold;

import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Stream;

/**
 * Decides which of its shares a member keeps. The key survives crashes, attempts that overlap, members that the leader
 * removes, and one member that lies; docs/model.md has the model.
 *
 * <table>
 * <caption>When shares are deleted</caption>
 * <tr><td>settle: all but the newest<td>more members than its threshold have that generation as their newest, and fit.
 *     One of them may lie. The threshold itself is enough only if the operators have consented to that few holders. And
 *     no member that is meant to hold it would be left with only an older share
 * <tr><td>drop: one between the newest and the oldest<td>every other receiver of it answers, and none has it as its newest
 *     or oldest. So none has settled on it, and none can count on this member for that any more
 * </table>
 */
final class ShareCleanUp {
    private ShareCleanUp() {}

    /** The newest first. Holds only while the member still has the shares with which it began the survey. */
    static List<KeyShare> kept(ShareSurvey survey) {
        List<KeyShare> own = survey.own();
        KeyShare newest = own.get(0);
        KeyShare oldest = own.get(own.size() - 1);
        if (leavesNobodyBehind(survey, newest) && hasEnoughHolders(survey, newest)) {
            return List.of(newest);
        }
        return own.stream()
                .filter(share -> share.equals(newest) || share.equals(oldest) || !isAbandoned(survey, share))
                .toList();
    }

    private static boolean hasEnoughHolders(ShareSurvey survey, KeyShare newest) {
        Stream<MemberId> upToDate = survey.others().stream()
                .filter(other -> survey.answer(other)
                        .filter(one -> generations(one).getMax() == newest.generation())
                        .isPresent());
        int holders = 1 + survey.circle(newest).distinct(upToDate).size();
        return holders >= newest.threshold() + (survey.roster(newest).getNoSpare() ? 0 : 1);
    }

    private static boolean leavesNobodyBehind(ShareSurvey survey, KeyShare newest) {
        List<MemberId> meant = survey.others().stream()
                .filter(other -> survey.isMeantToHold(other, newest))
                .toList();
        return meant.stream().allMatch(other -> survey.answer(other).isPresent())
                && meant.stream()
                        .filter(other -> !survey.circle(newest).others().containsKey(other))
                        .noneMatch(other -> survey.own().stream()
                                .anyMatch(share -> survey.circle(share).others().containsKey(other)));
    }

    private static boolean isAbandoned(ShareSurvey survey, KeyShare share) {
        return survey.roster(share).getReceiversList().stream()
                .allMatch(receiver -> survey.answer(MemberId.parse(receiver))
                        .map(ShareCleanUp::generations)
                        .filter(held -> held.getMax() != share.generation() && held.getMin() != share.generation())
                        .isPresent());
    }

    private static LongSummaryStatistics generations(Holding holding) {
        return holding.getPublicSharesMap().keySet().stream()
                .mapToLong(Long::longValue)
                .summaryStatistics();
    }
}
