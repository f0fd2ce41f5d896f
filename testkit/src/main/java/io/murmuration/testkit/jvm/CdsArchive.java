package io.murmuration.testkit.jvm;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * The files of a CDS archive (class-data sharing, JEP 310) for one class path, which several JVMs may share.
 *
 * <p>The JVM shares no classes if its class path contains a directory, so each directory is replaced by an empty jar
 * whose manifest points to it. Classes and resources resolve as before, in the same order, and only classes from jars
 * come from the archive.
 */
final class CdsArchive {
    private final Path directory;
    private final boolean temporary;
    private final String classPath;
    private final Path archive;
    private final Path classList;

    private CdsArchive(Path directory, boolean temporary, String original) throws IOException {
        this.directory = directory;
        this.temporary = temporary;
        List<String> entries = new ArrayList<>();
        try (FileChannel lock = open("jars.lock")) {
            lock.lock();
            for (String entry : original.split(File.pathSeparator, -1)) {
                Path path = Path.of(entry);
                entries.add(Files.isDirectory(path) ? jarFor(path, file(entries.size() + ".jar")) : entry);
            }
        }
        classPath = String.join(File.pathSeparator, entries);
        // The JVM refuses an archive once one of its jars has been built again.
        List<Long> times =
                entries.stream().map(File::new).map(File::lastModified).toList();
        archive = file(hash(times.toString()) + ".jsa");
        classList = file("all.classes");
    }

    /** An archive that is deleted when this JVM exits. */
    static CdsArchive temporary(String classPath) throws IOException {
        Path directory = Files.createTempDirectory("murmuration-classes-");
        directory.toFile().deleteOnExit();
        return new CdsArchive(directory, true, classPath);
    }

    /** The archive of all JVMs with this directory, class path and JDK. */
    static CdsArchive sharedIn(Path parent, String classPath) throws IOException {
        Path directory = parent.resolve(hash(Runtime.version() + classPath));
        return new CdsArchive(Files.createDirectories(directory), false, classPath);
    }

    boolean exists() {
        return Files.exists(archive);
    }

    /** A child's options for the class path, and for the archive if it exists. */
    List<String> options() {
        // A JVM that refuses the archive must not log that to the output that its parent reads.
        return exists()
                ? List.of("-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off", "-cp", classPath)
                : List.of("-cp", classPath);
    }

    /** The lines of the class list from which the archive was last built, in order. */
    Set<String> classes() throws IOException {
        return new LinkedHashSet<>(
                Files.exists(classList) ? Files.readAllLines(classList, StandardCharsets.ISO_8859_1) : List.of());
    }

    /** Builds the archive again with more classes. Does nothing while another JVM builds it. */
    void add(Set<String> more) throws IOException, InterruptedException {
        try (FileChannel lock = open("archive.lock")) {
            if (lock.tryLock() == null) {
                return;
            }
            Set<String> all = classes();
            all.addAll(more);
            Path list = Files.write(temporaryFile(".classes"), all, StandardCharsets.ISO_8859_1);
            // A new file, because running children have mapped the previous one.
            Path next = temporaryFile(".next");
            dump(list, next);
            Files.move(next, archive, StandardCopyOption.ATOMIC_MOVE);
            Files.move(list, classList, StandardCopyOption.ATOMIC_MOVE);
            try (DirectoryStream<Path> archives = Files.newDirectoryStream(directory, "*.jsa")) {
                for (Path each : archives) {
                    if (!each.equals(archive)) {
                        Files.delete(each);
                    }
                }
            }
        }
    }

    /** A new file that is deleted when this JVM exits. */
    Path temporaryFile(String suffix) throws IOException {
        Path file = Files.createTempFile(directory, null, suffix);
        file.toFile().deleteOnExit();
        return file;
    }

    private void dump(Path list, Path result) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xshare:dump", "-Xmx256m", "-XX:+UseSerialGC", "-cp", classPath));
        command.addAll(List.of("-XX:SharedClassListFile=" + list, "-XX:SharedArchiveFile=" + result));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.DISCARD)
                .start();
        try {
            if (!process.waitFor(2, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IOException("java -Xshare:dump failed or took over two minutes");
            }
        } finally {
            process.destroyForcibly();
        }
    }

    private FileChannel open(String name) throws IOException {
        return FileChannel.open(file(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    private Path file(String name) {
        Path file = directory.resolve(name);
        if (temporary) {
            file.toFile().deleteOnExit();
        }
        return file;
    }

    private String jarFor(Path classes, Path jar) throws IOException {
        if (!Files.exists(jar)) {
            Manifest manifest = new Manifest();
            manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
            manifest.getMainAttributes()
                    .put(Attributes.Name.CLASS_PATH, classes.toUri().toASCIIString());
            Path next = temporaryFile(".next");
            new JarOutputStream(Files.newOutputStream(next), manifest).close();
            Files.move(next, jar, StandardCopyOption.ATOMIC_MOVE);
        }
        return jar.toString();
    }

    private static String hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
