package io.raftkms.signer;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.raftkms.consensus.ledger.Command;
import io.raftkms.consensus.message.MessageCode;
import io.raftkms.consensus.rule.KeyState;
import io.raftkms.signer.admin.calls.AdminClient;
import io.raftkms.signer.marks.plan.Gate;
import io.raftkms.signer.marks.rpc.ChainRpc;
import io.raftkms.signer.marks.rpc.ChainSignatures;
import io.raftkms.signer.marks.rpc.ConsensusState;
import io.raftkms.signer.marks.rpc.NodeRpc;
import io.raftkms.signer.marks.rpc.OtherValidators;
import io.raftkms.signer.operator.connection.MemberConnection;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rules of docs/internals/architecture.md that Maven's modules do not already enforce. */
class ArchitectureTest {
    private static final String[] RULES = {"..signer.marks.plan..", "..signer.marks.confirm..", "..signer.marks.exit.."
    };

    /** It only reads what a leader has appended. */
    private static final String LOG_DECODER = "CommandRecords";

    /** The commands that work on the files of stopped members. They call the rules as a library. */
    private static final String[] OFFLINE = {
        "io.raftkms.signer.operator.recovery..", "io.raftkms.signer.cli.recovery..", "io.raftkms.signer.cli.log.."
    };

