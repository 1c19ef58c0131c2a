package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.MemberId;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.protocol.threshold.Shares;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.threshold.Partners.Circle;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Refreshed;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Repaired;
import io.raftkms.signer.signing.threshold.ThresholdKeys.Surroundings;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Plan;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refreshes the shares of one key, and repairs a lost one, while the cluster signs. The key is never put together. The
 * member that the operator asked makes a {@link Plan} and tells the others each step; secret parts go directly from the
 * member that drew them to the member that they are for.
 *
 * <table>
 * <caption>Steps</caption>
 * <tr><th><th>refresh<th>repair
 * <tr><td>begin<td>every holder deals shares of zero<td>every helper draws masks for the other helpers
 * <tr><td>collect<td>every holder fetches its parts, and stores the new share beside the old one
 *     <td>the newcomer fetches a part from each helper, which fetches its masks first
 * <tr><td>settle<td>every holder deletes its old share<td>
 * </table>
 *
 * <p>No member has to trust another one, and an end at any step loses nothing (decision 0112):
 *
 * <ul>
 *   <li>A member gives a part only for the very plan that it has begun.
 *   <li>It deletes a share only after it has heard from every other member itself that all holders have stored a newer
 *       generation, that those shares fit, and that they are more than the threshold, since one may be a false claim.
 *   <li>A helper gives its part of a repair only to the member that its own operator has named. The repair begins with a
 *       refresh without that member, so a share that it only pretends to have lost does not fit the new one.
 * </ul>
 */
final class ShareRenewal {
    private static final Logger LOG = LoggerFactory.getLogger(ShareRenewal.class);

    private static final Duration STEP = Duration.ofSeconds(4);
    private static final Duration CONSENT = Duration.ofMinutes(15);
    /** Each refresh that fails after its first step leaves one more generation, until one succeeds. */
    private static final int MOST_GENERATIONS = 32;
    /** Members can differ by the refreshes that failed. A longer step could use up all numbers. */
    private static final int LONGEST_STEP = 1000;

    /** @param drawn for each member of the plan its part of a refresh, or its mask of a repair */
    private record Begun(Plan plan, KeyShare own, Map<String, ByteString> drawn) {}

    private final Partners partners;
    private final ShareRule rule;
    private final Surroundings around;
    private final MemberId self;
    /** Until when each member may get a part of a repair. */
    private final Map<MemberId, Long> consents = new ConcurrentHashMap<>();

    private volatile Begun begun;

    ShareRenewal(Partners partners, ShareRule rule, Surroundings around) {
        this.rule = rule;
        this.partners = partners;
        this.around = around;
        this.self = around.member().self();
    }

    /** Gives every holder a new share. Fails with {@link ShareRefusal}. */
    CompletableFuture<Refreshed> refresh(ShareKeyFile own) {
        return partners.askAll().thenComposeAsync(holdings -> refresh(own, holdings), around.files());
    }

    private CompletableFuture<Refreshed> refresh(ShareKeyFile own, Map<MemberId, Holding> holdings) {
        Circle base = everyHolder(own, holdings);
        Plan plan = plan(base, base.others().keySet())
                .setNextGeneration(nextGeneration(own, holdings))
                .build();
        return storeNextGeneration(plan)
                .thenCompose(all -> onAll(plan, Call.newBuilder().setSettle(true)))
                .thenApply(replies -> {
                    ShareRefusal.unless(
                            replies.stream()
                                    .noneMatch(one -> one.getHolding().containsPublicShares(plan.getGeneration())),
                            "the new shares do not fit together, so the old ones stay");
                    return new Refreshed(plan.getNextGeneration(), names(plan));
                });
    }

    private CompletableFuture<List<Reply>> storeNextGeneration(Plan plan) {
        return onAll(plan, Call.newBuilder().setBegin(plan))
                .thenCompose(all -> onAll(plan, Call.newBuilder().setCollect(plan)));
    }

    private static long nextGeneration(ShareKeyFile own, Map<MemberId, Holding> holdings) {
        long newest = own.shares().get(0).generation();
        return 1
                + holdings.values().stream()
                        .flatMap(one -> one.getPublicSharesMap().keySet().stream())
                        .filter(generation -> generation < newest + LONGEST_STEP / 2)
                        .reduce(newest, Math::max);
    }

