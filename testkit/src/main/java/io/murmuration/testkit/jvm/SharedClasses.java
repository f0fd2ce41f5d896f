package io.murmuration.testkit.jvm;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.jspecify.annotations.Nullable;

/**
 * Builds a CDS archive (class-data sharing, JEP 310) of the classes that the first children loaded, which nearly halves
 * the startup work of later ones. The archive is built once and deleted when this JVM exits. If it is missing or the
 * JVM refuses it, a child starts normally. Thread-safe.
 *
 * <p>The JVM shares no classes if its class path contains a directory, so each directory is replaced by an empty jar
 * whose manifest points to it. Classes and resources resolve as before, in the same order, and only classes from jars
 * come from the archive.
 */
final class SharedClasses {
    /** Shared by all children of this JVM, which have the same class path. */
    static final SharedClasses OF_CHILDREN = new SharedClasses();

    /** The number of children after which the archive is built. It costs about as much as four starts save. */
    private static final int CHILDREN_MIN = 3;

    private final String original = System.getProperty("java.class.path");
    private final List<Path> lists = new ArrayList<>();
    private @Nullable Path folder;
    private String classPath = original;
    private boolean tried;
    private boolean made;

    /** The next child's class path options, which either use the archive or record the classes that it loads. */
    synchronized List<String> options() {
        if (made) {
            // A JVM that refuses the archive must not log that to the output that its parent reads.
            return List.of("-cp", classPath, "-XX:SharedArchiveFile=" + archive(), "-Xlog:cds*=off");
        }
        if (tried) {
            return List.of("-cp", classPath);
        }
        try {
            if (folder == null) {
                folder = Files.createTempDirectory("murmuration-classes-");
                folder.toFile().deleteOnExit();
                classPath = withoutDirectories();
            }
            Path list = temporary(lists.size() + ".classes");
            lists.add(list);
            return List.of("-cp", classPath, "-XX:DumpLoadedClassList=" + list);
        } catch (IOException e) {
            return List.of("-cp", failed(e));
        }
    }

    /** Builds the archive once enough children have run, which takes seconds. Call it before starting more. */
    synchronized void make() {
        if (tried || lists.size() < CHILDREN_MIN) {
            return;
        }
        tried = true;
        Path longest = lists.stream()
                .max(Comparator.comparingLong(list -> list.toFile().length()))
                .orElseThrow();
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xshare:dump", "-Xmx256m", "-XX:+UseSerialGC", "-cp", classPath));
        command.addAll(List.of("-XX:SharedClassListFile=" + longest, "-XX:SharedArchiveFile=" + archive()));
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.DISCARD)
                    .start();
            try {
                made = process.waitFor(1, TimeUnit.MINUTES) && process.exitValue() == 0;
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException e) {
            failed(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private String failed(IOException e) {
        System.err.println("Child JVMs start without a CDS archive: " + e);
        tried = true;
        classPath = original;
        return classPath;
    }

    private Path archive() {
        return temporary("classes.jsa");
    }

    private Path temporary(String name) {
        Path file = Objects.requireNonNull(folder).resolve(name);
        file.toFile().deleteOnExit();
        return file;
    }

    private String withoutDirectories() throws IOException {
        List<String> entries = new ArrayList<>();
        for (String entry : original.split(File.pathSeparator, -1)) {
            Path path = Path.of(entry);
            entries.add(Files.isDirectory(path) ? jarFor(path, temporary(entries.size() + ".jar")) : entry);
        }
        return String.join(File.pathSeparator, entries);
    }

    private static String jarFor(Path directory, Path jar) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes()
                .put(Attributes.Name.CLASS_PATH, directory.toUri().toASCIIString());
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar.toString();
    }
}
