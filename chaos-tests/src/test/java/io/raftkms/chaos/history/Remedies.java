package io.raftkms.chaos.history;

import io.raftkms.chaos.chain.LiveChain;
import io.raftkms.chaos.cluster.Cluster;
import io.raftkms.chaos.cluster.Member;
import io.raftkms.chaos.judge.Canonical.Position;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Carries out the remedies of the status in their order, as far as the operator can do so without a false statement. */
final class Remedies {
    private Remedies() {}

    /** @param validator the chain that the advice is about; empty for a warning about a member */
    static void follow(Operator operator, Optional<Validator> validator, JsonNode remedies) throws Exception {
        for (JsonNode remedy : remedies) {
            if (remedy.path("optional").asBoolean()
                    && validator
                            .filter(one -> conditionHolds(one, remedy, remedies))
                            .isEmpty()) {
                continue;
            }
            String action = remedy.path("action").asString();
            operator.journal().count("advice: " + (action.equals("run") ? words(remedy.path("command")) : action));
            switch (action) {
                case "start_node", "restart_node" -> validator.ifPresent(one -> one.chain.restartNodes(false));
                case "unjail" -> validator.ifPresent(one -> one.chain.unjail());
                // All faults have healed, and the other signer was stopped before the takeover.
                case "start_relay", "start_member", "restart_member", "stop_other_signer" -> {}
                case "run" -> {
                    if (!run(operator, validator, remedy)) {
                        return;
                    }
                }
                default -> throw new IllegalStateException("the operator does not know the remedy " + remedy);
            }
        }
    }

    /** The program cannot know that a chain was reset, or that a key which has never signed there is the right one. */
    private static boolean conditionHolds(Validator validator, JsonNode remedy, JsonNode all) {
        if (remedy.path("action").asString().equals("unjail")) {
            return validator.chain.jailed() && validator.given.equals(validator.key);
        }
        return validator.wasReset
                && Site.each(all).anyMatch(step -> words(step.path("command")).equals("state lower"));
    }

    private static boolean run(Operator operator, Optional<Validator> validator, JsonNode remedy) throws Exception {
        String printed = words(remedy.path("command")) + " " + words(remedy.path("arguments"));
        if (validator.isPresent()
                ? !isTrue(operator, validator.get(), printed)
                : !printed.matches("(chain push|cluster shares) .*")) {
            operator.journal().note("the operator does not run: " + printed);
            return false;
        }
        String line = validator.map(one -> completed(printed, one)).orElse(printed)
                + (printed.matches("chain (push|add) .*") ? operator.receivers() : "")
                + (printed.matches("cluster shares (repair|reshare) .*") ? operator.comparedHosts() : "");
        for (Member member : hosts(operator.site(), remedy)) {
            Reply reply = operator.shell().run(member, line);
            if (validator.isPresent()
                    && line.contains("--chain-waits")
                    && lacksNode(reply)
                    && validator.get().chain.nodes().stream().allMatch(validator.get().chain::isUp)) {
                reply = withEveryNode(operator, validator.get(), member, line);
            }
            for (String lacking : reply.all("(?<=cluster shares repair )m\\d+")) {
                ShareWork.repair(operator, operator.site().cluster().member(lacking));
            }
            if (!reply.ok()) {
                return false;
            }
        }
        return true;
    }

    private static boolean lacksNode(Reply reply) {
        return !reply.ok() && reply.text().contains("RPC did not reach");
    }

    /** Names the RPC of each node, as the refusal advises. An old bundle can also have links that lead to no node any more. */
    private static Reply withEveryNode(Operator operator, Validator validator, Member member, String line)
            throws Exception {
        LiveChain chain = validator.chain;
        String named = line
                + chain.nodes().stream()
                        .map(node -> " --rpc http://127.0.0.1:" + chain.rpcPort(node))
                        .collect(Collectors.joining());
        Reply reply = operator.shell().run(member, named);
        if (!lacksNode(reply)
                || !line.startsWith("state recover")
                || chain.nodes().stream().anyMatch(node -> chain.holdsVote(node) || !chain.hasPeers(node))) {
            return reply;
        }
        return operator.shell().run(member, named + " --height " + validator.id() + "=" + chain.height());
    }

    private static List<Member> hosts(Site site, JsonNode remedy) {
        if (remedy.path("host").asString().equals("every_member")) {
            return site.members();
        }
        return List.of(
                remedy.hasNonNull("name")
                        ? site.cluster().member(remedy.path("name").asString())
                        : site.leader());
    }

    /** Fills in what only the operator knows, and answers the command's questions. */
    private static String completed(String printed, Validator validator) {
        return printed.replace("STATE_FILE", validator.state.toString())
                        .replace("KEY_FILE", validator.key.file().toString())
                        .replace("URL", validator.rpc())
                        .replace("=HEIGHT", "=" + validator.chain.height())
                        .replace(" --height HEIGHT", height(printed, validator))
                + switch (Shell.nameOf(printed)) {
                    case "chain take-over" -> " --old-signer-stopped --yes --no-wait";
                    case "state import" -> " --old-signer-stopped --yes";
                    case "state raise" -> printed.contains("--chain-waits") ? Shell.AT_TERMINAL : "";
                    case "state recover" -> printed.contains("--chain-waits") ? Shell.AT_TERMINAL : " --yes";
                    case "state lower" -> Shell.AT_TERMINAL;
                    default -> "";
                };
    }

    /**
     * After a second signer and on a halted chain, the advice asks for the chain's latest height. Otherwise it means the
     * key's last signature.
     */
    private static String height(String printed, Validator validator) {
        return printed.startsWith("state raise") && (printed.contains("--chain-waits") || validator.hasSecondSigner())
                ? " --height " + validator.chain.height()
                : MarkWork.lastPosition(validator);
    }

    /** With {@code --chain-waits}, the operator states that nothing is signed at the open height above the mark. */
    private static boolean isTrue(Operator operator, Validator validator, String printed) {
        if (!printed.contains("--chain-waits")) {
            return true;
        }
        if (!printed.startsWith("state raise")) {
            // These commands take the last vote from a state file, or from the votes that RPC shows.
            return validator.chain.waitsForUs();
        }
        Position mark =
                Cluster.LedgerView.position(operator.site().enrolment(validator).path("mark"));
        return validator.chain.waitsForUs()
                && validator
                        .lastSigned()
                        .filter(last -> last.height() > validator.chain.height() && last.compareTo(mark) > 0)
                        .isEmpty();
    }

    private static String words(JsonNode list) {
        return Site.each(list).map(JsonNode::asString).collect(Collectors.joining(" "));
    }
}
