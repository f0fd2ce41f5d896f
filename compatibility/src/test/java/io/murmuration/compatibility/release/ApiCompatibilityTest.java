package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.http.HttpApi;
import io.murmuration.http.HttpServer;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.projection.Projection;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.model.AccessModifier;
import japicmp.model.FinalModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiField;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.bytecode.Descriptor;
import javassist.bytecode.MethodInfo;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program written against a release's {@link PublicApi} still compiles and links. */
@Tag("extended")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class ApiCompatibilityTest {
    private static final List<Path> CURRENT = new ArrayList<>();

    @BeforeAll
    static void packageTheCurrentBuild(@TempDir Path jars) throws Exception {
        for (Path module : CurrentBuild.modules()) {
            CURRENT.add(Files.isDirectory(module) ? jar(module, jars.resolve(CURRENT.size() + ".jar")) : module);
        }
    }

    @OnNewestRelease
    void keepsTheApiBinaryAndSourceCompatible(Release release) throws Exception {
        List<JApiClass> gated = gated(release, CURRENT);

        assertThat(gated).map(JApiClass::getFullyQualifiedName).contains("io.murmuration.machine.StateMachine$Builder");
        assertThat(incompatibilities(gated)).isEmpty();
    }

    /** Configuration names some classes that are not public, and japicmp ignores those. */
    @OnNewestRelease
    void keepsEveryListedClass(Release release) throws Exception {
        ClassPool current = currentClasses();

        assertThat(PublicApi.of(release).listed())
                .contains("io.murmuration.actor.WireSerializer")
                .allMatch(name -> current.find(name) != null);
    }

    @OnEarlierReleases
    void keepsTheApiOfEarlierReleases(Release release) throws Exception {
        keepsTheApiBinaryAndSourceCompatible(release);
        keepsEveryListedClass(release);
    }

    /** The first method is from 0.3.0. 0.4.0 has added two in an older type and a new module, and 0.5.0 the last. */
    @Test
    void reportsChangedSignatures(@TempDir Path directory) throws Exception {
        List<Path> changed = new ArrayList<>(CURRENT);
        changeSignature(HttpServer.class, "uri", changed, directory);
        changeSignature(HttpApi.class, "feedWithState", changed, directory);
        changeSignature(Projection.class, "rebuild", changed, directory);
        changeSignature(EntityBuilder.class, "partitionedAt", changed, directory);

        assertThat(incompatibilities(gated(Release.NEWEST, changed)))
                .contains("io.murmuration.http.HttpServer", "uri()")
                .contains("io.murmuration.http.HttpApi", "feedWithState(")
                .contains("io.murmuration.projection.Projection", "rebuild()")
                .contains("io.murmuration.machine.EntityBuilder", "partitionedAt(char)");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "class A { public void m() {} }  | class A {}                                          | false",
                "class A { public void m() {} }  | class A { public void m() throws Exception {} }     | false",
                "class A { public void m() {} }  | class A { public void m() {} public void n() {} }   | true",
                "final class A { public int f; } | final class A { int f; }                            | false",
                "interface A {}                  | interface A { void m(); }                           | false",
                "interface A {}                  | interface A { default void m() {} }                 | true",
                "record A(int a) {}              | record A(int a, int b) {}                           | false",
                "record A(int a) {}              | record A(int a, int b) { public A(int a) { this(a, 0); } } | true"
            })
    void tellsBreaksFromAdditions(String before, String after, boolean compatible, @TempDir Path directory)
            throws Exception {
        Path old = compile(before, directory.resolve("before"));
        Path changed = compile(after, directory.resolve("after"));

        String report = incompatibilities(compare(old, List.of(changed), List.of()));

        assertThat(report.isEmpty()).as(report).isEqualTo(compatible);
    }

    /** Replaces the type's jar with a copy in which the method has another return type. */
    private static void changeSignature(Class<?> type, String method, List<Path> jars, Path directory)
            throws Exception {
        CtClass changed = currentClasses().get(type.getName());
        MethodInfo info = changed.getDeclaredMethod(method).getMethodInfo();
        info.setDescriptor(Descriptor.changeReturnType("java.net.URL", info.getDescriptor()));
        int module = CurrentBuild.modules().indexOf(Release.locationOf(type));
        jars.set(module, Files.copy(jars.get(module), directory.resolve(method + ".jar")));
        try (FileSystem jar = FileSystems.newFileSystem(jars.get(module))) {
            Files.write(jar.getPath(type.getName().replace('.', '/') + ".class"), changed.toBytecode());
        }
    }

    private static ClassPool currentClasses() throws Exception {
        ClassPool pool = new ClassPool();
        for (Path jar : CURRENT) {
            pool.appendClassPath(jar.toString());
        }
        return pool;
    }

    private static List<JApiClass> gated(Release release, List<Path> current) throws Exception {
        PublicApi api = PublicApi.of(release);
        return compare(release.jar(), current, Release.libraries()).stream()
                .filter(type -> api.covers(type.getFullyQualifiedName()))
                .toList();
    }

    private static List<JApiClass> compare(Path old, List<Path> current, List<String> libraries) {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.setAccessModifier(AccessModifier.PROTECTED);
        options.getClassPathEntries().addAll(libraries);
        return new JarArchiveComparator(options)
                .compare(
                        List.of(new JApiCmpArchive(old.toFile(), "released")),
                        current.stream()
                                .map(jar -> new JApiCmpArchive(jar.toFile(), "current"))
                                .toList());
    }

    /** The report of japicmp, in which * marks a source incompatibility and ! a binary one; empty if there is none. */
    private static String incompatibilities(List<JApiClass> types) {
        types.forEach(ApiCompatibilityTest::acceptInheritedAdditions);
        List<JApiClass> broken = new ArrayList<>(types);
        broken.removeIf(type -> type.isBinaryCompatible() && type.isSourceCompatible() && !hidesAField(type));
        Options options = Options.newDefault();
        options.setOutputOnlyModifications(true);
        // The report omits a class that only inherits its incompatibility.
        List<String> names = broken.stream()
                .map(type -> type.getFullyQualifiedName() + " "
                        + type.getCompatibilityChanges().stream()
                                .map(change -> change.getType())
                                .toList())
                .toList();
        return broken.isEmpty() ? "" : names + "\n" + new StdoutOutputGenerator(options, broken).generate();
    }

    /** A method that a class inherits from an interface can only break a subclass, and a final class had none. */
    private static void acceptInheritedAdditions(JApiClass type) {
        if (type.getFinalModifier().getOldModifier().equals(Optional.of(FinalModifier.FINAL))) {
            for (JApiCompatibilityChange change : type.getCompatibilityChanges()) {
                if (change.getType().name().endsWith("_ADDED_IN_IMPLEMENTED_INTERFACE")) {
                    change.setSourceCompatible(true);
                }
            }
        }
    }

    /** In a final class, japicmp does not report a public field that has lost its visibility. */
    private static boolean hidesAField(JApiClass type) {
        Optional<AccessModifier> visible = Optional.of(AccessModifier.PUBLIC);
        return type.getAccessModifier().getOldModifier().equals(visible)
                && type.getFields().stream()
                        .map(JApiField::getAccessModifier)
                        .anyMatch(access -> access.getOldModifier().equals(visible)
                                && !access.getNewModifier().equals(visible));
    }

    private static Path compile(String type, Path directory) throws Exception {
        Path source = Files.writeString(Files.createDirectories(directory).resolve("A.java"), "public " + type);
        Release.run("javac", List.of("--release", "17", "-proc:none", source.toString()));
        return jar(directory, directory.resolveSibling(directory.getFileName() + ".jar"));
    }

    private static Path jar(Path classes, Path jar) {
        Release.run(
                "jar", List.of("--create", "--no-compress", "--file", jar.toString(), "-C", classes.toString(), "."));
        return jar;
    }
}
