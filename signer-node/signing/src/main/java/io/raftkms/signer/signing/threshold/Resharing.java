package io.raftkms.signer.signing.threshold;

import static io.raftkms.signer.signing.threshold.Plans.describe;
import static io.raftkms.signer.signing.threshold.Plans.holderIndices;
import static io.raftkms.signer.signing.threshold.Plans.index;
import static io.raftkms.signer.signing.threshold.Plans.members;
import static io.raftkms.signer.signing.threshold.Plans.names;
import static io.raftkms.signer.signing.threshold.Plans.receivers;
import static io.raftkms.signer.signing.threshold.Plans.requireWellFormed;
import static io.raftkms.signer.signing.threshold.Plans.step;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.files.ShareFile;
import io.raftkms.protocol.threshold.Dealing;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.ReceivedParts;
import io.raftkms.protocol.threshold.ReceivingKey;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Context;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Plan;
import io.raftkms.signer.signing.threshold.wire.ShareWire.PublicShare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reshare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Roster;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Terms;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This member's part in the resharing of one key. A refresh, a repair and a change of the threshold all use this
/// protocol (decision 0112). A [ReshareCoordinator] calls each step on all participants. The coordinator is not
/// trusted.
///
/// Steps:
///
/// | step    | action                                                                                                 |
/// |---------|--------------------------------------------------------------------------------------------------------|
/// | prepare | A receiver proves that it can write its files. A holder agrees to deal if the terms describe a refresh |
/// |         |   according to its own [ShareSurvey], or if its own operator has consented to them.                    |
/// | collect | A receiver fetches its encrypted part from each dealer, and checks it.                                 |
/// | store   | A receiver stores the new share together with its old shares. A newcomer first copies the holders'     |
/// |         |   records of signed positions.                                                                         |
/// | finish  | A member forgets the attempt, and deletes the shares that [ShareCleanUp] does not keep.                |
///
/// The attempt and the consent are kept only in memory. They change only on the thread that changes share files.
final class Resharing {
    /** Longer than the slowest step, in which a member waits for an unreachable member. */
    static final Duration STEP = Duration.ofSeconds(8);

    /** After this time, the coordinator of an attempt is assumed to have failed. */
    static final Duration ATTEMPT = STEP.multipliedBy(5);

    static final Duration CONSENT = Duration.ofMinutes(15);

    /**
     * Only a member that violates the protocol can cause this many generations to accumulate. They no longer count once
     * that member is removed.
     */
    static final int MOST_GENERATIONS = 16;

    private static final Logger LOG = LoggerFactory.getLogger(Resharing.class);

    private record Consent(Terms terms, long untilNanos) {}

    private static final class Attempt {
        final MemberId coordinator;
        final Plan plan;
        final long untilNanos;
        Optional<KeyShare> toDeal = Optional.empty();
        Optional<Dealing> dealing = Optional.empty();
        Optional<ReceivingKey> receivingKey = Optional.empty();
        Optional<KeyShare> received = Optional.empty();
        List<MemberId> dealers = List.of();

        Attempt(MemberId coordinator, Plan plan, long untilNanos) {
            this.coordinator = coordinator;
            this.plan = plan;
            this.untilNanos = untilNanos;
        }
    }

    private final ConsensusPublicKey key;
    private final Partners partners;
    private final ProvenHolders proofs;
    private final Rosters rosters;
    private final ShareRule rule;
    private final HostKeys hosts;
    private final ShareAudit audit;
    private final Context context;
    private final MemberId self;

    private volatile ReceivingKey newcomerKey;
    private Optional<ShareFile> lastWritten = Optional.empty();
    private Optional<Consent> consent = Optional.empty();
    /** Each operator command allows one share beyond {@link #MOST_GENERATIONS}, so no one else can fill the file. */
    private boolean storedSinceConsent;

    private Optional<Attempt> attempt = Optional.empty();

