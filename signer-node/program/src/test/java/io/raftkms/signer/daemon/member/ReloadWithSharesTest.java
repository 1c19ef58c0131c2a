package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkms.signer.admin.api.ReloadReport;
import io.raftkms.signer.simulator.ChainDriver;
import io.raftkms.signer.simulator.ChainReport;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A reload opens the shares again, and tests them together with the other members before it uses them. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("slow")
class ReloadWithSharesTest {
    @TempDir
    private Path directory;

    @Test
    void membersAcceptAReloadAndSignWithTheSharesThatItOpened() throws Exception {
        try (TestValidators validators = new TestValidators(directory, 1);
                TestMembers members = TestMembers.withShares(directory, validators.addresses())) {
            members.start(members.names());
            members.enrol();
            validators.start();
            assertThat(signHeight(validators, 1).signed()).isEqualTo(3);

            for (String name : members.names()) {
                assertThat(members.member(name).reload()).isEqualTo(new ReloadReport(List.of(), List.of()));
            }

            assertThat(signHeight(validators, 2).signed()).isEqualTo(3);
            validators.assertNothingSignedTwice();
        }
    }

    private static ChainReport signHeight(TestValidators validators, long height) throws Exception {
        return new ChainDriver(
                        validators.nodes().get(0), ChainDriver.Pace.perSecond(20), ByteString.EMPTY, Clock.systemUTC())
                .run(height, 1, done -> {});
    }
}
