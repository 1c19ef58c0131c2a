package io.raftkms.signer.admin.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a running relay says about itself on its own socket.
 *
 * @param notReady why a vote would not be signed; null if it would be signed
 * @param links each as {@code CHAIN@ADDRESS: state}
 * @param warnings what needs attention, one sentence each
 * @param members the voters with keys
 * @param nodes the links with their details
 * @param obstacles all reasons why votes would not be signed
 */
@NullMarked
public record RelayState(
        String notReady,
        List<String> links,
        List<String> warnings,
        List<Member> members,
        List<Node> nodes,
        List<Obstacle> obstacles) {
    /**
     * @param address its peer port
     * @param name null unless it answers
     * @param stage the name of a {@code ConnectionStage}; null until the relay has found out
     * @param problem the warning about it; null if there is none
     * @param next what to do about the problem; may be null
     */
    public record Member(
            String address,
            @Nullable String name,
            @Nullable String stage,
            @Nullable String problem,
            @Nullable String next) {}

    /**
     * @param state as in {@code LinkFacts}
     * @param lastError why the last connection ended; null if nothing is wrong
     * @param reason the word of the {@code ReasonCode} of that error; null without one
     */
    public record Node(
            String chainId,
            String address,
            String state,
            @Nullable String lastError,
            @Nullable String reason) {}

    /**
     * @param chainId null if it concerns the cluster
     * @param reason the word of a {@code ReasonCode}
     */
    public record Obstacle(String chainId, String reason, String cause) {}
}
