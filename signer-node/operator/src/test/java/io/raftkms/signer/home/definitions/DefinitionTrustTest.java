package io.raftkms.signer.home.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Definition;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDraft;
import io.raftkms.signer.marks.export.StatementSigner;
import io.raftkms.signer.operator.homes.CertificateAuthority;
import io.raftkms.signer.operator.homes.Credential;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** One test for each row of the table in {@link DefinitionTrust}. */
class DefinitionTrustTest {
    private static final String CLUSTER = "old-1";
    private static final MemberId VOTER = new MemberId("a", "0123456789abcdef");
    private static final MemberId REMOVED = new MemberId("b", "0123456789abcdef");
    private static final MemberId WITNESS =
            new MemberId("w", MemberId.WITNESS_PREFIX + "0123456789abcdef".substring(MemberId.WITNESS_PREFIX.length()));
    private static final ChainDefinition IN_USE =
            new ChainDraft("c-1", new RecordedKey(1).publicKey().hex(), null).definition();
    private static final ChainDefinition GONE = IN_USE.withRemoved(true);

    private final SecureRandom random = new SecureRandom();
    private final CertificateAuthority authority = authority();

    @Test
    void acceptsANewerDefinitionAndTheSameOneSignedAgain() throws Exception {
        SignedDefinition known = signed(authority, VOTER, CLUSTER, 5, 2, IN_USE);

        assertThat(refusal(signed(authority, VOTER, CLUSTER, 9, 7, GONE), known))
                .isEmpty();
        assertThat(refusal(signed(authority, VOTER, CLUSTER, 5, 2, IN_USE), known))
                .isEmpty();
    }

    @Test
    void refusesAReplayAndAChangeByAMemberThatMissedOne() throws Exception {
        SignedDefinition known = signed(authority, VOTER, CLUSTER, 5, 2, GONE);

        assertThat(refusal(signed(authority, VOTER, CLUSTER, 2, 0, IN_USE), known))
                .get()
                .asString()
                .contains("not above", "number 5");
        assertThat(refusal(signed(authority, VOTER, CLUSTER, 5, 2, IN_USE), known))
                .get()
                .asString()
                .contains("not above", "number 5");
        assertThat(refusal(signed(authority, VOTER, CLUSTER, 9, 2, IN_USE), known))
                .get()
                .asString()
                .contains("not seen definition number 5");
    }

    @Test
    void refusesANumberThatNoLaterDefinitionCouldExceedAndAnotherName() throws Exception {
        SignedDefinition known = signed(authority, VOTER, CLUSTER, 5, 2, IN_USE);

        assertThat(refusal(signed(authority, VOTER, CLUSTER, Long.MAX_VALUE, 5, GONE), known))
                .get()
                .asString()
                .contains("above the index");
        assertThat(refusal(signed(authority, VOTER, CLUSTER, 9, 5, GONE.withId("c-2")), known))
                .contains("it defines chain.c-2");
    }

    @Test
    void refusesEverySignerButAVoterWithKeysOfThisCluster() throws Exception {
        SignedDefinition known = signed(authority, VOTER, CLUSTER, 5, 2, IN_USE);
        SignedDefinition genuine = signed(authority, VOTER, CLUSTER, 9, 5, GONE);
        String serial = genuine.envelope().signer().getSerialNumber().toString(16);

        assertThat(refusal(signed(authority, WITNESS, CLUSTER, 9, 5, GONE), known))
                .contains("its signer is not a voter with keys");
        assertThat(refusal(signed(authority, REMOVED, CLUSTER, 9, 5, GONE), known))
                .contains("its signer is not a voter with keys");
        assertThat(refusal(signed(authority, VOTER, "another", 9, 5, GONE), known))
                .contains("it belongs to a different cluster");
        assertThat(refusal(signed(authority(), VOTER, CLUSTER, 9, 5, GONE), known))
                .get()
                .asString()
                .contains("this cluster's CA");
        assertThat(trust(Set.of(serial)).distrust(genuine)).contains("the certificate of its signer is revoked");
    }

    private Optional<String> refusal(SignedDefinition offered, SignedDefinition known) {
        return trust(Set.of()).refusal(new Definition("chain.c-1", 10, offered.bytes()), offered, Optional.of(known));
    }

    private DefinitionTrust trust(Set<String> revoked) {
        return new DefinitionTrust(
                CLUSTER, Set.of(VOTER, WITNESS), List.of(authority.credential().certificate()), revoked);
    }

    private SignedDefinition signed(
            CertificateAuthority by, MemberId signer, String cluster, long number, long basedOn, ChainDefinition chain)
            throws Exception {
        Credential credential = by.issue(signer, "127.0.0.1", Duration.ofDays(1));
        DefinitionStatement statement = new DefinitionStatement(
                DefinitionStatement.FORMAT,
                cluster,
                number,
                basedOn,
                signer.toString(),
                Instant.now().toString(),
                chain,
                null);
        return SignedDefinition.sign(
                statement, new StatementSigner(credential.certificate(), credential.key(), random));
    }

    private CertificateAuthority authority() {
        return CertificateAuthority.create(CLUSTER, Clock.systemUTC(), random, Duration.ofDays(2));
    }
}
