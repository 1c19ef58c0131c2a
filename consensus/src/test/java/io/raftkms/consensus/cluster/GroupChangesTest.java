package io.raftkms.consensus.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkms.consensus.GroupConfiguration;
import io.raftkms.consensus.Leadership;
import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.RaftRole;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Changes that fail before they begin; {@link MembershipTest} covers successful ones. */
class GroupChangesTest {
    private static final MemberId SELF = new MemberId("a", "0a0a0a0a0a0a0a0a");
    private static final GroupConfiguration NOBODY = new GroupConfiguration(0, true, false, List.of());
    private static final GroupChange CHANGE = new GroupChange.Remove(SELF);

    private final Deque<Supplier<Leadership>> leaderships = new ArrayDeque<>();
    private final GroupChanges changes =
            new GroupChanges(null, null, SELF, null, () -> leaderships.remove().get(), null, Duration.ofSeconds(1));

    @Test
    void aDefectInTheChecksFailsOnlyThatChange() {
        leaderships.add(() -> {
            throw new IllegalStateException("the division is closed");
        });
        leaderships.add(() -> new Leadership(RaftRole.FOLLOWER, Optional.empty(), 1, false));

        assertThat(failure())
                .isInstanceOfSatisfying(
                        GroupChangeException.class,
                        first -> assertThat(first.reason()).isEqualTo(GroupChangeFailure.UNKNOWN))
                .hasMessageContaining("the division is closed");
        assertThat(failure())
                .isInstanceOfSatisfying(
                        GroupChangeException.class,
                        second -> assertThat(second.reason()).isEqualTo(GroupChangeFailure.NOT_LEADER));
    }

    private Throwable failure() {
        return catchThrowable(() ->
                        changes.start(CHANGE, NOBODY, Duration.ofSeconds(1)).join())
                .getCause();
    }
}
