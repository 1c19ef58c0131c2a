package io.raftkms.signer.admin.api;

import io.raftkms.consensus.MemberId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The members that hold keys: the voters that are no witnesses.
 *
 * @param self id of the asked member
 * @param holders in the order of their ids
 * @param chains the chains that were asked for
 * @param enrolled addresses of the keys that the ledger has
 * @param unused addresses of the keys that the asked member stores and no chain uses; only if all chains were asked for
 */
public record KeyHoldersReport(
        String self, List<Holder> holders, List<Chain> chains, List<String> enrolled, List<String> unused) {
    /**
     * @param id name and nonce
     * @param address of its peer port
     * @param fingerprint of the certificate that it has just shown; null if it is unreachable
     * @param unreachable why it did not answer; null if it did
     * @param known whether the asked member's operator has confirmed it before, or has it as a voter in raftkms.toml.
     *     An invited member is known only if its present host fingerprint was confirmed
     * @param encrypts whether it stores pushed keys encrypted
     * @param refusal why it stores no key now; null if it does
     * @param hostFingerprint of the host that has just answered for an invited member; null for other members, and if
     *     the member is unreachable or has no usable host key
     * @param hostChanged whether the operator has confirmed a different host fingerprint before
     */
    public record Holder(
            String id,
            String name,
            String address,
            String fingerprint,
            String unreachable,
            boolean known,
            boolean encrypts,
            String refusal,
            List<KeyHolding> holdings,
            String hostFingerprint,
            boolean hostChanged) {
        public boolean invited() {
            return MemberId.parse(id).isInvited();
        }

        private Holder with(List<KeyHolding> only) {
            return new Holder(
                    id,
                    name,
                    address,
                    fingerprint,
                    unreachable,
                    known,
                    encrypts,
                    refusal,
                    only,
                    hostFingerprint,
                    hostChanged);
        }

        public Optional<KeyHolding> holding(String keyAddress) {
            return holdings.stream()
                    .filter(one -> keyAddress.equals(one.address()))
                    .findFirst();
        }
    }

    /**
     * @param address of its key
     * @param threshold null for a whole key
     * @param next whether this is the key of the chain's pending rotation, for which the chain is listed a second time
     */
    public record Chain(String id, String address, Integer threshold, boolean next) {}

    /** The threshold of most members' shares of a key, since a member can miss a resharing. Empty if none has a share. */
    public static Optional<Integer> thresholdOf(List<Holder> holders, String keyAddress) {
        List<Integer> all = holders.stream()
                .flatMap(holder -> holder.holding(keyAddress).stream())
                .filter(held -> held.index() > 0 && held.threshold() != null)
                .map(KeyHolding::threshold)
                .toList();
        return all.stream()
                .max(Comparator.comparing((Integer one) -> Collections.frequency(all, one))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** This report as if the members had only their shares, or only their whole keys. A damaged file stays listed. */
    public KeyHoldersReport inForm(boolean share) {
        List<Holder> limited = holders.stream()
                .map(one -> one.with(one.holdings().stream()
                        .filter(held -> held.problem() != null || (held.threshold() != null) == share)
                        .toList()))
                .toList();
        return new KeyHoldersReport(self, limited, chains, enrolled, unused);
    }

    public Holder asked() {
        return holders.stream().filter(one -> one.id().equals(self)).findFirst().orElseThrow();
    }
}
