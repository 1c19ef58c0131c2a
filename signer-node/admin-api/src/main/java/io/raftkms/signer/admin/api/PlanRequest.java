package io.raftkms.signer.admin.api;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Body of {@code AdminRoute.PLAN}: an intent in JSON. Stages and statements are given by their names.
 *
 * @param publicKey lower-case hex, null for the only key of the chain
 * @param found in a state file that the member's configuration leads to; null if there is none
 */
public record PlanRequest(
        String chainId,
        String publicKey,
        Wanted wanted,
        Nodes nodes,
        String stage,
        List<String> stated,
        Map<String, Reply> replies,
        ShownPosition found) {
    /**
     * The mark that the operator claims. Without a first height, a position, files or a raise, the mark comes from the chain's height.
     *
     * @param initialHeight of a new chain
     * @param raise whether the mark of an enrolled key is to rise
     */
    public record Wanted(
            boolean takeOver,
            Long initialHeight,
            LedgerReport.Mark position,
            List<SignerFile> files,
            boolean raise,
            Long chainHeight) {
        public Wanted {
            files = files == null ? List.of() : List.copyOf(files);
        }

        public static Wanted newChain(long initialHeight) {
            return new Wanted(false, initialHeight, null, List.of(), false, null);
        }

        public static Wanted firstMark(HeightRoundStep at) {
            return new Wanted(false, null, LedgerReport.Mark.of(at), List.of(), false, null);
        }

        public static Wanted higherMark(Optional<HeightRoundStep> at) {
            return new Wanted(false, null, at.map(LedgerReport.Mark::of).orElse(null), List.of(), true, null);
        }

        public static Wanted fromFiles(List<SignerFile> files, boolean mayRaise) {
            return new Wanted(false, null, null, files, mayRaise, null);
        }

        /** @param stated null if the operator has given no height */
        public static Wanted fromChain(Long stated) {
            return new Wanted(false, null, null, List.of(), false, stated);
        }

        public Wanted asTakeOver() {
            return new Wanted(true, initialHeight, position, files, raise, chainHeight);
        }
    }

    /**
     * The nodes that the operator has named.
     *
     * @param authorities PEM texts of CAs that are also trusted
     */
    public record Nodes(List<String> rpc, List<String> authorities) {
        public Nodes {
            rpc = List.copyOf(rpc);
            authorities = List.copyOf(authorities);
        }
    }

    /** @param shown the height in the question */
    public record Reply(long shown, String typed) {}

    public PlanRequest {
        Stream.of(chainId, wanted, nodes, stage, stated, replies).forEach(Objects::requireNonNull);
    }

    /** The first request of a command. */
    public static PlanRequest of(String chainId, String publicKey, Wanted wanted, RpcAddresses given) {
        Nodes nodes = new Nodes(
                given.texts(), Stream.ofNullable(given.authorities().pem()).toList());
        return new PlanRequest(chainId, publicKey, wanted, nodes, Stage.PREPARATION.name(), List.of(), Map.of(), null);
    }

    public PlanRequest stating(Set<Statement> statements) {
        List<String> all = Stream.concat(
                        stated.stream(), statements.stream().sorted().map(Statement::name))
                .toList();
        return new PlanRequest(chainId, publicKey, wanted, nodes, stage, all, replies, found);
    }

    public PlanRequest statingIf(boolean given, Statement statement) {
        return given ? stating(Set.of(statement)) : this;
    }

    public PlanRequest finding(Optional<ShownPosition> position) {
        return new PlanRequest(chainId, publicKey, wanted, nodes, stage, stated, replies, position.orElse(null));
    }

    public PlanRequest at(Stage next) {
        return new PlanRequest(chainId, publicKey, wanted, nodes, next.name(), stated, replies, found);
    }

    public PlanRequest dryRunIf(boolean dryRun) {
        return dryRun ? at(Stage.DRY_RUN) : this;
    }

    public boolean dryRun() {
        return stage.equals(Stage.DRY_RUN.name());
    }

    public PlanRequest answering(PlanReport.Question question, String typed) {
        Map<String, Reply> all = new HashMap<>(replies);
        all.put(question.statement(), new Reply(question.height(), typed));
        return new PlanRequest(chainId, publicKey, wanted, nodes, stage, stated, all, found);
    }
}
