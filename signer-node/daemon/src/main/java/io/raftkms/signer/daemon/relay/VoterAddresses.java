package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.admin.report.ToRelay;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Decides which peer ports a relay takes for those of the voters. One member can add an address, but it cannot keep
/// the relay away from another member. Only a member that hears a leader is known to be up to date, so no other answer
/// counts.
///
/// Whether an address belongs to a voter. The first matching row applies:
///
/// | if                                                                       | voter     |
/// |--------------------------------------------------------------------------|-----------|
/// | the newest reported membership lists it                                  | yes       |
/// | two members omit it                                                      | no        |
/// | two members list it                                                      | yes       |
/// | it is in relay.toml, so the relay asks it anyway                         | no        |
/// | it was the only voter, so no second member can confirm that it has moved | no        |
/// | nobody has answered there for [#ABANDONED]                               | no        |
/// | otherwise                                                                | as before |
final class VoterAddresses {
    /** A cluster with one voter with keys has no second member that could confirm a removal. */
    static final Duration ABANDONED = Duration.ofMinutes(10);

    private static final int CONFIRMATIONS = 2;

    private VoterAddresses() {}

    /**
     * Returns each address once. A new member may have the address of the member that it replaces.
     *
     * @param answers at most one from each member
     * @param silence how long nobody has answered at an address of {@code before}
     */
    static List<SocketAddressText> next(
            List<SocketAddressText> before,
            List<SocketAddressText> configured,
            Collection<ToRelay> answers,
            Function<SocketAddressText, Duration> silence) {
        List<List<SocketAddressText>> lists = answers.stream()
                .filter(said -> said.hearsLeader()
                        && said.membership() >= 0
                        && !said.voters().isEmpty())
                .sorted(Comparator.comparingLong(ToRelay::membership).reversed())
                .map(said -> said.voters().stream()
                        .map(address -> SocketAddressText.parse(address).orElseThrow())
                        .toList())
                .toList();
        if (lists.isEmpty()) {
            return before;
        }
        Set<SocketAddressText> named = new LinkedHashSet<>(before);
        lists.forEach(named::addAll);
        Set<SocketAddressText> voters = new LinkedHashSet<>(lists.getFirst());
        for (SocketAddressText address : named) {
            long listing = lists.stream().filter(list -> list.contains(address)).count();
            boolean learned = before.size() > 1
                    && before.contains(address)
                    && !configured.contains(address)
                    && silence.apply(address).compareTo(ABANDONED) < 0;
            if (lists.size() - listing < CONFIRMATIONS && (listing >= CONFIRMATIONS || learned)) {
                voters.add(address);
            }
        }
        return List.copyOf(voters);
    }
}