    /** The newest generation that every member with a share has, if all members have answered. */
    private Circle everyHolder(ShareKeyFile own, Map<MemberId, Holding> holdings) {
        ShareRefusal.unless(!own.shares().isEmpty(), ShareStatus.noShare(self, own));
        for (MemberId other : partners.others()) {
            ShareRefusal.unless(
                    holdings.containsKey(other), other.name() + " does not answer, and every member is needed");
            ShareRefusal.unless(
                    holdings.get(other).getKind() != Holding.Kind.WHOLE_KEY, other.name() + " has the whole key");
        }
        Set<MemberId> holders = new HashSet<>(holdings.keySet());
        holders.removeIf(other -> holdings.get(other).getPublicSharesCount() == 0);
        ShareRefusal.unless(
                holders.size() >= own.threshold(),
                "a refresh needs more than " + own.threshold()
                        + " members with shares, so that no single one can destroy the key");
        return own.shares().stream()
                .map(share -> Partners.circle(share, holdings))
                .filter(circle -> circle.distinct(holders.stream()).size() == holders.size())
                .findFirst()
                .orElseThrow(() -> new ShareRefusal(
                        "not all shares fit together; raftkms cluster status names the member that needs a repair"));
    }

    /**
     * Allows a repair here, and makes it if enough members allow it. Fails with {@link ShareRefusal}.
     *
     * @param newcomer the member that gets a share
     */
    CompletableFuture<Repaired> repair(ShareKeyFile own, MemberId newcomer) {
        return partners.askAll().thenComposeAsync(holdings -> repair(own, newcomer, holdings), around.files());
    }

    private CompletableFuture<Repaired> repair(ShareKeyFile own, MemberId newcomer, Map<MemberId, Holding> holdings) {
        ShareRefusal.unless(!own.shares().isEmpty(), ShareStatus.noShare(self, own));
        Holding lacking = holdings.get(newcomer);
        ShareRefusal.unless(lacking != null, newcomer.name() + " does not answer; start it first");
        ShareRefusal.unless(
                lacking.getKind() == Holding.Kind.SHARE_FILE && lacking.getThreshold() == own.threshold(),
                newcomer.name() + " has no [[providers.threshold]] for this key with threshold " + own.threshold());
        List<MemberId> others = partners.others().stream()
                .filter(other -> !other.equals(newcomer))
                .toList();
        String tooFew = "a repair needs " + own.threshold()
                + " other running members with shares that fit, and this member must be one of them";
        Circle newest = own.shares().stream()
                .map(share -> Partners.circle(share, holdings))
                .filter(circle -> circle.distinct(others.stream()).size() >= own.threshold() - 1)
                .findFirst()
                .orElseThrow(() -> new ShareRefusal(tooFew));
        if (newest.distinct(Stream.concat(others.stream(), Stream.of(newcomer))).contains(newcomer)) {
            return CompletableFuture.completedFuture(new Repaired(true, lacking.getIndex(), List.of(), 0));
        }
        consents.put(newcomer, around.nanoTime().getAsLong() + CONSENT.toNanos());
        LOG.warn("the operator allows a share for {} to be made from this member's", newcomer.name());
        List<MemberId> holders = newest.distinct(others.stream());
        List<MemberId> helpers = holders.stream()
                .filter(other -> holdings.get(other).getMayRepairList().contains(newcomer.toString()))
                .limit(own.threshold() - 1L)
                .toList();
        long next = nextGeneration(own, holdings);
        int index = freeIndex(newest.own(), newcomer, holdings);
        Plan plan = plan(newest, helpers)
                .setGeneration(next)
                .setNewcomer(newcomer.toString())
                .setNewcomerIndex(index)
                .build();
        int missing = own.threshold() - plan.getHoldersCount();
        if (missing > 0) {
            return CompletableFuture.completedFuture(new Repaired(false, 0, names(plan), missing));
        }
        return storeNextGeneration(plan(newest, holders).setNextGeneration(next).build())
                .thenCompose(all -> onAll(plan, Call.newBuilder().setBegin(plan)))
                .thenCompose(all -> partners.call(newcomer, Call.newBuilder().setCollect(plan), STEP.multipliedBy(2)))
                .thenApply(stored -> new Repaired(true, index, names(plan), 0));
    }

