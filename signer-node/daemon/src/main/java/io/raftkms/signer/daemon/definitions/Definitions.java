package io.raftkms.signer.daemon.definitions;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.tls.MemberCertificates;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.RelayDefinition;
import io.raftkms.signer.daemon.calls.PeerCalls.AppendReply;
import io.raftkms.signer.daemon.definitions.DefinitionChanges.Change;
import io.raftkms.signer.home.definitions.AcceptedDefinitions;
import io.raftkms.signer.home.definitions.DefinitionStatement;
import io.raftkms.signer.home.definitions.DefinitionStatement.Content;
import io.raftkms.signer.signing.peer.PeerService;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The definitions of chains and relays on a running member. {@link DefinitionFollower} accepts them from the ledger, and
 * {@link DefinitionChanges} changes them. No signature waits for either. Thread-safe.
 */
public final class Definitions implements PeerService<Command.Define, AppendReply>, AutoCloseable {
    private final ClusterMember member;
    private final DefinitionFollower follower;
    private final DefinitionChanges changes;

    /** @param signal the observer with which the member was started */
    public Definitions(
            ClusterMember member,
            MemberSettings settings,
            MemberCertificates certificates,
            DefinitionSignal signal,
            Clock clock,
            SecureRandom random) {
        DefinitionWriter writer = new DefinitionWriter(member, settings, clock, random);
        this.member = member;
        this.follower = new DefinitionFollower(member, settings, certificates, signal, writer);
        this.changes = new DefinitionChanges(member, follower, writer);
    }

    /** Begins to follow the ledger. Add the listeners first. */
    public void start() {
        follower.start();
    }

    /** What this member has accepted; it changes while the member runs. */
    public AcceptedDefinitions accepted() {
        return follower.accepted();
    }

    /** Runs the listener after each change of {@link #accepted}, on the follower's thread. A change waits for it. */
    public void onChange(Runnable listener) {
        follower.onChange(listener);
    }

    /** Whether this member has acted on every definition in its ledger. It does so shortly after the log entry. */
    public boolean isCurrent() {
        return follower.isCurrent();
    }

    /**
     * Waits up to two seconds until {@link #isCurrent}. After a start, the definitions that arrived while this member
     * caught up are not processed at once.
     */
    public void awaitCurrent() {
        try {
            follower.awaitCurrent();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** One problem for each definition in the log that this member has not accepted. */
    public List<Problem> warnings() {
        return follower.warnings();
    }

    /**
     * Changes a chain, and blocks until this member has accepted the result.
     *
     * @param change gets the present definition. It runs again if another member was faster, and may throw
     * @return false if the definition was like this already
     * @throws CommandException if this member may not define anything, or no leader takes the change in time
     */
    public boolean changeChain(String id, Function<Optional<ChainDefinition>, ChainDefinition> change) {
        return changeChains(Map.of(id, change));
    }

    /**
     * As {@link #changeChain}, for several chains at once and in no particular order. After a failure, some of them may
     * be changed.
     *
     * @param byId the change of each chain
     * @return false if all definitions were like this already
     */
    public boolean changeChains(Map<String, Function<Optional<ChainDefinition>, ChainDefinition>> byId) {
        return changes.make(byId.entrySet().stream()
                .map(one -> new Change(
                        DefinitionStatement.nameOfChain(one.getKey()),
                        present -> new Content(one.getValue().apply(present.map(Content::chain)), null)))
                .toList());
    }

    /** As {@link #changeChain}, for a relay. */
    public boolean changeRelay(String name, Function<Optional<RelayDefinition>, RelayDefinition> change) {
        return changes.make(List.of(new Change(
                DefinitionStatement.nameOfRelay(name),
                present -> new Content(null, change.apply(present.map(Content::relay))))));
    }

    /** @throws CommandException if this member or this cluster cannot change definitions */
    public void requireChangeable() {
        changes.requireChangeable();
    }

    @Override
    public CompletableFuture<AppendReply> answer(MemberId caller, Command.Define command) {
        return DefinitionWriter.appendOn(member).answer(caller, command);
    }

    @Override
    public void close() {
        follower.close();
    }
}
