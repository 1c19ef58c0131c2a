import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.program.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Writes a manual page for each command, from what picocli knows of it: {@code java -cp CLASSPATH ManPages.java DIRECTORY VERSION}.
 * The page of {@code raftkms cluster status} is {@code raftkms-cluster-status.1}.
 */
final class ManPages {
    private final Path directory;
    private final String version;

    private ManPages(Path directory, String version) {
        this.directory = directory;
        this.version = version;
    }

    public static void main(String[] arguments) throws IOException {
        Path directory = Files.createDirectories(Path.of(arguments[0]));
        new ManPages(directory, arguments[1]).write(Program.commandLine(Environment.ofProcess()));
    }

    private void write(CommandLine command) throws IOException {
        CommandSpec spec = command.getCommandSpec();
        String name = spec.qualifiedName("-");
        Files.writeString(directory.resolve(name + ".1"), page(command, name));
        for (CommandLine part : parts(command)) {
            write(part);
        }
    }

    private static List<CommandLine> parts(CommandLine command) {
        return command.getSubcommands().values().stream()
                .distinct()
                .filter(part -> !part.getCommandSpec().usageMessage().hidden())
                .toList();
    }

    private String page(CommandLine command, String name) {
        CommandSpec spec = command.getCommandSpec();
        List<String> description = Stream.of(spec.usageMessage().description())
                .map(line -> String.format(line))
                .toList();
        StringBuilder page = new StringBuilder(".TH \"" + name.toUpperCase(java.util.Locale.ROOT) + "\" 1 \"\" \"raftkms " + version + "\"\n");
        page.append(".SH NAME\n").append(text(name)).append(" \\- ").append(text(first(description))).append('\n');
        page.append(".SH SYNOPSIS\n").append(text(command.getHelp().synopsis(0).strip().replaceAll("\\s+", " "))).append('\n');
        page.append(".SH DESCRIPTION\n").append(paragraphs(description));
        arguments(page, "ARGUMENTS", spec.positionalParameters(), ArgSpec::paramLabel);
        arguments(
                page,
                "OPTIONS",
                spec.options().stream().filter(option -> !option.hidden()).toList(),
                option -> String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : " " + option.paramLabel()));
        if (!parts(command).isEmpty()) {
            page.append(".SH COMMANDS\n");
            for (CommandLine part : parts(command)) {
                String[] says = part.getCommandSpec().usageMessage().description();
                item(page, part.getCommandSpec().qualifiedName("-") + "(1)", says.length == 0 ? "" : String.format(says[0]));
            }
        }
        Map<String, String> exits = spec.usageMessage().exitCodeList();
        if (!exits.isEmpty()) {
            page.append(".SH EXIT STATUS\n");
            exits.forEach((code, meaning) -> item(page, code, meaning));
        }
        return page.toString();
    }

    private static <T extends ArgSpec> void arguments(
            StringBuilder page, String title, List<T> arguments, java.util.function.Function<T, String> names) {
        if (arguments.isEmpty()) {
            return;
        }
        page.append(".SH ").append(title).append('\n');
        for (T one : arguments) {
            item(page, names.apply(one), Stream.of(one.description()).map(line -> String.format(line)).collect(Collectors.joining(" ")));
        }
    }

    private static void item(StringBuilder page, String name, String says) {
        page.append(".TP\n.B ").append(text(name)).append('\n').append(text(says)).append('\n');
    }

    private static String first(List<String> description) {
        return description.isEmpty() ? "" : description.get(0).replaceFirst("(?<=[.:;]) .*", "").replaceFirst("[.:;]$", "");
    }

    private static String paragraphs(List<String> lines) {
        return lines.stream().map(line -> text(line) + "\n").collect(Collectors.joining(".PP\n"));
    }

    /** Without picocli's own markup, and with roff's characters escaped. */
    private static String text(String plain) {
        String escaped = Ansi.OFF.string(plain).replace("\\", "\\e").replace("-", "\\-").replace("\n", " ");
        return escaped.startsWith(".") || escaped.startsWith("'") ? "\\&" + escaped : escaped;
    }
}
