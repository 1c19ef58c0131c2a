package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Problem;
import org.junit.jupiter.api.Test;

class ConsequencesTest {
    @Test
    void unfitStandbyDoesNotExplainThatOnlyRelaysAreRead() {
        Problem standby = ProblemKind.STANDBY_UNFIT.seen("unfit").ofChain("c");
        Problem rpc = ProblemKind.SPARE_RPC_FAILING.seen("fails").ofChain("c");

        assertThat(Consequences.follows(rpc, standby, false)).isTrue();
        assertThat(Consequences.follows(rpc.ofRelay("host"), standby, false)).isFalse();
    }
}
