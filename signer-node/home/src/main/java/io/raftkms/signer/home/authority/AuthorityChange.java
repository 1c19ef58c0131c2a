package io.raftkms.signer.home.authority;

import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.admin.report.AuthorityFacts;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.RelayReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// How far the members and relays have come with a change of the CA, by their own reports. Pure.
///
/// | Step                                | Taken by           | Allowed when                               |
/// |-------------------------------------|--------------------|--------------------------------------------|
/// | a host also trusts the new CA       | the operator       | always                                     |
/// | a relay presents a new certificate  | the operator       | every member accepts it                    |
/// | a member presents a new certificate | the operator       | [#notReadyFor] is empty                    |
/// | a member removes the old CA         | [MemberSuccession] | [#stillNeeding] is empty                   |
/// | a relay removes the old CA          | [RelaySuccession]  | it reaches every member without the old CA |
///
/// The operator takes each step on the host that it concerns. A new certificate is one of the new CA.
public record AuthorityChange(List<Host> hosts) {
    /**
     * A member, or one copy of a relay.
     *
     * @param facts its last report; empty if there is none
     * @param answers whether the report is current
     */
    public record Host(String name, boolean relay, Optional<AuthorityFacts> facts, boolean answers) {
        /** False if the host may have changed since its last report, or has none. */
        public boolean isKnown() {
            return answers && facts.isPresent();
        }

        public boolean trusts(CertificateFacts authority) {
            return reports(facts -> facts.trusted().contains(authority.fingerprint()));
        }

        public String title() {
            return (relay ? "relay " : "member ") + name;
        }

        private boolean reports(Predicate<AuthorityFacts> condition) {
            return facts.filter(condition).isPresent();
        }
    }

    /** @param admitted the names of the relays that may connect, whether a member has heard them or not */
    public static AuthorityChange of(ClusterReport report, Collection<String> admitted) {
        List<Host> hosts = new ArrayList<>();
        for (ClusterReport.Member member : report.members()) {
            Optional<AuthorityFacts> facts = Optional.ofNullable(member.facts())
                    .map(all -> all.certificate())
                    .map(certificate -> certificate.authorities());
            hosts.add(new Host(member.name(), false, facts, member.facts() != null));
        }
        List<RelayReport> relays = report.relays();
        relays.forEach(relay ->
                hosts.add(new Host(relay.name(), true, Optional.ofNullable(relay.authorities()), relay.reachable())));
        admitted.stream()
                .filter(name -> relays.stream().noneMatch(relay -> relay.name().equals(name)))
                .forEach(name -> hosts.add(new Host(name, true, Optional.empty(), false)));
        return new AuthorityChange(List.copyOf(hosts));
    }

    /**
     * Whether one CA is a successor of the other. The CAs of a cluster have the same subject, and a successor begins
     * later. So a CA with another subject, which an operator has added by hand, is never removed.
     */
    public static boolean replaces(CertificateFacts successor, CertificateFacts other) {
        return successor.subject().equals(other.subject()) && successor.from().isAfter(other.from());
    }

    /** Those of the CAs that the successor replaces. */
    public static List<CertificateFacts> replacedBy(CertificateFacts successor, List<CertificateFacts> authorities) {
        return authorities.stream().filter(other -> replaces(successor, other)).toList();
    }

    /**
     * The hosts that may be cut off if a member changes from one CA to the next. A relay with a certificate of the
     * present CA counts too: members forget a relay that is stopped for long, and would then remove the CA that it needs.
     */
    public List<Host> notReadyFor(CertificateFacts next, CertificateFacts present) {
        return hosts.stream()
                .filter(host -> !host.reports(facts -> facts.trusted().contains(next.fingerprint())
                        && !(host.relay()
                                && replaces(next, present)
                                && present.fingerprint().equals(facts.issuer()))))
                .toList();
    }

    /** The hosts whose own certificate may come from one of these CAs. */
    public List<Host> stillNeeding(List<CertificateFacts> old) {
        return hosts.stream()
                .filter(host -> !host.reports(facts -> old.stream()
                        .noneMatch(authority -> authority.fingerprint().equals(facts.issuer()))))
                .toList();
    }

    /** Whether every member has a certificate from this CA, so that hosts are removing its predecessors. */
    public boolean allMembersUse(CertificateFacts authority) {
        return hosts.stream()
                .allMatch(host -> host.relay()
                        || host.reports(facts -> authority.fingerprint().equals(facts.issuer())));
    }

    /** The hosts that report a CA besides this one. */
    public List<Host> trustingMoreThan(CertificateFacts authority) {
        return hosts.stream()
                .filter(host ->
                        host.reports(facts -> !List.of(authority.fingerprint()).containsAll(facts.trusted())))
                .toList();
    }
}
