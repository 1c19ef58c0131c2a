package io.raftkms.signer.operator.join;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.operator.homes.AuthorityDirectory;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import io.raftkms.signer.operator.homes.FirstMembers;
import io.raftkms.signer.operator.homes.Invitation;
import io.raftkms.signer.operator.homes.KnownAddresses;
import io.raftkms.signer.operator.homes.KnownAddresses.Address;
import io.raftkms.signer.operator.homes.UnusableMaterialException;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.init.MemberArgument;
import io.raftkms.signer.operator.init.MemberPlans;
import io.raftkms.signer.operator.text.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A member that is to be invited. Only the CA directory is read, and nobody is contacted.
 *
 * @param member as it was typed: the name of a first member, or the address of a new one
 * @param via the members that the new host asks; empty for all that the CA directory knows
 */
@NullMarked
public record Invitee(String member, boolean listener, List<String> via) {
    /** @throws IllegalArgumentException if the arguments do not fit; the message says what to write instead */
    public Invitation invite(Path ca, Duration validity, Environment environment, Consumer<String> warn)
            throws IOException, UnusableMaterialException {
        AuthorityDirectory issuer = AuthorityDirectory.open(ca, environment.clock(), environment.random());
        List<String> names = FirstMembers.names(ca);
        if (!member.contains("=")) {
            require(
                    names.contains(member),
                    "give the new member as NAME=HOST"
                            + (names.isEmpty() ? "" : ", or name a first member: " + String.join(", ", names)));
            requireNoOptions(member);
            return FirstMembers.invite(issuer, ca, member, Optional.empty(), OptionalInt.empty(), validity);
        }
        MemberArgument argument = MemberArgument.parse(member);
        String name = argument.name();
        if (names.contains(name)) {
            MemberPlan first = FirstMembers.plan(ca, name);
            if (argument.describes(first)) {
                requireNoOptions(name);
                return FirstMembers.invite(issuer, ca, name, argument.bind(), argument.httpPort(), validity);
            }
            warn.accept("warning: the cluster was created with " + MemberArgument.of(first, first.bind())
                    + ", so this invitation is for another member, which can join only a running cluster. To change the"
                    + " address or role of a first member before the first start, run `" + Remedy.named("cluster init")
                    + "` again.");
        }
        require(!(listener && argument.witness()), "a witness has a Raft vote, so it cannot be a --listener");
        List<Address> known = KnownAddresses.read(ca, issuer.authority().clusterId());
        List<SocketAddressText> contacts = via.isEmpty()
                ? known.stream()
                        .map(address -> new SocketAddressText(address.host(), address.peerPort()))
                        .toList()
                : via.stream().map(MemberArgument::peerAddress).toList();
        require(
                !contacts.isEmpty(),
                ca + " does not list the cluster's members. Add --via with the address of any current member");
        MemberPlan plan = MemberPlans.forInvitations(environment.random()).planAmong(known, argument);
        Invitation invitation = Invitation.ofNewMember(issuer, plan, listener, contacts, validity);
        try {
            KnownAddresses.add(ca, List.of(plan));
        } catch (IOException readOnly) {
            warn.accept(
                    "warning: the CA directory cannot record the new member's address, so a later invitation may need"
                            + " --via: " + Text.reason(readOnly));
        }
        return invitation;
    }

    private void requireNoOptions(String first) {
        require(
                !listener && via.isEmpty(),
                first + " is one of the first members, so --listener and --via do not apply. To invite a new member,"
                        + " use a new name");
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
