package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.simulator.ChainDriver.Blocks;
import io.raftkms.signer.simulator.ConformanceList.CheckFailedException;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Sends the requests of the checks, and judges the answers. */
final class Probe {
    static final BlockId BLOCK_A = Blocks.of("A");
    static final BlockId BLOCK_B = Blocks.of("B");
    /**
     * Number of tries for requests that may get no answer. If a signer refuses by closing the link, the usual number of
     * tries would take minutes.
     */
    static final int TRIES = 4;

    private static final int HEIGHTS_BEFORE = 3;

    static final Instant TIME = Instant.parse("2026-01-02T03:04:05.000000678Z");

    private final List<SimulatedValidator> nodes;
    private final ConformanceList.Limits limits;
    private final AtomicLong height;
    private final List<String> broken = new ArrayList<>();

    Probe(List<SimulatedValidator> nodes, ConformanceList.Limits limits, long startHeight) {
        this.nodes = nodes;
        this.limits = limits;
        this.height = new AtomicLong(startHeight);
    }

    ConformanceList.Limits limits() {
        return limits;
    }

    SimulatedValidator node() {
        return nodes.getFirst();
    }

    List<SimulatedValidator> nodes(int count) {
        return nodes.subList(0, count);
    }

    long nextHeight() {
        return height.get();
    }

    long height() {
        return height.getAndIncrement();
    }

    /**
     * Asks for votes for blocks at some heights in a row, whatever the answers: a signer may sign nothing before it has
     * seen where the chain is.
     */
    void startChain() throws InterruptedException {
        for (int i = 0; i < HEIGHTS_BEFORE; i++) {
            long next = height();
            node().sign(request(prevote(next, 0, BLOCK_A)), TRIES);
            node().sign(request(precommit(next, 0, BLOCK_A)), TRIES);
        }
    }

    static Vote prevote(long height, int round, BlockId block) {
        return vote(Step.PREVOTE, height, round, block, TIME, ByteString.EMPTY);
    }

    static Vote precommit(long height, int round, BlockId block) {
        return precommit(height, round, block, ByteString.EMPTY);
    }

    static Vote precommit(long height, int round, BlockId block, ByteString extension) {
        return vote(Step.PRECOMMIT, height, round, block, TIME, extension);
    }

    static Vote withLaterTimestamp(Vote vote) {
        return new Vote(
                vote.messageType(),
                vote.height(),
                vote.round(),
                vote.blockId(),
                vote.timestamp().plusSeconds(1),
                vote.extension());
    }

    static Proposal proposal(long height, int round, int polRound, BlockId block) {
        return new Proposal(height, round, polRound, block, TIME);
    }

    private static Vote vote(Step step, long height, int round, BlockId block, Instant time, ByteString extension) {
        return new Vote(step.messageType(), height, round, block, time, extension);
    }

    PrivvalRequest.Sign request(Vote vote) {
        return new PrivvalRequest.SignVote(node().chainId(), vote, node().skipsExtensions());
    }

    PrivvalRequest request(Proposal proposal) {
        return new PrivvalRequest.SignProposal(node().chainId(), proposal);
    }

    SigningOutcome.Signed signed(Vote vote) throws Exception {
        return signed(node(), request(vote));
    }

    SigningOutcome.Signed signed(Proposal proposal) throws Exception {
        return signed(node(), request(proposal));
    }

    SigningOutcome.Signed signed(SimulatedValidator by, PrivvalRequest request) throws Exception {
        return signed(by.sign(request));
    }

    SigningOutcome.Signed signed(SigningOutcome outcome) throws CheckFailedException {
        if (outcome instanceof SigningOutcome.Signed signed) {
            return signed;
        }
        throw new CheckFailedException("expected a signature, but the request was " + text(outcome));
    }

    void refused(Vote vote) throws Exception {
        refused(request(vote));
    }

    void refused(Proposal proposal) throws Exception {
        refused(request(proposal));
    }

    /**
     * The request must not be signed. Promised by raftkms: the refusal has a description, and the same connection
     * answers a ping afterwards.
     */
    void refused(PrivvalRequest request) throws Exception {
        refused(node().sign(request, TRIES));
    }

    void refused(SigningOutcome outcome) throws CheckFailedException {
        switch (outcome) {
            case SigningOutcome.Lost _ ->
                checkPromise(false, "expected an error response, but the request was " + text(outcome));
            case SigningOutcome.Signed _, SigningOutcome.Invalid _ ->
                throw new CheckFailedException("expected a refusal, but the request was " + text(outcome));
            case SigningOutcome.Refused refused -> {
                checkPromise(!refused.description().isBlank(), "the refusal has no description");
                checkPromise(node().ping(), "no response to a ping after the refusal");
                checkPromise(node().connection().equals(refused.connection()), "the link was closed after the refusal");
            }
        }
    }

    /** A new vote must be signed, over any connection. Promised by raftkms: within the time limit. */
    void signsAgain() throws Exception {
        SigningOutcome.Signed signed = signed(prevote(height(), 0, BLOCK_A));
        checkPromise(
                signed.took().compareTo(limits.recovery()) <= 0,
                "signing resumed only after " + signed.took().toMillis() + " ms");
    }

    /** After these bytes, the signer must still sign. Promised by raftkms: it closes the connection. */
    void endsConnection(byte[] bytes) throws Exception {
        demand(node().ping(), "no response to a ping before the check");
        checkPromise(node().endsAfter(bytes, limits.recovery()), "the signer kept the connection open");
        signsAgain();
    }

    /** Restarts the node, which must find a signer before it gives up; returns how long that took. */
    Duration restarts() throws IOException, CheckFailedException {
        node().close();
        long began = System.nanoTime();
        starts();
        return Duration.ofNanos(System.nanoTime() - began);
    }

    /** Starts the node. A real node that finds no signer ends. This one listens again, for the checks that follow. */
    void starts() throws IOException, CheckFailedException {
        try {
            node().start();
        } catch (IOException noSigner) {
            node().listen(Duration.ZERO);
            throw new CheckFailedException("a starting node would exit: " + noSigner.getMessage());
        }
    }

    /** Checks something that only raftkms promises. If it does not hold, that is noted, and the check goes on. */
    void checkPromise(boolean condition, String otherwise) {
        if (!condition && !broken.contains(otherwise)) {
            broken.add(otherwise);
        }
    }

    /** Returns the promises that were broken since the last call. */
    List<String> takeBrokenPromises() {
        List<String> taken = List.copyOf(broken);
        broken.clear();
        return taken;
    }

    /** Describes how a request ended, in words that are the same for equal outcomes. */
    static String text(SigningOutcome outcome) {
        return switch (outcome) {
            case SigningOutcome.Refused refused -> "refused: " + refused.description();
            case SigningOutcome.Invalid invalid -> "answered with an invalid response: " + invalid.reason();
            case SigningOutcome.Lost _ -> "not answered: the link closed or timed out";
            case SigningOutcome.Signed _ -> "signed";
        };
    }

    static void demand(boolean condition, String otherwise) throws CheckFailedException {
        if (!condition) {
            throw new CheckFailedException(otherwise);
        }
    }

    static void requireSame(SigningOutcome.Signed first, SigningOutcome.Signed second) throws CheckFailedException {
        demand(first.signature().equals(second.signature()), "a different signature for the same position");
        demand(first.timestamp().equals(second.timestamp()), "a different timestamp for the same position");
    }
}
