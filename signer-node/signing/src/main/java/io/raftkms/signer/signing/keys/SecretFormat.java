package io.raftkms.signer.signing.keys;

import io.raftkms.protocol.files.FileFormatException;

/** Parses the content of a file after {@code SavedText.plain} has normalized it. */
public interface SecretFormat<T> {
    T parse(byte[] content) throws FileFormatException;
}
