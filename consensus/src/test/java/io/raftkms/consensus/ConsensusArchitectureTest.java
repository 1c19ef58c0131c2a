package io.raftkms.consensus;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.raftkms.consensus.ratis.DurableLog;

/** The rooms of consensus use each other in one direction. */
@AnalyzeClasses(packages = "io.raftkms.consensus", importOptions = ImportOption.DoNotIncludeTests.class)
class ConsensusArchitectureTest {
    @ArchTest
    static final ArchRule theRestKnowsNoRatis = noClasses()
            .that()
            .resideInAnyPackage(
                    "io.raftkms.consensus",
                    "io.raftkms.consensus.ledger..",
                    "io.raftkms.consensus.message..",
                    "io.raftkms.consensus.names..",
                    "io.raftkms.consensus.rule..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.ratis..");

    @ArchTest
    static final ArchRule onlyOneClassSaysWhatIsDurable = noClasses()
            .that()
            .doNotBelongToAnyOf(DurableLog.class)
            .should()
            .accessTargetWhere(target(name("getFlushIndex")));

    @ArchTest
    static final ArchRule nobodyBelowKnowsTheCluster = noClasses()
            .that()
            .resideOutsideOfPackage("io.raftkms.consensus.cluster..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.raftkms.consensus.cluster..");

    @ArchTest
    static final ArchRule sharedWordsUseNoRoomButTheLedger = noClasses()
            .that()
            .resideInAPackage("io.raftkms.consensus")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.raftkms.consensus.hello..",
                    "io.raftkms.consensus.peer..",
                    "io.raftkms.consensus.storage..",
                    "io.raftkms.consensus.names..",
                    "io.raftkms.consensus.ratis..",
                    "io.raftkms.consensus.tls..");
}
