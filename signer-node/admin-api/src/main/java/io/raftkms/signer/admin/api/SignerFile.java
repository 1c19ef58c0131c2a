package io.raftkms.signer.admin.api;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.protocol.files.FileFormatException;
import io.raftkms.protocol.files.StateFile;

/**
 * A state file of another signer, as a command has read it.
 *
 * @param path for messages, and because Horcrux puts the chain id into the name; empty if it is not known
 */
public record SignerFile(String path, byte[] content) {
    /** A damaged file may have been the highest, so the other files do not replace it. */
    public StateFile parse() {
        try {
            return StateFile.parse(content);
        } catch (FileFormatException e) {
            throw new CommandException(
                    MessageCode.STATE_FILE_DAMAGED, (path.isEmpty() ? "" : path + ": ") + e.getMessage());
        }
    }

    public String name() {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
