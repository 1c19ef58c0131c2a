package io.raftkms.signer.program;

import io.raftkms.signer.GeneratedPage;
import io.raftkms.signer.cli.CommandsPage;
import io.raftkms.signer.operator.host.Environment;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CommandsPageTest {
    @Test
    void pageMatchesTheCommands() throws IOException {
        String page = CommandsPage.of(Program.commandLine(Environment.ofProcess()));

        GeneratedPage.assertUpToDate("reference/commands.md", page, CommandsPageTest.class);
    }
}
