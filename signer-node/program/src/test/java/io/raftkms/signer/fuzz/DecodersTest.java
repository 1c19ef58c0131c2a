package io.raftkms.signer.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.tngtech.archunit.core.domain.JavaClass;
import io.raftkms.signer.ProductClasses;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The list of decoders is complete. Each decoder has a method and a corpus, and no other class reads such bytes.
 */
class DecodersTest {
    private static final String ROOT = "io.raftkms.";

    @Test
    void eachDecoderHasAMethodForJazzer() {
        Set<String> methods = Arrays.stream(DecodersFuzzTest.class.getDeclaredMethods())
                .filter(method -> method.isAnnotationPresent(FuzzTest.class))
                .map(Method::getName)
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(methods).containsExactlyInAnyOrderElementsOf(names());
    }

    @Test
    void eachDecoderHasACorpus() throws Exception {
        for (Decoder decoder : Decoders.all()) {
            assertThat(Corpus.of(decoder)).as(decoder.name()).isNotEmpty();
        }
    }

    /** Finds every class that calls one of {@link Readers}. If a class is in neither list, it needs a decoder here. */
    @Test
    @Tag("slow")
    void everyClassThatReadsForeignBytesHasADecoder() {
        Set<String> listed = Stream.concat(
                        Decoders.all().stream().map(Decoder::reads).flatMap(List::stream),
                        Readers.OUTSIDE.keySet().stream())
                .collect(Collectors.toCollection(TreeSet::new));
        Set<String> found = new TreeSet<>();
        Set<String> there = new TreeSet<>();
        for (JavaClass one : ProductClasses.ALL) {
            String name = outermost(one.getName());
            there.add(name);
            if (Readers.counts(name) && Readers.reads(one)) {
                found.add(name);
            }
        }
        assertThat(found).as("classes that read bytes").isSubsetOf(listed);
        assertThat(listed).as("classes that the lists name").isSubsetOf(there);
    }

    private static List<String> names() {
        return Decoders.all().stream().map(Decoder::name).toList();
    }

    private static String outermost(String name) {
        int inner = name.indexOf('$');
        return (inner < 0 ? name : name.substring(0, inner)).substring(ROOT.length());
    }
}
