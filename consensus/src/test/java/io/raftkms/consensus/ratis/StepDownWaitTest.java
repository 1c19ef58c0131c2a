package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a running Ratis server, because the class writes one of its fields. */
@NullMarked
class StepDownWaitTest {
    @Test
    void changesWhatRatisReads(@TempDir Path directory) throws Exception {
        try (LoneFollower member = new LoneFollower(directory)) {
            StepDownWait.set(member.division(), Duration.ofSeconds(1));

            Method read = member.division().getClass().getDeclaredMethod("getLeaderStepDownWaitTime");
            read.setAccessible(true);
            assertThat(read.invoke(member.division())).isEqualTo(TimeDuration.ONE_SECOND);
        }
    }
}
