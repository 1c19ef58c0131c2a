package io.raftkms.signer.daemon.missed;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TypicalMissTest {
    private static final Map<Character, MissReason> REASONS = Map.of(
            'd', MissReason.SLOW_DISK,
            'n', MissReason.NO_LEADER,
            'c', MissReason.CATCHING_UP,
            'a', MissReason.ASKED_LATE,
            'l', MissReason.LEFT_OUT);

    /** A dot is a vote, and the newest block comes last. */
    @ParameterizedTest
    @CsvSource({
        "d..d..d..d..l, slow_disk",
        "d..d..d..d..n., slow_disk",
        "d.d.d.d.d.d.lll.., slow_disk",
        "d.d.d.d.d.d.aaa, asked_late",
        "ddddddddddddaaa, asked_late",
        "ddddddddddddl, slow_disk",
        "dddddddddddd....a.a.a.a.a., asked_late",
        "dcc.dcc.dcc., slow_disk",
        "nnnnnn...dccc, slow_disk",
        "ddd...ccc, catching_up",
        "d.a., asked_late"
    })
    void explainsThePresentLosses(String blocks, String reason) {
        List<Miss> misses = new ArrayList<>();
        for (int height = 1; height <= blocks.length(); height++) {
            MissReason why = REASONS.get(blocks.charAt(height - 1));
            if (why != null) {
                String cause =
                        why == MissReason.CATCHING_UP ? "cluster" : why.cause().word();
                misses.add(new Miss(Miss.BLOCK, height, height, null, cause, List.of(why.word()), null, null));
            }
        }

        for (List<Miss> stored : List.of(misses, BlockRecord.joined(misses))) {
            BlockPage page = new BlockPage("chain-1", 1, blocks.replaceAll("[a-z]", "X"), 1, stored);
            assertThat(TypicalMiss.of(new BlockRecord(List.of(page)))
                            .orElseThrow()
                            .reasons())
                    .startsWith(reason);
        }
    }

    @Test
    void anEmptyRecordHasNone() {
        assertThat(TypicalMiss.of(BlockRecord.EMPTY)).isEmpty();
    }
}
