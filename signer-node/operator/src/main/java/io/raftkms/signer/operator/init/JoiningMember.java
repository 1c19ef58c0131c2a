package io.raftkms.signer.operator.init;

import io.raftkms.consensus.MemberId;
import io.raftkms.signer.admin.api.AddMemberRequest;

/**
 * A new member with its id: {@code NAME#NONCE=HOST:RAFT,PEER}.
 *
 * @param address address and ports, without bind address and HTTP port
 */
public record JoiningMember(MemberId id, MemberArgument address) {
    public static final String FORM = "NAME#NONCE=HOST:RAFT,PEER";

    /**
     * Reads the argument.
     *
     * @throws IllegalArgumentException saying what is wrong
     */
    public static JoiningMember parse(String text) {
        int equals = text.indexOf('=');
        if (equals < 0 || text.indexOf('#') < 0 || text.indexOf('#') > equals) {
            throw new IllegalArgumentException("\"" + text + "\" does not have the form " + FORM);
        }
        MemberId id = MemberId.parse(text.substring(0, equals));
        MemberArgument address = MemberArgument.parse(id.name() + text.substring(equals));
        MemberArgument.requireReachable(address);
        MemberArgument.require(
                id.isWitness() || !address.witness(),
                id + " was not created as a witness: create a new home, and append `," + MemberArgument.WITNESS
                        + "` to the member's address");
        return new JoiningMember(id, address);
    }

    public AddMemberRequest request(boolean listener) {
        return new AddMemberRequest(id.toString(), address.host(), address.raftPort(), address.peerPort(), listener);
    }
}
