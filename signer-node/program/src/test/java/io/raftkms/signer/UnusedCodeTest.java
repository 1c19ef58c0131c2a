package io.raftkms.signer;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaCodeUnitAccess;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Command;

/**
 * Finds constructors and methods of the product that no product code calls. If only tests need one, move it to a
 * builder or a fixture of the tests. Overriding methods and the accessors of records are not checked.
 */
@Tag("slow")
class UnusedCodeTest {
    private static final Set<String> EXCEPTIONS = Set.of(
            // Tests observe or control the inner state of a part through these.
            "AuditWriter.head()",
            "DelimitedReader.bufferBytes()",
            "LogScan.isEmpty()",
            "MemberCertificates.removed()",
            "RatisClusterMember.closeAtOnce()",
            "RelayProcess.httpPort()",
            "RunRecordWriter.onDisk()",
            "RunningMember.definitions()",
            "RunningMember.member()",
            "SecretSeed.sameAs(SecretSeed)",
            "WarmUp.isSigning()",
            "Watermark.at(KeyId)",
            // Tests assert these values instead of sentences.
            "FileFormatException.field()",
            "SecretConnectionException.reason()",
            "UndecodableMessageException.reason()",
            // Test vectors, fixed numbers and the fuzzer enter here.
            "EphemeralKey.fromPrivateKey(byte[])",
            "Identity.decode(byte[])",
            "RefusalReason.number()",
            "RefusalReason.ofNumber(int)",
            "SimulatedNode.keyType()",
            // The page of messages is generated from it.
            "MessageCode.explanation()",
            // The harness and the mutants in chaos-tests call these.
            "FreePorts.take()",
            "Intent.answering(Ask, String)",
            "Intent.takeOver(KeyId, Claim, Statement[])",
            "new Submission.Applied(Answer, long, long)");

    @Test
    void theProductCallsEachOfItsConstructorsAndMethods() {
        Set<JavaCodeUnit> called = called();

        Stream<String> unused = ProductClasses.ALL.stream()
                .filter(UnusedCodeTest::isChecked)
                .flatMap(type -> type.getCodeUnits().stream())
                .filter(unit -> !called.contains(unit) && !isCalledFromOutside(unit))
                .filter(unit -> !overrides(unit) && overriding(unit).noneMatch(called::contains))
                .map(UnusedCodeTest::name);

        assertThat(unused.sorted()).containsExactlyInAnyOrderElementsOf(EXCEPTIONS);
    }

    private static Set<JavaCodeUnit> called() {
        Set<JavaCodeUnit> called = new HashSet<>();
        for (JavaClass type : ProductClasses.ALL) {
            for (JavaCodeUnitAccess<?> call : type.getCodeUnitAccessesFromSelf()) {
                call.getTarget()
                        .resolveMember()
                        .filter(target -> !target.equals(call.getOrigin()))
                        .ifPresent(called::add);
            }
        }
        return called;
    }

    /** The simulator also serves the tests as a library, and the packages named {@code wire} are generated. */
    private static boolean isChecked(JavaClass type) {
        String where = type.getPackageName();
        return !type.isAnnotation() && !where.startsWith("io.raftkms.signer.simulator") && !where.endsWith(".wire");
    }

    /** True for what the compiler adds, and for what the JVM, a service loader, Jackson or picocli calls. */
    private static boolean isCalledFromOutside(JavaCodeUnit unit) {
        JavaClass owner = unit.getOwner();
        boolean annotated = unit.getAnnotations().stream()
                .map(annotation -> annotation.getRawType().getPackageName())
                .anyMatch(library -> library.startsWith("com.fasterxml") || library.equals("picocli"));
        if (annotated || unit.getModifiers().contains(JavaModifier.SYNTHETIC)) {
            return true;
        }
        int parameters = unit.getRawParameterTypes().size();
        if (unit.isConstructor()) {
            boolean onlyOneOfRecord =
                    owner.isRecord() && owner.getConstructors().size() == 1;
            return parameters == 0 || onlyOneOfRecord || owner.isAnnotatedWith(Command.class);
        }
        return Set.of("<clinit>", "main").contains(unit.getName())
                || (owner.isEnum() && Set.of("values", "valueOf").contains(unit.getName()))
                || (owner.isRecord()
                        && parameters == 0
                        && owner.tryGetField(unit.getName()).isPresent());
    }

    /** Uses reflection, because the methods of libraries are not imported. */
    private static boolean overrides(JavaCodeUnit unit) {
        return supertypes(unit.getOwner().reflect())
                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                .anyMatch(method -> resembles(unit, method.getName(), method.getParameterCount()));
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.concat(Stream.<Class<?>>ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(parent -> Stream.concat(Stream.of(parent), supertypes(parent)));
    }

    private static Stream<JavaMethod> overriding(JavaCodeUnit unit) {
        return unit.getOwner().getAllSubclasses().stream()
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> resembles(
                        unit, method.getName(), method.getRawParameterTypes().size()));
    }

    /** Compares only the number of parameters, because an override of a generic method has other parameter types. */
    private static boolean resembles(JavaCodeUnit unit, String name, int parameters) {
        return unit.getName().equals(name) && unit.getRawParameterTypes().size() == parameters;
    }

    private static String name(JavaCodeUnit unit) {
        JavaClass owner = unit.getOwner();
        String type =
                owner.getName().substring(owner.getPackageName().length() + 1).replace('$', '.');
        return (unit.isConstructor() ? "new " + type : type + "." + unit.getName())
                + unit.getRawParameterTypes().stream()
                        .map(JavaClass::getSimpleName)
                        .collect(Collectors.joining(", ", "(", ")"));
    }
}
