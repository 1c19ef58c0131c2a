package io.raftkms.signer.daemon.chain;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.api.ChainObservation;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.config.ChainSettings;
import io.raftkms.signer.marks.evidence.RpcSources;
import io.raftkms.signer.signing.leader.VotingPower;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether a validator has a third of its chain's voting power. Then no round can end without its vote, so it must not
 * guess: if a leader died with a wrong guess, the chain would halt. The share comes from the {@link CommitWatch}, and the
 * last one is kept while RPC fails.
 */
@NullMarked
public final class VotingShare implements VotingPower {

    /** A little less, because the shares of several keys are rounded. */
    private static final double THIRD = 0.333_333_333;

    /** For how many seconds a leader tries the usual port before the chain counts as one without RPC. */
    static final int TRIES = 15;

    private static final Logger LOG = LoggerFactory.getLogger(VotingShare.class);

    private final ChainReaders configured;
    private final Map<String, Double> shares = new HashMap<>();
    private final Map<String, Integer> tries = new HashMap<>();
    private volatile Set<String> allowed = Set.of();
    private volatile Map<String, Problem> problems = Map.of();

    /** @param configured where this member's chains are read; a reload changes that */
    public VotingShare(ChainReaders configured) {
        this.configured = configured;
    }

    /** False while the share is not known, unless the chain has no RPC, or only the usual port was tried in vain. */
    @Override
    public boolean allowsGuesses(String chainId) {
        return allowed.contains(chainId)
                || (configured.isConfigured(chainId)
                        && configured.sources(chainId).isEmpty());
    }

    /** Called every second by one thread. */
    public void follow(CommitWatch commits) {
        List<ChainObservation> observations = commits.trustedObservations();
        Map<String, RpcSources> guessed = new HashMap<>();
        configured.all(ChainSettings::guessVotes).forEach(chain -> guessed.put(chain.chainId(), chain));
        shares.keySet().retainAll(guessed.keySet());
        if (observations.isEmpty()) {
            // A share can grow while another member leads.
            shares.values().removeIf(share -> share < THIRD);
            tries.clear();
        }
        tries.keySet().retainAll(guessed.keySet());
        Set<String> free = new HashSet<>();
        Map<String, Problem> found = new TreeMap<>();
        for (ChainObservation seen : observations) {
            RpcSources sources = guessed.get(seen.chainId());
            if (sources != null && !seen.keys().isEmpty()) {
                obstacle(seen, sources)
                        .ifPresentOrElse(problem -> found.put(seen.chainId(), problem), () -> free.add(seen.chainId()));
            }
        }
        free.removeIf(chain -> !shares.containsKey(chain) && tries.merge(chain, 1, Integer::sum) <= TRIES);
        found.forEach((chain, problem) -> {
            if (!problems.containsKey(chain)) {
                LOG.warn("{}", problem);
            }
        });
        allowed = free;
        problems = found;
    }

    private Optional<Problem> obstacle(ChainObservation seen, RpcSources sources) {
        String chain = seen.chainId();
        if (seen.keys().stream().allMatch(key -> key.votingShare() != null)) {
            shares.put(
                    chain,
                    seen.keys().stream()
                            .mapToDouble(KeyObservation::votingShare)
                            .sum());
        }
        Double share = shares.get(chain);
        if (share != null) {
            return share >= THIRD ? Optional.of(warning(chain, share).ofChain(chain)) : Optional.empty();
        }
        String cause = "chain " + chain + ": no votes are guessed until rpc reports this validator's voting power: "
                + Objects.requireNonNullElse(seen.trouble(), "the validator set has not been read");
        return sources.triesUsualPort() ? Optional.empty() : Optional.of(RpcRepair.noGuesses(chain, cause));
    }

    /** Problems for the status; none if nothing is wrong. */
    public List<Problem> warnings() {
        return List.copyOf(problems.values());
    }

    private static Problem warning(String chain, double share) {
        return ProblemKind.CONFIGURATION.seen(
                "chain " + chain + ": guess_votes has no effect, because this validator has "
                        + Math.round(share * 100)
                        + " % of the voting power, and the chain cannot continue without its votes",
                "Turn guess_votes off for this chain");
    }
}
