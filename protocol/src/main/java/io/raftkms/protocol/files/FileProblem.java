package io.raftkms.protocol.files;

/** What is wrong with a file, for callers that react differently to each problem. */
public enum FileProblem {
    /** Longer than {@link FileKind#maxBytes()}. */
    TOO_LARGE,
    /** The file as a whole is not JSON, not base64 or not of the expected form. */
    MALFORMED,
    MISSING_FIELD,
    UNKNOWN_FIELD,
    /** A field's value has the wrong type, range or form. */
    BAD_VALUE,
    CONTRADICTION,
    /** A key of a type, or in a form, that raftkms cannot use. */
    UNSUPPORTED_KEY,
    /** A share where a whole key is expected, or the reverse. */
    OTHER_KIND,
    WRONG_PASSPHRASE
}
