package io.raftkms.signer.signing.threshold;

import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Stream;

/// Decides which of its key shares a member keeps. The key survives crashes, overlapping attempts, the removal of
/// members by the leader, and one dishonest member. `ResharingSpec` is the model.
///
/// When shares are deleted:
///
/// | action               | condition                                                                                 |
/// |----------------------|-------------------------------------------------------------------------------------------|
/// | settle: delete all   | More than T members have that generation as their newest, and their shares match. T is    |
/// |   shares except the  |   the threshold of that generation, and the extra member is needed because one member may |
/// |   newest             |   lie. Exactly T members are enough only if the operators have consented to that few      |
/// |                      |   holders. In addition, no intended holder may be left with only an older share.          |
/// | drop: delete a share | Every other receiver of that generation responds, and none has it as its newest or        |
/// |   between the newest |   oldest. Therefore no receiver has settled on that generation, and none can settle on it |
/// |   and the oldest     |   later by counting this member as a holder.                                              |
final class ShareCleanUp {
    private ShareCleanUp() {}

    /**
     * Returns the shares to keep, newest first. The result is valid only while the member has the same shares as when
     * it started the survey.
     */
    static List<KeyShare> kept(ShareSurvey survey) {
        List<KeyShare> own = survey.own();
        KeyShare newest = own.getFirst();
        KeyShare oldest = own.getLast();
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
