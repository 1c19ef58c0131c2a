package io.raftkms.signer.service.plan;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.service.rpc.NodeStatus;
import io.raftkms.signer.service.rpc.ValidatorSet;
import java.security.Signature;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A chain whose answers a test sets. At first it runs at block 100, and has no vote of the key. */
final class ScriptedChain implements ChainProbe {
    static final String OTHER = "F".repeat(40);

    long newest = 100;
    String nodeKey = OTHER;
    Map<String, Long> powers;
    HeightRoundStep signed;
    HeightRoundStep vote;
    String needsKey;
    boolean halted;
    boolean unreadable;
    boolean hidesVotes;
    Instant readAt = Instant.EPOCH;

    ScriptedChain(String address) {
        powers = Map.of(address, 1L, OTHER, 9L);
    }

    @Override
    public boolean hasRpc() {
        return true;
    }

    @Override
    public boolean usesRelays() {
        return false;
    }

    @Override
    public boolean hasGivenNodes() {
        return false;
    }

    @Override
    public Evidence<NodeStatus> status() {
        return read(new NodeStatus(newest, readAt, 1, false, nodeKey));
    }

    @Override
    public Evidence<ValidatorSet> validators() {
        return read(new ValidatorSet(newest, powers));
    }

    @Override
    public Evidence<Signature> signatureAbove(HeightRoundStep mark) {
        return read(signed == null ? null : new Signature(signed, false, newest));
    }

    @Override
    public Evidence<HeightRoundStep> openVote() {
        return hidesVotes ? new Evidence.Unreadable<>("no votes", readAt) : read(vote);
    }

    @Override
    public Evidence<String> dependence() {
        return read(needsKey);
    }

    @Override
    public boolean isOnTime(long height) {
        return !halted && !unreadable;
    }

    @Override
    public Evidence<Halt> halt() {
        return read(halted ? new Halt(newest + 1, Optional.empty()) : null);
    }

    private <T> Evidence<T> read(T value) {
        return unreadable
                ? new Evidence.Unreadable<>("no answer", readAt)
                : Evidence.of(Optional.ofNullable(value), readAt);
    }
}