    /** The lowest one, unless a member that does not answer may have it. */
    private int freeIndex(KeyShare own, MemberId newcomer, Map<MemberId, Holding> holdings) {
        Set<Integer> taken = new HashSet<>(Set.of(own.index()));
        boolean allKnown = true;
        for (MemberId other : partners.others()) {
            Optional<Holding> known = Optional.ofNullable(holdings.get(other)).or(() -> partners.holding(other));
            allKnown &= known.isPresent();
            known.filter(any -> !other.equals(newcomer)).ifPresent(holding -> taken.add(holding.getIndex()));
        }
        int first = allKnown
                ? 1
                : Math.max(Collections.max(taken), partners.others().size()) + 1;
        return IntStream.iterate(first, index -> index + 1)
                .filter(index -> !taken.contains(index))
                .findFirst()
                .orElseThrow();
    }

    private Plan.Builder plan(Circle circle, Collection<MemberId> others) {
        byte[] id = new byte[16];
        around.random().nextBytes(id);
        Plan.Builder plan = Plan.newBuilder()
                .setId(ByteString.copyFrom(id))
                .setGeneration(circle.own().generation())
                .putHolders(self.toString(), circle.own().index());
        others.forEach(other ->
                plan.putHolders(other.toString(), circle.others().get(other).getIndex()));
        return plan;
    }

    private static List<MemberId> members(Plan plan) {
        return plan.getHoldersMap().keySet().stream()
                .sorted()
                .map(MemberId::parse)
                .toList();
    }

    private static List<String> names(Plan plan) {
        return members(plan).stream().map(MemberId::name).toList();
    }

    private CompletableFuture<List<Reply>> onAll(Plan plan, Call.Builder call) {
        return on(members(plan), call);
    }

