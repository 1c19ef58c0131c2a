package io.raftkms.chaos.history;

import java.util.Locale;
import java.util.stream.Stream;

/** The spelling of constants in a history: {@code TAKE_OVER} is {@code take-over}. */
final class Words {
    private Words() {}

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    static <E extends Enum<E>> E parse(Class<E> type, String word) {
        return Stream.of(type.getEnumConstants())
                .filter(constant -> of(constant).equals(word))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(word + " is not one of "
                        + Stream.of(type.getEnumConstants()).map(Words::of).toList()));
    }
}
