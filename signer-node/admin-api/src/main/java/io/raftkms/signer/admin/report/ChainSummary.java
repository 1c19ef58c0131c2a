package io.raftkms.signer.admin.report;

import io.raftkms.consensus.message.Problem;
import java.util.List;
import java.util.Optional;

/**
 * The lines of all chains in one line, for the top of the status, {@code top} and the web UI. Chains that are prepared or
 * have left the cluster are not counted.
 *
 * @param signing how many chains sign
 * @param total how many chains are expected to sign
 * @param headline begins with {@code SIGNING} if all of them sign, else with {@code NOT SIGNING}
 * @param cause if one cause covers all chains; else null, and the line of each chain has its own
 * @param next what to do about that cause; else null
 */
public record ChainSummary(long signing, long total, String headline, String cause, String next) {
    private static final int MOST_NAMED = 3;

    static ChainSummary of(ClusterReport report) {
        List<ChainStatus> chains = report.assessment().expected();
        List<ChainStatus> others =
                chains.stream().filter(chain -> !chain.signs()).toList();
        int signing = chains.size() - others.size();
        String count = count(chains);
        if (chains.isEmpty()) {
            return because(ofNone(report), 0);
        }
        if (others.isEmpty()) {
            String headline = signing == 1 ? chains.getFirst().sentence() : "SIGNING: " + count;
            return new ChainSummary(signing, signing, headline, null, null);
        }
        if (chains.size() == 1 || chains.stream().allMatch(chain -> chain.chainState() == ChainState.NO_LEADER)) {
            return because(chains.getFirst().why(), chains.size());
        }
        String names =
                " on " + firstOf(others.stream().map(ChainStatus::chainId).toList());
        return new ChainSummary(
                signing, chains.size(), "NOT SIGNING" + (signing == 0 ? "" : names) + ": " + count, null, null);
    }

    /** {@code a, b, c and 2 more}. */
    static String firstOf(List<String> names) {
        int more = names.size() - MOST_NAMED;
        return more > 0
                ? String.join(", ", names.subList(0, MOST_NAMED)) + " and " + more + " more"
                : String.join(", ", names);
    }

    /** {@code 38 of 40 chains sign}. */
    static String count(List<ChainStatus> chains) {
        long nil = chains.stream().filter(ChainStatus::votesNil).count();
        return chains.stream().filter(ChainStatus::signs).count() + " of " + chains.size() + " chains sign"
                + (nil == 0 ? "" : ", " + nil + " of them only for nil");
    }

    private static ChainSummary because(Problem why, int total) {
        return new ChainSummary(0, total, "NOT SIGNING: " + why.headline(), why.cause(), why.next());
    }

    /** Why nothing is signed when no chain can sign: a fault of the cluster, or the cause of the first chain. */
    static Problem ofNone(ClusterReport report) {
        Optional<Problem> first = report.chains().stream()
                .filter(chain -> !chain.signs())
                .findFirst()
                .map(ChainStatus::why);
        return report.health()
                .fault()
                .or(() -> first)
                .or(() -> report.hasDefinedChains()
                        ? Optional.of(ChainState.NOT_CONFIGURED.seen("all chains were removed", NotReady.ADD_A_CHAIN))
                        : Optional.empty())
                .orElseGet(NotReady::noKey);
    }

    /** The headline, or {@code NOT SIGNING: CAUSE: COMMAND} if there is one cause. */
    public String sentence() {
        return cause == null ? headline : "NOT SIGNING: " + cause + ": " + next;
    }
}
