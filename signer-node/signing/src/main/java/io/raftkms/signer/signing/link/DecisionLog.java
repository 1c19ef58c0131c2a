package io.raftkms.signer.signing.link;

import io.raftkms.protocol.privval.PrintableText;
import io.raftkms.protocol.privval.PrivvalRequest;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.SignBytes.Proposal;
import io.raftkms.protocol.signbytes.SignBytes.Vote;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.signing.budget.RateLimit;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.reason.Reason;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs one line for each decision on a vote or proposal, in the form that operators of tmkms know:
 *
 * <pre>[chain@validator] signed precommit:1F2E3D4C5B at h/r/s 12/0/3 (3 ms)</pre>
 *
 * A line about a request without a signature ends with the reason and its code: {@code : SENTENCE [CODE]}.
 * Steps are numbered as everywhere in raftkms, and as in CometBFT: 1 proposal, 2 prevote, 3 precommit. tmkms counts
 * from 0.
 *
 * <p>Each chain has a limit of lines. Without it, one node could fill the disk, or make journald drop the lines of all
 * chains.
 */
public final class DecisionLog implements LinkEvents {
    /** tmkms shows the same number of digits of a block hash. */
    private static final int BLOCK_PREFIX_BYTES = 5;

    /** By default, journald takes 333 lines a second from a service. A chain with ten blocks a second writes 30. */
    static final int LINES_PER_SECOND = 50;

    static final int BURST_LINES = 2_000;

    private final Logger log;
    private final LongSupplier nanoTime;
    private final Map<String, ChainLines> chains = new ConcurrentHashMap<>();

    public DecisionLog() {
        this(LoggerFactory.getLogger(DecisionLog.class), System::nanoTime);
    }

    DecisionLog(Logger log, LongSupplier nanoTime) {
        this.log = log;
        this.nanoTime = nanoTime;
    }

    private final class ChainLines {
        private final RateLimit limit = new RateLimit(LINES_PER_SECOND, BURST_LINES, nanoTime.getAsLong());
        private long leftOut;

        /** Returns a note for the next line; empty if that line is over the limit. */
        synchronized Optional<String> next() {
            if (!limit.tryTake(nanoTime.getAsLong())) {
                leftOut++;
                return Optional.empty();
            }
            String note = leftOut == 0 ? "" : ", " + leftOut + " earlier lines of this chain were left out";
            leftOut = 0;
            return Optional.of(note);
        }
    }

    @Override
    public boolean followsSignature() {
        return true;
    }

    @Override
    public void answered(
            LinkId link, PrivvalRequest request, RequestOutcome outcome, Optional<Reason> why, Duration took) {
        String verb = switch (outcome) {
            case SIGNED -> "signed";
            case REFUSED -> "refused";
            case SILENT -> "left unanswered";
            case DROPPED -> "dropped the late answer to";
            case PUBLIC_KEY, PONG -> null;
        };
        if (verb == null) {
            return;
        }
        Optional<String> note =
                chains.computeIfAbsent(link.chainId(), _ -> new ChainLines()).next();
        if (note.isEmpty()) {
            return;
        }
        if (why.isEmpty()) {
            log.info("[{}] {} {} ({} ms{})", link, verb, describe(request), took.toMillis(), note.get());
        } else {
            withCode(log.atInfo(), why.get())
                    .log(
                            "[{}] {} {} ({} ms{}): {}",
                            link,
                            verb,
                            describe(request),
                            took.toMillis(),
                            note.get(),
                            why.get());
        }
    }

    /** Adds the reason code as a field of the JSON log line. The message text also contains the code. */
    public static LoggingEventBuilder withCode(LoggingEventBuilder line, Reason reason) {
        return line.addKeyValue("code", reason.code().word());
    }

    /** Empty unless the request is a well-formed vote or proposal. */
    public static Optional<HeightRoundStep> position(PrivvalRequest request) {
        return switch (request) {
            case PrivvalRequest.SignVote(String _, Vote vote, boolean _) ->
                position(vote.height(), vote.round(), step(vote.messageType()));
            case PrivvalRequest.SignProposal(String _, Proposal proposal) ->
                position(proposal.height(), proposal.round(), Step.PROPOSAL);
            case PrivvalRequest.SignRawBytes _,
                    PrivvalRequest.PubKey _,
                    PrivvalRequest.Ping _,
                    PrivvalRequest.RawBytes _ -> Optional.empty();
        };
    }

    static boolean isPrecommit(PrivvalRequest request) {
        return request instanceof PrivvalRequest.SignVote vote
                && step(vote.vote().messageType()) == Step.PRECOMMIT;
    }

    /** Formats a request as {@code precommit:1F2E3D4C5B at h/r/s 12/0/3}; never fails, even on malformed requests. */
    static String describe(PrivvalRequest request) {
        return switch (request) {
            case PrivvalRequest.SignVote(String _, Vote vote, boolean _) -> {
                Step step = step(vote.messageType());
                String kind = step == Step.NONE ? "vote of type " + vote.messageType() : step.toString();
                yield kind + ":" + prefix(vote.blockId()) + " at h/r/s " + vote.height() + "/" + vote.round() + "/"
                        + step.number();
            }
            case PrivvalRequest.SignProposal(String _, Proposal proposal) ->
                Step.PROPOSAL + ":" + prefix(proposal.blockId()) + " at h/r/s " + proposal.height() + "/"
                        + proposal.round() + "/" + Step.PROPOSAL.number();
            case PrivvalRequest.SignRawBytes asked ->
                "raw bytes " + PrintableText.quote(asked.uniqueId()) + " of "
                        + asked.rawBytes().size() + " bytes";
            case PrivvalRequest.PubKey _ -> "public key";
            case PrivvalRequest.Ping _ -> "ping";
            case PrivvalRequest.RawBytes _ -> "raw bytes";
        };
    }

    private static String prefix(BlockId block) {
        if (block.hash().isEmpty()) {
            return "nil";
        }
        byte[] start = block.hash()
                .substring(0, Math.min(BLOCK_PREFIX_BYTES, block.hash().size()))
                .toByteArray();
        return HexFormat.of().withUpperCase().formatHex(start);
    }

    private static Optional<HeightRoundStep> position(long height, int round, Step step) {
        boolean possible = height >= 0 && round >= 0 && step != Step.NONE;
        return possible ? Optional.of(new HeightRoundStep(height, round, step)) : Optional.empty();
    }

    private static Step step(int messageType) {
        if (messageType == Step.PREVOTE.messageType()) {
            return Step.PREVOTE;
        }
        return messageType == Step.PRECOMMIT.messageType() ? Step.PRECOMMIT : Step.NONE;
    }
}