    /** Depth 3 compares the modules, depth 4 the packages of protocol and consensus, and so on. */
    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 6, Integer.MAX_VALUE})
    void packagesHaveNoCycleAtAnyDepth(int depth) {
        slices().assignedFrom(new PackagesUpTo(depth)).should().beFreeOfCycles().check(ProductClasses.ALL);
    }

    /** What several commands need is a procedure, an option in {@code cli.options}, or part of the console. */
    @Test
    void commandPackagesDoNotUseEachOther() {
        slices().matching("io.raftkms.signer.cli.(*)..")
                .should()
                .notDependOnEachOther()
                .ignoreDependency(
                        DescribedPredicate.alwaysTrue(),
                        resideInAnyPackage("..cli.console", "..cli.options", "..cli.sudo"))
                .check(ProductClasses.ALL);
    }

    /** The poms build this wall. The test keeps a new dependency from opening it. */
    @Test
    void onlyTheEntryPointSeesBothTheDaemonAndTheCommands() {
        String[] commands = {"..signer.operator..", "..signer.cli..", "..signer.lab..", "..signer.simulator.."};
        noClasses()
                .that()
                .resideOutsideOfPackages("..signer.daemon..", "..signer.program..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("..signer.daemon..")
                .check(ProductClasses.ALL);
        noClasses()
                .that()
                .resideOutsideOfPackages(commands)
                .and()
                .resideOutsideOfPackages("io.raftkms.signer", "..signer.program..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(commands)
                .check(ProductClasses.ALL);
    }

    /** {@code cli.sudo} waits for a file lock below the commands, as a file system does. */
    @Test
    void proceduresAndCommandsWaitOnlyThroughThePoller() {
        noClasses()
                .that()
                .resideInAnyPackage("..signer.operator..", "..signer.cli..", "..signer.lab..")
                .and()
                .resideOutsideOfPackage("..cli.sudo")
                .should()
                .callMethodWhere(JavaCall.Predicates.target(HasName.Predicates.name("sleep")))
                .check(ProductClasses.ALL);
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
    void onlyOneClassDecidesWhetherThereIsATerminal() {
        noClasses()
                .that()
                .doNotHaveFullyQualifiedName("io.raftkms.consensus.Terminal")
                .should()
                .callMethod(System.class, "console")
                .check(ProductClasses.ALL);
    }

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
    void plannerReadsNoClockFileNodeOrMember() {
        noClasses()
                .that()
                .resideInAnyPackage(RULES)
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "java.nio.file..",
                                "java.net..",
                                "java.util.concurrent..",
                                "org.slf4j..",
                                "io.raftkms.consensus.cluster..")
                        .or(belongToAnyOf(
                                Clock.class, System.class, Thread.class, Random.class, ChainRpc.class, NodeRpc.class)))
                .orShould()
                .callMethod(Instant.class, "now")
                .check(ProductClasses.ALL);
    }

    /**
     * Such a command sees only the planner's requests and answers: no rule, no ledger, and no search for votes. It may still
     * refuse a file that its own host shows to be outdated.
     */
    @Test
    void commandThatTalksToAMemberDoesNotDecideWhetherAMarkIsSafe() {
        DescribedPredicate<JavaClass> online = resideInAnyPackage(
                        "io.raftkms.signer.operator..", "io.raftkms.signer.cli..", "io.raftkms.signer.lab..")
                .and(not(resideInAnyPackage(OFFLINE)))

                // These two only print a file.
                .and(not(nameMatching(".*State(Inspect|Verify)Command.*")));
        DescribedPredicate<JavaClass> rules = resideInAnyPackage(RULES)
                .or(resideInAnyPackage("io.raftkms.consensus.ledger..", "io.raftkms.consensus.chain.."))
                .or(belongToAnyOf(
                        KeyState.class, ConsensusState.class, OtherValidators.class, ChainSignatures.Search.class));

        noClasses().that(online).should().dependOnClassesThat(rules).check(ProductClasses.ALL);
        for (MessageCode verdict : List.of(
                MessageCode.MARK_BELOW_SIGNATURE,
                MessageCode.FOREIGN_SIGNATURE,
                MessageCode.CHAIN_NOT_WAITING,
                MessageCode.IMPORT_FOREIGN,
                MessageCode.RAISE_REFUSED,
                MessageCode.LOWER_REFUSED)) {
            noClasses()
                    .that(online)
                    .should()
                    .accessField(MessageCode.class, verdict.name())
                    .check(ProductClasses.ALL);
        }
        noClasses()
                .that()
                .resideInAnyPackage(OFFLINE)
                .should()
                .dependOnClassesThat(belongToAnyOf(MemberConnection.class, AdminClient.class))
                .check(ProductClasses.ALL);
    }

    /** A new name here is a way to a signature that the gate does not judge, so have it reviewed. */
    @Test
    void onlyTheGateAndItsNamedExceptionsConstructCommandsThatChangeWhereAKeySigns() {
        Map<Class<?>, Set<String>> allowed = Map.of(
                Command.Enrol.class, Set.of("Claims", "RecoveryRule"),
                Command.Raise.class,
                        Set.of(
                                "Claims",
                                "WaitingChain",
                                "RecoveryRule",
                                // The leader's own confirmation closes a height at which a node shows a vote of the
                                // key.
                                "ConfirmationRule",
                                // The leader closes the heights at which it has seen a second signer.
                                "LedgerCalls",
                                // A restored home closes the heights that its own record shows as signed.
                                "SignedHeightsFile"),
                Command.Unseal.class, Set.of("Claims"),
                Command.Resume.class, Set.of("Claims", "RecoveryRule"),
                Command.Rotate.class, Set.of("Gate", "RecoveryRule"),
                // A lowering has its own dialog and checks, on the leader's terminal.
                Command.Lower.class, Set.of("LedgerCommands"),
                // The leader's own confirmation rests on new blocks, and takes nothing from an operator.
                Command.Confirm.class, Set.of("ConfirmationRule"),
                // A restored home only takes trust away.
                Command.Distrust.class, Set.of("SignedHeightsFile"));

        allowed.forEach((command, names) -> assertThat(creatorsOf(command))
                .as(command.getSimpleName())
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(names.stream(), Stream.of(LOG_DECODER)).toList()));
    }

    @Test
    void onlyTheGateConstructsAClearedPlan() {
        assertThat(Gate.Cleared.class.getDeclaredConstructors())
                .allMatch(constructor -> Modifier.isPrivate(constructor.getModifiers()));
        assertThat(creatorsOf(Gate.Cleared.class)).containsExactly("Gate");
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

    /** {@code DurableFiles} knows which fsyncs a file needs, and which failures are harmless. */
    @Test
    void onlyDurableFilesAndOwnersOfOpenFilesFsync() {
        Set<String> fsyncs = Set.of(
                "java.io.FileDescriptor.sync",
                "java.nio.MappedByteBuffer.force",
                "java.nio.channels.AsynchronousFileChannel.force",
                "java.nio.channels.FileChannel.force",
                "java.nio.file.StandardOpenOption.DSYNC",
                "java.nio.file.StandardOpenOption.SYNC");

        Set<String> callers = ProductClasses.ALL.stream()
                .flatMap(type -> type.getAccessesFromSelf().stream())
                .filter(access -> fsyncs.contains(access.getTargetOwner().getName() + "." + access.getName()))
                .map(access -> ProductClasses.outermost(access.getOriginOwner()).getSimpleName())
                .collect(Collectors.toSet());

        assertThat(callers)
                .isSubsetOf(
                        "DurableFiles",
                        "FileSync",
                        // These append to a file or overwrite it in place.
                        "AuditLog",
                        "GivenShares",
                        "KeyFileRemoval",
                        "KnownAddresses",
                        "SignedGuesses",
                        // These fsync a new file through the descriptor that created it.
                        "FileServer",
                        "FsyncProbe",
                        "NewFiles",
                        "SecretFile");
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

    /** The top-level types that call or refer to a constructor of this type, or to a method of it that returns an instance. */
    private static Set<String> creatorsOf(Class<?> created) {
        JavaClass type = ProductClasses.ALL.get(created);
        return type.getCodeUnits().stream()
                .filter(unit -> unit.isConstructor() || unit.getRawReturnType().isAssignableFrom(created))
                .flatMap(unit -> unit.getAccessesToSelf().stream())
                .map(JavaAccess::getOriginOwner)
                .filter(origin -> !origin.equals(type))
                .map(origin -> ProductClasses.outermost(origin).getSimpleName())
                .collect(Collectors.toSet());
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
