package io.raftkms.signer.daemon.member;

import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.network.Network;
import io.raftkms.protocol.secretconnection.IdentityKey;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.ValidatorSettings;
import io.raftkms.signer.devices.KeyRing;
import io.raftkms.signer.signing.keys.IdentityKeyFile;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.link.LinkSettings;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The links that the configuration asks for, each with the key of its validator node.
 *
 * @param keys public key of each link
 * @param nextKeys by chain id, the key of each pending rotation
 */
record LinkPlan(
        List<LinkSettings> settings, Map<LinkId, ConsensusPublicKey> keys, Map<String, ConsensusPublicKey> nextKeys) {

    /**
     * @throws KeyFaultException if a connection key cannot be read, or if the consensus key of a validator node is
     *     missing
     */
    static LinkPlan of(Configuration configuration, KeyRing keys) throws KeyFaultException {
        IdentityKeyFile identities = new IdentityKeyFile(new SecretFile(ProcessGroups.ofThisProcess()));
        List<LinkSettings> settings = new ArrayList<>();
        Map<LinkId, ConsensusPublicKey> publicKeys = new LinkedHashMap<>();
        Map<String, Network> networks =
                configuration.chains().stream().collect(Collectors.toMap(ChainSettings::id, ChainSettings::network));
        for (ValidatorSettings validator : configuration.validators()) {
            LinkSettings link = validator.link(
                    identities, configuration.links(), networks.getOrDefault(validator.chainId(), Network.stock()));
            settings.add(link);
            VerifiedKey key = validator.key().isPresent()
                    ? keys.named(validator.chainId(), validator.key().get())
                    : keys.only(validator.chainId());
            publicKeys.put(link.id(), key.publicKey());
        }
        return new LinkPlan(List.copyOf(settings), Map.copyOf(publicKeys), Map.of());
    }

    Set<LinkId> differing(LinkPlan other) {
        Map<LinkId, List<Object>> theirs = other.described();
        Set<LinkId> differing = new LinkedHashSet<>();
        described().forEach((id, link) -> {
            if (!link.equals(theirs.get(id)) || !hasKeyOf(other, id)) {
                differing.add(id);
            }
        });
        return differing;
    }

    List<LinkSettings> only(Set<LinkId> which) {
        return settings.stream().filter(link -> which.contains(link.id())).toList();
    }

    /** A link stays connected when its rotation is completed. */
    private boolean hasKeyOf(LinkPlan other, LinkId link) {
        ConsensusPublicKey ours = keys.get(link);
        ConsensusPublicKey theirs = other.keys.get(link);
        return ours.equals(theirs)
                || ours.equals(other.nextKeys.get(link.chainId()))
                || theirs.equals(nextKeys.get(link.chainId()));
    }

    /** Everything that distinguishes a link, apart from its consensus key; for its connection key, only the public half. */
    private Map<LinkId, List<Object>> described() {
        Map<LinkId, List<Object>> described = new LinkedHashMap<>();
        for (LinkSettings link : settings) {
            described.put(
                    link.id(),
                    List.of(
                            link.address(),
                            link.maxHeight(),
                            link.mode(),
                            link.network(),
                            link.identity().map(IdentityKey::nodeId)));
        }
        return described;
    }

    Optional<ConsensusPublicKey> publicKey(String chainId, String validator) {
        return Optional.ofNullable(keys.get(new LinkId(chainId, validator)));
    }
}
