package io.raftkms.signer.cli.sudo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class DescriptorsTest {
    private final CommandSpec add = CommandSpec.create()
            .name("raftkms chain add")
            .addOption(OptionSpec.builder("--key").build());

    @Test
    void closedDescriptorLeadsToThePipedKey() {
        assertThatThrownBy(() -> Descriptors.requireOpen(Path.of("/dev/fd/999999"), add))
                .hasMessageStartingWith(MessageCode.FILE_MISSING.toString())
                .isInstanceOfSatisfying(
                        CommandException.class,
                        refusal -> assertThat(refusal.failures().toString()).contains("--key -"));
    }

    @Test
    void missingFileIsLeftToTheCommand() {
        assertThatCode(() -> Descriptors.requireOpen(Path.of("/missing/63"), add))
                .doesNotThrowAnyException();
    }
}
