package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.message.Advice;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.consensus.rule.KnownVersions;
import io.raftkms.signer.admin.api.ChainKey;
import io.raftkms.signer.admin.report.ChainFacts;
import io.raftkms.signer.admin.report.ConfigurationPaths;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.MemberFacts;
import io.raftkms.signer.admin.report.MemberPlace;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.admin.report.ProblemReport;
import io.raftkms.signer.admin.report.ProcedureFacts;
import io.raftkms.signer.daemon.JavaWatch;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.admin.SiteDrills;
import io.raftkms.signer.daemon.audit.AuditLog;
import io.raftkms.signer.devices.StrayKeyFile;
import io.raftkms.signer.marks.origin.FirstMarks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Collects what this member tells the other members and its operator about itself. Thread-safe. */
final class LocalFacts {
    private static final Duration KEY_FILE_SEARCH = Duration.ofSeconds(10);

    private final Startup startup;
    private final MemberParts parts;
    private final String file;
    private final JavaWatch javaWatch;
    private final List<ChainKey> recovered;
    private final List<ChainKey> awaited;
    private final List<ChainKey> grown;
    private final ResumedChains resumed = new ResumedChains(System::nanoTime);
    private volatile List<Problem> strayKeyFiles = List.of();
    /** Null until the HTTP server listens. */
    private volatile String httpListen;

    LocalFacts(Startup startup, MemberParts parts) {
        this.startup = startup;
        this.parts = parts;
        this.file = startup.configuration().file().toAbsolutePath().toString();
        FirstMarks home = FirstMarks.of(startup.configuration().home());
        this.recovered = home.recovered();
        this.awaited = home.awaited();
        this.grown = home.grown();
        this.javaWatch = JavaWatch.start(parts.cluster().checks(), parts.links().blocking());
    }

    /** Reads the inventory of keys, and looks for stray key files, now and regularly. */
    void watchKeyFiles() {
        AtomicBoolean running = new AtomicBoolean();
        Runnable search = () -> {
            try {
                parts.keys().takeInventory();
                strayKeyFiles = parts.keys().strayFiles().stream()
                        .map(stray -> ProblemKind.STRAY_KEY.seen(stray.cause(), StrayKeyFile.ADVICE))
                        .toList();
            } finally {
                running.set(false);
            }
        };
        // On a hanging disk, a search is skipped instead of queued.
        PeriodicCheck.startNow(parts.cluster().checks(), KEY_FILE_SEARCH, "the search for key files", () -> {
            if (running.compareAndSet(false, true)) {
                parts.links().blocking().execute(search);
            }
        });
    }

    /** The port can differ from the configured one, which may be 0 or in use. */
    void listensOn(SocketAddressText http) {
        httpListen = http.toString();
    }

    MemberFacts read() {
        List<Problem> alarms = alarms();
        List<Problem> warnings = warnings();
        List<Problem> all = new ArrayList<>(alarms);
        all.addAll(warnings);
        parts.health().certificates().warning().ifPresent(all::add);
        parts.health().disk().warning().ifPresent(all::add);
        return new MemberFacts(
                startup.version(),
                LinkFacts.of(parts.links().links().status(), startup.clock().instant()),
                parts.keys().facts(),
                parts.health().disk().facts(),
                place(),
                parts.health().certificates().facts(),
                alarms.stream().map(Problem::line).toList(),
                startup.clock().millis(),
                warnings.stream().map(Problem::toString).toList(),
                null,
                parts.links().relays().relays(),
                file,
                ChainFacts.of(
                        parts.cluster().member().ledger(),
                        parts.keys().ids(),
                        this::enrollingCommand,
                        parts.chains().observations(),
                        parts.cluster().shares().status().unacceptedLowerings(),
                        parts.keys().current().facts(),
                        parts.keys().current().chains(),
                        recovered,
                        ProcedureFacts.of(
                                        parts.cluster().member().ledger(),
                                        awaited,
                                        grown,
                                        parts.keys().current().definitions().values(),
                                        parts.chains().prepared().answered())
                                .withResumed(
                                        resumed.ages(parts.cluster().member().ledger())),
                        parts.chains().missed()::typicalMiss),
                parts.keys().inventory().facts(),
                httpListen,
                null,
                null,
                javaWatch.outdated().orElse(null),
                all.stream().map(ProblemReport::of).toList());
    }

    /** The command that enrols a key, ready to be pasted. */
    Advice enrollingCommand(KeyId key) {
        return FirstMarks.of(startup.configuration().home()).advice(key).at(file);
    }

    private MemberPlace place() {
        HealthParts health = parts.health();
        SiteDrills drills = parts.links().drills();
        return new MemberPlace(
                health.drain().drained(),
                parts.cluster().member().status().appliedIndex(),
                KnownVersions.newest(),
                health.membership().drift(),
                startup.configuration().neverLeader(),
                health.candidacy()
                        .leadsDespite()
                        .orElse(parts.placement().placement().whyThisMemberLeads()),
                MemberFacts.Guessed.of(startup.metrics().guesses()),
                drills.site(),
                drills.running(),
                parts.cluster().shares().status().facts(),
                parts.links().observer().hasThawed());
    }

    private List<Problem> alarms() {
        return Stream.concat(
                        parts.chains().confirmations().warnings().stream(),
                        parts.chains().commits().warnings().stream())
                .map(this::pasteable)
                .toList();
    }

    private List<Problem> warnings() {
        List<Problem> all = new ArrayList<>(parts.keys().warnings());
        all.addAll(parts.placement().keyWatch().warnings());
        all.addAll(parts.cluster().shares().status().warnings());
        all.addAll(parts.cluster().definitions().warnings());
        all.addAll(strayKeyFiles);
        parts.health().clock().warning().ifPresent(all::add);
        all.addAll(parts.signing().suspects().warnings());
        if (parts.cluster().member().leadership().ready()) {
            parts.signing().turns().yielding().forEach(node -> all.add(YieldingNodes.warning(node)));
        }
        all.addAll(parts.signing().rotations().warnings());
        all.addAll(parts.chains().proposals().warnings());
        all.addAll(parts.chains().votingShare().warnings());
        parts.cluster().audit().flatMap(AuditLog::warning).ifPresent(all::add);
        all.addAll(parts.notifier().warnings());
        parts.links().revoked().warning().ifPresent(all::add);
        parts.signing().signedHeightsFile().flatMap(SignedHeightsFile::warning).ifPresent(all::add);
        return all.stream().map(this::pasteable).toList();
    }

    /** The failure of a key can name a command in its cause. */
    private Problem pasteable(Problem one) {
        Advice advice = one.advice().at(file).mapText(text -> ConfigurationPaths.fill(text, file));
        return new Problem(
                one.code(),
                one.severity(),
                one.subject(),
                one.headline(),
                ConfigurationPaths.fill(one.cause(), file),
                advice);
    }
}
