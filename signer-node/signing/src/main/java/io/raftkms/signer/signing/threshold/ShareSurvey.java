package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.threshold.Partners.Circle;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.PublicShare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Roster;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Terms;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The shares of one key that the members reported when this member queried them directly. Every resharing decision is
 * based on such a survey, never on one member's claims about another. A share counts as matching only if its holder
 * proves possession. Not thread-safe.
 *
 * <p>All members that receive the same replies derive the same terms.
 */
final class ShareSurvey {
    private final MemberId self;
    private final List<KeyShare> own;
    private final List<MemberId> others;
    private final Map<MemberId, Holding> answers;
    private final Rosters rosters;
    private final ProvenHolders proofs;
    private final Map<KeyShare, Circle> circles = new HashMap<>();

    /**
     * @param own this member's shares before the survey, newest first
     * @param answers the replies of the other members that responded
     */
    ShareSurvey(
            MemberId self,
            List<KeyShare> own,
            List<MemberId> others,
            Map<MemberId, Holding> answers,
            Rosters rosters,
            ProvenHolders proofs) {
        this.proofs = proofs;
        this.self = self;
        this.own = own;
        this.others = others;
        this.answers = answers;
        this.rosters = rosters;
    }

    List<KeyShare> own() {
        return own;
    }

    /** Returns the other voters, excluding witnesses, sorted by name. */
    List<MemberId> others() {
        return others;
    }

    Optional<Holding> answer(MemberId other) {
        return Optional.ofNullable(answers.get(other));
    }

    Circle circle(KeyShare share) {
        return circles.computeIfAbsent(share, _ -> Partners.circle(share, proven(share.generation())));
    }

    private Map<MemberId, Holding> proven(long generation) {
        Map<MemberId, Holding> proven = new HashMap<>(answers);
        proven.entrySet().removeIf(one -> !proofs.isProven(one.getKey(), one.getValue(), generation));
        return proven;
    }

    Roster roster(KeyShare share) {
        return rosters.of(share).orElseThrow(() -> new ShareRefusal("its key shares have just changed"));
    }

    /** Returns whether a member received this generation, or would have received it if it had been reachable. */
    boolean isMeantToHold(MemberId other, KeyShare share) {
        Roster roster = roster(share);
        return roster.getReceiversList().contains(other.toString())
                || roster.getAbsentList().contains(other.toString());
    }

    /** The newest generation that can sign. New shares are derived from it, which also resumes a failed attempt. */
    Circle base() {
        ShareRefusal.unless(
                !own.isEmpty(), "this member has no key share; run the command on members that hold a" + " share");
        return own.stream()
                .map(this::circle)
                .filter(circle -> !circle.others().isEmpty())
                .findFirst()
                .orElseThrow(() -> new ShareRefusal("creating new key shares needs "
                        + own.getLast().threshold()
                        + " running members with matching shares, including this member"));
    }

    /**
     * Returns the terms of a refresh, which need no consent. Only members that prove possession of a share receive a
     * new share, and the threshold does not change.
     */
    Terms refresh() {
        for (MemberId other : others) {
            ShareRefusal.unless(
                    answers.containsKey(other) || own.stream().noneMatch(share -> isMeantToHold(other, share)),
                    other.name() + " is unreachable, but every member with a key share must take part");
        }
        Map<MemberId, ByteString> holders = holders(everybody());
        int threshold = base().own().threshold();
        ShareRefusal.unless(
                holders.size() > threshold,
                "a refresh needs more than " + threshold
                        + " members with key shares, so that no single member can destroy the key");
        return terms(threshold, holders.keySet(), holders).build();
    }

    /** Returns the terms of a repair, whose receivers are the reachable holders and one additional member. */
    Terms repair(MemberId newcomer) {
        // Sort the newcomer last, so that it receives a different index if its share is a copy.
        Map<MemberId, ByteString> holders = holders(everybody().sorted(Comparator.comparing(newcomer::equals)));
        Set<MemberId> receivers = new HashSet<>(holders.keySet());
        receivers.add(newcomer);
        return terms(base().own().threshold(), receivers, holders)
                .addAllAbsent(others.stream()
                        .filter(other -> !answers.containsKey(other))
                        .map(MemberId::toString)
                        .toList())
                .build();
    }

