package io.raftkms.signer.cli.status;

import io.raftkms.signer.admin.api.BlockMark;
import io.raftkms.signer.admin.api.BlockStrip;
import io.raftkms.signer.operator.text.Table;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The newest blocks of each chain in {@code top}, one character for each, between a heading and a legend. */
@NullMarked
final class BlockRows {
    /** The 80 columns of a standard terminal, less the last column. */
    private static final int WIDTH = 79;

    private static final int MOST_BLOCKS = 50;
    private static final int FEWEST_BLOCKS = 15;
    private static final int ID_WIDTH = 12;
    private static final String HEIGHT = "UP TO";
    private static final int SPACES = 2;

    private BlockRows() {}

    /** Chains that missed one of the shown blocks come first. */
    static List<String> of(List<BlockStrip> strips, int mostChains) {
        int length = length(strips);
        Table table =
                new Table("%-" + ID_WIDTH + "s %-" + length + "s %s", "CHAIN", "LAST " + length + " BLOCKS", HEIGHT);
        strips.stream()
                .sorted(Comparator.comparing(strip -> !marks(strip, length).contains(symbol(BlockMark.MISSED))))
                .limit(mostChains)
                .forEach(strip -> table.row(strip.chainId(), marks(strip, length), strip.height()));
        Stream<String> rest = strips.size() > mostChains
                ? Stream.of("and " + (strips.size() - mostChains) + " more; the web UI shows all")
                : Stream.empty();
        return Stream.of(table.lines().stream(), rest, Stream.of(legend()))
                .flatMap(lines -> lines)
                .toList();
    }

    /** A terminal cuts the end of a line, where the newest blocks are, so long chain ids leave room for fewer. */
    private static int length(List<BlockStrip> strips) {
        int ids = strips.stream().mapToInt(strip -> strip.chainId().length()).reduce(ID_WIDTH, Math::max);
        int heights = strips.stream()
                .mapToInt(strip -> Long.toString(strip.height()).length())
                .reduce(HEIGHT.length(), Math::max);
        return Math.clamp(WIDTH - ids - heights - SPACES, FEWEST_BLOCKS, MOST_BLOCKS);
    }

    private static String marks(BlockStrip strip, int length) {
        return IntStream.rangeClosed(1, length)
                .mapToLong(place -> strip.height() - length + place)
                .mapToObj(block -> block < 1 ? " " : symbol(strip.at(block)))
                .collect(Collectors.joining());
    }

    private static String legend() {
        return String.join(
                "  ",
                symbol(BlockMark.SIGNED) + " signed",
                symbol(BlockMark.PROPOSED) + " proposed",
                symbol(BlockMark.NIL) + " nil",
                symbol(BlockMark.MISSED) + " missed",
                symbol(BlockMark.NOT_SEEN) + " not seen",
                symbol(BlockMark.OUTSIDE) + " not in the set");
    }

    private static String symbol(BlockMark mark) {
        return String.valueOf(mark.symbol());
    }
}
