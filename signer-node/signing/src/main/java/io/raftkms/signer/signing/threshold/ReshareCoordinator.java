package io.raftkms.signer.signing.threshold;

import static io.raftkms.signer.signing.threshold.Plans.members;
import static io.raftkms.signer.signing.threshold.Plans.names;
import static io.raftkms.signer.signing.threshold.Plans.receivers;
import static io.raftkms.signer.signing.threshold.Plans.step;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.threshold.Partners.Circle;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Context;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Plan;
import io.raftkms.signer.signing.threshold.wire.ShareWire.PublicShare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reshare;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Terms;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates a {@link Resharing} of one key. It runs on the operator's command, or automatically to finish a failed
 * attempt or to invalidate the share of a removed member. Apart from the checks before this member's own consent,
 * safety does not depend on this class.
 *
 * <p>All futures fail with {@link ShareRefusal}.
 */
final class ReshareCoordinator {
    private static final Logger LOG = LoggerFactory.getLogger(ReshareCoordinator.class);

    /** Each member waits this much longer than the previous member, so that automatic refreshes do not collide. */
    private static final Duration STAGGER = Duration.ofMillis(1500);

    /**
     * How long an old holder must have been silent before a newcomer gets a share. Until the nonces of its last
     * signature shares expire, an intruder on the leader could complete one vote with the old shares, and a conflicting
     * vote with the new shares. A removed member exits at its next hello, for which this adds a margin.
     */
    static final Duration DEPARTURE = ShareGiving.NONCE_LIFE.plusSeconds(5);

    private static final Duration FIRST_RETRY = Duration.ofSeconds(3);
    static final Duration LAST_RETRY = Duration.ofMinutes(2);

    private final RepeatedFailures failures = new RepeatedFailures();
    private final Resharing resharing;
    private final Partners partners;
    private final Rosters rosters;
    private final Context context;
    private final Executor waiting;
    private final MemberId self;
    private final AtomicBoolean refreshing = new AtomicBoolean();

    /**
     * The time since which an automatic refresh has been needed and possible. Only {@link #check} uses this field and
     * the next.
     */
    private OptionalLong wantedSince = OptionalLong.empty();

    private Duration retry = Duration.ZERO;

    /** @param waiting the executor whose threads block while waiting for the other members */
    ReshareCoordinator(Resharing resharing, Partners partners, Rosters rosters, Context context, Executor waiting) {
        this.resharing = resharing;
        this.partners = partners;
        this.rosters = rosters;
        this.context = context;
        this.waiting = waiting;
        this.self = context.member().self();
    }

    /** Gives every holder a new share, and fails unless all old shares are deleted. */
    CompletableFuture<Reshared> refresh(ShareKeyFile file) {
        return command(file, survey -> {
            for (MemberId other : survey.others()) {
                ShareRefusal.unless(
                        survey.answer(other)
                                .filter(one -> one.getKind() == Holding.Kind.WHOLE_KEY)
                                .isEmpty(),
                        other.name() + " has the whole key");
            }
            Terms terms = survey.refresh();
            for (MemberId other : survey.others()) {
                ShareRefusal.unless(
                        terms.containsHolders(other.toString())
                                || !survey.isMeantToHold(other, survey.base().own())
                                || survey.answer(other)
                                        .filter(one -> one.getPublicSharesCount() > 0)
                                        .isEmpty(),
                        "the key share of " + other.name() + " does not match; repair that member instead, which also"
                                + " refreshes all shares");
            }
            return refresh(survey, terms, Plan.Purpose.REFRESH);
        });
    }

    private Reshared refresh(ShareSurvey survey, Terms terms, Plan.Purpose purpose) {
        Reshared done = run(survey, terms, purpose);
        ShareRefusal.unless(
                done.missing() == 0,
                "this member does not have the latest share generation, or some members cannot reach each other; run"
                        + " the command on another member");
        ShareRefusal.unless(
                done.settled(), "the new key shares are stored, but some members have not deleted their old share yet");
        return done;
    }

    /** Consents to giving a member a key share, and creates the share if enough holders have consented. */
    CompletableFuture<Reshared> repair(ShareKeyFile file, String name) {
        return afterDepartures(file, survey -> {
            ShareRefusal.unless(!name.equals(self.name()), "run this command on other members, not on " + name);
            MemberId newcomer = named(name);
            Terms terms = survey.repair(newcomer);
            boolean fits = terms.containsHolders(newcomer.toString())
                    && survey.base().others().containsKey(newcomer);
            for (MemberId holder : members(terms.getHoldersMap().keySet().stream())) {
                // If all members are reachable, the automatic refresh includes a holder that missed a generation.
                boolean current = holder.equals(self) || survey.base().others().containsKey(holder);
                ShareRefusal.unless(
                        !fits || current || terms.getAbsentCount() == 0,
                        name + " already has its key share, but " + holder.name() + " missed that generation; on "
                                + terms.getThreshold() + " other share holders, run: "
                                + Remedy.run("cluster shares repair").with(holder.name()));
            }
            return fits ? unchanged(survey, terms) : consentAndRun(survey, terms, Plan.Purpose.REPAIR);
        });
    }

