package io.raftkms.signer.daemon.missed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkms.consensus.MemberId;
import io.raftkms.consensus.cluster.ClusterMember;
import io.raftkms.signer.FakeMember;
import io.raftkms.signer.admin.api.AdminJson;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissReason;
import io.raftkms.signer.admin.api.RecordState;
import io.raftkms.signer.admin.api.Stretch;
import io.raftkms.signer.admin.api.WeekReport;
import io.raftkms.signer.admin.api.WeekReport.Incident;
import io.raftkms.signer.admin.report.ChainStatus;
import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.admin.report.SampleCluster;
import io.raftkms.signer.daemon.calls.PeerCalls;
import io.raftkms.signer.io.Json;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From the files of member a, and the answers of member b, to the report. Member c has no record. */
class WeekTest {
    private static final Instant NOW = Instant.parse("2026-01-08T12:30:00Z");
    private static final Clock CLOCK = Clock.fixed(NOW, ZoneOffset.UTC);
    private static final int HOUR = 3600;
    private static final int WEEK = 168 * HOUR;
    private static final LongFunction<MissReason> HEALTHY = ago -> null;

    @TempDir
    private Path data;

    private final Map<MemberId, SharedWeek> members = new HashMap<>();
    private final List<Stretch.Gap> askedGaps = new ArrayList<>();
    private BlockRecord unstoredOfB = BlockRecord.EMPTY;
    private WeekReports reports;
    private int longestReply;
    private long nanos;

    @Test
    void oneFaultOfFortyChainsWithDifferentBlockTimesIsOneIncident() throws IOException {
        for (int chain = 1; chain <= 40; chain++) {
            MissReason reason = chain == 40 ? MissReason.NOT_OBSERVED : MissReason.NO_LEADER;
            // It spans the end of an hour.
            store("a", pages(chain, List.of(1, 2, 6, 30).get(chain % 4), HOUR, during(1815, 30, reason)));
        }

        assertThat(report(40).incidents()).singleElement().satisfies(one -> {
            assertThat(one.chains()).hasSize(40);
            assertThat(one.cause()).isEqualTo("cluster");
            assertThat(one.causes()).isEqualTo(Map.of("cluster", 480L, "unknown", 30L));
            assertThat(one.time()).isEqualTo("2026-01-08T11:59:45Z");
            assertThat(one.durationMs()).isBetween(30_000L, 60_000L);
            assertThat(one.ongoing()).isFalse();
        });
    }

    @Test
    void eachChainOfAnIncidentHasItsOwnTimeAndLength() throws IOException {
        store("a", pages(1, 1, HOUR, during(3000, 3001, MissReason.NO_LEADER)));
        store("a", pages(2, 1, HOUR, during(600, 1, MissReason.NO_LEADER)));

        assertThat(report(2).incidents())
                .singleElement()
                .satisfies(one -> assertThat(one.chains())
                        .extracting(WeekReport.Loss::time, WeekReport.Loss::durationMs, WeekReport.Loss::ongoing)
                        .containsExactly(
                                tuple("2026-01-08T11:40:00Z", 3_001_000L, true),
                                tuple("2026-01-08T12:20:00Z", 1000L, false)));
    }

    @Test
    void eachChainOfAnIncidentHasItsOwnCause() throws IOException {
        for (int chain = 1; chain <= 3; chain++) {
            MissReason reason = chain == 3 ? MissReason.NOT_OBSERVED : MissReason.NO_LEADER;
            store("a", pages(chain, 1, HOUR, during(600, 30, reason)));
        }

        Incident incident = report(3).incidents().getFirst();

        assertThat(incident.explanation()).contains("other causes");
        assertThat(incident.chains()).extracting(WeekReport.Loss::cause).containsExactly(null, null, "unknown");
        assertThat(incident.chains())
                .allSatisfy(loss -> assertThat(loss.explanation()).isNotBlank().doesNotContain("other causes"));
    }

    @Test
    void aNewMemberShowsTheWeekOfTheOthers() throws IOException {
        List<BlockPage> pages = pages(1, 6, 3 * HOUR, during(HOUR, 60, MissReason.NODE_DOWN));
        store("b", pages);
        store("a", pages.subList(pages.size() - 3, pages.size()));
        WeekReport ofNewMember = report(1);

        Files.move(data.resolve("a"), data.resolve("elsewhere"));
        store("a", pages);
        reports = null;

        assertThat(ofNewMember.chains()).isEqualTo(report(1).chains());
        assertThat(ofNewMember.incidents()).hasSize(1).isEqualTo(report(1).incidents());
    }

