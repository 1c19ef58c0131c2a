package io.raftkms.signer.home.definitions;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RelayDefinition;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/**
 * The definitions of a lost cluster, from the bytes that its sources have. A source may be a witness's or a changed copy,
 * so only the signatures count: of each name, the verified definition with the highest number is taken.
 *
 * @param chains ordered by id, also removed ones
 * @param relays the relays that were admitted
 * @param refused one sentence for each kind of definition that was left out
 * @param taken the signed form of each of the chains
 */
public record SalvagedDefinitions(
        List<ChainDefinition> chains,
        List<RelayDefinition> relays,
        List<String> refused,
        List<SignedDefinition> taken) {
    public static final SalvagedDefinitions NONE = new SalvagedDefinitions(List.of(), List.of(), List.of(), List.of());

    /**
     * @param members of the lost cluster; empty if no source names them, and then any member but a witness may have signed
     * @param authorities the CA certificates of the lost cluster
     */
    public static SalvagedDefinitions of(
            Collection<ByteString> offered,
            String clusterId,
            Set<MemberId> members,
            List<X509Certificate> authorities) {
        Map<String, SignedDefinition> newest = new TreeMap<>();
        Set<String> refused = new TreeSet<>();
        for (ByteString bytes : offered) {
            try {
                SignedDefinition definition = SignedDefinition.read(bytes);
                DefinitionStatement statement = definition.statement();
                Set<MemberId> signers = members.isEmpty() ? Set.of(MemberId.parse(statement.member())) : members;
                Optional<String> why =
                        new DefinitionTrust(clusterId, signers, authorities, Set.of()).distrust(definition);
                if (why.isPresent()) {
                    refused.add("a definition of " + statement.name() + " was skipped: " + why.get());
                } else {
                    newest.merge(
                            statement.name(),
                            definition,
                            BinaryOperator.maxBy(Comparator.comparingLong(
                                    one -> one.statement().number())));
                }
            } catch (IllegalArgumentException _) {
                refused.add("a definition was skipped: it has no valid signature, or cannot be read");
            }
        }
        return new SalvagedDefinitions(
                newest.values().stream()
                        .map(SignedDefinition::statement)
                        .map(DefinitionStatement::chain)
                        .filter(Objects::nonNull)
                        .toList(),
                newest.values().stream()
                        .map(SignedDefinition::statement)
                        .map(DefinitionStatement::relay)
                        .filter(relay -> relay != null && !relay.removed())
                        .toList(),
                List.copyOf(refused),
                newest.values().stream()
                        .filter(one -> one.statement().chain() != null)
                        .toList());
    }

    /** The bytes that a member has accepted. They survive an older or forged definition that replaced them in the log. */
    public static List<ByteString> acceptedIn(DataDirectory data) {
        AcceptedDefinitions accepted = AcceptedDefinitions.read(data);
        return Stream.concat(
                        accepted.chains().keySet().stream().map(DefinitionStatement::nameOfChain),
                        accepted.relays().keySet().stream().map(DefinitionStatement::nameOfRelay))
                .flatMap(name -> accepted.find(name).stream())
                .map(SignedDefinition::bytes)
                .toList();
    }
}
