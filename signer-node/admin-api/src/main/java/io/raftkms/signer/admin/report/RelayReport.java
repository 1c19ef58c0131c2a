package io.raftkms.signer.admin.report;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.raftkms.consensus.tls.RelayIdentity;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A relay, as a member has heard it last.
 *
 * @param address the IP address from which it called
 * @param heardMs time since then
 * @param certificateUntil when its certificate expires, RFC 3339
 * @param instance its host name and HTTP port, as it states them; null if they are not valid
 * @param process see {@link FromRelay}
 * @param chains those for which it may ask
 * @param title its name where it stands beside members: {@code relay:NAME}, and {@code relay:NAME@WHERE} in a report
 *     with several copies of it
 * @param unreachable see {@link FromRelay}
 */
public record RelayReport(
        String name,
        String address,
        String version,
        long heardMs,
        String certificateUntil,
        List<LinkFacts> links,
        List<String> warnings,
        String instance,
        Integer process,
        List<String> chains,
        String title,
        AuthorityFacts authorities,
        List<ProbedPort> unreachable) {
    /** What may tell the copies of a relay apart, the most readable first. */
    private static final List<Function<RelayReport, String>> WHERE = List.of(
            one -> Objects.requireNonNullElse(one.instance, one.address),
            RelayReport::address,
            one -> one.address + "/" + Objects.requireNonNullElse(one.instance, String.join(",", one.nodes())));

    /** Two members can have heard different reports equally long ago. Only one of them may stay. */
    private static final Comparator<RelayReport> NEWEST_FIRST = Comparator.comparingLong(RelayReport::heardMs)
            .thenComparing(one -> one.nodes().toString());

    public RelayReport {
        title = Objects.requireNonNullElse(title, RelayIdentity.commonName(name));
        unreachable = Objects.requireNonNullElse(unreachable, List.of());
    }

    /** Whether it was heard in the last seconds; in the JSON too. */
    @JsonProperty("reachable")
    public boolean reachable() {
        return heardMs < RelayReports.SILENT.toMillis();
    }

    /** The host on which it runs, and usually its nodes too: its name if the relay states it, else its address. */
    @JsonProperty("host")
    public String host() {
        return instance == null ? address : instance.replaceFirst(":\\d+$", "");
    }

    /** What tells copies of a relay apart, and stays the same when one restarts. */
    public List<Object> copy() {
        return List.of(name, address, nodes(), Optional.ofNullable(instance));
    }

    private List<String> nodes() {
        return links.stream().map(LinkFacts::validator).toList();
    }

    /** The same report, when this time has passed since it was heard. */
    public RelayReport after(long millis) {
        return with(address, millis, links, title);
    }

    RelayReport with(List<LinkFacts> now) {
        return with(address, heardMs, now, title);
    }

    private RelayReport with(String address, long heardMs, List<LinkFacts> links, String title) {
        return new RelayReport(
                name,
                address,
                version,
                heardMs,
                certificateUntil,
                links,
                warnings,
                instance,
                process,
                chains,
                title,
                authorities,
                unreachable);
    }

    /** The newest report on each copy of each relay, by name. */
    static List<RelayReport> newest(List<ClusterReport.Member> members) {
        return distinct(members.stream()
                .filter(member -> member.facts() != null && member.facts().relays() != null)
                .flatMap(member -> member.facts().relays().stream())
                .toList());
    }

    /** One report for each copy, each with a title of its own. */
    static List<RelayReport> distinct(List<RelayReport> reports) {
        Collection<RelayReport> all = reports.stream()
                .filter(one -> reports.stream().noneMatch(one::isOutdatedBy))
                .map(one -> one.atOneAddress(reports))
                .collect(Collectors.toMap(
                        RelayReport::copy,
                        Function.identity(),
                        BinaryOperator.minBy(Comparator.comparing(RelayReport::heardMs))))
                .values();
        List<RelayReport> copies = all.stream()
                .filter(one -> all.stream().noneMatch(one::isReplacedBy))
                .toList();
        return copies.stream()
                .map(one -> one.among(copies))
                .sorted(Comparator.comparing(RelayReport::name)
                        .thenComparing(RelayReport::address)
                        .thenComparing(RelayReport::title))
                .toList();
    }

    /** A running relay gains and loses links, and members hear of that at different times. */
    private boolean isOutdatedBy(RelayReport other) {
        return isSameProcess(other) && !other.nodes().equals(nodes()) && NEWEST_FIRST.compare(other, this) < 0;
    }

    /** Whether both reports come from one run of one copy. */
    public boolean isSameProcess(RelayReport other) {
        return process != null
                && process.equals(other.process)
                && name.equals(other.name)
                && Objects.equals(instance, other.instance);
    }

    /** A host with several addresses can call each member from another one. */
    private RelayReport atOneAddress(List<RelayReport> reports) {
        String first = reports.stream()
                .filter(one -> process != null && process.equals(one.process) && one.name.equals(name))
                .map(RelayReport::address)
                .min(Comparator.naturalOrder())
                .orElse(address);
        return with(first, heardMs, links, title);
    }

    /**
     * A silent relay is replaced by one that has taken its place on its host. That one can have more nodes: the silent
     * relay may have got them after its last report.
     */
    private boolean isReplacedBy(RelayReport other) {
        return other.name.equals(name)
                && other.address.equals(address)
                && !reachable()
                && other.reachable()
                && (other.nodes().containsAll(nodes())
                        || instance == null
                        || other.instance == null
                        || instance.equals(other.instance));
    }

    private RelayReport among(List<RelayReport> all) {
        List<RelayReport> copies =
                all.stream().filter(one -> one.name.equals(name)).toList();
        Function<RelayReport, String> where = WHERE.stream()
                .filter(part -> copies.stream().map(part).distinct().count() == copies.size())
                .findFirst()
                .orElse(WHERE.getLast());
        String own = RelayIdentity.commonName(name) + (copies.size() == 1 ? "" : "@" + where.apply(this));
        return with(address, heardMs, links, own);
    }
}