    @Test
    void aLongOutageHidesNoOtherFault() throws IOException {
        store("a", pages(1, 1, HOUR, during(3000, 3001, MissReason.NODE_DOWN)));
        store("a", pages(2, 1, HOUR, during(2500, 2000, MissReason.REFUSED)));
        store("a", pages(3, 1, HOUR, during(2000, 20, MissReason.NODE_DOWN)));
        store("a", pages(4, 1, HOUR, during(1000, 1, MissReason.NO_LEADER)));

        assertThat(report(4).incidents())
                .extracting(Incident::blocks, Incident::ongoing)
                .containsExactly(tuple(1L, false), tuple(20L, false), tuple(2000L, false), tuple(3001L, true));
    }

    @Test
    void aTakeoverHidesNoMissAfterIt() throws IOException {
        LongFunction<MissReason> takeover = during(110, 10, MissReason.TAKEOVER);
        store("a", pages(1, 1, 300, ago -> ago == 100 ? MissReason.ASKED_LATE : takeover.apply(ago)));

        WeekReport report = report(1);

        assertThat(report.incidents())
                .extracting(Incident::cause, Incident::blocks)
                .containsExactly(tuple("node", 1L), tuple("takeover", 10L));
        assertThat(report.chains().get(0).periods().missed()).endsWith(11L);
        assertThat(report.chains().get(0).periods().takeover()).endsWith(10L);
    }

    @Test
    void theLastBlockOfAnOutageStaysInItsRowWhateverItsCause() throws IOException {
        LongFunction<MissReason> outage = during(200, 100, MissReason.RELAY_SILENT);
        store("a", pages(1, 1, 300, ago -> ago == 100 ? MissReason.SIGNED_IN_TIME : outage.apply(ago)));

        assertThat(report(1).incidents())
                .extracting(Incident::causes)
                .containsExactly(Map.of("relay", 100L, "not_included", 1L));
    }

    @Test
    void relaysThatFallSilentTogetherAreOneIncident() {
        PageFiles files = new PageFiles(data.resolve("a"), CLOCK);
        for (int chain = 1; chain <= 3; chain++) {
            Miss miss = new Miss(Miss.BLOCK, 1, 3, null, "relay", List.of(), null, "relay val-" + chain, null);
            files.append(new BlockPage("chain-" + chain, 1, "XXX.", NOW.toEpochMilli(), List.of(miss)));
        }

        assertThat(report(3).incidents())
                .extracting(Incident::blocks, Incident::part)
                .containsExactly(tuple(9L, null));
    }

    @Test
    void aSlowDiskThatCostsABlockNowAndThenIsOneIncident() throws IOException {
        store("a", pages(1, 1, HOUR, ago -> ago < 800 && ago % 40 == 9 ? MissReason.SLOW_DISK : null));

        assertThat(report(1).incidents())
                .extracting(Incident::blocks, Incident::scattered)
                .containsExactly(tuple(20L, false));
    }

    @Test
    void aSteadilySlowNodeIsOneIncident() throws IOException {
        store("a", pages(1, 1, HOUR, ago -> ago < 800 && ago % 20 < 3 ? MissReason.ASKED_LATE : null));

        assertThat(report(1).incidents())
                .extracting(Incident::blocks, Incident::scattered)
                .containsExactly(tuple(120L, false));
    }

    @Test
    void steadilySlowDirectLinksAreOneIncident() throws IOException {
        store("a", pages(1, 1, HOUR, ago -> ago < 800 && ago % 40 == 9 ? MissReason.NODE_OR_NETWORK : null));
        store("a", pages(2, 1, HOUR, ago -> ago < 800 && ago % 40 == 29 ? MissReason.NODE_OR_NETWORK : null));

        assertThat(report(2).incidents())
                .extracting(Incident::blocks, Incident::scattered)
                .containsExactly(tuple(40L, false));
    }

    @Test
    void aFaultOfSeveralChainsHidesNoOtherChainsFaultThatBeganWithIt() throws IOException {
        store("a", pages(1, 1, 300, during(200, 100, MissReason.RELAY_SILENT)));
        store("a", pages(2, 1, 300, during(200, 100, MissReason.RELAY_SILENT)));
        store("a", pages(3, 1, 300, during(195, 50, MissReason.NODE_DOWN)));

        assertThat(report(3).incidents())
                .extracting(Incident::causes)
                .containsExactly(Map.of("node", 50L), Map.of("relay", 200L));
    }

