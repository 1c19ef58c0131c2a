package io.raftkms.signer.daemon.missed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkms.consensus.rule.KeyId;
import io.raftkms.protocol.signbytes.BlockId;
import io.raftkms.protocol.signbytes.Step;
import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.HeightRange;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.Observations;
import io.raftkms.signer.admin.api.Observations.Asked;
import io.raftkms.signer.admin.api.Stretch;
import io.raftkms.signer.daemon.chain.ReadBlock;
import io.raftkms.signer.signing.reason.ReasonCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The record of a chain that has the validator's vote in blocks 1 to 160, and makes a block each second. */
class RollbackTest implements ChainRecorder.Sources {
    private static final long TOP = 160;
    private static final long END = 260;

    private final TreeMap<Long, ReadBlock> chain = new TreeMap<>();
    private final List<BlockPage> stored = new ArrayList<>();
    private final List<Asked> requests = new ArrayList<>();
    private long nowMs = 1_000_000;
    private ChainRecorder recorder = newRecorder();
    private long clockBehindMs;
    private long signedMs;
    private long markHeight;
    private int reads;
    private int failingReads;
    private long earliest = 1;

    @BeforeEach
    void voteUpToTheTop() throws InterruptedException {
        grow(TOP, BlockMark.SIGNED, true);
        idle();
    }

    /** The commit watch begins again at the second height. */
    @ParameterizedTest
    @CsvSource({
        "100, 101, false", "100, 130, false", "100, 161, false", "100, 190, false", "159, 160, false",
        "100, 101, true", "100, 160, true", "100, 161, true", "100, 190, true", "0, 50, true"
    })
    void theRecordHasEveryNewBlockAndTheWeekHasBothChains(long restored, long firstRead, boolean newLeader)
            throws InterruptedException {
        chain.tailMap(restored, false).clear();
        recorder = newLeader ? newRecorder() : recorder;
        grow(Math.min(TOP, firstRead - 1), BlockMark.MISSED, false);
        grow(firstRead - 1, BlockMark.SIGNED, false);
        failingReads = 2;
        grow(TOP, BlockMark.MISSED, true);
        grow(END, BlockMark.SIGNED, true);
        idle();

        assertThat(latest().gaps(new HeightRange(1, END))).isEmpty();
        assertThat(latest().count(BlockMark.MISSED::equals)).isEqualTo(TOP - restored);
        assertThat(week().stream().mapToLong(Stretch::missed).sum()).isEqualTo(TOP - restored);
        assertThat(week().stream().mapToLong(Stretch::voted).sum()).isEqualTo(END);
    }

    /** A member that leads again is first offered the last block of its earlier term. */
    @Test
    void theCauseComesFromTheRequestsAfterTheRollback() throws InterruptedException {
        chain.tailMap(100L, false).clear();
        grow(140, BlockMark.MISSED, false);
        recorder = newRecorder();
        recorder.advance(List.of(chain.get(105L)), false);
        grow(TOP, BlockMark.MISSED, true);
        grow(END, BlockMark.SIGNED, true);
        idle();

        assertThat(latest().rows(new HeightRange(1, END)))
                .extracting(Miss::from, Miss::to, Miss::code)
                .containsExactly(tuple(101L, TOP, ReasonCode.HEIGHT_REGRESSION.word()));
    }

    @Test
    void aPrunedBlockDoesNotStopTheSearch() throws InterruptedException {
        chain.tailMap(100L, false).clear();
        earliest = 120;
        grow(140, BlockMark.MISSED, false);
        grow(TOP, BlockMark.MISSED, true);
        idle();

        assertThat(latest().count(BlockMark.MISSED::equals)).isEqualTo(TOP - earliest + 1);
    }

    /** As after a halt, or after a mistyped raise was undone. */
    @Test
    void aPauseAndBlocksThatAreReadAgainChangeNothing() throws InterruptedException {
        recorder.advance(List.copyOf(chain.tailMap(TOP - 5).values()), false);
        grow(END, BlockMark.SIGNED, true);
        idle();

        assertThat(reads).isLessThanOrEqualTo(1);
        assertThat(stored.stream().mapToInt(page -> page.marks().length()).sum())
                .isEqualTo(END);
        assertThat(week().stream().mapToLong(Stretch::voted).sum()).isEqualTo(END);
    }

