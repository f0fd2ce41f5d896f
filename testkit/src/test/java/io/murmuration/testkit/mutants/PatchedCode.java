package io.murmuration.testkit.mutants;

import com.typesafe.config.Config;
import io.murmuration.Murmuration;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.machine.StateMachine;
import io.murmuration.persistence.StorageException;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.testkit.sim.SimulatedCluster;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.agrona.collections.Long2ObjectHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.pcollections.TreePMap;
import org.slf4j.Logger;
import scala.Option;

/**
 * Compiles patched sources in memory, and loads them with the cores and the simulator in a separate, child-first class
 * loader. The build's output is not modified.
 */
final class PatchedCode {
    static final Path MODULES = modules();
    private static final String MAIN = "src/main/java/io/murmuration";
    private static final List<String> PATCHABLE = List.of(
            "framework/machine",
            "framework/raft",
            "framework/state",
            "framework/runtime",
            "sharding",
            "testkit",
            "persistence");
    private static final List<Path> TESTS = PATCHABLE.stream()
            .flatMap(module -> Stream.of(module + "/src/test/java", module + "/src/test/fixtures"))
            .map(MODULES::resolve)
            .filter(Files::isDirectory)
            .toList();
    private static final Path SIMULATOR_TESTS = MODULES.resolve("testkit").resolve("src/test/java");
    private static final String SHARED = PatchedCode.class.getPackageName();
    private static final List<String> TRIALS = List.of(SimulatorTrial.class.getName(), Chain.class.getName());

    private static final Pattern CONSTANT = Pattern.compile("\\b[A-Z][A-Z0-9_]*\\s+=[^=][^;]*;");

    /** The unpatched class files that have been read from the build or compiled from a test's source. */
    private static final Map<String, byte[]> ORIGINALS = new ConcurrentHashMap<>();

    private static final Set<Path> COMPILED_TESTS = ConcurrentHashMap.newKeySet();

    /** A file manager keeps its index of the jars, which costs more than compiling a file. It is not thread-safe. */
    private static final ThreadLocal<StandardJavaFileManager> FILES =
            ThreadLocal.withInitial(() -> compiler().getStandardFileManager(null, null, null));

    private final Loader loader;

    PatchedCode(List<Patch> patches, @Nullable String unitTest) {
        List<JavaFileObject> sources = new ArrayList<>();
        Map<Path, String> texts = patched(patches);
        texts.forEach((file, text) -> sources.add(new Source(file, text)));
        if (unitTest != null && texts.keySet().stream().anyMatch(file -> changesConstant(file, texts.get(file)))) {
            sources.add(new Source(test(unitTest), read(test(unitTest))));
        }
        this.loader = new Loader(sources.isEmpty() ? Map.of() : compile(sources));
    }

    /** The compiler copies constants into a test, so such a mutant cannot share the test's class files. */
    private static boolean changesConstant(Path file, String patched) {
        return !CONSTANT.matcher(read(file)).results().allMatch(constant -> patched.contains(constant.group()));
    }

    /** Returns the patched text of each affected file. */
    static Map<Path, String> patched(List<Patch> patches) {
        Map<Path, String> texts = new LinkedHashMap<>();
        for (Patch patch : patches) {
            Path file = source(patch.file());
            texts.put(file, patch.applyTo(texts.computeIfAbsent(file, PatchedCode::read)));
        }
        return texts;
    }

    Trial simulator(String faults, int groups) {
        try {
            return (Trial) loader.loadClass(SimulatorTrial.class.getName())
                    .getDeclaredConstructor(String.class, int.class)
                    .newInstance(faults, groups);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The simulator cannot be loaded in the mutant's class loader.", e);
        }
    }

    Trial unit(String test) {
        Path file = test(test);
        if (!file.startsWith(SIMULATOR_TESTS) && !COMPILED_TESTS.contains(file)) {
            compile(List.of(new Source(file, read(file)))).forEach(ORIGINALS::putIfAbsent);
            COMPILED_TESTS.add(file);
        }
        int hash = test.indexOf('#');
        try {
            return new UnitTrial(loader.loadClass(test.substring(0, hash)), test.substring(hash + 1));
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("There is no unit test " + test + ".", e);
        }
    }

    // ---- sources