    @Test
    void aLostProposalCountsWithTheBlocksOfItsFault() throws IOException {
        List<Miss> misses = Stream.of(Miss.BLOCK, Miss.PROPOSAL)
                .map(kind -> new Miss(kind, 2, 2, null, "cluster", List.of("slow_disk"), null, "member b", null))
                .toList();
        new PageFiles(data.resolve("a"), CLOCK).append(new BlockPage("chain-1", 1, ".Xn", NOW.toEpochMilli(), misses));

        assertThat(report(1).incidents())
                .extracting(Incident::blocks, Incident::proposals, Incident::part)
                .containsExactly(tuple(1L, 1L, "member b"));
    }

    @Test
    void scatteredMissesShareARowForEachDayAndHideNoFailover() throws IOException {
        checkNoisyChains(3, 24 * HOUR, 100, 2);
    }

    @Test
    @Tag("slow")
    void aWeekOfEightyFastChainsHasFewRows() throws IOException {
        checkNoisyChains(80, WEEK, 1000, 8);
    }

    private void checkNoisyChains(int chains, int seconds, int oneIn, int days) throws IOException {
        Random random = new Random(1);
        long missed = 0;
        for (int chain = 1; chain <= chains; chain++) {
            List<BlockPage> pages = pages(chain, 1, seconds, ago -> {
                MissReason noise = random.nextInt(oneIn) == 0 ? MissReason.SIGNED_IN_TIME : null;
                return ago == 5000 ? MissReason.NO_LEADER : noise;
            });
            missed += pages.stream().mapToLong(page -> page.misses().size()).sum();
            store("a", pages);
        }

        List<Incident> rows = report(chains).incidents();

        assertThat(rows.stream().mapToLong(Incident::blocks).sum()).isEqualTo(missed);
        assertThat(rows).filteredOn(Incident::scattered).hasSize(days);
        assertThat(rows)
                .filteredOn(row -> !row.scattered())
                .extracting(Incident::cause, row -> row.chains().size())
                .containsExactly(tuple("cluster", chains));
    }

    @Test
    void aMemberThatWasDownFillsItsGapsOnceAndInSmallReplies() throws IOException {
        List<BlockPage> all = pages(1, 10, WEEK, ago -> ago % 200 >= 170 ? MissReason.NODE_DOWN : null);
        store("a", all.subList(500, 510));
        store("a", all.subList(20_000, 20_010));
        store("b", all.subList(1, all.size() - 1));
        unstoredOfB = new BlockRecord(all.subList(all.size() - 3, all.size()));
        long missed =
                all.stream().skip(1).mapToLong(page -> page.misses().size()).sum();

        WeekReport first = report(1);
        askedGaps.clear();

        assertThat(first.chains())
                .extracting(
                        WeekReport.Chain::missed,
                        WeekReport.Chain::voted,
                        chain -> chain.record().ageMs())
                .containsExactly(tuple(missed, WEEK / 10 - 3 - missed, 0L));
        assertThat(first.unreachable()).isEmpty();
        assertThat(first.incidents()).hasSizeLessThan(Incidents.MOST + 10);
        assertThat(first.incidents().stream().mapToLong(Incident::blocks).sum()).isEqualTo(missed);
        assertThat(longestReply).isLessThan(256 * 1024);
        assertThat(report(1)).isEqualTo(first);
        assertThat(askedGaps).isNotEmpty().allMatch(Stretch.Gap::open);
    }

    @Test
    void anotherMemberFillsAGapAndTheRestIsNotSeen() throws IOException {
        List<BlockPage> all = pages(1, 1, 300, during(250, 5, MissReason.NODE_DOWN));
        store("a", List.of(all.get(0), all.get(9)));
        store("b", all.subList(0, 7));

        WeekReport report = report(1);

        assertThat(report.unreachable()).isEmpty();
        assertThat(report.incidents())
                .extracting(Incident::blocks, Incident::notSeen)
                .containsExactly(tuple(0L, 60L), tuple(5L, 0L));
        assertThat(report.chains().get(0).periods().notSeen()).endsWith(0L, 60L);
    }

