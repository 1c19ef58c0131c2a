package io.raftkms.signer.home.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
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
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a recovery takes from sources that a witness, or whoever had the copy, may have changed. */
class SalvagedDefinitionsTest {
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
    void takesTheHighestNumberInAnyOrder() throws Exception {
        ByteString older = signed(authority, VOTER, CLUSTER, 1, IN_USE);
        ByteString newer = signed(authority, VOTER, CLUSTER, 2, GONE);

        assertThat(salvage(Set.of(VOTER), older, newer).chains()).containsExactly(GONE);
        assertThat(salvage(Set.of(), newer, older).chains()).containsExactly(GONE);
    }

    @Test
    void noForgeryReplacesAnOlderDefinition() throws Exception {
        ByteString real = signed(authority, VOTER, CLUSTER, 2, GONE);
        List<ByteString> forgeries = List.of(
                signed(authority, WITNESS, CLUSTER, 9, IN_USE),
                signed(authority(), VOTER, CLUSTER, 9, IN_USE),
                signed(authority, VOTER, "another", 9, IN_USE),
                ByteString.copyFromUtf8(signed(authority, VOTER, CLUSTER, 1, IN_USE)
                        .toStringUtf8()
                        .replace("\"number\":1", "\"number\":9")),
                ByteString.copyFromUtf8("nonsense"));

        for (ByteString forged : forgeries) {
            // A bundle names no members.
            for (Set<MemberId> members : List.of(Set.of(VOTER, WITNESS), Set.<MemberId>of())) {
                SalvagedDefinitions found = salvage(members, real, forged);
                assertThat(found.chains()).containsExactly(GONE);
                assertThat(found.refused()).hasSize(1);
            }
        }
        assertThat(salvage(Set.of(VOTER), real, signed(authority, REMOVED, CLUSTER, 9, IN_USE))
                        .chains())
                .containsExactly(GONE);
    }

    private SalvagedDefinitions salvage(Set<MemberId> members, ByteString... offered) {
        return SalvagedDefinitions.of(
                List.of(offered),
                CLUSTER,
                members,
                List.of(authority.credential().certificate()));
    }

    private ByteString signed(
            CertificateAuthority by, MemberId signer, String cluster, long number, ChainDefinition chain)
            throws Exception {
        Credential credential = by.issue(signer, "127.0.0.1", Duration.ofDays(1));
        DefinitionStatement statement = new DefinitionStatement(
                DefinitionStatement.FORMAT,
                cluster,
                number,
                0,
                signer.toString(),
                Instant.now().toString(),
                chain,
                null);
        return SignedDefinition.sign(statement, new StatementSigner(credential.certificate(), credential.key(), random))
                .bytes();
    }

    private CertificateAuthority authority() {
        return CertificateAuthority.create(CLUSTER, Clock.systemUTC(), random, Duration.ofDays(2));
    }
}
