package io.raftkms.signer.fuzz;

import java.util.List;
import java.util.stream.Stream;

/**
 * The complete list of decoders of bytes from the network or from disk. Fuzzing, documentation and code are checked
 * against it.
 */
final class Decoders {
    private Decoders() {}

    static List<Decoder> all() {
        return Stream.of(
                        ValidatorNodeDecoders.all(),
                        PeerDecoders.all(),
                        LedgerDecoders.all(),
                        DataDirectoryDecoders.all(),
                        StateAndKeyDecoders.all(),
                        OperatorDecoders.all(),
                        CertificateDecoders.all())
                .flatMap(List::stream)
                .toList();
    }

    static Decoder named(String name) {
        return all().stream()
                .filter(decoder -> decoder.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no decoder " + name));
    }
}
