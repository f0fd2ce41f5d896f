package io.murmuration.compatibility.life;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Compiles releases. Those with the same sources share their classes. Thread-safe. */
public final class Builds implements AutoCloseable {
    record Build(Path classes, ClassLoader loader, Application application, String configuration) {}

    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    /** It keeps its index of the jars, which costs more than a compilation. */
    private final StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8);

    private final Map<Sources, Build> built = new HashMap<>();
    private final Path directory;

    public Builds(Path directory) {
        this.directory = directory;
    }

    synchronized Build of(Release release) {
        return built.computeIfAbsent(Sources.of(release), this::compile);
    }

    /** The options that give a release to the command-line tool. */
    String toolOptions(Release release) throws IOException {
        return toolOptions(release, of(release).configuration());
    }

    String toolOptions(Release release, String configuration) throws IOException {
        Path resources = Files.createTempDirectory(directory, "resources");
        Files.writeString(resources.resolve(Release.FILE), release.toString());
        Files.writeString(resources.resolve("application.conf"), configuration);
        Build build = of(release);
        return " --class-path " + build.classes() + File.pathSeparator + resources + " --definition "
                + build.application().getClass().getName() + ".definition";
    }

    private Build compile(Sources sources) {
        try {
            Path classes = compile(sources.files());
            ClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, Builds.class.getClassLoader());
            Object shop = loader.loadClass(sources.mainClass()).getConstructor().newInstance();
            return new Build(classes, loader, (Application) shop, sources.configuration());
        } catch (IOException | ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Compiles sources, given by their simple names, into a new directory. */
    public synchronized Path compile(Map<String, String> sources) throws IOException {
        Path classes = Files.createTempDirectory(directory, "classes");
        List<Path> written = new ArrayList<>();
        for (var file : sources.entrySet()) {
            written.add(Files.writeString(classes.resolve(file.getKey() + ".java"), file.getValue()));
        }
        StringWriter errors = new StringWriter();
        List<String> options = List.of("-proc:none", "-parameters", "-d", classes.toString());
        boolean compiles = compiler.getTask(
                        errors, files, null, options, null, files.getJavaFileObjectsFromPaths(written))
                .call();
        assertThat(compiles).as("%s", errors).isTrue();
        return classes;
    }

    @Override
    public void close() throws IOException {
        files.close();
    }
}
