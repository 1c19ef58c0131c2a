package io.raftkms.signer.home.definitions;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.ledger.Definition;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Decides whether a member accepts a definition from the log. Each of these findings refuses it:
///
/// | Finding                                                   | Protects against                               |
/// |-----------------------------------------------------------|------------------------------------------------|
/// | it is kept under another name than it states              | a definition that was moved to another chain   |
/// | it is of another cluster                                  | forgery                                        |
/// | no CA of this cluster has issued its signer's certificate | forgery                                        |
/// | its signer is a witness, a listener or no member          | a member that may not define                   |
/// | its signer's certificate is revoked                       | a member that may not define                   |
/// | its number is above the index of its log entry            | a number that no later definition could exceed |
/// | it differs from the accepted one, without a higher number | a replay                                       |
/// | it is based on an older definition than the accepted one  | a replay through a member that missed a change |
///
/// @param revoked serial numbers of certificates, in hex
public record DefinitionTrust(
        String clusterId, Set<MemberId> voters, List<X509Certificate> authorities, Set<String> revoked) {
    /** Why the definition in this entry is not accepted in the place of the accepted one; empty if it is. */
    public Optional<String> refusal(Definition entry, SignedDefinition offered, Optional<SignedDefinition> accepted) {
        DefinitionStatement statement = offered.statement();
        if (!statement.name().equals(entry.name())) {
            return Optional.of("it defines " + statement.name());
        }
        if (statement.number() > entry.index()) {
            return Optional.of("its number is above the index of its log entry");
        }
        return distrust(offered).or(() -> accepted.flatMap(known -> whyOutdated(statement, known.statement())));
    }

    private static Optional<String> whyOutdated(DefinitionStatement offered, DefinitionStatement known) {
        if (offered.isSameAs(known)) {
            return Optional.empty();
        }
        if (offered.number() <= known.number()) {
            return Optional.of(
                    "its number " + offered.number() + " is not above this member's current number " + known.number());
        }
        return offered.basedOn() < known.number()
                ? Optional.of("the member that wrote it had not seen definition number " + known.number()
                        + ", which this member has accepted")
                : Optional.empty();
    }

    /** Why the signature does not count, or no longer counts; empty if it counts. */
    public Optional<String> distrust(SignedDefinition definition) {
        DefinitionStatement statement = definition.statement();
        if (!statement.clusterId().equals(clusterId)) {
            return Optional.of("it belongs to a different cluster");
        }
        if (voters.stream()
                .noneMatch(voter -> !voter.isWitness() && voter.toString().equals(statement.member()))) {
            return Optional.of("its signer is not a voter with keys");
        }
        if (revoked.contains(definition.envelope().signer().getSerialNumber().toString(16))) {
            return Optional.of("the certificate of its signer is revoked");
        }
        try {
            definition.envelope().requireBy(clusterId, statement.member(), statement.madeAt(), authorities);
            return Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.of("its certificate was not issued to its signer by this cluster's CA");
        }
    }
}
