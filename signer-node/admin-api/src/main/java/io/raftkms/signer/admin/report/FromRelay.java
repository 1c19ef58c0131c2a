package io.raftkms.signer.admin.report;

import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.JournalPage;
import io.raftkms.signer.config.NetworkSetting;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a relay says about itself.
 *
 * @param version of its program
 * @param warnings what needs attention, one sentence each
 * @param instance its host name and HTTP port, which tell its copies apart
 * @param process a random number that it chose at its start
 * @param networks the names of the networks that it can serve; only 0.3.1 reads them
 * @param unreachable the peer ports that it cannot reach. They are warnings too
 * @param waiting true from the new process of an update, while the old process still reports for the relay
 * @param journal what it has measured since this member last answered
 */
public record FromRelay(
        String version,
        List<LinkFacts> links,
        List<String> warnings,
        String instance,
        Integer process,
        List<String> networks,
        AuthorityFacts authorities,
        List<ProbedPort> unreachable,
        boolean waiting,
        JournalPage journal) {
    private static final int MOST_MEMBERS = 16;

    public FromRelay {
        unreachable = Objects.requireNonNullElse(unreachable, List.of());
    }

    /** The report of a relay of this release. {@link #withMeasurements} completes it. */
    public static FromRelay current(
            String version, List<LinkFacts> links, List<String> warnings, String instance, Integer process) {
        return new FromRelay(
                version, links, warnings, instance, process, NetworkSetting.names(), null, List.of(), false, null);
    }

    public FromRelay withMeasurements(AuthorityFacts used, List<ProbedPort> failing, JournalPage page) {
        return new FromRelay(version, links, warnings, instance, process, networks, used, failing, waiting, page);
    }

    public FromRelay withWaiting(boolean waits) {
        return new FromRelay(
                version, links, warnings, instance, process, networks, authorities, unreachable, waits, journal);
    }

    /**
     * Reads a report. A relay is not trusted, so this keeps only links of its own chains, and only short texts
     * without control characters.
     *
     * @throws IllegalArgumentException if the bytes are no report
     */
    public static FromRelay read(byte[] bytes, List<String> chains) {
        FromRelay said = AdminJson.read(bytes, FromRelay.class);
        if (said == null || said.links == null || said.warnings == null) {
            throw new IllegalArgumentException("the relay's report is missing its links or warnings");
        }
        return new FromRelay(
                plain(said.version),
                said.links.stream()
                        .filter(link -> link != null && link.chainId() != null && chains.contains(link.chainId()))
                        .limit(RelayReports.MOST_ENTRIES)
                        .map(FromRelay::plain)
                        .toList(),
                said.warnings.stream()
                        .filter(Objects::nonNull)
                        .limit(RelayReports.MOST_ENTRIES)
                        .map(FromRelay::plain)
                        .toList(),
                said.instance != null
                                && RelayReports.INSTANCE.matcher(said.instance).matches()
                        ? said.instance
                        : null,
                said.process,
                said.networks,
                said.authorities,
                said.unreachable.stream()
                        .filter(Objects::nonNull)
                        .limit(MOST_MEMBERS)
                        .flatMap(port -> port.diagnosis("", Optional.empty()).stream())
                        .map(ProbedPort::of)
                        .toList(),
                said.waiting,
                said.journal);
    }

    private static LinkFacts plain(LinkFacts link) {
        MemberFacts.Answers said = link.answers();
        if (link.validator() == null || link.state() == null || said == null || link.reasons() == null) {
            throw new IllegalArgumentException(
                    "a link in the relay's report is missing its node, state, answers or reasons");
        }
        long failures = said.failedMs() == null ? 0 : said.failures();
        return new LinkFacts(
                link.chainId(),
                plain(link.validator()),
                plain(link.state()),
                link.sinceSeconds(),
                link.requests(),
                plain(link.lastAsked()),
                plain(link.lastError()),
                link.roundTripMs(),
                new MemberFacts.Answers(
                        said.signedMs(), said.late(), failures, said.failedMs(), said.refused(), plain(said.reason())),
                link.reasons().filtered(FromRelay::plain),
                link.resolvedMs() == null ? null : Math.max(0, link.resolvedMs()));
    }

    private static String plain(String text) {
        return text == null
                ? null
                : text.substring(0, Math.min(text.length(), RelayReports.LONGEST_TEXT))
                        .replaceAll("\\p{C}", "?");
    }
}
