package io.raftkms.signer.signing.threshold;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RepeatedFailures;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.consensus.rule.Lowering;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.threshold.KeyShare;
import io.raftkms.signer.signing.keys.Cosigning;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.ShareKeyFile;
import io.raftkms.signer.signing.keys.VerifiedKey;
import io.raftkms.signer.signing.peer.Codec;
import io.raftkms.signer.signing.peer.Marker;
import io.raftkms.signer.signing.peer.PeerCall;
import io.raftkms.signer.signing.peer.PeerService;
import io.raftkms.signer.signing.peer.Right;
import io.raftkms.signer.signing.threshold.ShareRule.ShareRefusal;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Call;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Holding;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Reply;
import io.raftkms.signer.signing.threshold.wire.ShareWire.Sign;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the threshold keys of a running member: signs with them, answers calls from other members, and renews the key
 * shares. Every member has an instance, because a member with a whole key must also answer these calls.
 */
public final class ThresholdKeys implements Cosigning, PeerService<Call, Reply>, AutoCloseable {
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** The prefix of calls and replies. While it starts, version 0.3.1 replies with its status facts instead. */
    private static final Marker MARKER = Marker.beforeOptionalBody("threshold\n");

    /** The peer call for all communication about threshold keys. */
    public static final PeerCall<Call, Reply> CALL = new PeerCall<>(
            "shares",
            MARKER,
            new Codec<>(Call::toByteArray, ThresholdKeys::readCall),
            new Codec<>(reply -> MARKER.before(reply.toByteArray()), ThresholdKeys::readReply),
            Right.voterWithKeys(caller -> refusal("it does not recognize " + caller.name() + " as a signing member")),
            refusal("it cannot decode the request"));

    private static final Logger LOG = LoggerFactory.getLogger(ThresholdKeys.class);
    /** The record of signature shares is fsynced, and the share files are read, once per this number of checks. */
    static final int FORCE_EVERY = 5;

    /** The number of keys that are reshared concurrently. Their threads spend most of their time waiting. */
    private static final int KEYS_AT_ONCE = 4;

    /** How long a member waits for its disk during shutdown. */
    private static final Duration LAST_WRITE = Duration.ofSeconds(2);

    /**
     * The dependencies shared by the classes in this package.
     *
     * @param signing runs the tasks that a signature has to wait for
     * @param ahead generates nonces and validates commitments
     * @param urgent does the same for keys that are currently signing, so that they do not queue behind all other keys
     * @param files changes share files, one at a time
     */
    record Context(
            ClusterMember member,
            AppliedIndex applied,
            Clock clock,
            LongSupplier nanoTime,
            SecureRandom random,
            ScheduledExecutorService signing,
            ExecutorService ahead,
            ExecutorService urgent,
            ExecutorService files) {
        ExecutorService forCommitments(boolean isUrgent) {
            return isUrgent ? urgent : ahead;
        }
    }

    private record OfKey(
            Partners partners,
            ProvenHolders holders,
            JointSigning signing,
            Rosters rosters,
            Resharing resharing,
            ReshareCoordinator coordinator,
            AtomicBoolean isNew) {}

    private final RepeatedFailures failures = new RepeatedFailures();
    private final ClusterMember member;
    private final OwnKeys keys;
    private final Context context;
    private final GivenShares given;
    private final ShareRule rule;
    private final ShareGiving giving;
    private final Map<ConsensusPublicKey, OfKey> byKey = new ConcurrentHashMap<>();
    private final WholeKeyRefusal wholeKeys;
    private final ShareStatus status;

    private final DataDirectory data;
    private final HostKeys hosts;
    private final ShareAudit audit;
    private final ShareFileWatch fileWatch;
    private final Surveys surveys;
    /** For keys that lack partners. A regular survey cannot join one of these, because it needs fresh answers. */
    private final Surveys extraSurveys;

    private final ExecutorService coordinating = DaemonThreads.pool("shares-plan", KEYS_AT_ONCE);
    private CompletableFuture<Void> keepingFiles = CompletableFuture.completedFuture(null);
    private long checks;

