package io.raftkms.signer.operator.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TableTest {
    @Test
    void longCellWidensItsColumnInEveryRow() {
        Table table = new Table("%-4s %3s %-3s %s", "NAME", "N", "KEY", "NOTE")
                .row("a-long-name", 1, null, "first")
                .row("b", 22, "a sentence in the last cell", "");

        assertThat(table.lines())
                .containsExactly(
                        "NAME          N KEY NOTE",
                        "a-long-name   1 -   first",
                        "b            22 a sentence in the last cell");
    }
}
