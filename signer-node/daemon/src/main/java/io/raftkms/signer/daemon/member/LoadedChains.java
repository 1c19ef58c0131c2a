package io.raftkms.signer.daemon.member;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.report.DefinedChain;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.devices.KeyRing;
import io.raftkms.signer.home.ReusedKey;
import io.raftkms.signer.home.keys.SecondShareFile;
import io.raftkms.signer.signing.keys.KeyCondition;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * The chains of a member at one moment, with their keys and links: those of its file, and those that the cluster
 * defines. Immutable. Successive values share the keys that have not changed, so {@link MemberKeys} closes them.
 *
 * @param definitions by chain id, also removed ones that have not yielded to the file
 * @param definedKeys by chain id, without removed chains
 * @param nextKeys by chain id, the keys of pending rotations
 * @param dialled the defined chains that are not prepared
 * @param configuration the file with the defined chains; without keys and links on a listener or witness
 * @param byId each key on each of its chains; one that signs on several chains is the same object on all of them
 * @param facts what the status says about each definition
 */
record LoadedChains(
        OfFile file,
        SortedMap<String, ChainDefinition> definitions,
        Map<String, DefinedKey> definedKeys,
        Map<String, DefinedKey> nextKeys,
        Set<String> dialled,
        Configuration configuration,
        Map<String, ChainSettings> chainsById,
        Map<KeyId, VerifiedKey> byId,
        Map<ByteString, VerifiedKey> byPublicKey,
        ShownKeys.Offer offer,
        List<DefinedChain> facts) {
    static final Duration SELF_TEST = Duration.ofSeconds(2);

    /**
     * What only a start or a reload reads.
     *
     * @param plan the links of the chains that were not defined when the file was read
     * @param defined the chains that were defined then
     * @param reused consensus keys that are also the identity of links
     */
    record OfFile(
            Configuration configuration,
            KeyRing ring,
            LinkPlan plan,
            Set<String> defined,
            List<ReusedKey> reused,
            List<SecondShareFile> secondShares,
            LinkIdentities identities) {}

    /**
     * The key of a defined chain on this member.
     *
     * @param fault why its file cannot be opened; a key that was open before goes on signing
     */
    record DefinedKey(KeyId id, Optional<VerifiedKey> key, Optional<Problem> fault) {}

    LinkPlan plan() {
        return offer.plan();
    }

    List<ChainSettings> chains() {
        return configuration.chains();
    }

    List<KeyId> ids() {
        return List.copyOf(byId.keySet());
    }

    /** Also the keys of providers that no chain uses yet. */
    Set<VerifiedKey> openKeys() {
        Set<VerifiedKey> all = new HashSet<>(file.ring().keys());
        all.addAll(byId.values());
        return all;
    }

    /** {@link VerifiedKey#check Checks} all keys at the same time; returns the causes of those that failed. */
    Map<KeyId, String> selfTest() {
        Map<VerifiedKey, CompletableFuture<VerifiedKey.Report>> tests = new LinkedHashMap<>();
        byId.values().forEach(one -> tests.computeIfAbsent(one, key -> key.check(SELF_TEST)));
        Map<KeyId, String> failed = new LinkedHashMap<>();
        byId.forEach((key, one) -> {
            VerifiedKey.Report report = tests.get(one).join();
            if (report.condition() != KeyCondition.USABLE) {
                failed.put(key, report.cause());
            }
        });
        return failed;
    }
}
