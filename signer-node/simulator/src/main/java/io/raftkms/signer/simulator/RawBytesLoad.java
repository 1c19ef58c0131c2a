package io.raftkms.signer.simulator;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.raftkms.protocol.privval.CelestiaPayload;
import io.raftkms.protocol.privval.Delimited;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.simulator.ChainDriver.PacedRun;
import io.raftkms.signer.simulator.SimulatedValidator.SigningOutcome;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * One simulated Celestia node as load, which has nothing but compact blocks signed: as raw bytes, one after the other,
 * as the proposer of a Celestia chain does. In the report each counts as the proposal that it announces.
 */
public final class RawBytesLoad implements Load {
    private final SimulatedValidator validator;
    private final String chainId;
    private final long blocks;
    private final int size;
    private final PacedRun run;
    private volatile boolean stopped;

    /**
     * @param validator a node that already listens
     * @param asked how many blocks, one for each height, and how fast
     * @param size of the content of each block, in bytes
     */
    public RawBytesLoad(SimulatedValidator validator, BenchReport.Asked asked, int size) {
        this.validator = validator;
        this.chainId = asked.chainId();
        this.blocks = asked.heights();
        this.size = size;
        this.run = new PacedRun(asked.pace());
    }

    @Override
    public RawBytesReport run(LongConsumer progress) throws InterruptedException {
        for (long number = 1; number <= blocks && !stopped; number++) {
            run.pause();
            run.note(
                    new HeightRoundStep(number, 0, Step.PROPOSAL),
                    validator.signRawBytes(CelestiaPayload.COMPACT_BLOCK.uniqueId(), block(number)));
            progress.accept(number);
        }
        return RawBytesReport.of(chainId, size, blocks, run.report());
    }

    /** One field of bytes, which differ from block to block, behind the length of the message. */
    private ByteString block(long number) {
        byte[] content = new byte[size];
        for (int i = 0; i < size; i++) {
            content[i] = (byte) (number + i);
        }
        return ByteString.copyFrom(
                Delimited.frame(BytesValue.of(ByteString.copyFrom(content)).toByteArray()));
    }

    @Override
    public RawBytesReport stop() {
        stopped = true;
        return RawBytesReport.of(chainId, size, blocks, run.report());
    }

    @Override
    public Optional<String> trouble() {
        return run.trouble();
    }

    /**
     * The result of {@code bench --raw-bytes}.
     *
     * @param schema always {@code raftkms-bench-raw/1}
     * @param bytes size of the content of each compact block
     * @param blocks number of blocks that were to be signed
     * @param signed number of valid signatures
     * @param refused number of requests that were answered with an error
     * @param invalid number of signatures that do not verify
     * @param lost number of requests without an answer in any try
     * @param firstFailure reason of the first request without a signature; null if all were signed
     */
    public record RawBytesReport(
            String schema,
            String chainId,
            int bytes,
            long blocks,
            int signed,
            long refused,
            long invalid,
            long lost,
            BenchReport.Latency latency,
            String firstFailure)
            implements LoadReport {
        static RawBytesReport of(String chainId, int bytes, long blocks, ChainReport run) {
            return new RawBytesReport(
                    "raftkms-bench-raw/1",
                    chainId,
                    bytes,
                    blocks,
                    run.signed(),
                    BenchReport.count(run, SigningOutcome.Refused.class),
                    BenchReport.count(run, SigningOutcome.Invalid.class),
                    BenchReport.count(run, SigningOutcome.Lost.class),
                    BenchReport.latencies(run).get("all"),
                    run.lost().isEmpty()
                            ? null
                            : run.lost().getFirst().outcome().why());
        }

        @Override
        public void print(PrintWriter out) {
            BenchReport.printLatencies(Map.of("raw bytes", latency), out);
            out.printf(
                    Locale.ROOT,
                    "%d of %d signed, refused %d, invalid %d, lost %d%n",
                    signed,
                    blocks,
                    refused,
                    invalid,
                    lost);
            if (firstFailure != null) {
                out.println("first failure: " + firstFailure);
            }
        }

        @Override
        public LoadOutcome outcome() {
            return refused + invalid + lost == 0 ? LoadOutcome.ALL_SIGNED : LoadOutcome.INCOMPLETE;
        }
    }
}
