package io.murmuration.chaos;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/**
 * A bug that shows what a run can detect. It is a patch to one of the framework's source files, which is compiled and
 * put first on the nodes' class path.
 */
enum PlantedBug {
    /** The leader confirms reads without a heartbeat round, so it still answers them after it was deposed. */
    STALE_READS("core/election/Leadership.java", "if (lease.holds(now)) {", "if (true) {"),
    /** A replica that starts from a snapshot has no sessions. */
    FORGOTTEN_SESSIONS(
            "core/apply/AppliedState.java",
            "new Sessions(bounds, image.sessions(), image.time().elapsedMillis())",
            "new Sessions(bounds)"),
    /** It has the sessions, but not which of their commands it has answered. Only a retry can reveal that. */
    FORGOTTEN_REPLIES("core/apply/Sessions.java", "bytes += session.outcomes.add(outcome);", "");

    /** The system property with a directory inside the repository; by default the working directory. */
    private static final String REPOSITORY = "chaos.repository";

    private static final String SOURCES = "framework/src/main/java/io/murmuration";

    private final String file;
    private final String from;
    private final String to;

    PlantedBug(String file, String from, String to) {
        this.file = file;
        this.from = from;
        this.to = to;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Compiles the patched file into the directory. */
    void compile(Path directory) throws IOException {
        String source = Files.readString(sources().resolve(file));
        if (!source.contains(from) || source.indexOf(from) != source.lastIndexOf(from)) {
            throw new IOException(file + " does not contain \"" + from + "\" exactly once. Update PlantedBug." + name()
                    + " to plant the same bug in the current code.");
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IOException("Planting a bug needs the Java compiler. Run on a JDK.");
        }
        Path patched = Files.createDirectories(directory).resolve(Path.of(file).getFileName());
        Files.writeString(patched, source.replace(from, to));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        String[] arguments = {
            "-proc:none",
            "-nowarn",
            "-parameters",
            "-encoding",
            "UTF-8",
            "-d",
            directory.toString(),
            "-cp",
            System.getProperty("java.class.path"),
            patched.toString()
        };
        if (compiler.run(null, errors, errors, arguments) != 0) {
            throw new IOException(
                    "The patched " + file + " does not compile:\n" + errors.toString(StandardCharsets.UTF_8));
        }
    }

    private static Path sources() throws IOException {
        Path start = Path.of(System.getProperty(REPOSITORY, "")).toAbsolutePath();
        for (Path directory = start; directory != null; directory = directory.getParent()) {
            if (Files.isDirectory(directory.resolve(SOURCES))) {
                return directory.resolve(SOURCES);
            }
        }
        throw new IOException(
                "Planting a bug needs Murmuration's sources, but " + start + " is not in its repository.");
    }
}
