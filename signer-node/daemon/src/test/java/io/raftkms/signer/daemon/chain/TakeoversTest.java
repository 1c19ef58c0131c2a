package io.raftkms.signer.daemon.chain;

import static io.raftkms.signer.daemon.chain.WatchedChain.FIRST;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Pause;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.ChainObservation.KeyObservation;
import io.raftkms.signer.marks.rpc.FakeNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The old signer has stopped before block 100, and the key's mark is unconfirmed. */
@Timeout(120)
class TakeoversTest {
    @AutoClose
    private final WatchedChain chain = new WatchedChain();

    private FakeNode node;
    private long height = FIRST;

    @BeforeEach
    void takeOver() throws IOException {
        node = chain.node();
        chain.enrolUnconfirmed(FIRST - 1);
        chain.watch(List.of(node.uri()), List.of());
        miss(5);
    }

    @Test
    void theTakeoverEndsWithTheFirstSignature() {
        chain.member.commit(new Command.Confirm(
                chain.keyId, chain.state().awaitsConfirmation().orElseThrow(), height - 1));
        chain.sign(height);
        miss(1);

        assertThat(chain.codes()).isEmpty();
        assertThat(key().missedInARow()).isEqualTo(6);
        assertThat(key().faultsInARow()).isZero();

        miss(3);

        assertThat(chain.codes()).containsExactly("missed_blocks");
        assertThat(key().faultsInARow()).isEqualTo(3);
        assertThat(chain.takeBlocks().stream().filter(chain::isInTakeover).map(ReadBlock::height))
                .hasSize(6)
                .endsWith(FIRST + 5);
    }

    @Test
    void aStuckTakeoverIsReported() {
        assertThat(chain.codes()).isEmpty();

        chain.nanos.addAndGet(Takeovers.LIMIT.toNanos());
        miss(3);

        assertThat(chain.codes()).containsExactly("missed_blocks");
        assertThat(chain.takeBlocks()).noneMatch(chain::isInTakeover);
    }

    @Test
    void aNewLeaderKnowsTheTakeoverAndWhenItBegan() {
        chain.member.follow(FakeMember.B, 2);
        miss(2);
        chain.member.lead(3);
        miss(5);
        assertThat(key().takeoverInARow()).isPositive().isEqualTo(key().missedInARow());

        chain.nanos.addAndGet(Takeovers.LIMIT.minusSeconds(10).toNanos());
        miss(3);
        assertThat(key().faultsInARow()).isEqualTo(3);
    }

    @Test
    void aRecoveryIsNoTakeover() {
        Takeovers takeovers = new Takeovers(chain.nanos::get);

        takeovers.follow(List.of(chain.state().with(Optional.of(Pause.RECOVERY))));
        takeovers.follow(List.of(chain.state()));

        assertThat(takeovers.covers(Optional.of(chain.keyId), FIRST)).isFalse();
    }

    private KeyObservation key() {
        return chain.seen().keys().get(0);
    }

    private void miss(int blocks) {
        for (int block = 0; block < blocks; block++) {
            WatchedChain.reach(++height, node);
            chain.checkAfterASecond();
        }
    }
}