    Resharing(
            ConsensusPublicKey key,
            Partners partners,
            ProvenHolders proofs,
            Rosters rosters,
            ShareRule rule,
            HostKeys hosts,
            ShareAudit audit,
            Context context) {
        this.key = key;
        this.partners = partners;
        this.proofs = proofs;
        this.rosters = rosters;
        this.rule = rule;
        this.hosts = hosts;
        this.audit = audit;
        this.context = context;
        this.self = context.member().self();
        this.newcomerKey = ReceivingKey.draw(context.random());
    }

    /** The point to which dealers encrypt if this member has no matching share. */
    ByteString newcomerKey() {
        return newcomerKey.point();
    }

    /** Asks all members, and then continues on the thread that changes share files. */
    <T> CompletableFuture<T> survey(ShareKeyFile file, Function<ShareSurvey, T> then) {
        return survey(file, partners::askAll, then);
    }

    /**
     * @param askAll must send new queries, because replies from before this member stored a share could cause it to
     *     delete shares that are still needed
     */
    <T> CompletableFuture<T> survey(
            ShareKeyFile file,
            Supplier<CompletableFuture<Map<MemberId, Holding>>> askAll,
            Function<ShareSurvey, T> then) {
        List<KeyShare> own = file.shares();
        return askAll.get()
                .thenApplyAsync(
                        answers -> {
                            expire();
                            lastWritten.ifPresent(file::follow);
                            rosters.update(file.shares(), partners, proofs);
                            return then.apply(new ShareSurvey(self, own, partners.others(), answers, rosters, proofs));
                        },
                        context.files());
    }

    private void expire() {
        long now = context.nanoTime().getAsLong();
        attempt = attempt.filter(one -> now - one.untilNanos < 0);
        consent = consent.filter(one -> now - one.untilNanos < 0
                && receivers(one.terms).stream().allMatch(context.member().group()::isVoterWithKeys));
    }

    /**
     * Allows this member to deal on these terms. Must only be called for a command received on this member's own admin
     * socket. Fails if an invited newcomer's receiving key does not come from the host that the operator has confirmed.
     */
    CompletableFuture<Void> consent(Terms terms) {
        CompletableFuture<?>[] confirmed = members(terms.getNewcomersMap().keySet().stream()).stream()
                .filter(MemberId::isInvited)
                .map(newcomer -> requireConfirmedHost(newcomer, terms.getNewcomersOrThrow(newcomer.toString())))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(confirmed)
                .thenRunAsync(
                        () -> {
                            consent = Optional.of(
                                    new Consent(terms, context.nanoTime().getAsLong() + CONSENT.toNanos()));
                            storedSinceConsent = false;
                            report("consented", "the operator consented to new key shares: " + describe(terms));
                        },
                        context.files());
    }

    private CompletableFuture<Void> requireConfirmedHost(MemberId newcomer, ByteString receivingKey) {
        String name = newcomer.name();
        return partners.offer(newcomer, List.of(), false)
                .thenAcceptAsync(
                        reply -> {
                            ShareRefusal.unless(
                                    !reply.getProof().isEmpty(),
                                    name + " joined with an invitation, but shows no host fingerprint; its log"
                                            + " reports why it cannot use its host key");
                            ShareRefusal.unless(
                                    hosts.isConfirmed(newcomer, receivingKey, reply.getProof()),
                                    name + " does not prove that it runs on a host that you confirmed on this member;"
                                            + " repeat the command with --to and the host fingerprint that `"
                                            + Remedy.named("cluster cert show") + "` prints on " + name);
                        },
                        context.files());
    }