    @Test
    void readsEachLineOnceAndWaitsForAnUnfinishedLine() throws IOException {
        List<BlockPage> all = pages(1, 1, 90, HEALTHY);
        PageFiles files = new PageFiles(data, CLOCK);
        Path file = data.resolve("2026-01-08/chain-1.jsonl");
        String line = "\nnull\n" + Json.LENIENT.writeValueAsString(all.get(1));
        Map<String, Long> offsets = new HashMap<>();
        List<BlockPage> read = new ArrayList<>();
        files.append(all.get(0));
        for (String part : List.of("", line.substring(0, 50), line.substring(50), "")) {
            Files.writeString(file, part, StandardOpenOption.APPEND);
            files.readNew("chain-1", offsets, read::addAll);
        }
        assertThat(read).isEqualTo(all.subList(0, 2));

        List<Stretch.Gap> newest =
                List.of(new Stretch.Gap(61, Long.MAX_VALUE, all.get(1).timeMs(), Long.MAX_VALUE));
        files.readGaps("chain-1", newest, pages -> {});
        files.append(all.get(2));
        files.readGaps("chain-1", newest, read::addAll);
        assertThat(read).isEqualTo(all);
    }

    @Test
    void countsRepeatedPagesOnceAndARestartedChainAgain() throws IOException {
        List<BlockPage> all = pages(1, 1, 90, HEALTHY);
        store(
                "a",
                List.of(
                        all.get(1),
                        all.get(0),
                        all.get(1),
                        new BlockPage("chain-1", 5, "..", NOW.toEpochMilli(), List.of())));

        assertThat(report(1).chains().get(0).voted()).isEqualTo(62);
    }

    @Test
    void aBlockFromTheFarFutureDoesNotEndTheRecord() throws IOException {
        new PageFiles(data.resolve("a"), CLOCK)
                .append(new BlockPage("chain-1", 1, ".", 2 * NOW.toEpochMilli(), List.of()));
        report(1);
        store("a", pages(1, 1, 90, HEALTHY));

        assertThat(report(1).chains().get(0).voted()).isEqualTo(90);
    }

    @Test
    void aRecordThatEndedBeforeTheWeekHasOnlyItsAge() throws IOException {
        store("a", pages(1, 30, 2 * WEEK, ago -> MissReason.NODE_DOWN).subList(0, 1));

        WeekReport report = report(1);

        assertThat(report.incidents()).isEmpty();
        assertThat(report.chains().get(0).since()).isNull();
        assertThat(report.chains().get(0).record())
                .isEqualTo(new RecordState(RecordState.STOPPED, (2L * WEEK - 30) * 1000, null, null));
    }

    @Test
    void readsOneChainAtATimeBeforeAnybodyAsks() throws IOException {
        store("a", pages(1, 1, 90, HEALTHY));
        store("a", pages(2, 1, 90, HEALTHY));
        Set<String> ids = Set.of("chain-1", "chain-2");
        reports().readAhead(ids);
        nanos += Duration.ofHours(1).toNanos();
        reports.readAhead(ids);
        reports.readAhead(ids);
        Files.move(data.resolve("a"), data.resolve("elsewhere"));

        assertThat(report(2).chains()).extracting(WeekReport.Chain::voted).containsExactly(90L, 0L);
    }

    @Test
    void callersShareAReportWhichNamesSilentMembers() {
        CompletableFuture<ClusterReport> status = new CompletableFuture<>();
        CompletableFuture<WeekReport> first = reports().report(() -> status);
        nanos += Duration.ofMinutes(1).toNanos();
        assertThat(reports.report(() -> status)).isSameAs(first);

        status.complete(new SampleCluster(1).lose("c").report());
        assertThat(first.join().unreachable()).containsExactly("c");
        assertThat(reports.report(() -> status)).isSameAs(first);

        nanos += Duration.ofSeconds(3).toNanos();
        assertThat(reports.report(() -> status)).isNotSameAs(first);
    }

    @Test
    void aRestartedMemberReadsOnlyThePagesAfterItsSums() throws IOException {
        List<BlockPage> pages = pages(1, 1, 3 * HOUR, during(HOUR, 60, MissReason.NODE_DOWN));
        store("a", pages.subList(0, 300));
        report(1);
        Path file = data.resolve("a/2026-01-08/chain-1.jsonl");
        Files.write(file, new byte[(int) Files.size(file)]);
        store("a", pages.subList(300, pages.size()));

        reports = null;

        assertThat(report(1).chains())
                .extracting(WeekReport.Chain::missed, WeekReport.Chain::voted)
                .containsExactly(tuple(60L, 3L * HOUR - 60));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{}", "{\"read\":{", "{\"read\":{\"2026-01-08\":-1},\"stretches\":[]}"})
    void damagedSumsAreMadeAgainFromThePages(String damaged) throws IOException {
        store("a", pages(1, 1, 3 * HOUR, during(HOUR, 60, MissReason.NODE_DOWN)));
        WeekReport before = report(1);
        Path sums = data.resolve("a/2026-01-08/chain-1.sums");
        String intact = Files.readString(sums);
        Files.writeString(sums, damaged);

        reports = null;

        assertThat(report(1)).isEqualTo(before);
        assertThat(sums).hasContent(intact);
    }

