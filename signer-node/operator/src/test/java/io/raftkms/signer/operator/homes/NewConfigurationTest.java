package io.raftkms.signer.operator.homes;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.MemberSettings.Timeouts;
import io.raftkms.consensus.names.SocketAddressText;
import io.raftkms.signer.operator.homes.ClusterHomes.MemberPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NewConfigurationTest {
    @Test
    void laterMemberHasAProfileThatTheOperatorCanChange() throws IOException {
        String text = invited(Timeouts.REGION);

        assertThat(timeoutsIn(text)).isEqualTo(Timeouts.REGION);
        assertThat(timeoutsIn(text.replace("profile = \"region\"", "profile = \"continent\"")))
                .isEqualTo(Timeouts.CONTINENT);
    }

    @Test
    void laterMemberKeepsTimeoutsThatNoProfileHas() throws IOException {
        Timeouts own = new Timeouts(Duration.ofMillis(150), Duration.ofMillis(450));

        assertThat(timeoutsIn(invited(own))).isEqualTo(own);
    }

    private static String invited(Timeouts timeouts) {
        MemberPlan self = new MemberPlan(new MemberId("d", "0123abcd0123abcd"), "127.0.0.1", 1, 2, Optional.empty(), 3);
        return NewConfiguration.forInvited(
                "c", List.of(self.settings(false)), self, timeouts, "all", new SocketAddressText("127.0.0.1", 3));
    }

    private static Timeouts timeoutsIn(String text) throws IOException {
        return NewConfiguration.Derived.of(text).configuration().timeouts();
    }
}