    private CompletableFuture<List<Reply>> on(List<MemberId> members, Call.Builder call) {
        List<CompletableFuture<Reply>> replies =
                members.stream().map(one -> partners.call(one, call, STEP)).toList();
        return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> replies.stream().map(CompletableFuture::join).toList());
    }

    /** The members whose repair the operator has allowed here. */
    List<String> mayRepair() {
        consents.values().removeIf(until -> around.nanoTime().getAsLong() - until > 0);
        return consents.keySet().stream().map(MemberId::toString).sorted().toList();
    }

    /** The first step, on a holder. Writes a file. */
    void begin(MemberId caller, ShareKeyFile file, Plan plan) {
        // So the newcomer of a repair cannot choose its own share.
        ShareRefusal.unless(plan.containsHolders(caller.toString()), "it takes a plan only from one of its holders");
        KeyShare own = ThresholdKeys.share(file, plan.getGeneration());
        ShareRefusal.unless(plan.getHoldersOrDefault(self.toString(), 0) == own.index(), "it has another share");
        Map<String, ByteString> drawn = new HashMap<>();
        if (plan.getNewcomer().isEmpty()) {
            requireNew(file, plan);
            // If one member cannot write its file, none stores a share that will never be used.
            store(file, file.shares());
            Map<Integer, ByteString> parts =
                    Shares.refreshParts(own, plan.getHoldersMap().values(), around.random());
            plan.getHoldersMap().forEach((holder, index) -> drawn.put(holder, parts.get(index)));
        } else {
            requireConsent(plan);
            plan.getHoldersMap().keySet().stream()
                    .filter(helper -> !helper.equals(self.toString()))
                    .forEach(helper -> drawn.put(helper, Shares.repairMask(own, around.random())));
        }
        begun = new Begun(plan, own, Map.copyOf(drawn));
    }

    private static void requireNew(ShareKeyFile file, Plan plan) {
        ShareRefusal.unless(plan.getNextGeneration() > file.shares().get(0).generation(), "another refresh was faster");
        ShareRefusal.unless(
                plan.getNextGeneration() - file.shares().get(0).generation() <= LONGEST_STEP,
                "the generation is too high");
        ShareRefusal.unless(file.shares().size() < MOST_GENERATIONS, "its file has too many unfinished refreshes");
    }

    private void requireConsent(Plan plan) {
        ShareRefusal.unless(
                mayRepair().contains(plan.getNewcomer()) && !plan.containsHolders(plan.getNewcomer()),
                "its operator has not allowed this repair");
    }

    private Begun begun(Plan plan) {
        Begun now = begun;
        ShareRefusal.unless(now != null && now.plan.equals(plan), "it has restarted, or begun another renewal");
        return now;
    }

    /** What this member has drawn for the caller; or its part of a repair, once, if the caller is the newcomer. */
    CompletableFuture<Reply.Builder> part(MemberId caller, Plan plan) {
        Begun now = begun(plan);
        if (!caller.toString().equals(plan.getNewcomer())) {
            ShareRefusal.unless(now.drawn.containsKey(caller.toString()), "it has no part for this member");
            return CompletableFuture.completedFuture(Reply.newBuilder().setValue(now.drawn.get(caller.toString())));
        }
        requireConsent(plan);
        List<MemberId> others =
                members(plan).stream().filter(one -> !one.equals(self)).toList();
        return on(others, Call.newBuilder().setPart(plan)).thenApply(masks -> {
            ShareRefusal.unless(consents.remove(caller) != null, "it has given its part already");
            LOG.warn("gave {} a part of its share", caller.name());
            return Reply.newBuilder()
                    .addAllFloors(rule.floors(now.own.publicKey()))
                    .setValue(Shares.repairPart(
                            now.own,
                            plan.getHoldersMap().values(),
                            plan.getNewcomerIndex(),
                            now.drawn.values(),
                            values(masks)));
        });
    }

    private static List<ByteString> values(List<Reply> replies) {
        return replies.stream().map(Reply::getValue).toList();
    }

    /** The second step: fetches the parts, and stores the share that they give. */
    CompletableFuture<Void> collect(ShareKeyFile file, Plan plan) {
        if (plan.getNewcomer().isEmpty()) {
            KeyShare own = begun(plan).own;
            return onAll(plan, Call.newBuilder().setPart(plan))
                    .thenAcceptAsync(parts -> storeRefreshed(file, own, plan, parts), around.files());
        }
        ShareRefusal.unless(
                plan.getNewcomer().equals(self.toString())
                        && !plan.containsHolders(self.toString())
                        && plan.getHoldersCount() == file.threshold(),
                "it takes a share only from " + file.threshold() + " other members");
        return onAll(plan, Call.newBuilder().setPart(plan))
                .thenAcceptAsync(parts -> storeRepaired(file, plan, parts), around.files());
    }

    private void storeRefreshed(ShareKeyFile file, KeyShare own, Plan plan, List<Reply> parts) {
        requireNew(file, plan);
        List<KeyShare> shares = new ArrayList<>(file.shares());
        shares.add(0, Shares.refreshed(own, values(parts), plan.getNextGeneration()));
        store(file, shares);
    }

    private void storeRepaired(ShareKeyFile file, Plan plan, List<Reply> parts) {
        KeyShare share = Shares.repaired(
                file.publicKey(), file.threshold(), plan.getNewcomerIndex(), plan.getGeneration(), values(parts));
        Map<MemberId, Holding> helpers = new HashMap<>();
        for (int i = 0; i < parts.size(); i++) {
            helpers.put(members(plan).get(i), parts.get(i).getHolding());
        }
        ShareRefusal.unless(
                Partners.circle(share, helpers)
                                .distinct(helpers.keySet().stream())
                                .size()
                        == helpers.size(),
                "a helper sent a wrong part");
        parts.forEach(part -> rule.takeOver(file.publicKey(), part.getFloorsList()));
        store(file, List.of(share));
        LOG.warn(
                "got share {} of generation {} from {}",
                share.index(),
                share.generation(),
                String.join(", ", names(plan)));
    }

    /** The last step, also repeated by itself after a refresh that was cut off. */
    CompletableFuture<Void> settle(ShareKeyFile file) {
        return partners.askAll().thenAcceptAsync(holdings -> settle(file, holdings), around.files());
    }

    private void settle(ShareKeyFile file, Map<MemberId, Holding> holdings) {
        long newest = everyHolder(file, holdings).own().generation();
        List<KeyShare> kept = file.shares().stream()
                .filter(share -> share.generation() >= newest)
                .toList();
        if (kept.size() < file.shares().size()) {
            store(file, kept);
            // Together with an old share, the parts would give the new one.
            begun = null;
            LOG.info("the shares are refreshed: generation {}", newest);
        }
    }

    private void store(ShareKeyFile file, List<KeyShare> shares) {
        try {
            file.store(shares, around.random());
        } catch (KeyFaultException e) {
            throw new ShareRefusal(e.getMessage());
        }
    }
}
