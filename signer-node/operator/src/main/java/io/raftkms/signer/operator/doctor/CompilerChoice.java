package io.raftkms.signer.operator.doctor;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The compilers that the launcher has chosen for a member or relay. The process signs correctly with each choice. */
@NullMarked
enum CompilerChoice {
    OPTIMIZING("optimizing", "C2, with the profiles of the AOT cache"),
    NO_ROOM("no-room", "C1 only, because the host was too small or too busy at the start"),
    NO_CACHE("no-cache", "there was no AOT cache at the start; see docs/reference/performance.md#aot-caches"),
    OWN_OPTIONS(
            "own-options", "no AOT cache, because RAFTKMS_JAVA_OPTS or Java's own variables set options of the JVM");

    private final String argument;
    private final String text;

    CompilerChoice(String word, String text) {
        this.argument = "-Draftkms.compiler=" + word;
        this.text = text;
    }

    /** @return empty if no launcher has started the process */
    static Optional<CompilerChoice> in(List<String> javaArguments) {
        return Stream.of(values())
                .filter(choice -> javaArguments.contains(choice.argument))
                .findFirst();
    }

    Finding finding() {
        return Finding.pass("compiler", text);
    }
}
