package io.raftkms.signer.daemon.missed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.rule.Enrolment;
import io.raftkms.consensus.rule.KeyId;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.RecordedKey;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.daemon.calls.PeerCalls;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredRecordTest {
    private static final String CHAIN = "../odd chain";
    private static final Instant START = Instant.parse("2026-01-01T12:00:00Z");

    @TempDir
    private Path data;

    @Test
    void keepsAWeekAcrossRestarts() throws IOException {
        for (int day = 0; day < 12; day++) {
            files(day).append(page(day + 1, "X", day));
        }

        assertThat(read()).extracting(BlockPage::from).containsExactly(12L, 11L, 10L, 9L, 8L, 7L, 6L, 5L);
    }

    @Test
    void aTornLineLosesOnlyItself() throws IOException {
        files(0).append(page(1, ".", 1));
        Files.writeString(file(), "\n{}\nnull\n{\"chain_id\":\"\0", StandardOpenOption.APPEND);
        files(0).append(page(3, "X", 3));

        assertThat(read()).containsExactly(page(3, "X", 3), page(1, ".", 1));
    }

    @Test
    void aFullDayDropsDetailsAndThenPagesUntilTheNextDay() throws IOException {
        String marks = "X" + ".".repeat((int) PageFiles.MOST_BYTES * 3 / 10);
        for (int number = 1; number <= 4; number++) {
            files(0).append(page(number, marks, number));
        }
        files(1).append(page(5, "X", 5));

        assertThat(read())
                .extracting(BlockPage::from, page -> page.misses().get(0).seen() != null)
                .containsExactly(tuple(5L, true), tuple(3L, false), tuple(2L, true), tuple(1L, true));
    }

    @Test
    void recordsAgainWhenTheDiskWorks() throws IOException {
        PageFiles files = files(0);
        Files.createFile(data.resolve("missed"));
        files.append(page(1, "X", 1));
        Files.delete(data.resolve("missed"));
        files.append(page(2, "X", 2));

        assertThat(read()).containsExactly(page(2, "X", 2));
    }

    @Test
    void fillsItsGapsFromOtherMembersAndNamesTheRest() {
        files(0).append(page(1, ".X", 2));
        files(0).append(page(9, "..", 10));
        FakeMember member = new FakeMember();
        member.answerStatus(FakeMember.B, AdminJson.bytes(new PeerCalls.Pages(List.of(page(2, "XX.", 4)))));
        // An older release answers with its facts.
        member.answerStatus(FakeMember.C, "{\"name\":\"c\"}".getBytes(StandardCharsets.UTF_8));

        SharedRecord.Collected all = new SharedRecord(member, files(0), id -> BlockRecord.EMPTY, Runnable::run)
                .collect(CHAIN, HeightRange.ALL);

        assertThat(all.unreachable()).containsExactly("c");
        assertThat(all.record().rows(new HeightRange(1, 10)))
                .extracting(Miss::kind, Miss::from, Miss::to)
                .containsExactly(tuple(Miss.BLOCK, 2L, 3L), tuple(Miss.NOT_SEEN, 5L, 8L));
    }

    @Test
    void showsADraftButLetsNoLeaderContinueFromIt() {
        files(0).append(page(1, "..", 2));
        FakeMember member = new FakeMember();
        member.commit(new Command.Enrol(new KeyId(CHAIN, new RecordedKey(1).publicKey()), new Enrolment.NewChain(1)));
        for (MemberId other : List.of(FakeMember.B, FakeMember.C)) {
            member.answerStatus(other, AdminJson.bytes(new PeerCalls.Pages(List.of())));
        }
        SharedRecord shared = new SharedRecord(member, files(0), id -> BlockRecord.EMPTY, Runnable::run);

        shared.draft(page(3, "XXXX", 6));
        shared.draft(page(3, "X", 3));

        assertThat(shared.collect(CHAIN, HeightRange.ALL).record().count(BlockMark.MISSED::equals))
                .isEqualTo(4);
        assertThat(shared.latest(CHAIN).last().map(BlockPage::to)).contains(2L);

        shared.store(page(3, "XXXX.", 7));
        assertThat(shared.collect(CHAIN, HeightRange.ALL).record().pages())
                .containsExactly(page(1, "..", 2), page(3, "XXXX.", 7).withoutDetails());
    }

    @Test
    void aRestartedChainReplacesTheHeightsThatItRepeats() {
        BlockRecord record = new BlockRecord(List.of(page(3, ".", 20), page(1, ".XXX", 4), page(5, "X", 5)));

        assertThat(record.pages())
                .extracting(BlockPage::from, BlockPage::marks)
                .containsExactly(tuple(1L, ".X"), tuple(3L, "."));
    }

    /** The chain went back from height 6 to 2, and has made so many pages since. This member lacks the first of them. */
    @ParameterizedTest
    @CsvSource({"1, 1, ..XX", "2, 1, ..XXXX", "2, 2, ..XXXX", "4, 1, ..XXXX...", "4, 3, ..XXXX..."})
    void aMemberThatMissedARollbackGetsTheNewBlocksFromAnother(int made, int lacking, String marks) {
        List<BlockPage> pages = List.of(
                        page(1, "......", 6), page(3, "XX", 20), page(5, "XX", 30), page(7, "..", 40), page(9, ".", 50))
                .subList(0, 1 + made);
        files(0).append(pages.get(0));
        pages.stream().skip(1 + lacking).forEach(files(0)::append);
        FakeMember fake = new FakeMember();
        ClusterMember member = (ClusterMember) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterMember.class},
                (proxy, method, arguments) -> method.getName().equals("callStatus")
                        ? CompletableFuture.completedFuture(answer(pages, (byte[]) arguments[1]))
                        : method.invoke(fake, arguments));

        BlockRecord record = new SharedRecord(member, files(0), id -> BlockRecord.EMPTY, Runnable::run)
                .collect(CHAIN, HeightRange.ALL)
                .record();

        assertThat(String.join("", record.pages().stream().map(BlockPage::marks).toList()))
                .isEqualTo(marks);
    }

    @Test
    void theRecordOverrulesTheVotesThatAnEarlierLeaderSawBeforeARollback() {
        BlockStrip strip = new BlockRecord(List.of(page(1, ".XX", 3))).complete(new BlockStrip(CHAIN, 4, "P...", 7));

        assertThat(strip.marks()).isEqualTo("PXX.");
    }

    @Test
    void theStripOfANewLeaderHasTheEarlierBlocksAndTheirCauses() {
        BlockStrip strip = new BlockRecord(List.of(page(1, "PXn", 3))).complete(new BlockStrip(CHAIN, 5, "????.", 7));

        assertThat(AdminJson.read(AdminJson.bytes(strip), BlockStrip.class))
                .isEqualTo(new BlockStrip(CHAIN, 5, "PXn?.", 7, Map.of(2L, "node")));
    }

    private static byte[] answer(List<BlockPage> pages, byte[] request) {
        String json = new String(request, StandardCharsets.UTF_8).split(" ", 2)[1];
        PeerCalls.AskedPages asked = AdminJson.read(json.getBytes(StandardCharsets.UTF_8), PeerCalls.AskedPages.class);
        return AdminJson.bytes(new PeerCalls.Pages(pages.stream()
                .filter(page -> page.touches(asked.heights()))
                .sorted(Comparator.comparingLong(BlockPage::timeMs).reversed())
                .limit(asked.blocks())
                .toList()));
    }

    private PageFiles files(int day) {
        return new PageFiles(data.resolve("missed"), Clock.fixed(START.plus(Duration.ofDays(day)), ZoneOffset.UTC));
    }

    private Path file() {
        return data.resolve("missed/2026-01-01/..%2Fodd+chain.jsonl");
    }

    private List<BlockPage> read() throws IOException {
        List<BlockPage> pages = new ArrayList<>();
        files(0).read(CHAIN, pages::add);
        return pages;
    }

    private static BlockPage page(long from, String marks, long timeMs) {
        Miss.Seen seen = new Miss.Seen(true, null, true, List.of());
        return new BlockPage(
                CHAIN,
                from,
                marks,
                timeMs,
                IntStream.range(0, marks.length())
                        .filter(at -> marks.charAt(at) == 'X')
                        .mapToObj(at -> new Miss(
                                Miss.BLOCK, from + at, from + at, null, "node", List.of("did_not_ask"), null, seen))
                        .toList());
    }
}
