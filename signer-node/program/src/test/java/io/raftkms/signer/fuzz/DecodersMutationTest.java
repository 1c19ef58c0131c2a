package io.raftkms.signer.fuzz;

import io.raftkms.testing.Effort;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Makes the checks of {@link DecodersFuzzTest} with a few thousand changes to the committed inputs: the same changes in
 * every build, and without guidance. {@code -Draftkms.fuzz.seed} selects other changes, and
 * {@code -Draftkms.fuzz.mutations} their number.
 */
class DecodersMutationTest {
    private static final long SEED = Long.getLong("raftkms.fuzz.seed", 20261122L);
    private static final int MUTATIONS = Integer.getInteger("raftkms.fuzz.mutations", Effort.count(30, 1_000));

    static List<Decoder> decoders() {
        return Decoders.all();
    }

    @ParameterizedTest
    @MethodSource("decoders")
    void takesMutationsOfTheCorpusWithinBounds(Decoder decoder) throws Exception {
        List<byte[]> corpus = Corpus.of(decoder);
        Mutations mutations = new Mutations(new Random(SEED), corpus);
        System.out.printf(
                "%s: %d inputs, %d mutations, -Draftkms.fuzz.seed=%d%n", decoder, corpus.size(), MUTATIONS, SEED);
        for (int i = 0; i < MUTATIONS; i++) {
            Bounds.check(decoder, mutations.next());
        }
    }
}
