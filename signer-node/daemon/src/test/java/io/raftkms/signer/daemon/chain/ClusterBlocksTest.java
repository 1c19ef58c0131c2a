package io.raftkms.signer.daemon.chain;

import static io.raftkms.signer.daemon.chain.WatchedChain.CHAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.LiveReport;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClusterBlocksTest {
    @AutoClose
    private final WatchedChain chain = new WatchedChain();

    private final ClusterBlocks blocks = new ClusterBlocks(chain.member, chain.nanos::get);

    @BeforeEach
    void enrol() {
        chain.member.commit(new Command.Enrol(chain.keyId, new Enrolment.NewChain(1)));
        chain.member.follow(FakeMember.B, 2);
    }

    @Test
    void joinsWhatSuccessiveLeadersSaw() {
        List<BlockStrip> joined = blocks.join(List.of(member("a", 3, ".PX", 9000), member("b", 6, "????.n", 100)));

        assertThat(joined).containsExactly(new BlockStrip(CHAIN, 6, ".PX?.n", 100));
    }

    @Test
    void theLatestReaderDecidesWhereTheChainIs() {
        List<BlockStrip> joined = blocks.join(List.of(member("a", 900, "XXX", 9000), member("b", 2, "?.", 100)));

        assertThat(joined).containsExactly(new BlockStrip(CHAIN, 2, "?.", 100));
    }

    @Test
    void keepsTheBlocksOfALeaderThatFails() {
        blocks.join(List.of(member("b", 3, ".PX", 100)));
        chain.passSecond();

        assertThat(blocks.join(List.of(LiveReport.Member.silent("b"))))
                .containsExactly(new BlockStrip(CHAIN, 3, ".PX", 1100));
        assertThat(blocks.join(List.of(LiveReport.Member.silent("b"), member("c", 5, "????.", 0))))
                .containsExactly(new BlockStrip(CHAIN, 5, ".PX?.", 0));
    }

    @Test
    void blocksThatNobodyReadsWhileTheClusterSignsAreNotSeen() {
        chain.sign(8);

        assertThat(blocks.join(List.of(member("a", 3, "...", ClusterBlocks.OVERDUE.toMillis()))))
                .extracting(BlockStrip::marks)
                .containsExactly("...");
        assertThat(blocks.join(List.of(member("a", 3, "...", ClusterBlocks.OVERDUE.toMillis() + 1))))
                .extracting(BlockStrip::marks)
                .containsExactly("...???");
    }

    @Test
    void theStripOfAHaltedChainStandsStill() {
        // Block 4 is the newest, and the validators try to make block 5.
        chain.sign(5);
        long hour = Duration.ofHours(1).toMillis();

        assertThat(blocks.join(List.of(member("b", 3, "...", hour))))
                .containsExactly(new BlockStrip(CHAIN, 3, "...", hour));
    }

    @Test
    void aChainWithoutAKeyHereHasNoStrip() {
        BlockStrip foreign = new BlockStrip("other-1", 1, ".", 0);

        assertThat(blocks.join(List.of(new LiveReport.Member("b", List.of(), List.of(), List.of(), List.of(foreign)))))
                .isEmpty();
    }

    @Test
    void anOlderLeaderTellsNoBlocks() {
        assertThat(blocks.join(List.of(answer("")))).isEmpty();
    }

    @Test
    void unknownSymbolsAndBrokenStripsClaimNothing() {
        LiveReport.Member odd = answer(
                ",\"blocks\":[null,{},{\"chain_id\":\"chain-1\",\"height\":3,\"marks\":\"XX.<\\u001b\",\"age_ms\":0}]");

        assertThat(blocks.join(List.of(odd))).containsExactly(new BlockStrip(CHAIN, 3, ".??", 0));
    }

    private static LiveReport.Member answer(String more) {
        String json = "{\"name\":\"b\",\"chains\":[],\"requests\":[],\"slowest_ms\":[]" + more + "}";
        return AdminJson.read(json.getBytes(StandardCharsets.UTF_8), LiveReport.Member.class);
    }

    private static LiveReport.Member member(String name, long height, String marks, long ageMs) {
        return new LiveReport.Member(
                name, List.of(), List.of(), List.of(), List.of(new BlockStrip(CHAIN, height, marks, ageMs)));
    }
}
