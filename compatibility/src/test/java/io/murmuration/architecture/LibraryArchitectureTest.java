package io.murmuration.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.ArchConfiguration;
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
import io.murmuration.machine.StateMachine;
import io.murmuration.persistence.JournalPlugin;
import io.murmuration.persistence.SnapshotPlugin;
import io.murmuration.rocksdb.RocksDbEngine;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the rules that span the libraries of a running node. This module has all of them on its class path. */
@Tag("extended")
@Tag("cpu")
final class LibraryArchitectureTest {
    private static final JavaClasses CLASSES = ArchConfiguration.withThreadLocalScope(configuration -> {
        configuration.setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter()
                .withImportOption(LibraryArchitectureTest::namesPekkoOrBootstrap)
                .importUrls(Stream.of(
                                JournalPlugin.class,
                                StateMachine.class,
                                ReplicatedLog.class,
                                Machine.class,
                                Murmuration.class,
                                ShardedService.class,
                                MurmurationNode.class,
                                RocksDbEngine.class)
                        .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                        .toList());
    });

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

    /** Importing only the classes that can break a rule saves seconds. */
    private static boolean namesPekkoOrBootstrap(Location location) {
        try (InputStream file = location.asURI().toURL().openStream()) {
            String bytes = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
            return bytes.contains("pekko/") || bytes.contains("murmuration/bootstrap/");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
