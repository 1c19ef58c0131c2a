package io.raftkms.signer.signing.threshold;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Placeholder;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.threshold.Partners.Circle;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the status of a member's threshold keys to the operator, based on the latest replies from the other members.
 */
public final class ShareStatus {
    private static final Logger LOG = LoggerFactory.getLogger(ShareStatus.class);

    /**
     * A threshold key as this member sees it.
     *
     * @param publicKey lower-case hex
     * @param index the index of this member's share; 0 if it has none
     * @param fitting names of the reachable members that can sign with this member, including this member
     * @param unfinished whether this member still has shares of more than one generation
     * @param formerHolders names of removed members whose shares still match one of this member's shares
     * @param unsaved whether a restart would lose this member's share, because its file is missing or was replaced
     * @param verifiedThreshold the threshold derived from the members' public shares; 0 if they and this member's share
     *     do not combine to form the key; null if the member has no share
     * @param recipients names of the other members that got a share, even if they are unreachable or removed; empty if
     *     that is unknown
     */
    public record ShareFacts(
            String publicKey,
            int threshold,
            int index,
            long generation,
            List<String> fitting,
            boolean unfinished,
            List<String> formerHolders,
            boolean unsaved,
            Integer verifiedThreshold,
            List<String> recipients) {
        /** Creates facts without a verified threshold. */
        public ShareFacts(
                String publicKey,
                int threshold,
                int index,
                long generation,
                List<String> fitting,
                boolean unfinished,
                List<String> formerHolders) {
            this(publicKey, threshold, index, generation, fitting, unfinished, formerHolders, false, null, List.of());
        }

        /** Version 0.3.1 reports no recipients. */
        public ShareFacts {
            formerHolders = List.copyOf(formerHolders);
            recipients = recipients == null ? List.of() : List.copyOf(recipients);
        }
    }

    private final ClusterMember member;
    private final OwnKeys keys;
    private final GivenShares given;
    private final Function<ShareKeyFile, Partners> partnersOf;
    private final ThresholdCheck thresholds = new ThresholdCheck();
    private final Function<ShareKeyFile, Rosters> rostersOf;
    private final ShareFileWatch fileWatch;

    ShareStatus(
            ClusterMember member,
            OwnKeys keys,
            GivenShares given,
            ShareFileWatch fileWatch,
            Function<ShareKeyFile, Partners> partnersOf,
            Function<ShareKeyFile, Rosters> rostersOf) {
        this.fileWatch = fileWatch;
        this.rostersOf = rostersOf;
        this.member = member;
        this.keys = keys;
        this.given = given;
        this.partnersOf = partnersOf;
    }

    /** Returns one entry for each threshold key of this member. */
    public List<ShareFacts> facts() {
        return keys.shareFiles().stream().map(this::facts).toList();
    }

    /** The keys of which this member has a share file, whether a chain uses them or not. */
    public List<ShareKeyFile> files() {
        return keys.shareFiles().stream()
                .filter(file -> !fileWatch.isShredded(file))
                .toList();
    }

    private ShareFacts facts(ShareKeyFile file) {
        Partners partners = partnersOf.apply(file);
        Function<Circle, List<String>> answering = circle -> Stream.concat(
                        Stream.of(member.self()),
                        circle.distinct(partners.others().stream().filter(partners::answers)).stream())
                .map(MemberId::name)
                .sorted()
                .toList();
        return partners.circles(file.shares()).stream()
                .map(circle -> new ShareFacts(
                        file.publicKey().hex(),
                        circle.own().threshold(),
                        circle.own().index(),
                        circle.own().generation(),
                        answering.apply(circle),
                        file.shares().size() > 1,
                        fileWatch.isShredded(file)
                                ? List.of()
                                : rostersOf.apply(file).formerHolders(file.shares(), member),
                        fileWatch.problem(file).isPresent(),
                        thresholds.verified(circle.own(), partners),
                        rostersOf.apply(file).recipients(circle.own(), member)))
                .max(Comparator.comparing(one -> one.fitting.size() - one.threshold))
                .orElseGet(() ->
                        new ShareFacts(file.publicKey().hex(), file.threshold(), 0, 0, List.of(), false, List.of()));
    }

    static String noShare(MemberId self, ShareKeyFile file) {
        return "this member has no key share yet; on " + file.threshold() + " other members, run: "
                + Remedy.run("cluster shares repair").with(self.name());
    }

