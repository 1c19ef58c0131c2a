package io.raftkms.signer.operator.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.signer.config.DiskSettings;
import io.raftkms.signer.operator.doctor.FileChecks.DiskChecks;
import io.raftkms.signer.operator.doctor.PeerChecks.Profile;
import io.raftkms.signer.operator.host.FsyncProbe;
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
    void diskMustBeFastLocalAndADisk(String type, long median, long p99, FindingLevel level) {
        FsyncProbe probe = new FsyncProbe(type, Duration.ofMillis(median), Duration.ofMillis(p99));

        assertThat(DiskChecks.judge(probe).level()).isEqualTo(level);
    }

    @ParameterizedTest
    @CsvSource({"200, PASS", "99, WARN", "9, FAIL"})
    void spaceIsComparedWithTheConfiguredLimits(long free, FindingLevel level) {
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
        assertThat(Profile.REGION.judge(far, Timeouts.CONTINENT).level()).isEqualTo(FindingLevel.PASS);
    }
}
