package io.raftkms.signer.operator.text;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A table for people. */
public final class Table {
    /** A specifier of a format; the group is the width of a column of text. */
    private static final Pattern COLUMN = Pattern.compile("%(?:-([0-9]+)s|[-,0-9.]*[sdf])");

    private final String format;
    private final List<Object[]> rows = new ArrayList<>();

    /**
     * @param format of a row, as {@link String#format} takes it
     * @param heading may be left out
     */
    public Table(String format, Object... heading) {
        this.format = format;
        if (heading.length > 0) {
            row(heading);
        }
    }

    /** Adds a row. An empty cell is null. */
    public Table row(Object... cells) {
        rows.add(Stream.of(cells).map(cell -> cell == null ? "-" : cell).toArray());
        return this;
    }

    public void print(PrintWriter out) {
        lines().forEach(out::println);
    }

    public List<String> lines() {
        String wide = widened();
        return rows.stream()
                .map(row -> String.format(Locale.ROOT, wide, row).stripTrailing())
                .toList();
    }

    /** The format, with each column of text at least as wide as its longest cell. A row's last cell pushes nothing. */
    private String widened() {
        AtomicInteger next = new AtomicInteger();
        return COLUMN.matcher(format).replaceAll(column -> {
            int index = next.getAndIncrement();
            if (column.group(1) == null) {
                return "$0";
            }
            int longest = rows.stream()
                    .filter(row -> Stream.of(row).skip(index + 1L).anyMatch(later -> !later.equals("")))
                    .mapToInt(row -> row[index].toString().length())
                    .max()
                    .orElse(0);
            return "%-" + Math.max(Integer.parseInt(column.group(1)), longest) + "s";
        });
    }
}
