package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.simulator.ConformanceList;
import io.raftkms.signer.simulator.ConformanceList.Limits;
import io.raftkms.signer.simulator.ConformanceList.Result;
import io.raftkms.signer.simulator.ConformanceVerdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The conformance list, with short limits, against a real member. {@code chaos-tests/suites/conformance} runs the whole
 * list with a cluster of processes.
 */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("slow")
class ConformanceTest {
    /**
     * The recovery limit is long, since the machine may be busy with tests; the command checks how soon a link comes
     * back.
     */
    private static final Limits SHORT = new Limits(Duration.ofSeconds(20), Duration.ofSeconds(1), 2);

    private static final Logger LOG = LoggerFactory.getLogger(ConformanceTest.class);

    @TempDir
    private Path directory;

    @Test
    void memberPassesTheWholeList() throws Exception {
        try (TestValidators validators = new TestValidators(directory, 3);
                TestMembers members = new TestMembers(directory, 1, validators.addresses())) {
            members.start(members.names());
            members.enrol();
            validators.start();

            List<Result> results = new ConformanceList(validators.nodes(), SHORT, 1).run(ConformanceTest::tell);

            assertThat(results).extracting(Result::name).containsExactlyElementsOf(ConformanceList.names());
            assertThat(results)
                    .filteredOn(result -> result.verdict() != ConformanceVerdict.PASSED)
                    .isEmpty();
            validators.assertNothingSignedTwice();
            members.awaitEqualLedgers();
        }
    }

    private static void tell(Result result) {
        LOG.info(
                "{} {} in {} ms", result.verdict(), result.name(), result.took().toMillis());
    }
}
