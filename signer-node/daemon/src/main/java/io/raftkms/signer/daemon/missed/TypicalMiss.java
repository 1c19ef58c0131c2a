package io.raftkms.signer.daemon.missed;

import io.raftkms.signer.admin.api.BlockPage;
import io.raftkms.signer.admin.api.Miss;
import io.raftkms.signer.admin.api.MissCause;
import io.raftkms.signer.admin.api.MissReason;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Chooses the miss that explains a chain's present losses. The newest miss alone can be chance. */
@NullMarked
final class TypicalMiss {
    /** Scattered losses are judged by this many missed blocks, so a new fault prevails at its fifth. */
    private static final int SCATTERED = 9;

    /** A run that still goes on is judged by this many of its own blocks. */
    private static final int IN_A_ROW = 3;

    private static final List<String> CATCHING_UP = List.of(MissReason.CATCHING_UP.word());

    private TypicalMiss() {}

    static Optional<Miss> of(BlockRecord record) {
        List<Miss> byBlock = record.pages().stream()
                .flatMap(page -> page.misses().stream())
                .filter(miss -> miss.kind().equals(Miss.BLOCK) && !miss.cause().equals(MissCause.TAKEOVER.word()))
                .sorted(Comparator.comparingLong(Miss::to).reversed())
                .flatMap(miss ->
                        Collections.nCopies((int) Math.min(SCATTERED, miss.to() - miss.from() + 1), miss).stream())
                .limit(SCATTERED)
                .toList();
        long newest = record.last().map(BlockPage::to).orElse(0L);
        int run = 0;
        while (run < byBlock.size() && byBlock.get(run).to() >= newest - run) {
            run++;
        }
        return run >= IN_A_ROW ? among(byBlock.subList(0, run), IN_A_ROW) : among(byBlock, SCATTERED);
    }

    /** First the cause, then the reason. That the node was catching up does not say what to repair. */
    private static Optional<Miss> among(List<Miss> newestFirst, int counted) {
        return mostFrequent(newestFirst, counted, Miss::cause).map(typical -> {
            List<Miss> telling = newestFirst.stream()
                    .filter(miss -> miss.cause().equals(typical.cause())
                            && !miss.reasons().equals(CATCHING_UP))
                    .toList();
            return mostFrequent(telling, counted, Miss::reasons).orElse(typical);
        });
    }

    /** The newest miss wins a tie. */
    private static Optional<Miss> mostFrequent(List<Miss> newestFirst, int counted, Function<Miss, Object> trait) {
        List<Object> traits = newestFirst.stream().limit(counted).map(trait).toList();
        return newestFirst.stream()
                .max(Comparator.comparingInt((Miss miss) -> Collections.frequency(traits, trait.apply(miss)))
                        .thenComparingLong(Miss::to));
    }
}
