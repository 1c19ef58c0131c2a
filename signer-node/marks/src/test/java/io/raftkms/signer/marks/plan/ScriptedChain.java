package io.raftkms.signer.marks.plan;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.signer.marks.rpc.NodeStatus;
import io.raftkms.signer.marks.rpc.TestRpc;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.security.Signature;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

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
    boolean hasGivenNodes;
    boolean hasRpc = true;
    LinkedNodes linked = LinkedNodes.of(List.of("link-1"));
    Instant readAt = Instant.EPOCH;
    final List<OpenVotes.Shown> otherNodes = new ArrayList<>();
    final List<OpenVotes.Unread> silentNodes = new ArrayList<>();

    ScriptedChain(String address) {
        powers = Map.of(address, 1L, OTHER, 9L);
    }

    @Override
    public boolean hasRpc() {
        return hasRpc;
    }

    @Override
    public boolean usesRelays() {
        return false;
    }

    @Override
    public boolean hasGivenNodes() {
        return hasGivenNodes;
    }

    @Override
    public Evidence<NodeStatus> status() {
        return read(new NodeStatus(newest, readAt, 1, false, nodeKey, "first"));
    }

    @Override
    public Evidence<ValidatorSet> validators() {
        return read(new ValidatorSet(newest, powers));
    }

    @Override
    public Evidence<Signature> signatureAbove(HeightRoundStep mark) {
        return read(signed == null ? null : new Signature(signed, false, newest, "first"));
    }

    @Override
    public OpenVotes openVotes() {
        if (!hasRpc) {
            return new OpenVotes(List.of(), List.of(), OptionalLong.empty(), readAt);
        }
        List<OpenVotes.Shown> shown = new ArrayList<>(otherNodes);
        List<OpenVotes.Unread> unread = new ArrayList<>(silentNodes);
        if (unreadable || hidesVotes) {
            unread.add(new OpenVotes.Unread(true, "node first: no votes"));
        } else {
            shown.add(
                    new OpenVotes.Shown("first", true, TestRpc.votes("first", newest + 1, Optional.ofNullable(vote))));
        }
        return new OpenVotes(shown, unread, unreadable ? OptionalLong.empty() : OptionalLong.of(newest), readAt);
    }

    /** A second node, which is deciding the height of this vote, has the vote. */
    void secondNodeHas(HeightRoundStep at, boolean trusted) {
        otherNodes.add(new OpenVotes.Shown("second", trusted, TestRpc.votes("second", at.height(), Optional.of(at))));
    }

    void thirdNodeIsSilent(boolean trusted) {
        silentNodes.add(new OpenVotes.Unread(trusted, "node third: no answer"));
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
