package io.raftkms.signer.admin.report;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.names.SocketAddressText;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a member says about itself while its addition is the cluster's last change of membership. A replacement adds the
 * new member first and removes the old one last, and stores nothing in between.
 *
 * @param argument the member as {@code cluster replace} takes it
 * @param unheard the names of the members that have not answered it since its start
 */
public record Arrival(String argument, List<String> unheard) {
    /**
     * Empty if a member was removed or added after this one.
     *
     * @param configured the members in the joiner's raftkms.toml, which are those of the day on which it was written.
     *     The file leaves out a member whose address the joiner has taken
     * @param present the membership in the log
     * @param heard the members that have answered the joiner
     */
    public static Optional<Arrival> of(
            MemberSettings.Member joiner,
            List<MemberSettings.Member> configured,
            List<MemberSettings.Member> present,
            Set<MemberId> heard) {
        List<MemberId> then = configured.stream().map(MemberSettings.Member::id).toList();
        boolean unchanged =
                present.stream().map(MemberSettings.Member::id).toList().containsAll(then)
                        && present.stream()
                                .allMatch(one -> then.contains(one.id())
                                        || (one.host().equals(joiner.host()) && one.raftPort() == joiner.raftPort()));
        if (!unchanged || joiner.listener()) {
            return Optional.empty();
        }
        return Optional.of(new Arrival(
                joiner.id().name() + "=" + SocketAddressText.bracketed(joiner.host()) + ":" + joiner.raftPort() + ","
                        + joiner.peerPort(),
                present.stream()
                        .map(MemberSettings.Member::id)
                        .filter(id -> !id.equals(joiner.id()) && !heard.contains(id))
                        .map(MemberId::name)
                        .toList()));
    }
}
