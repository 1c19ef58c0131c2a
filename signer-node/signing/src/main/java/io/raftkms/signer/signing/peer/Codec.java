package io.raftkms.signer.signing.peer;

import java.util.function.Function;

/**
 * Encodes and decodes the request or the reply of a {@link PeerCall}.
 *
 * @param writer returns the bytes of a value
 * @param reader throws {@link IllegalArgumentException} if the bytes are not a valid encoding
 */
public record Codec<T>(Function<T, byte[]> writer, Function<byte[], T> reader) {
    byte[] write(T value) {
        return writer.apply(value);
    }

    T read(byte[] bytes) {
        try {
            return reader.apply(bytes);
        } catch (IllegalArgumentException e) {
            throw new UnreadableException(e);
        }
    }
}
