package io.raftkms.signer.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * Characters that word processors, web pages and chats put in place of those that were typed. On the screen a text with
 * one of them looks right.
 */
public enum PastedCharacter {
    QUOTE("a curly quote", "\u201C\u201D\u201E\u201F\u00AB\u00BB\u2033\uFF02", "type \""),
    APOSTROPHE("a curly quote", "\u2018\u2019\u201A\u201B\u2032\uFF07", "type '"),
    DASH("a long dash", "\u2010\u2011\u2012\u2013\u2014\u2015\u2212\uFE63\uFF0D", "type -"),
    SPACE(
            "a no-break or other special space",
            "\u00A0\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200A\u202F\u205F\u3000",
            "type a plain space"),
    INVISIBLE(
            "an invisible character",
            "\u00AD\u200B\u200C\u200D\u200E\u200F\u202A\u202B\u202C\u202D\u202E\u2060\uFEFF",
            "retype the line to remove it");

    private final String kind;
    private final String characters;
    private final String remedy;

    PastedCharacter(String kind, String characters, String remedy) {
        this.kind = kind;
        this.characters = characters;
        this.remedy = remedy;
    }

    /**
     * Names the first such character of a text, and says what to type instead, in words that end a sentence; empty if
     * there is none. It is named by its number, because showing it would not tell it from the right one.
     */
    public static Optional<String> in(String text) {
        return text.chars()
                .mapToObj(PastedCharacter::of)
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** The same for one character. */
    static Optional<String> of(int character) {
        return Arrays.stream(values())
                .filter(each -> each.characters.indexOf(character) >= 0)
                .findFirst()
                .map(each -> String.format(
                        Locale.ROOT,
                        "%s (U+%04X), probably pasted from a web page or word processor: %s",
                        each.kind,
                        character,
                        each.remedy));
    }
}