    CompletableFuture<Reply.Builder> answer(MemberId caller, ShareKeyFile file, Reshare call) {
        Plan plan = call.getPlan();
        return switch (call.getStep()) {
            case PREPARE -> survey(file, survey -> prepare(caller, file, plan, survey));
            case COLLECT -> during(plan, now -> collect(coordinatedBy(caller, now), call));
            case PART -> during(plan, now -> CompletableFuture.completedFuture(part(caller, now)));
            case STORE -> during(plan, now -> store(file, coordinatedBy(caller, now)));
            case POSITIONS ->
                during(
                        plan,
                        _ -> CompletableFuture.completedFuture(
                                Reply.newBuilder().addAllFloors(rule.positions(key))));
            case FINISH -> finish(caller, file, plan);
            case UNKNOWN, UNRECOGNIZED -> throw new ShareRefusal("it does not support this resharing step");
        };
    }

    private CompletableFuture<Reply.Builder> during(
            Plan plan, Function<Attempt, CompletableFuture<Reply.Builder>> step) {
        return CompletableFuture.completedFuture(plan)
                .thenComposeAsync(asked -> step.apply(running(asked)), context.files());
    }

    private Attempt running(Plan plan) {
        expire();
        return attempt.filter(one -> one.plan.equals(plan))
                .orElseThrow(() -> new ShareRefusal("it has restarted or has started a different resharing"));
    }

    private static Attempt coordinatedBy(MemberId caller, Attempt now) {
        ShareRefusal.unless(now.coordinator.equals(caller), "this resharing was started by a different member");
        return now;
    }

    private Reply.Builder prepare(MemberId caller, ShareKeyFile file, Plan plan, ShareSurvey survey) {
        Terms terms = plan.getTerms();
        requireWellFormed(plan);
        ShareRefusal.unless(
                plan.getGeneration() <= Plans.highestGeneration(context.clock()), "the generation number is too high");
        boolean consented = consent.filter(one -> one.terms.equals(terms)).isPresent();
        if (plan.getPurpose() == Plan.Purpose.AUTOMATIC_REFRESH) {
            ShareRefusal.unless(!isBusy(terms), "another resharing is in progress");
        }
        Attempt next = new Attempt(caller, plan, context.nanoTime().getAsLong() + ATTEMPT.toNanos());
        if (consented || isRefresh(terms, survey)) {
            next.toDeal = file.shares().stream()
                    .filter(share -> share.generation() == terms.getBase())
                    .findFirst();
        }
        if (terms.containsHolders(self.toString())) {
            next.receivingKey = Optional.of(ReceivingKey.of(namedShare(file, plan)));
            cleanUp(file, survey);
            long generations = file.shares().stream()
                    .filter(share -> rosters.formerHolders(List.of(share), context.member())
                            .isEmpty())
                    .count();
            ShareRefusal.unless(
                    (consented && !storedSinceConsent) || generations < MOST_GENERATIONS,
                    "its share file contains too many generations; check its audit log to see which member started"
                            + " them, and remove that member");
        } else if (terms.containsNewcomers(self.toString())) {
            ShareRefusal.unless(terms.getNewcomersOrThrow(self.toString()).equals(newcomerKey()), "it has restarted");
            next.receivingKey = Optional.of(newcomerKey);
        }
        if (next.receivingKey.isPresent()) {
            olderShares(file, plan);
            write(file, file.shares());
            rosters.requireWritable();
        }
        attempt = Optional.of(next);
        return Reply.newBuilder().setDeals(next.toDeal.isPresent());
    }

    /**
     * Whether a refresh on these terms would abort a running attempt, or invalidate the consent of this member's
     * operator.
     */
    boolean isBusy(Terms refresh) {
        return attempt.isPresent()
                || consent.filter(one -> one.terms.getBase() == refresh.getBase())
                        .isPresent();
    }

    private static boolean isRefresh(Terms terms, ShareSurvey survey) {
        try {
            return terms.getNewcomersCount() == 0 && terms.equals(survey.refresh());
        } catch (ShareRefusal _) {
            return false;
        }
    }

    private KeyShare namedShare(ShareKeyFile file, Plan plan) {
        return file.shares().stream()
                .filter(share -> share.index() == index(plan, self)
                        && share.publicShare()
                                .equals(plan.getTerms()
                                        .getHoldersOrThrow(self.toString())
                                        .getPoint()))
                .findFirst()
                .orElseThrow(() -> new ShareRefusal("its key share does not match the resharing plan"));
    }

