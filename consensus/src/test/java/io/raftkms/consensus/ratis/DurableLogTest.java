package io.raftkms.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The durable index is the end of the entries that memory and disk have in common, whatever the log writer has queued. */
class DurableLogTest {
    private final DurableLog durable = new DurableLog();

    @Test
    void countsNoEntryThatReplacesATruncatedOne() {
        durable.written(9);

        durable.truncationQueued(6);

        assertThat(durable.index()).isEqualTo(5);
        assertThat(durable.isTruncating()).isTrue();
    }

    @Test
    void ignoresALateFsyncOfEntriesThatAreBeingTruncated() {
        durable.written(3);
        durable.truncationQueued(6);

        durable.written(9);

        assertThat(durable.index()).isEqualTo(5);
    }

    @Test
    void countsNewEntriesOnceTheyAreFsynced() {
        durable.written(9);
        durable.truncationQueued(6);
        durable.written(5);
        durable.truncationDone();

        durable.written(7);

        assertThat(durable.index()).isEqualTo(7);
        assertThat(durable.isTruncating()).isFalse();
    }

    @Test
    void followsTheDiskThroughAnyOrderOfAppendsTruncationsAndWrites() {
        for (long seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            QueuedLog log = new QueuedLog();
            for (int step = 0; step < 200; step++) {
                int choice = random.nextInt(10);
                if (choice < 4) {
                    log.append(step);
                } else if (choice == 4 && !log.memory.isEmpty()) {
                    log.truncate(random.nextInt(log.memory.size()));
                } else if (!log.tasks.isEmpty()) {
                    log.tasks.remove().run();
                }
                assertThat(log.durable.index())
                        .as("seed %d, step %d", seed, step)
                        .isEqualTo(log.lastInCommon());
            }
        }
    }

    /** A log that, like Ratis's, changes its memory immediately and its files later. */
    private static final class QueuedLog {
        final DurableLog durable = new DurableLog();
        final List<Integer> memory = new ArrayList<>();
        final List<Integer> disk = new ArrayList<>();
        final Queue<Runnable> tasks = new ArrayDeque<>();

        void append(int entry) {
            memory.add(entry);
            tasks.add(() -> {
                disk.add(entry);
                durable.written(disk.size() - 1L);
            });
        }

        void truncate(int first) {
            memory.subList(first, memory.size()).clear();
            durable.truncationQueued(first);
            tasks.add(() -> {
                disk.subList((int) durable.nextTruncation(), disk.size()).clear();
                durable.written(disk.size() - 1L);
            });
            tasks.add(durable::truncationDone);
        }

        long lastInCommon() {
            int same = 0;
            while (same < Math.min(memory.size(), disk.size())
                    && memory.get(same).equals(disk.get(same))) {
                same++;
            }
            return same - 1L;
        }
    }
}
