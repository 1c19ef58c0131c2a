package io.raftkms.chaos.history;

import java.util.List;

/**
 * One line of a history: {@code take-over b fault=reply-lost pick=7}.
 *
 * @param chain one of {@link History#CHAINS}; empty for an operation on the cluster
 * @param pick the seed of the step's small choices, such as the member on which a command runs
 */
record Step(Operation operation, String chain, Mishap mishap, int pick) {
    Step {
        if (operation.isOnChain() ? !History.CHAINS.contains(chain) : !chain.isEmpty()) {
            throw new IllegalArgumentException(Words.of(operation)
                    + (operation.isOnChain() ? " needs one of the chains " + History.CHAINS : " takes no chain"));
        }
    }

    static Step parse(List<String> words) {
        String chain = "";
        Mishap mishap = Mishap.NONE;
        int pick = 0;
        for (String word : words.subList(1, words.size())) {
            String value = word.substring(word.indexOf('=') + 1);
            if (word.startsWith("fault=")) {
                mishap = Words.parse(Mishap.class, value);
            } else if (word.startsWith("pick=")) {
                pick = Integer.parseInt(value);
            } else {
                chain = word;
            }
        }
        return new Step(Words.parse(Operation.class, words.get(0)), chain, mishap, pick);
    }

    @Override
    public String toString() {
        return Words.of(operation)
                + (chain.isEmpty() ? "" : " " + chain)
                + (mishap == Mishap.NONE ? "" : " fault=" + Words.of(mishap))
                + (pick == 0 ? "" : " pick=" + pick);
    }
}
