package io.raftkms.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.cluster.Member.Exit;
import io.raftkms.chaos.run.FinalExits.Excuse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class FinalExitsTest {
    private final FinalExits exits;

    FinalExitsTest() throws IOException {
        exits = new FinalExits(Path.of(".."));
    }

    private static Exit exit(String member, int start, int code) {
        return new Exit(member, start, code, "");
    }

    @Test
    void refusesOnlyTheCodesThatSystemdDoesNotRestart() {
        List<Exit> all = Stream.of(0, 2, 13, 14, 20, 23, 24, 30, 33, 137, 143)
                .map(code -> exit("a", 1, code))
                .toList();

        assertThat(exits.unexcused(all)).extracting(Exit::code).containsExactly(2, 13, 20, 23, 24);
    }

    @Test
    void anExcuseCoversOnlyItsOwnCodeMemberAndStarts() {
        exits.excuse(Excuse.DISK_ERROR, "a", 2, 3);
        List<Exit> others = List.of(exit("a", 1, 23), exit("a", 4, 23), exit("b", 2, 23), exit("a", 2, 20));

        assertThat(exits.unexcused(List.of(exit("a", 2, 23), exit("a", 3, 23)))).isEmpty();
        assertThat(exits.unexcused(others)).isEqualTo(others);
    }
}
