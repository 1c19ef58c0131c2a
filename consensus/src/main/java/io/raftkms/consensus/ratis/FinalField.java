package io.raftkms.consensus.ratis;

import java.lang.reflect.Field;
import org.jspecify.annotations.NullMarked;

/**
 * The only place in which raftkms writes a final field. Java 26 warns of such a write, and a later Java refuses it,
 * unless the JVM has the option {@value #OPTION} (JEP 500). Java 25 does not start with that option, so the launcher
 * passes it only to newer versions. Decision 0126 says why two guards cannot do without such a write.
 */
@NullMarked
final class FinalField {
    private static final String OPTION = "--enable-final-field-mutation=ALL-UNNAMED";

    private FinalField() {}

    /**
     * Sets a field that the owner's own class declares.
     *
     * @throws IllegalAccessException if Java refuses the write; the message names the missing option
     */
    static void set(Object owner, String name, Object value) throws NoSuchFieldException, IllegalAccessException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            IllegalAccessException refused =
                    new IllegalAccessException("Java " + Runtime.version().feature()
                            + " does not let raftkms write the final field " + name + ". Add " + OPTION
                            + " to RAFTKMS_JAVA_OPTS");
            refused.addSuppressed(e);
            throw refused;
        }
    }
}
