package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes an expired certificate a fault of the cluster's health. Open connections survive the expiry, so votes are still
 * signed, but the next reconnection would fail.
 */
public final class ExpiredCertificates {
    private ExpiredCertificates() {}

    /** Empty unless the certificate of an answering member, of its CA or of a connected relay has expired. */
    public static Optional<Problem> among(List<ClusterReport.Member> members, Instant now) {
        List<String> owners = new ArrayList<>();
        for (ClusterReport.Member member : members) {
            MemberFacts.Certificate certificate =
                    member.facts() == null ? null : member.facts().certificate();
            if (certificate != null && isPast(certificate.authorityUntil(), now)) {
                owners.add("the CA");
            }
            if (certificate != null && isPast(certificate.until(), now)) {
                owners.add("member " + member.name());
            }
        }
        RelayReport.newest(members).stream()
                .filter(relay -> relay.reachable() && isPast(relay.certificateUntil(), now))
                .forEach(relay -> owners.add("relay " + relay.name()));
        if (owners.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(MessageCode.CERTIFICATE_ENDS_SOON.because(
                "a certificate has expired",
                "new connections fail, because these certificates have expired: "
                        + String.join(", ", owners.stream().distinct().toList()),
                "do not restart any member or relay before you renew the certificates; see"
                        + " docs/members.md#renew-the-certificates"));
    }

    /** By the clock of the member that was asked. */
    static boolean anyExpiresWithinAWeek(ClusterReport report) {
        return report.answering(report.self())
                .map(self -> self.facts().timeMs())
                .flatMap(time ->
                        among(report.members(), Instant.ofEpochMilli(time).plus(Duration.ofDays(7))))
                .isPresent();
    }

    private static boolean isPast(String time, Instant now) {
        try {
            return time != null && Instant.parse(time).isBefore(now);
        } catch (DateTimeParseException _) {
            return false;
        }
    }
}
