import io.raftkms.signer.operator.host.Environment;
import io.raftkms.signer.program.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.AutoComplete;

/** Writes the script with which bash and zsh complete commands and options: {@code java -cp CLASSPATH Completion.java OUT}. */
final class Completion {
    private Completion() {}

    public static void main(String[] arguments) throws IOException {
        Files.writeString(Path.of(arguments[0]), AutoComplete.bash("raftkms", Program.commandLine(Environment.ofProcess())));
    }
}
