package io.raftkms.signer.operator.host;

import io.raftkms.consensus.Terminal;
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
    /** How often a question is asked if its answers are mistyped. A program that types would repeat its answer forever. */
    public static final int ATTEMPTS = 3;

    /** The terminal to ask on; without one, the command ends. */
    public Console console() {
        Console console = Terminal.console().orElse(null);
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

    /** Whether the operator types this word. Enter declines, and any other answer counts as mistyped. */
    public boolean confirms(String word, String prompt) {
        return confirms(word, prompt, ask(prompt));
    }

    /** @param first the answer that the operator has already given */
    public boolean confirms(String word, String prompt, String first) {
        String typed = first;
        for (int attempt = 1; attempt < ATTEMPTS && !typed.isEmpty() && !typed.equals(word); attempt++) {
            console().printf("That was not \"%s\". To decline, press Enter.%n", word);
            typed = ask(prompt);
        }
        return typed.equals(word);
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
