package io.raftkms.protocol.files;

import io.raftkms.protocol.privval.PrintableText;
import java.math.BigInteger;
import java.util.List;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * One JSON object of a file, read strictly: every accessor either returns a value of the right type and range or throws
 * an error that names the field.
 */
final class JsonFields {
    private static final int MAX_DEPTH = 8;
    private static final int MAX_NUMBER_CHARS = 40;
    private static final Pattern WHOLE_NUMBER = Pattern.compile("0|-?[1-9][0-9]{0,18}");

    private static final ObjectMapper JSON = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_DEPTH)
                            .maxNumberLength(MAX_NUMBER_CHARS)
                            .build())
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build())
            .build();

    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9_.-]{1,40}");

    private final FileKind kind;
    private final String path;
    private final JsonNode node;

    private JsonFields(FileKind kind, String path, JsonNode node) {
        this.kind = kind;
        this.path = path;
        this.node = node;
    }

    static JsonFields parse(FileKind kind, byte[] content) throws FileFormatException {
        kind.check(content);
        JsonNode node;
        try {
            node = JSON.readTree(content);
        } catch (JacksonException e) {
            throw notJson(kind, e.getLocation());
        }
        if (!node.isObject()) {
            // Whatever kind was expected, the file may be a key in quotes.
            throw new FileFormatException(
                    kind, FileProblem.MALFORMED, "", describe(node, true), "a JSON object in curly brackets");
        }
        return new JsonFields(kind, "", node);
    }

    private static FileFormatException notJson(FileKind kind, TokenStreamLocation at) {
        String where = at == null || at.getLineNr() < 0
                ? ""
                : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")";
        return new FileFormatException(
                kind,
                FileProblem.MALFORMED,
                "",
                "text that is not JSON" + where,
                "one JSON object with no duplicate fields and nothing after it");
    }

    /** Returns the same object with a more specific file kind, once the kind is known. */
    JsonFields as(FileKind known) {
        return new JsonFields(known, path, node);
    }

    boolean has(String field) {
        return node.has(field);
    }

    boolean isText(String field) {
        return node.path(field).isString();
    }

    boolean isObject(String field) {
        return node.path(field).isObject();
    }

    /** Also true if the field is missing. */
    boolean isNull(String field) {
        return !node.hasNonNull(field);
    }

    JsonFields allowOnly(List<String> known) throws FileFormatException {
        for (String name : node.propertyNames()) {
            if (!known.contains(name)) {
                boolean plain = PLAIN_NAME.matcher(name).matches();
                String found = plain ? "an unknown field" : "the unknown field " + PrintableText.quote(name);
                throw error(FileProblem.UNKNOWN_FIELD, plain ? name : "", found, "only " + known);
            }
        }
        return this;
    }

    JsonFields object(String field) throws FileFormatException {
        JsonNode value = present(field, "an object");
        if (!value.isObject()) {
            throw bad(field, describe(kind, value), "an object in curly brackets");
        }
        return new JsonFields(kind, path + field + ".", value);
    }

    String text(String field, String expected) throws FileFormatException {
        JsonNode value = present(field, expected);
        if (!value.isString()) {
            throw bad(field, describe(kind, value), expected);
        }
        return value.stringValue();
    }

    /** Reads a quoted integer, which is how Go and Rust write 64-bit numbers. */
    long quotedNumber(String field, long max) throws FileFormatException {
        String expected = "an integer from 0 to " + max + " in quotes";
        String text = text(field, expected);
        if (!WHOLE_NUMBER.matcher(text).matches()) {
            throw bad(field, "the text " + PrintableText.quote(text), expected);
        }
        return inRange(field, new BigInteger(text), max, expected);
    }

    /** Reads an unquoted integer. */
    long plainNumber(String field, long max) throws FileFormatException {
        String expected = "an integer from 0 to " + max + " without quotes";
        JsonNode value = present(field, expected);
        if (!value.isIntegralNumber()) {
            throw bad(field, describe(kind, value), expected);
        }
        return inRange(field, value.bigIntegerValue(), max, expected);
    }

    private long inRange(String field, BigInteger value, long max, String expected) throws FileFormatException {
        if (value.signum() < 0 || value.compareTo(BigInteger.valueOf(max)) > 0) {
            throw bad(field, "the number " + value, expected);
        }
        return value.longValueExact();
    }

    FileFormatException bad(String field, String found, String expected) {
        return error(FileProblem.BAD_VALUE, field, found, expected);
    }

    FileFormatException error(FileProblem problem, String field, String found, String expected) {
        return new FileFormatException(kind, problem, path + field, found, expected);
    }

    private JsonNode present(String field, String expected) throws FileFormatException {
        JsonNode value = node.get(field);
        if (value == null) {
            throw error(FileProblem.MISSING_FIELD, field, "no such field", expected);
        }
        return value;
    }

    private static String describe(FileKind kind, JsonNode value) {
        return describe(value, kind.secret());
    }

    private static String describe(JsonNode value, boolean secret) {
        return switch (value.getNodeType()) {
            case OBJECT -> "an object";
            case ARRAY -> "a list";
            case NULL -> "null";
            case BOOLEAN -> "true or false";
            case NUMBER -> secret ? "a number" : "the number " + value.asString();
            case STRING -> secret ? "a string" : "the text " + PrintableText.quote(value.stringValue());
            case BINARY, MISSING, POJO -> "nothing";
        };
    }
}
