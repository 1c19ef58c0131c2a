package io.raftkms.signer.admin.api;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import java.util.List;

/**
 * What a member tells an invited host. A thief can hold the invitation, so this has no secret and no text from
 * raftkms.toml.
 *
 * @param members the committed membership; empty before the cluster has formed, and during a change
 * @param used whether a member with the caller's id has already run
 * @param links {@code all} or {@code leader}
 * @param httpListen the address of this member's HTTP server
 * @param revoked the serial numbers in this member's revoked.txt, in hexadecimal
 * @param origin the content of this member's origin.json; null if it has none
 * @param ownSettings the tables of this member's raftkms.toml that a member with keys may also need, by name
 */
public record Welcome(
        List<Member> members,
        boolean used,
        int timeoutMinMs,
        int timeoutMaxMs,
        String links,
        String httpListen,
        List<String> revoked,
        String origin,
        List<String> ownSettings) {
    /** The name in {@link #ownSettings} for chains that are not defined in the cluster. */
    public static final String CHAINS = "[[chain]]";

    /** @param id {@code name#nonce} */
    public record Member(String id, String host, int raftPort, int peerPort, boolean listener) {
        public Member {
            if (host == null || !host.matches("[A-Za-z0-9_.:-]{1,253}")) {
                throw new IllegalArgumentException("a member has no valid host");
            }
            id = MemberId.parse(id).toString();
        }

        public static Member of(MemberSettings.Member member) {
            return new Member(
                    member.id().toString(), member.host(), member.raftPort(), member.peerPort(), member.listener());
        }

        public MemberSettings.Member settings() {
            return new MemberSettings.Member(MemberId.parse(id), host, raftPort, peerPort, listener);
        }
    }

    public Welcome {
        members = List.copyOf(members);
        revoked = List.copyOf(revoked);
        ownSettings = List.copyOf(ownSettings);
        if (links == null || httpListen == null) {
            throw new IllegalArgumentException("it lacks the settings");
        }
    }

    public boolean lists(MemberId id) {
        return members.stream().anyMatch(member -> member.id().equals(id.toString()));
    }
}
