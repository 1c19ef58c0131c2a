package io.raftkms.signer.admin.api;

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

    /** For the leader, which must judge the key that the plan was about. */
    public PlanRequest forKey(String hex) {
        return new PlanRequest(chainId, hex, wanted, nodes, stage, stated, replies, found);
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
