package io.raftkms.consensus.storage;

import io.raftkms.consensus.MemberFaultException;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.storage.DiskFault.Repair;
import io.raftkms.protocol.Sha256;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Small JSON files that people may read but not edit. The last field, {@code sha256}, is the checksum of the others.
 * Reading accepts only exactly the bytes that writing produces, so every flipped bit is detected.
 */
public final class CheckedJson {
    private static final String CHECKSUM = "sha256";
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();
    private static final ObjectWriter WRITER =
            MAPPER.writer().with(new DefaultPrettyPrinter().withObjectIndenter(new DefaultIndenter("  ", "\n")));

    private CheckedJson() {}

    static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    static byte[] encode(ObjectNode fields) {
        ObjectNode checked = fields.deepCopy();
        checked.put(CHECKSUM, Sha256.hex(text(fields)));
        return text(checked);
    }

    static ObjectNode decode(byte[] bytes) throws DamagedFileException {
        JsonNode node;
        try {
            node = MAPPER.readTree(bytes);
        } catch (JacksonException _) {
            throw new DamagedFileException("it is not JSON");
        }
        if (!(node instanceof ObjectNode fields) || fields.remove(CHECKSUM) == null) {
            throw new DamagedFileException("it has no checksum");
        }
        if (!Arrays.equals(encode(fields), bytes)) {
            throw new DamagedFileException("its content does not match its checksum");
        }
        return fields;
    }

    private static byte[] text(ObjectNode fields) {
        return (WRITER.writeValueAsString(fields) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Reads the fields of a {@link CheckedJson} file by name and type. */
    static final class Fields {
        private final ObjectNode node;

        /**
         * @throws UnknownFormatException if the field {@code format} differs from the value that this program writes
         */
        Fields(ObjectNode node, int format) throws DamagedFileException {
            this.node = node;
            long found = number("format");
            if (found != format) {
                throw new UnknownFormatException(found, format);
            }
        }

        private Fields(ObjectNode node) {
            this.node = node;
        }

        /** The nested objects of an object field, by name. */
        Map<String, Fields> objects(String name) throws DamagedFileException {
            if (!(node.path(name) instanceof ObjectNode parent)) {
                throw new DamagedFileException("missing or invalid object field " + name);
            }
            Map<String, Fields> objects = new TreeMap<>();
            for (Map.Entry<String, JsonNode> field : parent.properties()) {
                if (!(field.getValue() instanceof ObjectNode object)) {
                    throw new DamagedFileException("missing or invalid object field " + field.getKey());
                }
                objects.put(field.getKey(), new Fields(object));
            }
            return objects;
        }

        String text(String name) throws DamagedFileException {
            JsonNode value = node.path(name);
            if (!value.isString()) {
                throw new DamagedFileException("missing or invalid string field " + name);
            }
            return value.stringValue();
        }

        /** A whole number, at least 0. */
        long number(String name) throws DamagedFileException {
            JsonNode value = node.path(name);
            if (!value.canConvertToLong() || !value.isIntegralNumber() || value.longValue() < 0) {
                throw new DamagedFileException("missing or invalid number field " + name);
            }
            return value.longValue();
        }

        boolean bool(String name) throws DamagedFileException {
            JsonNode value = node.path(name);
            if (!value.isBoolean()) {
                throw new DamagedFileException("missing or invalid boolean field " + name);
            }
            return value.booleanValue();
        }

        /** A log position from two fields, which must both be present or both absent. */
        Optional<LogPosition> position(String term, String index) throws DamagedFileException {
            if (!node.has(term) && !node.has(index)) {
                return Optional.empty();
            }
            return Optional.of(new LogPosition(number(term), number(index)));
        }
    }

    /** Thrown if a file exists but is not what this program wrote. The message states the reason, without the path. */
    public static class DamagedFileException extends Exception {
        private static final long serialVersionUID = 1L;

        DamagedFileException(String reason) {
            super(reason);
        }

        DamagedFileException(String reason, Throwable cause) {
            super(reason, cause);
        }
    }

    /**
     * Thrown if a file is intact but has a format that this program does not support. The version that wrote the file
     * can still read it, so the operator needs a different fix than for a damaged file.
     */
    static final class UnknownFormatException extends DamagedFileException {
        private static final long serialVersionUID = 1L;

        UnknownFormatException(long found, long known) {
            super("it has format " + found + ", but this version of raftkms supports only " + known);
        }

        UnknownFormatException(String reason, Throwable cause) {
            super(reason, cause);
        }

        /**
         * The exception that refuses the start.
         *
         * @param what the name of the file for operators, for example "run record"
         */
        MemberFaultException refusal(String what, Path file) {
            return new MemberFaultException(
                    MessageCode.FORMAT_VERSION_UNKNOWN,
                    "The " + what + " " + file + " was written by a different version of raftkms: " + getMessage()
                            + ". "
                            + Repair.NEWER_PROGRAM,
                    this);
        }
    }
}
