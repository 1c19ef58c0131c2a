package io.raftkms.consensus.message;

/**
 * The text of docs/messages.md: what operators see when something is wrong, and what to do. Messages and exit codes come from their tables;
 * states of a member or cluster from {@code states.md}, without its column of tests.
 */
final class LookUpPage {
    private static final String TESTS = " | test |";

    private LookUpPage() {}

    /**
     * Returns the whole page, in Markdown.
     *
     * @param states content of {@code states.md}
     */
    static String text(String states) {
        StringBuilder page = new StringBuilder("""
                # What went wrong

                <!-- Generated from MessageCode, ExitCode and states.md; LookUpPageTest compares. -->

                Search this page for the code `RK-nnnn` or the words that you see.

                ## First

                ```sh
                raftkms cluster status -c FILE                # on any running member: READY means that votes are signed
                journalctl -u raftkms -n 50                   # on a member that does not run: the last RK-nnnn says why
                systemctl show -p ExecMainStatus raftkms      # its exit code
                ```

                - **READY with one member down is not urgent.** The others sign. Replace a lost member within the day.
                - **Never** restore, copy, resume or repair `data/`, and never delete a file in it. *Replace* below means
                  [`cluster replace`](membership.md#replace-a-member): the new member starts with an empty data directory. A single member, or a cluster that
                  lost its majority, needs [a new cluster](disaster-recovery.md#the-majority-is-lost).
                - **If another signer may be running:** `raftkms pause -c FILE` stops every key on every member until `raftkms resume`.

                ## Exit codes

                | class | meaning | a supervisor |
                |---|---|---|
                | 0 | done, or stopped in order | leaves it |
                | 1 | an unexpected error | restarts it |
                | 2 | a wrong command line | leaves it |
                | 3 | the JVM ran out of memory | restarts it |
                | 10-19 | configuration, files, keys, certificates or environment have to be corrected first | may retry, in vain |
                | 20-29 | refused for safety, or the disk failed | **must not restart it**: a person looks first |
                | 30-39 | the member ended itself, or there is no majority now | restarts it, or tries again |

                | exit code | meaning |
                |---|---|
                """);
        for (ExitCode exit : ExitCode.values()) {
            row(page, String.valueOf(exit.code()), exit.meaning());
        }
        page.append("""

                ## States

                *You see*: **end** is the last message of a process, **status** a line of `cluster status`, **log** a line of a running member, **command** the
                answer of a refused command. *Exit* says what [the systemd unit](../deploy/systemd/raftkms.service) does with a member that ends; *runs on*
                means that the process goes on. Variable text is shown as `…`.

                """);
        states.lines()
                .map(LookUpPage::withoutTests)
                .forEach(line -> page.append(line).append('\n'));
        page.append("\n## Messages\n\n| code | exit | title | what it means | what to do |\n|---|---|---|---|---|\n");
        for (MessageCode message : MessageCode.values()) {
            row(
                    page,
                    message.code(),
                    String.valueOf(message.exitCode().code()),
                    message.title(),
                    message.explanation(),
                    message.toDo());
        }
        return page.toString();
    }

    /** Headings go one level down; rows lose their last cell. */
    private static String withoutTests(String line) {
        if (line.startsWith("## ")) {
            return "#" + line;
        }
        if (line.endsWith(TESTS)) {
            return line.substring(0, line.length() - TESTS.length()) + " |";
        }
        if (line.equals("|---|---|---|---|---|")) {
            return "|---|---|---|---|";
        }
        return line.startsWith("| ") ? line.substring(0, line.lastIndexOf(" | ")) + " |" : line;
    }

    private static void row(StringBuilder page, String... cells) {
        for (String cell : cells) {
            page.append("| ").append(cell.replace("|", "\\|")).append(' ');
        }
        page.append("|\n");
    }
}