    private static Path modules() {
        Path directory = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(directory.resolve("framework/raft").resolve(MAIN))) {
            directory = directory.getParent();
            if (directory == null) {
                throw new IllegalStateException("Run this from a directory inside the repository.");
            }
        }
        return directory;
    }

    private static Path source(String file) {
        return PATCHABLE.stream()
                .map(module -> MODULES.resolve(module).resolve(MAIN).resolve(file))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("The file " + file
                        + " does not exist. Update the patch to plant the same bug in the current code."));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The source file of a test class. The compiler finds its helpers on the source path. */
    static Path test(String unitTest) {
        String file = unitTest.substring(0, unitTest.indexOf('#')).replace('.', '/') + ".java";
        return TESTS.stream()
                .map(root -> root.resolve(file))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("There is no unit test " + unitTest + "."));
    }

    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(Path file, String text) {
            super(file.toUri(), Kind.SOURCE);
            this.text = text;
        }

        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return text;
        }
    }

    // ---- compiling

    private static JavaCompiler compiler() {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalStateException("Mutants need the Java compiler. Run them on a JDK.");
        }
        return compiler;
    }

    private static Map<String, byte[]> compile(List<JavaFileObject> sources) {
        StringWriter diagnostics = new StringWriter();
        List<String> options = List.of(
                "-classpath",
                classPath(),
                "-sourcepath",
                TESTS.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)),
                "-proc:none",
                "-nowarn",
                "-Xlint:none");
        Output output = new Output(FILES.get());
        if (!compiler()
                .getTask(diagnostics, output, null, options, null, sources)
                .call()) {
            throw new IllegalStateException("This mutant does not compile:\n" + diagnostics);
        }
        return output.classes();
    }

    /** The class path for compiling the patched sources. */
    private static String classPath() {
        return Stream.of(
                        StateMachine.class,
                        ReplicatedLog.class,
                        Machine.class,
                        Murmuration.class,
                        SimulatedCluster.class,
                        ShardedGroup.class,
                        StorageException.class,
                        TreePMap.class,
                        Long2ObjectHashMap.class,
                        ActorSystem.class,
                        org.apache.pekko.actor.ActorSystem.class,
                        Option.class,
                        Config.class,
                        SimulatorTrial.class,
                        NullMarked.class,
                        Logger.class,
                        Test.class,
                        ParameterizedTest.class,
                        Assertions.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .map(location -> {
                    try {
                        return Path.of(location.toURI()).toString();
                    } catch (URISyntaxException e) {
                        throw new IllegalStateException(e);
                    }
                })
                .distinct()
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static final class Output extends ForwardingJavaFileManager<StandardJavaFileManager> {
        private final Map<String, ByteArrayOutputStream> written = new LinkedHashMap<>();

        Output(StandardJavaFileManager files) {
            super(files);
        }

        Map<String, byte[]> classes() {
            Map<String, byte[]> classes = new LinkedHashMap<>();
            written.forEach((name, bytes) -> classes.put(name, bytes.toByteArray()));
            return classes;
        }

        @Override
        public JavaFileObject getJavaFileForOutput(
                JavaFileManager.Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
            return new SimpleJavaFileObject(URI.create("memory:///" + name.replace('.', '/')), kind) {
                @Override
                public OutputStream openOutputStream() {
                    return written.computeIfAbsent(name, any -> new ByteArrayOutputStream());
                }
            };
        }
    }

    // ---- loading

    /** The API's types name those of the cores, so all are loaded again, except for what reports a finding. */
    private static boolean isOwn(String name) {
        return name.startsWith("io.murmuration.")
                && (!name.startsWith(SHARED) || TRIALS.stream().anyMatch(name::startsWith));
    }

    private static final class Loader extends ClassLoader {
        private final Map<String, byte[]> changed;

        Loader(Map<String, byte[]> changed) {
            super(PatchedCode.class.getClassLoader());
            this.changed = changed;
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!changed.containsKey(name) && !isOwn(name)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : findClass(name);
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            byte[] bytes = changed.containsKey(name) ? changed.get(name) : built(name);
            return defineClass(name, bytes, 0, bytes.length);
        }

        private byte[] built(String name) throws ClassNotFoundException {
            byte[] known = ORIGINALS.get(name);
            if (known != null) {
                return known;
            }
            try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = in.readAllBytes();
                ORIGINALS.put(name, bytes);
                return bytes;
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }
}
