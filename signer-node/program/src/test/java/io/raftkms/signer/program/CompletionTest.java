package io.raftkms.signer.program;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkms.signer.operator.host.Environment;
import org.junit.jupiter.api.Test;
import picocli.AutoComplete;

/**
 * The distribution contains a completion script for shells, which deploy/build/dist/Completion.java writes in this way.
 */
class CompletionTest {
    @Test
    void shellCompletesCommandsAndOptions() {
        String script = AutoComplete.bash("raftkms", Program.commandLine(Environment.ofProcess()));

        assertThat(script).contains("complete -F _complete_raftkms", "doctor", "finalize-upgrade", "--chain-id");
    }
}
