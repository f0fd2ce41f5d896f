package io.murmuration.compatibility.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Finds the state machines that users copy: those of the examples, and those of which a page shows a part. Each must be
 * returned by a static method without parameters, which is called in the classes that its own module has built. An
 * entity may instead return its builder, if one of those machines has it as a kind.
 */
final class SampleMachines {
    private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

    /** The testing guide links to it instead of showing it. */
    private static final String LINKED = "testkit/src/test/java/io/murmuration/testkit/Orders.java";

    /** A project outside the build, so no module has its classes. */
    private static final String SPRING_SHOP = "compatibility/src/test/spring-shop/";

    private static final Pattern SAMPLE = Pattern.compile("(?s)<!-- sample: (\\S+\\.java)#\\S+ -->\\s*```(.*?)```");
    private static final Pattern PART = Pattern.compile("startingFrom\\(|Applied[<.]|implements .*(Command|Query)<");
    private static final Pattern START = Pattern.compile("startingFrom\\(");
    private static final Pattern SOURCE = Pattern.compile("(.+)/src/(main|test)/java/(.+)\\.java");

    private SampleMachines() {}

    /** The machines, by the names of their classes and methods. */
    static Map<String, StateMachine<?>> all() throws Exception {
        Map<String, Long> shown = shown();
        Set<String> files = new TreeSet<>(shown.keySet());
        files.add(LINKED);
        files.addAll(examples());
        Map<String, StateMachine<?>> all = new TreeMap<>();
        List<Class<?>> kinds = new ArrayList<>();
        for (String file : files) {
            String source = Files.readString(CHECKOUT.resolve(file));
            if (source.contains("static EntityBuilder<") && !source.contains("static StateMachine<")) {
                kinds.add(load(file));
            } else if (START.matcher(source).find() || source.contains(".kind(\"")) {
                Map<String, StateMachine<?>> found = machinesOf(load(file));
                assertThat(found.values())
                        .flatMap(SampleMachines::initialTypes)
                        .as("the static methods without parameters that return the state machines of " + file)
                        .hasSizeGreaterThanOrEqualTo((int) Math.max(1, shown.getOrDefault(file, 0L)));
                all.putAll(found);
            }
        }
        assertThat(all.values())
                .flatMap(SampleMachines::initialTypes)
                .containsAll(kinds.stream().map(Class::getName).toList());
        return all;
    }

    private static List<String> initialTypes(StateMachine<?> machine) {
        Object[] initials = machine.initial() instanceof EntityState<?> entities
                ? Kinds.of(entities.schema()).initials()
                : new Object[] {machine.initial()};
        return Stream.of(initials).map(initial -> initial.getClass().getName()).toList();
    }

    /** The files of which a page shows commands or folds, with the number of machines that it starts there. */
    private static Map<String, Long> shown() throws IOException {
        List<Path> pages = new ArrayList<>(filesIn(CHECKOUT.resolve("docs"), ".md"));
        pages.add(CHECKOUT.resolve("README.md"));
        Map<String, Long> shown = new TreeMap<>();
        for (Path page : pages) {
            for (Matcher sample = SAMPLE.matcher(Files.readString(page)); sample.find(); ) {
                if (PART.matcher(sample.group(2)).find()) {
                    shown.merge(
                            sample.group(1),
                            START.matcher(sample.group(2)).results().count(),
                            Long::sum);
                }
            }
        }
        return shown;
    }

    private static List<String> examples() throws IOException {
        List<String> sources = new ArrayList<>();
        try (Stream<Path> examples = Files.list(CHECKOUT.resolve("examples"))) {
            for (Path example : examples.filter(Files::isDirectory).toList()) {
                for (Path file : filesIn(example.resolve("src/main"), ".java")) {
                    sources.add(CHECKOUT.relativize(file).toString().replace('\\', '/'));
                }
            }
        }
        return sources;
    }

    private static List<Path> filesIn(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    /** Every module has the same build directory as this one. */
    private static Class<?> load(String file) throws Exception {
        Path own = Path.of(SampleMachines.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        if (file.startsWith(SPRING_SHOP)) {
            return compile(CHECKOUT.resolve(file), Files.createDirectories(own.resolveSibling("sample-classes")));
        }
        Matcher source = SOURCE.matcher(file);
        assertThat(source.matches()).as(file + " is a module's source").isTrue();
        Path classes = CHECKOUT.resolve(source.group(1))
                .resolve(CHECKOUT.resolve("compatibility").relativize(own))
                .resolveSibling(source.group(2).equals("main") ? "classes" : "test-classes");
        URL[] path = {classes.toUri().toURL()};
        return new URLClassLoader(path, SampleMachines.class.getClassLoader())
                .loadClass(source.group(3).replace('/', '.'));
    }

    private static Class<?> compile(Path source, Path classes) throws Exception {
        String[] arguments = {
            "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", classes.toString(), source.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
        URL[] path = {classes.toUri().toURL()};
        return new URLClassLoader(path, SampleMachines.class.getClassLoader())
                .loadClass("com.example." + source.getFileName().toString().replace(".java", ""));
    }

    private static Map<String, StateMachine<?>> machinesOf(Class<?> type) throws ReflectiveOperationException {
        Map<String, StateMachine<?>> found = new TreeMap<>();
        for (Method method : type.getDeclaredMethods()) {
            if (method.getReturnType() == StateMachine.class
                    && method.getParameterCount() == 0
                    && Modifier.isStatic(method.getModifiers())) {
                method.setAccessible(true);
                found.put(type.getName() + "." + method.getName(), (StateMachine<?>) method.invoke(null));
            }
        }
        return found;
    }
}
