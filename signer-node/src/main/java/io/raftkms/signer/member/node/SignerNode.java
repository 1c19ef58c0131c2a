package io.raftkms.signer.member.node;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.memory.DataDirectory;
import io.raftkms.consensus.memory.DataDirectory.DrainMark;
import io.raftkms.consensus.memory.DataSpace;
import io.raftkms.consensus.memory.DataSpace.RaftSpace;
import io.raftkms.consensus.names.HostNames;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.signer.common.OwnProgram;
import io.raftkms.signer.common.PhaseTimes.Phase;
import io.raftkms.signer.common.config.Configuration;
import io.raftkms.signer.common.config.ProcessSettings.LogSettings;
import io.raftkms.signer.common.config.ProcessSettings.TlsSettings;
import io.raftkms.signer.common.export.SignedBundle;
import io.raftkms.signer.common.export.SignedBundle.Bundle;
import io.raftkms.signer.common.key.ConsensusKey.KeyUnusableException;
import io.raftkms.signer.common.key.DeviceNotes;
import io.raftkms.signer.common.key.KeyFaultException;
import io.raftkms.signer.common.key.KeyStores;
import io.raftkms.signer.common.key.Passphrases;
import io.raftkms.signer.common.key.Passphrases.OpenKeys;
import io.raftkms.signer.common.key.SecretFile;
import io.raftkms.signer.common.key.SecretFile.ProcessGroups;
import io.raftkms.signer.common.key.SoftsignKeyFile;
import io.raftkms.signer.common.key.StrayKeyFile;
import io.raftkms.signer.common.key.ThresholdKey.Cosigning;
import io.raftkms.signer.common.message.CommandException;
import io.raftkms.signer.common.message.MessageCode;
import io.raftkms.signer.common.origin.FirstMarks;
import io.raftkms.signer.member.admin.AdminApi.ReloadReport;
import io.raftkms.signer.member.admin.AdminServer;
import io.raftkms.signer.member.admin.AnswersView;
import io.raftkms.signer.member.admin.ChainFacts;
import io.raftkms.signer.member.admin.ClusterReport.MemberFacts;
import io.raftkms.signer.member.admin.ClusterView;
import io.raftkms.signer.member.admin.CommandForwarding;
import io.raftkms.signer.member.admin.CommandForwarding.ForwardedCommands;
import io.raftkms.signer.member.admin.ConfigurationPaths;
import io.raftkms.signer.member.admin.ConfirmCommands;
import io.raftkms.signer.member.admin.ExportCommands;
import io.raftkms.signer.member.admin.GroupCommands;
import io.raftkms.signer.member.admin.GuessCommands;
import io.raftkms.signer.member.admin.GuessReturns;
import io.raftkms.signer.member.admin.LeadershipCommands;
import io.raftkms.signer.member.admin.LedgerCommands;
import io.raftkms.signer.member.admin.MemberRoutes;
import io.raftkms.signer.member.admin.PageRoutes;
import io.raftkms.signer.member.admin.PeerCalls;
import io.raftkms.signer.member.admin.RecoveryCommands;
import io.raftkms.signer.member.admin.RevokedRelays;
import io.raftkms.signer.member.admin.SiteDrills;
import io.raftkms.signer.member.admin.Successors;
import io.raftkms.signer.member.admin.ThresholdCommands;
import io.raftkms.signer.member.admin.UpgradeCommands;
import io.raftkms.signer.member.audit.AuditLog;
import io.raftkms.signer.member.audit.AuditLog.AuditOwner;
import io.raftkms.signer.member.commits.CommitWatch;
import io.raftkms.signer.member.commits.MarkCheck;
import io.raftkms.signer.member.commits.MarkConfirmations;
import io.raftkms.signer.member.commits.ProposalWatch;
import io.raftkms.signer.member.commits.VotingShare;
import io.raftkms.signer.member.metrics.MetricFamily;
import io.raftkms.signer.member.metrics.RecentAnswers;
import io.raftkms.signer.member.metrics.SignerMetrics;
import io.raftkms.signer.member.peer.PeerDispatcher;
import io.raftkms.signer.member.signing.ClusterSignatureService;
import io.raftkms.signer.member.signing.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.member.signing.DecisionLog;
import io.raftkms.signer.member.signing.Guesses;
import io.raftkms.signer.member.signing.LeaderSigning;
import io.raftkms.signer.member.signing.LeaderSigning.DecisionListener;
import io.raftkms.signer.member.signing.LinkEvents;
import io.raftkms.signer.member.signing.LinkSettings.LinkTimings;
import io.raftkms.signer.member.signing.Rehearsal;
import io.raftkms.signer.member.signing.RelayedRequests;
import io.raftkms.signer.member.signing.Release;
import io.raftkms.signer.member.signing.RequestOrigins;
import io.raftkms.signer.member.signing.SignedHeightsRecord;
import io.raftkms.signer.member.signing.SigningConditions;
import io.raftkms.signer.member.signing.ValidatorLinks;
import io.raftkms.signer.member.signing.ValidatorLinks.LinkCollaborators;
import io.raftkms.signer.member.threshold.AppliedIndex;
import io.raftkms.signer.member.threshold.ThresholdKeys;
import io.vertx.core.Vertx;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running member. The constructor makes each part from the parts before it, and {@link #close} closes them in reverse
 * order.
 */
public final class SignerNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SignerNode.class);
    private static final Duration EXPORT_SIGNATURE = Duration.ofSeconds(3);
    private static final Duration STRAY_KEY_SEARCH = Duration.ofSeconds(10);
    private static final int ADMIN_THREADS = 4;
    private static final long CLOSE_SECONDS = 2;

    /** What must be closed, the newest part first. */
    private final Deque<AutoCloseable> open;

    private final ClusterMember member;
    private final Successors successors;
    private final TransferAttempts transfer;
    private final NodeReload reload;
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean started;

    /**
     * Starts a member and returns as soon as it serves requests, even if there is no leader yet.
     *
     * @param version of the program, for reports
     * @param failStop ends the process after a fatal fault
     * @param logLevel applies the log level of a reloaded configuration
     * @throws MemberFaultException if its files, ports or TLS material cannot be used
     * @throws KeyFaultException if a key cannot be used
     * @throws CommandException if the admin side cannot be opened
     */
    public static SignerNode start(
            Configuration configuration,
            String version,
            FailStop failStop,
            Clock clock,
            SecureRandom random,
            Consumer<LogSettings> logLevel)
            throws MemberFaultException, KeyFaultException {
        WarmUp.Amount warmUp =
                configuration.warmUp() && !OwnProgram.isNative() ? WarmUp.Amount.STANDARD : WarmUp.Amount.NONE;
        return start(configuration, version, failStop, clock, random, logLevel, warmUp);
    }

    static SignerNode start(
            Configuration configuration,
            String version,
            FailStop failStop,
            Clock clock,
            SecureRandom random,
            Consumer<LogSettings> logLevel,
            WarmUp.Amount warmUp)
            throws MemberFaultException, KeyFaultException {
        Deque<AutoCloseable> open = new ArrayDeque<>();
        try {
            return new SignerNode(open, configuration, version, failStop, clock, random, logLevel, warmUp);
        } catch (MemberFaultException | KeyFaultException | RuntimeException failed) {
            close(open);
            throw failed;
        }
    }

    private SignerNode(
            Deque<AutoCloseable> open,
            Configuration configuration,
            String version,
            FailStop failStop,
            Clock clock,
            SecureRandom random,
            Consumer<LogSettings> logLevel,
            WarmUp.Amount warmUp)
            throws MemberFaultException, KeyFaultException {
        this.open = open;
        ClockWatch.awaitValidCertificate(configuration, clock);
        HomeOwner.ifRootRuns(configuration).ifPresent(open::push);
        SignerMetrics metrics = new SignerMetrics();

        // The keys, and the links that they are for.
        SecretFile secrets = new SecretFile(ProcessGroups.ofThisProcess());
        secrets.requirePrivate(configuration.tls().key());
        OpenKeys openKeys = opened(new OpenKeys());
        // Shares are read before the member starts, but sign only with it.
        AtomicReference<Cosigning> cosigning = new AtomicReference<>(Cosigning.NONE);
        Function<Passphrases, KeyStores> storesWith = passphrases -> new KeyStores(
                new SoftsignKeyFile(secrets, openKeys.orElse(passphrases)),
                secrets,
                DeviceNotes.of(configuration.dataDirectory()),
                openKeys.sharesOrElse(passphrases),
                (own, bytes, deadline, verifies) -> cosigning.get().sign(own, bytes, deadline, verifies));
        KeyStores stores = storesWith.apply(Passphrases.storedOrTyped(secrets));
        MemberKeys keys = opened(new MemberKeys(
                MemberKeys.Loaded.of(configuration, configuration.isKeyless(), secrets, stores), metrics));
        keys.current().reused().forEach(ReusedKey::warn);
        for (KeyId key : keys.ids()) {
            configuration
                    .chain(key.chainId())
                    .ifPresent(chain -> LOG.info(
                            "key of chain {}: {}", chain.id(), chain.keyFormat().text(key.publicKey())));
        }

        // The member joins the cluster, and the audit records what it applies.
        MemberSettings settings = Membership.settings(configuration);
        Optional<MemberSettings.Member> joiner = Membership.joiner(configuration, settings);
        DataDirectory data = new DataDirectory(settings.dataDirectory());
        Duration leaderless = settings.timeouts().leaderless();
        PeerCallHandler peers = new PeerCallHandler();
        Optional<AuditLog> audit = configuration.audit().enabled()
                ? Optional.of(AuditLog.listening(
                        configuration.audit(),
                        new AuditOwner(settings.clusterId(), settings.self().toString(), version),
                        clock))
                : Optional.empty();
        AppliedIndex applied = new AppliedIndex(audit.isPresent() ? audit.get() : AppliedObserver.NONE);
        RatisClusterMember raft = opened(RatisClusterMember.start(settings, peers, failStop, clock, applied));
        member = raft;
        PeerDispatcher calls = peers.dispatchFor(member);
        ThresholdKeys shares =
                opened(new ThresholdKeys(member, keys, applied, data.givenShares(), clock, System::nanoTime, random));
        cosigning.set(shares);
        calls.serve(PeerCalls.SHARES, shares);
        MemberCertificates certificates = raft.certificates();
        // Not before the member has locked the directory. The next start applies again what is applied after the end of
        // the audit.
        audit.ifPresent(log -> opened(log).begin());
        // For requests and links; no task on it may wait for a file.
        ScheduledExecutorService ticks = openedThread("signer-tick");
        // For keys and disk, which may take longer.
        ScheduledExecutorService checks = openedThread("signer-watch");

        // What speaks against this member as leader.
        successors = new Successors(member, keys::facts);
        transfer = new TransferAttempts(member, System::nanoTime);
        Candidacy candidacy = new Candidacy(member, successors, leaderless, System::nanoTime);
        candidacy.setReason(Candidacy.Reason.CONFIGURED, configuration.neverLeader());
        candidacy.setReason(Candidacy.Reason.WITNESS, configuration.isWitness());
        DiskWatch disk = new DiskWatch(
                candidacy,
                new DataSpace(data)::read,
                configuration.disk(),
                failStop,
                member::fsyncUnderWay,
                System::nanoTime);
        disk.start(checks, ticks);
        Drain drain = new Drain(new DrainMark(data), candidacy);

        Membership membership =
                new Membership(member, settings.members(), Membership.storeFor(configuration), leaderless);
        calls.serve(PeerCalls.MEMBERS, membership);
        membership.start(checks);
        CertificateWatch certificateWatch = new CertificateWatch(certificates, clock, checks);
        ClockWatch clockWatch = new ClockWatch(member, clock, System::nanoTime, checks);

        // How a request gets its signature, on this member or on the leader.
        Optional<SignedHeightsFile> record = settings.members().size() == 1
                ? Optional.of(new SignedHeightsFile(member, configuration.home()))
                : Optional.empty();
        record.ifPresent(one -> {
            one.start(checks);
            open.push(one::check);
        });
        SignedHeightsRecord signedHeights = record.isPresent() ? record.get() : SignedHeightsRecord.NONE;
        RequestOrigins origins = new RequestOrigins(System::nanoTime);
        SuspectRequests suspects = new SuspectRequests(System::nanoTime);
        long run = random.nextLong();
        GuessFile signedGuesses = opened(new GuessFile(data));
        VotingShare share = new VotingShare(keys::chains, keys::ids, System::nanoTime);
        ExecutorService chainReaders = Executors.newCachedThreadPool(DaemonThreads.named("mark-confirmation"));
        open.push(chainReaders::shutdownNow);
        MarkConfirmations confirmations =
                new MarkConfirmations(member, keys::chains, chainReaders, clock, System::nanoTime);
        SigningConditions conditions = new SigningConditions(keys, share, signedHeights, confirmations::counts);
        Release release = new Release(keys::find, signedHeights, reason -> {
            metrics.refused(reason);
            suspects.refused(reason);
        });
        Guesses guesses = new Guesses(
                member, conditions, run, metrics::guessed, signedGuesses, release::signAhead, clock, System::nanoTime);
        member.beforeHandover(guesses::beforeHandover);
        GuessReturns returns = new GuessReturns(member, guesses::unused, guesses::mayReturnOfEarlierRun);
        calls.serve(PeerCalls.RETURN_GUESS, returns);
        PeriodicCheck.start(checks, GuessReturns.CHECK_INTERVAL, "the return of guesses", returns::check);
        open.push(() -> {
            guesses.stop();
            returns.returnAll().join();
        });
        LeaderSigning signing = new LeaderSigning(
                member,
                release,
                System::nanoTime,
                audit.isPresent() ? audit.get() : DecisionListener.NONE,
                metrics,
                origins,
                conditions,
                guesses,
                ticks);
        ShownKeys shown = new ShownKeys(member, () -> keys.current().offer());
        ClusterSignatureService signatures = new ClusterSignatureService(
                member,
                signing,
                shown::of,
                new HoldLimits(HoldLimits.HOLD, leaderless, System::nanoTime),
                ticks,
                metrics);
        Optional<QuietCollections> collections = QuietCollections.Eden.ofThisProcess()
                .map(eden -> new QuietCollections(eden, () -> signatures.waiting() == 0, ticks));
        Runnable pauseBegins = () -> collections.ifPresent(QuietCollections::pauseBegins);
        origins.onPrecommitAnswered(pauseBegins);
        member.onFsync(nanos -> {
            metrics.took(Phase.FSYNC, nanos);
            disk.fsyncTook(nanos);
            if (!member.leadership().ready()) {
                pauseBegins.run();
            }
        });

        // The links to the validator nodes, which do not dial yet.
        ClusterLeaderWatch leaderWatch =
                new ClusterLeaderWatch(member, leaderless, shown::links, System::nanoTime, ticks);
        RecentAnswers recent = new RecentAnswers(System::nanoTime);
        List<LinkEvents> events = new ArrayList<>(List.of(new DecisionLog(), metrics, recent, suspects));
        audit.ifPresent(events::add);
        ValidatorLinks links = opened(new ValidatorLinks(
                keys.current().plan().settings(),
                new LinkCollaborators(
                        LinkTimings.standard(leaderless),
                        signatures,
                        leaderWatch,
                        events,
                        clock,
                        HostNames.ofTheSystem()::addresses,
                        this::isEnrolled,
                        chain -> isEnrolled(chain) && member.group().voters().size() > 1),
                random,
                raft.silence()));

        // Relays ask as links do, from their own hosts.
        ExecutorService blocking = Executors.newFixedThreadPool(ADMIN_THREADS, DaemonThreads.named("admin-work"));
        open.push(blocking::shutdownNow);
        RevokedRelays revoked = new RevokedRelays(member, data, blocking);
        calls.serve(PeerCalls.REVOKED_RELAYS, revoked);
        PeriodicCheck.start(checks, RevokedRelays.CHECK_INTERVAL, "the check of revoked relays", revoked::tellOthers);
        RelayedRequests relayed = new RelayedRequests(
                signatures, revoked::whyBarred, key -> keys.find(key).isPresent(), events, System::nanoTime);
        RelayCalls relays = new RelayCalls(
                member, leaderless, revoked::whyBarred, shown::keys, candidacy::hasNoReason, clock, System::nanoTime);

        // Where leadership should be.
        LeaderPlacement placement = new LeaderPlacement(member, links::status, origins, System::nanoTime);
        PeerPortWatch peerPort =
                new PeerPortWatch(member, uncalled -> candidacy.setReason(Candidacy.Reason.NOT_CALLED, uncalled));
        LeadershipLoop leadership =
                new LeadershipLoop(member, candidacy, peerPort, placement, successors, transfer, System::nanoTime);
        leadership.start(checks);
        KeyWatch keyWatch = new KeyWatch(member, candidacy, keys::byId, successors, leadership::foundMoreKeys);

        CommitWatch commits = new CommitWatch(member, keys::chains, metrics, System::nanoTime);
        ProposalWatch proposals = new ProposalWatch(
                member,
                keys::chains,
                keys::ids,
                (key, proposal) -> guesses.expectPrevote(key, proposal.height(), proposal.round(), proposal.blockId()));

        SiteDrills drills = new SiteDrills(
                member,
                raft.silence(),
                (from, path) -> audit.ifPresent(log -> log.forwarded(from, path)),
                ticks,
                System::nanoTime);
        drills.useSite(configuration.cluster());
        calls.serve(PeerCalls.DRILL, drills);

        // What this member tells the others and its operator.
        AtomicReference<List<String>> strays = new AtomicReference<>(List.of());
        PeriodicCheck.startNow(
                checks,
                STRAY_KEY_SEARCH,
                "the search for key files",
                () -> blocking.execute(
                        () -> strays.set(StrayKeyFile.in(keys.current().configuration(), secrets).stream()
                                .map(StrayKeyFile::warning)
                                .toList())));
        String file = configuration.file().toAbsolutePath().toString();
        UnaryOperator<String> pasteable = text -> ConfigurationPaths.fill(text, file);
        Function<KeyId, String> enrolling =
                key -> pasteable.apply(FirstMarks.of(configuration.home()).command(key));
        Supplier<MemberFacts> facts = () -> new MemberFacts(
                version,
                MemberFacts.Link.of(links.status(), clock.instant()),
                keys.facts(),
                disk.facts(),
                new MemberFacts.Place(
                        drain.drained(),
                        member.status().appliedIndex(),
                        KnownVersions.newest(),
                        membership.drift(),
                        configuration.neverLeader(),
                        candidacy.leadsDespite().orElse(placement.whyThisMemberLeads()),
                        MemberFacts.Guessed.of(metrics.guesses()),
                        drills.site(),
                        drills.running(),
                        shares.status().facts()),
                certificateWatch.facts(),
                Stream.concat(confirmations.warnings().stream(), commits.warnings().stream())
                        .map(pasteable)
                        .toList(),
                clock.millis(),
                Stream.of(
                                keys.warnings().stream(),
                                keyWatch.warnings().stream(),
                                shares.status().warnings().stream(),
                                strays.get().stream(),
                                clockWatch.warning().stream(),
                                suspects.warnings().stream(),
                                proposals.warnings().stream(),
                                share.warnings().stream(),
                                revoked.warning().stream(),
                                UpgradeCommands.warning(member).stream(),
                                record.flatMap(SignedHeightsFile::warning).stream())
                        .flatMap(all -> all)
                        .map(pasteable)
                        .toList(),
                null,
                relays.relays(),
                file,
                ChainFacts.of(
                        member.ledger(),
                        keys.ids(),
                        enrolling,
                        commits.observations(),
                        shares.status().unacceptedLowerings()));
        ClusterView view = new ClusterView(
                member,
                settings.clusterId(),
                facts,
                keys::ids,
                () -> candidacy.hasReason(Candidacy.Reason.KEYS),
                leaderless,
                joiner,
                enrolling);
        AnswersView answers = new AnswersView(member, recent);
        peers.serve(new PeerCallHandler.Served(signing, view, answers, relayed, relays));
        new ReadinessLog(view::recent).start(checks);

        MemberGauges gauges = new MemberGauges(metrics);
        gauges.ofProcess(version, clock);
        gauges.ofMember(member);
        gauges.ofFollowers(member::status, leaderless);
        gauges.ofKeys(member, keys::ids);
        gauges.ofLinks(links::status);
        gauges.ofStatus(view::recent);
        gauges.ofDisk(disk::space);
        gauges.ofRaftSpace(() -> RaftSpace.of(data), checks);
        audit.ifPresent(gauges::ofAudit);
        metrics.gauge(MetricFamily.REQUESTS_HELD.series(), signatures::waiting);
        metrics.gauge(MetricFamily.LEADER_CHANGES.series(), leaderWatch::leaderChanges);
        metrics.gauge(MetricFamily.LEADERLESS.series(), leaderWatch::leaderlessSeconds);
        metrics.gauge(MetricFamily.CERTIFICATE_LEFT.series(), certificateWatch::ownSecondsLeft);
        metrics.gauge(MetricFamily.CA_LEFT.series(), certificateWatch::authoritySecondsLeft);
        metrics.gauge(MetricFamily.DRAINED.series(), () -> drain.drained() ? 1 : 0);

        // Reports over HTTP, and commands over the socket.
        reload = new NodeReload(
                configuration,
                secrets,
                openKeys,
                storesWith.apply(Passphrases.stored(secrets)),
                keys,
                links,
                certificates,
                drills,
                logLevel,
                ticks);
        LedgerCommands commands = new LedgerCommands(
                member,
                view,
                keys::ids,
                () -> FirstMarks.of(configuration.home()),
                new MarkCheck(member, keys::chains, blocking, System::nanoTime));
        Vertx vertx = AdminServer.vertx();
        open.push(() -> vertx.close().toCompletionStage().toCompletableFuture().get(CLOSE_SECONDS, TimeUnit.SECONDS));
        BiConsumer<MemberId, String> forwarded = (from, path) -> audit.ifPresent(log -> log.forwarded(from, path));
        AdminServer admin = opened(AdminServer.of(
                vertx,
                view,
                metrics,
                List.of(
                        new CommandForwarding(member, view),
                        router -> calls.serve(
                                PeerCalls.COMMAND, new ForwardedCommands(member, commands, router, forwarded)),
                        new RecoveryCommands(member, commands, settings.clusterId(), keys::ids),
                        commands,
                        new ConfirmCommands(member, commands, confirmations),
                        new ExportCommands(
                                member,
                                commands,
                                settings.clusterId(),
                                (key, bytes) -> keys.find(key)
                                        .map(health -> health.sign(bytes, EXPORT_SIGNATURE))
                                        .orElseGet(() -> CompletableFuture.failedFuture(
                                                new KeyUnusableException("this member has no such key", null))),
                                bundle -> signed(bundle, configuration.tls(), random),
                                guesses::beforeHandover,
                                signedHeights::isAheadOfLedger,
                                clock),
                        new GuessCommands(member, commands, run, signedGuesses::provesUnsigned),
                        new GroupCommands(member, view, shares.status()::whyNeeded),
                        new ThresholdCommands(shares),
                        revoked,
                        new UpgradeCommands(member, commands, KnownVersions.newest()),
                        new LeadershipCommands(member, view, drain),
                        drills.routes(view),
                        new PageRoutes(member, answers),
                        new MemberRoutes(member, answers, certificates, this::reload, clock, blocking))));
        listen(admin, configuration);

        // Here too, so that the admin side reports until the last request is answered. Closing twice does nothing.
        open.push(links);
        // Links cannot close during a silence.
        open.push(raft.silence()::endForGood);
        links.start();
        if (!configuration.isKeyless()) {
            new NearestMember(member, links::status, links::yieldToOtherMember).start(checks);
            keyWatch.start(checks);
            PeriodicCheck.start(checks, ThresholdKeys.CHECK_INTERVAL, "the check of shares", shares::check);
            // On a thread of its own: a node that hangs must not delay any other check.
            PeriodicCheck.start(
                    openedThread("commit-watch"), CommitWatch.CHECK_INTERVAL, "the comparison of commits", () -> {
                        share.check();
                        commits.check();
                    });
            PeriodicCheck.start(checks, CommitWatch.CHECK_INTERVAL, "the watch for proposals", proposals::check);
            PeriodicCheck.start(checks, CommitWatch.CHECK_INTERVAL, "the confirmation of marks", confirmations::check);
            opened(new WarmUp(member, new Rehearsal(random), warmUp));
        }
        started = true;
    }

    private <T extends AutoCloseable> T opened(T part) {
        open.push(part);
        return part;
    }

    /** One thread, since each task of the first would wake a second one; no task on it may take long. */
    private ScheduledExecutorService openedThread(String name) {
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(DaemonThreads.named(name));
        open.push(thread::shutdownNow);
        return thread;
    }

    /** While the ledger is not complete again, the chain may be one of its chains. */
    private boolean isEnrolled(String chain) {
        return !member.caughtUp()
                || member.ledger().keys().stream()
                        .anyMatch(key -> !key.sealed() && key.key().chainId().equals(chain));
    }

    /** Reads the files anew every time, since certificates are renewed while the member runs. */
    private static byte[] signed(Bundle bundle, TlsSettings tls, SecureRandom random) throws GeneralSecurityException {
        try {
            return SignedBundle.sign(
                    bundle, PemFiles.certificates(tls.certificate()).get(0), PemFiles.privateKey(tls.key()), random);
        } catch (MemberFaultException e) {
            throw new GeneralSecurityException(e.getMessage(), e);
        }
    }

    /** Opens both sides and logs where they are. */
    static void listen(AdminServer admin, Configuration configuration) {
        admin.listenSocket(configuration.admin().socket());
        String host = configuration.http().listen().host();
        int port = admin.listenHttp(
                configuration.http().listen(), configuration.http().isChosen(), "listen in [http]");
        LOG.info(
                "page: http://{}:{}/, command socket: {}",
                host,
                port,
                configuration.admin().socket());
    }

    public ClusterMember member() {
        return member;
    }

    /**
     * Applies the changed configuration, keys and TLS files. Blocks until the links that changed have ended.
     *
     * @throws CommandException with every reason why they cannot be used; nothing has changed then
     */
    public ReloadReport reload() {
        if (!started || closed.get()) {
            throw new CommandException(MessageCode.RELOAD_NOT_NOW, "the member is starting or stopping");
        }
        return reload.reload();
    }

    /**
     * Shuts down in order. First leadership moves, while everything still works. Then outstanding requests end, idle
     * links are reset, Raft closes, and finally the ports close. Idempotent.
     */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            try {
                transfer.beforeStop(successors);
            } finally {
                close(open);
            }
        }
    }

    private static void close(Deque<AutoCloseable> open) {
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (Exception e) {
                LOG.warn("while stopping: {}", e.getMessage());
            }
        }
    }
}
