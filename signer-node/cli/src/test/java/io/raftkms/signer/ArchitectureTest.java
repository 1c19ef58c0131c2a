package io.raftkms.signer;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of docs/internals/architecture.md that Maven's modules do not already enforce. */
class ArchitectureTest {
    /** Depth 3 compares the modules, depth 4 the packages of protocol and consensus, and so on. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 6, Integer.MAX_VALUE})
    void packagesHaveNoCycleAtAnyDepth(int depth) {
        slices().assignedFrom(new PackagesUpTo(depth)).should().beFreeOfCycles().check(ProductClasses.ALL);
    }

    @Test
    void onlyConsensusUsesRatis() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.raftkms.consensus..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(ProductClasses.ALL);
    }

    /** The simulated node judges links, so it must not share their code or their network library. */
    @Test
    void simulatorSharesOnlyTheProtocolWithTheSigner() {
        noClasses()
                .that()
                .resideInAPackage("io.raftkms.signer.simulator..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.raftkms.signer.signing..", "io.raftkms.consensus..", "io.netty..")
                .check(ProductClasses.ALL);
    }

    @Test
    void typeThatAnotherPackageUsesHasItsOwnFileUnlessItIsARecordOrASealedCase() throws ClassNotFoundException {
        Set<String> hidden = new TreeSet<>();
        for (JavaClass type : ProductClasses.ALL) {
            boolean usedElsewhere = type.getDirectDependenciesToSelf().stream()
                    .anyMatch(use -> !use.getOriginClass().getPackageName().equals(type.getPackageName()));
            boolean generated = type.getPackageName().endsWith(".wire");
            if (type.isMemberClass() && usedElsewhere && !generated && !type.isRecord() && !isSealedCase(type)) {
                hidden.add(type.getName());
            }
        }
        assertThat(hidden).isEmpty();
    }

    @Test
    void everyPackageDescribesItsPurpose() {
        for (String module : Project.MODULES) {
            for (Path source : Project.javaFiles(module + "/src/main/java")) {
                assertThat(source.resolveSibling("package-info.java")).exists();
            }
        }
    }

    @Test
    void architecturePageNamesOnlyTypesThatExist() throws IOException {
        Set<String> types = new TreeSet<>();
        ProductClasses.ALL.forEach(type -> types.add(type.getSimpleName()));
        Stream.concat(Project.MODULES.stream(), Stream.of("chaos-tests"))
                .flatMap(module -> Project.javaFiles(module + "/src/test/java").stream())
                .forEach(test -> types.add(test.getFileName().toString().replace(".java", "")));
        String page = Files.readString(Project.root().resolve("docs/internals/architecture.md"));

        Matcher named =
                Pattern.compile("`(?:[a-z]+\\.)*([A-Z][a-z]\\w*)(?:\\.\\w+)?`").matcher(page);

        assertThat(named.results().map(name -> name.group(1))).isNotEmpty().isSubsetOf(types);
    }

    private static boolean isSealedCase(JavaClass type) throws ClassNotFoundException {
        Class<?> loaded = Class.forName(type.getName(), false, ArchitectureTest.class.getClassLoader());
        return Arrays.stream(loaded.getInterfaces()).anyMatch(Class::isSealed)
                || (loaded.getSuperclass() != null && loaded.getSuperclass().isSealed());
    }

    /** One slice for each package of at most this many names, with the packages below it. */
    private record PackagesUpTo(int depth) implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            String[] names = type.getPackageName().split("\\.", -1);
            return type.getPackageName().startsWith("io.raftkms.")
                    ? SliceIdentifier.of(String.join(".", Arrays.copyOf(names, Math.min(depth, names.length))))
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "packages up to depth " + depth;
        }
    }
}
