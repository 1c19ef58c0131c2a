package io.raftkms.signer.signing.keys;

import io.raftkms.consensus.message.CommandException.Failure;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.files.FileFormatException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A key cannot be loaded, chosen or stored. The message is for people: it names the file and the reason, never a
 * secret. The exception has no cause, because the message of a parser or file system may repeat what it read.
 */
public final class KeyFaultException extends Exception {
    private static final long serialVersionUID = 1L;

    private final MessageCode fault;
    private final String toDo;

    public KeyFaultException(MessageCode fault, String message) {
        this(fault, message, "");
    }

    /**
     * @param toDo what to do in this particular case, as a sentence; empty if the general advice for the fault applies
     */
    public KeyFaultException(MessageCode fault, String message, String toDo) {
        super(message);
        this.fault = fault;
        this.toDo = toDo;
    }

    /** Creates the exception for a file that was read but could not be parsed. */
    public static KeyFaultException of(Path file, FileFormatException e) {
        MessageCode fault = switch (e.problem()) {
            case UNSUPPORTED_KEY -> MessageCode.KEY_TYPE_UNSUPPORTED;
            case OTHER_KIND -> MessageCode.KEY_OTHER_KIND;
            case WRONG_PASSPHRASE -> MessageCode.KEY_PASSPHRASE_WRONG;
            case TOO_LARGE, MALFORMED, MISSING_FIELD, UNKNOWN_FIELD, BAD_VALUE, CONTRADICTION ->
                MessageCode.KEY_DAMAGED;
        };
        String toDo = e.acceptingCommand()
                .map(command -> "Run: " + Remedy.local(command).with(file, "NEW-FILE")
                        + ". Check that the printed address is your validator's address, and then use" + " NEW-FILE.")
                .orElse("");
        return new KeyFaultException(fault, file + ": " + e.getMessage(), toDo);
    }

    public MessageCode fault() {
        return fault;
    }

    /** Returns the advice for this particular case, as a sentence. */
    public Optional<String> toDo() {
        return toDo.isEmpty() ? Optional.empty() : Optional.of(toDo);
    }

    /** The fault as it is shown to people. */
    public Failure failure() {
        return new Failure(fault, getMessage(), toDo());
    }
}
