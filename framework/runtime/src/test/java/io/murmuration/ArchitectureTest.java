package io.murmuration;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.Architectures;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the allowed dependencies between packages, and the APIs that a core must never use. */
@AnalyzeClasses(packages = "io.murmuration", importOptions = ArchitectureTest.MainClasses.class)
final class ArchitectureTest {
    private static final String ACTOR = "io.murmuration.actor";
    private static final String CODEC = "io.murmuration.codec";
    private static final String CORE = "io.murmuration.core..";
    private static final String MACHINE = "io.murmuration.machine..";
    private static final String PEKKO = "io.murmuration.pekko";
    private static final String TOP = "io.murmuration";

    /** The JDK classes that the language needs and that have no outside effects. All others are forbidden. */
    private static final List<String> LANGUAGE = List.of("java.", "org.jspecify.annotations.");

    private static final Pattern CORE_PACKAGE = Pattern.compile("io\\.murmuration\\.core\\.(\\w+)(\\..*)?");

    /** The tools' reader of stored data, which is above the formats and codecs that it uses. */
    private static final DescribedPredicate<HasName> STORED_FORMS =
            HasName.Predicates.nameStartingWith(ACTOR + ".StoredForms");

    /** The main classes of the framework's four modules, wherever the build puts them: no tests, and no journal. */
    static final class MainClasses implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/") && !location.contains("io/murmuration/persistence/");
        }
    }

    /** Pekko otherwise guesses the name from the stack, and may choose one of its own, which users often silence. */
    @ArchTest
    static void actorsThatLogNameTheirLogger(JavaClasses classes) {
        BiPredicate<JavaClass, String> calls = (type, method) -> type.getMethodCallsFromSelf().stream()
                .anyMatch(call -> call.getName().equals(method));

        assertThat(classes)
                .filteredOn(type -> type.isTopLevelClass() && calls.test(type, "getLog"))
                // It logs with the context of GroupActor.
                .filteredOn(type -> !type.getSimpleName().equals("ReplicaActors"))
                .isNotEmpty()
                .allMatch(type -> calls.test(type, "setLoggerName"));
    }

    @ArchTest
    static final ArchRule coresImportTheirOwnPackageAndTheModelOnly = classes()
            .that()
            .resideInAPackage(CORE)
            .should(importOnlyWhatACoreMay())
            .allowEmptyShould(true);

    /**
     * Each package of {@code actor} and {@code codec}, with those that it may use. {@code node} is the top and may use
     * all.
     */
    @ArchTest
    static final ArchRule actorPackagesDependInOneDirection = Architectures.layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .ensureAllClassesAreContainedInArchitectureIgnoring(resideOutsideOfPackage(ACTOR + ".."))
            .layer("stored forms")
            .definedBy(STORED_FORMS)
            .layer("messages")
            .definedBy(resideInAPackage(ACTOR).and(DescribedPredicate.not(STORED_FORMS)))
            .layer("dispatch")
            .definedBy(ACTOR + ".dispatch")
            .layer("memory")
            .definedBy(ACTOR + ".memory")
            .layer("cbor")
            .definedBy(CODEC + ".cbor", ACTOR + ".cbor")
            .layer("codec")
            .definedBy(CODEC)
            .layer("table")
            .definedBy(ACTOR + ".table")
            .layer("disk")
            .definedBy(ACTOR + ".disk")
            .layer("driver")
            .definedBy(ACTOR + ".driver")
            .layer("format")
            .definedBy(ACTOR + ".format")
            .layer("transport")
            .definedBy(ACTOR + ".transport")
            .layer("status")
            .definedBy(ACTOR + ".status")
            .layer("feed")
            .definedBy(ACTOR + ".feed")
            .layer("watch")
            .definedBy(ACTOR + ".watch")
            .layer("wait")
            .definedBy(ACTOR + ".wait")
            .layer("metrics")
            .definedBy(ACTOR + ".metrics")
            .layer("gateway")
            .definedBy(ACTOR + ".gateway")
            .layer("replica")
            .definedBy(ACTOR + ".replica")
            .layer("group")
            .definedBy(ACTOR + ".group")
            .layer("node")
            .definedBy(ACTOR + ".node")
            .whereLayer("dispatch")
            .mayNotAccessAnyLayer()
            .whereLayer("feed")
            .mayNotAccessAnyLayer()
            .whereLayer("cbor")
            .mayNotAccessAnyLayer()
            .whereLayer("memory")
            .mayNotAccessAnyLayer()
            .whereLayer("table")
            .mayOnlyAccessLayers("memory")
            .whereLayer("codec")
            .mayOnlyAccessLayers("cbor")
            .whereLayer("messages")
            .mayOnlyAccessLayers("memory", "dispatch", "table")
            .whereLayer("disk")
            .mayOnlyAccessLayers("memory", "messages")
            .whereLayer("driver")
            .mayOnlyAccessLayers("memory", "disk", "table", "messages")
            .whereLayer("format")
            .mayOnlyAccessLayers("table", "messages")
            .whereLayer("transport")
            .mayOnlyAccessLayers("dispatch", "messages", "driver", "format")
            .whereLayer("status")
            .mayOnlyAccessLayers("memory", "table", "messages")
            .whereLayer("watch")
            .mayOnlyAccessLayers("messages")
            .whereLayer("wait")
            .mayOnlyAccessLayers("memory", "dispatch", "messages", "driver")
            .whereLayer("metrics")
            .mayOnlyAccessLayers("memory", "dispatch", "table", "messages", "status")
            .whereLayer("gateway")
            .mayOnlyAccessLayers(
                    "memory",
                    "dispatch",
                    "cbor",
                    "table",
                    "messages",
                    "driver",
                    "transport",
                    "status",
                    "watch",
                    "wait",
                    "metrics")
            .whereLayer("replica")
            .mayOnlyAccessLayers(
                    "memory", "disk", "dispatch", "table", "messages", "driver", "format", "transport", "metrics")
            .whereLayer("group")
            .mayOnlyAccessLayers(
                    "memory",
                    "dispatch",
                    "codec",
                    "table",
                    "messages",
                    "driver",
                    "transport",
                    "gateway",
                    "replica",
                    "metrics")
            .whereLayer("stored forms")
            .mayNotBeAccessedByAnyLayer();

    @ArchTest
    static final ArchRule driversUseNeitherPekkoNorAClock = noClasses()
            .that()
            .resideInAnyPackage(ACTOR + ".driver", ACTOR + ".disk", ACTOR + ".table", ACTOR + ".wait")
            .should()
            .dependOnClassesThat(resideInAnyPackage("org.apache.pekko..", "scala..", "com.typesafe.."))
            .orShould()
            .accessTargetWhere(callsAnyOf("java.lang.System", Set.of("currentTimeMillis", "nanoTime")))
            .because("the simulator runs them too");

    @ArchTest
    static final ArchRule theRequestPathTakesTimeAndIdsFromItsHost = noClasses()
            .that(resideInAPackage(ACTOR + ".gateway")
                    .and(namedNot(ACTOR + ".gateway.Gateway"))
                    .and(namedNot(ACTOR + ".gateway.ActorPort")))
            .should()
            .accessTargetWhere(callsAnyOf("java.lang.System", Set.of("currentTimeMillis", "nanoTime")))
            .orShould()
            .accessTargetWhere(callsAnyOf("java.util.UUID", Set.of("randomUUID")))
            .orShould()
            .accessTargetWhere(callsAnyOf(
                    "java.util.concurrent.CompletableFuture",
                    Set.of("orTimeout", "completeOnTimeout", "delayedExecutor")))
            .because("the simulator runs it too");

    @ArchTest
    static final ArchRule machineImportsTheJdkOnly = classes()
            .that()
            .resideInAPackage(MACHINE)
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(MACHINE, "java..", "org.jspecify.annotations.."))
            .because("a fold is tested without an actor system, a log or a node")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule onlyActorsTheCodecAndTheApiUsePekko = noClasses()
            .that()
            .resideOutsideOfPackages(TOP, TOP + ".spi", TOP + ".security", PEKKO, ACTOR + "..", CODEC + "..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("org.apache.pekko..", "scala..", "com.typesafe.."))
            .because("the cores must run without Pekko")
            .allowEmptyShould(true);

    /** {@code LibraryArchitectureTest} checks that no other package uses Pekko's internals. */
    @ArchTest
    static final ArchRule pekkosInternalsAreWrappedWithoutTheFramework = noClasses()
            .that()
            .resideInAPackage(PEKKO)
            .should()
            .dependOnClassesThat(resideInAPackage(TOP + "..")
                    .and(DescribedPredicate.not(resideInAnyPackage(PEKKO, TOP + ".persistence.pekko"))));

    @ArchTest
    static final ArchRule coresDoNotDependOnTheLayersAboveThem = noClasses()
            .that()
            .resideInAnyPackage(CORE, MACHINE)
            .should()
            .dependOnClassesThat(resideInAnyPackage(TOP, ACTOR + "..", CODEC + ".."))
            .because("dependencies run from the top to the core")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule coresReadNoClock = noClasses()
            .that()
            .resideInAPackage(CORE)
            .should()
            .accessTargetWhere(callsAnyOf("java.lang.System", Set.of("currentTimeMillis", "nanoTime")))
            .orShould()
            .accessTargetWhere(callsInPackage("java.time", Set.of("now", "systemUTC", "systemDefaultZone")))
            .orShould()
            .dependOnClassesThat(named("java.time.Clock", "java.time.InstantSource"))
            .because("time comes in as a parameter, so that a simulator can decide it")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule coresDrawNoRandomNumbers = noClasses()
            .that()
            .resideInAPackage(CORE)
            .should()
            .accessTargetWhere(callsAnyOf("java.lang.Math", Set.of("random")))
            .orShould()
            .accessTargetWhere(callsAnyOf("java.util.UUID", Set.of("randomUUID")))
            .orShould()
            .accessTargetWhere(callsAnyOf("java.lang.System", Set.of("identityHashCode")))
            .orShould()
            .accessTargetWhere(callsAnyOf("java.util.random.RandomGenerator", Set.of("of", "getDefault")))
            .orShould()
            .dependOnClassesThat(named(
                    "java.util.Random",
                    "java.util.SplittableRandom",
                    "java.util.concurrent.ThreadLocalRandom",
                    "java.security.SecureRandom"))
            .because("randomness comes in as a parameter, so that a run can be repeated")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule coresStartNoThreadAndTakeNoLock = noClasses()
            .that()
            .resideInAPackage(CORE)
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.util.concurrent.."))
            .orShould()
            .dependOnClassesThat(named("java.lang.Thread", "java.lang.ThreadLocal", "java.util.Timer"))
            .because("each core is confined to one actor")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule coresPerformNoIo = noClasses()
            .that()
            .resideInAPackage(CORE)
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                    "java.nio.file..", "java.nio.channels..", "java.net..", "java.sql..", "java.util.logging.."))
            .orShould()
            .dependOnClassesThat(resideInAPackage("java.io").and(namedNot("java.io.Serializable")))
            .orShould()
            .dependOnClassesThat(named("java.lang.Process", "java.lang.ProcessBuilder", "java.lang.Runtime"))
            .orShould()
            .accessTargetWhere(
                    callsAnyOf("java.lang.System", Set.of("getenv", "getProperty", "exit", "out", "err", "getLogger")))
            .because("a core performs nothing: it returns effects")
            .allowEmptyShould(true);

    /** Pekko keeps delivering messages after a fatal Error, when the actor's state may be half updated. */
    @ArchTest
    static final ArchRule actorsHandleNoMessageAfterAFatalError = classes()
            .that(named(
                    ACTOR + ".gateway.Gateway",
                    ACTOR + ".group.ReplicaActors",
                    ACTOR + ".replica.SnapshotsActor$Persistent",
                    ACTOR + ".replica.StoreActor$Writer"))
            .should()
            .callMethodWhere(callsAnyOf(ACTOR + ".dispatch.FatalErrorGuard", Set.of("of"))
                    .or(callsAnyOf(ACTOR + ".dispatch.FatalErrorGuard$Guard", Set.of("run"))))
            .because("other nodes and the disks rely on what they and their children send");

    private ArchitectureTest() {}

    private static ArchCondition<JavaClass> importOnlyWhatACoreMay() {
        return new ArchCondition<>("import only the JDK, JSpecify, core.model and their own package") {
            @Override
            public void check(JavaClass item, ConditionEvents events) {
                for (Dependency dependency : item.getDirectDependenciesFromSelf()) {
                    JavaClass target = dependency.getTargetClass().getBaseComponentType();
                    if (!target.isPrimitive() && !coreMayImport(item.getPackageName(), target.getName())) {
                        events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription()));
                    }
                }
            }
        };
    }

    /** {@code core.apply} folds commands, so it alone knows what the user writes. */
    private static boolean coreMayImport(String packageName, String targetName) {
        Matcher core = CORE_PACKAGE.matcher(packageName);
        if (!core.matches()) {
            return false;
        }
        String concern = core.group(1);
        return LANGUAGE.stream().anyMatch(targetName::startsWith)
                || targetName.startsWith("io.murmuration.core.model.")
                || targetName.startsWith("io.murmuration.core." + concern + ".")
                || (concern.equals("apply") && targetName.startsWith("io.murmuration.machine."));
    }

    private static DescribedPredicate<JavaAccess<?>> callsAnyOf(String owner, Set<String> names) {
        return DescribedPredicate.describe(
                "the target is one of " + names + " of " + owner,
                access -> access.getTargetOwner().getName().equals(owner) && names.contains(access.getName()));
    }

    private static DescribedPredicate<JavaAccess<?>> callsInPackage(String packageName, Set<String> names) {
        return DescribedPredicate.describe(
                "the target is one of " + names + " in " + packageName,
                access -> access.getTargetOwner().getPackageName().equals(packageName)
                        && names.contains(access.getName()));
    }

    private static DescribedPredicate<JavaClass> named(String... names) {
        Set<String> all = Set.of(names);
        return DescribedPredicate.describe("are one of " + all, type -> all.contains(type.getName()));
    }

    private static DescribedPredicate<JavaClass> namedNot(String name) {
        return DescribedPredicate.not(named(name));
    }
}
