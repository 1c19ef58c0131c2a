package io.raftkms.signer.member.commits;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.files.ConsensusAddress;
import io.raftkms.signer.common.config.ChainSettings;
import io.raftkms.signer.common.rpc.ChainRpc;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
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
public final class VotingShare {
    private static final long INTERVAL_NANOS = Duration.ofMinutes(10).toNanos();
    private static final Logger LOG = LoggerFactory.getLogger(VotingShare.class);

    private final Supplier<List<ChainSettings>> configured;
    private final Supplier<List<KeyId>> keys;
    private final LongSupplier nanoTime;
    private final Map<String, Share> shares = new ConcurrentSkipListMap<>();
    /** Why the share of a chain is not known. */
    private final Map<String, String> troubles = new ConcurrentSkipListMap<>();

    /** By chain and node, so that a corrected {@code rpc} is asked at once. */
    private final Map<Source, RetryPause> retries = new HashMap<>();

    private record Source(String chain, List<URI> rpc) {}

    private record Share(List<URI> rpc, double part, long readNanos) {
        boolean isThird() {
            return part >= 1.0 / 3;
        }
    }

    /** @param configured chains of this member's configuration; a reload changes them */
    public VotingShare(Supplier<List<ChainSettings>> configured, Supplier<List<KeyId>> keys, LongSupplier nanoTime) {
        this.configured = configured;
        this.keys = keys;
        this.nanoTime = nanoTime;
    }

    /** False while it is not known, on a chain with {@code rpc}. */
    public boolean allowsGuesses(String chainId) {
        Share share = shares.get(chainId);
        return share == null
                ? configured.get().stream()
                        .anyMatch(chain ->
                                chain.id().equals(chainId) && chain.commits().isEmpty())
                : !share.isThird();
    }

    /** Asks the nodes of chains whose votes are guessed, every ten minutes, and sooner after a failure; may take seconds. */
    public void check() {
        for (ChainSettings chain : configured.get()) {
            if (!chain.guessVotes() || chain.commits().isEmpty()) {
                shares.remove(chain.id());
                troubles.remove(chain.id());
                continue;
            }
            List<URI> rpc = chain.commits().get().addresses();
            Share known = shares.get(chain.id());
            boolean due =
                    known == null || !known.rpc.equals(rpc) || nanoTime.getAsLong() - known.readNanos >= INTERVAL_NANOS;
            RetryPause retry = retries.computeIfAbsent(new Source(chain.id(), rpc), source -> new RetryPause(nanoTime));
            if (due && retry.isOver()) {
                read(chain.id(), rpc, retry);
            }
        }
    }

    private void read(String chain, List<URI> rpc, RetryPause retry) {
        Set<String> own = keys.get().stream()
                .filter(key -> key.chainId().equals(chain))
                .map(key -> ConsensusAddress.of(key.publicKey()).hex())
                .collect(Collectors.toSet());
        try {
            Share share = new Share(rpc, new ChainRpc(chain, rpc).validators().share(own), nanoTime.getAsLong());
            if (share.isThird()
                    && (shares.get(chain) == null || !shares.get(chain).isThird())) {
                LOG.warn("{}", warning(chain, share));
            }
            shares.put(chain, share);
            troubles.remove(chain);
            retry.reset();
        } catch (IOException e) {
            retry.failed();
            if (!shares.containsKey(chain)) {
                String trouble = "chain " + chain
                        + ": no votes are guessed until rpc tells this validator's voting power: " + e.getMessage();
                if (troubles.put(chain, trouble) == null) {
                    LOG.warn("{}; trying again", trouble);
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lines for the status; none if nothing is wrong. */
    public List<String> warnings() {
        return Stream.concat(
                        troubles.values().stream(),
                        shares.entrySet().stream()
                                .filter(entry -> entry.getValue().isThird())
                                .map(entry -> warning(entry.getKey(), entry.getValue())))
                .toList();
    }

    private static String warning(String chain, Share share) {
        return "chain " + chain + ": guess_votes has no effect, because this validator has "
                + Math.round(share.part * 100) + " % of the voting power, and the chain cannot go on without its votes";
    }
}