    /**
     * Returns the old shares to keep together with the new share. All shares in a file have the same index. A newcomer
     * therefore discards its old shares if the dealers have signed a plan that assigns their index to a holder.
     */
    private List<KeyShare> olderShares(ShareKeyFile file, Plan plan) {
        List<KeyShare> own = file.shares();
        boolean newcomer = plan.getTerms().containsNewcomers(self.toString());
        if (own.isEmpty()
                || (newcomer
                        && holderIndices(plan.getTerms())
                                .contains(own.getFirst().index()))) {
            return List.of();
        }
        ShareRefusal.unless(
                plan.getGeneration() > own.getFirst().generation()
                        && own.getFirst().index() == index(plan, self),
                newcomer
                        ? "it cannot store the new key share together with its old share; stop that member, and"
                                + " replace "
                                + file.path() + " with a file created by " + Remedy.named("softsign empty-share")
                        : "another resharing stored a new share first");
        return own;
    }

    private Reply.Builder part(MemberId caller, Attempt now) {
        Plan plan = now.plan;
        Terms terms = plan.getTerms();
        KeyShare own = now.toDeal.orElseThrow(() -> new ShareRefusal("its operator has not consented to this plan"));
        ShareRefusal.unless(
                receivers(terms).contains(caller),
                "its resharing plan does not list the requesting" + " member as a receiver");
        if (now.dealing.isEmpty()) {
            Map<Integer, ByteString> points = new HashMap<>();
            terms.getHoldersMap().values().forEach(share -> points.put(share.getIndex(), share.getPoint()));
            terms.getNewcomersMap().forEach((id, point) -> points.put(plan.getNewcomerIndicesOrThrow(id), point));
            now.dealing =
                    Optional.of(Dealing.of(own, terms.getThreshold(), points, Plans.context(plan), context.random()));
            report(
                    "dealt",
                    "dealt the share of generation " + own.generation() + " for "
                            + describe(now.plan, now.coordinator));
        }
        Dealing dealing = now.dealing.orElseThrow();
        return Reply.newBuilder()
                .addAllCommitments(dealing.commitments())
                .setProof(dealing.proof())
                .setValue(dealing.parts().get(index(plan, caller)));
    }

    private CompletableFuture<Reply.Builder> collect(Attempt now, Reshare call) {
        Plan plan = now.plan;
        ReceivingKey receivingKey =
                now.receivingKey.orElseThrow(() -> new ShareRefusal("it is not a receiver in this" + " resharing"));
        int index = index(plan, self);
        List<MemberId> dealers = members(call.getDealersMap().keySet().stream());
        return on(dealers, step(Reshare.Step.PART, plan), STEP.dividedBy(2))
                .thenApplyAsync(
                        replies -> {
                            ReceivedParts parts = new ReceivedParts(
                                    receivingKey,
                                    Plans.context(plan),
                                    plan.getTerms().getThreshold(),
                                    index);
                            replies.forEach((from, reply) -> {
                                PublicShare dealer = call.getDealersOrThrow(from.toString());
                                try {
                                    parts.add(
                                            dealer.getIndex(),
                                            dealer.getPoint(),
                                            new Dealing(
                                                    reply.getCommitmentsList(),
                                                    reply.getProof(),
                                                    Map.of(index, reply.getValue())));
                                } catch (IllegalArgumentException e) {
                                    throw new ShareRefusal("dealer " + from.name()
                                            + " sent an invalid part of the new key share: " + e.getMessage());
                                }
                            });
                            now.received = Optional.of(parts.share(key, plan.getGeneration()));
                            now.dealers = dealers;
                            return Reply.newBuilder().setValue(parts.hash());
                        },
                        context.files());
    }