    /**
     * Consents to a threshold and a set of holders, and creates their shares if enough current holders have consented.
     */
    CompletableFuture<Reshared> reshare(ShareKeyFile file, int threshold, List<String> names) {
        return afterDepartures(file, survey -> {
            Set<MemberId> holders = names.stream().map(this::named).collect(Collectors.toSet());
            context.member()
                    .leadership()
                    .leader()
                    .filter(leader -> !holders.contains(leader))
                    .ifPresent(leader -> {
                        throw new ShareRefusal(leader.name()
                                + " is the leader and would be unable to sign without a key share; first run: "
                                + Remedy.local("cluster transfer").with("--to", names.getFirst()));
                    });
            Terms terms = survey.reshare(threshold, holders);
            KeyShare own = survey.base().own();
            requireNoExchange(survey.base(), terms);
            boolean asWanted = own.threshold() == threshold
                    && holders.contains(self)
                    && terms.getNewcomersCount() == 0
                    && survey.roster(own).getReceiversList().stream().allMatch(terms::containsHolders)
                    && isSettled(survey, terms);
            return asWanted ? unchanged(survey, terms) : consentAndRun(survey, terms, Plan.Purpose.RESHARE);
        });
    }

    /** A holder that is left out keeps its share, so beside a newcomer, 3 of 4 would have five holders. */
    private void requireNoExchange(Circle base, Terms terms) {
        List<MemberId> receivers = receivers(terms);
        List<MemberId> leftOut = Stream.concat(Stream.of(self), base.others().keySet().stream())
                .filter(holder -> !receivers.contains(holder))
                .toList();
        boolean isHigh = base.own().threshold() > 2
                && 2 * base.own().threshold() > base.others().size() + 2
                && 2 * terms.getThreshold() > receivers.size() + 1;
        ShareRefusal.unless(
                !isHigh || leftOut.isEmpty() || terms.getNewcomersCount() == 0,
                "the old share of " + String.join(", ", names(leftOut)) + " would sign beside the new shares, which"
                        + " would let a compromised leader double-sign; use " + Remedy.named("cluster replace")
                        + " instead");
    }

    /** As {@link #command}, after {@link #DEPARTURE}. A threshold of 2 has no protection that a wait could keep. */
    private CompletableFuture<Reshared> afterDepartures(ShareKeyFile file, Function<ShareSurvey, Reshared> work) {
        return command(file, survey -> {
            Duration silence = survey.own().stream()
                    .filter(share -> share.threshold() > 2)
                    .flatMap(share -> survey.roster(share).getReceiversList().stream())
                    .map(MemberId::parse)
                    .filter(holder -> survey.answer(holder).isEmpty())
                    .map(partners::silence)
                    .min(Duration::compareTo)
                    .orElse(DEPARTURE);
            if (silence.compareTo(DEPARTURE) >= 0) {
                return work.apply(survey);
            }
            Executor later =
                    CompletableFuture.delayedExecutor(DEPARTURE.minus(silence).toNanos(), TimeUnit.NANOSECONDS);
            CompletableFuture.runAsync(() -> {}, later).join();
            return work.apply(resharing.survey(file, Function.identity()).join());
        });
    }

    private MemberId named(String name) {
        return context.member()
                .group()
                .named(name)
                .map(MemberSettings.Member::id)
                .filter(context.member().group()::isVoterWithKeys)
                .orElseThrow(() -> new ShareRefusal("there is no member named " + name
                        + " that can hold a key share; add the member first. Witnesses and listeners cannot hold key"
                        + " shares"));
    }

    /** The survey begins only when a thread is free, so that its result is current. */
    private CompletableFuture<Reshared> command(ShareKeyFile file, Function<ShareSurvey, Reshared> work) {
        return CompletableFuture.supplyAsync(
                () -> work.apply(resharing.survey(file, Function.identity()).join()), waiting);
    }

    private static boolean isSettled(ShareSurvey survey, Terms terms) {
        return survey.own().size() == 1
                && receivers(terms).stream()
                        .flatMap(one -> survey.answer(one).stream())
                        .allMatch(one -> one.getPublicSharesCount() == 1);
    }

