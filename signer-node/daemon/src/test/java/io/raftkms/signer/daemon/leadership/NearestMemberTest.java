package io.raftkms.signer.daemon.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.report.LinkFacts;
import io.raftkms.signer.admin.report.LinkFactsBuilder;
import io.raftkms.signer.admin.report.MemberFactsBuilder;
import io.raftkms.signer.signing.link.LastAnswers;
import io.raftkms.signer.signing.link.LinkMode;
import io.raftkms.signer.signing.link.LinkSettings.LinkId;
import io.raftkms.signer.signing.link.LinkState;
import io.raftkms.signer.signing.link.LinkStatus;
import io.raftkms.signer.signing.link.ValidatorAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class NearestMemberTest {
    private static final String NODE = "tcp://node:26658";
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    private final FakeMember member = new FakeMember();
    private final List<LinkStatus> links = new ArrayList<>();
    private final List<String> madeWay = new ArrayList<>();
    private final NearestMember nearest =
            new NearestMember(member, () -> links, (link, why) -> madeWay.add(link + ": " + why));

    @Test
    void leavesTheNodeToAMemberBesideIt() {
        links.add(admitted(NODE, 40));
        member.answerStatus(FakeMember.B, facts(link("parked", NODE, 0.3)));
        member.answerStatus(FakeMember.C, facts(link("parked", NODE, 39.0)));

        nearest.check(NOW);

        assertThat(madeWay)
                .containsExactly(new LinkId("chain-1", NODE)
                        + ": member b is nearer to the validator node (0.3 ms, compared with 40.0 ms from here)");
    }

    @Test
    void keepsANodeThatCameBackForAWhile() {
        links.add(admitted(NODE, 40));
        member.answerStatus(FakeMember.B, facts(link("parked", NODE, 0.3)));
        member.answerStatus(FakeMember.C, facts());
        nearest.check(NOW);

        nearest.check(NOW.plus(NearestMember.CALM).minusSeconds(1));
        assertThat(madeWay).hasSize(1);

        nearest.check(NOW.plus(NearestMember.CALM));
        assertThat(madeWay).hasSize(2);
    }

    @Test
    void staysWhereNobodyNearerWaits() {
        links.add(admitted(NODE, 40));
        member.answerStatus(FakeMember.B, facts(link("dialing", NODE, 0.3)));
        member.answerStatus(FakeMember.C, facts(link("parked", NODE, null)));

        nearest.check(NOW);

        assertThat(madeWay).isEmpty();
    }

    @Test
    void makesWayAlthoughAThirdMemberDoesNotAnswer() {
        links.add(admitted(NODE, 40));
        member.answerStatus(FakeMember.B, facts(link("parked", NODE, 0.3)));

        nearest.check(NOW);
        member.statusCalls.forEach(call -> call.reply().completeExceptionally(new TimeoutException()));

        assertThat(madeWay).hasSize(1);
    }

    @Test
    void staysUntilAllOthersHaveSeenTheNearerMember() {
        links.add(admitted(NODE, 40));
        member.answerStatus(
                FakeMember.B,
                facts(new LinkFactsBuilder("chain-1", NODE, "parked")
                        .sinceSeconds(2)
                        .roundTripMs(0.3)
                        .build()));
        member.answerStatus(FakeMember.C, facts(link("parked", NODE, 39.0)));

        nearest.check(NOW);

        assertThat(madeWay).isEmpty();
    }

    @Test
    void aFarMemberThatWaitsMakesWayAsLongAsAnotherFarOneHasTheNode() {
        links.add(own(LinkState.PARKED, NODE, 40));
        member.answerStatus(FakeMember.B, facts(link("admitted", NODE, 39.0)));
        member.answerStatus(FakeMember.C, facts(link("parked", NODE, 0.3)));

        nearest.check(NOW);
        nearest.check(NOW.plus(NearestMember.CHECK_INTERVAL));

        assertThat(madeWay).hasSize(2).allMatch(why -> why.contains("member c is nearer"));
    }

    @Test
    void aFarMemberThatWaitsStaysReadyToTakeOverFromANearOne() {
        links.add(own(LinkState.PARKED, NODE, 40));
        member.answerStatus(FakeMember.B, facts(link("admitted", NODE, 0.4)));
        member.answerStatus(FakeMember.C, facts(link("parked", NODE, 0.3)));

        nearest.check(NOW);

        assertThat(madeWay).isEmpty();
    }

    @Test
    void asksNobodyWithinOneSite() {
        links.add(admitted(NODE, 1));

        nearest.check(NOW);

        assertThat(member.statusCalls).isEmpty();
    }

    @Test
    void takesAnotherAddressForTheSameNodeOnlyWhereThereIsOneLink() {
        links.add(admitted(NODE, 40));
        member.answerStatus(FakeMember.B, facts(link("parked", "tcp://10.0.0.1:26658", 0.3)));
        member.answerStatus(FakeMember.C, facts());
        nearest.check(NOW);
        assertThat(madeWay).hasSize(1);

        links.add(admitted("tcp://node-2:26658", 1));
        nearest.check(NOW);
        assertThat(madeWay).hasSize(1);
    }

    private static LinkStatus admitted(String validator, long connectMillis) {
        return own(LinkState.ADMITTED, validator, connectMillis);
    }

    private static LinkStatus own(LinkState state, String validator, long connectMillis) {
        return new LinkStatus(
                new LinkId("chain-1", validator),
                new ValidatorAddress.Unix(Path.of("/run/node.sock")),
                LinkMode.ALL,
                state,
                NOW.minusSeconds(60),
                Optional.empty(),
                7,
                Optional.empty(),
                Optional.of(Duration.ofMillis(connectMillis)),
                Optional.empty(),
                LastAnswers.NONE,
                Optional.empty());
    }

    private static LinkFacts link(String state, String validator, Double roundTripMs) {
        return new LinkFactsBuilder("chain-1", validator, state)
                .sinceSeconds(60)
                .roundTripMs(roundTripMs)
                .build();
    }

    private static byte[] facts(LinkFacts... links) {
        return AdminJson.bytes(new MemberFactsBuilder("1").links(List.of(links)).build());
    }
}
