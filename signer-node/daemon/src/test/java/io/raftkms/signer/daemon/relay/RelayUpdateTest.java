package io.raftkms.signer.daemon.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.admin.api.RelayState;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a relay may hand over to a new process. */
class RelayUpdateTest {
    @ParameterizedTest
    @CsvSource({
        "a b, ADMITTED, , a b, PARKED, , true",
        "a b, ADMITTED, , a, PARKED, , false",
        "a b, ADMITTED, , a b, DIALING, , false",
        "a b, ADMITTED, , a b, , , false",
        "a b, ADMITTED, , a b, PARKED, KEY_NOT_CONFIGURED, false",
        "a, DIALING, PAUSED, a, DIALING, PAUSED, true",
        ", DIALING, MEMBERS_UNREACHABLE, a, PARKED, PAUSED, true",
        ", ADMITTED, MEMBERS_UNREACHABLE, , PARKED, MEMBERS_UNREACHABLE, false"
    })
    void newProcessMustBeConnectedAndNoWorseOffThanTheOld(
            String oldMembers,
            LinkState oldLink,
            ReasonCode oldObstacle,
            String members,
            LinkState link,
            ReasonCode obstacle,
            boolean ready) {
        assertThat(Successor.whyNotReady(state(oldMembers, oldLink, oldObstacle), state(members, link, obstacle))
                        .isEmpty())
                .isEqualTo(ready);
    }

    private static RelayState state(String members, LinkState link, ReasonCode obstacle) {
        return new RelayState(
                null,
                List.of(),
                List.of(),
                Stream.ofNullable(members)
                        .flatMap(names -> Stream.of(names.split(" ")))
                        .map(name -> new RelayState.Member(name + ":1", name, null, null, null))
                        .toList(),
                Stream.ofNullable(link)
                        .map(one -> new RelayState.Node("chain-1", "node", one.text(), null, null))
                        .toList(),
                Stream.ofNullable(obstacle)
                        .map(one -> new RelayState.Obstacle(
                                one == ReasonCode.MEMBERS_UNREACHABLE ? null : "chain-1", one.word(), "cause"))
                        .toList());
    }
}
