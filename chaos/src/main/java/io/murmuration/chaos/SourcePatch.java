package io.murmuration.chaos;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/** Replaces a text in one of the framework's source files, for the planted bug with this name. */
record SourcePatch(String name, String file, String from, String to) {
    /** The system property with a directory inside the repository; by default the working directory. */
    private static final String REPOSITORY = "chaos.repository";

    private static final List<String> MODULES = List.of("machine", "raft", "state", "runtime");
    private static final String SOURCES = "src/main/java/io/murmuration";

    /** Compiles the patched file into the directory. */
    void compile(Path directory) throws IOException {
        String source = Files.readString(locate());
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

    private Path locate() throws IOException {
        Path framework = framework();
        for (String module : MODULES) {
            Path source = framework.resolve(module).resolve(SOURCES).resolve(file);
            if (Files.exists(source)) {
                return source;
            }
        }
        throw new IOException(
                file + " does not exist. Update PlantedBug." + name() + " to plant the same bug in the current code.");
    }

    private static Path framework() throws IOException {
        Path start = Path.of(System.getProperty(REPOSITORY, "")).toAbsolutePath();
        for (Path directory = start; directory != null; directory = directory.getParent()) {
            if (Files.isDirectory(directory.resolve("framework/runtime").resolve(SOURCES))) {
                return directory.resolve("framework");
            }
        }
        throw new IOException(
                "Planting a bug needs Murmuration's sources, but " + start + " is not in its repository.");
    }
}
