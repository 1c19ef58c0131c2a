package io.raftkms.signer.config;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.SavedFile;
import io.raftkms.signer.config.ConfigurationReading.Problem;
import io.raftkms.signer.config.ConfigurationReading.Spot;
import io.raftkms.signer.config.Section.Reading;
import io.raftkms.signer.signing.keys.KeyFaultException;
import io.raftkms.signer.signing.keys.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.tomlj.Toml;
import org.tomlj.TomlParseResult;

/**
 * Reads the targets of messages from a member's home. Any text of the file may be a secret, even a key or a comment, so an
 * error gives the line and never quotes the file.
 */
@NullMarked
public final class NotifyFile {
    public static final String NAME = "notify.toml";

    private static final int MAX_BYTES = 64 * 1024;

    private NotifyFile() {}

    /**
     * Returns the targets, or none if the file is absent.
     *
     * @throws CommandException with all errors of the file, if it is unreadable, invalid or open to other users
     */
    public static List<NotifyTarget> read(Path home) {
        Path file = home.resolve(NAME).toAbsolutePath().normalize();
        // A broken link is an error: its owner expects to be woken.
        return Files.notExists(file, LinkOption.NOFOLLOW_LINKS) ? List.of() : parse(text(file), file);
    }

    private static String text(Path file) {
        if (!Files.isRegularFile(file)) {
            throw new CommandException(MessageCode.CONFIGURATION_UNREADABLE, file + " is not a readable regular file");
        }
        try {
            SecretFile.ofThisProcess().requirePrivate(file);
            return SavedFile.text(file, MAX_BYTES);
        } catch (KeyFaultException e) {
            throw new CommandException(List.of(e.failure()));
        } catch (IOException e) {
            throw new CommandException(
                    MessageCode.CONFIGURATION_UNREADABLE, file + " cannot be read: " + ConfigurationFile.reason(e));
        }
    }

    static List<NotifyTarget> parse(String text, Path file) {
        Optional<ConfigurationReading.Invalid> excess = ConfigurationFile.beyondLimits(text);
        if (excess.isPresent()) {
            throw invalid(file, excess.get().problems());
        }
        CompactToml source = CompactToml.of(text);
        Reading reading = Reading.ofSecrets(file, source);
        TomlParseResult toml = toml(source, file);
        if (toml.hasErrors()) {
            // The later errors are mostly consequences of the first, and could not be told apart without their text.
            Spot spot = reading.spot(toml.errors().getFirst().position(), Spot.START);
            throw invalid(file, List.of(syntax(spot, text)));
        }
        List<NotifyTarget> targets = NotifyTables.read(new Section(NotifyTables.FILE, toml, Spot.START, reading));
        if (reading.problemCount() > 0) {
            throw invalid(file, reading.problems());
        }
        return targets;
    }

    /** An exception of the parser can quote its input, so it is not kept as a cause. */
    private static TomlParseResult toml(CompactToml source, Path file) {
        try {
            return Toml.parse(source.text());
        } catch (RuntimeException | AssertionError _) {
            throw new CommandException(MessageCode.CONFIGURATION_SYNTAX, file + " is not valid TOML");
        }
    }

    private static Problem syntax(Spot spot, String text) {
        String hint = ConfigurationFile.pasted(text.lines().toList(), spot)
                .map(character -> "it contains " + character)
                .orElse("write name = \"value\" with quotes, set each name once in a table, and begin each table with a"
                        + " header such as [[telegram]]");
        return new Problem(spot, MessageCode.CONFIGURATION_SYNTAX, "this line is not valid TOML; " + hint);
    }

    private static CommandException invalid(Path file, List<Problem> problems) {
        return new CommandException(Problem.failures(file, problems));
    }
}