    private Reshared unchanged(ShareSurvey survey, Terms terms) {
        return result(plan(survey, terms).build(), 0, terms.getBase(), List.of(), isSettled(survey, terms));
    }

    private Reshared consentAndRun(ShareSurvey survey, Terms terms, Plan.Purpose purpose) {
        resharing.consent(terms).join();
        return run(survey, terms, purpose);
    }

    private Reshared run(ShareSurvey survey, Terms terms, Plan.Purpose purpose) {
        Plan plan = plan(survey, terms).setPurpose(purpose).build();
        Circle base = survey.base();
        List<MemberId> receivers = receivers(terms);
        List<MemberId> leaving = Stream.concat(Stream.of(self), base.others().keySet().stream())
                .filter(one -> !receivers.contains(one))
                .toList();
        List<MemberId> dealers;
        Map<MemberId, Reply> finished;
        try {
            Map<MemberId, Reply> prepared = new HashMap<>(onAll(receivers, step(Reshare.Step.PREPARE, plan)));
            prepared.putAll(onWilling(leaving, step(Reshare.Step.PREPARE, plan)));
            dealers = dealers(survey, prepared);
            if (dealers.size() == base.own().threshold()) {
                deal(survey, plan, dealers);
            }
        } catch (RuntimeException e) {
            resharing.report(
                    "failed", "generation " + plan.getGeneration() + " was not completed: " + ShareRefusal.reason(e));
            throw e;
        } finally {
            finished = onWilling(
                    Stream.concat(receivers.stream(), leaving.stream()).toList(), step(Reshare.Step.FINISH, plan));
        }
        boolean settled = receivers.stream()
                .map(one ->
                        finished.getOrDefault(one, Reply.getDefaultInstance()).getHolding())
                .allMatch(holding -> holding.getPublicSharesMap().keySet().equals(Set.of(plan.getGeneration())));
        int missing = base.own().threshold() - dealers.size();
        return result(plan, missing, missing == 0 ? plan.getGeneration() : terms.getBase(), dealers, settled);
    }

    /** Selects the dealers, starting with this member. Their number is at most the old threshold. */
    private List<MemberId> dealers(ShareSurvey survey, Map<MemberId, Reply> prepared) {
        Predicate<MemberId> deals =
                one -> prepared.containsKey(one) && prepared.get(one).getDeals();
        return Stream.concat(
                        Stream.of(self).filter(deals),
                        survey.base().distinct(survey.others().stream().filter(deals)).stream())
                .limit(survey.base().own().threshold())
                .toList();
    }

    private void deal(ShareSurvey survey, Plan plan, List<MemberId> dealers) {
        Terms terms = plan.getTerms();
        Reshare.Builder collect = step(Reshare.Step.COLLECT, plan);
        for (MemberId dealer : dealers) {
            ByteString publicShare = dealer.equals(self)
                    ? survey.base().own().publicShare()
                    : survey.base().publicShare(dealer);
            collect.putDealers(
                    dealer.toString(),
                    PublicShare.newBuilder()
                            .setIndex(survey.index(dealer))
                            .setPoint(publicShare)
                            .build());
        }
        long hashes = onAll(receivers(terms), collect).values().stream()
                .map(Reply::getValue)
                .distinct()
                .count();
        ShareRefusal.unless(
                hashes == 1,
                "the members report different commitments from the dealers " + String.join(", ", names(dealers)));
        onAll(receivers(terms), step(Reshare.Step.STORE, plan));
    }

    private Map<MemberId, Reply> onAll(List<MemberId> members, Reshare.Builder step) {
        return resharing.on(members, step, Resharing.STEP).join();
    }

    /** Leaves out the members that refuse or do not answer. */
    private Map<MemberId, Reply> onWilling(List<MemberId> members, Reshare.Builder step) {
        Map<MemberId, Reply> replies = new HashMap<>();
        members.stream()
                .map(one -> resharing.on(List.of(one), step, Resharing.STEP).exceptionally(_ -> Map.of()))
                .toList()
                .forEach(reply -> replies.putAll(reply.join()));
        return replies;
    }

    private Plan.Builder plan(ShareSurvey survey, Terms terms) {
        byte[] id = new byte[16];
        context.random().nextBytes(id);
        Plan.Builder plan =
                Plan.newBuilder().setId(ByteString.copyFrom(id)).setTerms(terms).setGeneration(nextGeneration(survey));
        Set<Integer> taken = new HashSet<>(Plans.holderIndices(terms));
        Iterator<Integer> free = freeIndices(survey).iterator();
        for (MemberId newcomer : members(terms.getNewcomersMap().keySet().stream())) {
            int present = survey.index(newcomer);
            plan.putNewcomerIndices(newcomer.toString(), present != 0 && taken.add(present) ? present : free.next());
        }
        return plan;
    }

