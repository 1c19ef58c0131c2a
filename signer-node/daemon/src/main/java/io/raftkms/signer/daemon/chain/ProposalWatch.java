package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.config.ChainSettings.CommitSettings;
import io.raftkms.signer.marks.evidence.RetryPause;
import io.raftkms.signer.marks.rpc.ProposalEvents;
import io.raftkms.signer.marks.rpc.ProposalEvents.Proposed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * On the leader, listens to the nodes of those chains whose votes are guessed. A node that has received a proposal will
 * ask for a prevote for it as soon as its application has accepted the block. A connection that breaks is opened again,
 * at the chain's next address, and costs nothing but the head start. After all addresses have failed, there is a pause.
 *
 * <p>Only {@code rpc} addresses are used. A relay passes on answers to questions, but no events.
 */
public final class ProposalWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ProposalWatch.class);

    private final ClusterMember member;
    private final Supplier<List<ChainSettings>> configured;
    private final Supplier<List<KeyId>> keys;
    private final BiConsumer<KeyId, Proposed> listener;
    private final LongSupplier nanoTime;
    private final Map<String, Subscription> subscriptions = new HashMap<>();
    private final Map<String, Problem> troubles = new ConcurrentSkipListMap<>();

    /**
     * @param configured chains of this member's configuration; a reload changes them
     * @param keys of this member
     * @param listener receives proposals for which a node will probably ask a key to vote
     */
    public ProposalWatch(
            ClusterMember member,
            Supplier<List<ChainSettings>> configured,
            Supplier<List<KeyId>> keys,
            BiConsumer<KeyId, Proposed> listener,
            LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.member = member;
        this.configured = configured;
        this.keys = keys;
        this.listener = listener;
    }

    /** Opens and closes connections; called again and again by one thread. */
    public void check() {
        Map<String, CommitSettings> wanted = member.leadership().ready()
                ? configured.get().stream()
                        .filter(chain -> chain.guessVotes() && chain.commits().isPresent())
                        .collect(Collectors.toMap(
                                ChainSettings::id, chain -> chain.commits().get(), (first, _) -> first))
                : Map.of();
        for (Subscription one : List.copyOf(subscriptions.values())) {
            if (!one.rpc.equals(wanted.get(one.chain))) {
                one.events.ifPresent(ProposalEvents::close);
                subscriptions.remove(one.chain);
                troubles.remove(one.chain);
            }
        }
        wanted.forEach((chain, rpc) -> subscriptions
                .computeIfAbsent(chain, _ -> new Subscription(chain, rpc))
                .check());
    }

    /** The connection for one chain. */
    private final class Subscription {
        private final String chain;
        private final CommitSettings rpc;
        private final RetryPause retry = new RetryPause(nanoTime);
        private Optional<ProposalEvents> events = Optional.empty();
        private int current;
        private int failedInARow;

        Subscription(String chain, CommitSettings rpc) {
            this.chain = chain;
            this.rpc = rpc;
        }

        void check() {
            events.flatMap(ProposalEvents::ended).ifPresent(this::failed);
            if (events.filter(ProposalEvents::works).isPresent()) {
                troubles.remove(chain);
                failedInARow = 0;
                retry.reset();
            } else if (events.isEmpty() && retry.isOver()) {
                events = Optional.of(ProposalEvents.subscribe(
                        chain,
                        rpc.addresses().get(current),
                        rpc.authorities(),
                        proposal -> proposed(chain, proposal),
                        System::nanoTime));
            }
        }

        private void failed(String reason) {
            events = Optional.empty();
            current = (current + 1) % rpc.addresses().size();
            failedInARow++;
            if (failedInARow % rpc.addresses().size() == 0) {
                retry.failed();
                tell(chain, reason);
            }
        }
    }

    /** Problems for the status; none if nothing is wrong. */
    public List<Problem> warnings() {
        return List.copyOf(troubles.values());
    }

    private void tell(String chain, String reason) {
        String text = "chain " + chain + ": proposals cannot be read from rpc, so prevotes are not guessed: " + reason;
        Problem problem = RpcRepair.noGuesses(chain, text);
        if (!problem.equals(troubles.put(chain, problem))) {
            LOG.warn("{}; trying again", text);
        }
    }

    private void proposed(String chain, Proposed proposal) {
        keys.get().stream().filter(key -> key.chainId().equals(chain)).forEach(key -> listener.accept(key, proposal));
    }
}
