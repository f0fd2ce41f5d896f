package io.murmuration.bootstrap;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A program that prepares a faster start for the jars on its own class path:
 *
 * <pre>{@code
 * java -cp service.jar io.murmuration.bootstrap.ClassArchive service.options
 * java @service.options -jar service.jar
 * }</pre>
 *
 * <p>It writes an archive of the classes that a node loads, and a file with JVM options that use it and shorten the JIT
 * compiler's warm-up. The archive is an AOT cache. To find the classes, it runs a service of its own on loopback in a
 * temporary directory, without the application's code, {@code application.conf} or environment variables.
 *
 * <p>Run it again when a jar or the JDK changes. A JVM ignores an archive of other jars.
 */
public final class ClassArchive {
    private static final int MINUTES_MAX = 5;

    /**
     * By default, the optimizing compiler inlines the same long paths into many methods, and compiles each of those
     * again when a node meets a new branch. That happens on all nodes whenever one of them restarts.
     */
    private static final String COMPILER_OPTIONS = "-XX:FreqInlineSize=100\n-XX:InlineSmallCode=500\n";

    /** The cache must hold no machine code, because an image may run on a processor with fewer instructions. */
    private static final List<String> AOT_RECORDING = List.of(
            "-XX:AOTCacheOutput=archive",
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTAdapterCaching",
            "-XX:-AOTStubCaching");

    /**
     * The JVM warns without these: RocksDB has a native library, and Pekko uses {@code sun.misc.Unsafe}. The training
     * run needs them too, because an AOT cache is valid only with the same native access.
     */
    private static final List<String> ACCESS_OPTIONS =
            List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");

    /**
     * Files that replace the application's, which may name its data and its log files. Each is named after the system
     * property that selects it.
     */
    private static final Map<String, String> CONFIGURATIONS = Map.of(
            "config.file.conf",
            "",
            "log4j2.configurationFile.xml",
            "<Configuration/>",
            "logback.configurationFile.xml",
            """
            <configuration>
              <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>%d %level %logger %msg%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="out"/></root>
            </configuration>
            """);

    private ClassArchive() {}

    /**
     * Writes the options file, and the archive beside it. If that fails, the JVM exits with code 1 and leaves both as
     * they were.
     *
     * @param arguments the path of the options file
     * @throws InterruptedException if the thread is interrupted
     */
    public static void main(String[] arguments) throws InterruptedException {
        if (arguments.length != 1 || arguments[0].startsWith("-")) {
            System.err.println("Usage: java -cp JARS " + ClassArchive.class.getName() + " OPTIONS_FILE");
            Runtime.getRuntime().exit(2);
        }
        try {
            write(Path.of(arguments[0]).toAbsolutePath());
        } catch (IOException failure) {
            System.err.println("Cannot create a class archive for " + arguments[0] + ": " + failure);
            Runtime.getRuntime().exit(1);
        }
    }

    private static void write(Path options) throws IOException, InterruptedException {
        Path archive = Path.of(options + ".aot");
        Path work = Files.createTempDirectory(options.resolveSibling(""), ".class-archive");
        CountDownLatch cleaned = new CountDownLatch(1);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> endTraining(cleaned)));
        try {
            train(work);
            String quoted = '"' + archive.toString().replace("\\", "\\\\").replace("\"", "\\\"") + '"';
            String use = "-XX:AOTCache=" + quoted;
            Files.writeString(
                    work.resolve("options"), use + "\n" + COMPILER_OPTIONS + String.join("\n", ACCESS_OPTIONS));
            // A JVM crashes on an archive that a power failure has truncated. The file is read-only.
            try (FileChannel written = FileChannel.open(work.resolve("archive"))) {
                written.force(true);
            }
            // Running JVMs have mapped the previous archive, so it must not be overwritten.
            Files.move(work.resolve("archive"), archive, StandardCopyOption.ATOMIC_MOVE);
            Files.move(work.resolve("options"), options, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            try (Stream<Path> files = Files.walk(work)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            } finally {
                cleaned.countDown();
            }
        }
    }

    /** After a signal, the training run fails, and the main thread then removes its files. */
    private static void endTraining(CountDownLatch cleaned) {
        try {
            do {
                ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
            } while (!cleaned.await(1, TimeUnit.SECONDS));
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
        }
    }

    private static void train(Path work) throws IOException, InterruptedException {
        Path log = work.resolve("log");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(AOT_RECORDING);
        command.addAll(ACCESS_OPTIONS);
        command.add("-Xmx512m");
        for (Map.Entry<String, String> each : CONFIGURATIONS.entrySet()) {
            Path file = Files.writeString(work.resolve(each.getKey()), each.getValue());
            command.add("-D" + each.getKey().substring(0, each.getKey().lastIndexOf('.')) + "=" + file);
        }
        command.addAll(List.of("-cp", classPath(), TrainingRun.class.getName()));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        // They may name the data directory and the peers of a real node.
        builder.environment().keySet().removeIf(name -> name.matches("MURMURATION_.*|.*JAVA_(TOOL_)?OPTIONS"));
        Process run = builder.start();
        try {
            if (!run.waitFor(MINUTES_MAX, TimeUnit.MINUTES)
                    || run.exitValue() != 0
                    || !Files.exists(work.resolve("archive"))) {
                throw new IOException("The training run has failed. Its output was:\n"
                        + new String(Files.readAllBytes(log), Charset.defaultCharset()));
            }
        } finally {
            run.destroyForcibly().waitFor();
        }
    }

    private static String classPath() throws IOException {
        var entries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(entry -> Path.of(entry).toAbsolutePath())
                .toList();
        for (Path entry : entries) {
            if (Files.isDirectory(entry)) {
                throw new IOException(
                        "The class path has the directory " + entry + ", but the JVM archives only jars.");
            }
        }
        return entries.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