    private long nextGeneration(ShareSurvey survey) {
        long newest = survey.own().getFirst().generation();
        return 1
                + survey.others().stream()
                        .flatMap(other -> survey.answer(other).stream())
                        .flatMap(one -> one.getPublicSharesMap().keySet().stream())
                        .filter(generation -> generation < Plans.highestGeneration(context.clock()))
                        .reduce(newest, Math::max);
    }

    /**
     * Returns the free indices, lowest first. If a member has never responded, the low indices come last, because that
     * member may hold one of them.
     */
    private IntStream freeIndices(ShareSurvey survey) {
        Set<Integer> taken = new HashSet<>(Set.of(survey.index(self)));
        boolean allKnown = true;
        for (MemberId other : survey.others()) {
            Optional<Holding> known = survey.answer(other).or(() -> partners.holding(other));
            allKnown &= known.isPresent();
            known.ifPresent(holding -> taken.add(holding.getIndex()));
        }
        int skipped =
                allKnown ? 0 : Math.max(Collections.max(taken), survey.others().size() + 1);
        return IntStream.range(0, KeyShare.HIGHEST_INDEX)
                .map(i -> Math.floorMod(skipped + i, KeyShare.HIGHEST_INDEX) + 1)
                .filter(index -> !taken.contains(index));
    }

    private Reshared result(Plan plan, int missing, long generation, List<MemberId> dealers, boolean settled) {
        Map<String, Integer> holders = new TreeMap<>();
        receivers(plan.getTerms()).forEach(holder -> holders.put(holder.name(), Plans.index(plan, holder)));
        List<String> newcomers = context.member().group().members().stream()
                .filter(one -> plan.getTerms().containsNewcomers(one.id().toString()))
                .map(one -> one.id() + " at " + one.host() + ":" + one.peerPort())
                .sorted()
                .toList();
        List<String> absent = names(members(plan.getTerms().getAbsentList().stream()));
        return new Reshared(
                missing,
                generation,
                plan.getTerms().getThreshold(),
                holders,
                newcomers,
                names(dealers),
                absent,
                settled);
    }

    /**
     * Deletes the shares that are no longer needed, and refreshes if that is not enough. Runs on the thread that changes
     * share files.
     */
    CompletableFuture<?> check(ShareKeyFile file, ShareSurvey survey) {
        resharing.cleanUp(file, survey);
        if (refreshing.get() || !isRefreshDue(file, survey)) {
            return CompletableFuture.completedFuture(null);
        }
        refreshing.set(true);
        return command(
                        file,
                        fresh -> needsRefresh(file)
                                ? refresh(fresh, fresh.refresh(), Plan.Purpose.AUTOMATIC_REFRESH)
                                : null)
                .whenComplete((_, failure) -> {
                    refreshing.set(false);
                    if (failure == null) {
                        failures.end(file.publicKey());
                    } else if (failures.isNew(file.publicKey(), ShareRefusal.reason(failure))) {
                        LOG.warn(
                                "{} the automatic refresh of key {} failed and will be retried: {}",
                                MessageCode.SHARES_NOT_RENEWED,
                                ConsensusAddress.of(file.publicKey()),
                                ShareRefusal.reason(failure));
                    }
                });
    }

    private boolean needsRefresh(ShareKeyFile file) {
        return file.shares().size() > 1
                || !rosters.formerHolders(file.shares(), context.member()).isEmpty();
    }

    private boolean isRefreshDue(ShareKeyFile file, ShareSurvey survey) {
        boolean needed = needsRefresh(file);
        retry = needed ? retry : Duration.ZERO;
        if (!needed || !canRefresh(survey)) {
            wantedSince = OptionalLong.empty();
            return false;
        }
        long now = context.nanoTime().getAsLong();
        wantedSince = OptionalLong.of(wantedSince.orElse(now));
        long before = survey.others().stream()
                .filter(other -> other.name().compareTo(self.name()) < 0)
                .count();
        if (now - wantedSince.orElseThrow()
                <= STAGGER.multipliedBy(before).plus(retry).toNanos()) {
            return false;
        }
        wantedSince = OptionalLong.empty();
        retry = Collections.min(List.of(retry.multipliedBy(2).plus(FIRST_RETRY), LAST_RETRY));
        return true;
    }

    private boolean canRefresh(ShareSurvey survey) {
        try {
            return !resharing.isBusy(survey.refresh());
        } catch (ShareRefusal _) {
            return false;
        }
    }
}
