package io.raftkms.signer.daemon.member;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.peer.PeerHandler;
import io.raftkms.consensus.tls.RelayIdentity;
import io.raftkms.consensus.tls.RelayIdentity.RelayCaller;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.calls.Nothing;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.daemon.status.AnswersView;
import io.raftkms.signer.daemon.status.ClusterView;
import io.raftkms.signer.marks.rpc.RelayMessages;
import io.raftkms.signer.marks.rpc.RelayQuestions;
import io.raftkms.signer.signing.leader.LeaderSigning;
import io.raftkms.signer.signing.link.RelayedRequests;
import io.raftkms.signer.signing.peer.PeerDispatcher;
import io.raftkms.signer.signing.peer.PeerService;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the calls that {@link PeerCalls} lists. The peer port opens before the services behind it exist, so early calls
 * wait for them.
 */
final class PeerCallHandler implements PeerHandler {
    /** What answers the calls. */
    record Served(
            LeaderSigning signing, ClusterView view, AnswersView answers, RelayedRequests relayed, RelayCalls relays) {}

    private static final Logger LOG = LoggerFactory.getLogger(PeerCallHandler.class);
    /** A refused member tries again several times a second, so each refusal is logged only once in this time. */
    private static final Duration REPEAT = Duration.ofMinutes(1);

    private static final int MOST_TEXTS = 100;
    private static final int LONGEST_TEXT = 500;

    private final Map<String, Long> told = new ConcurrentHashMap<>();
    private final CompletableFuture<Served> served = new CompletableFuture<>();
    private final CompletableFuture<PeerDispatcher> dispatcher = new CompletableFuture<>();
    private final CompletableFuture<Welcomes> welcomes = new CompletableFuture<>();
    private final RelayQuestions questions = new RelayQuestions(System::nanoTime);

    private final Predicate<RelayIdentity> admittedAtStart;

    /** @param admittedAtStart whether the definitions in this member's files admit a relay */
    PeerCallHandler(Predicate<RelayIdentity> admittedAtStart) {
        this.admittedAtStart = admittedAtStart;
    }

    /** The way to the nodes behind relays. */
    RelayQuestions questions() {
        return questions;
    }

    void serve(Served services) {
        served.complete(services);
    }

    void serve(Welcomes service) {
        welcomes.complete(service);
    }

    /**
     * Creates the dispatcher of status calls, to which the other services are added as they start. Until its service is
     * added, a call gets an error.
     */
    PeerDispatcher dispatchFor(ClusterMember member) {
        PeerDispatcher calls = new PeerDispatcher(member);
        calls.serve(PeerCalls.FACTS, whenServed(there -> there.view().facts()));
        calls.serve(
                PeerCalls.SELECTED_FACTS,
                (_, selection) -> served.thenApply(there -> there.view().facts(selection)));
        calls.serve(PeerCalls.ANSWERS, whenServed(there -> there.answers().ownLatest()));
        calls.serve(PeerCalls.MINUTES, whenServed(there -> there.answers().ownMinutes()));
        dispatcher.complete(calls);
        return calls;
    }

    private <R> PeerService<Nothing, R> whenServed(Function<Served, R> report) {
        return (_, _) -> served.thenApply(report);
    }

    @Override
    public CompletableFuture<byte[]> sign(MemberId caller, byte[] request, Duration deadline) {
        return served.thenCompose(there -> there.signing().signForwarded(caller, request, deadline));
    }

    @Override
    public CompletableFuture<byte[]> status(MemberId caller, byte[] request, Duration deadline) {
        Optional.ofNullable(served.getNow(null)).ifPresent(there -> there.view().calledBy(caller));
        return dispatcher.thenCompose(calls -> calls.answer(caller, request));
    }

    @Override
    public CompletableFuture<byte[]> welcome(MemberId caller) {
        return welcomes.thenApply(service -> AdminJson.bytes(service.of(caller)));
    }

    /** A refusal during the start would look like a bad certificate. Each call waits for the services, which check again. */
    @Override
    public boolean admitsRelay(RelayIdentity relay) {
        if (!served.isDone()) {
            return admittedAtStart.test(relay);
        }
        RelayCalls relays = served.join().relays();
        if (relays.admits(relay)) {
            return true;
        }
        if (relays.awaitsAdmission(relay)) {
            unlessRepeated("a caller waits to be admitted as relay " + relay.name(), text -> LOG.info("{}", text));
        } else {
            refused(
                    MessageCode.RELAY_NOT_ADMITTED,
                    "A caller claims to be relay " + relay.name() + ", but its key is not admitted under that name");
        }
        return false;
    }

    /** Passes a cancellation on, which {@code thenCompose} would not. */
    @Override
    public CompletableFuture<byte[]> signForRelay(RelayCaller relay, byte[] request, Duration deadline) {
        return served.isDone()
                ? served.join().relayed().sign(relay, request, deadline)
                : served.thenCompose(there -> there.relayed().sign(relay, request, deadline));
    }

    @Override
    public CompletableFuture<byte[]> statusForRelay(RelayCaller relay, byte[] request, Duration deadline) {
        if (RelayMessages.isCall(request)) {
            // Not through thenCompose, so that the end of the connection cancels a fetch.
            return Optional.ofNullable(served.getNow(null))
                    .flatMap(there -> there.relays().asReader(relay.identity()))
                    .map(reader -> questions.answer(reader, request))
                    .orElseGet(() -> CompletableFuture.completedFuture(new byte[0]));
        }
        return served.thenApply(there -> AdminJson.bytes(there.relays().answer(relay, request)));
    }

    @Override
    public void refused(MessageCode fault, String detail) {
        unlessRepeated(detail, text -> LOG.warn("{} {}", fault, text));
    }

    private void unlessRepeated(String detail, Consumer<String> log) {
        String text = detail.replaceAll("\\p{Cntrl}", "?");
        text = text.substring(0, Math.min(text.length(), LONGEST_TEXT));
        long now = System.nanoTime();
        Long before = told.get(text);
        if (before != null && now - before < REPEAT.toNanos()) {
            return;
        }
        if (told.size() >= MOST_TEXTS) {
            told.clear();
        }
        told.put(text, now);
        log.accept(text);
    }
}
