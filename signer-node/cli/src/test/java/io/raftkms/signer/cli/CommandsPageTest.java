package io.raftkms.signer.cli;

import io.raftkms.signer.GeneratedPage;
import io.raftkms.signer.cli.console.Environment;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CommandsPageTest {
    @Test
    void pageMatchesTheCommands() throws IOException {
        String page = CommandsPage.of(Program.commandLine(Environment.ofProcess()));

        GeneratedPage.assertUpToDate("reference/commands.md", page, CommandsPageTest.class);
    }
}
