package io.raftkms.chaos.chain;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.chaos.judge.Canonical.Position;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class SignatureBookTest {
    private final SignatureBook book = new SignatureBook();

    private void add(String signer, int life, String key, long block, long second) {
        Message vote = new Message(
                "test-1",
                new Position(7, 1, Position.PRECOMMIT),
                BlockStore.blockId(block),
                Instant.ofEpochSecond(second));
        book.add(signer, life, new SignedMessage(vote, key, ""));
    }

    @Test
    void anotherTimeConflictsOnlyForTheSameSigner() {
        add("old", 0, "aa", 1, 1);
        add("cluster", 0, "aa", 1, 2);
        add("cluster", 0, "aa", 1, 2);
        assertThat(book.conflicts()).isEmpty();

        add("cluster", 0, "aa", 1, 3);
        assertThat(book.conflicts())
                .containsExactly(new SignatureBook.Conflict("test-1", 7, 1, "precommit", "cluster", "cluster", false));
        assertThat(book.count()).isEqualTo(4);
    }

    @Test
    void differentKeysDoNotConflict() {
        add("old", 0, "aa", 1, 1);
        add("old", 0, "bb", 2, 1);

        assertThat(book.conflicts()).isEmpty();
    }

    @Test
    void resetHidesNoConflictWithinTheNewLife() {
        add("old", 0, "aa", 1, 1);
        add("old", 1, "aa", 2, 1);
        add("cluster", 1, "aa", 3, 1);

        assertThat(book.conflicts())
                .contains(new SignatureBook.Conflict("test-1", 7, 1, "precommit", "old", "cluster", false));
    }
}
