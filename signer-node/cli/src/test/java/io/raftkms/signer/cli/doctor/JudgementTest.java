package io.raftkms.signer.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.signer.cli.demo.FsyncProbe;
import io.raftkms.signer.cli.doctor.DoctorCommand.Finding;
import io.raftkms.signer.cli.doctor.FileChecks.DiskChecks;
import io.raftkms.signer.cli.doctor.PeerChecks.Profile;
import io.raftkms.signer.config.DiskSettings;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which measured values are good enough. */
class JudgementTest {
    @ParameterizedTest
    @CsvSource({
        "ext4, 1, 3, PASS",
        "ext4, 15, 20, WARN",
        "xfs, 1, 80, WARN",
        "nfs4, 1, 3, FAIL",
        "tmpfs, 0, 0, FAIL",
    })
    void diskMustBeFastLocalAndADisk(String type, long median, long p99, Finding.Level level) {
        FsyncProbe probe = new FsyncProbe(type, Duration.ofMillis(median), Duration.ofMillis(p99));

        assertThat(DiskChecks.judge(probe).level()).isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({"200, PASS", "99, WARN", "9, FAIL"})
    void spaceIsComparedWithTheConfiguredLimits(long free, Finding.Level level) {
        assertThat(DiskChecks.space(free, new DiskSettings(100, 10)).level()).isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({"1, lan", "5, lan", "12, region", "30, region", "80, continent"})
    void profileFollowsFromTheRoundTripToTheFarthestVoter(long millis, String profile) {
        assertThat(Profile.of(Duration.ofMillis(millis))).hasToString(profile);
    }

    @Test
    void onlyShorterTimeoutsThanThoseOfTheProfileAreWarnedOf() {
        Duration far = Duration.ofMillis(12);

        assertThat(Profile.REGION.judge(far, Timeouts.LAN).fix()).startsWith("set profile = \"region\"");
        assertThat(Profile.REGION.judge(far, Timeouts.CONTINENT).level()).isEqualTo(Finding.Level.PASS);
    }
}
