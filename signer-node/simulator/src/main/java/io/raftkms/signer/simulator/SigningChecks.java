package io.raftkms.signer.simulator;

import static io.raftkms.signer.simulator.Probe.BLOCK_A;
import static io.raftkms.signer.simulator.Probe.BLOCK_B;
import static io.raftkms.signer.simulator.Probe.TIME;
import static io.raftkms.signer.simulator.Probe.demand;
import static io.raftkms.signer.simulator.Probe.precommit;
import static io.raftkms.signer.simulator.Probe.prevote;
import static io.raftkms.signer.simulator.Probe.proposal;
import static io.raftkms.signer.simulator.Probe.requireSame;
import static io.raftkms.signer.simulator.Probe.withLaterTimestamp;

import com.google.protobuf.ByteString;
import io.raftkms.protocol.network.SimulatedNode;
import io.raftkms.protocol.privval.PrivvalReply;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.simulator.ConformanceList.Check;
import io.raftkms.signer.simulator.ConformanceList.CheckFailedException;
import io.raftkms.signer.simulator.ConformanceList.CheckSkippedException;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks what a signer must sign and with which bytes, what it must refuse, and how it signs vote extensions.
 *
 * <p>Only raftkms promises to refuse with a description and to keep the link: if a refusal costs the link, the next vote
 * is delayed. Extensions must be signed on precommits for a block, even if they are empty, and nowhere else; every
 * {@link Probe#signed} also checks that the reply has an extension signature exactly in this case, and that it verifies.
 */
final class SigningChecks {
    private static final int UNKNOWN_TYPE = 7;
    private static final int LARGE_BYTES = 100_000;
    private static final Pattern LIMIT = Pattern.compile("signs at most (\\d{1,9})\\b");

    private SigningChecks() {}

    static List<Check> all() {
        return List.of(
                Check.of("public key", SigningChecks::publicKey),
                Check.of("ping", probe -> demand(probe.node().ping(), "no response to a ping")),
                Check.of("proposal", probe -> probe.signed(proposal(probe.height(), 0, -1, BLOCK_A))),
                Check.of("prevote", probe -> probe.signed(prevote(probe.height(), 0, BLOCK_A))),
                Check.of("precommit", probe -> probe.signed(precommit(probe.height(), 0, BLOCK_A))),
                Check.of("nil prevote", probe -> probe.signed(prevote(probe.height(), 0, BlockId.NIL))),
                Check.of("nil prevote, then precommit for a block in one round", SigningChecks::precommitAfterNil),
                Check.of("nil precommit", probe -> probe.signed(precommit(probe.height(), 0, BlockId.NIL))),
                Check.of("rounds above 0", SigningChecks::rounds),
                Check.of("same bytes again, same connection", SigningChecks::repeated),
                Check.of("same bytes again, new connection", SigningChecks::repeatedOnNewConnection),
                Check.of("vote that differs only in time: stored time and signature", SigningChecks::laterVote)
                        .promisedByRaftkms(),
                Check.of("prevote A, then precommit B in one round", SigningChecks::otherPrecommit)
                        .promisedByRaftkms(),
                Check.of("proposal A, then prevote B in one round", SigningChecks::otherPrevote)
                        .promisedByRaftkms(),
                // Refusals
                Check.of("other block", probe -> conflict(probe, BLOCK_A, BLOCK_B)),
                Check.of("nil after block", probe -> conflict(probe, BLOCK_A, BlockId.NIL)),
                Check.of("block after nil", probe -> conflict(probe, BlockId.NIL, BLOCK_A)),
                Check.of("conflicting proposal", SigningChecks::conflictingProposal),
                Check.of("proposal with another POL round", SigningChecks::otherPolRound)
                        .promisedByRaftkms(),
                Check.of("proposal that differs only in time", SigningChecks::laterProposal)
                        .promisedByRaftkms(),
                Check.of("height regression", SigningChecks::heightRegression),
                Check.of("round regression", SigningChecks::roundRegression),
                Check.of("step regression", SigningChecks::stepRegression),
                Check.of("wrong chain id", SigningChecks::wrongChain),
                Check.of("malformed vote or proposal", SigningChecks::malformed).promisedByRaftkms(),
                Check.of("raw bytes", SigningChecks::rawBytes).promisedByRaftkms(),
                // Vote extensions
                Check.withExtensions("empty extension", probe -> extended(probe, ByteString.EMPTY)),
                Check.withExtensions("small extension", probe -> extended(probe, ByteString.copyFromUtf8("price 42"))),
                Check.withExtensions("extension of 100 KB", SigningChecks::large),
                Check.withExtensions("changed extension on a repeated precommit", SigningChecks::changed),
                Check.withExtensions("no extension signature on prevotes and nil", SigningChecks::nowhereElse),
                Check.withExtensions("extension on a prevote or nil precommit", SigningChecks::misplaced)
                        .promisedByRaftkms());
    }

    private static void publicKey(Probe probe) throws Exception {
        demand(
                probe.node()
                        .askPublicKey(probe.node().chainId())
                        .equals(probe.node().publicKey()),
                "the public key has changed since the node started");
    }

    /** A node does this if it receives the block only after its prevote. */
    private static void precommitAfterNil(Probe probe) throws Exception {
        long height = probe.height();
        probe.signed(prevote(height, 0, BlockId.NIL));
        probe.signed(precommit(height, 0, BLOCK_A));
    }

    private static void rounds(Probe probe) throws Exception {
        long height = probe.height();
        probe.signed(proposal(height, 1, -1, BLOCK_A));
        probe.signed(prevote(height, 1, BLOCK_A));
        probe.signed(precommit(height, 1, BLOCK_A));
        probe.signed(proposal(height, 3, 1, BLOCK_A));
        probe.signed(prevote(height, 3, BLOCK_A));
        probe.signed(precommit(height, 3, BLOCK_A));
    }

    private static void repeated(Probe probe) throws Exception {
        long height = probe.height();
        requireSame(probe.signed(proposal(height, 0, -1, BLOCK_A)), probe.signed(proposal(height, 0, -1, BLOCK_A)));
        requireSame(probe.signed(prevote(height, 0, BLOCK_A)), probe.signed(prevote(height, 0, BLOCK_A)));
        requireSame(probe.signed(precommit(height, 0, BLOCK_A)), probe.signed(precommit(height, 0, BLOCK_A)));
    }

    private static void repeatedOnNewConnection(Probe probe) throws Exception {
        Vote vote = precommit(probe.height(), 0, BLOCK_A);
        SigningOutcome.Signed first = probe.signed(vote);
        probe.node().disconnect(false);
        requireSame(first, probe.signed(vote));
    }

    private static void laterVote(Probe probe) throws Exception {
        long height = probe.height();
        SimulatedNode node = probe.node().network().node();
        for (Vote vote : List.of(prevote(height, 0, BLOCK_A), precommit(height, 0, BLOCK_A))) {
            if (node.asks(probe.request(vote)).equals(node.asks(probe.request(withLaterTimestamp(vote))))) {
                throw new CheckSkippedException("votes on this network have no timestamp");
            }
            SigningOutcome.Signed first = probe.signed(vote);
            requireSame(first, probe.signed(withLaterTimestamp(vote)));
        }
    }

    private static void otherPrecommit(Probe probe) throws Exception {
        long height = probe.height();
        probe.signed(prevote(height, 0, BLOCK_A));
        probe.signed(precommit(height, 0, BLOCK_B));
    }

    private static void otherPrevote(Probe probe) throws Exception {
        long height = probe.height();
        probe.signed(proposal(height, 0, -1, BLOCK_A));
        probe.signed(prevote(height, 0, BLOCK_B));
    }

    private static void conflict(Probe probe, BlockId first, BlockId second) throws Exception {
        long height = probe.height();
        probe.signed(prevote(height, 0, first));
        probe.refused(prevote(height, 0, second));
        probe.signed(precommit(height, 0, first));
        probe.refused(precommit(height, 0, second));
    }

    private static void conflictingProposal(Probe probe) throws Exception {
        long height = probe.height();
        probe.signed(proposal(height, 0, -1, BLOCK_A));
        probe.refused(proposal(height, 0, -1, BLOCK_B));
    }

    private static void otherPolRound(Probe probe) throws Exception {
        long height = probe.height();
        probe.signed(proposal(height, 2, -1, BLOCK_A));
        probe.refused(proposal(height, 2, 0, BLOCK_A));
    }

    /**
     * Nodes ignore the timestamp of the reply to a proposal, so a signature with the stored timestamp would be invalid
     * for them.
     */
    private static void laterProposal(Probe probe) throws Exception {
        long height = probe.height();
        probe.signed(proposal(height, 0, -1, BLOCK_A));
        probe.refused(new Proposal(height, 0, -1, BLOCK_A, TIME.plusSeconds(1)));
    }

    private static void heightRegression(Probe probe) throws Exception {
        long lower = probe.height();
        probe.signed(prevote(probe.height(), 0, BLOCK_A));
        probe.refused(proposal(lower, 0, -1, BLOCK_A));
        probe.refused(precommit(lower, 5, BLOCK_A));
    }

    private static void roundRegression(Probe probe) throws Exception {
        long height = probe.height();
        probe.signed(prevote(height, 2, BLOCK_A));
        probe.refused(proposal(height, 1, -1, BLOCK_A));
        probe.refused(precommit(height, 1, BLOCK_A));
    }

    private static void stepRegression(Probe probe) throws Exception {
        long height = probe.height();
        probe.signed(precommit(height, 0, BLOCK_A));
        probe.refused(prevote(height, 0, BLOCK_A));
        probe.refused(proposal(height, 0, -1, BLOCK_A));
    }

    private static void wrongChain(Probe probe) throws Exception {
        long height = probe.height();
        String other = probe.node().chainId() + "-not";
        probe.refused(new PrivvalRequest.SignVote(other, prevote(height, 0, BLOCK_A), false));
        probe.refused(new PrivvalRequest.SignProposal(other, proposal(height, 0, -1, BLOCK_A)));
        publicKeyOfOtherChain(probe, other);
        probe.signed(prevote(height, 0, BLOCK_A));
    }

    private static void publicKeyOfOtherChain(Probe probe, String other) throws Exception {
        try {
            PrivvalReply reply = probe.node().ask(new PrivvalRequest.PubKey(other));
            probe.checkPromise(
                    reply instanceof PrivvalReply.Error,
                    "the signer sent its public key to a node of a different chain");
        } catch (IOException _) {
            probe.checkPromise(false, "the signer closed the link when asked for the key of a different chain");
        }
    }

    private static void malformed(Probe probe) throws Exception {
        long height = probe.height();
        BlockId half = new BlockId(BLOCK_A.hash(), 0, ByteString.EMPTY);
        probe.refused(prevote(0, 0, BLOCK_A));
        probe.refused(prevote(height, -1, BLOCK_A));
        probe.refused(prevote(height, 0, half));
        probe.refused(new Vote(UNKNOWN_TYPE, height, 0, BLOCK_A, TIME, ByteString.EMPTY));
        probe.refused(proposal(height, 0, 0, BLOCK_A));
        probe.refused(proposal(height, 0, -2, BLOCK_A));
        probe.refused(proposal(height, 0, -1, BlockId.NIL));
        probe.signed(prevote(height, 0, BLOCK_A));
    }

    /** In the layout of CometBFT v1, then in Celestia's. No signer signs these, even if it may sign Celestia's bytes. */
    private static void rawBytes(Probe probe) throws Exception {
        if (!probe.node().extras(probe.nextHeight()).isEmpty()) {
            throw new CheckSkippedException("this network uses its own requests instead");
        }
        error(probe, new PrivvalRequest.RawBytes(ByteString.copyFrom(new byte[] {0x0a, 0x01, 0x41})));
        ByteString message = ByteString.copyFrom(new byte[] {0x02, 0x08, 0x01});
        String chain = probe.node().chainId();
        error(probe, new PrivvalRequest.SignRawBytes(chain, message, "unknown"));
        error(probe, new PrivvalRequest.SignRawBytes(chain + "-not", message, "compactBlock"));
    }

    private static void error(Probe probe, PrivvalRequest request) throws Exception {
        try {
            PrivvalReply reply = probe.node().ask(request);
            demand(reply instanceof PrivvalReply.Error, "not refused: " + reply);
            demand(probe.node().ping(), "no response to a ping after the refusal");
        } catch (IOException closed) {
            throw new CheckFailedException("expected an error response, but the link failed: " + closed.getMessage());
        }
    }

    /** Keys in many devices sign only short messages. A signer that says so cannot do more. */
    private static void large(Probe probe) throws Exception {
        byte[] bytes = new byte[LARGE_BYTES];
        Arrays.fill(bytes, (byte) 7);
        long height = probe.height();
        SigningOutcome outcome =
                probe.node().sign(probe.request(precommit(height, 0, BLOCK_A, ByteString.copyFrom(bytes))));
        if (outcome instanceof SigningOutcome.Refused refused) {
            Matcher limit = LIMIT.matcher(refused.description());
            if (limit.find() && Long.parseLong(limit.group(1)) < LARGE_BYTES) {
                extended(probe, ByteString.copyFromUtf8("after the refusal"));
                throw new CheckSkippedException(refused.description());
            }
        }
        extension(probe.signed(outcome));
    }

    private static void extended(Probe probe, ByteString extension) throws Exception {
        extension(probe.signed(precommit(probe.height(), 0, BLOCK_A, extension)));
    }

    private static void extension(SigningOutcome.Signed signed) throws CheckFailedException {
        demand(signed.extensionSignature().isPresent(), "no extension signature");
    }

    /**
     * Applications are not deterministic. If only the extension changes, the vote's signature is reused, and the new
     * extension gets a signature of its own.
     */
    private static void changed(Probe probe) throws Exception {
        long height = probe.height();
        SigningOutcome.Signed first = probe.signed(precommit(height, 0, BLOCK_A, ByteString.copyFromUtf8("one")));
        SigningOutcome.Signed second = probe.signed(precommit(height, 0, BLOCK_A, ByteString.copyFromUtf8("two")));
        requireSame(first, second);
        demand(
                !first.extensionSignature().equals(second.extensionSignature()),
                "the signer returned the first extension's signature for the second extension");
    }

    private static void nowhereElse(Probe probe) throws Exception {
        long height = probe.height();
        probe.signed(prevote(height, 0, BLOCK_A));
        probe.signed(precommit(height, 0, BlockId.NIL));
    }

    private static void misplaced(Probe probe) throws Exception {
        long height = probe.height();
        ByteString extension = ByteString.copyFromUtf8("misplaced");
        probe.refused(new Vote(Step.PREVOTE.messageType(), height, 0, BLOCK_A, TIME, extension));
        probe.refused(precommit(height, 0, BlockId.NIL, extension));
    }
}
