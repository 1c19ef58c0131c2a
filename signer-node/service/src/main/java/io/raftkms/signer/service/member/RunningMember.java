package io.raftkms.signer.service.member;

import io.raftkms.consensus.AppliedObserver;
import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.FailStop;
import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.cluster.RatisClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.names.HostNames;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.consensus.storage.DataDirectory;
import io.raftkms.consensus.storage.DataSpace;
import io.raftkms.consensus.storage.DrainMark;
import io.raftkms.consensus.storage.RaftSpace;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.consensus.tls.PemFiles;
import io.raftkms.signer.config.Configuration;
import io.raftkms.signer.config.LogSettings;
import io.raftkms.signer.config.TlsSettings;
import io.raftkms.signer.devices.DeviceNotes;
import io.raftkms.signer.devices.KeyStores;
import io.raftkms.signer.devices.StrayKeyFile;
import io.raftkms.signer.service.OwnProgram;
import io.raftkms.signer.service.PeriodicCheck;
import io.raftkms.signer.service.admin.AdminServer;
import io.raftkms.signer.service.admin.CommandForwarding;
import io.raftkms.signer.service.admin.ConfirmCommands;
import io.raftkms.signer.service.admin.ExportCommands;
import io.raftkms.signer.service.admin.ForwardedCommands;
import io.raftkms.signer.service.admin.GroupCommands;
import io.raftkms.signer.service.admin.GuessCommands;
import io.raftkms.signer.service.admin.GuessReturns;
import io.raftkms.signer.service.admin.LeadershipCommands;
import io.raftkms.signer.service.admin.LedgerCommands;
import io.raftkms.signer.service.admin.MemberRoutes;
import io.raftkms.signer.service.admin.PageRoutes;
import io.raftkms.signer.service.admin.RecoveryCommands;
import io.raftkms.signer.service.admin.RevokedRelays;
import io.raftkms.signer.service.admin.SiteDrills;
import io.raftkms.signer.service.admin.ThresholdCommands;
import io.raftkms.signer.service.admin.UpgradeCommands;
import io.raftkms.signer.service.api.ReloadReport;
import io.raftkms.signer.service.audit.AuditLog;
import io.raftkms.signer.service.audit.AuditLog.AuditOwner;
import io.raftkms.signer.service.calls.PeerCalls;
import io.raftkms.signer.service.chain.CommitWatch;
import io.raftkms.signer.service.chain.MarkCheck;
import io.raftkms.signer.service.chain.MarkConfirmations;
import io.raftkms.signer.service.chain.ProposalWatch;
import io.raftkms.signer.service.chain.VotingShare;
import io.raftkms.signer.service.export.Bundle;
import io.raftkms.signer.service.export.SignedBundle;
import io.raftkms.signer.service.leadership.Candidacy;
import io.raftkms.signer.service.leadership.DiskWatch;
import io.raftkms.signer.service.leadership.Handicap;
import io.raftkms.signer.service.leadership.KeyWatch;
import io.raftkms.signer.service.leadership.LeaderPlacement;
import io.raftkms.signer.service.leadership.LeadershipLoop;
import io.raftkms.signer.service.leadership.NearestMember;
import io.raftkms.signer.service.leadership.PeerPortWatch;
import io.raftkms.signer.service.leadership.TransferAttempts;
import io.raftkms.signer.service.metrics.MetricFamily;
import io.raftkms.signer.service.metrics.RecentAnswers;
import io.raftkms.signer.service.metrics.SignerMetrics;
import io.raftkms.signer.service.origin.FirstMarks;
import io.raftkms.signer.service.report.ChainFacts;
import io.raftkms.signer.service.report.ConfigurationPaths;
import io.raftkms.signer.service.report.LinkFacts;
import io.raftkms.signer.service.report.MemberFacts;
import io.raftkms.signer.service.report.MemberPlace;
import io.raftkms.signer.service.status.AnswersView;
import io.raftkms.signer.service.status.ClusterView;
import io.raftkms.signer.service.status.ReadinessLog;
import io.raftkms.signer.service.status.Successors;
import io.raftkms.signer.signing.SigningPhase;
import io.raftkms.signer.signing.keys.Cosigning;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.KeyUnusableException;
import io.raftkms.signer.signing.keys.OpenKeys;
import io.raftkms.signer.signing.keys.Passphrases;
import io.raftkms.signer.signing.keys.ProcessGroups;
import io.raftkms.signer.signing.keys.SecretFile;
import io.raftkms.signer.signing.keys.SoftsignKeyFile;
import io.raftkms.signer.signing.leader.ClusterSignatureService;
import io.raftkms.signer.signing.leader.ClusterSignatureService.HoldLimits;
import io.raftkms.signer.signing.leader.DecisionListener;
import io.raftkms.signer.signing.leader.Guesses;
import io.raftkms.signer.signing.leader.LeaderSigning;
import io.raftkms.signer.signing.leader.Rehearsal;
import io.raftkms.signer.signing.leader.Release;
import io.raftkms.signer.signing.leader.RequestOrigins;
import io.raftkms.signer.signing.leader.SignedHeightsRecord;
import io.raftkms.signer.signing.leader.SigningConditions;
import io.raftkms.signer.signing.link.DecisionLog;
import io.raftkms.signer.signing.link.LinkEvents;
import io.raftkms.signer.signing.link.LinkTimings;
import io.raftkms.signer.signing.link.RelayedRequests;
import io.raftkms.signer.signing.link.ValidatorLinks;
import io.raftkms.signer.signing.link.ValidatorLinks.LinkCollaborators;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import io.raftkms.signer.signing.threshold.AppliedIndex;
import io.raftkms.signer.signing.threshold.ThresholdKeys;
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
public final class RunningMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningMember.class);
    private static final Duration EXPORT_SIGNATURE = Duration.ofSeconds(3);
    private static final Duration STRAY_KEY_SEARCH = Duration.ofSeconds(10);
    private static final int ADMIN_THREADS = 4;
    private static final long CLOSE_SECONDS = 2;

    /** What must be closed, the newest part first. */
    private final Deque<AutoCloseable> open;

    private final ClusterMember member;
    private final Successors successors;
    private final TransferAttempts transfer;
    private final MemberReload reload;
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
    public static RunningMember start(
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

    static RunningMember start(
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
            return new RunningMember(open, configuration, version, failStop, clock, random, logLevel, warmUp);
        } catch (MemberFaultException | KeyFaultException | RuntimeException failed) {
            close(open);
            throw failed;
        }
    }

    private RunningMember(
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
        candidacy.setReason(Handicap.CONFIGURED, configuration.neverLeader());
        candidacy.setReason(Handicap.WITNESS, configuration.isWitness());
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
            metrics.took(SigningPhase.FSYNC, nanos);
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
                new PeerPortWatch(member, uncalled -> candidacy.setReason(Handicap.NOT_CALLED, uncalled));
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
                LinkFacts.of(links.status(), clock.instant()),
                keys.facts(),
                disk.facts(),
                new MemberPlace(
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
                () -> candidacy.hasReason(Handicap.KEYS),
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
        reload = new MemberReload(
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
