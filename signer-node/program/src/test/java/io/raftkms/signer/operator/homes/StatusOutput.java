package io.raftkms.signer.operator.homes;

import io.raftkms.signer.admin.report.ClusterReport;
import io.raftkms.signer.program.AdminAnswers;
import io.raftkms.signer.program.CommandRun;
import io.raftkms.signer.program.Home;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** What {@code cluster status} prints for a report, without and with {@code --json}. */
record StatusOutput(String text, String json) {
    static StatusOutput of(Path directory, Path homeDirectory, ClusterReport report) throws IOException {
        Home home = new Home(homeDirectory);
        String line = "cluster status -c " + home.configuration();
        try (AdminAnswers member = new AdminAnswers(home.data("admin.sock"), Map.of("/api/status", report))) {
            return new StatusOutput(
                    CommandRun.line(directory, line).out(),
                    CommandRun.line(directory, line + " --json").out());
        }
    }

    /** Without the sentences by which released scripts decide. */
    StatusOutput reworded() {
        return new StatusOutput(
                text.replaceAll("cannot sign|HEALTHY|READY|needed|too few|tolerance", "other words"), json);
    }
}
