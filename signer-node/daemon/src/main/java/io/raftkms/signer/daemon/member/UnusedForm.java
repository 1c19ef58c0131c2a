package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.home.keys.KeyInventory;
import io.raftkms.signer.home.keys.StoredKey;
import io.raftkms.signer.signing.keys.VerifiedKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The whole key of a defined chain that signs with shares, or the share of one that signs with the whole key. A conversion
 * leaves it behind, because only this member's own operator may delete a secret here.
 *
 * @param inUse the same key in the form that signs
 * @param files empty if the unused form is in a device
 */
record UnusedForm(VerifiedKey inUse, List<StoredKey> files) {
    /** Omits a key unless a restart would open the form that signs, so that the other form is never the only copy. */
    static List<UnusedForm> in(LoadedChains chains, KeyInventory inventory) {
        Map<ConsensusPublicKey, UnusedForm> found = new LinkedHashMap<>();
        chains.definedKeys()
                .forEach((chainId, defined) -> defined.key().ifPresent(key -> {
                    boolean shared = key.share().isPresent();
                    List<StoredKey> all =
                            inventory.of(ConsensusAddress.of(key.publicKey()).hex());
                    List<StoredKey> unused = all.stream()
                            .filter(file -> file.isShare() != shared && !file.isMissing())
                            .toList();
                    Optional<VerifiedKey> provided = chains.file().ring().withPublicKey(key.publicKey());
                    boolean durable = provided.equals(Optional.of(key))
                            || all.stream()
                                    .anyMatch(file -> file.isShare() == shared && file.isPushed() && file.hasSecret());
                    if (durable
                            && shared == (chains.definitions().get(chainId).threshold() != null)
                            && (!unused.isEmpty()
                                    || provided.filter(other -> other.share().isPresent() != shared)
                                            .isPresent())) {
                        found.put(key.publicKey(), new UnusedForm(key, unused));
                    }
                }));
        return List.copyOf(found.values());
    }

    boolean isShare() {
        return inUse.share().isEmpty();
    }

    String address() {
        return ConsensusAddress.of(inUse.publicKey()).hex();
    }

    Problem warning() {
        String found = "key " + address()
                + (isShare()
                        ? " signs as a whole key, but this member also has a share of it"
                        : " signs with shares, but this member still has the whole key");
        if (files.isEmpty()) {
            return MessageCode.SHARES_MIXED.seen(
                    found, "Delete the key's table under [providers], and run: ", Remedy.run("reload"));
        }
        return MessageCode.SHARES_MIXED.seen(
                found + " in "
                        + files.stream().map(file -> file.path().toString()).collect(Collectors.joining(", ")),
                (files.stream().anyMatch(StoredKey::isConfigured)
                                ? "Delete its table under [providers], and reload. "
                                : "")
                        + (isShare() ? "Unless you are converting the key to shares, check" : "Check")
                        + " your offline backup, and run on this member: ",
                Remedy.run("key delete").with(address(), "--backup-exists"));
    }
}
