package io.raftkms.signer.admin.report;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.admin.report.MemberFacts.Answers;
import io.raftkms.signer.signing.link.LastAnswers;
import io.raftkms.signer.signing.link.LinkReasons;
import io.raftkms.signer.signing.link.LinkStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One link to a validator node.
 *
 * @param state dialing, handshake, parked, admitted, waiting-for-leader, waiting-for-key or closed
 * @param sinceSeconds how long it has been in that state
 * @param lastAsked h/r/s of the last vote or proposal request, null before the first
 * @param lastError why the last connection ended, null if nothing is wrong
 * @param roundTripMs round trip to the node, measured at the last connect; null if unknown
 * @param answers what became of the last votes and proposals
 * @param reasons the codes of {@code lastError} and of the requests that got no signature
 * @param resolvedMs age of the last request, if it got no signature for a cause that has ended since, or before a change
 *     of the network; else null
 */
public record LinkFacts(
        String chainId,
        String validator,
        String state,
        long sinceSeconds,
        long requests,
        String lastAsked,
        String lastError,
        Double roundTripMs,
        Answers answers,
        LinkReasons reasons,
        Long resolvedMs) {

    public static List<LinkFacts> of(List<LinkStatus> links, Instant now) {
        return links.stream().map(link -> of(link, now)).toList();
    }

    private static LinkFacts of(LinkStatus link, Instant now) {
        Function<Instant, Long> millisSince =
                at -> Math.max(0, Duration.between(at, now).toMillis());
        LastAnswers answers = link.answers();
        Optional<LastAnswers.Failure> failure = answers.last();
        return new LinkFacts(
                link.id().chainId(),
                link.id().validator(),
                link.state().text(),
                TimeUnit.MILLISECONDS.toSeconds(millisSince.apply(link.since())),
                link.requests(),
                link.lastAsked().map(HeightRoundStep::toString).orElse(null),
                link.lastError().orElse(null),
                link.roundTrip().map(away -> away.toNanos() / 1e6).orElse(null),
                new Answers(
                        answers.signed().map(millisSince).orElse(null),
                        answers.late(),
                        answers.failures(),
                        failure.map(LastAnswers.Failure::at).map(millisSince).orElse(null),
                        failure.map(LastAnswers.Failure::refused).orElse(false),
                        failure.map(LastAnswers.Failure::reason).orElse(null)),
                LinkReasons.of(link, now),
                link.unsignedBefore().map(millisSince).orElse(null));
    }

    /** The same link, as if its last request, its last proposal or both had not been refused. */
    LinkFacts without(boolean last, boolean proposal) {
        LinkReasons left = new LinkReasons(
                reasons.errorCode(),
                last ? null : reasons.last(),
                proposal ? null : reasons.proposal(),
                reasons.rawBytes(),
                reasons.network());
        return with(last, left, resolvedMs);
    }

    /** The same link, without failures whose cause has ended. */
    public LinkFacts withoutFailures() {
        return with(true, reasons.withoutFailures(), answers.failedMs());
    }

    private LinkFacts with(boolean forgetLast, LinkReasons left, Long resolved) {
        Answers kept = forgetLast && answers != null
                ? new Answers(answers.signedMs(), answers.late(), 0, null, false, null)
                : answers;
        return new LinkFacts(
                chainId,
                validator,
                state,
                sinceSeconds,
                requests,
                lastAsked,
                lastError,
                roundTripMs,
                kept,
                left,
                resolved);
    }
}
