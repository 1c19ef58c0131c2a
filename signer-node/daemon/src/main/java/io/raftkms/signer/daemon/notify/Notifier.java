package io.raftkms.signer.daemon.notify;

import io.raftkms.consensus.DaemonThreads;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.signer.admin.api.MissedReport;
import io.raftkms.signer.admin.api.MissedRequest;
import io.raftkms.signer.admin.api.NotifyTestReport;
import io.raftkms.signer.admin.api.NotifyTestReport.Result;
import io.raftkms.signer.admin.api.ReportedIncident;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.config.NotifyFile;
import io.raftkms.signer.config.NotifyTarget;
import io.raftkms.signer.daemon.PeriodicCheck;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's messages to its operator. One thread follows the status and decides on them ({@link IncidentRules}), and each
 * target has a thread that sends them ({@link Sender}). Without a target, the member only answers the other members.
 */
@NullMarked
public final class Notifier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);
    private static final Duration TICK = Duration.ofSeconds(2);
    private static final Duration SEND = Duration.ofMillis(500);

    /** After a longer gap, as in a frozen process, nothing is known about the time in between. */
    private static final Duration LONGEST_TICK = Duration.ofSeconds(5);

    /** Without a newer look at the status, nothing is sent, so that the heartbeat does not vouch for a stuck member. */
    private static final Duration OUTDATED = Duration.ofSeconds(30);

    private final ClusterMember member;
    private final String clusterId;
    private final Path home;
    private final Clock clock;
    private final Courier courier = new Courier();
    private final IncidentBook book;
    private final IncidentExchange exchange;
    private final IncidentRules rules;
    private final ScheduledExecutorService judging = DaemonThreads.timer("notify");
    private final ExecutorService testing = Executors.newCachedThreadPool(DaemonThreads.named("notify-test"));
    private final Map<NotifyTarget, Running> senders = new ConcurrentHashMap<>();

    private volatile List<NotifyTarget> targets = List.of();
    private volatile Optional<Problem> unusableFile = Optional.empty();
    private volatile Optional<Look> last = Optional.empty();

    private record Running(Sender sender, ScheduledExecutorService thread) {}

    private record Look(Situation situation, long nanos) {
        Duration age() {
            return Duration.ofNanos(System.nanoTime() - nanos);
        }
    }

    /** @param missed reads the record of missed blocks */
    public Notifier(
            ClusterMember member,
            String clusterId,
            Path home,
            Function<MissedRequest, CompletableFuture<MissedReport>> missed,
            Clock clock) {
        this.member = member;
        this.clusterId = clusterId;
        this.home = home;
        this.clock = clock;
        this.book = new IncidentBook(clock);
        this.exchange = new IncidentExchange(member, book, () -> targets, System::nanoTime);
        this.rules = new IncidentRules(book, clock, new IncidentCost(missed)::of);
    }

    /** An unusable file causes only a warning, because the member must sign all the same. */
    public void start(Supplier<ClusterReport> status, PeerDispatcher calls) {
        try {
            use(NotifyFile.read(home));
        } catch (CommandException e) {
            Problem why = ProblemKind.NOTIFICATION.seen(
                    "it sends no messages: " + e.failures().getFirst().detail(),
                    "correct the file, and run on that member: ",
                    Remedy.run("reload"));
            LOG.warn("{}", why);
            unusableFile = Optional.of(why);
        }
        calls.serve(PeerCalls.INCIDENTS, exchange);
        calls.serve(PeerCalls.NOTIFY_TEST, (_, _) -> testOwnTargets());
        PeriodicCheck.start(judging, TICK, "the check for messages", () -> look(status));
    }

    /**
     * Reads the file again.
     *
     * @return what applies it; empty if nothing has changed
     * @throws CommandException if the file cannot be used
     */
    public Optional<Runnable> prepareReload() {
        List<NotifyTarget> next = NotifyFile.read(home);
        return next.equals(targets) && unusableFile.isEmpty() ? Optional.empty() : Optional.of(() -> use(next));
    }

    /** The names of the targets. */
    public List<String> targetNames() {
        return targets.stream().map(NotifyTarget::name).toList();
    }

    private synchronized void use(List<NotifyTarget> next) {
        targets = List.copyOf(next);
        unusableFile = Optional.empty();
        for (NotifyTarget old : List.copyOf(senders.keySet())) {
            if (!next.contains(old)) {
                Optional.ofNullable(senders.remove(old))
                        .ifPresent(running -> running.thread().shutdownNow());
            }
        }
        next.forEach(target -> senders.computeIfAbsent(target, this::startSender));
    }

    private Running startSender(NotifyTarget target) {
        Sender sender = new Sender(target, courier, book, this::notice, System::nanoTime);
        ScheduledExecutorService thread = DaemonThreads.timer("notify-sender");
        PeriodicCheck.start(thread, SEND, "the delivery to " + target.name(), () -> send(sender));
        return new Running(sender, thread);
    }

    private void send(Sender sender) {
        Optional<Look> look = last.filter(recent -> recent.age().compareTo(OUTDATED) < 0);
        try {
            if (look.isPresent()) {
                sender.step(look.get().situation());
                // At once, or the next leader would repeat a message that was just accepted.
                exchange.tellOthers();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void look(Supplier<ClusterReport> status) {
        if (targets.isEmpty()) {
            last = Optional.empty();
            return;
        }
        exchange.tellOthers();
        Situation now = Situation.of(status.get(), member.group().index() >= 0, exchange.withoutTargets());
        Duration elapsed = last.map(Look::age).orElse(Duration.ZERO);
        last = Optional.of(new Look(now, System.nanoTime()));
        rules.observe(now, elapsed.compareTo(LONGEST_TICK) < 0 ? elapsed : LONGEST_TICK, targets);
    }

    private Notice notice(ReportedIncident incident) {
        ReportedIncident.Message message = incident.message();
        return new Notice(
                incident.id(),
                incident.severity(),
                incident.concern(),
                clusterId,
                member.self().name(),
                message.chains(),
                message.title(),
                message.text() + "\n\nSent by member " + member.self().name() + " of cluster " + clusterId + ".",
                Instant.ofEpochMilli(incident.beganMs()),
                Optional.of(Instant.ofEpochMilli(message.timeMs())).filter(_ -> incident.hasEnded()));
    }

    /** For the status. Never waits. */
    public List<Problem> warnings() {
        List<Problem> all = new ArrayList<>();
        unusableFile.or(exchange::lackingTargets).ifPresent(all::add);
        senders.values().forEach(running -> running.sender().warning().ifPresent(all::add));
        return all;
    }

    /** Lets every member send a test message to each of its targets. */
    public CompletableFuture<NotifyTestReport> test() {
        List<CompletableFuture<NotifyTestReport>> asked = member.group().members().stream()
                .map(MemberSettings.Member::id)
                .sorted(Comparator.comparing(MemberId::name))
                .map(id -> id.equals(member.self()) ? testOwnTargets() : testOn(id))
                .toList();
        return CompletableFuture.supplyAsync(
                () -> new NotifyTestReport(asked.stream()
                        .flatMap(report -> report.join().results().stream())
                        .toList()),
                testing);
    }

    private CompletableFuture<NotifyTestReport> testOn(MemberId other) {
        return PeerCalls.NOTIFY_TEST
                .ask(member, other, Nothing.NOTHING, TestMessages.LIMIT)
                .exceptionally(_ -> new NotifyTestReport(List.of(
                        new Result(other.name(), null, "it does not answer, or runs a release without messages"))));
    }

    private CompletableFuture<NotifyTestReport> testOwnTargets() {
        String self = member.self().name();
        TestMessages messages = new TestMessages(courier, clusterId, self, clock);
        return CompletableFuture.supplyAsync(
                () -> {
                    Optional<String> obstacle = obstacleToTest();
                    List<CompletableFuture<Result>> sent = targets.stream()
                            .filter(_ -> obstacle.isEmpty())
                            .map(target -> CompletableFuture.supplyAsync(() -> test(messages, target), testing))
                            .toList();
                    return new NotifyTestReport(Stream.concat(
                                    obstacle.map(why -> new Result(self, null, why)).stream(),
                                    sent.stream().map(CompletableFuture::join))
                            .toList());
                },
                testing);
    }

    private Result test(TestMessages messages, NotifyTarget target) {
        Result result = messages.send(target);
        Optional.ofNullable(senders.get(target))
                .filter(_ -> result.failure() == null)
                .ifPresent(running -> running.sender().worked());
        return result;
    }

    /** A test of other targets than the operator has in mind would prove nothing. */
    private Optional<String> obstacleToTest() {
        Path file = home.resolve(NotifyFile.NAME);
        try {
            if (prepareReload().isPresent()) {
                return Optional.of(file + " has changed; run " + Remedy.named("reload") + " on this member");
            }
        } catch (CommandException e) {
            return Optional.of(e.failures().getFirst().detail());
        }
        return Optional.of("it has no target; list the targets in " + file + ", see docs/monitor.md#get-woken")
                .filter(_ -> targets.isEmpty());
    }

    @Override
    public void close() {
        judging.shutdownNow();
        testing.shutdownNow();
        use(List.of());
        courier.close();
    }
}
