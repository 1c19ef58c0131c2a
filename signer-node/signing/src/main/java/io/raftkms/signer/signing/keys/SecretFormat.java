package io.raftkms.signer.signing.keys;

import io.raftkms.protocol.files.FileFormatException;

/** Parses a file's content, which is as {@code SavedText.plain} returns it. */
public interface SecretFormat<T> {
    T parse(byte[] content) throws FileFormatException;
}