    private CompletableFuture<Reply.Builder> store(ShareKeyFile file, Attempt now) {
        KeyShare share = now.received.orElseThrow(
                () -> new ShareRefusal("it has not collected the parts of its new" + " key share"));
        now.received = Optional.empty();
        Terms terms = now.plan.getTerms();
        if (terms.containsHolders(self.toString())) {
            return CompletableFuture.completedFuture(store(file, now, share));
        }
        List<MemberId> holders = members(terms.getHoldersMap().keySet().stream());
        List<MemberId> asked =
                Stream.concat(holders.stream(), now.dealers.stream()).distinct().toList();
        return on(asked, step(Reshare.Step.POSITIONS, now.plan), STEP.dividedBy(2))
                .thenApplyAsync(
                        replies -> {
                            replies.forEach((holder, reply) -> rule.takeOver(key, holder, reply.getFloorsList()));
                            return store(file, running(now.plan), share);
                        },
                        context.files());
    }

    private Reply.Builder store(ShareKeyFile file, Attempt now, KeyShare share) {
        List<KeyShare> older = olderShares(file, now.plan);
        Terms terms = now.plan.getTerms();
        List<MemberId> receivers = receivers(terms);
        Roster.Builder roster = Roster.newBuilder()
                .addAllAbsent(terms.getAbsentList())
                .setNoSpare(receivers.size() == terms.getThreshold());
        receivers.stream().filter(one -> !one.equals(self)).forEach(other -> roster.addReceivers(other.toString()));
        rosters.put(share, roster, older);
        write(file, Stream.concat(Stream.of(share), older.stream()).toList());
        storedSinceConsent = true;
        // This invalidates every consent that was given while this member lacked the share.
        newcomerKey = ReceivingKey.draw(context.random());
        now.receivingKey = Optional.empty();
        report(
                "stored",
                "stored share " + share.index() + ", dealt by " + String.join(", ", names(now.dealers)) + ", for "
                        + describe(now.plan, now.coordinator));
        return Reply.newBuilder();
    }

    private CompletableFuture<Reply.Builder> finish(MemberId caller, ShareKeyFile file, Plan plan) {
        return CompletableFuture.runAsync(
                        () -> attempt =
                                attempt.filter(one -> !(one.coordinator.equals(caller) && one.plan.equals(plan))),
                        context.files())
                .thenCompose(_ -> file.shares().size() < 2
                        ? CompletableFuture.completedFuture(Reply.newBuilder())
                        : survey(file, survey -> {
                            cleanUp(file, survey);
                            return Reply.newBuilder();
                        }));
    }

    /**
     * Deletes the shares that are no longer needed. A running attempt can continue, because it keeps its data in
     * memory.
     */
    void cleanUp(ShareKeyFile file, ShareSurvey survey) {
        List<KeyShare> own = file.shares();
        if (own.size() < 2 || !own.equals(survey.own())) {
            return;
        }
        List<KeyShare> kept = ShareCleanUp.kept(survey);
        if (kept.size() < own.size()) {
            write(file, kept);
            own.stream()
                    .filter(share -> !kept.contains(share))
                    .forEach(share -> report("deleted", "deleted the share of generation " + share.generation()));
        }
    }

    private void write(ShareKeyFile file, List<KeyShare> shares) {
        try {
            lastWritten = Optional.of(file.store(shares, context.random()));
        } catch (KeyFaultException e) {
            throw new ShareRefusal(e.getMessage());
        }
    }

    void report(String action, String detail) {
        LOG.info("key {}: {}", ConsensusAddress.of(key), detail);
        audit.record(action, key, detail);
    }

    /** Calls a step on all of these members, and waits for all of them. Fails if one refuses or does not answer. */
    CompletableFuture<Map<MemberId, Reply>> on(List<MemberId> members, Reshare.Builder step, Duration deadline) {
        Map<MemberId, Reply> replies = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(members.stream()
                        .map(one -> partners.call(one, Call.newBuilder().setReshare(step), deadline)
                                .thenAccept(reply -> replies.put(one, reply)))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> replies);
    }
}