    @Test
    void blocksFarBelowTheMarkReplaceTheRecordOnlyAfterALowering() throws InterruptedException {
        long top = ChainRecorder.MOST_BEHIND + 100;
        grow(top, BlockMark.SIGNED, true);
        idle();
        chain.tailMap(4L, false).clear();

        grow(7, BlockMark.MISSED, true);
        idle();
        assertThat(latest().count(BlockMark::hasVote)).isEqualTo(top);

        markHeight = 7;
        grow(10, BlockMark.MISSED, true);
        idle();
        assertThat(latest().count(BlockMark::hasVote)).isEqualTo(4);
        assertThat(latest().count(BlockMark.MISSED::equals)).isEqualTo(6);
    }

    @ParameterizedTest
    @CsvSource({"0", "86400000"})
    void aBlockFromTheFutureHidesNoLaterBlockEvenIfTheMembersClockIsBehind(long behindMs) throws InterruptedException {
        clockBehindMs = behindMs;
        long futureMs = nowMs + 2 * ChainRecorder.CLOCK_MARGIN_MS;
        recorder.advance(
                List.of(new ReadBlock(
                        TOP + 1, 0, BlockId.NIL, BlockMark.SIGNED, Optional.empty(), futureMs, 4, 0, "P")),
                false);
        idle();
        grow(TOP + 10, BlockMark.SIGNED, true);
        // An outage that lasts longer than the margin.
        nowMs += ChainRecorder.CLOCK_MARGIN_MS;
        grow(END, BlockMark.MISSED, true);
        idle();

        assertThat(stored).allMatch(page -> page.timeMs() != futureMs);
        assertThat(latest().count(BlockMark::hasVote)).isEqualTo(TOP + 10);
        assertThat(latest().count(BlockMark.MISSED::equals)).isEqualTo(END - TOP - 10);
    }

    private void grow(long to, BlockMark mark, boolean watched) throws InterruptedException {
        for (long height = chain.size() + 1; height <= to; height++) {
            nowMs += 1000;
            Optional<KeyId> absent = Optional.of(MissWorld.KEY).filter(own -> !mark.hasVote());
            chain.put(height, new ReadBlock(height, 0, BlockId.NIL, mark, absent, nowMs, 4, 0, "P"));
            if (mark.hasVote()) {
                signedMs = nowMs;
                markHeight = height;
            }
            String code = mark.hasVote() ? null : ReasonCode.HEIGHT_REGRESSION.word();
            int key = RequestJournal.tag(MissWorld.KEY.publicKey());
            requests.add(new Asked(
                    nowMs,
                    "member a",
                    key,
                    height,
                    0,
                    Step.PRECOMMIT,
                    0,
                    "node",
                    null,
                    1,
                    nowMs,
                    1,
                    code,
                    code != null));
            recorder.advance(watched ? List.of(chain.get(height)) : List.of(), false);
        }
    }

    /** Until everything is judged and stored. */
    private void idle() throws InterruptedException {
        for (int turn = 0; turn < 3; turn++) {
            nowMs += ChainRecorder.SETTLE_MS;
            recorder.advance(List.of(), false);
        }
    }

    private List<Stretch> week() {
        ChainWeek week = new ChainWeek(List.of());
        week.add(stored);
        return week.stretches();
    }

    private ChainRecorder newRecorder() {
        return new ChainRecorder(MissWorld.CHAIN, this, () -> nowMs);
    }

    @Override
    public boolean mayAsk() {
        return true;
    }

    @Override
    public boolean mayRead() {
        return true;
    }

    @Override
    public long clockMs() {
        return nowMs - clockBehindMs;
    }

    @Override
    public long signedMs() {
        return signedMs;
    }

    @Override
    public long markHeight() {
        return markHeight;
    }

    @Override
    public boolean isInTakeover(ReadBlock block) {
        return false;
    }

    @Override
    public BlockRecord latest() {
        return new BlockRecord(stored);
    }

    @Override
    public ReadBlock read(long height) throws IOException {
        reads++;
        if (height < earliest || !chain.containsKey(height) || failingReads-- > 0) {
            throw new IOException("no block");
        }
        return chain.get(height);
    }

    @Override
    public OptionalLong earliestAbove(long height) {
        return height < earliest ? OptionalLong.of(earliest) : OptionalLong.empty();
    }

    @Override
    public List<Observations> observe(long fromHeight) {
        return List.of(new Observations("member a", nowMs, 0, List.of(), List.of(), List.copyOf(requests), List.of()));
    }

    @Override
    public void store(BlockPage page) {
        stored.add(page);
    }

    @Override
    public void draft(BlockPage page) {
        // Only stored pages decide about a rollback.
    }
}
