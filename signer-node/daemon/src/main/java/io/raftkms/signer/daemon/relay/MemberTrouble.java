package io.raftkms.signer.daemon.relay;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.consensus.reach.ConnectionDiagnosis;
import io.raftkms.consensus.reach.ConnectionStage;
import io.raftkms.consensus.reach.MemberPort;
import io.raftkms.signer.admin.report.ProblemKind;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Why one member does not serve the relay. A failed call does not show how far its connection got, so a member whose
 * calls fail is probed at intervals. Not thread-safe: the owner's lock guards it.
 */
@NullMarked
final class MemberTrouble {
    /** A member whose calls fail is probed at most this often. */
    static final Duration PROBE_PAUSE = Duration.ofSeconds(5);

    private final String caller;
    private final SocketAddressText address;
    private final Probe probe;
    private final LongSupplier nanoTime;
    private final Executor locked;
    private final Consumer<ConnectionDiagnosis> changed;
    private Optional<String> why = Optional.empty();
    private Optional<ConnectionDiagnosis> diagnosis = Optional.empty();
    private OptionalLong probedNanos = OptionalLong.empty();
    private boolean probing;

    /** Finds out how far a connection gets. It returns at once, and its result never fails. */
    interface Probe {
        CompletableFuture<ConnectionDiagnosis> start(String from, MemberPort to);
    }

    /**
     * @param caller see {@link ConnectionDiagnosis#from}
     * @param locked runs a task under the owner's lock
     * @param changed is told each diagnosis that differs from the previous one
     */
    MemberTrouble(
            String caller,
            SocketAddressText address,
            Probe probe,
            LongSupplier nanoTime,
            Executor locked,
            Consumer<ConnectionDiagnosis> changed) {
        this.caller = caller;
        this.address = address;
        this.probe = probe;
        this.nanoTime = nanoTime;
        this.locked = locked;
        this.changed = changed;
    }

    /** The member has answered, and accepts the relay. */
    void clear() {
        why = Optional.empty();
        diagnosis = Optional.empty();
    }

    /** The member has answered with a refusal. */
    void refused(String refusal) {
        why = Optional.of(refusal);
        note(new ConnectionDiagnosis(caller, port(), ConnectionStage.CERTIFICATE_REFUSED, refusal));
    }

    /** A call has failed. */
    void failed(String failure, boolean worthAProbe) {
        why = Optional.of(failure);
        long now = nanoTime.getAsLong();
        boolean recent = probedNanos.stream().anyMatch(last -> now - last < PROBE_PAUSE.toNanos());
        if (worthAProbe && !probing && !recent) {
            probing = true;
            probedNanos = OptionalLong.of(now);
            probe.start(caller, port()).thenAccept(seen -> locked.execute(() -> probed(seen)));
        }
    }

    private void probed(ConnectionDiagnosis seen) {
        probing = false;
        why.ifPresent(failure -> note(seen.afterFailedCall(failure)));
    }

    private void note(ConnectionDiagnosis seen) {
        if (!diagnosis.equals(Optional.of(seen))) {
            diagnosis = Optional.of(seen);
            changed.accept(seen);
        }
    }

    private MemberPort port() {
        return MemberPort.peerAt(address);
    }

    /** Whether the last call has failed or was refused. */
    boolean exists() {
        return why.isPresent();
    }

    /** Empty until the first probe has ended. */
    Optional<ConnectionDiagnosis> diagnosis() {
        return diagnosis;
    }

    /** The address and what was seen there. The trouble must exist. */
    String brief() {
        String said = why.orElseThrow();
        return address + " ("
                + diagnosis
                        .filter(seen -> !seen.detail().equals(said))
                        .map(ConnectionDiagnosis::seen)
                        .orElse(said)
                + ")";
    }

    /** The trouble must exist. It has no advice, because members recognize the sentence of a diagnosis. */
    Problem problem() {
        return ProblemKind.CONNECTION.seen(diagnosis
                .map(ConnectionDiagnosis::sentence)
                .orElseGet(() -> "no answer from the member at " + brief()));
    }
}
