package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.ManualScheduler;
import io.raftkms.signer.daemon.member.QuietCollections.Eden;
import org.junit.jupiter.api.Test;

class QuietCollectionsTest {
    private static final long SIZE = 12 << 20;
    private static final long TWO_THIRDS = 8 << 20;

    private final FakeEden eden = new FakeEden();
    private final ManualScheduler scheduler = new ManualScheduler();
    private boolean idle = true;
    private final QuietCollections collections = new QuietCollections(eden, () -> idle, scheduler);

    @Test
    void anEdenThatFillsUpIsCollectedOnceThePauseHasLasted() {
        eden.used = TWO_THIRDS;

        collections.pauseBegins();
        assertThat(eden.filled).isZero();
        scheduler.tick();

        assertThat(eden.collections).isEqualTo(1);
        assertThat(eden.filled).isEqualTo(SIZE - TWO_THIRDS);
    }

    @Test
    void anEmptierEdenIsLeftAlone() {
        eden.used = TWO_THIRDS - 1;

        collections.pauseBegins();
        scheduler.tick();

        assertThat(eden.filled).isZero();
    }

    @Test
    void nothingIsCollectedWhileARequestWaits() {
        eden.used = TWO_THIRDS;

        collections.pauseBegins();
        idle = false;
        scheduler.tick();

        assertThat(eden.filled).isZero();
    }

    @Test
    void aPauseThatEndedCountsNoMore() {
        eden.used = TWO_THIRDS;
        collections.pauseBegins();
        eden.used = 0;
        collections.pauseBegins();
        eden.used = TWO_THIRDS;

        scheduler.tick();

        assertThat(eden.filled).isZero();
    }

    @Test
    void theFillingEndsIfNoCollectionComes() {
        eden.used = TWO_THIRDS;
        eden.limit = Long.MAX_VALUE;

        collections.pauseBegins();
        scheduler.tick();

        assertThat(eden.filled).isEqualTo(SIZE);
    }

    @Test
    void theSerialCollectorOfAJvmHasSuchAnEden() {
        assertThat(Eden.ofThisProcess().orElseThrow().size()).isPositive();
    }

    private static final class FakeEden implements Eden {
        private long limit = SIZE;
        private long used;
        private long filled;
        private int collections;

        @Override
        public long size() {
            return SIZE;
        }

        @Override
        public long used() {
            return used;
        }

        @Override
        public void fill(int bytes) {
            filled += bytes;
            used += bytes;
            if (used >= limit) {
                used = 0;
                collections++;
            }
        }
    }
}
