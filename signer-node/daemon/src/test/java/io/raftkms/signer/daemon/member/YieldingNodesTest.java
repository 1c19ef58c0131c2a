package io.raftkms.signer.daemon.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.Problem;
import io.raftkms.signer.admin.report.ProblemKind;
import io.raftkms.signer.signing.leader.RequestTurns.Yielding;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class YieldingNodesTest {
    @Test
    void namesTheRelayAndTheSettingToCompare() {
        Problem problem = YieldingNodes.warning(new Yielding("one", "relay:val-2", true));

        assertThat(problem.code()).isEqualTo(ProblemKind.STANDBY_UNFIT);
        assertThat(problem.subject()).isEqualTo(new Problem.Subject("one", null, "val-2"));
        assertThat(problem.toString()).contains("val-2", "timeout_commit");
    }

    @Test
    void namesADirectNodeByItsAddress() {
        Problem problem = YieldingNodes.warning(new Yielding("one", "tcp://10.0.0.6:26658", false));

        assertThat(problem.subject()).isEqualTo(new Problem.Subject("one", null, null));
        assertThat(problem.toString()).contains("tcp://10.0.0.6:26658", "sidecars");
    }
}
