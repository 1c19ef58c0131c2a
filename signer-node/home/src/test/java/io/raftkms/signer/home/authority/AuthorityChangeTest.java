package io.raftkms.signer.home.authority;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.tls.MemberCertificates.CertificateFacts;
import io.raftkms.signer.admin.report.AuthorityFacts;
import io.raftkms.signer.home.authority.AuthorityChange.Host;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AuthorityChangeTest {
    private static final CertificateFacts OLD = authority("CN=CA", "01", 100);
    private static final CertificateFacts NEW = authority("CN=CA", "02", 101);

    private final Host untouched = host("untouched", false, OLD, OLD);
    private final Host trusting = host("trusting", false, OLD, NEW, OLD);
    private final Host renewed = host("renewed", false, NEW, NEW, OLD);
    private final Host silent = new Host("silent", false, Optional.empty(), false);
    private final Host admitted = host("admitted", true, null, NEW, OLD);
    private final Host issued = host("issued", true, OLD, NEW, OLD);
    private final AuthorityChange change =
            new AuthorityChange(List.of(untouched, trusting, renewed, silent, admitted, issued));

    @Test
    void onlyAnEarlierAuthorityWithTheSameSubjectIsReplaced() {
        List<CertificateFacts> trusted = List.of(OLD, NEW, authority("CN=other", "03", 1));

        assertThat(AuthorityChange.replacedBy(NEW, trusted)).containsExactly(OLD);
        assertThat(AuthorityChange.replacedBy(OLD, trusted)).isEmpty();
    }

    @Test
    void membersWaitForEveryHostsTrustAndForTheCertificatesOfRelays() {
        assertThat(change.notReadyFor(NEW, OLD)).containsExactly(untouched, silent, issued);
    }

    @Test
    void memberMayGoBackWhileOthersStillUseTheOldAuthority() {
        AuthorityChange halfway = new AuthorityChange(List.of(trusting, renewed, host("moved", true, NEW, NEW, OLD)));

        assertThat(halfway.allMembersUse(NEW)).isFalse();
        assertThat(halfway.notReadyFor(OLD, NEW)).isEmpty();
        assertThat(new AuthorityChange(List.of(renewed, admitted)).allMembersUse(NEW))
                .isTrue();
    }

    @Test
    void oldAuthorityStaysWhileAHostUsesItOrIsSilent() {
        assertThat(change.stillNeeding(List.of(OLD))).containsExactly(untouched, trusting, silent, issued);
    }

    private static CertificateFacts authority(String subject, String fingerprint, long from) {
        return new CertificateFacts(subject, "1", fingerprint, Instant.ofEpochSecond(from), Instant.MAX);
    }

    private static Host host(String name, boolean relay, CertificateFacts issuer, CertificateFacts... trusted) {
        return new Host(
                name, relay, Optional.of(AuthorityFacts.of(Optional.ofNullable(issuer), List.of(trusted))), true);
    }
}
