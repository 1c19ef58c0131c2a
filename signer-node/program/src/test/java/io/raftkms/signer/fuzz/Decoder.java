package io.raftkms.signer.fuzz;

import java.util.List;

/**
 * A decoder of bytes from the network or from disk. It accepts any bytes, and refuses them with the exception that its
 * contract names. Any other exception is a finding.
 *
 * @param name name of its corpus, and of its method in {@link DecodersFuzzTest}
 * @param from where its bytes come from
 * @param readings number of readers that take the input one after the other; each may use the cost of one input
 * @param bytesPerByte memory that each reader may allocate for each byte of input, on top of the fixed limit
 * @param reads the classes that read the bytes, without {@code io.raftkms.}; {@link DecodersTest} compares them with
 *     the code
 */
public record Decoder(String name, String from, Decoding decoding, int readings, int bytesPerByte, List<String> reads) {
    /** Longest input. Longer inputs are refused because of their length, before they are decoded. */
    static final int MAX_INPUT = 64 * 1024;

    /** Throws an exception only if there is a finding. */
    @FunctionalInterface
    public interface Decoding {
        void decode(byte[] bytes) throws Exception;
    }

    static Decoder of(String name, String from, Decoding decoding, String... reads) {
        return new Decoder(name, from, decoding, 1, 0, List.of(reads));
    }

    Decoder readTimes(int number) {
        return new Decoder(name, from, decoding, number, bytesPerByte, reads);
    }

    Decoder allocatingPerByte(int bytes) {
        return new Decoder(name, from, decoding, readings, bytes, reads);
    }

    @Override
    public String toString() {
        return name;
    }
}
