package io.raftkms.signer.lab.bench;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.raftkms.consensus.message.CommandException;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.signbytes.HeightRoundStep;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.lab.bench.NodeCommand.ObservationOutput;
import io.raftkms.signer.simulator.Observation;
import io.raftkms.signer.simulator.ObservedEvent;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ObservationOutputTest {
    /** This device is always full, on Linux. */
    private static final Path FULL = Path.of("/dev/full");

    @Test
    void fullDiskIsTold() throws Exception {
        assumeTrue(Files.exists(FULL));
        Observation request = new Observation(
                ObservedEvent.REQUEST,
                "node",
                "",
                Observation.Kind.VOTE,
                "c-1",
                new HeightRoundStep(1, 0, Step.PREVOTE),
                ByteString.EMPTY,
                ByteString.EMPTY,
                ConsensusPublicKey.ofHex("00".repeat(32)),
                0,
                0);
        try (ObservationOutput output = new ObservationOutput(FULL)) {
            assertThatThrownBy(() -> output.observe(request))
                    .isInstanceOf(CommandException.class)
                    .hasMessageContaining("RK-1104")
                    .hasMessageContaining("cannot write to /dev/full");
        }
    }
}
