package io.raftkms.signer.lab.bench;

import io.raftkms.consensus.message.MessageCode;
import io.raftkms.signer.operator.host.TerminalQuestion;
import java.io.Console;
import java.util.HexFormat;
import picocli.CommandLine.Option;

/** {@code --throw-away-key}: no real validator may use a key whose heights the command is about to use up. */
public final class ThrowAwayKeyOption {
    private static final TerminalQuestion QUESTION =
            new TerminalQuestion(MessageCode.KEY_MAY_BE_IN_USE, "--throw-away-key");

    @Option(names = "--throw-away-key", description = "Confirm that no validator uses or will use the signer's key.")
    private boolean given;

    /** Fails early if the option is missing and there is no terminal on which to ask later. */
    public void requireGivenOrTerminal() {
        if (!given) {
            QUESTION.console();
        }
    }

    /**
     * Asks, unless the option was given.
     *
     * @param what a sentence that says what is about to happen
     */
    public void confirm(String what, byte[] publicKey) {
        if (!given) {
            Console console = QUESTION.console();
            console.printf("The signer has key %s.%n", HexFormat.of().formatHex(publicKey));
            console.printf("%s A validator with this key would be slashed or stop signing.%n", what);
            QUESTION.require(
                    "throw away", "Type \"throw away\" if no validator uses or will use this key: ", "\"throw away\"");
        }
    }
}
