package io.murmuration.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import io.murmuration.Murmuration;
import io.murmuration.bootstrap.HealthRoutes;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.RetryingJoinDecider;
import io.murmuration.bootstrap.admin.ConsoleRoutes;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.http.HttpApi;
import io.murmuration.machine.StateMachine;
import io.murmuration.persistence.JournalPlugin;
import io.murmuration.persistence.SnapshotPlugin;
import io.murmuration.projection.Projection;
import io.murmuration.rocksdb.RocksDbEngine;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the rules that span the libraries of a running node. This module has all of them on its class path. */
@Tag("extended")
@Tag("cpu")
final class LibraryArchitectureTest {
    private static final List<Class<?>> OF_THE_NODE = List.of(
            JournalPlugin.class,
            StateMachine.class,
            ReplicatedLog.class,
            Machine.class,
            Murmuration.class,
            ShardedService.class,
            MurmurationNode.class,
            RocksDbEngine.class);

    private static final JavaClasses CLASSES = classesNaming(OF_THE_NODE.stream(), "pekko/", "murmuration/bootstrap/");

    /**
     * The plugins extend Pekko's actors and are in a library below the framework. The other two need Pekko Management,
     * on which the framework does not depend.
     */
    private static final List<Class<?>> OUTSIDE_THE_FRAMEWORK =
            List.of(JournalPlugin.class, SnapshotPlugin.class, HealthRoutes.class, RetryingJoinDecider.class);

    @Test
    void onlyOnePackageOfTheFrameworkUsesPekkosInternals() {
        List<String> uses = CLASSES.stream()
                .filter(type -> !type.getPackageName().equals("io.murmuration.pekko"))
                .filter(type -> OUTSIDE_THE_FRAMEWORK.stream().noneMatch(type::isEquivalentTo))
                .flatMap(type -> internalsOf(type).map(use -> type.getName() + " uses " + use))
                .toList();

        assertThat(uses).isEmpty();
    }

    @Test
    void recognizesEachKindOfInternal() {
        assertThat(CLASSES.stream().flatMap(LibraryArchitectureTest::internalsOf))
                .contains(
                        "org.apache.pekko.actor.ActorCell",
                        "org.apache.pekko.persistence.JournalProtocol$WriteMessages",
                        "org.apache.pekko.stream.scaladsl.RestartWithBackoffLogic",
                        "org.apache.pekko.stream.Materializer#supervisor",
                        "io.murmuration.pekko.PluginClientActor#aroundPreStart");
    }

    @Test
    void theNodeDoesNotDependOnConsoleRoutes() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(ConsoleRoutes.class)
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(ConsoleRoutes.class)
                .check(CLASSES);
    }

    @Test
    void onlyConsoleRoutesDependsOnTheNodeFromASubpackage() {
        noClasses()
                .that()
                .resideInAPackage("io.murmuration.bootstrap.*..")
                .and()
                .doNotBelongToAnyOf(ConsoleRoutes.class)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.murmuration.bootstrap")
                .check(CLASSES);
    }

    /** The application may block all threads of the common pool. See also BlockedCommonPoolTest. */
    @Test
    void noLibrarySubmitsWorkToTheCommonPool() {
        Stream<Class<?>> libraries = Stream.concat(OF_THE_NODE.stream(), Stream.of(HttpApi.class, Projection.class));
        List<String> uses = classesNaming(libraries, "Async", "delayedExecutor", "commonPool", "parallel").stream()
                .flatMap(type -> type.getCodeUnitAccessesFromSelf().stream())
                .filter(call -> usesCommonPool(call.getTarget()))
                .map(JavaAccess::getDescription)
                .toList();

        assertThat(uses).isEmpty();
    }

    private static boolean usesCommonPool(CodeUnitAccessTarget method) {
        return method.getOwner().getName().startsWith("java.")
                && method.getName().matches(".*Async|delayedExecutor|commonPool|parallel.*")
                && method.getRawParameterTypes().stream().noneMatch(type -> type.isEquivalentTo(Executor.class));
    }

    /** The internal classes that a class names, and the internal methods that it calls or overrides. */
    private static Stream<String> internalsOf(JavaClass type) {
        Stream<String> classes = type.getDirectDependenciesFromSelf().stream()
                .map(dependency ->
                        dependency.getTargetClass().getBaseComponentType().getName())
                .filter(name -> name.startsWith("org.apache.pekko."))
                .distinct()
                .filter(name -> PekkoSymbols.isInternal(PekkoSymbols.load(name)));
        Stream<String> calls = type.getCodeUnitAccessesFromSelf().stream()
                .map(call -> call.getTargetOwner().getName() + "#" + call.getName());
        Stream<String> overrides = type.getMethods().stream().map(method -> type.getName() + "#" + method.getName());
        Stream<String> methods = Stream.concat(calls, overrides)
                .filter(method -> method.startsWith("org.apache.pekko.") || method.startsWith(type.getName() + "#"))
                .distinct()
                .filter(method -> {
                    String[] parts = method.split("#", -1);
                    return PekkoSymbols.isInternal(PekkoSymbols.load(parts[0]), parts[1]);
                });
        return Stream.concat(classes, methods);
    }

    /** Imports the classes of these types' libraries that can break a rule, which saves seconds. */
    private static JavaClasses classesNaming(Stream<Class<?>> libraries, String... words) {
        return ArchConfiguration.withThreadLocalScope(configuration -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return new ClassFileImporter()
                    .withImportOption(location -> namesAny(location, words))
                    .importUrls(libraries
                            .map(type ->
                                    type.getProtectionDomain().getCodeSource().getLocation())
                            .toList());
        });
    }

    private static boolean namesAny(Location location, String... words) {
        try (InputStream file = location.asURI().toURL().openStream()) {
            String bytes = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
            return Stream.of(words).anyMatch(bytes::contains);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
