package io.raftkms.signer.admin.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.network.Network;
import io.raftkms.signer.admin.api.ChainDefinition;
import io.raftkms.signer.admin.api.ChainDefinition.RelayNode;
import io.raftkms.signer.admin.api.ChainDraft;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyReadinessTest {
    private static final String KEY = "11".repeat(32);
    private static final List<MemberFacts.Key> HELD = List.of(new MemberFacts.Key("chain-1", KEY, true));

    @Test
    void memberWithoutTheKeyNeedsAPush() {
        Failure lacking = holders(chain().network(Network.named("greenfield")), List.of())
                .unusable()
                .orElseThrow();

        assertThat(lacking.advice().remedies())
                .containsExactly(Remedy.run("chain push").with("chain-1"));
    }

    @Test
    void nodeIsUnreachableUntilItsRelayIsHeard() {
        ChainDraft chain = chain().relays(List.of(new RelayNode("node", 26659)));

        assertThat(holders(chain, HELD).unreachable().orElseThrow().advice().remedies())
                .containsExactly(Remedy.startRelay("node"));
        assertThat(holders(chain, HELD, relay("node", 600_000), relay("other", 0))
                        .unreachable())
                .isPresent();
        assertThat(holders(chain, HELD, relay("node", 0))).isEqualTo(Holders.READY);
    }

    private static ChainDraft chain() {
        return new ChainDraft("chain-1", KEY, null);
    }

    private static RelayReport relay(String name, long heardMs) {
        return new RelayReportBuilder(name, "10.0.0.2", "0.4.0")
                .heardMs(heardMs)
                .build();
    }

    private static Holders holders(ChainDraft draft, List<MemberFacts.Key> keys, RelayReport... relays) {
        MemberFacts facts = new MemberFactsBuilder("0.4.0")
                .keys(keys)
                .follows("a")
                .relays(List.of(relays))
                .build();
        ClusterReport.Member member =
                new ClusterReport.Member("c", "0c", "10.0.0.1:26670", "follower", true, 7L, null, facts, false);
        ChainDefinition chain = draft.definition();
        return new KeyReadiness(new MembersReport("c", "a", List.of(member)), chain.key(), Optional.of(chain))
                .holders();
    }
}