    public ThresholdKeys(
            ClusterMember member,
            OwnKeys keys,
            AppliedIndex applied,
            DataDirectory data,
            HostKeys hosts,
            ShareAudit audit,
            Clock clock,
            LongSupplier nanoTime,
            SecureRandom random) {
        // Two threads: one for a precommit and one for its extension.
        ScheduledThreadPoolExecutor signing = DaemonThreads.timer("shares-sign", 2);
        signing.setRemoveOnCancelPolicy(true);
        this.member = member;
        this.keys = keys;
        this.context = new Context(
                member,
                applied,
                clock,
                nanoTime,
                random,
                signing,
                DaemonThreads.pool("shares-ahead", 1),
                DaemonThreads.pool("shares-urgent", 1),
                DaemonThreads.pool("shares-file", 1));
        this.surveys = new Surveys(this::call, nanoTime);
        this.extraSurveys = new Surveys(this::call, nanoTime);
        this.data = data;
        this.hosts = hosts;
        this.audit = audit;
        this.fileWatch = new ShareFileWatch(member, keys, audit);
        this.given = new GivenShares(data.givenShares());
        this.rule = new ShareRule(member, keys, given, clock);
        this.giving = new ShareGiving(rule, context);
        this.wholeKeys = new WholeKeyRefusal(nanoTime);
        this.status = new ShareStatus(member, keys, given, fileWatch, this::partners, file -> of(file).rosters);
    }

    public ShareStatus status() {
        return status;
    }

    @Override
    public CompletableFuture<ByteString> sign(
            ShareKeyFile own, ByteString bytes, Duration deadline, Predicate<ByteString> verifies) {
        return of(own).signing.sign(own, bytes, deadline, verifies);
    }

    @Override
    public void askAhead(ShareKeyFile own, ByteString bytes) {
        of(own).signing.askAhead(own, bytes);
    }

    @Override
    public boolean allowsGuesses(ShareKeyFile own) {
        return of(own).signing.allowsGuesses(own);
    }