    /** Returns one warning for each problem that the operator should fix. */
    public List<Problem> warnings() {
        List<Problem> warnings = new ArrayList<>();
        for (ShareKeyFile file : keys.shareFiles()) {
            Partners partners = partnersOf.apply(file);
            ShareFacts facts = facts(file);
            thresholds.warning(file, partners).ifPresent(warnings::add);
            String key = "key " + ConsensusAddress.of(file.publicKey());
            for (MemberId other :
                    partners.others().stream().filter(partners::answers).toList()) {
                Holding holding = partners.holding(other).orElseThrow();
                if (holding.getKind() == Holding.Kind.WHOLE_KEY) {
                    warnings.add(MessageCode.SHARES_MIXED.seen(
                            other.name() + " has the whole " + key + ", so splitting the key provides no protection",
                            "give that member a key share instead"));
                } else if (holding.getPublicSharesCount() > 0
                        && facts.fitting.size() >= facts.threshold
                        && !facts.fitting.contains(other.name())
                        && !fitsAnotherGeneration(file, facts, other)) {
                    warnings.add(MessageCode.SHARE_UNFIT.seen(
                            "the share held by " + other.name() + " for " + key
                                    + " is outdated, a copy, or from a different split",
                            "on " + facts.threshold + " other members, run: ",
                            Remedy.run("cluster shares repair").with(other.name()),
                            ". If you do not know the cause, replace that member instead"));
                }
            }
            if (!facts.formerHolders.isEmpty()) {
                warnings.add(MessageCode.SHARE_OF_REMOVED_MEMBER.seen(
                        "the removed member "
                                + String.join(", ", facts.formerHolders) + " has a share of " + key
                                + " that can still be combined with this member's share",
                        wayToRefresh(partners, facts)));
            } else if (facts.unfinished) {
                warnings.add(MessageCode.SHARES_NOT_RENEWED.seen(
                        "a resharing of " + key + " is not finished, so the old share has not been deleted yet",
                        wayToRefresh(partners, facts)));
            }
            fileWatch
                    .problem(file)
                    .ifPresent(why -> warnings.add(MessageCode.SHARE_UNSAVED.seen(
                            "a restart would lose this member's share of " + key + ": " + why)));
        }
        for (KeyState state : lowered()) {
            // Do not print the position. A compromised leader may have chosen it, so the operator must supply it
            // independently.
            warnings.add(MessageCode.SHARE_LOWERING.seen(
                    "the mark of chain "
                            + state.key().chainId()
                            + " was lowered, but this member refuses to sign below its previous mark",
                    "Accept the" + " change only if you lowered the mark yourself. To accept it, run on this member: ",
                    Remedy.run("cluster shares accept-lowering")
                            .chain(state.key().chainId())
                            .with("--height", Placeholder.HEIGHT),
                    ", where HEIGHT is the height that you chose. If you did not lower the mark, the"
                            + " leader is compromised: stop all members"));
        }
        return warnings;
    }

    /** A member whose share matches a different generation needs no repair, because the next refresh includes it. */
    private boolean fitsAnotherGeneration(ShareKeyFile file, ShareFacts facts, MemberId other) {
        return partnersOf.apply(file).circles(file.shares()).stream()
                .anyMatch(circle -> circle.own().generation() != facts.generation
                        && circle.others().containsKey(other));
    }

    private Advice wayToRefresh(Partners partners, ShareFacts facts) {
        List<String> silent = Plans.names(partners.others().stream()
                .filter(other -> !partners.answers(other))
                .toList());
        if (!silent.isEmpty()) {
            return Advice.of("The members will refresh their shares when " + String.join(", ", silent)
                    + " is reachable again or has been replaced");
        }
        if (facts.fitting.size() < facts.threshold) {
            return Advice.of(
                    "To repair this member's share, run on the other members: ",
                    Remedy.run("cluster shares repair").with(member.self().name()));
        }
        return facts.fitting.size() > facts.threshold
                ? Advice.of(
                        "The members will refresh their shares automatically. If this warning persists, run a refresh to"
                                + " see the cause: ",
                        Remedy.run("cluster shares refresh"))
                : Advice.of(
                        "A refresh needs one more member with a key share. Either add a member and repair its share, or run"
                                + " on each share holder: ",
                        Remedy.run("cluster shares reshare")
                                .with(
                                        "--threshold",
                                        facts.threshold,
                                        "--holders",
                                        String.join(",", facts.fitting),
                                        "--allow-no-spare"));
    }

    /** The chains on which this member withholds its share until its operator accepts a lowering. */
    public List<String> unacceptedLowerings() {
        return lowered().stream().map(state -> state.key().chainId()).toList();
    }

    private List<KeyState> lowered() {
        List<KeyState> lowered = new ArrayList<>();
        for (KeyState state : member.caughtUp() ? member.ledger().keys() : List.<KeyState>of()) {
            try {
                VerifiedKey own = keys.byId().get(state.key());
                if (own != null
                        && own.share().isPresent()
                        && !given.awaitsFirstShare(state.key(), own)
                        && given.standsAgainstLowering(state)) {
                    lowered.add(state);
                }
            } catch (IOException e) {
                LOG.debug("data/given-shares cannot be read, so this member provides no signature shares", e);
            }
        }
        return lowered;
    }
}
