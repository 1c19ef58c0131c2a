package io.raftkms.signer.cli.sudo;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.cli.console.Paragraph;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SudoAdviceTest {
    /** The sign # marks where the prefix belongs. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "    #raftkms chain take-over a-1 -c /var/lib/raftkms/raftkms.toml",
                "  To do: run `#raftkms status` on another member, and then: #raftkms chain list",
                "start the member: #systemctl start raftkms. If it runs",
                "  2. #raftkms chain push",
                "gpg -d key.gpg | #raftkms chain add",
                "run: sudo raftkms status, or `sudo -u raftkms raftkms status`",
                "Usage: raftkms chain add",
                "raftkms does not use state_file, and raftkms chains are fine",
                "{\"reason\":\"run: raftkms status\"}"
            })
    void prefixesCommandsOnly(String marked) {
        StringWriter printed = new StringWriter();
        PrintWriter out = SudoAdvice.before(List.of("chain", "status"), new PrintWriter(printed));

        marked.replace("#", "").chars().forEach(out::write);
        out.flush();

        assertThat(printed).hasToString(marked.replace("#", "sudo "));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "raftkms chain take-over hub-1 -c '/a home. Old, too/raftkms.toml' --out . --yes",
                "raftkms status",
                "systemctl start raftkms-relay"
            })
    void wrappedTextKeepsItsCommandsWholeAtEveryWidth(String command) {
        String text = "if the member is stopped, run " + command + ". Then raftkms uses the key again. If not, run `"
                + command + "` there, or wait for a minute and try: " + command;
        for (int width = 20; width <= 160; width++) {
            StringWriter printed = new StringWriter();
            PrintWriter out = SudoAdvice.before(List.of("chain", "status"), new PrintWriter(printed));

            Paragraph.wrap(text, width, "", "  ").forEach(out::println);

            String whole = "sudo " + command;
            int most = Math.max(width, ("  `" + whole + "`").length());
            assertThat(printed.toString()).as("width " + width).containsSubsequence(whole, whole, whole);
            assertThat(printed.toString().lines()).allMatch(line -> line.length() <= most);
        }
    }
}
