package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Problem;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.marks.evidence.RetryPause;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import io.raftkms.signer.signing.leader.VotingPower;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a validator has a third of its chain's voting power. Then no round can end without its vote, so it must not
 * guess: if a leader died with a wrong guess, the chain would stand.
 */
public final class VotingShare implements VotingPower {
    private static final long INTERVAL_NANOS = Duration.ofMinutes(10).toNanos();
    private static final Logger LOG = LoggerFactory.getLogger(VotingShare.class);

    private final ChainReaders configured;
    private final Supplier<List<KeyId>> keys;
    private final LongSupplier nanoTime;
    private final Map<String, Share> shares = new ConcurrentSkipListMap<>();
    /** Why the share of a chain is not known. */
    private final Map<String, Problem> troubles = new ConcurrentSkipListMap<>();

    private final Map<String, Source> sources = new HashMap<>();
    private final ChainTasks tasks;

    /** Made anew when {@code rpc} changes, so that a corrected address is asked at once. */
    private record Source(RpcSources addresses, ChainRpc rpc, RetryPause retry) {}

    private record Share(Source source, double part, boolean isThird, long readNanos) {}

    /** @param configured where this member's chains are read; a reload changes that */
    public VotingShare(ChainReaders configured, Supplier<List<KeyId>> keys, LongSupplier nanoTime) {
        this(configured, keys, nanoTime, ChainTasks.threads("share-reader"));
    }

    /** @param readers runs the calls to nodes, which may take seconds */
    VotingShare(ChainReaders configured, Supplier<List<KeyId>> keys, LongSupplier nanoTime, Executor readers) {
        this.tasks = new ChainTasks("the voting power check", readers);
        this.configured = configured;
        this.keys = keys;
        this.nanoTime = nanoTime;
    }

    /** False while it is not known, on a chain whose RPC is not {@linkplain RpcSources#isOptional optional}. */
    @Override
    public boolean allowsGuesses(String chainId) {
        Share share = shares.get(chainId);
        if (share != null) {
            return !share.isThird();
        }
        RpcSources rpc = configured.sources(chainId);
        return configured.isConfigured(chainId) && (rpc.isEmpty() || rpc.triesUsualPort());
    }

    /**
     * Asks the nodes of chains whose votes are guessed, every ten minutes, and sooner after a failure. Called again and
     * again by one thread, which it holds for up to half a second.
     */
    public void check() {
        Map<String, RpcSources> guessed = new HashMap<>();
        configured.all(ChainSettings::guessVotes).forEach(chain -> guessed.put(chain.chainId(), chain));
        shares.keySet().retainAll(guessed.keySet());
        troubles.keySet().retainAll(guessed.keySet());
        sources.entrySet().removeIf(one -> !one.getValue().addresses().equals(guessed.get(one.getKey())));

        Map<String, ChainTask> due = new HashMap<>();
        guessed.forEach((chain, addresses) -> {
            Source source = sources.computeIfAbsent(
                    chain,
                    added -> new Source(
                            addresses, configured.reader(addresses, NodeRpc.CALL), new RetryPause(nanoTime)));
            Share known = shares.get(chain);
            if (known == null
                    || !known.source.equals(source)
                    || nanoTime.getAsLong() - known.readNanos >= INTERVAL_NANOS) {
                due.put(chain, () -> read(chain, source));
            }
        });
        tasks.start(due);
    }

    private void read(String chain, Source source) throws InterruptedException {
        RetryPause retry = source.retry();
        if (!retry.isOver()) {
            return;
        }
        Set<String> own = keys.get().stream()
                .filter(key -> key.chainId().equals(chain))
                .map(key -> ConsensusAddress.of(key.publicKey()).hex())
                .collect(Collectors.toSet());
        try {
            ValidatorSet validators = source.rpc().validators();
            Share share = new Share(source, validators.share(own), validators.needs(own), nanoTime.getAsLong());
            if (share.isThird()
                    && (shares.get(chain) == null || !shares.get(chain).isThird())) {
                LOG.warn("{}", warning(chain, share));
            }
            shares.put(chain, share);
            troubles.remove(chain);
            retry.reset();
        } catch (IOException e) {
            retry.failed();
            if (source.addresses().triesUsualPort()) {
                troubles.remove(chain);
            } else if (!shares.containsKey(chain)) {
                String trouble = "chain " + chain
                        + ": no votes are guessed until rpc reports this validator's voting power: "
                        + e.getMessage();
                if (troubles.put(chain, RpcRepair.noGuesses(chain, trouble)) == null) {
                    LOG.warn("{}; trying again", trouble);
                }
            }
        }
    }

    /** Problems for the status; none if nothing is wrong. */
    public List<Problem> warnings() {
        return Stream.concat(
                        troubles.values().stream(),
                        shares.entrySet().stream()
                                .filter(entry -> entry.getValue().isThird())
                                .map(entry -> warning(entry.getKey(), entry.getValue())
                                        .ofChain(entry.getKey())))
                .toList();
    }

    private static Problem warning(String chain, Share share) {
        return ProblemKind.CONFIGURATION.seen(
                "chain " + chain + ": guess_votes has no effect, because this validator has "
                        + Math.round(share.part * 100)
                        + " % of the voting power, and the chain cannot continue without its votes",
                "Turn guess_votes off for this chain");
    }
}