    /** Returns the terms for exactly these receivers and this threshold. */
    Terms reshare(int threshold, Set<MemberId> receivers) {
        return terms(threshold, receivers, holders(everybody().filter(receivers::contains)))
                .build();
    }

    private Stream<MemberId> everybody() {
        return Stream.concat(Stream.of(self), others.stream()).sorted(Comparator.comparing(MemberId::name));
    }

    /**
     * Returns the holders, each with the public share for which it must prove possession. If two members have the same
     * index, only the first counts.
     */
    private Map<MemberId, ByteString> holders(Stream<MemberId> candidates) {
        Map<MemberId, ByteString> holders = new HashMap<>();
        Set<Integer> indices = new HashSet<>();
        candidates.forEachOrdered(one -> fittingShare(one)
                .filter(_ -> indices.add(index(one)))
                .ifPresent(publicShare -> holders.put(one, publicShare)));
        return holders;
    }

    /** An older share counts only if the member missed the base generation, not if it was deliberately excluded. */
    private Optional<ByteString> fittingShare(MemberId member) {
        KeyShare base = base().own();
        if (member.equals(self)) {
            return Optional.of(base.publicShare());
        }
        if (base().others().containsKey(member)) {
            return Optional.of(base().publicShare(member));
        }
        Holding holding = answers.getOrDefault(member, Holding.getDefaultInstance());
        return holding.getPublicSharesMap().keySet().stream()
                .filter(generation -> generation < base.generation() && isMeantToHold(member, base))
                .sorted(Comparator.reverseOrder())
                .limit(Resharing.MOST_GENERATIONS)
                .filter(generation -> fits(member, generation))
                .map(holding::getPublicSharesOrThrow)
                .findFirst();
    }

    /**
     * Checks a member's share of an older generation. If this member joined later, it uses the other members' public
     * shares for the check.
     */
    private boolean fits(MemberId member, long generation) {
        if (own.stream()
                .anyMatch(share -> share.generation() == generation
                        && circle(share).others().containsKey(member))) {
            return true;
        }
        Map<MemberId, Holding> proven = proven(generation);
        Holding holding = proven.remove(member);
        return holding != null
                && !FittingShares.with(own.getFirst().publicKey(), holding, generation)
                        .among(proven)
                        .isEmpty();
    }

    /** Returns this member's share index, or the index that another member reported. */
    int index(MemberId member) {
        return member.equals(self)
                ? own.getFirst().index()
                : answers.get(member).getIndex();
    }

    private Terms.Builder terms(int threshold, Set<MemberId> receivers, Map<MemberId, ByteString> holders) {
        Terms.Builder terms =
                Terms.newBuilder().setBase(base().own().generation()).setThreshold(threshold);
        for (MemberId receiver : receivers) {
            if (!receiver.equals(self)) {
                requireAble(receiver);
            }
            if (holders.containsKey(receiver)) {
                terms.putHolders(
                        receiver.toString(),
                        PublicShare.newBuilder()
                                .setIndex(index(receiver))
                                .setPoint(holders.get(receiver))
                                .build());
            } else {
                ShareRefusal.unless(
                        !receiver.equals(self),
                        "this member has the same key share as another member; run the command on other members");
                terms.putNewcomers(receiver.toString(), answers.get(receiver).getReceivingKey());
            }
        }
        return terms;
    }

    private void requireAble(MemberId receiver) {
        String name = receiver.name();
        Holding holding =
                answer(receiver).orElseThrow(() -> new ShareRefusal(name + " is unreachable; start it first"));
        ShareRefusal.unless(holding.getKind() != Holding.Kind.WHOLE_KEY, name + " has the whole key");
        ShareRefusal.unless(
                holding.getKind() == Holding.Kind.SHARE_FILE,
                name + " has no share file for this key; if the chain is defined in the cluster, run "
                        + Remedy.named("chain push")
                        + "; otherwise add a [[providers.threshold]] table to that member's configuration");
    }
}
