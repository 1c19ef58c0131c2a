package io.raftkms.signer.admin.api;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Asks a relay to replace itself with a new process.
 *
 * @param program the command line that starts raftkms, without a command
 */
@NullMarked
public record RelayUpdateRequest(List<String> program) {
    public RelayUpdateRequest {
        program = List.copyOf(program);
    }
}
