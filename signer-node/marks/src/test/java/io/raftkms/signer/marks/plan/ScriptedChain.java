package io.raftkms.signer.marks.plan;

import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.OtherChain;
import io.raftkms.signer.marks.rpc.NodeStatus;
import io.raftkms.signer.marks.rpc.TestRpc;
import io.raftkms.signer.marks.rpc.ValidatorSet;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** A chain whose answers a test sets. At first it runs at block 100, and has no vote of the key. */
final class ScriptedChain implements ChainProbe {
    static final String OTHER = "F".repeat(40);

    private static final OtherChain OTHER_CHAIN = new OtherChain("chain-2", "first", false);

    long newest = 100;
    long earliest = 1;
    long firstHeight = 1;
    String nodeKey = OTHER;
    Map<String, Long> powers;
    HeightRoundStep signed;

    /** Unless {@link #signed} is set, every commit up to this height has the key's vote. */
    long votesUpTo;

    HeightRoundStep vote;
    Duration interval = Duration.ofSeconds(6);

    /** How long the chain was stopped after the key's last vote. */
    Duration pause = Duration.ZERO;

    /** How long the chain has stood still within the ten blocks that give its usual pace. */
    Duration earlierPause = Duration.ZERO;

    String needsKey;
    boolean halted;
    boolean unreadable;
    boolean hidesVotes;
    boolean hasGivenNodes;
    boolean usesRelays;
    boolean otherChain;
    boolean onlyFound;
    boolean hasRpc = true;
    LinkedNodes linked = LinkedNodes.of(List.of("link-1"));
    Instant readAt = Instant.EPOCH;
    final List<OpenVotes.Shown> otherNodes = new ArrayList<>();
    final List<OpenVotes.Unread> silentNodes = new ArrayList<>();

    /** The other validators whose votes the first node has. */
    List<String> heard = List.of(OTHER);

    int round;
    boolean hidesValidators;
    Runnable gossip = () -> {};
    private final String address;

    ScriptedChain(String address) {
        this.address = address;
        powers = Map.of(address, 1L, OTHER, 9L);
    }

    @Override
    public boolean hasRpc() {
        return hasRpc;
    }

    @Override
    public boolean hasNamedRpc() {
        return hasRpc && !onlyFound;
    }

    @Override
    public boolean usesRelays() {
        return usesRelays;
    }

    @Override
    public Optional<Mismatch> mismatch() {
        return otherChain ? Optional.of(new Mismatch(OTHER_CHAIN, false, true)) : Optional.empty();
    }

    @Override
    public boolean hasGivenNodes() {
        return hasGivenNodes;
    }

    @Override
    public Evidence<NodeStatus> status() {
        return read(new NodeStatus(newest, readAt, earliest, false, nodeKey, "first"));
    }

    @Override
    public Evidence<ValidatorSet> validators() {
        return read(new ValidatorSet(newest, powers));
    }

    @Override
    public Evidence<Signature> signatureAbove(HeightRoundStep mark) {
        HeightRoundStep last = signed == null && votesUpTo > 0
                ? new HeightRoundStep(Math.min(votesUpTo, newest), 0, Step.PRECOMMIT)
                : signed;
        return read(last == null ? null : new Signature(last, false, newest, "first"));
    }

    @Override
    public boolean hasSearchedFrom(long block, HeightRoundStep mark) {
        return !unreadable && earliest <= block;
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
            shown.add(new OpenVotes.Shown(
                    "first",
                    true,
                    TestRpc.votes("first", address, openHeight(), round, Optional.ofNullable(vote), heard)));
        }
        return new OpenVotes(shown, unread, unreadable ? OptionalLong.empty() : OptionalLong.of(newest), readAt);
    }

    @Override
    public OpenVotes openVotesAfterGossip() {
        gossip.run();
        return openVotes();
    }

    @Override
    public Evidence<ValidatorSet> validatorsAt(long open) {
        return hidesValidators ? new Evidence.Unreadable<>("no answer", readAt) : read(new ValidatorSet(open, powers));
    }

    /** A second node is deciding this height, and has no vote. */
    void secondNodeIsAt(long height) {
        otherNodes.add(new OpenVotes.Shown(
                "second", true, TestRpc.votes("second", address, height, 0, Optional.empty(), List.of())));
    }

    /** A second node, which is deciding the height of this vote, has the vote. */
    void secondNodeHas(HeightRoundStep at, boolean trusted) {
        otherNodes.add(new OpenVotes.Shown(
                "second", trusted, TestRpc.votes("second", address, at.height(), 0, Optional.of(at), List.of())));
    }

    void thirdNodeIsSilent(boolean trusted) {
        silentNodes.add(new OpenVotes.Unread(trusted, "node third: no answer"));
    }

    @Override
    public Evidence<String> dependence() {
        return read(needsKey);
    }

    @Override
    public Evidence<Pace> paceSince(long block) {
        Duration usual = interval.plus(earlierPause.dividedBy(10));
        return read(new Pace(interval.multipliedBy(newest - block).plus(pause), usual));
    }

    @Override
    public boolean isOnTime(long height) {
        return !halted && !unreadable;
    }

    @Override
    public Evidence<Halt> halt() {
        return read(halted ? new Halt(openHeight(), Optional.empty()) : null);
    }

    private long openHeight() {
        return newest == 0 ? firstHeight : newest + 1;
    }

    private <T> Evidence<T> read(T value) {
        return unreadable
                ? new Evidence.Unreadable<>("no answer", readAt)
                : Evidence.of(Optional.ofNullable(value), readAt);
    }
}
