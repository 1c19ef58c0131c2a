package io.raftkms.signer.operator.host;

import io.raftkms.consensus.message.CommandException;
import io.raftkms.consensus.message.MessageCode;
import java.io.Console;

/**
 * Something that an operator must confirm before a command goes on.
 *
 * @param unconfirmed the failure without the right answer
 * @param option confirms it in advance; null if no script may do that
 */
public record TerminalQuestion(MessageCode unconfirmed, String option) {
    /** The terminal to ask on; without one, the command ends. */
    public Console console() {
        Console console = System.console();
        if (console == null) {
            throw new CommandException(
                    unconfirmed,
                    "cannot ask for confirmation: there is no terminal"
                            + (option == null ? "" : ", and " + option + " was not given")
                            + ". A command can ask only if its input and output are not redirected");
        }
        return console;
    }

    /** The line that the operator types, without spaces around it; empty after Ctrl-D. */
    public String ask(String prompt) {
        Console console = console();
        String typed = console.readLine("%s", prompt);
        if (typed == null) {
            // The cursor is still behind the prompt.
            console.printf("%n");
            return "";
        }
        return typed.strip();
    }

    /**
     * Ends the command unless the operator types this answer.
     *
     * @param named the answer, for the message
     */
    public void require(String answer, String prompt, String named) {
        if (!answer.equals(ask(prompt))) {
            throw new CommandException(unconfirmed, "the answer was not " + named);
        }
    }
}
