package io.murmuration.testkit.sim;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.library.Architectures;
import org.junit.jupiter.api.Test;

final class SimulatorArchitectureTest {
    private static final String SIM = "io.murmuration.testkit.sim";

    @Test
    void packagesDependInOneDirection() {
        DescribedPredicate<JavaClass> vocabulary = DescribedPredicate.describe(
                "Call, Fault, Violation and Workload",
                type -> belongToAnyOf(Call.class, Fault.class, Violation.class, Workload.class)
                        .test(type.getBaseComponentType()));
        Architectures.layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .ensureAllClassesAreContainedInArchitecture()
                .layer("vocabulary")
                .definedBy(vocabulary)
                .layer("entry points")
                .definedBy(resideInAPackage(SIM).and(DescribedPredicate.not(vocabulary)))
                .layer("model")
                .definedBy(SIM + ".model")
                .layer("profile")
                .definedBy(SIM + ".profile")
                .layer("disk")
                .definedBy(SIM + ".disk")
                .layer("recovery")
                .definedBy(SIM + ".recovery")
                .layer("node")
                .definedBy(SIM + ".node")
                .layer("check")
                .definedBy(SIM + ".check")
                .layer("engine")
                .definedBy(SIM + ".engine")
                .layer("older")
                .definedBy(SIM + ".older")
                .layer("feed")
                .definedBy(SIM + ".feed")
                .layer("availability")
                .definedBy(SIM + ".availability")
                .layer("random")
                .definedBy(SIM + ".random")
                .layer("scenario")
                .definedBy(SIM + ".scenario")
                .layer("shards")
                .definedBy(SIM + ".shards")
                .layer("flow")
                .definedBy(SIM + ".flow")
                .layer("tenancy")
                .definedBy(SIM + ".tenancy")
                .whereLayer("tenancy")
                .mayOnlyAccessLayers("vocabulary", "model", "profile", "node", "engine")
                .whereLayer("flow")
                .mayOnlyAccessLayers("vocabulary", "model", "profile", "node", "check", "engine")
                .whereLayer("shards")
                .mayOnlyAccessLayers(
                        "vocabulary",
                        "model",
                        "profile",
                        "disk",
                        "node",
                        "check",
                        "engine",
                        "availability",
                        "feed",
                        "recovery")
                .whereLayer("vocabulary")
                .mayNotAccessAnyLayer()
                .whereLayer("model")
                .mayOnlyAccessLayers("vocabulary")
                .whereLayer("profile")
                .mayOnlyAccessLayers("vocabulary", "model")
                .whereLayer("disk")
                .mayOnlyAccessLayers("vocabulary", "model", "profile")
                .whereLayer("node")
                .mayOnlyAccessLayers("vocabulary", "model", "profile", "disk")
                .whereLayer("recovery")
                .mayOnlyAccessLayers("vocabulary", "model", "profile", "disk", "node")
                .whereLayer("check")
                .mayOnlyAccessLayers("vocabulary", "model", "profile", "disk", "node")
                .whereLayer("random")
                .mayOnlyAccessLayers(
                        "vocabulary",
                        "model",
                        "profile",
                        "disk",
                        "node",
                        "check",
                        "engine",
                        "availability",
                        "feed",
                        "older",
                        "recovery")
                .whereLayer("older")
                .mayOnlyAccessLayers("vocabulary", "model", "profile", "disk", "node", "check", "engine")
                .whereLayer("feed")
                .mayOnlyAccessLayers("vocabulary", "model", "profile", "disk", "node", "engine")
                .whereLayer("availability")
                .mayOnlyAccessLayers("vocabulary", "model", "profile", "disk", "node", "check", "engine")
                .whereLayer("engine")
                .mayOnlyAccessLayers("vocabulary", "model", "profile", "disk", "node", "check")
                .whereLayer("scenario")
                .mayOnlyAccessLayers("vocabulary", "model", "profile", "disk", "node", "check")
                .check(new ClassFileImporter()
                        .withImportOption(location -> !location.contains("/test-classes/"))
                        .importPackages(SIM));
    }
}
