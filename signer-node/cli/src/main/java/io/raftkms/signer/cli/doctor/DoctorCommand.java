package io.raftkms.signer.cli.doctor;

import io.raftkms.signer.cli.console.BaseCommand;
import io.raftkms.signer.cli.console.ExitHelp;
import io.raftkms.signer.cli.console.ResultOption;
import io.raftkms.signer.cli.options.ConfigurationOption;
import io.raftkms.signer.cli.sudo.ReadsAsCaller;
import io.raftkms.signer.operator.doctor.Doctor;
import io.raftkms.signer.operator.doctor.Finding;
import io.raftkms.signer.operator.doctor.FindingLevel;
import io.raftkms.signer.operator.doctor.NodeKeyFiles;
import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.operator.text.Table;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code raftkms doctor}. */
@Command(
        name = "doctor",
        description = {
            "Check this machine and a member's files for problems.",
            "Run this command before the first start or while the member is running. It changes nothing.",
            "Each check prints PASS, WARN or FAIL, with advice. The command tests the disk's speed with 200 small"
                    + " writes. It also measures the round-trip time to the other members, and recommends a value"
                    + " for the `profile` setting. The command never connects to a validator node, because that"
                    + " would interrupt signing for several seconds.",
            "If you pass a relay.toml, the command checks the relay's files and links. It also checks"
                    + " that each member accepts the relay. It fails if a chain has no connected node, or if the relay has run"
                    + " before and is now stopped. With sudo, it also fails if a running node still has the validator's key file."
        },
        exitCodeList = {
            ExitHelp.OK + "no check failed",
            ExitHelp.WRONG_USAGE,
            ExitHelp.FOUND + "a check failed",
            "10-24, 32:a check found an error; the code has the same meaning as for `start` and the other commands"
        })
public final class DoctorCommand extends BaseCommand implements ReadsAsCaller {
    @Mixin
    private ConfigurationOption config;

    @Mixin
    private ResultOption result;

    private NodeKeyFiles nodeKeys = NodeKeyFiles.NONE;

    DoctorCommand(Environment environment) {
        super(environment);
    }

    @Override
    public void readAsCaller() {
        nodeKeys = NodeKeyFiles.find(Path.of("/proc"));
    }

    @Override
    public Integer call() {
        Doctor.Report report = new Doctor(environment, err()).examine(config.given(), config::configuration, nodeKeys);
        result.print(report, out -> print(report.findings(), out));
        return report.worst().code();
    }

    private static void print(List<Finding> findings, PrintWriter out) {
        Table table = new Table("%-5s %-14s %s");
        // The last lines are those that stay on the screen.
        for (Finding finding :
                findings.stream().sorted(Comparator.comparing(Finding::level)).toList()) {
            List<String> lines = finding.text().lines().toList();
            table.row(finding.level(), finding.check(), lines.isEmpty() ? "" : lines.getFirst());
            lines.stream().skip(1).forEach(more -> table.row("", "", more));
            if (finding.fix() != null) {
                table.row("", "", "to do: " + finding.fix());
            }
        }
        table.print(out);
        out.println(count(findings, FindingLevel.PASS) + ", " + count(findings, FindingLevel.WARN) + ", "
                + count(findings, FindingLevel.FAIL));
    }

    private static String count(List<Finding> findings, FindingLevel level) {
        return findings.stream().filter(finding -> finding.level() == level).count() + " " + level;
    }
}