    private WeekReport report(int chains) {
        List<ChainStatus> statuses = IntStream.rangeClosed(1, chains)
                .mapToObj(number -> Map.of("chain_id", "chain-" + number, "state", "signing"))
                .map(fields -> AdminJson.read(AdminJson.bytes(fields), ChainStatus.class))
                .toList();
        return reports().make(statuses, Set.of());
    }

    private WeekReports reports() {
        if (reports == null) {
            reports = new WeekReports(member(FakeMember.SELF), id -> true, CLOCK, () -> nanos, Runnable::run);
        }
        return reports;
    }

    private SharedWeek member(MemberId id) {
        FakeMember fake = new FakeMember();
        ClusterMember member = (ClusterMember) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterMember.class},
                (proxy, method, arguments) -> method.getName().equals("callStatus")
                        ? CompletableFuture.completedFuture(answer((MemberId) arguments[0], (byte[]) arguments[1]))
                        : method.invoke(fake, arguments));
        PageFiles files = new PageFiles(data.resolve(id.name()), CLOCK);
        Function<String, BlockRecord> unstored = chain -> id.equals(FakeMember.B) ? unstoredOfB : BlockRecord.EMPTY;
        return new SharedWeek(
                member, files, new SharedRecord(member, files, unstored, Runnable::run), unstored, () -> 0);
    }

    private byte[] answer(MemberId asked, byte[] request) {
        String[] parts = new String(request, StandardCharsets.UTF_8).split(" ", 2);
        PeerCalls.AskedStretches question =
                AdminJson.read(parts[1].getBytes(StandardCharsets.UTF_8), PeerCalls.AskedStretches.class);
        question.gaps().values().forEach(askedGaps::addAll);
        byte[] reply =
                AdminJson.bytes(members.computeIfAbsent(asked, this::member).answer(question));
        longestReply = Math.max(longestReply, reply.length);
        return reply;
    }

    private static LongFunction<MissReason> during(long secondsAgo, long seconds, MissReason reason) {
        return ago -> ago <= secondsAgo && ago > secondsAgo - seconds ? reason : null;
    }

    /** The last seconds of a chain. The fault says why the block of so many seconds ago was missed, or null. */
    private static List<BlockPage> pages(int chain, int blockSeconds, int seconds, LongFunction<MissReason> fault) {
        List<BlockPage> pages = new ArrayList<>();
        StringBuilder marks = new StringBuilder();
        List<Miss> misses = new ArrayList<>();
        for (long height = 1; height * blockSeconds <= seconds; height++) {
            long ago = seconds - height * blockSeconds;
            MissReason reason = fault.apply(ago);
            marks.append(reason == null ? '.' : 'X');
            if (reason != null) {
                misses.add(new Miss(
                        Miss.BLOCK,
                        height,
                        height,
                        NOW.minusSeconds(ago).toString(),
                        reason.cause().word(),
                        List.of(reason.word()),
                        reason == MissReason.REFUSED ? "paused" : null,
                        null));
            }
            if (ago % 30 == 0) {
                pages.add(new BlockPage(
                        "chain-" + chain,
                        height - marks.length() + 1,
                        marks.toString(),
                        NOW.minusSeconds(ago).toEpochMilli(),
                        misses));
                marks.setLength(0);
                misses.clear();
            }
        }
        return pages;
    }

    private void store(String member, List<BlockPage> pages) throws IOException {
        Map<LocalDate, StringBuilder> days = new HashMap<>();
        for (BlockPage page : pages) {
            days.computeIfAbsent(LocalDate.ofEpochDay(page.timeMs() / 86_400_000), day -> new StringBuilder())
                    .append('\n')
                    .append(Json.LENIENT.writeValueAsString(page));
        }
        for (Map.Entry<LocalDate, StringBuilder> day : days.entrySet()) {
            Path directory = Files.createDirectories(data.resolve(member + "/" + day.getKey()));
            Files.writeString(
                    directory.resolve(pages.get(0).chainId() + ".jsonl"),
                    day.getValue(),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        }
    }
}
