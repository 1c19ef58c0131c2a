package io.raftkms.signer.cli.console;

import io.raftkms.consensus.message.Remedy;
import io.raftkms.protocol.ConsensusPublicKey;
import io.raftkms.protocol.files.PublicKeyText;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** The value of {@code --public-key}, which every command takes in the same forms. */
public final class PublicKeyArgument {
    /** The forms, for help texts. */
    public static final String FORMS = "in hexadecimal, base64 or JSON";

    private PublicKeyArgument() {}

    /** @throws ParameterException without repeating the text, which may be a private key by mistake */
    public static ConsensusPublicKey parse(CommandSpec command, String text) {
        try {
            return PublicKeyText.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    command.commandLine(),
                    "--public-key must be hexadecimal or base64, as printed by `" + Remedy.named("softsign show")
                            + "`, or JSON, as printed by the node: " + e.getMessage());
        }
    }

    /**
     * The text by which members know the key, for options that choose among their keys. Hexadecimal digits are passed on
     * unchecked: the member answers that it has no such key.
     *
     * @param text null if the option was not given; the result is then null too
     */
    public static String toChoose(CommandSpec command, String text) {
        return text == null || text.matches("[0-9A-Fa-f]+")
                ? text
                : parse(command, text).hex();
    }
}