    /** Uses the replies to the regular surveys. Asks again only if they show too few partners. */
    @Override
    public CompletableFuture<Void> checkPartners(ShareKeyFile own, Duration deadline) {
        OfKey key = of(own);
        if (key.signing.whyUnable(own).isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        boolean surveyed = !key.isNew.getAndSet(false)
                && keys.withPublicKey(own.publicKey().bytes()).isPresent();
        CompletableFuture<Void> decided = new CompletableFuture<>();
        List<CompletableFuture<?>> questions = new ArrayList<>();
        for (MemberId other : own.shares().isEmpty() ? List.<MemberId>of() : key.partners.others()) {
            CompletableFuture<?> answer = surveyed
                    ? extraSurveys.shared(other, () -> partnersOf(keys.shareFiles()))
                    : key.partners.ask(other);
            questions.add(answer.thenRun(() -> {
                if (key.signing.whyUnable(own).isEmpty()) {
                    decided.complete(null);
                }
            }));
        }
        CompletableFuture<?> unused = CompletableFuture.allOf(questions.toArray(CompletableFuture<?>[]::new))
                .whenComplete((_, _) -> decided.complete(null));
        return decided.completeOnTimeout(null, deadline.toNanos(), TimeUnit.NANOSECONDS)
                .thenCompose(_ -> key.signing
                        .whyUnable(own)
                        .map(why -> CompletableFuture.<Void>failedFuture(new KeyUnusableException(why)))
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    private Map<ConsensusPublicKey, Partners> partnersOf(List<ShareKeyFile> files) {
        Map<ConsensusPublicKey, Partners> all = new HashMap<>();
        files.forEach(file -> all.put(file.publicKey(), partners(file)));
        return all;
    }

    Partners partners(ShareKeyFile file) {
        return of(file).partners;
    }

    private OfKey of(ShareKeyFile file) {
        return byKey.computeIfAbsent(file.publicKey(), key -> {
            Partners partners = new Partners(
                    key, member, () -> holding(keys.withPublicKey(key.bytes())), this::call, context.nanoTime);
            Rosters rosters = new Rosters(data.shareHolders(), key);
            ProvenHolders holders = new ProvenHolders(member.self());
            Resharing resharing = new Resharing(key, partners, holders, rosters, rule, hosts, audit, context);
            return new OfKey(
                    partners,
                    holders,
                    new JointSigning(key, partners, holders, rule, context),
                    rosters,
                    resharing,
                    new ReshareCoordinator(resharing, partners, rosters, context, coordinating),
                    new AtomicBoolean(true));
        });
    }

    private CompletableFuture<Reply> call(MemberId to, Call call, Duration deadline) {
        return to.equals(member.self()) ? CALL.askSelf(member, call, this) : CALL.ask(member, to, call, deadline);
    }

    private static Call readCall(byte[] body) {
        try {
            return Call.parseFrom(body);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static Reply readReply(byte[] bytes) {
        try {
            return MARKER.begins(bytes) ? Reply.parseFrom(MARKER.bodyOf(bytes)) : Reply.getDefaultInstance();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static Reply refusal(String why) {
        return Reply.newBuilder().setRefusal(why).build();
    }

    /** A caller that is refused still learns what this member holds. */
    @Override
    public Reply completeRefusal(Call call, Reply refusal) {
        return refusal.toBuilder()
                .setHolding(holding(keys.withPublicKey(call.getPublicKey())))
                .build();
    }

    /** The future never fails. */
    @Override
    public CompletableFuture<Reply> answer(MemberId caller, Call call) {
        if (Surveys.isSurvey(call)) {
            return CompletableFuture.completedFuture(Surveys.answer(call, key -> holding(keys.withPublicKey(key))));
        }
        Optional<VerifiedKey> key = keys.withPublicKey(call.getPublicKey());
        return CompletableFuture.completedFuture(call)
                .thenCompose(asked -> carryOut(caller, key, asked))
                .exceptionally(failure -> Reply.newBuilder().setRefusal(ShareRefusal.reason(failure)))
                .thenApply(reply -> reply.setHolding(holding(key)).build());
    }

    private CompletableFuture<Reply.Builder> carryOut(MemberId caller, Optional<VerifiedKey> key, Call call) {
        Reply.Builder reply = Reply.newBuilder();
        if (call.hasOffer() && call.getOffer().getCount() == 0) {
            key.filter(one -> one.share().isEmpty() && !keys.isConverting(call.getPublicKey()))
                    .ifPresent(whole ->
                            wholeKeys.heard(whole, caller, call.getOffer().getHolding()));
            key.flatMap(VerifiedKey::share)
                    .ifPresent(file ->
                            reply.setProof(hosts.vouch(of(file).resharing.newcomerKey())));
            return CompletableFuture.completedFuture(reply);
        }
        ShareKeyFile file = key.flatMap(VerifiedKey::share).orElseThrow(() -> new ShareRefusal("it has no key share"));
        return switch (call.getQuestionCase()) {
            case OFFER -> {
                KeyShare own =
                        file.shares().stream().findFirst().orElseThrow(() -> new ShareRefusal("it has no key share"));
                yield giving.offer(
                                caller,
                                own,
                                call.getOffer(),
                                context.forCommitments(call.getOffer().getUrgent()))
                        .thenApply(reply::addAllCommitments);
            }
            case SIGN -> {
                Sign sign = call.getSign();
                member.learnCommit(caller, sign.getCommitTerm(), sign.getAppliedIndex());
                yield signatureShare(file, caller, sign).thenApply(reply::setValue);
            }
            case RESHARE -> of(file).resharing.answer(caller, file, call.getReshare());
            case QUESTION_NOT_SET ->
                throw new ShareRefusal("it does not support this request; upgrade all members to the same version");
        };
    }

    private CompletableFuture<ByteString> signatureShare(ShareKeyFile file, MemberId caller, Sign sign) {
        OfKey key = of(file);
        KeyShare own = share(file, sign.getGeneration());
        Partners.Circle circle = key.partners.circles(file.shares()).stream()
                .filter(one -> one.own().equals(own))
                .findFirst()
                .orElseGet(() -> new Partners.Circle(own, Map.of()));
        boolean callerSigns =
                key.holders.isAmong(circle, caller, sign.getCommitmentsMap().keySet());
        return giving.sign(caller, own, sign, callerSigns, callerSigns && key.holders.isLow(circle));
    }

    /** @throws ShareRefusal if the file has no share of this generation */
    static KeyShare share(ShareKeyFile file, long generation) {
        return file.shares().stream()
                .filter(share -> share.generation() == generation)
                .findFirst()
                .orElseThrow(() -> new ShareRefusal("it has no key share of generation " + generation));
    }

    private Holding holding(Optional<VerifiedKey> key) {
        Optional<ShareKeyFile> file = key.flatMap(VerifiedKey::share);
        if (file.isEmpty()) {
            return Holding.newBuilder()
                    .setKind(key.isPresent() ? Holding.Kind.WHOLE_KEY : Holding.Kind.NOTHING)
                    .build();
        }
        List<KeyShare> shares = file.get().shares();
        Holding.Builder holding = Holding.newBuilder()
                .setKind(Holding.Kind.SHARE_FILE)
                .setThreshold(
                        shares.isEmpty()
                                ? file.get().threshold()
                                : shares.getFirst().threshold())
                .setReceivingKey(of(file.get()).resharing.newcomerKey());
        for (KeyShare share : shares) {
            if (share.threshold() != holding.getThreshold()) {
                holding.putOlderThresholds(share.generation(), share.threshold());
            }
            holding.putProofs(share.generation(), of(file.get()).holders.proofOf(share));
            holding.setIndex(share.index()).putPublicShares(share.generation(), share.publicShare());
        }
        return holding.build();
    }

    /** Asks the other members what they hold, keeps commitments in stock, watches the files, and finishes resharings. */
    public void check() {
        CompletableFuture<?> unused = checked();
    }

    /** Runs one check. The future completes when all of its work is done, and never fails. */
    CompletableFuture<Void> checked() {
        giving.dropExpired();
        keys.byId().values().forEach(wholeKeys::review);
        List<ShareKeyFile> files = keys.shareFiles();
        if (files.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        // On a slow disk, work on files is skipped instead of queued. Commitments never wait for the disk.
        boolean onDisk = keepingFiles.isDone();
        if (onDisk) {
            boolean force = ++checks % FORCE_EVERY == 0;
            keepingFiles = CompletableFuture.runAsync(() -> keepFiles(files, force), context.files);
        }
        List<CompletableFuture<?>> work = new ArrayList<>(List.of(keepingFiles));
        CompletableFuture<Map<MemberId, Map<ConsensusPublicKey, Holding>>> survey = new CompletableFuture<>();
        for (ShareKeyFile file : files) {
            OfKey key = of(file);
            Supplier<CompletableFuture<Map<MemberId, Holding>>> ask = () -> survey.thenApply(all -> {
                key.signing.prepare(file);
                return answersAbout(file.publicKey(), all);
            });
            work.add(
                    onDisk && !fileWatch.isShredded(file)
                            ? key.resharing
                                    .survey(file, ask, found -> key.coordinator.check(file, found))
                                    .thenCompose(refresh -> refresh)
                            : ask.get());
        }
        // Ask last: each key has now noted its own shares, and needs answers that are newer than those.
        CompletableFuture<?> unused = askAll(surveys, files).thenAcceptAsync(survey::complete, context.ahead);
        // The next check retries. A failed signature or the status reports the problem.
        return CompletableFuture.allOf(work.toArray(CompletableFuture<?>[]::new))
                .exceptionally(failure -> {
                    LOG.debug("checking the key shares failed: {}", ShareRefusal.reason(failure));
                    return null;
                });
    }

    /**
     * Asks the other members what they hold, so that {@link #status} is up to date afterward. Never fails. A survey that
     * is already running cannot be joined, because its answers may be older than this call.
     */
    public CompletableFuture<?> survey() {
        return askAll(new Surveys(this::call, context.nanoTime), keys.shareFiles());
    }

    private CompletableFuture<Map<MemberId, Map<ConsensusPublicKey, Holding>>> askAll(
            Surveys through, List<ShareKeyFile> files) {
        Map<ConsensusPublicKey, Partners> partners = partnersOf(files);
        Map<MemberId, Map<ConsensusPublicKey, Holding>> answers = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(Partners.othersOf(member).stream()
                        .map(other -> through.fresh(other, partners).thenAccept(held -> answers.put(other, held)))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> answers);
    }

    private static Map<MemberId, Holding> answersAbout(
            ConsensusPublicKey key, Map<MemberId, Map<ConsensusPublicKey, Holding>> survey) {
        Map<MemberId, Holding> answers = new HashMap<>();
        survey.forEach((other, held) -> Optional.ofNullable(held.get(key)).ifPresent(one -> answers.put(other, one)));
        return answers;
    }

    private void keepFiles(List<ShareKeyFile> files, boolean force) {
        for (ShareKeyFile file : files) {
            if (force) {
                fileWatch.check(file);
            }
            try {
                rule.keepUp(file.publicKey());
            } catch (ShareRefusal e) {
                LOG.debug("data/given-shares is behind the ledger: {}", e.getMessage());
            }
        }
        try {
            if (force) {
                given.force();
                failures.end(given);
            }
        } catch (IOException e) {
            if (failures.isNew(given, String.valueOf(e.getMessage()))) {
                LOG.warn("data/given-shares cannot be fsynced: {}", e.getMessage());
            }
        }
    }

    /** Refreshes the shares of a key. Fails with {@link CommandException}. */
    public CompletableFuture<Reshared> refresh(KeyId key) {
        ShareKeyFile file = fileOf(key);
        return explained(of(file).coordinator.refresh(file));
    }

    /** Consents to giving a member a share of a key. Fails with {@link CommandException}. */
    public CompletableFuture<Reshared> repair(KeyId key, String name) {
        ShareKeyFile file = fileOf(key);
        return explained(of(file).coordinator.repair(file, name));
    }

    /**
     * Consents to resharing a key among exactly these members, with this threshold. Fails with
     * {@link CommandException}.
     */
    public CompletableFuture<Reshared> reshare(KeyId key, int threshold, List<String> holders) {
        ShareKeyFile file = fileOf(key);
        return explained(of(file).coordinator.reshare(file, threshold, holders));
    }

    /**
     * Lets this member sign again above a lowered mark. Fails with {@link CommandException}, for example if its ledger
     * has no such lowering.
     *
     * @param to the position to which the operator lowered the mark
     * @return the threshold keys of the chain whose last lowering was to this position
     */
    public CompletableFuture<List<KeyId>> acceptLowering(String chainId, HeightRoundStep to) {
        return CompletableFuture.supplyAsync(() -> accept(chainId, to), context.files);
    }

    private List<KeyId> accept(String chainId, HeightRoundStep to) {
        List<KeyState> lowered = ids().stream()
                .filter(key -> key.chainId().equals(chainId))
                .flatMap(key -> member.ledger().key(key).stream())
                .filter(state -> state.lowering().map(Lowering::to).equals(Optional.of(to)))
                .toList();
        if (lowered.isEmpty()) {
            throw new CommandException(
                    MessageCode.SHARE_LOWERING,
                    "according to this member's ledger, the most recent lowering on chain "
                            + chainId + ", if there was one, did not"
                            + " set the mark to " + to.asMark());
        }
        try {
            for (KeyState state : lowered) {
                given.acceptLowering(state);
            }
            given.force();
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.FILE_NOT_WRITTEN, "writing data/given-shares failed: " + e.getMessage(), e);
        }
        LOG.warn("the operator accepted that the mark of chain {} was lowered to {}", chainId, to.asMark());
        lowered.forEach(state -> audit.record(
                "lowering_accepted", state.key().publicKey(), "chain " + chainId + ", mark " + to.asMark()));
        return lowered.stream().map(KeyState::key).toList();
    }

    /** The keys for which this member has a share file, on each of their chains. */
    public List<KeyId> ids() {
        return keys.byId().entrySet().stream()
                .filter(entry -> entry.getValue()
                        .share()
                        .filter(file -> !fileWatch.isShredded(file))
                        .isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** A key has one set of shares on all its chains, and keeps them when no chain uses it. */
    private ShareKeyFile fileOf(KeyId key) {
        return keys.withPublicKey(key.publicKey().bytes())
                .flatMap(VerifiedKey::share)
                .orElseThrow(() -> new CommandException(
                        MessageCode.USAGE, "chain " + key.chainId() + " has no threshold key on this member"));
    }

    private static <T> CompletableFuture<T> explained(CompletableFuture<T> renewal) {
        return renewal.exceptionally(failure -> {
            throw new CommandException(MessageCode.SHARES_NOT_RENEWED, ShareRefusal.reason(failure));
        });
    }

    @Override
    public void close() throws IOException {
        List.of(context.signing, context.ahead, context.urgent, coordinating).forEach(ExecutorService::shutdownNow);
        if (!context.files.isShutdown()) {
            context.files.execute(() -> keys.shareFiles().forEach(fileWatch::check));
        }
        context.files.shutdown();
        try {
            if (!context.files.awaitTermination(LAST_WRITE.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("the final check of the share files did not finish before shutdown");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        given.close();
    }
}
