package io.raftkms.consensus.ratis;

import java.io.ObjectInputFilter;
import java.util.Set;

/**
 * Restricts which classes Java deserialization may create in this JVM. Only Ratis uses Java serialization, to send
 * exceptions. The filter allows throwables from the JDK, Ratis and Ratis's copy of gRPC, and the classes that
 * throwables are built from. It rejects every {@link Error}, which this process would mistake for an error of its own.
 */
public final class SerialFilter implements ObjectInputFilter {
    private static final long MAX_DEPTH = 20;
    private static final long MAX_REFERENCES = 10_000;
    private static final long MAX_ARRAY = 10_000;
    private static final long MAX_BYTES = 1 << 20;

    private static final Set<String> PARTS = Set.of(
            "java.lang.StackTraceElement",
            "java.lang.String",
            "java.lang.Number",
            "java.lang.Long",
            "java.lang.Integer",
            "java.util.ArrayList",
            "java.util.Collections$EmptyList",
            "java.util.Collections$UnmodifiableCollection",
            "java.util.Collections$UnmodifiableList",
            "java.util.Collections$UnmodifiableRandomAccessList",
            "java.util.ImmutableCollections$ListN",
            "java.util.CollSer");

    /**
     * Installs the filter. It applies to the whole JVM and can be set only once, so a filter from the command line
     * stays in force.
     */
    public static void installUnlessSet() {
        if (ObjectInputFilter.Config.getSerialFilter() == null) {
            ObjectInputFilter.Config.setSerialFilter(new SerialFilter());
        }
    }

    @Override
    public Status checkInput(FilterInfo info) {
        if (info.depth() > MAX_DEPTH
                || info.references() > MAX_REFERENCES
                || info.arrayLength() > MAX_ARRAY
                || info.streamBytes() > MAX_BYTES) {
            return Status.REJECTED;
        }
        Class<?> type = info.serialClass();
        if (type == null) {
            return Status.UNDECIDED;
        }
        return isAllowed(elementOf(type)) ? Status.ALLOWED : Status.REJECTED;
    }

    private static Class<?> elementOf(Class<?> type) {
        Class<?> element = type;
        while (element.isArray()) {
            element = element.getComponentType();
        }
        return element;
    }

    private static boolean isAllowed(Class<?> type) {
        if (type.isPrimitive() || type == Object.class || PARTS.contains(type.getName())) {
            return true;
        }
        return Throwable.class.isAssignableFrom(type)
                && !Error.class.isAssignableFrom(type)
                && (type.getName().startsWith("java.") || type.getName().startsWith("org.apache.ratis."));
    }
}
