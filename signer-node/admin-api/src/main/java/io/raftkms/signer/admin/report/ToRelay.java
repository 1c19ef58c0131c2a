package io.raftkms.signer.admin.report;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.api.AdminJson;
import java.util.List;

/**
 * What a member tells a relay.
 *
 * @param refusal why the relay may not ask for anything; null if it may. With a refusal, the lists are empty
 * @param leads whether the member is a leader that accepts requests
 * @param hearsLeader whether it leads, or has heard a leader within the leaderless limit
 * @param mayLead whether nothing keeps it from leading
 * @param membership index of the log entry that {@code voters} comes from; -1 for the tables in raftkms.toml
 * @param voters peer ports of those that can sign, as {@code host:port}: no witnesses
 * @param keys those that the member has on the relay's chains, and may show to a validator node
 * @param chains the defined chains that the relay has to follow; null from a member that is starting
 * @param asksRpc whether the relay is to fetch the member's questions for its nodes
 */
public record ToRelay(
        String member,
        String refusal,
        boolean leads,
        boolean hearsLeader,
        boolean mayLead,
        long membership,
        List<String> voters,
        List<RelayKey> keys,
        List<RelayChain> chains,
        boolean asksRpc) {

    public static ToRelay refusing(String member, String why) {
        return new ToRelay(member, why, false, false, false, -1, List.of(), List.of(), null, false);
    }

    /** @throws IllegalArgumentException if the bytes are no such answer */
    public static ToRelay read(byte[] bytes) {
        ToRelay said = AdminJson.read(bytes, ToRelay.class);
        boolean whole = said != null
                && said.member != null
                && said.voters != null
                && said.voters.size() <= RelayReports.MOST_ENTRIES
                && said.voters.stream()
                        .allMatch(one ->
                                one != null && SocketAddressText.parse(one).isPresent())
                && said.keys != null
                && said.keys.stream().allMatch(key -> key != null && key.chainId() != null && key.publicKey() != null);
        if (!whole) {
            throw new IllegalArgumentException("the member's answer is incomplete");
        }
        said.keys.forEach(RelayKey::id);
        if (said.chains != null) {
            RelayChain.requireValid(said.chains);
        }
        return said;
    }
}
