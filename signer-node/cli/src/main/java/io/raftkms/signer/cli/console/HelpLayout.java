package io.raftkms.signer.cli.console;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lets {@link Paragraph} wrap the help, because picocli breaks lines inside commands, file names and addresses. */
@NullMarked
final class HelpLayout {
    /** Longer than any paragraph. */
    private static final int UNWRAPPED = 2000;

    private HelpLayout() {}

    /** Does so for the command and all below it. */
    static void addTo(CommandLine command) {
        command.getHelpSectionMap()
                .replaceAll((key, section) ->
                        key.equals(UsageMessageSpec.SECTION_KEY_SYNOPSIS) ? section : help -> render(section, help));
        command.getSubcommands().values().forEach(HelpLayout::addTo);
    }

    private static String render(IHelpSectionRenderer section, Help help) {
        UsageMessageSpec usage = help.commandSpec().usageMessage();
        int width = usage.width();
        usage.width(UNWRAPPED);
        String text = section.render(help);
        usage.width(width);
        return Stream.of(text.split("\n", -1)).map(line -> wrapped(line, width)).collect(Collectors.joining("\n"));
    }

    /** In a table, only the last column is wrapped. The columns before it may have colors. */
    private static String wrapped(String line, int width) {
        String columns = line.startsWith(" ") ? line.substring(0, line.lastIndexOf("  ") + 2) : "";
        String blank = " ".repeat(columns.replaceAll("\u001b\\[[0-9;]*m", "").length());
        List<String> lines =
                Paragraph.wrap(line.substring(columns.length()), width, blank, blank.isEmpty() ? "" : blank + "  ");
        return columns + String.join("\n", lines).substring(blank.length());
    }
}
